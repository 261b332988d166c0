import IngestModel
import PlatformCore
import Scenarios
import SimEngine

extension IngestRecord {
  private typealias Pair = (title: TitleRecord, usual: TitleRecord)

  /// The rows of effects.csv for the failures of workers: each title against itself in a run without them.
  ///
  /// A title counts for the last failure that began before it would have been published.
  func effectRows(of scenario: Scenario) -> [[ComponentTable.Field]] {
    guard let undisturbedTitles else { return [] }
    let numbers = scenario.failures.indices.filter { scenario.failures[$0].kind.target == .workers }
    let starts = numbers.map { scenario.moment(of: scenario.failures[$0].kind.span) }
    let pairs: [Pair] = zip(titles, undisturbedTitles).map { (title: $0, usual: $1) }
    return zip(numbers, starts).filter { $0.1 < end }.flatMap { number, start -> [[ComponentTable.Field]] in
      let kind = scenario.failures[number].kind
      let next = starts.filter { $0 > start && $0 < end }.min() ?? .distantFuture
      let own = pairs.filter { (start..<next).contains($0.usual.published ?? end) }
      let failure: [ComponentTable.Field] = [
        .integer(Int64(number)), .text(type(of: kind).name), .number(start.seconds),
        .number((start + kind.span.duration + kind.loss.ramp).seconds), .text("affected"), .text("during"),
      ]
      return effects(on: own).map { failure + $0 }
    }
  }

  private func effects(on pairs: [Pair]) -> [[ComponentTable.Field]] {
    // Another order of the tasks moves titles either way, so those that came earlier show the noise.
    let shifts = pairs.compactMap { title, usual -> Double? in
      let expected = usual.published ?? end
      let shift = ((title.published ?? end) - expected).seconds
      let isCounted = abs(shift) > max(60, 0.1 * (expected - usual.arrived).seconds)
      return isCounted || usual.published != nil && title.published == nil ? shift : nil
    }
    let delays = shifts.filter { $0 > 0 }
    let noise = 2 * Double(shifts.count - delays.count)
    let areLate = Double(delays.count) > noise
    func row(_ measure: FailureMeasure, _ observed: Double, noise: Double = 0) -> [ComponentTable.Field] {
      [
        .text(measure.name), .text(measure.unit), .number(0), .number(observed), .number(noise),
        .integer(areLate && observed > 0 ? 1 : 0), .number(nil), .number(nil), .number(nil),
      ]
    }
    func excess(_ holds: (TitleRecord) -> Bool) -> Double {
      Double(pairs.count { holds($0.title) } - pairs.count { holds($0.usual) })
    }
    return [
      row(.lateTitles, Double(delays.count), noise: noise),
      row(.titleDelay, delays.reduce(0, +) / Double(max(1, delays.count))),
      row(.unpublishedTitles, excess { $0.published == nil }),
      row(.missedDeadlines, excess { $0.missed(at: end) == true }),
    ]
  }
}
