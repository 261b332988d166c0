// Alternatives by two things of which one would like to have the best, and the edge beyond which none of them gets.

/// Alternatives as points between two respects.
package struct TradeOffChart: Chart {
  /// One alternative.
  package struct Point: Sendable {
    /// Its number in the table that it belongs to.
    package var number: Int
    package var name: String
    /// Its value on the horizontal axis, with its interval.
    package var x: BarChart.Value
    /// Its value on the vertical axis, with its interval.
    package var y: BarChart.Value
    /// Whether no other alternative beats it; such points are filled, and named where there is room.
    package var isUnbeaten: Bool

    /// An alternative.
    package init(_ number: Int, _ name: String, x: BarChart.Value, y: BarChart.Value, isUnbeaten: Bool) {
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
  /// Height in pixels at full width.
  package var height: Double

  /// A chart of alternatives.
  package init(
    _ title: String, x xAxis: ChartAxis, y yAxis: ChartAxis, points: [Point], edge: [Int], height: Double = 340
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
    let parts = points.filter(\.isUnbeaten).prefix(12).map { Self.text($0) }
    return "\(yAxis.label) against \(xAxis.label). Pareto-optimal: \(parts.joined(separator: "; "))."
  }

  private static func text(_ point: Point) -> String {
    func number(_ value: BarChart.Value) -> String {
      let interval = value.halfWidth.map { " ± \(DisplayNumber.significant($0, digits: 2))" } ?? ""
      return DisplayNumber.significant(value.value, digits: 4) + interval
    }
    return "\(point.name): \(number(point.x)), \(number(point.y))"
  }

  /// The elements inside the `svg` element.
  package func body(width: Double) -> String {
    func extents(_ values: [BarChart.Value]) -> [Double] {
      values.flatMap { [$0.value - ($0.halfWidth ?? 0), $0.value + ($0.halfWidth ?? 0)] }
    }
    let x = AxisScale(xAxis, values: extents(points.map(\.x)), isTight: false, tickCount: 6)
    let y = AxisScale(yAxis, values: extents(points.map(\.y)), isTight: false, tickCount: 5)
    let frame = ChartFrame(
      title: title, width: width, height: height, xAxis: xAxis, yAxis: yAxis, x: x, y: y, legend: [])
    let places = points.map { frame.point($0.x.value, $0.y.value) }
    var text = frame.background() + edgeText(places)
    for (point, place) in zip(points, places) {
      guard let place else { continue }
      text += whiskers(point, place, frame)
    }
    for (point, place) in zip(points, places) {
      guard let place else { continue }
      text += "<circle class=\"\(point.isUnbeaten ? ChartStyle.fill(0) : "beaten")\" "
      text += "cx=\"\(SVGText.coordinate(place.x))\" cy=\"\(SVGText.coordinate(place.y))\" r=\"5\">"
      text += "<title>\(SVGText.escaped("\(point.number) \(Self.text(point))"))</title></circle>\n"
    }
    return text + names(places, frame)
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
    func put(_ name: String, at place: (x: Double, y: Double)) -> Bool {
      let wide = SVGText.width(name, size: size)
      // First the corners between the whiskers, then on top of these.
      let (right, left) = (place.x + 6, place.x - 6 - wide)
      let lefts = [right, right, left, left, right + 3, left - 3]
      let baselines = [place.y - 5, place.y + 14, place.y - 5, place.y + 14, place.y + 4, place.y + 4]
      for (left, baseline) in zip(lefts, baselines) {
        let box = Box(left: left, top: baseline - size, right: left + wide, bottom: baseline + 3)
        guard box.left >= frame.left, box.right <= frame.right + 14, box.top >= frame.top - 6,
          box.bottom <= frame.bottom,
          !taken.contains(where: { $0.meets(box) })
        else { continue }
        taken.append(box)
        text += SVGText.text("note", left, baseline, name)
        return true
      }
      return false
    }
    let order = points.indices.filter { points[$0].isUnbeaten } + points.indices.filter { !points[$0].isUnbeaten }
    for index in order {
      guard let place = places[index] else { continue }
      let point = points[index]
      if point.isUnbeaten, put("\(point.number) \(point.name)", at: place) { continue }
      _ = put("\(point.number)", at: place)
    }
    return text
  }
}
