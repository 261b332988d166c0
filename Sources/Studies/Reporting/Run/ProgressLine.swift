// The progress line: one line on the terminal that is rewritten in place.

import Glibc
import SimEngine
import Synchronization
import TextFormats

/// Progress on the standard error: share done, events per second, time left.
///
/// The line is hidden when the standard error is no terminal, when the user asked for quiet, and when the environment
/// has `NO_COLOR` or `CI`.
package final class ProgressLine: Sendable {
  private let isShown: Bool
  private let title: String
  private let tasks: Int
  /// The part of the whole command that these tasks are.
  private let part: ClosedRange<Double>
  private let startSeconds: Double
  private let isQuiet: Bool
  private let isSteady: Bool
  private let state: Mutex<State>

  private struct State {
    /// The progress of each task that has begun, and the sums.
    var tasks: [Int: (share: Double, events: UInt64)] = [:]
    var done = 0.0
    var events: UInt64 = 0
    var lastSeconds = -Double.infinity
    var expectedTime: ExpectedTime
  }

  /// The length of the terminal's last line, which all instances share.
  private static let shownWidth = Mutex(0)

  /// Shortest time between two updates, in seconds.
  static let interval = 0.2
  /// An update that adds this share of the work is never dropped: at the end of a pipe, it is the only one.
  private static let jump = 0.1

  /// A line with a title in front, for some equal tasks that may run on several threads.
  ///
  /// Long work announces its remaining time once, also without a terminal.
  ///
  /// - Parameters:
  ///   - title: the words in front.
  ///   - tasks: their number.
  ///   - part: the shares of the whole command at which the tasks begin and end.
  ///   - isQuiet: whether the user asked for no progress.
  ///   - isSteady: whether the work advances at an even rate, and so can announce its time early. Other work
  ///     has an estimate of its own, and announces a time only if that estimate was too short to be printed.
  package init(
    title: String, tasks: Int = 1, part: ClosedRange<Double> = 0...1, isQuiet: Bool = false, isSteady: Bool = false
  ) {
    let silencers = ["NO_COLOR", "CI"]
    let silenced = silencers.contains { name in getenv(name).map { $0.pointee != 0 } ?? false }
    isShown = !isQuiet && !silenced && isatty(STDERR_FILENO) == 1
    self.title = title.shortened(to: 200)
    (self.tasks, self.part) = (tasks, part)
    startSeconds = ProcessTime.seconds(on: CLOCK_MONOTONIC)
    self.isQuiet = isQuiet
    self.isSteady = isSteady
    state = Mutex(State(expectedTime: ExpectedTime(isSteady: isSteady)))
  }

  /// Shows the progress of steady work, which reports the share that is done to the function that it is given.
  package static func showing<Result>(
    _ title: String, during work: (_ progress: @escaping @Sendable (Double) -> Void) throws -> Result
  ) rethrows -> Result {
    let line = ProgressLine(title: title, isSteady: true)
    defer { line.finish() }
    return try work { line.update($0) }
  }

  /// Takes the share of a task that is done and its events so far.
  package func update(_ share: Double, task: Int = 0, events: UInt64? = nil) {
    guard !isQuiet else { return }
    state.withLock { state in
      let before = state.tasks[task] ?? (0, 0)
      let events = events ?? before.events
      state.tasks[task] = (share, events)
      state.done += share - before.share
      state.events = state.events - before.events + events
      let now = ProcessTime.seconds(on: CLOCK_MONOTONIC)
      guard now - state.lastSeconds >= Self.interval || share - before.share >= Self.jump * Double(tasks) else {
        return
      }
      state.lastSeconds = now
      let fraction = state.done / Double(max(1, tasks))
      if isSteady || !ExpectedTime.isPrinted { announceTime(fraction: fraction, &state) }
      guard isShown else { return }
      let text = Self.text(
        title: title, fraction: fraction, of: part, events: state.events, elapsedSeconds: now - startSeconds)
      Self.show(text)
    }
  }

  private func announceTime(fraction: Double, _ state: inout State) {
    let used = ProcessTime.seconds
    guard let remaining = state.expectedTime.announcement(fraction: fraction, usedSeconds: used) else { return }
    ExpectedTime.print(title, seconds: remaining)
  }

  /// Removes the line.
  package func finish() { if isShown { Self.clear() } }

  /// Removes any progress line until its next update, so that a message can take its place.
  package static func clear() { show("") }

  /// `peak  42%  1.3M events/s  12s left`.
  static func text(
    title: String, fraction: Double, of part: ClosedRange<Double> = 0...1, events: UInt64, elapsedSeconds: Double
  ) -> String {
    let gained = min(max(fraction, 0), 1) * (part.upperBound - part.lowerBound)
    let share = part.lowerBound + gained
    var parts = [title, "\(Int(share * 100))%"]
    if elapsedSeconds > 0, events > 0 {
      parts.append("\(DisplayNumber.scaled(Double(events) / elapsedSeconds)) events/s")
    }
    if gained > 0.01, share < 1, elapsedSeconds > 1 {
      let left = Int64((elapsedSeconds * (1 - share) / gained).rounded(.up))
      parts.append("\(duration(left)) left")
    }
    return parts.joined(separator: "  ")
  }

  private static func duration(_ seconds: Int64) -> String {
    switch seconds {
    case ..<60: "\(seconds)s"
    case ..<3600: "\(seconds / 60)min \(seconds % 60)s"
    default: "\(seconds / 3600)h \(seconds / 60 % 60)min"
    }
  }

  private static func show(_ text: String) {
    shownWidth.withLock { width in
      guard width > 0 || !text.isEmpty else { return }
      let padding = String(repeating: " ", count: max(0, width - text.count))
      let bytes = Array("\r\(text)\(padding)\(text.isEmpty ? "\r" : "")".utf8)
      _ = write(STDERR_FILENO, bytes, bytes.count)
      width = text.count
    }
  }
}
