import IngestModel
import CDNModel
package import PlatformCore
import PlatformRunners
package import Scenarios
import SimEngine

/// The CPU time that a run of a scenario takes, from the work that it does and the cost of each unit of it.
///
/// The costs were measured with `simbench platform` on the machine of docs/performance.md.
package struct RunTime {
  /// In CPU seconds.
  package let seconds: Double
  /// The part of it that a design takes which shares the visits of another, or in a played run its history.
  package let secondsWhenShared: Double
  let row: ExplanationRow

  /// CPU seconds for each unit of work.
  enum Cost {
    /// Reading the scenario and its media, and writing the page.
    static let run = 0.4
    static let exactSegment = 2e-6
    static let segmentOnFullLink = 8e-6
    static let playedSegment = 0.45e-6
    /// At a site that plays everyone: on constant lines without failures, and else with some exact windows.
    static let steadySegment = 0.3e-6
    static let validatedSegment = 0.9e-6
    static let liveSegment = 4e-6
    static let livePiece = 0.5e-6
    /// The factor on the time of played viewers while live channels are in trouble.
    static let liveTrouble = 1.8
    static let liveVisitSegment = 3e-9
    /// The templates of one live channel.
    static let channel = 0.3
    static let encodingTask = 1.6e-6
    static let drawnVisit = 0.7e-6
    static let visitSegment = 8e-9
    static let historyRequest = 0.1e-6
    /// With its fetches in flight, and their load on the upstream links.
    static let runRequest = 0.4e-6
    static let backEndSession = 55e-6
    static let clusterSession = 20e-6
    static let siteSnapshot = 280e-6
  }

  /// - Parameter sharesCaches: whether the run whose history it shares has the same caches.
  package init(
    scenario: Scenario, pattern: SegmentPattern, sample: ViewerSample, purpose: RunPurpose, sharesCaches: Bool = false
  ) {
    let run =
      scenario.runsCachesOnly
      ? Self.cacheRun(scenario, pattern: pattern)
      : Self.playedRun(scenario, pattern: pattern, sample: sample, sharesCaches: sharesCaches)
    let identity = RunIdentity(seed: UInt64(scenario.seed))
    let month = MonthWork(
      scenario: scenario, catalog: Catalog.shared(scenario: scenario, pattern: pattern, identity: identity),
      purpose: purpose)
    let visits = month.cacheRuns.reduce(0) { sum, run in
      sum + ViewerSample.expectedSessions(run) + HistoryWork(scenario: run).drawnSessions
        + ViewerSample.expectedLive(run, asVisits: true).sessions
    }
    var events = month.played.segments * Cost.liveSegment + month.played.pieces * Cost.livePiece
    events += month.playedOnDemand * Cost.exactSegment
    if sample.sampledSites > 0, let longer = scenario.continued, scenario.live.allSatisfy({ $0.every == nil }) {
      // The run's own players go on to the end of the event.
      let share = sample.playedShare(of: scenario)
      let rest = Self.live(in: longer, playedShare: share) - Self.live(in: scenario, playedShare: share)
      if rest <= 3 * events { events = rest }
    }
    // Each world plays its own templates, and channels with equal settings share theirs.
    let channels = Double(Set(scenario.firstEqualChannels).count * (1 + month.cacheRuns.count)) * Cost.channel
    seconds = run.seconds + visits * Cost.drawnVisit + events + channels
    // A run that restarts replays its history by itself.
    let shared = Self.restartShare(of: scenario, sample: sample) > 0 ? 0 : run.sharedSeconds + channels + Cost.run
    secondsWhenShared = scenario.runsCachesOnly ? run.seconds - run.sharedSeconds : seconds - shared
    row = ExplanationRow(
      "run_time", "CPU s", seconds,
      "segments, request-only sessions, cache requests, channels, the back end and the runs for the bill, each at its "
        + "cost on one server core",
      caution: scenario.runsCachesOnly
        ? "machines differ; forecasters that refill by the hour take far longer on a large catalog"
        : "machines differ; failures, and full links with all players, run exactly and take several times as long")
  }

  /// The time of a run, and the part of it that another run can do for it.
  private typealias Parts = (seconds: Double, sharedSeconds: Double)

  private static func cacheRun(_ scenario: Scenario, pattern: SegmentPattern) -> Parts {
    let cost = CacheRunCost(scenario: scenario, pattern: pattern)
    return (cost.seconds, cost.seconds - cost.cacheSeconds)
  }

  private static func playedRun(_ scenario: Scenario, pattern: SegmentPattern, sample: ViewerSample, sharesCaches: Bool)
    -> Parts
  {
    let demand = MediaDemand.shared(scenario: scenario, pattern: pattern)
    var whole = scenario
    whole.warmup = .zero
    let (audience, scale) = (Audience(scenario: whole), PlatformScale(scenario: scenario))
    let sessions = ViewerSample.expectedSessions(scenario)
    let segments = sessions > 0 ? demand.segmentRequests(of: audience) * scenario.duration.seconds * scale.keptShare : 0
    let rate = Double(SegmentSample.rate(scenario: scenario, catalog: demand.catalog))
    let history = HistoryWork(scenario: scenario)
    // Without viewers on demand, a session has no length.
    let perSession = sessions > 0 ? audience.sessionS / demand.segmentS : 0
    let historyRequests = history.replayedSessions * (perSession / rate + (rate > 1 ? 1 : 0))
    let played = sample.playedShare(of: scenario)
    let requests = scenario.runsFast ? segments / rate + sessions : 0
    let snapshots = Double(scale.keptSites) * (scenario.duration / scenario.output.interval) * Cost.siteSnapshot
    let cache = scenario.cdn.edge.cache
    let isPlain = !scenario.replaysRequestByRequest
    let factor = (cache.policy == "lru" ? 1 : 1.15) * (isPlain ? 1 : 4.0)
    let lookups = requests * Cost.runRequest + historyRequests * Cost.historyRequest
    let cacheSeconds = lookups * factor + history.drawnSessions * Cost.drawnVisit + snapshots
    let callCost = scenario.services != nil ? Cost.backEndSession : scenario.cluster != nil ? Cost.clusterSession : 0
    let backEnd = sessions * scale.toldShare / scale.keptShare * callCost
    let sampledSegment = sample.busyShare * Cost.exactSegment + (1 - sample.busyShare) * Cost.playedSegment
    let isSteady =
      scenario.failures.allSatisfy { $0.kind is WorkersFailure } && scenario.actions.isEmpty
      && scenario.viewers.access.allSatisfy { $0.line == nil && $0.traces.isEmpty }
    let unsampledSegment = isSteady ? Cost.steadySegment : Cost.validatedSegment
    let playedSegment = sample.sampledSites > 0 ? sampledSegment : unsampledSegment
    let segment =
      scenario.runsFast
      ? played * playedSegment + (1 - played) * Cost.visitSegment : Cost.exactSegment * (isPlain ? 1 : 3)
    let onFullLink = segments * restartShare(of: scenario, sample: sample) * Cost.segmentOnFullLink
    // A crowd may watch for only a part of the run.
    let crowd = scenario.live.reduce(0) { $0 + Double($1.audience.viewers) }
    let watchedS = scenario.live.reduce(0) { $0 + scenario.expectedViewing(of: $1).seconds } / max(1, crowd)
    let troubleS = LiveTrouble(scenario, pattern: pattern).share(of: scenario.duration) * scenario.duration.seconds
    let trouble = scenario.runsFast ? min(1, troubleS / max(1, watchedS)) : 0
    let ofLive = live(in: scenario, playedShare: played) * (1 + trouble * (Cost.liveTrouble - 1))
    let others = ofLive + onFullLink + ingest(in: scenario) + Cost.run
    let ofHistory =
      history.drawnSessions * Cost.drawnVisit + (sharesCaches ? historyRequests * Cost.historyRequest * factor : 0)
    return (segments * segment + cacheSeconds + backEnd + others, ofHistory)
  }

  /// The share of a fast run in which everyone is played behind a failed upstream link, which restarts it.
  private static func restartShare(of scenario: Scenario, sample: ViewerSample) -> Double {
    guard scenario.runsFast, sample.sampledSites == 0 else { return 0 }
    let run = SimTime.zero..<SimTime.zero + scenario.duration
    let losses = scenario.faults.filter { $0.effect == .lessCapacity && $0.target.delivers && !$0.target.servesViewers }
    return min(1, losses.reduce(0) { $0 + $1.course.period.clamped(to: run).seconds } / run.seconds)
  }

  /// The time for the live viewers.
  private static func live(in scenario: Scenario, playedShare: Double) -> Double {
    let live = ViewerSample.expectedLive(scenario)
    let weighted = ViewerSample.expectedLive(scenario, asVisits: true)
    let visits = weighted.sessions * Cost.drawnVisit + weighted.segments * Cost.liveVisitSegment
    return playedShare * (live.segments * Cost.liveSegment + live.pieces * Cost.livePiece) + (1 - playedShare) * visits
  }

  /// The time for the regular uploads.
  static func ingest(in scenario: Scenario) -> Double {
    (scenario.ingest?.expectedTasks(in: scenario.duration) ?? 0) / Double(scenario.ingestTaskWeight) * Cost.encodingTask
  }
}
