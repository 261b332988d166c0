import TextFormats

/// The regular times at which the sources of a table were polled, perhaps one after another.
package struct TimeGrid {
  package let stepS: Double
  /// For each row, the time at which its round began.
  package private(set) var snapped: [Double]

  /// The share of a step by which a poll may be early or late.
  package static let jitter = 0.25

  /// `nil` unless most rows follow the last one of their source after one step.
  package init?(times: [Double], sources: [[Int]]) {
    let order = times.indices.sortedOutOfLine { times[$0] < times[$1] }
    var latest: [[Int]: Double] = [:]
    let before = order.map { latest.updateValue(times[$0], forKey: sources[$0]) }
    let steps = zip(order, before).compactMap { row, last in last.map { times[row] - $0 } }.sortedOutOfLine()
    guard steps.count >= max(3, times.count / 2), case let step = steps[steps.count / 2], step > 0,
      steps.count(where: { abs($0 - step) <= Self.jitter * step }) * 10 >= steps.count * 8
    else { return nil }
    (stepS, snapped) = (step, times)
    var (start, previous) = (-Double.infinity, -Double.infinity)
    for (row, last) in zip(order, before) {
      let time = times[row]
      let isNextRound = time - previous > 0.55 * step || time - start >= step || last ?? -.infinity >= start
      if isNextRound { start = time }
      (snapped[row], previous) = (start, time)
    }
  }
}
