import Glibc
package import SimEngine
import TextFormats

/// The record of what a partition did: the digest of every event, and on request some events in full.
///
/// Whole logs of long runs would not fit anywhere, so a comparison first finds where two digests part, then asks for
/// just those events.
package struct EventLog {
  /// Numbers of kinds of events are below this one, in every partition.
  static let kindLimit = 64

  /// What partitions of the kind are called: `edge`, `origin`.
  package let component: StaticString
  package private(set) var digest: RunDigest
  private let traced: Range<UInt64>
  package private(set) var trace: [TracedEvent] = []
  package private(set) var profile: EventProfile?

  init(_ component: StaticString, run: RunIdentity, partition: Int) {
    self.component = component
    profile = run.profilesEvents ? EventProfile() : nil
    digest = RunDigest(checkpointExponent: run.checkpointExponent)
    traced = run.tracedEvents.flatMap { $0.partition == partition ? $0.events : nil } ?? 0..<0
  }

  @inline(__always)
  mutating func record(_ mark: EventMark, draws: UInt64, at time: SimTime) {
    if traced.contains(digest.eventCount) {
      trace.append(
        TracedEvent(
          number: digest.eventCount, time: time, target: mark.target, kind: "\(component).\(mark.name)", draws: draws))
    }
    digest.record(time: time, target: mark.target, kind: mark.kind, draws: draws)
    profile?.count(mark)
  }

  /// Starts the clock of the profile: what passed since the last event was not the partition's doing.
  mutating func windowBegins() { profile?.restart() }
}

/// Events and processor time of a partition by kind of event.
///
/// The time from one event's end to the next one's is counted to the latter: finding it in the queue, and handling it.
/// Reading the clock takes longer than most events, so only a sample of them is timed.
package struct EventProfile: Sendable {
  /// Names of the kinds that have occurred.
  package private(set) var names = [StaticString?](repeating: nil, count: EventLog.kindLimit)
  package private(set) var events = [UInt64](repeating: 0, count: EventLog.kindLimit)
  /// The sampled events of each kind, and their time.
  private var timed = [(events: UInt64, nanoseconds: UInt64)](repeating: (0, 0), count: EventLog.kindLimit)
  private var total: UInt64 = 0
  /// The clock at the start of the next event, if that is timed.
  private var start: UInt64?

  /// The first events of a partition are all timed, and of the later ones one in `sampleRate`, at random.
  private static let firstEvents: UInt64 = 1_000
  private static let sampleRate: UInt64 = 32

  /// The estimated time of all events of a kind; one that was never timed counts with the mean of the others.
  func seconds(ofKind kind: Int) -> Double {
    let sample: (UInt64, UInt64) =
      timed[kind].events > 0 ? timed[kind] : timed.reduce((0, 0)) { ($0.0 + $1.0, $0.1 + $1.1) }
    return Double(events[kind]) * Double(sample.1) / Double(max(1, sample.0)) / 1e9
  }

  mutating func restart() {
    let isTimed = total < Self.firstEvents || StreamKey.mixed(total).isMultiple(of: Self.sampleRate)
    start = isTimed ? Self.processorTime() : nil
  }

  mutating func count(_ mark: EventMark) {
    let kind = Int(mark.kind)
    if let start {
      // An event outside a window may follow on another thread, whose clock differs.
      timed[kind] = (timed[kind].events + 1, timed[kind].nanoseconds + max(start, Self.processorTime()) - start)
    }
    names[kind] = mark.name
    events[kind] += 1
    total += 1
    restart()
  }

  private static func processorTime() -> UInt64 {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
  }
}

/// One kind of event over a whole run.
package struct EventKindProfile: Sendable, Equatable {
  /// `edge` or `origin`.
  package var component: String
  /// Name of the kind.
  package var kind: String
  /// Events.
  package var events: UInt64
  /// Processor time, measurement included, in seconds.
  package var cpuSeconds: Double
}

/// One event in full.
package struct TracedEvent: Sendable, Equatable, CustomStringConvertible {
  /// Number within its partition, from 0.
  var number: UInt64
  /// Simulated time.
  var time: SimTime
  /// Entity that it was for: a session's slot, a site, or part of a segment's key.
  var target: UInt32
  /// Component and kind of event: `edge.arrival`.
  var kind: String
  /// Random draws that the partition had made by then.
  var draws: UInt64

  /// One line.
  package var description: String {
    "event \(number) at \(time.nanoseconds) ns, \(kind), target \(target), \(draws) draws"
  }
}

extension EventKindProfile {
  /// The logs of one component together, by kind of event.
  package static func all(of logs: [EventLog]) -> [EventKindProfile] {
    var rows: [EventKindProfile] = []
    for log in logs {
      guard let profile = log.profile else { return [] }
      for (number, name) in profile.names.enumerated() {
        guard let name else { continue }
        let (component, kind) = ("\(log.component)", "\(name)")
        let seconds = profile.seconds(ofKind: number)
        if let row = rows.firstIndex(where: { $0.component == component && $0.kind == kind }) {
          rows[row].events += profile.events[number]
          rows[row].cpuSeconds += seconds
        } else {
          rows.append(
            EventKindProfile(component: component, kind: kind, events: profile.events[number], cpuSeconds: seconds))
        }
      }
    }
    return rows.sortedOutOfLine { ($1.cpuSeconds, $0.component, $0.kind) < ($0.cpuSeconds, $1.component, $1.kind) }
  }
}
