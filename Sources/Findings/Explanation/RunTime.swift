import CDNCore
package import PlatformCore
package import Scenarios
import SimEngine

/// The CPU time that a run of a scenario takes, from the work that it does and the cost of each unit of it.
///
/// The costs were measured with `simbench platform` on the machine of docs/performance.md.
package struct RunTime {
  /// In CPU seconds.
  package let seconds: Double
  /// The part of it that a shadow replay takes again.
  package let cacheSeconds: Double
  let row: ExplanationRow

  /// CPU seconds for each unit of work.
  private enum Cost {
    static let exactSegment = 2e-6
    static let playedSegment = 0.5e-6
    static let drawnVisit = 2.5e-6
    static let visitSegment = 27e-9
    static let historyRequest = 0.3e-6
    /// With its fetches in flight, and their load on the upstream links.
    static let runRequest = 1e-6
    static let backEndSession = 70e-6
    static let siteSnapshot = 370e-6
  }

  package init(scenario: Scenario, pattern: SegmentPattern, sample: ViewerSample) {
    if scenario.runsCachesOnly {
      self.init(CacheRunCost(scenario: scenario, pattern: pattern))
    } else {
      self.init(scenario: scenario, demand: MediaDemand(scenario: scenario, pattern: pattern), sample: sample)
    }
  }

  init(_ cost: CacheRunCost) {
    (seconds, cacheSeconds) = (cost.seconds, cost.cacheSeconds)
    row = ExplanationRow(
      "run_time", "CPU s", seconds,
      "visits, sampled requests, windows and nightly plans, each at its cost on one server core",
      caution: "machines differ; forecasters that refill by the hour take far longer on a large catalog")
  }

  init(scenario: Scenario, demand: MediaDemand, sample: ViewerSample) {
    var whole = scenario
    whole.warmup = .zero
    let (audience, scale) = (Audience(scenario: whole), PlatformScale(scenario: scenario))
    let sessions = ViewerSample.expectedSessions(scenario)
    let segments = demand.segmentRequests(of: audience) * scenario.duration.seconds * scale.keptShare
    let rate = Double(SegmentSample.rate(scenario: scenario, catalog: demand.catalog))
    let history = HistoryWork(scenario: scenario)
    let perSession = audience.sessionS / demand.segmentS
    let historyRequests = history.replayedSessions * (perSession / rate + (rate > 1 ? 1 : 0))
    let played = sample.playedShare(of: scenario)
    let viewers =
      scenario.runsFast
      ? segments * (played * Cost.playedSegment + (1 - played) * Cost.visitSegment) : segments * Cost.exactSegment
    let requests = scenario.runsFast ? segments / rate + sessions : 0
    let snapshots = Double(scale.keptSites) * (scenario.duration / scenario.output.interval) * Cost.siteSnapshot
    let cache = scenario.cdn.edge.cache
    let isPlain = cache.servers == 1 && cache.memoryBytes == 0 && cache.timeToLive == .zero
    let factor = (cache.policy == "lru" ? 1 : 1.15) * (isPlain ? 1 : 4.0)
    let lookups = requests * Cost.runRequest + historyRequests * Cost.historyRequest
    cacheSeconds = lookups * factor + history.drawnSessions * Cost.drawnVisit + snapshots
    let backEnd = scenario.services == nil ? 0 : sessions * scale.toldShare / scale.keptShare * Cost.backEndSession
    seconds = viewers + cacheSeconds + backEnd
    row = ExplanationRow(
      "run_time", "CPU s", seconds,
      "played segments, visits, cache requests, history and back-end sessions, each at its cost on one server core",
      caution: "machines differ; full links, failures and live channels run exactly, which takes several times as long")
  }
}
