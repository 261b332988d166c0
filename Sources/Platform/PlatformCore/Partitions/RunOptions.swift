package import Scenarios
package import SimEngine

/// How a world is run.
///
/// Nothing in here but `purpose`, `playedTraffic`, `tolerance`, `viewerSample` and the known full links changes a result.
package struct RunOptions {
  package var jobs: Int
  package var purpose = RunPurpose()
  /// That of the purpose's `sharedEvents`, once they have been played.
  package var playedTraffic: PlayedTraffic?
  /// Starts of the windows in which an upstream link is known to be full.
  package var fullLinks: [SimTime] = []
  /// The exact time in a fast run beyond which the whole run becomes exact.
  package var mostExactTime: SimDuration?
  /// The share of the requests that may be mispredicted.
  package var tolerance = 0.01
  /// Whether an obstacle leads to a restart; otherwise the run ends at it.
  package var restarts = true
  /// Whether a collapse, mispredictions and failing services are obstacles; the world decides that by the budget of work.
  package var fitsExactMode = false
  /// Reserves the memory for a restart in exact mode or with everyone played; `false` if there is too little.
  package var reserveMemory: (Scenario, ViewerSample) -> Bool = { _, _ in true }
  /// Who is played, if that has been decided already.
  package var viewerSample: ViewerSample?
  /// Only benchmarks set it, because the clocks take system calls.
  package var phases: PhaseTimes?
  /// Sites whose every request is kept for an export.
  package var exportedSites: [Int] = []

  package init(jobs: Int) { self.jobs = jobs }
}
