import Glibc
import Synchronization

/// The CPU time of a run by phase, for benchmarks.
///
/// It reads the clock of the process, so it is right only while one run goes on at a time.
package final class PhaseTimes: Sendable {
  package enum Phase: String, CaseIterable, Sendable {
    case setUp = "set-up"
    case history, visits, caches, players
    case backEnd = "back end"
    case output
  }

  private struct State {
    var seconds: [Phase: Double] = [:]
    var current = Phase.setUp
    var since = PhaseTimes.read(CLOCK_PROCESS_CPUTIME_ID)
  }

  private let state = Mutex(State())

  /// Begins with the set-up.
  package init() {}

  /// Ends the present phase, and begins another.
  package func begin(_ phase: Phase) {
    state.withLock { state in
      let now = Self.read(CLOCK_PROCESS_CPUTIME_ID)
      state.seconds[state.current, default: 0] += now - state.since
      (state.current, state.since) = (phase, now)
    }
  }

  /// Counts some work of one thread for a phase other than the present one.
  fileprivate func measureOnThisThread(_ phase: Phase, _ work: () -> Void) {
    let start = Self.read(CLOCK_THREAD_CPUTIME_ID)
    work()
    let seconds = Self.read(CLOCK_THREAD_CPUTIME_ID) - start
    state.withLock { state in
      state.seconds[phase, default: 0] += seconds
      state.seconds[state.current, default: 0] -= seconds
    }
  }

  /// The CPU time of a phase in seconds, up to the last `begin`.
  package subscript(phase: Phase) -> Double { state.withLock { $0.seconds[phase] ?? 0 } }

  private static func read(_ clock: clockid_t) -> Double {
    var time = timespec()
    clock_gettime(clock, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) * 1e-9
  }
}

extension PhaseTimes? {
  /// Does some work, and counts it for a phase if the run is timed.
  func measureOnThisThread(_ phase: PhaseTimes.Phase, _ work: () -> Void) {
    if let self { self.measureOnThisThread(phase, work) } else { work() }
  }
}
