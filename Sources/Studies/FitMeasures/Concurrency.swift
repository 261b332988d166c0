/// The mean number of sessions in successive intervals.
package struct Concurrency {
  private let widthMs: Double
  /// Whole milliseconds, so that the order of the sessions is irrelevant.
  private var partial: [Double]
  private var steps: [Double]

  package init(intervals count: Int, ofS widthS: Double) {
    widthMs = widthS * 1_000
    partial = Array(repeating: 0, count: count + 1)
    steps = partial + [0]
  }

  package mutating func add(from startS: Double, to endS: Double, weight: Double = 1) {
    change(at: startS, by: weight)
    change(at: endS, by: -weight)
  }

  private mutating func change(at timeS: Double, by weight: Double) {
    let time = min(Double(partial.count - 1) * widthMs, max(0, timeS * 1_000).rounded(.down))
    let index = Int(time / widthMs)
    partial[index] += weight * (Double(index + 1) * widthMs - time)
    steps[index + 1] += weight
  }

  package var means: [Double] {
    var present = 0.0
    return partial.indices.dropLast().map { index in
      present += steps[index]
      return present + partial[index] / widthMs
    }
  }
}
