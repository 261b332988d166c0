/// Decides when a command announces its CPU time, and formats that time.
///
/// Simulations estimate their time from the scenario. Work on logs and traces has no such estimate, so an instance
/// derives one from the progress so far.
package struct ExpectedTime: Sendable {
  /// Work that is expected to take less CPU time needs no announcement.
  package static let shortestAnnouncedS = 10.0
  /// The rate of progress is measured for at least this long, and less remaining time is not worth announcing.
  private static let shortestMeasuredS = 1.0

  /// The rate is measured from the first update, because detecting a log's format takes seconds without any progress.
  private var first: (fraction: Double, seconds: Double)?
  private var isAnnounced = false

  /// Returns the remaining seconds, once, as soon as the whole command is expected to be long.
  ///
  /// - Parameter usedSeconds: the command's CPU time so far, including its earlier steps.
  mutating func announcement(fraction: Double, usedSeconds: Double) -> Double? {
    let start = first ?? (fraction, usedSeconds)
    first = start
    let measured = usedSeconds - start.seconds
    guard !isAnnounced, measured >= Self.shortestMeasuredS, fraction > start.fraction else { return nil }
    let remaining = measured * (1 - fraction) / (fraction - start.fraction)
    isAnnounced = remaining >= Self.shortestMeasuredS && usedSeconds + remaining >= Self.shortestAnnouncedS
    return isAnnounced ? remaining : nil
  }

  /// For example `2.5 min of CPU time`.
  package static func text(seconds: Double) -> String {
    let unit: (seconds: Double, name: String) = seconds < 100 ? (1, "s") : seconds < 6_000 ? (60, "min") : (3_600, "h")
    return "\(DisplayNumber.significant(seconds / unit.seconds, digits: 2)) \(unit.name) of CPU time"
  }
}
