import CDNModel
package import PlatformCore
package import Scenarios
import SimEngine
import ViewingData

/// The back of the envelope: what a scenario should lead to, computed without simulating caches or links, each figure with its
/// formula.
///
/// Figures are those of the whole platform, on average over the time after the warm-up, without failures and waiting.
/// Where a run differs by much, either the envelope leaves out what matters (each row says what), or the simulator is
/// wrong.
package struct Explanation: Sendable {
  /// The rows, from users to hardware.
  package let rows: [ExplanationRow]

  /// Memory that a run takes, in GB.
  let runMemory: Double

  /// Explains a scenario with the segment sizes of its ladder.
  init(scenario: Scenario, pattern: SegmentPattern) {
    let sample = ViewerSample(scenario: scenario, pattern: pattern, edgeTrace: nil, seed: UInt64(scenario.seed))
    self.init(scenario: scenario, pattern: pattern, sample: sample)
  }

  /// The same where it is known who is played.
  package init(scenario: Scenario, pattern: SegmentPattern, sample: ViewerSample) {
    let audience = Audience(scenario: scenario)
    let demand = MediaDemand.shared(scenario: scenario, pattern: pattern)
    let pilot = PilotTraffic(scenario: scenario, pattern: pattern)
    let delivery = Delivery(scenario: scenario, pilot: pilot, audience: audience, demand: demand)
    var rows = audience.rows + delivery.rows
    rows += LiveLoad(scenario: scenario, pattern: pattern, pilot: pilot).rows
    rows += InferenceLoad(scenario: scenario).rows
    if let services = scenario.services {
      rows += ServiceLoad(scenario: scenario, services: services, audience: audience).rows
    }
    if let ingest = scenario.ingest { rows += IngestLoad(scenario: scenario, ingest: ingest).rows }
    let time = RunTime(scenario: scenario, pattern: pattern, sample: sample, purpose: RunPurpose())
    if scenario.runsCachesOnly {
      let cost = CacheRunCost(scenario: scenario, pattern: pattern)
      let memory = RunMemory(cost, of: scenario)
      (self.rows, runMemory) = (rows + [memory.row, time.row], memory.gigabytes)
      return
    }
    let memory = RunMemory(scenario: scenario, demand: demand, sample: sample)
    rows.append(RunLoad(scenario: scenario, demand: demand, tiers: delivery.tiers, sample: sample).row)
    self.rows = rows + [memory.row, time.row]
    runMemory = memory.gigabytes
  }
}

/// Who comes and how long they stay.
struct Audience {
  /// Sessions a second of the whole platform.
  let perSecond: Double
  /// Share of them that are a premiere's.
  let premiereShare: Double
  /// Mean time that a session plays [s].
  let sessionS: Double
  /// Sessions at once.
  let concurrency: Double
  /// Share of the sessions that leave before the end of their title.
  let leavesEarly: Double
  let rows: [ExplanationRow]

  init(scenario: Scenario) {
    let viewers = scenario.viewers
    let demand = ArrivalRates(scenario: scenario)
    let sites = Double(scenario.cdn.edge.sites)
    let from = scenario.warmup.seconds
    let to = scenario.duration.seconds
    func arrivals(_ rate: PiecewiseLinearRate?, until time: Double) -> Double {
      (rate?.expectedArrivals(until: max(0, time)) ?? 0) * sites
    }
    let regular = arrivals(demand.regular, until: to) - arrivals(demand.regular, until: from)
    // A region's own premiere counts as part of that of all.
    func premieres(until time: Double) -> Double {
      arrivals(demand.premiere, until: time) + arrivals(demand.ownPremiere, until: time)
    }
    let premiere = premieres(until: to) - premieres(until: from)
    perSecond = (regular + premiere) / (to - from)
    premiereShare = premiere / (regular + premiere)

    let (watched, regularS) = (viewers.watchedShare, scenario.regularSessionS)
    let premiereLength = viewers.premiere ?? scenario.ownPremieres.first
    let premiereS = (premiereLength?.length.seconds ?? 0) * watched
    let meanS = (1 - premiereShare) * regularS + premiereShare * premiereS
    sessionS = meanS
    leavesEarly = scenario.recordedViewing?.leavesEarly ?? 1 - viewers.completeShare
    let isRecorded = viewers.recording != nil

    // Who came before the run may still be there.
    let regulars = RegularArrivals(scenario: scenario, since: viewers.earlier)
    // Those who are there at t came within the last E[S]; averaged over the observed time by the midpoint rule.
    let steps = 400
    var total = 0.0
    for step in 0..<steps {
      let time = from + (to - from) * (Double(step) + 0.5) / Double(steps)
      total += (regulars.expected(until: time) - regulars.expected(until: time - regularS)) * sites
      total += premieres(until: time) - premieres(until: time - premiereS)
    }
    let inside = total / Double(steps)
    concurrency = inside
    rows = [
      ExplanationRow(
        "sessions", "1/s", perSecond,
        isRecorded
          ? "the table of sessions x record.audience + premiere"
          : "memberships x sessions_per_day / 86400 s x diurnal / mean(diurnal) + premiere",
        source: .init("viewers", "sessions", per: .shareAndTime)),
      ExplanationRow(
        "session_length", "s", meanS,
        isRecorded
          ? "mean watch time in the table of sessions"
          : "E[length] x (1 - resume_share / 2) x (complete + (1 - complete) x alpha / (alpha + beta))"),
      ExplanationRow(
        "concurrency", "", inside, "arrivals during the last E[session] (Little: lambda x E[session] in steady state)",
        source: .init("viewers", "concurrency_mean", per: .share),
        caution: "session lengths vary, so viewers leave later than the mean after the start and after a peak"),
    ]
  }
}
