/// One part in the runbook, with all faults that were tried on it.
package struct RunbookEntry {
  /// Its name for `--outage`, and in a sentence.
  let part: String
  let words: String
  /// The key `what` of its failure.
  let kind: String
  /// The number of equal parts, including itself.
  let standsFor: Int
  /// When its faults begin: `Sat 20:30`.
  let time: String
  package var trials: [RunbookTrial] = []

  /// The levels among which the limits are searched, in seconds and as shares.
  static let levels: [RunbookFault.Kind: [Double]] = [.slow: [0.5, 1, 2, 3, 5, 8], .errors: [0.01, 0.1, 0.3]]

  package init(part: String, words: String, kind: String, standsFor: Int, time: String) {
    self.part = part
    self.words = words
    self.kind = kind
    self.standsFor = standsFor
    self.time = time
  }

  package var isHarmful: Bool { trials.contains(where: \.isHarmful) }

  /// The position of the harmful fault that loses most hours; a loss that may be chance counts only after all clear ones.
  package var worstIndex: Int {
    let keys = trials.map { ($0.harms.contains(.hours) ? 2 : $0.isHarmful ? 1 : 0, $0.hoursLost) }
    return trials.indices.max { keys[$0] < keys[$1] } ?? 0
  }

  package var worst: RunbookTrial { trials[worstIndex] }
  var down: RunbookTrial? { trials.first { $0.fault.kind == .down } }

  /// The highest level that it survives and the lowest that it does not, as far as they were tried.
  private func bounds(of kind: RunbookFault.Kind) -> (survived: Double, failed: Double)? {
    let tried = trials.filter { $0.fault.kind == kind }
    guard !tried.isEmpty else { return nil }
    let failed = tried.filter { !$0.isSurvived }.map(\.fault.level).min() ?? .infinity
    return (tried.map(\.fault.level).filter { $0 < failed }.max() ?? 0, failed)
  }

  /// The next fault of the bisection for a limit; `nil` if the limit is known, or the kind has none.
  package func nextFault(towardsLimitOf kind: RunbookFault.Kind) -> RunbookFault? {
    guard let (survived, failed) = bounds(of: kind), failed.isFinite else { return nil }
    let open = Self.levels[kind, default: []].filter { survived < $0 && $0 < failed }
    return open.isEmpty ? nil : RunbookFault(kind, open[(open.count - 1) / 2])
  }

  /// The highest delay or share of errors that it survives; `nil` unless that was searched to the end.
  package func limit(of kind: RunbookFault.Kind) -> Double? {
    nextFault(towardsLimitOf: kind) == nil ? bounds(of: kind)?.survived : nil
  }

  /// The limit of a health check that drops the part as soon as a fault of a kind harms.
  package func threshold(for kind: RunbookFault.Kind) -> Double? {
    guard let lowest = Self.levels[kind]?.first else { return nil }
    return limit(of: kind).map { max($0, lowest) }
  }
}
