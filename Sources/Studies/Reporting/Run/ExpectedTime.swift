import Glibc
import Synchronization

/// Decides when a command announces its CPU time, and prints that time.
///
/// Most commands estimate their time from their input before they start. Work on logs and traces has no such estimate,
/// so an instance derives one from the progress so far.
package struct ExpectedTime: Sendable {
  /// Work that is expected to take less CPU time needs no announcement.
  package static let shortestAnnouncedS = 10.0
  /// The rate of progress is measured for at least this long, and less remaining time is not worth announcing.
  private static let shortestMeasuredS = 1.0

  /// Set in the environment of a child process whose time is part of its parent's announcement.
  package static let childVariable = "SIMRUN_CHILD"
  private static let hasPrinted = Atomic(false)

  /// Whether this process has announced a time.
  static var isPrinted: Bool { hasPrinted.load(ordering: .relaxed) }

  /// The CPU time of the command before which nothing is announced.
  private let earliestS: Double
  /// The rate is measured from the first update, because detecting a log's format takes seconds without any progress.
  private var first: (fraction: Double, seconds: Double)?
  private var isAnnounced = false

  /// - Parameter isSteady: whether the work advances at an even rate. A simulation does not, so its rate is trusted
  ///   only when the command has used half of `shortestAnnouncedS`.
  init(isSteady: Bool = true) { earliestS = isSteady ? 0 : Self.shortestAnnouncedS / 2 }

  /// Returns the remaining seconds, once, as soon as the whole command is expected to be long.
  ///
  /// - Parameter usedSeconds: the command's CPU time so far, including its earlier steps.
  mutating func announcement(fraction: Double, usedSeconds: Double) -> Double? {
    let start = first ?? (fraction, usedSeconds)
    first = start
    let measured = usedSeconds - start.seconds
    guard !isAnnounced, measured >= Self.shortestMeasuredS, usedSeconds >= earliestS, fraction > start.fraction else {
      return nil
    }
    let remaining = measured * (1 - fraction) / (fraction - start.fraction)
    isAnnounced = remaining >= Self.shortestMeasuredS && usedSeconds + remaining >= Self.shortestAnnouncedS
    return isAnnounced ? remaining : nil
  }

  /// Prints the estimate of a whole command, if it is long.
  package static func announce(_ title: String, seconds: Double) {
    if seconds >= shortestAnnouncedS { print(title, seconds: seconds) }
  }

  /// Writes the announcement to standard error, on a terminal and in a log.
  ///
  /// - Parameter details: text that follows the time.
  package static func print(_ title: String, seconds: Double, details: String = "") {
    guard getenv(childVariable) == nil else { return }
    hasPrinted.store(true, ordering: .relaxed)
    var screen = Screen(width: Screen.width(of: STDERR_FILENO))
    screen.paragraph(
      "\(title.isEmpty ? "simrun" : title): expect about \(text(seconds: seconds))\(details)", hanging: 2)
    var line = screen.text
    ProgressLine.clear()
    line.withUTF8 { _ = write(STDERR_FILENO, $0.baseAddress, $0.count) }
  }

  /// For example `2.5 min of CPU time`.
  static func text(seconds: Double) -> String {
    let unit: (seconds: Double, name: String) = seconds < 100 ? (1, "s") : seconds < 6_000 ? (60, "min") : (3_600, "h")
    return "\(DisplayNumber.significant(seconds / unit.seconds, digits: 2)) \(unit.name) of CPU time"
  }
}
