// Bars side by side, with the interval of each as a whisker.

package import Reporting

/// Values of categories as upright bars.
package struct BarChart: Chart {
  /// A value with its interval.
  package struct Value: Sendable {
    /// The value; not finite where there is none.
    package var value: Double
    /// Half the width of its interval; `nil` where none is known.
    package var halfWidth: Double?

    package init(_ value: Double, halfWidth: Double? = nil) {
      self.value = value
      self.halfWidth = halfWidth
    }
  }

  /// One colour of bars.
  package struct Series: Sendable {
    /// Its name in the legend.
    package var name: String
    /// One value a category.
    package var values: [Value]

    /// A series.
    package init(_ name: String, _ values: [Value]) {
      self.name = name
      self.values = values
    }
  }

  package var title: String
  /// What the categories are.
  package var xTitle: String
  /// The vertical axis.
  package var yAxis: ChartAxis
  /// Names of the categories.
  package var categories: [String]
  package var series: [Series]
  /// The height of the plot in pixels.
  package var height: Double
  /// A value that is drawn as a dashed line across the bars.
  package var target: Double?

  /// Pixels between two upright names.
  private static let lineHeight = 16.0

  /// A bar chart.
  /// - Precondition: Every series has one value a category.
  package init(
    _ title: String, x xTitle: String, y yAxis: ChartAxis, categories: [String], series: [Series], height: Double = 190
  ) {
    precondition(series.allSatisfy { $0.values.count == categories.count }, "one value a category")
    self.title = title
    self.xTitle = xTitle
    self.yAxis = yAxis
    self.categories = categories
    self.series = series
    self.height = height
  }

  /// Room that names need below the plot if they do not fit side by side and stand upright.
  private static func footroom(_ names: [String], slot: Double) -> Double {
    let widest = names.map { SVGText.width($0, size: ChartFrame.tickSize) }.max() ?? 0
    return widest <= slot - 6 ? 0 : min(widest, 150)
  }

  /// What the chart shows in words.
  package var summary: String {
    let parts = categories.enumerated().prefix(12).map { index, category in
      let values = series.map { series in
        (self.series.count > 1 ? "\(series.name) " : "") + Self.text(series.values[index], unit: "")
      }
      return "\(category): \(values.joined(separator: ", "))"
    }
    return "\(yAxis.label) by \(xTitle). \(parts.joined(separator: "; "))."
  }

  private static func text(_ value: Value, unit: String) -> String {
    let interval = value.halfWidth.map { " ± \(DisplayNumber.significant($0, digits: 3))" } ?? ""
    return DisplayNumber.significant(value.value) + interval + (unit.isEmpty ? "" : " \(unit)")
  }

  package func drawing(width: Double) -> ChartDrawing {
    var vertical = yAxis
    vertical.includesZero = true
    vertical.scale = .linear
    let extents = series.flatMap(\.values).flatMap {
      [$0.value, $0.value - ($0.halfWidth ?? 0), $0.value + ($0.halfWidth ?? 0)]
    }
    let y = AxisScale(vertical, values: extents + [target ?? 0], isTight: false, tickCount: 5)
    let x = HorizontalAxis(
      scale: AxisScale(ChartAxis(xTitle), values: [], isTight: true, tickCount: 1), left: ChartFrame.left(for: y),
      right: width - ChartFrame.rightMargin, width: width)
    let legend = series.enumerated().map { LegendEntry($1.name, sample: .box(ChartStyle.fill($0))) }
    var drawing = ChartFrame.header(title, legend: legend.count > 1 ? legend : [], axis: y.label, width: width)
    let frame = ChartFrame(x: x, y: y, top: 12, bottom: 12 + height)
    var text = frame.grid
    let slot = (frame.right - frame.left) / Double(max(1, categories.count))
    let footroom = Self.footroom(categories, slot: slot)
    let named = footroom > 0 ? max(1, Int((Self.lineHeight / slot).rounded(.up))) : 1
    let wide = min(56, slot * 0.76 / Double(max(1, series.count)))
    for (category, name) in categories.enumerated() {
      let centre = frame.left + (Double(category) + 0.5) * slot
      if footroom == 0 {
        text += SVGText.text("tick middle", centre, frame.bottom + 18, name)
      } else if category % named == 0 {
        let (across, down) = (SVGText.coordinate(centre + 4), SVGText.coordinate(frame.bottom + 8))
        text += SVGText.text(
          "tick end", centre + 4, frame.bottom + 8, SVGText.fitted(name, width: footroom, keepsEnd: true),
          attributes: " transform=\"rotate(-90 \(across) \(down))\"")
      }
      for (index, series) in series.enumerated() {
        let left = centre + (Double(index) - Double(self.series.count) / 2) * wide
        let label = (self.series.count > 1 ? "\(name), \(series.name)" : name)
        text += barText(series.values[category], label, left, wide, index, frame)
      }
    }
    if let target { text += SVGText.line("zero", frame.left, frame.up(target), frame.right, frame.up(target)) }
    text += SVGText.line("axis", frame.left, frame.up(0), frame.right, frame.up(0))
    drawing.append(ChartDrawing(body: text, height: frame.bottom + max(0, footroom - 10)))
    drawing.append(x.labels(hasTicks: false))
    return drawing
  }

  private func barText(
    _ value: Value, _ label: String, _ left: Double, _ wide: Double, _ index: Int, _ frame: ChartFrame
  ) -> String {
    guard value.value.isFinite else { return "" }
    let (zero, end) = (frame.up(0), frame.up(value.value))
    var text = SVGText.rectangle(
      ChartStyle.fill(index), left + 1, min(zero, end), wide - 2, abs(zero - end),
      tooltip: "\(label): \(Self.text(value, unit: yAxis.unit))")
    if let halfWidth = value.halfWidth, halfWidth.isFinite {
      let middle = left + wide / 2
      let (low, high) = (frame.up(value.value - halfWidth), frame.up(value.value + halfWidth))
      let cap = min(6, wide / 4)
      text += SVGText.line("whisker", middle, low, middle, high)
      text += SVGText.line("whisker", middle - cap, low, middle + cap, low)
      text += SVGText.line("whisker", middle - cap, high, middle + cap, high)
    }
    return text
  }
}
