// Alternatives by two things of which one would like to have the best, and the edge beyond which none of them gets.

package import Reporting

/// Alternatives as points between two respects.
package struct TradeOffChart: Chart {
  /// One alternative.
  package struct Point: Sendable {
    /// Its number in the table that it belongs to; without one, it is always labelled by its name.
    package var number: Int?
    package var name: String
    /// Its value on the horizontal axis, with its interval.
    package var x: BarChart.Value
    /// Its value on the vertical axis, with its interval.
    package var y: BarChart.Value
    /// Whether no other alternative beats it; such points are filled, and named where there is room.
    package var isUnbeaten: Bool
    /// The colour of a point that stands out, such as the chosen one; its label is bold.
    package var highlight: Tone?
    /// A shape in place of the circle, which tells its group.
    package var shape: LaneChart.Shape?
    /// An interval of `y` that need not be symmetric.
    package var interval: ClosedRange<Double>?

    /// An alternative.
    package init(_ number: Int?, _ name: String, x: BarChart.Value, y: BarChart.Value, isUnbeaten: Bool) {
      self.number = number
      self.name = name
      self.x = x
      self.y = y
      self.isUnbeaten = isUnbeaten
    }
  }

  package var title: String
  /// The horizontal axis.
  package var xAxis: ChartAxis
  /// The vertical axis.
  package var yAxis: ChartAxis
  /// The alternatives.
  package var points: [Point]
  /// Numbers of the alternatives that form the edge, from one end to the other.
  package var edge: [Int]
  /// The height of the plot in pixels.
  package var height: Double
  /// A value of `y` beyond which alternatives are not acceptable; that side is shaded.
  package var limit: (value: Double, excludesLower: Bool)?
  /// A value of `y` that the others are compared with, as a line.
  package var reference: Double?
  package var legend: [LegendEntry] = []

  /// A chart of alternatives.
  package init(
    _ title: String, x xAxis: ChartAxis, y yAxis: ChartAxis, points: [Point], edge: [Int], height: Double = 230
  ) {
    self.title = title
    self.xAxis = xAxis
    self.yAxis = yAxis
    self.points = points
    self.edge = edge
    self.height = height
  }

  /// What the chart shows in words.
  package var summary: String {
    let parts = points.filter { edge.isEmpty || $0.isUnbeaten }.prefix(12).map { Self.text($0) }
    return
      "\(yAxis.label) against \(xAxis.label). \(edge.isEmpty ? "" : "Pareto-optimal: ")\(parts.joined(separator: "; "))."
  }

  private static func text(_ point: Point) -> String {
    func number(_ value: BarChart.Value) -> String {
      let interval = value.halfWidth.map { " ± \(DisplayNumber.significant($0, digits: 2))" } ?? ""
      return DisplayNumber.significant(value.value, digits: 4) + interval
    }
    return "\(point.name): \(number(point.x)), \(number(point.y))"
  }

  package func drawing(width: Double) -> ChartDrawing {
    func extents(_ values: [BarChart.Value]) -> [Double] {
      values.flatMap { [$0.value - ($0.halfWidth ?? 0), $0.value + ($0.halfWidth ?? 0)] }
    }
    let y = AxisScale(
      yAxis, values: extents(points.map(\.y)) + [limit?.value ?? .nan], isTight: false, tickCount: Int(height / 40))
    let x = HorizontalAxis(
      scale: AxisScale(xAxis, values: extents(points.map(\.x)), isTight: false, tickCount: max(3, Int(width / 110))),
      left: ChartFrame.left(for: y), right: width - ChartFrame.rightMargin, width: width)
    let frame = ChartFrame(x: x, y: y, top: 12, bottom: 12 + height)
    let places = points.map { frame.point($0.x.value, $0.y.value) }
    var text = frame.grid + x.line(at: frame.bottom) + edgeText(places)
    if let reference { text += SVGText.line("axis", frame.left, frame.up(reference), frame.right, frame.up(reference)) }
    if let limit {
      let level = frame.up(limit.value)
      let (top, bottom) = limit.excludesLower ? (level, frame.bottom) : (frame.top, level)
      text += SVGText.rectangle("span failure", frame.left, top, frame.right - frame.left, bottom - top)
      text += SVGText.line("line dashed \(Tone.red.stroke)", frame.left, level, frame.right, level)
    }
    for case (let point, let place?) in zip(points, places) { text += whiskers(point, place, frame) }
    let drawn = Array(zip(points, places))
    for case (let point, let place?) in drawn.filter({ $0.0.highlight == nil })
      + drawn.filter({ $0.0.highlight != nil })
    {
      let tooltip = (point.number.map { "\($0) " } ?? "") + Self.text(point)
      if let shape = point.shape, point.highlight == nil, y.range.contains(point.y.value) {
        text += shape.drawing(x: place.x, y: place.y, tone: .grey, tooltip: tooltip)
      } else if y.range.contains(point.y.value) {
        let css = point.highlight?.fill ?? (point.isUnbeaten ? ChartStyle.fill(0) : "beaten")
        text += SVGText.circle(css, place.x, place.y, radius: point.highlight == nil ? 4.5 : 6, tooltip: tooltip)
      } else {
        // An arrow stands for a point beyond the axis.
        let side = point.y.value < y.lower ? 1.0 : -1
        text += SVGText.polygon(
          (point.highlight ?? .grey).fill, place.x, place.y, [(0, 0), (-5, -9 * side), (5, -9 * side)], tooltip: tooltip
        )
      }
    }
    var drawing = ChartFrame.header(title, legend: legend, axis: y.label, width: width)
    drawing.append(ChartDrawing(body: text + names(places, frame), height: frame.bottom))
    drawing.append(x.labels())
    return drawing
  }

  /// The edge as a stair: between two alternatives there is none that has the best of both.
  private func edgeText(_ places: [(x: Double, y: Double)?]) -> String {
    var path = SVGPath()
    var height: Double?
    for number in edge {
      guard let index = points.firstIndex(where: { $0.number == number }), let place = places[index] else { continue }
      if let height { path.draw(to: place.x, height) }
      path.draw(to: place.x, place.y)
      height = place.y
    }
    return path.text.isEmpty ? "" : "<path class=\"line \(ChartStyle.stroke(0))\" d=\"\(path.text)\"/>\n"
  }

  private func whiskers(_ point: Point, _ place: (x: Double, y: Double), _ frame: ChartFrame) -> String {
    var text = ""
    if let half = point.x.halfWidth, half > 0 {
      text += SVGText.line(
        "axis", frame.across(point.x.value - half), place.y, frame.across(point.x.value + half), place.y)
    }
    if let interval = point.interval {
      let (css, ends) = (
        "line thin \((point.highlight ?? .grey).stroke)", [interval.lowerBound, interval.upperBound].map(frame.up)
      )
      text += SVGText.line(css, place.x, ends[0], place.x, ends[1])
      text += ends.map { SVGText.line(css, place.x - 5, $0, place.x + 5, $0) }.joined()
    }
    if let half = point.y.halfWidth, half > 0 {
      text += SVGText.line("axis", place.x, frame.up(point.y.value - half), place.x, frame.up(point.y.value + half))
    }
    return text
  }

  // MARK: - Names

  private struct Box {
    var left, top, right, bottom: Double
    func meets(_ other: Box) -> Bool {
      left < other.right && other.left < right && top < other.bottom && other.top < bottom
    }
  }

  /// Names of what is not beaten, numbers of the others, each beside its point where nothing else stands; what finds no
  /// place is told by the tooltip alone.
  private func names(_ places: [(x: Double, y: Double)?], _ frame: ChartFrame) -> String {
    let size = ChartFrame.tickSize
    var taken = places.compactMap { place in
      place.map { Box(left: $0.x - 5, top: $0.y - 5, right: $0.x + 5, bottom: $0.y + 5) }
    }
    var text = ""
    func put(_ name: String, at place: (x: Double, y: Double), isBold: Bool) -> Bool {
      let wide = SVGText.width(name, size: size, isBold: isBold)
      // Beside the point, unless a whisker lies there; then at the corners, above and below.
      let (right, left) = (place.x + 7, place.x - 7 - wide)
      let beside = [(right + 2, 4.0), (left - 2, 4)]
      let around = [
        (right, -6.0), (right, 16), (left, -6), (left, 16), (place.x - wide / 2, -9), (place.x - wide / 2, 18),
      ]
      let hasWhiskers = points.contains { $0.x.halfWidth ?? 0 > 0 }
      let offsets = (hasWhiskers || isBold ? around + beside : beside + around).map { ($0, place.y + $1) }
      for (left, baseline) in offsets {
        let box = Box(left: left, top: baseline - size, right: left + wide, bottom: baseline + 3)
        guard box.left >= frame.left, box.right <= frame.right + 14, box.top >= frame.top - 6,
          box.bottom <= frame.bottom,
          !taken.contains(where: { $0.meets(box) })
        else { continue }
        taken.append(box)
        text += SVGText.text(isBold ? "note strong" : "note", left, baseline, name)
        return true
      }
      return false
    }
    func rank(_ point: Point) -> Int { point.highlight != nil ? 0 : point.isUnbeaten ? 1 : 2 }
    for case (let point, let place?) in zip(points, places).sorted(by: { rank($0.0) < rank($1.0) }) {
      guard frame.y.range.contains(point.y.value) || point.highlight != nil else { continue }
      let number = point.number.map { "\($0)" }
      let labels = number.map { (point.isUnbeaten ? ["\($0) \(point.name)"] : []) + [$0] } ?? [point.name]
      _ = labels.contains { put($0, at: place, isBold: point.highlight != nil) }
    }
    return text
  }
}
