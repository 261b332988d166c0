package import Reporting

/// Lanes and plots below each other on one time axis, which only the last one labels.
package struct TimelineChart: Chart {
  package enum Strip: Sendable {
    case lanes(LaneChart)
    /// Its title is the heading of the strip.
    case lines(LineChart)
  }

  package let title: String
  let strips: [Strip]
  let axis: ChartAxis
  /// The vertical axis of each strip that has one.
  private let scales: [AxisScale?]

  /// The names of lanes take at most this share of the width.
  private static let widestNames = 0.25

  /// - Parameter axis: without a range, it covers all series.
  package init(_ title: String, axis: ChartAxis, strips: [Strip]) {
    self.title = title
    let times = strips.flatMap { strip in if case .lines(let chart) = strip { chart.extent } else { [Double]() } }
    var axis = axis
    axis.range = AxisScale(axis, values: times, isTight: true, tickCount: 1).range
    self.axis = axis
    var legend: [LegendEntry] = []
    self.strips = strips.map { strip in
      guard case .lines(var chart) = strip else { return strip }
      (chart.xAxis, chart.yAxis.title) = (axis, chart.title)
      // A legend is not repeated.
      let entries = chart.legendEntries
      if entries == legend { chart.legend = [] }
      legend = entries
      return .lines(chart)
    }
    scales = self.strips.map { if case .lines(let chart) = $0 { chart.verticalScale } else { nil } }
  }

  /// Charts over the same time, below a lane with the events of the first.
  ///
  /// - Parameters:
  ///   - isBlank: whether a script draws the lines.
  ///   - stripHeight: the height of each plot.
  package init(_ title: String, charts: [LineChart], isBlank: Bool = false, stripHeight: Double = 84) {
    let events = charts.first { !$0.spans.isEmpty }.map { [Strip.lanes(LaneChart(events: $0.spans))] } ?? []
    let plots = charts.map { chart in
      var strip = chart
      if chart.title.hasSuffix(strip.yAxis.unit) { strip.yAxis.unit = "" }
      (strip.isBlank, strip.height) = (isBlank, stripHeight)
      return Strip.lines(strip)
    }
    self.init(title, axis: charts.first?.xAxis ?? ChartAxis(""), strips: events + plots)
  }

  package var summary: String {
    strips.map {
      switch $0 {
      case .lanes(let chart): chart.summary
      case .lines(let chart): chart.summary
      }
    }.joined(separator: " ")
  }

  package func drawing(width: Double) -> ChartDrawing {
    let names = strips.map { strip in if case .lanes(let chart) = strip { chart.left } else { 0.0 } }
    let left = max(
      min(names.max() ?? 0, width * Self.widestNames), scales.compactMap { $0.map(ChartFrame.left) }.max() ?? 0, 60)
    let x = HorizontalAxis(
      scale: AxisScale(axis, values: [], isTight: true, tickCount: max(4, Int(width / 95))), left: left,
      right: width - ChartFrame.rightMargin, width: width)
    var drawing = ChartDrawing()
    for (strip, scale) in zip(strips, scales) {
      var part = ChartDrawing(height: drawing.height == 0 ? 0 : 8)
      let content: ChartDrawing
      switch strip {
      case .lanes(let chart):
        part.append(legend: chart.legend, heading: chart.title, width: width)
        content = chart.lanes(along: x)
      case .lines(let chart):
        guard let scale else { continue }
        part.append(legend: chart.legendEntries, heading: scale.label, width: width)
        content = chart.plot(along: x, scale)
      }
      // The cursor finds each strip by this box.
      let box = [x.left, x.right, drawing.height + part.height].map(SVGText.coordinate).joined(separator: " ")
      part.append(content)
      part.body = "<g class=\"strip\" data-box=\"\(box)\">\n\(part.body)</g>\n"
      drawing.append(part)
    }
    if case .lanes? = strips.last { drawing.body += x.line(at: drawing.height) }
    drawing.append(x.labels())
    return drawing
  }
}
