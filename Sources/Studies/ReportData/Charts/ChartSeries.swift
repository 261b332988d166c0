/// The points of one line or area of a chart.
package struct ChartSeries: Sendable {
  /// Its name in the legend.
  package var name: String
  /// Its points in rising order of `x`; a `y` that is not finite is a gap.
  package var points: [ChartPoint]
  /// The interval around each point, `nil` where none is known; as many as points, or none.
  package var intervals: [ClosedRange<Double>?]
  /// The start of the first window, if each point is the value of a window that ends at its `x`.
  ///
  /// Such a series is drawn as steps; any other as straight lines between its points.
  package var start: Double?
  /// The number of its colour and dashes; by default its place among the series.
  package var style: Int?
  /// A colour in place of the numbered style.
  package var tone: Tone?
  package var form = Form.line

  package enum Form: Sendable {
    case line, thinLine, dashedLine
    /// Filled down to zero, behind the lines.
    case area
  }

  /// A series.
  package init(_ name: String, _ points: [ChartPoint], intervals: [ClosedRange<Double>?] = []) {
    precondition(intervals.isEmpty || intervals.count == points.count, "one interval a point, or none")
    self.name = name
    self.points = points
    self.intervals = intervals
  }

  /// The values of consecutive windows, each at the end of its window.
  ///
  /// - Parameter start: that of the first window; by default the one that the distances of the others suggest.
  package init(_ name: String, windows: [ChartPoint], start: Double? = nil, intervals: [ClosedRange<Double>?] = []) {
    self.init(name, windows, intervals: intervals)
    self.start = start ?? Self.start(ofWindowsEnding: windows.prefix(4).map(\.x))
  }

  /// A state that takes each value from its `x` on, over a range; it has no value before the first change.
  package init(_ name: String, changes: [ChartPoint], over range: ClosedRange<Double>) {
    var (windows, value) = ([ChartPoint](), Double.nan)
    for change in changes where change.x < range.upperBound {
      if change.x > windows.last?.x ?? range.lowerBound { windows.append(ChartPoint(change.x, value)) }
      value = change.y
    }
    self.init(name, windows: windows + [ChartPoint(range.upperBound, value)], start: range.lowerBound)
  }

  /// One value over a whole range.
  package init(_ name: String, level: Double, over range: ClosedRange<Double>) {
    self.init(name, windows: [ChartPoint(range.upperBound, level)], start: range.lowerBound)
  }

  /// The start of the first of some windows: that of the run, unless earlier windows are missing.
  ///
  /// The end of the warm-up may split one of the first windows, so the longest of the next three counts.
  package static func start(ofWindowsEnding ends: some Collection<Double>) -> Double {
    guard let first = ends.first else { return 0 }
    return max(0, first - (zip(ends.prefix(3), ends.dropFirst()).map { $1 - $0 }.max() ?? longestWindow))
  }

  private static let longestWindow = 86_400.0

  package func drawn(in tone: Tone, as form: Form = .line) -> ChartSeries {
    var copy = self
    (copy.tone, copy.form) = (tone, form)
    return copy
  }

  /// The same in another unit.
  package func scaled(by factor: Double) -> ChartSeries {
    var copy = self
    copy.points = points.map { ChartPoint($0.x, $0.y * factor) }
    copy.intervals = intervals.map { $0.map { $0.lowerBound * factor...$0.upperBound * factor } }
    return copy
  }

  /// The window of a point, or the point itself in a series without windows.
  package func extent(_ index: Int) -> ClosedRange<Double> {
    let end = points[index].x
    guard let start, case let begin = index == 0 ? start : points[index - 1].x, begin < end else { return end...end }
    return begin...end
  }

  /// The point whose window holds an `x`, or without windows the last one up to it; `nil` outside the series.
  package func index(at x: Double) -> Int? {
    guard let first = points.first, let last = points.last, x >= start ?? first.x, x <= last.x else { return nil }
    var (low, high) = (0, points.count)
    while low < high {
      let middle = (low + high) / 2
      if points[middle].x <= x { low = middle + 1 } else { high = middle }
    }
    return start == nil ? max(0, low - 1) : min(low, points.count - 1)
  }

  /// The value of the window that holds an `x`, or that of the line there; NaN outside the series.
  package func value(at x: Double) -> Double {
    guard let index = index(at: x) else { return .nan }
    guard start == nil, index + 1 < points.count, points[index].x < x else { return points[index].y }
    let (left, right) = (points[index], points[index + 1])
    return left.y + (right.y - left.y) * (x - left.x) / (right.x - left.x)
  }

  /// The corners of the line through some values of the points, within a range.
  func corners(in range: ClosedRange<Double>, _ value: (Int) -> Double) -> [ChartPoint] {
    var corners: [ChartPoint] = []
    for index in points.indices where !points[index].x.isNaN {
      let (extent, y) = (extent(index), value(index))
      if start != nil {
        guard extent.upperBound > range.lowerBound, extent.lowerBound < range.upperBound else { continue }
        corners.append(ChartPoint(max(extent.lowerBound, range.lowerBound), y))
        corners.append(ChartPoint(min(extent.upperBound, range.upperBound), y))
        continue
      }
      // A line that crosses an end of the range is cut there.
      let x = extent.upperBound
      for end in [range.lowerBound, range.upperBound] where index > 0 && points[index - 1].x < end && end < x {
        let (before, share) = (value(index - 1), (end - points[index - 1].x) / (x - points[index - 1].x))
        corners.append(ChartPoint(end, before + (y - before) * share))
      }
      if range.contains(x) { corners.append(ChartPoint(x, y)) }
    }
    return corners
  }

  func corners(in range: ClosedRange<Double>) -> [ChartPoint] { corners(in: range) { points[$0].y } }

  /// The lowest and the highest value; `nil` if there are only gaps.
  package var bounds: (low: Double, high: Double)? {
    let values = points.map(\.y).filter(\.isFinite)
    guard let low = values.min(), let high = values.max() else { return nil }
    return (low, high)
  }

  /// The indices of the points that lie within an axis.
  package func indices(shownOn axis: HorizontalAxis) -> [Int] {
    points.indices.filter { !points[$0].x.isNaN && axis.shows(extent($0)) }
  }
}

extension [ChartSeries] {
  /// The lowest and the highest value or end of an interval within a range of `x`; NaN if the axis can show none.
  package func bounds(within range: ClosedRange<Double>, on yAxis: ChartAxis) -> (low: Double, high: Double) {
    var (low, high) = (Double.nan, Double.nan)
    func add(_ value: Double) {
      guard value.isFinite, value > 0 || yAxis.scale != .logarithmic else { return }
      (low, high) = (.minimum(low, value), .maximum(high, value))
    }
    for series in self {
      for index in series.points.indices where !series.points[index].x.isNaN && series.extent(index).overlaps(range) {
        add(series.points[index].y)
        guard !series.intervals.isEmpty, let interval = series.intervals[index] else { continue }
        add(interval.lowerBound)
        add(interval.upperBound)
      }
    }
    return (low, high)
  }

  /// Each series on top of those before it, where a gap counts as nothing.
  package var stacked: [ChartSeries] {
    var sums = first?.points.map { _ in 0.0 } ?? []
    return map { series in
      precondition(series.points.count == sums.count, "stacked series share their x")
      var stacked = series
      stacked.intervals = []
      for index in sums.indices {
        sums[index] += series.points[index].y.isFinite ? series.points[index].y : 0
        stacked.points[index].y = sums[index]
      }
      return stacked
    }
  }
}
