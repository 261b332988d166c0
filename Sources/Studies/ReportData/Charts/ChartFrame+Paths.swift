extension ChartFrame {
  /// Thinned to columns as wide as a line is thick.
  private func thinned(_ points: [ChartPoint], columnWidth: Double = 2) -> [ChartPoint] {
    LineSampling.thinned(points) { Int((across($0) / columnWidth).rounded(.down)) }
  }

  /// A series as a line, with dots for the points that stand alone.
  package func path(of line: ChartSeries, stroke: String, fill: String) -> String {
    let runs = thinned(line.corners(in: x.scale.range)).map { point($0.x, $0.y) }.split { $0 == nil }
    var (path, dots) = (SVGPath(), "")
    for run in runs.map({ $0.compactMap(\.self) }) {
      // A single point between gaps has no line to show it.
      if run.allSatisfy({ abs($0.x - run[0].x) + abs($0.y - run[0].y) < 1 }) {
        dots += SVGText.circle(fill, run[0].x, run[0].y, radius: line.start == nil ? 2.5 : 1)
        continue
      }
      path.lift()
      for place in run { path.draw(to: place.x, place.y) }
    }
    return (path.text.isEmpty ? "" : "<path class=\"line \(stroke)\" d=\"\(path.text)\"/>\n") + dots
  }

  /// The intervals of a series as a ribbon.
  package func ribbon(of line: ChartSeries, fill: String) -> String {
    guard !line.intervals.isEmpty else { return "" }
    func edge(_ end: (ClosedRange<Double>) -> Double) -> [ChartPoint] {
      let corners = line.corners(in: x.scale.range) { line.intervals[$0].map(end) ?? .nan }
      return thinned(corners.filter(\.y.isFinite), columnWidth: 6)
    }
    let upper = edge { $0.upperBound }
    return upper.count > 1
      ? outline("ribbon \(fill)", upper + edge { $0.lowerBound }.reversed()) : ""
  }

  /// The area between a series and the one below it, or zero.
  package func area(of area: ChartSeries, on below: ChartSeries?, css: String) -> String {
    let range = x.scale.range
    let upper = thinned(area.corners(in: range) { area.points[$0].y.isFinite ? area.points[$0].y : 0 })
    guard let first = upper.first, let last = upper.last else { return "" }
    let lower = below.map { thinned($0.corners(in: range)) } ?? [ChartPoint(first.x, 0), ChartPoint(last.x, 0)]
    return outline(css, upper + lower.reversed())
  }

  /// The area between two series: blue where the first is higher, and else orange.
  package func gap(between first: ChartSeries, _ second: ChartSeries) -> String {
    let range = x.scale.range
    let others = first.points.indices.map { second.value(at: (first.extent($0).lowerBound + first.points[$0].x) / 2) }
    func edge(_ value: (Double, Double) -> Double) -> [ChartPoint] {
      thinned(
        first.corners(in: range) {
          (first.points[$0].y + others[$0]).isFinite ? value(first.points[$0].y, others[$0]) : .nan
        }
        .filter(\.y.isFinite))
    }
    let lower = edge(min).reversed()
    guard !lower.isEmpty else { return "" }
    return outline("ribbon \(Tone.blue.fill)", edge { own, _ in own } + lower)
      + outline("ribbon \(Tone.vermilion.fill)", edge { $1 } + lower)
  }

  private func outline(_ css: String, _ points: [ChartPoint]) -> String {
    var path = SVGPath()
    for point in points { path.draw(to: across(point.x), up(point.y)) }
    return "<path class=\"\(css)\" d=\"\(path.text)z\"/>\n"
  }
}
