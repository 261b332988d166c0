import CDNModel
import NetModel
package import Scenarios
import SimEngine
import TextFormats

/// The egress that each site is expected to have, minute by minute, if nothing fails and no link is full.
///
/// It comes from the visits of one pilot site for each region, scaled by the sites' shares. Sites whose sessions a table
/// lists have a pilot each.
package struct TrafficForecast {
  static let step = SimDuration.seconds(60)
  /// Arrivals a second at the pilot's peak; they keep its noise at about 2 %.
  private static let pilotRate = 2.0
  private static let pilotLiveViewers = 2_500.0

  /// What the visits of all pilots have requested.
  private final class Requests {
    var bytes: Int64 = 0
    /// The media time of those bytes, and that of the live channels alone.
    var watchedS = 0.0
    var liveS = 0.0
    private let catalog: Catalog

    init(catalog: Catalog) { self.catalog = catalog }

    func add(_ count: Int, of run: VisitRun) {
      bytes += Int64(run.segmentBytes) * Int64(count)
      let seconds = catalog.mediaTime(segments: count, ofTitle: run.next.title).seconds
      watchedS += seconds
      if run.next.title >= catalog.firstLiveTitle { liveS += seconds }
    }
  }

  /// In bit/s on the wire, by site and minute.
  package let rates: [[Double]]
  /// The live viewers, by site and minute.
  let liveViewers: [[Double]]
  /// The mean rate of one viewer.
  package let ratePerViewer: Double

  private struct Inputs: Equatable {
    let scenario: Scenario
    let pattern: SegmentPattern
    let seed: UInt64
  }

  private static let recent = RecentValues<Inputs, TrafficForecast>(maxCount: 4)

  /// The forecast of a scenario, which is made once for all its cache settings and viewer sampling rates.
  package static func shared(scenario: Scenario, pattern: SegmentPattern, seed: UInt64) -> TrafficForecast {
    var scenario = scenario
    scenario.viewers.chosenSampleRate = .number(1)
    return recent.value(for: Inputs(scenario: scenario.withDefaultCaches, pattern: pattern, seed: seed)) {
      let identity = RunIdentity(seed: seed)
      let catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: identity)
      return TrafficForecast(
        WorldPlan(
          scenario: scenario, scale: PlatformScale(scenario: scenario), catalog: catalog, pattern: pattern,
          identity: identity))
    }
  }

  init(_ plan: WorldPlan) {
    let scenario = plan.scenario
    var pilots: [Int: (share: Double, minutes: [Minute])] = [:]
    let requests = Requests(catalog: plan.catalog)
    let minutes = plan.directory.sites.map { site in
      let (region, share) = (scenario.regionNumber(ofSite: site), plan.share(ofSite: site))
      guard plan.recorded == nil else { return Self.pilot(of: site, share: share, plan, requests) }
      if pilots[region] == nil {
        let largest = plan.directory.sites.filter { scenario.regionNumber(ofSite: $0) == region }.map(plan.share).max()
        let peak = ArrivalRates(scenario: scenario, ofSite: site, share: 1).regular.knots.map(\.perSecond).max() ?? 0
        let live = scenario.live.reduce(0) { $0 + Double($1.audience.viewers) } / Double(scenario.cdn.edge.sites)
        let share = min(largest ?? share, 1 / (peak / Self.pilotRate + live / Self.pilotLiveViewers))
        pilots[region] = (share, Self.pilot(of: site, share: share, plan, requests))
      }
      guard let pilot = pilots[region] else { return [] }
      let factor = pilot.share > 0 ? share / pilot.share : 0
      return pilot.minutes.map { ($0.rate * factor, $0.liveViewers * factor) }
    }
    rates = minutes.map { $0.map(\.rate) }
    liveViewers = minutes.map { $0.map(\.liveViewers) }
    ratePerViewer = max(1, Double(plan.profile.tcp.wireBytes(payload: requests.bytes)) * 8 / max(1, requests.watchedS))
  }

  private typealias Minute = (rate: Double, liveViewers: Double)

  private static func pilot(of site: Int, share: Double, _ plan: WorldPlan, _ requests: Requests) -> [Minute] {
    var sink = PilotSink(onRequest: requests.add)
    let stream = VisitStream(plan.sessions(ofSite: site, share: share), model: plan.visits)
    if var earlier = plan.earlierViewers(ofSite: site, share: share) {
      while let visit = earlier.next() { stream.add(underway: visit, &sink) }
    }
    let steps = (plan.scenario.duration.nanoseconds - 1) / step.nanoseconds + 1
    return (1...steps).map { number in
      let before = (bytes: requests.bytes, liveS: requests.liveS)
      stream.advance(to: .zero + step * number, &sink)
      let bits = Double(plan.profile.tcp.wireBytes(payload: requests.bytes - before.bytes)) * 8
      return (bits / step.seconds, (requests.liveS - before.liveS) / step.seconds)
    }
  }
}
