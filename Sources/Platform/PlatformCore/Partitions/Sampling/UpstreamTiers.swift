import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// What a full upstream link or a failing origin does to the visits of a fast run, window by window.
///
///     watch: may a link fill, or does the origin fail? -- no --> nothing is looked up
///       '--> visits that miss there are slowed --> trials fit one fetch rate to each full link
///              --> slowed visits and players wait for their misses at that rate
final class UpstreamTiers {
  private let caches: CacheHierarchy
  private let middle: [MidTierPartition]
  private let origin: Origin
  private let jobs: Int
  /// Edge sites, then providers.
  private let sites: [EdgeSite]
  private let routes: [FetchRoute]
  private let rules: SlowedVisit.Rules
  private let slowed: [SlowedVisits]
  /// Those of the middle tiers, then that of the origin, then the backhauls of these sites.
  private var links: [SampledUpstreamLink]
  private let limitedSites: [EdgeSite]
  private var firstBackhaul: Int { middle.count + 1 }
  /// Whether full links get a fetch rate; otherwise they are an obstacle.
  let fitsRates: Bool
  /// Whether some players switch down and up together on a full link, faster than the rate of a usual window follows.
  private let playersOscillate: Bool
  /// Whether a link was full, mostly of traffic that a fetch rate does not slow down.
  private(set) var isOverrun = false
  private var originFails = false
  /// The end of the last failure above the edge.
  private let failuresEnd: SimTime
  private let originHealth: Health
  /// By place: the highest demand so far, and the premieres that it fetched in the last window, in bytes per second.
  private var demands: [(highest: Double, premieres: Double)]

  /// The expected utilisations from which on visits are looked up, and from which on they prepare for that.
  private static let watchedFrom = 0.8
  private static let notedFrom = 0.5
  /// The visits on which a rate is tried; they give the bytes within about 3 %.
  private static let triedVisits = 1_000
  /// With many full links, their errors average out: all together try so many visits, and each at least the second number.
  private static let triedOnManyLinks = (all: 5_000, least: 100)
  /// How often full links in a row are fitted in turn.
  private static let rounds = 3
  /// The most that players, or fills and premieres, may take of a full link.
  private static let largestUnfittedShare = 0.5
  /// For so long after a tier has failed or returned, the last windows say little about the load.
  private static let unsettled = SimDuration.seconds(60)
  /// The time in which the hit ratio of an empty cache rises fast.
  private static let warming = SimDuration.seconds(300)
  private static let shortWindow = SimDuration.seconds(5)
  /// For so long an empty cache lists its fetches, even if no link is near its capacity.
  private static let listing = SimDuration.seconds(1_200)

  @_optimize(none)
  init(
    _ plan: WorldPlan, caches: CacheHierarchy, sites: [EdgeSite], middle: [MidTierPartition], origin: Origin,
    capacities: [CapacitySchedule], playing sample: ViewerSample, jobs: Int
  ) {
    let scenario = plan.scenario
    self.caches = caches
    self.sites = sites
    self.middle = middle
    self.origin = origin
    self.jobs = jobs
    let limited = sites.filter { $0.state.backhaul != nil }
    limitedSites = limited
    let routes = sites.enumerated().map { place, site in
      let backhaul = limited.firstIndex { $0 === site }.map { middle.count + 1 + $0 }
      return FetchRoute(place: place, backhaul: backhaul, in: caches, of: plan)
    }
    let rules = SlowedVisit.Rules(scenario, profile: plan.profile)
    (self.routes, self.rules) = (routes, rules)
    let rates = middle.map { _ in Double(scenario.network.fetchBitsPerSecond) }
    links = zip(capacities, rates + [scenario.originFetchRate.bitsPerSecond]).map(SampledUpstreamLink.init)
    links += limited.compactMap { $0.state.backhaul?.capacity }.map {
      SampledUpstreamLink(CapacitySchedule(.constant($0), faults: []), ampleRate: $0.bitsPerSecond)
    }
    slowed = sites.compactMap { $0.state.visits }.map {
      SlowedVisits($0, routes: routes, rules: rules, links: rates.count + 1 + limited.count)
    }
    fitsRates =
      scenario.slowsVisitsOnFullLinks && sample.playedShare(of: scenario) <= Self.largestUnfittedShare + 1e-9
    playersOscillate = scenario.player.used(scenario.player.models).contains(where: \.oftenLoadsAtLowBuffer)
    let ends = scenario.detours.map(\.upperBound) + scenario.upstreamLosses.map(\.end)
    failuresEnd = ends.max() ?? .zero
    originHealth = Health(scenario.health(of: .origin).faults.filter { $0.effect.delay == .zero })
    demands = sites.map { _ in (0, 0) }
    for site in sites { site.state.visits?.routes = routes }
  }

