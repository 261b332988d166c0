import SimEngine

/// The load of each site in every interval, and the steering plan that follows from it.
///
/// `World` writes it between windows, and the sites only read it while they run, so the number of threads changes nothing.
final class SiteLoads: @unchecked Sendable {
  /// What a site tells at the end of an interval: running totals of its link.
  struct Report {
    let carriedBytes: Int64
    let possibleBytes: Double
  }

  let rules: SteeringPlan.Rules
  private let neighbourhood: Neighbourhood
  private let providers: [Int?]
  private let idleProviders: ProviderRoom
  let interval: SimDuration
  /// Plans with the moments from which on they hold.
  private var plans: [(from: SimTime, plan: SteeringPlan)] = []
  private var reports: [Report] = []
  private(set) var loads: [SiteLoad] = []
  private var reportedAt = SimTime.zero

  init(
    _ rules: SteeringPlan.Rules, _ neighbourhood: Neighbourhood, providers: [Int?],
    idleProviders: ProviderRoom = .unlimited, interval: SimDuration
  ) {
    self.idleProviders = idleProviders
    self.rules = rules
    self.neighbourhood = neighbourhood
    self.providers = providers
    self.interval = interval
  }

  /// When the next plan is due.
  var nextUpdate: SimTime { .zero + interval * Int64(plans.count + 1) }

  /// Makes a plan from what the sites have carried by `now`; it holds from then on.
  ///
  /// - Parameters:
  ///   - new: of the sites, and then of the providers if any has a capacity.
  ///   - unavailable: the places that are down or drained, to which the plan sends nobody.
  func update(_ new: [Report], without unavailable: Set<Int> = [], at now: SimTime) {
    let seconds = (now - reportedAt).seconds
    loads = new.indices.map { site in
      let before = reports.isEmpty ? Report(carriedBytes: 0, possibleBytes: 0) : reports[site]
      // An abandoned miss takes back the bytes that the link carried ahead of its fetch.
      let carried = Double(max(0, new[site].carriedBytes - before.carriedBytes))
      let possible = new[site].possibleBytes - before.possibleBytes
      var load = SiteLoad(
        rate: carried * 8 / seconds, capacity: possible * 8 / seconds, isLost: unavailable.contains(site))
      if load.isLost, !loads.isEmpty { load.rate = max(load.rate, loads[site].rate) }
      return load
    }
    reports = new
    reportedAt = now
    plans.append((now, nextPlan(without: unavailable)))
  }

  /// A plan for the measured loads.
  ///
  /// The viewers of a lost site soon count in the load of the others, and must not count twice. So a single lost site keeps
  /// the destinations that were planned before it failed. Those plans do not allow for several failures at once.
  private func nextPlan(without unavailable: Set<Int>) -> SteeringPlan {
    var (sites, providerLoads) = (Array(loads[providers.indices]), idleProviders)
    for place in loads.indices.dropFirst(sites.count) { providerLoads.add(loads[place].rate, at: place) }
    let lost = sites.indices.filter { sites[$0].isLost }
    let previous = lost.count == 1 ? plans.last?.plan : nil
    if previous != nil { sites[lost[0]].rate = 0 }
    let working = providers.map { $0.flatMap { unavailable.contains($0) ? nil : $0 } }
    var plan = SteeringPlan(sites, rules, neighbourhood, providers: working, providerLoads: providerLoads)
    if let previous { plan.courses[lost[0]].afterLoss = previous.courses[lost[0]].afterLoss }
    plan.addProviders(loads, providerLoads, rules)
    return plan
  }

  /// `SteeringPlan.busyPlaces` of the plan that held at a time.
  func busyPlaces(at time: SimTime) -> Set<Int> {
    let next = idleProviders.isUnlimited ? 0 : plans.partitioningIndex { $0.from > time }
    return next == 0 ? [] : plans[next - 1].plan.busyPlaces
  }

  /// What becomes of a site's viewers by the plan that held at a time; `nil` before the first one.
  func course(ofSite site: Int, at time: SimTime) -> SteeringPlan.Course? {
    let next = plans.partitioningIndex { $0.from > time }
    return next == 0 || site >= loads.count ? nil : plans[next - 1].plan.courses[site]
  }

  /// The same if a plan was made at that very time.
  func course(ofSite site: Int, madeAt time: SimTime) -> SteeringPlan.Course? {
    plans.last?.from == time ? course(ofSite: site, at: time) : nil
  }

  /// What becomes of a site's viewers by every plan that held from `time` on.
  func courses(ofSite site: Int, since time: SimTime) -> [SteeringPlan.Course] {
    let first = max(0, plans.partitioningIndex { $0.from > time } - 1)
    return plans[first...].map { $0.plan.courses[site] }
  }
}
