import NetModel
import Scenarios
import SimEngine

/// Finds the links to viewers that may fill, and how many viewers they have then, from a forecast of their traffic.
///
/// It only decides how many viewers are played. The run itself finds out when a link is full.
struct SiteRisks {
  struct Risk {
    /// The fewest simultaneous viewers on the link while it may be full.
    var viewers = Double.infinity
    /// The share of the site's traffic that falls into that time.
    var trafficShare = 0.0
  }

  /// By site.
  private(set) var sites: [Risk]
  let groups: ExchangeGroups
  /// The fewest viewers whom a provider or the origin serves while they may fill its link.
  private(set) var viewersElsewhere = Double.infinity

  /// For the forecast's own error, and for replications that draw another catalog.
  private static let margin = 1.1
  /// The utilisation from which on a link may be full for moments.
  private static let busyFrom = 0.75
  /// The demand of the live viewers that a full link keeps at lower bit rates, over its capacity.
  private static let crowdedLoad = 1.3

  init(scenario: Scenario, forecast: TrafficForecast, edgeTrace: CapacityTrace?, steering: Steering) {
    let movesViewers = steering.movesViewers || scenario.titleRouting != nil
    let demand = forecast.rates.map { $0.map { $0 * Self.margin } }
    let minutes = demand[0].indices
    func period(_ minute: Int) -> ClosedRange<SimTime> {
      SimTime.zero + TrafficForecast.step * Int64(minute)...SimTime.zero + TrafficForecast.step * Int64(minute + 1)
    }
    func leastCapacities(_ link: CapacitySchedule) -> [Double] {
      var link = link
      return minutes.map { minute in
        let start = SimTime.zero + TrafficForecast.step * Int64(minute)
        return link.leastCapacity(in: start..<min(start + TrafficForecast.step, .zero + scenario.duration))
      }
    }
    let capacity = demand.indices.map {
      leastCapacities(CapacitySchedule(worstCaseOf: scenario, site: $0, trace: edgeTrace))
    }
    let isMostlyLive = (forecast.liveViewers[0].max() ?? 0) * forecast.ratePerViewer > (demand[0].max() ?? 0) / 2
    let lineRate = scenario.viewers.meanLineRate
    func peak(_ rate: Double) -> Double { SampledLink.peak(of: rate, inFlowsOf: lineRate) }
    /// A link whose viewers can go elsewhere keeps only as many as fill it.
    ///
    /// A live crowd arrives before steering reacts, and so overfills the link.
    func viewers(_ rate: Double, on capacity: [Double]) -> Double {
      let most = movesViewers ? (isMostlyLive ? Self.crowdedLoad : Self.busyFrom) * (capacity.max() ?? 0) : .infinity
      return min(rate / Self.margin, most) / Self.margin / forecast.ratePerViewer
    }
    func excess(at site: Int, _ minute: Int) -> Double {
      guard let settings = steering.settings else { return 0 }
      let serves = capacity[site][minute] > 0 && !steering.availability.isDrained(site, at: period(minute).upperBound)
      let limit = serves ? (settings.above ?? .infinity) * capacity[site][minute] : 0
      return max(0, demand[site][minute] - limit)
    }
    let groups = ExchangeGroups(scenario, steering: steering) { site in minutes.contains { excess(at: site, $0) > 0 } }
    self.groups = groups
    // Any site may have to take all that the failed and the busy ones of its group send away.
    var sentAway = demand.map { $0.map { _ in 0.0 } }
    for (site, leader) in groups.leaders.enumerated() {
      for minute in minutes { sentAway[leader][minute] += excess(at: site, minute) }
    }
    var sharesFullLink = demand.map { $0.map { _ in false } }
    for link in scenario.simulatedLinks {
      for minute in minutes {
        let need = link.members.reduce(sentAway[0][minute]) { $0 + peak(demand[$1][minute]) }
        for site in link.members where need * SharedLinks.growth > link.capacity { sharesFullLink[site][minute] = true }
      }
    }
    sites = demand.indices.map { site in
      var risk = Risk()
      let brownouts = scenario.health(of: .site, site).brownouts
      let (total, steered) = (demand[site].reduce(1, +), sentAway[groups.leaders[site]])
      for minute in minutes where demand[site][minute] > 0 && scenario.cdn.edge.ownsSites {
        let (own, available) = (demand[site][minute], capacity[site][minute])
        let bursts = forecast.liveViewers[site][minute] * lineRate
        if peak(own) + bursts > available || sharesFullLink[site][minute] || brownouts.hinders(during: period(minute)) {
          // The first minutes of a crowd have few viewers, and little weight.
          let rate = peak(own) > available ? own : max(own, (demand[site].max() ?? 0) / 2)
          risk.viewers = min(risk.viewers, viewers(rate, on: capacity[site]))
          risk.trafficShare += own / total
        } else if peak(own + steered[minute]) > available {
          risk.viewers = min(risk.viewers, viewers(own + steered[minute], on: capacity[site]))
        }
      }
      return risk
    }
    let topology = Topology(scenario)
    // Failures, overflow and routing by title may send a provider more than its share.
    let keepsShares =
      !scenario.hasTrouble && scenario.cdn.givenOverflow == nil && scenario.titleRouting == nil
      && scenario.cdn.steering?.above == nil
    for number in topology.vendors {
      let (link, health) = (topology.links[number], scenario.health(ofLink: number, in: topology))
      let least = health.courses(of: .lessCapacity).reduce(1) { $0 * $1.remaining }
      let shares = demand.indices.map { site in
        let own = scenario.providerShares(ofSite: site).filter { link.members.contains(demand.count + $0.point) }
        return keepsShares ? own.reduce(0) { $0 + $1.share } : 1
      }
      func load(_ rates: [[Double]], _ minute: Int) -> Double {
        zip(rates, shares).reduce(0) { $0 + $1.0[minute] * $1.1 }
      }
      let (available, highest) = (link.capacity * link.keptShare * least, minutes.map { load(demand, $0) }.max() ?? 0)
      for minute in minutes
      where peak(load(demand, minute)) + load(forecast.liveViewers, minute) * lineRate > available
        || health.brownouts.hinders(during: period(minute))
      {
        viewersElsewhere = min(viewersElsewhere, viewers(max(load(demand, minute), highest / 2), on: [available]))
      }
    }
    guard scenario.providerPoints.contains(where: \.isOrigin) else { return }
    let rate = Double(scenario.network.originBitsPerSecond) * PlatformScale(scenario: scenario).keptShare
    let origin = leastCapacities(
      CapacitySchedule(
        .constant(BitRate(bitsPerSecond: rate)), faults: scenario.health(of: .origin).courses(of: .lessCapacity)))
    for minute in minutes {
      let all = demand.reduce(0) { $0 + $1[minute] }
      if peak(all) > origin[minute] { viewersElsewhere = min(viewersElsewhere, viewers(all, on: origin)) }
    }
  }
}

extension ViewerSettings {
  /// The mean rate of an access line, in bit/s.
  var meanLineRate: Double {
    accessClasses.reduce(0) { $0 + $1.share * Double($1.bitsPerSecond) } / accessClasses.reduce(0) { $0 + $1.share }
  }
}