  /// Whether the visits of this window have to pass through `slowVisits`.
  var isActive: Bool { routes.contains(where: \.isWatched) || hasSlowedVisits }
  var hasSlowedVisits: Bool { slowed.contains { !$0.visits.isEmpty } }
  var hasFullLink: Bool { links.contains { $0.fullRate != nil } }

  func watches(_ place: Int) -> Bool { routes[place].isWatched }

  /// Whether every request of the visits at a place has to be seen in this window.
  func needsAllRuns(at place: Int) -> Bool { watches(place) || routes[place].caches[0].fetchedSegments != nil }

  /// A short window behind a full link, if players oscillate, or a cache was empty so recently that its lookups are soon outdated.
  func longestWindow(at now: SimTime) -> SimDuration? {
    let hasColdCache = routes.contains { route in
      let cache = route.caches[0]
      return route.hops.contains { links[$0.link].fullRate != nil } && cache.servers.residentBytes < cache.diskBytes / 2
        && (now.sinceStart < Self.warming || cache.faults.nextOutage(after: now - Self.warming) <= now)
    }
    return hasColdCache || playersOscillate && hasFullLink ? Self.shortWindow : nil
  }

  /// Decides where the visits of a window are looked up, before they are drawn.
  func watch(_ window: Range<SimTime>) {
    let now = window.lowerBound
    originFails = originHealth.hinders(during: now...window.upperBound - .nanoseconds(1))
    for route in routes { route.noteBrownouts(in: window) }
    for (index, site) in zip(firstBackhaul..., limitedSites) {
      links[index].fillRate = site.state.node.cache.fills.wantedRate
    }
    var expected = links.map { $0.expectedLoad + $0.fillRate / 8 }
    func changes(_ cache: CacheContent) -> Bool {
      cache.faults.nextOutage(after: now - Self.unsettled) < window.upperBound
    }
    for (route, demand) in zip(routes, demands) {
      guard let tier = route.caches.firstIndex(where: changes) else { continue }
      for link in route.links[max(0, tier - 1)...] { expected[link] += demand.highest }
      if tier == 0, let link = route.backhaul { expected[link] += demand.highest }
    }
    var isNoted = links.map { _ in false }
    let isUnknown =
      now == .zero || originHealth.hinders(during: now - Self.unsettled...window.upperBound - .nanoseconds(1))
    for index in links.indices where fitsRates {
      links[index].begin(window)
      let use = expected[index] * window.seconds / max(1, links[index].possibleBytes)
      links[index].isWatched = isUnknown || use > Self.watchedFrom || links[index].fullRate != nil
      isNoted[index] = use > Self.notedFrom
    }
    markRoutes()
    for route in routes {
      route.windowStart = now
      route.notesSamples = route.isWatched || now < failuresEnd || route.hops.contains { isNoted[$0.link] }
      for cache in route.caches { cache.isBehindTrouble = false }
    }
    updateListsOfFetches(at: now)
  }

  /// Lets empty caches begin to list their fetches, and ends the lists that are incomplete or of no use.
  private func updateListsOfFetches(at now: SimTime) {
    for (site, route) in zip(sites, routes) {
      let cache = route.caches[0]
      let isWanted = route.notesSamples || now < (cache.fetchedSegments?.since ?? now) + Self.listing
      if !cache.listsAllFetches || !isWanted { cache.fetchedSegments = nil }
      if cache.fetchedSegments == nil, site.state.visits != nil, cache.canListFetches {
        cache.fetchedSegments = FetchedSegments(since: now, version: cache.version)
      }
    }
    for cache in caches.middle {
      // A tier learns of its requests from the lists below it.
      let isInformed = routes.allSatisfy { route in
        route.caches.firstIndex { $0 === cache }.map { route.caches[$0 - 1].fetchedSegments != nil } ?? true
      }
      if !isInformed || !cache.listsAllFetches { cache.fetchedSegments = nil }
      if isInformed, now == .zero, cache.canListFetches {
        cache.fetchedSegments = FetchedSegments(since: now, version: cache.version)
      }
    }
  }

  private func markRoutes() {
    for route in routes {
      route.originFails = originFails
      route.isWatched = route.isImpaired || route.hops.contains { links[$0.link].isWatched }
    }
  }

