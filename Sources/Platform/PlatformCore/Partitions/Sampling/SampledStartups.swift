import PlayerModel
import SimEngine
import TextFormats

/// The start-ups of the back end's callers, which players and visits repeat.
///
/// Each waits as long as a caller who arrived within the same seconds, for the same reasons, and with the same patience.
final class SampledStartups: @unchecked Sendable {
  /// One viewer's way through the services.
  struct Course: BitwiseCopyable {
    var arrivedAt: SimTime
    /// Whether the viewer came back to a title, which takes a question more.
    var resumes: Bool
    /// From the arrival until the viewer could watch, or left.
    var length: SimDuration
    /// Whether the viewer stayed.
    var isAdmitted: Bool
    /// The start-up delay at which the viewer would have given up.
    let patience: SimDuration
    let startUp: StartUp
    /// Whether it was already handed over, before it had ended.
    var wasOpen = false
  }

  /// Courses of one kind from which one is drawn for a viewer who came at a time.
  private static let neighbours = 16
  /// By arrival: of those who begin a title, and of those who resume one.
  @exclusivity(unchecked) private var courses: [[Course]] = [[], []]
  /// Their arrival times, apart for a faster search.
  @exclusivity(unchecked) private var arrivals: [[SimTime]] = [[], []]

  /// Takes over the courses of a window; what was known stays where nothing new is.
  ///
  /// - Parameter open: those that have not ended, with their time so far. Without them, the last seconds of a window
  ///   would have only the lucky callers.
  func replace(with ended: [Course], open: [Course]) {
    let byLength = open.isEmpty ? [] : ended.sortedOutOfLine { $0.length < $1.length }
    let new = ended.filter { !$0.wasOpen } + open.map { Self.completed($0, like: byLength) }
    for kind in 0...1 {
      let found = new.filter { $0.resumes == (kind == 1) }
      if !found.isEmpty { courses[kind] = found.sortedOutOfLine { $0.arrivedAt < $1.arrivedAt } }
      arrivals[kind] = courses[kind].map(\.arrivedAt)
    }
  }

  /// An open course ends like a random one that took longer.
  ///
  /// If there is none, trouble has just begun, and a caller who has failed once is taken to give up.
  private static func completed(_ open: Course, like byLength: [Course]) -> Course {
    let longer = byLength[byLength.partitioningIndex { $0.length > open.length }...]
    guard !longer.isEmpty else {
      var course = open
      course.isAdmitted = open.startUp.awaits(1) || open.startUp.attempt == 0
      if !course.isAdmitted { course.length = open.patience }
      return course
    }
    let draw = StreamKey.mixed(UInt64(truncatingIfNeeded: open.arrivedAt.nanoseconds)) % UInt64(longer.count)
    var course = longer[longer.startIndex + Int(draw)]
    (course.arrivedAt, course.resumes) = (open.arrivedAt, open.resumes)
    return course
  }

  /// The course of somebody who came at about the same time; `nil` where nobody has come yet.
  func course(at time: SimTime, resumes: Bool, _ stream: inout RandomStream) -> Course? {
    let own = resumes ? 1 : 0
    let kind = arrivals[own].isEmpty ? 1 - own : own
    let known = arrivals[kind]
    guard !known.isEmpty else { return nil }
    let next = known.partitioningIndex { $0 >= time }
    let first = max(0, min(next - Self.neighbours / 2, known.count - Self.neighbours))
    return courses[kind][first + stream.below(min(Self.neighbours, known.count))]
  }

  /// When a visit may start, if it fares like somebody who came at about the same time.
  func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart? {
    let mayResume = !plan.visit.watchesHighlights
    guard let course = course(at: now, resumes: mayResume && plan.firstSegment > 0, &stream) else { return nil }
    guard course.isAdmitted else { return SessionStart(at: .distantFuture, patience: course.length) }
    return SessionStart(
      at: now + course.length, patience: max(course.patience, course.length),
      startsFromBeginning: mayResume && course.startUp.hasNoPosition)
  }
}
