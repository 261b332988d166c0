import SimEngine
import Synchronization

/// Passes the visits of one run on to later runs that differ from it in their cache settings only.
///
/// The visits of a site do not depend on the caches as long as its link cannot fill and nobody is steered. A run that
/// begins after another has ended replays those sites, and has the results that it would have alone.
package final class SharedVisits: Sendable {
  /// What else must be equal for equal logs in equal windows.
  struct Conditions: Equatable {
    let viewers: ViewerSample
    let sampleRate: Int
    let prefetchDepth: Int
    let longestWindow: SimDuration
  }

  /// For each site its windows; `nil` where they depended on the players.
  typealias Recording = [[LoggedVisits]?]

  private struct State {
    var waitingRuns = 0
    var isRecorded = false
    var recording: (conditions: Conditions, sites: Recording)?
  }

  private let state = Mutex(State())

  package init() {}

  /// Counts a run that will call `begin`.
  package func expectRun() { state.withLock { $0.waitingRuns += 1 } }

  /// Whether a recording could still be of use.
  var hasWaitingRuns: Bool { state.withLock { $0.waitingRuns > 0 } }

  /// Returns what a run may replay, and whether it is the one that records.
  func begin(_ conditions: Conditions) -> (replays: Recording?, records: Bool) {
    state.withLock { state in
      state.waitingRuns -= 1
      defer { state.isRecorded = true }
      return (state.recording?.conditions == conditions ? state.recording?.sites : nil, !state.isRecorded)
    }
  }

  /// Keeps the recording of a run that has reached its end.
  func keep(_ sites: Recording, under conditions: Conditions) { state.withLock { $0.recording = (conditions, sites) } }
}
