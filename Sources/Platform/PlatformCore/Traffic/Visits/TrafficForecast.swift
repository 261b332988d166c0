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

  /// What the visits of a pilot have requested.
  private final class Requests {
    var bytes: Int64 = 0
    /// The media time of those bytes, and that of the live channels alone.
    var watchedS = 0.0
    var liveS = 0.0
    var minutes: [Minute] = []
    private let catalog: Catalog

    init(catalog: Catalog) { self.catalog = catalog }

    func add(_ count: Int, of run: VisitRun) {
      bytes += Int64(run.segmentBytes) * Int64(count)
      let seconds = catalog.mediaTime(segments: count, ofTitle: run.next.title).seconds
      watchedS += seconds
      if run.next.title >= catalog.firstLiveTitle { liveS += seconds }
    }

    func minutes(times factor: Double) -> (rates: [Double], liveViewers: [Double]) {
      (minutes.map { $0.rate * factor }, minutes.map { $0.liveViewers * factor })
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
  package static func shared(scenario: Scenario, pattern: SegmentPattern, seed: UInt64, jobs: Int = 1)
    -> TrafficForecast
  {
    var scenario = scenario
    scenario.viewers.chosenSampleRate = .number(1)
    return recent.value(for: Inputs(scenario: scenario.withDefaultCaches, pattern: pattern, seed: seed)) {
      let identity = RunIdentity(seed: seed)
      let catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: identity)
      return TrafficForecast(
        WorldPlan(
          scenario: scenario, scale: PlatformScale(scenario: scenario), catalog: catalog, pattern: pattern,
          identity: identity), jobs: jobs)
    }
  }

  @_optimize(none)
  private init(_ plan: WorldPlan, jobs: Int) {
    let scenario = plan.scenario
    let groups = plan.directory.sites.map { plan.recorded == nil ? scenario.regionNumber(ofSite: $0) : $0 }
    let members = Dictionary(grouping: plan.directory.sites) { groups[$0] }
    let names = Set(groups).sortedOutOfLine()
    // determinism: the names are sorted
    let pilots = names.map(jobs: jobs) { name -> (share: Double, requests: Requests) in
      let sites = members[name] ?? []
      let share = Self.shareOfPilot(for: sites, in: plan)
      return (share, Self.pilot(of: sites[0], share: share, plan))
    }
    let numbers = Dictionary(uniqueKeysWithValues: zip(names, names.indices))
    let minutes = plan.directory.sites.map { site -> (rates: [Double], liveViewers: [Double]) in
      let pilot = pilots[numbers[groups[site]] ?? 0]
      let factor = pilot.share > 0 ? plan.share(ofSite: site) / pilot.share : 0
      return pilot.requests.minutes(times: plan.recorded == nil ? factor : 1)
    }
    rates = minutes.map(\.rates)
    liveViewers = minutes.map(\.liveViewers)
    let bytes = pilots.reduce(Int64(0)) { $0 + $1.requests.bytes }
    let watchedS = pilots.reduce(0.0) { $0 + $1.requests.watchedS }
    ratePerViewer = max(1, Double(plan.profile.tcp.wireBytes(payload: bytes)) * 8 / max(1, watchedS))
  }

  private typealias Minute = (rate: Double, liveViewers: Double)

  /// The share of the largest of some sites, or less if that is enough for a pilot.
  @_optimize(none)
  private static func shareOfPilot(for sites: [Int], in plan: WorldPlan) -> Double {
    let scenario = plan.scenario
    let largest = sites.map(plan.share).max() ?? 0
    guard plan.recorded == nil else { return largest }
    let peak = ArrivalRates(scenario: scenario, ofSite: sites[0], share: 1).regular.knots.map(\.perSecond).max() ?? 0
    let live = scenario.live.reduce(0) { $0 + Double($1.audience.viewers) } / Double(scenario.cdn.edge.sites)
    return min(largest, 1 / (peak / pilotRate + live / pilotLiveViewers))
  }

  private static func pilot(of site: Int, share: Double, _ plan: WorldPlan) -> Requests {
    let requests = Requests(catalog: plan.catalog)
    var sink = PilotSink(onRequest: requests.add)
    let stream = VisitStream(plan.sessions(ofSite: site, share: share), model: plan.visits)
    if var earlier = plan.earlierViewers(ofSite: site, share: share) {
      while let visit = earlier.next() { stream.add(underway: visit, &sink) }
    }
    let steps = (plan.scenario.duration.nanoseconds - 1) / step.nanoseconds + 1
    for number in 1...steps {
      let before = (bytes: requests.bytes, liveS: requests.liveS)
      stream.advance(to: .zero + step * number, &sink)
      let bits = Double(plan.profile.tcp.wireBytes(payload: requests.bytes - before.bytes)) * 8
      requests.minutes.append((bits / step.seconds, (requests.liveS - before.liveS) / step.seconds))
    }
    return requests
  }
}
