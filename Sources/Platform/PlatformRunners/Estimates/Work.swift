package import PlatformCore
package import Scenarios
import SimEngine

/// The estimated work of a run, from which simrun chooses how much to simulate.
///
/// The unit is roughly a CPU second, but no clock is read. These constants decide results, so they stay as they are when
/// the code gets faster. `RunTime` has the estimate that follows the code.
package enum Work {
  /// What a command may take where simrun has the choice.
  package static let budget = 30.0
  /// What a part of a command takes by preference, such as the players for one bill.
  package static let share = budget / 6

  private enum Cost {
    static let exactSegment = 3.6e-6
    static let playedSegment = 0.3e-6
    static let liveSegment = 4e-6
    static let livePiece = 0.5e-6
    static let visit = 0.7e-6
    static let replayedRequest = 0.1e-6
    /// In an unsampled history, at a cache that cannot take its requests as one log.
    static let singleRequest = 1e-6
    /// With its fetches in flight.
    static let sampledRequest = 0.4e-6
    static let storedSample = 1e-6
    static let backEndSession = 55e-6
  }

  /// - Parameters:
  ///   - playedShare: the share of the viewers that is played in fast mode; by default, that of `viewers.sample_rate`.
  ///   - busyShare: the share of the played segments that cross full links, and so run exactly.
  package static func of(_ scenario: Scenario, catalog: Catalog, playedShare: Double? = nil, busyShare: Double = 0)
    -> Double
  {
    guard scenario.kind == .platform else { return 0 }
    let sessions = ViewerSample.expectedSessions(scenario)
    let history = HistoryWork(scenario: scenario)
    let perSession = sessions > 0 ? scenario.regularSessionS / catalog.meanSegmentSeconds : 0
    let rate = Double(SegmentSample.rate(scenario: scenario, catalog: catalog))
    let stored = SegmentSample.residentSegments(scenario: scenario, catalog: catalog) / rate
    var work = (history.drawnSessions + sessions) * Cost.visit
    let isSlowReplay = !scenario.samplesCaches && scenario.replaysRequestByRequest
    work += history.replayedSessions * perSession / rate * (isSlowReplay ? Cost.singleRequest : Cost.replayedRequest)
    if scenario.samplesCaches { work += stored * Double(scenario.simulatedEdgeSites) * Cost.storedSample }
    let segments = sessions * perSession
    guard !scenario.runsCachesOnly else { return work + segments / rate * Cost.replayedRequest }

    let played = scenario.runsFast ? playedShare ?? 1 / Double(ViewerSample.rate(of: scenario)) : 1
    let run = SimTime.zero..<SimTime.zero + scenario.duration
    let failing = scenario.detours.reduce(0) { $0 + $1.clamped(to: run).seconds } / run.seconds
    let exact = scenario.runsFast ? min(1, max(busyShare, failing)) : 1
    work += segments * played * (exact * Cost.exactSegment + (1 - exact) * Cost.playedSegment)
    if scenario.runsFast { work += segments / rate * Cost.sampledRequest }
    let live = ViewerSample.expectedLive(scenario)
    work += played * (live.segments * Cost.liveSegment + live.pieces * Cost.livePiece)
    guard scenario.hasBackEnd else { return work }
    let scale = PlatformScale(scenario: scenario)
    return work + (sessions + live.sessions) * scale.toldShare / scale.keptShare * Cost.backEndSession
  }

  /// The same for the scenario in exact mode.
  package static func inExactMode(_ scenario: Scenario, catalog: Catalog) -> Double {
    var exact = scenario
    exact.fidelity = .exact
    return of(exact, catalog: catalog)
  }
}