  /// Changes the drawn visits of a window, and sets its fetch rates; the caches have failed or returned by now.
  func slowVisits(in window: Range<SimTime>, places: [PlaceState]) {
    countFixedBytes(in: window)
    if !hasSlowedVisits { releaseAmpleLinks() }
    for route in routes where route.isImpaired || route.hops.contains(where: { links[$0.link].fullRate != nil }) {
      for cache in route.caches { cache.isBehindTrouble = true }
    }
    eachSite { $0.lookUp(at: window.lowerBound) }
    let isShort = links.indices.map { mayFill($0, in: window, places: places) }
    for index in links.indices where !isShort[index] { links[index].fullRate = nil }
    for route in routes {
      route.shortHops = route.hops.reduce(0) { isShort[$1.link] ? $0 | 1 << UInt8($1.lane) : $0 }
    }
    eachSite { $0.takeOver(at: window.lowerBound) }
    let short = links.indices.filter { isShort[$0] }
    isOverrun = short.contains {
      $0 < firstBackhaul && links[$0].fixedBytes > Self.largestUnfittedShare * links[$0].possibleBytes
    }
    fitRates(of: short, in: window, places: places)
    applyRates()
    eachSite { $0.advance(through: window, places: places) }
    for (site, route) in zip(sites, routes) where route.shortHops != 0 || route.isImpaired {
      route.wasHindered = true
      site.state.visits?.stopSharing()
      site.state.audience.dropHeldAnswers()
    }
  }

  /// Ends a window whose logs the caches have consumed.
  func end(_ window: Range<SimTime>) {
    for (place, site) in sites.enumerated() {
      guard let visits = site.state.visits else { continue }
      for (first, count) in visits.requested.takeAll() { routes[place].caches[0].noteRequests(count, from: first) }
      let wanted = Double((visits.link.demand?.visits.wantedBytes ?? 0) - visits.liveBytes) / max(1, window.seconds)
      demands[place] = (max(demands[place].highest, wanted), visits.premiereBytes / max(1, window.seconds))
    }
    guard fitsRates else { return }
    let rate = Double(routes[0].sample.rate)
    // The fill on a backhaul is fitted with the viewers, so it is left out of what corrects their bytes.
    let totals =
      caches.upstreamTallies.map { Double($0.requestedBytes - $0[.unsentBytes]) * rate }
      + limitedSites.map { Double($0.state.node.cache.tally[.fetchedBytes]) * rate }
    let listed = takeListedBytes()
    for (index, (total, live)) in zip(totals, liveTotals).enumerated() {
      links[index].end(
        window, total: total, liveTotal: live, listed: listed[index],
        predicted: links[index].isWatched && !originFails ? fetchedBytes(on: index) : nil,
        sampleBytes: meanSegmentBytes * (listed[index] == nil ? rate : 1))
    }
  }

  /// The bytes of live segments that have crossed each link so far.
  private var liveTotals: [Double] {
    var totals = links.map { _ in 0.0 }
    for (site, route) in zip(sites, routes) {
      let bytes = Double(site.state.liveTally[.fetchedBytes] + (site.state.visits?.liveFetchedBytes ?? 0))
      totals[route.links[0]] += bytes
      if let link = route.backhaul { totals[link] += bytes }
    }
    for tier in middle {
      let parent = caches.middle.firstIndex { $0 === tier.state.tier.node.cache.parent } ?? middle.count
      totals[parent] += Double(tier.state.tier.liveTally[.fetchedBytes])
    }
    return totals
  }

  /// What has crossed each link in this window; `nil` unless all caches directly below it list all their fetches.
  private func takeListedBytes() -> [Double?] {
    var bytes: [Double?] = links.map { _ in 0 }
    for (place, cache) in (routes.map { $0.caches[0] } + caches.middle).enumerated() {
      let own = cache.controls.sessionKeyShare > 0 ? nil : cache.fetchedSegments?.takeNewBytes()
      let parent = caches.middle.firstIndex { $0 === cache.parent } ?? middle.count
      for link in [parent, place < routes.count ? routes[place].backhaul : nil].compactMap(\.self) {
        bytes[link] = bytes[link].flatMap { sum in own.map { sum + Double($0) } }
      }
    }
    return bytes
  }

  private lazy var meanSegmentBytes = routes[0].catalog.meanSegmentBytes

  private func eachSite(_ body: @escaping @Sendable (SlowedVisits) -> Void) {
    _ = ReplicationPool.map(count: slowed.count, jobs: jobs) { [slowed] in body(slowed[$0]) }
  }

  // MARK: - The demand on each link

  private func fetchedBytes(on link: Int) -> Double { slowed.reduce(0) { $0 + $1.fetchedBytes[link] } }

  /// Fills and premieres cross a link once for each cache directly below it.
  private func countFixedBytes(in window: Range<SimTime>) {
    var placesBelow = links.map { _ in 0.0 }
    for link in routes.flatMap(\.links) { placesBelow[link] += 1 }
    for (route, demand) in zip(routes, demands) {
      // A piece of a fill may take longer than a short window.
      let bytes = route.caches[0].fills.transfers.reduce(demand.premieres * window.seconds) {
        $0 + Double($1.bytes) * window.seconds / max(window.seconds, $1.duration.seconds)
      }
      for (hop, link) in route.links.enumerated() {
        links[link].fixedBytes += hop == 0 ? bytes : bytes / placesBelow[route.links[hop - 1]]
      }
      if let link = route.backhaul { links[link].fixedBytes = demand.premieres * window.seconds }
    }
  }

