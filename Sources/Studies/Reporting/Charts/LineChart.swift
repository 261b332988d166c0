// Lines or steps over time or size, with intervals as ribbons and events as bands behind them; or stacked areas.

/// Series as lines or stacked areas.
package struct LineChart: Chart {
  package typealias Series = ChartSeries

  /// Something that happens from one time to another (or at once): a band behind the lines, and a bar in a lane.
  package struct Span: Sendable, Equatable {
    package var name: String
    /// Start and end on the horizontal axis.
    package var range: ClosedRange<Double>
    /// What gives its band a colour.
    package var kind: Kind

    package enum Kind: String, Sendable {
      case warmup, event, failure
      /// A failure or an event that viewers did not notice.
      case harmless
      /// A link is full.
      case limit
    }

    /// A span.
    package init(_ name: String, _ range: ClosedRange<Double>, kind: Kind = .event) {
      (self.name, self.range, self.kind) = (name, range, kind)
    }
  }

  package var title: String
  /// The horizontal axis.
  package var xAxis: ChartAxis
  /// The vertical axis.
  package var yAxis: ChartAxis
  package var series: [Series]
  /// Lines that are drawn over the series and never stacked, such as their capacity.
  package var limits: [Series] = []
  /// What happens meanwhile.
  package var spans: [Span]
  /// Whether the series are areas on top of each other; they must share their `x`.
  package var isStacked: Bool
  /// Whether stacked areas carry their names where these fit.
  package var labelsAreas = false
  /// Two lines between which the area is shaded: blue where the first is higher, and else orange.
  package var shadedGap: (higher: Series, lower: Series)?
  /// A legend in place of that of the series.
  package var legend: [LegendEntry]?
  /// The height of the plot in pixels.
  package var height: Double
  /// Whether a script draws the lines and the vertical axis.
  package var isBlank = false

  /// The pixels of height for each tick.
  private static let tickDistance = 28.0
  /// An axis that would end beyond the first of these times the highest value ends at the second.
  private static let (mostHeadroom, headroom) = (1.25, 1.1)
  /// The tooltips of a plot, and the least width of one in pixels.
  private static let (mostTooltips, tooltipWidth) = (40, 24.0)

  /// A chart of lines or stacked areas.
  package init(
    _ title: String, x: ChartAxis, y: ChartAxis, series: [Series], spans: [Span] = [], isStacked: Bool = false,
    height: Double = 190
  ) {
    self.title = title
    xAxis = x
    yAxis = y
    self.series = series
    self.spans = spans
    self.isStacked = isStacked
    self.height = height
  }

  /// What the chart shows in words.
  package var summary: String {
    let ranges = series.prefix(ChartStyle.seriesCount).map { series in
      guard let (low, high) = series.bounds else { return "\(series.name): no values" }
      return "\(series.name): \(DisplayNumber.significant(low)) to \(DisplayNumber.significant(high))"
    }
    return "\(yAxis.label) over \(xAxis.label). \(ranges.joined(separator: "; "))."
  }

  package func drawing(width: Double) -> ChartDrawing {
    let y = verticalScale
    let x = HorizontalAxis(
      scale: AxisScale(xAxis, values: extent, isTight: true, tickCount: max(3, Int(width / 95))),
      left: ChartFrame.left(for: y), right: width - ChartFrame.rightMargin, width: width)
    var drawing = ChartFrame.header(title, legend: legendEntries, axis: y.label, width: width)
    if !spans.isEmpty { drawing.append(LaneChart(events: spans, name: "").lanes(along: x)) }
    drawing.append(plot(along: x, y))
    drawing.append(x.labels())
    return drawing
  }

  // MARK: - Scales

  /// The first and last `x` of each series.
  package var extent: [Double] {
    series.flatMap { [$0.start, $0.points.first?.x, $0.points.last?.x].compactMap(\.self) }
  }

  package var verticalScale: AxisScale {
    let range = xAxis.range ?? -.greatestFiniteMagnitude...Double.greatestFiniteMagnitude
    let (low, high) = (shownSeries + limits).bounds(within: range, on: yAxis)
    var vertical = yAxis
    if isStacked { vertical.includesZero = true }
    let tickCount = max(2, min(5, Int(height / Self.tickDistance)))
    let scale = AxisScale(vertical, values: [low, high], isTight: false, tickCount: tickCount)
    // With few ticks, the one above the values can be far from them.
    guard vertical.range == nil, scale.lower == 0, high > 0, scale.upper > Self.mostHeadroom * high else {
      return scale
    }
    vertical.range = 0...Self.headroom * high
    let tight = AxisScale(vertical, values: [], isTight: true, tickCount: tickCount + 1)
    return tight.ticks.count > 1 ? tight : scale
  }

  /// Empty for a single series, which the title names.
  package var legendEntries: [LegendEntry] {
    let entries =
      series.enumerated().map {
        LegendEntry($1.name, sample: isStacked || $1.form == .area ? .box($1.fill(at: $0)) : .line($1.stroke(at: $0)))
      } + limits.enumerated().map { LegendEntry($1.name, sample: .line($1.stroke(at: Self.style(ofLimit: $0)))) }
    return legend ?? (entries.count > 1 ? entries : [])
  }

  /// Limits take the last styles, of which the first has the colour of the text.
  private static func style(ofLimit index: Int) -> Int { max(0, ChartStyle.seriesCount - 1 - index) }

  /// The series as they are drawn.
  private var shownSeries: [Series] { isStacked ? series.stacked : series }

  // MARK: - The plot

  /// The plot with its grid, without titles and without the labels of the horizontal axis.
  package func plot(along x: HorizontalAxis, _ y: AxisScale) -> ChartDrawing {
    let frame = ChartFrame(x: x, y: y, top: 12, bottom: 12 + height)
    let bands = spans.bands(along: x, top: frame.top, bottom: frame.bottom)
    if isBlank {
      let box = [frame.left, frame.right, frame.top, frame.bottom].map(SVGText.coordinate).joined(separator: " ")
      return ChartDrawing(
        body: bands + x.line(at: frame.bottom) + "<g class=\"plot\" data-box=\"\(box)\"></g>\n", height: frame.bottom)
    }
    var text = frame.grid
    let shown = shownSeries
    for (index, series) in shown.enumerated() where isStacked || series.form == .area {
      text += area(series, on: isStacked && index > 0 ? shown[index - 1] : nil, at: index, frame)
    }
    text += bands
    text += shadedGap.map { frame.gap(between: $0.higher, $0.lower) } ?? ""
    let lines = shown.enumerated().filter { !isStacked && $1.form != .area }
    for (index, series) in lines { text += frame.ribbon(of: series, fill: series.fill(at: index)) }
    for (index, series) in limits.enumerated() { text += line(series, at: Self.style(ofLimit: index), frame) }
    for (index, series) in lines { text += line(series, at: index, frame) }
    if labelsAreas, isStacked {
      for index in shown.indices { text += label(of: shown[index], on: index > 0 ? shown[index - 1] : nil, frame) }
    }
    return ChartDrawing(body: text + x.line(at: frame.bottom) + tooltips(frame), height: frame.bottom)
  }

  private func line(_ line: Series, at index: Int, _ frame: ChartFrame) -> String {
    frame.path(of: line, stroke: line.stroke(at: index), fill: line.fill(at: index))
  }

  private func area(_ area: Series, on below: Series?, at index: Int, _ frame: ChartFrame) -> String {
    // An outline in the colour of the paper would hide a narrow peak.
    let css = area.tone == nil ? "area " : labelsAreas ? "area solid " : ""
    return frame.area(of: area, on: below, css: css + area.fill(at: index))
  }

  /// The name of a stacked area, at the last place where it fits inside.
  private func label(of area: Series, on below: Series?, _ frame: ChartFrame) -> String {
    let (wide, scale) = (SVGText.width(area.name, size: ChartFrame.tickSize) + 8, frame.x.scale)
    let columns = stride(from: frame.right - 1, to: frame.left, by: -4).map { pixel in
      let x = scale.lower + (pixel - frame.left) / (frame.right - frame.left) * (scale.upper - scale.lower)
      return (x: pixel, top: frame.up(area.value(at: x)), bottom: frame.up(below?.value(at: x) ?? 0))
    }
    let needed = Int(wide / 4) + 2
    for first in columns.indices.dropLast(needed - 1) where columns[first].bottom - columns[first].top >= 15 {
      let part = columns[first..<first + needed]
      guard let top = part.map(\.top).max(), let bottom = part.map(\.bottom).min(), bottom - top >= 15 else { continue }
      return SVGText.text("\(area.tone?.label ?? "note") end", columns[first].x - 4, (top + bottom) / 2 + 4, area.name)
    }
    return ""
  }

  /// Columns that show the values under the pointer; no script is needed.
  private func tooltips(_ frame: ChartFrame) -> String {
    guard let longest = series.max(by: { $0.points.count < $1.points.count }) else { return "" }
    let scale = frame.x.scale
    let shown = longest.indices(shownOn: frame.x)
    let count = min(Self.mostTooltips, Int((frame.right - frame.left) / Self.tooltipWidth), shown.count)
    let extents = (0..<max(0, count)).map {
      longest.extent(shown[count == 1 ? 0 : $0 * (shown.count - 1) / (count - 1)])
    }
    var left = frame.left
    return extents.indices.map { index in
      let at = (extents[index].lowerBound + extents[index].upperBound) / 2
      let values = (series.prefix(12) + limits).map { ($0.name, $0.value(at: at)) }.filter(\.1.isFinite)
      let lines = values.map { "\($0): \(DisplayNumber.significant($1))\(yAxis.unit.isEmpty ? "" : " \(yAxis.unit)")" }
      let right =
        index + 1 < count
        ? (frame.across(extents[index].upperBound) + frame.across(extents[index + 1].lowerBound)) / 2 : frame.right
      defer { left = right }
      return SVGText.rectangle(
        "hit", left, frame.top, right - left, frame.bottom - frame.top,
        tooltip: ((xAxis.namedTicks == nil ? [scale.text(extents[index])] : []) + lines).joined(separator: "\n"))
    }.joined()
  }
}

extension [LineChart.Span] {
  /// The spans as bands behind a plot.
  func bands(along x: HorizontalAxis, top: Double, bottom: Double) -> String {
    filter { x.shows($0.range) }.map { span in
      let start = x.across(span.range.lowerBound)
      return SVGText.rectangle(
        "span \(span.kind.rawValue)", start, top, Swift.max(1.5, x.across(span.range.upperBound) - start), bottom - top)
    }.joined()
  }
}

extension ChartSeries {
  func fill(at place: Int) -> String { tone?.fill ?? ChartStyle.fill(style ?? place) }

  func stroke(at place: Int) -> String {
    (tone?.stroke ?? ChartStyle.stroke(style ?? place))
      + (form == .dashedLine ? " dashed" : form == .thinLine ? " thin" : "")
  }
}
