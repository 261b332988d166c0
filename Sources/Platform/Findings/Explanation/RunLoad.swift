import BackendModel
import CDNModel
import PlatformCore
import Scenarios
import SimEngine

/// The events of a run of the scenario, counted from how the model is made.
///
/// | happens | events |
/// |---|---|
/// | a segment | its request at the edge, and its last byte on the link |
/// | a miss | its arrival at the site; at the next tier the request and the last byte; the same again at each further one |
/// | a session | arrival, patience for the start, departure, a look at its patience once a buffer and a patience, jumps |
/// | a start with services | answer and time-out at the site; gateway, account, search (a shard each, merge), position |
/// | a position written | at the site, at the gateway (twice), at the store and back |
/// | an end | at the gateway (twice), a row in the history |
///
/// Viewers who run ahead of the clock take their segments a minute at a time: what is left are the first segments of a
/// session, and a few events a minute.
struct RunLoad {
  let row: ExplanationRow

  /// Events of a session that runs ahead: its first segments, and what each further minute takes.
  private static let eventsAhead = (session: 40.0, minute: 2.0)

  init(scenario: Scenario, demand: MediaDemand, tiers: TierCourses, sample: ViewerSample) {
    var whole = scenario
    whole.warmup = .zero
    let audience = Audience(scenario: whole)
    let durationS = scenario.duration.seconds
    let scale = PlatformScale(scenario: scenario)
    let sessions = audience.perSecond * durationS * scale.keptShare
    let sessionSeconds = audience.concurrency * durationS * scale.keptShare
    let segments = demand.segmentRequests(of: audience) * durationS * scale.keptShare

    // A cache that fetches receives a first and a last byte.
    let (response, origin) = (2.0, 3.0)
    var perMiss = response + origin
    if let regionalHit = tiers.regionalHit { perMiss = response + 2 + (1 - regionalHit) * (response + origin) }
    let ofSegments = segments * (2 + (1 - tiers.edgeHit) * perMiss)
    let viewers = scenario.viewers
    let looks = (scenario.player.bufferTarget + viewers.patience.stallMean).seconds
    let ofSessions = 3 * sessions + sessionSeconds * (1 / looks + (viewers.seeks?.perHour ?? 0) / 3_600)
    var events = ofSegments + ofSessions
    if let services = scenario.services {
      let use = viewers.services
      let interval = scenario.cluster?.resume.writeInterval ?? use.resumeWriteInterval
      let store = scenario.cluster == nil ? Double(services.history.replication + 1) : 3
      let reads = scenario.cluster == nil ? store * viewers.resumeShare : store
      let start = 2 + 2 + 1 + use.searchShare * Double(services.search.shards + 2) + reads
      let end = 2 + Double(services.history.replication + 1)
      events += sessions * (start + end) + sessionSeconds / interval.seconds * (3 + store)
    }

    if scenario.runsFast {
      row = ExplanationRow(
        "run_events", "",
        (sessions * Self.eventsAhead.session + sessionSeconds / 60 * Self.eventsAhead.minute)
          * sample.playedShare(of: scenario),
        "simulated players x 40 + minutes watched x 2, warm-up included", source: .init("engine", "events", per: .none),
        caution: "full links and slow access links need more")
    } else {
      row = ExplanationRow(
        "run_events", "", events,
        "segments x (2 + misses x (2 + 2 or 3 a tier above)) + sessions x (timers + service calls), warm-up included",
        source: .init("engine", "events", per: .none),
        caution: "slow start, slow downloads, retries, the session cluster and ingest add more")
    }
  }
}
