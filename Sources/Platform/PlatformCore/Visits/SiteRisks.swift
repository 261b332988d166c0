import NetModel
import Scenarios
import SimEngine

/// Finds the sites whose viewers may affect each other or move, from a forecast of their traffic.
///
/// It errs on the side of finding too many: such a site only costs time, whereas one that is missed gives wrong results.
struct SiteRisks {
  private let scenario: Scenario
  /// In bit/s, by site and minute: the expected traffic with a margin, and the least capacity of the edge link.
  private let demand: [[Double]]
  private let capacity: [[Double]]
  /// The mean rate of an access line, and the highest bit rate of a typical stream.
  private let lineRate: Double
  private static let streamRate = 10e6

  /// For the forecast's own error, and for replications that draw another catalog.
  private static let margin = 1.1
  /// Standard deviations of a site's traffic that it is taken to reach.
  private static let deviations = 4.0

  init(scenario: Scenario, forecast: TrafficForecast, edgeTrace: CapacityTrace?) {
    self.scenario = scenario
    demand = forecast.rates.map { $0.map { $0 * Self.margin } }
    let access = scenario.viewers.access
    lineRate =
      access.reduce(0) { $0 + $1.share * Double($1.bitsPerSecond) } / access.reduce(0) { $0 + $1.share }
    capacity = forecast.rates.enumerated().map { site, rates in
      var link = CapacitySchedule(worstCaseOf: scenario, site: site, trace: edgeTrace)
      return rates.indices.map { minute in
        let start = SimTime.zero + TrafficForecast.step * Int64(minute)
        return link.leastCapacity(in: start..<min(start + TrafficForecast.step, .zero + scenario.duration))
      }
    }
  }

  /// The most that a load reaches which is the sum of independent flows at a rate (Campbell's theorem).
  private static func peak(of mean: Double, inFlowsOf rate: Double) -> Double {
    mean + deviations * (mean * rate).squareRoot()
  }

  /// The sites whose own link, or a link that they share, may fill at some moment.
  var linksThatMayFill: Set<Int> {
    let peaks = demand.map { $0.map { Self.peak(of: $0, inFlowsOf: lineRate) } }
    var sites = Set(peaks.indices.filter { zip(peaks[$0], capacity[$0]).contains(where: >) })
    let firstLimits = SharedLinks(scenario: scenario).limits(capacities: capacity.map { $0[0] })
    sites.formUnion(peaks.indices.filter { peaks[$0][0] > firstLimits[$0] })
    for link in scenario.simulatedLinks {
      let needs = peaks[0].indices.map { minute in link.members.reduce(0) { $0 + peaks[$1][minute] } }
      if needs.contains(where: { $0 * SharedLinks.growth > link.capacity }) { sites.formUnion(link.members) }
    }
    return sites
  }

  /// The sites from which or to which viewers may be steered.
  var sitesThatMaySteer: Set<Int> {
    scenario.titleRouting == nil
      ? sitesThatMayExchangeViewers.union(sitesThatMayOverflow + sitesWithShares) : Set(demand.indices)
  }

  private var sitesWithShares: [Int] { demand.indices.filter { !scenario.providerShares(ofSite: $0).isEmpty } }

  /// By how much a site's mean traffic of a minute may exceed a share of its capacity, at most.
  private func excess(ofSite site: Int, above share: Double) -> Double {
    zip(demand[site], capacity[site]).map { Self.peak(of: $0, inFlowsOf: Self.streamRate) - share * $1 }.max() ?? 0
  }

  private func fails(_ site: Int) -> Bool { !scenario.downtimes(ofSite: site).isEmpty }

  private var sitesThatMayOverflow: [Int] {
    guard let overflow = scenario.cdn.overflow else { return [] }
    let isPlatformBusy = demand[0].indices.contains { minute in
      let load = Self.peak(of: demand.reduce(0) { $0 + $1[minute] }, inFlowsOf: Self.streamRate)
      return load > overflow.above * capacity.reduce(0) { $0 + $1[minute] }
    }
    return demand.indices.filter { site in
      scenario.overflowPoint(ofSite: site) != nil
        && (overflow.share > 0 || fails(site)
          || (overflow.of == .platform ? isPlatformBusy : excess(ofSite: site, above: overflow.above) > 0))
    }
  }

  /// Failed and busy sites, and the nearest others; one of these that gets too busy by it passes viewers on in turn.
  private var sitesThatMayExchangeViewers: Set<Int> {
    guard let steering = scenario.cdn.steering else { return [] }
    let neighbourhood = Neighbourhood(scenario: scenario, sites: demand.count)
    /// What each site would send away; negative while it has room.
    var surplus = demand.indices.map { site in
      fails(site)
        ? excess(ofSite: site, above: 0) : steering.above.map { excess(ofSite: site, above: $0) } ?? -.infinity
    }
    var senders = demand.indices.filter { surplus[$0] > 0 }
    var (sites, next) = (Set(senders), 0)
    while next < senders.count {
      let sender = senders[next]
      for receiver in neighbourhood.nearest(to: sender, steering.candidates, where: { surplus[$0] <= 0 }) {
        sites.insert(receiver)
        surplus[receiver] += surplus[sender]
        if surplus[receiver] > 0 { senders.append(receiver) }
      }
      next += 1
    }
    return sites
  }
}