  /// Stops watching the links that would not fill even if every request missed.
  private func releaseAmpleLinks() {
    var wanted = links.map { $0.fixedBytes + $0.liveBytes + $0.fillBytes(at: .infinity) }
    for batch in sites.flatMap({ $0.state.visits?.drawn ?? [] }) {
      let route = routes[batch.place]
      let live = batch.audience.live > 0 ? batch.wantedBytes(ofTitlesFrom: route.catalog.firstLiveTitle) : 0
      let bytes = Double(batch.audience.wantedBytes - live) / (1 - Self.largestUnfittedShare)
      for hop in route.hops { wanted[hop.link] += bytes }
    }
    for index in links.indices where wanted[index] < links[index].possibleBytes { links[index].isWatched = false }
    markRoutes()
  }

  /// Whether a link may be asked for more than it carries; a dead one fails requests instead.
  private func mayFill(_ index: Int, in window: Range<SimTime>, places: [PlaceState]) -> Bool {
    let link = links[index]
    guard link.isWatched, link.possibleBytes > 0 else { return false }
    guard link.fullRate == nil else { return true }
    let ofSlowed = carriedBytes(of: triedVisits(on: index, places: places), on: index, until: window.upperBound)
    return fetchedBytes(on: index) + ofSlowed + link.fillBytes(at: .infinity) >= link.availableBytes
  }

  // MARK: - Fetch rates

  private typealias Trial = [(visit: SlowedVisit, weight: Double)]

  /// A systematic sample of the slowed visits below a link.
  private func triedVisits(on link: Int, count: Int = triedVisits, places: [PlaceState]) -> Trial {
    let isBelow = zip(routes, places).map { $0.crosses(link) && !$1.isLost }
    let homes = slowed.filter { $0.places.contains { isBelow[$0] } }
    let step = max(1, homes.reduce(0) { $0 + $1.visits.count } / count)
    var (trial, index) = (Trial(), step / 2)
    for site in homes {
      while index < site.visits.count {
        if isBelow[site.visits[index].place] { trial.append((site.visits[index], site.weight * Double(step))) }
        index += step
      }
      index -= site.visits.count
    }
    return trial
  }

  /// The bytes that a link would carry for the slowed visits at the present rates.
  private func carriedBytes(of trial: Trial, on link: Int, until end: SimTime) -> Double {
    updateRoutes()
    var bytes = 0.0
    for (original, weight) in trial {
      var visit = original
      let route = routes[visit.place]
      var requests = SlowedRequests(keepsRuns: false)
      visit.advance(to: end, on: route, rules, into: &requests)
      bytes += weight * requests.carried[route.hops.first { $0.link == link }?.lane ?? 0]
    }
    return bytes
  }

  /// The link nearest to the origin comes first, because it also lowers the load below it.
  private func fitRates(of short: [Int], in window: Range<SimTime>, places: [PlaceState]) {
    let count = min(Self.triedVisits, max(Self.triedOnManyLinks.least, Self.triedOnManyLinks.all / max(1, short.count)))
    let order = short.filter { $0 < firstBackhaul }.reversed() + short.filter { $0 >= firstBackhaul }
    let trials = order.map { ($0, triedVisits(on: $0, count: count, places: places)) }
    for _ in 0..<(routes.contains { $0.shortHops.nonzeroBitCount > 1 } ? Self.rounds : 1) {
      for (index, trial) in trials {
        let link = links[index]
        let fitted = link.fittedRate { rate in
          links[index].fullRate = rate
          return carriedBytes(of: trial, on: index, until: window.upperBound)
        }
        links[index].fullRate = fitted
      }
    }
  }

  private func rate(of link: Int) -> Double { links[link].fullRate ?? links[link].ampleRate }

  private func updateRoutes() {
    for route in routes {
      for (hop, link) in route.hops { route.secondsPerByte[hop] = 8 / rate(of: link) }
    }
  }

  /// Passes the rates on to the visits, to the players' predictions, and to the links of exact windows.
  private func applyRates() {
    updateRoutes()
    for route in routes {
      for (tier, cache) in route.caches.enumerated() {
        cache.path.setRates(route.links[tier...].map { BitRate(bitsPerSecond: rate(of: $0)) })
      }
    }
    for (tier, link) in zip(middle, links) { tier.state.beginWindow(on: link) }
    origin.state.beginWindow(on: links[middle.count])
    for (index, site) in zip(firstBackhaul..., limitedSites) {
      site.state.backhaul?.beginWindow(on: links[index])
      site.state.node.cache.path.limitFirstHop(to: BitRate(bitsPerSecond: rate(of: index)))
      site.state.node.cache.fillLimit = rate(of: index)
    }
  }
}
