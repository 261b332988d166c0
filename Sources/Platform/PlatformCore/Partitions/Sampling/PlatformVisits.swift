import CDNModel
import NetModel
import Scenarios
import SimEngine

/// What the visits of all sites have in common in a fast run: their way to other places, and their load upstream.
final class PlatformVisits {
  private let platform: Assembly
  private let options: RunOptions
  /// Edge sites, then providers.
  private let sites: [EdgeSite]
  private let sample: ViewerSample
  private(set) var places: [PlaceState]
  /// At the end of the last window; `nil` without live viewers.
  private var missing: MissingPlayers?
  let upstream: UpstreamTiers
  /// Whether the visits of all sites have been drawn at the start of this window.
  private var isDrawn = false
  /// Of the middle tiers, then of the origin.
  private var loads: [(counted: CountedLoad, link: CapacitySchedule)]
  private var backhaulLoads: [(counted: CountedLoad, cache: CacheContent, capacity: BitRate)]
  /// The providers whose viewers the origin serves, over its own link.
  private let atOrigin: [EdgeSite]
  /// The bytes that the caches have fetched from the origin so far, and their recent rate in bit/s.
  private var cacheFetches = (bytes: 0.0, rate: 0.0)
  private var originCapacity = Double.infinity
  /// Set while this run records its visits for others.
  private var recordsUnder: SharedVisits.Conditions?

  /// The share of the origin's link that caches may take while it is full of viewers; their fetches are not slowed down.
  private static let mostCacheFetches = 0.1
  /// The time over which their rate is averaged.
  private static let memoryS = 300.0

  /// `nil` if everyone is played.
  @_optimize(none)
  init?(_ platform: Assembly, playing sample: ViewerSample, options: RunOptions) {
    sites = platform.sites + platform.providers
    guard sites.contains(where: { $0.state.visits != nil }) else { return nil }
    self.platform = platform
    (self.options, self.sample) = (options, sample)
    places = sites.map { _ in PlaceState() }
    upstream = UpstreamTiers(
      platform.plan, caches: platform.caches, sites: sites, middle: platform.middle, origin: platform.origin,
      capacities: platform.upstreamLinks, playing: sample, jobs: options.jobs)
    let counted = CountedLoad(sampleRate: platform.caches.edges[0].sample.rate)
    loads = platform.upstreamLinks.map { (counted, $0) }
    backhaulLoads = sites.compactMap { site in site.state.backhaul.map { (counted, site.state.node.cache, $0.capacity) }
    }
    atOrigin = zip(platform.providers, platform.scenario.providerPoints).filter(\.1.isOrigin).map(\.0)
    // Otherwise windows, routes or start-ups may depend on the players.
    guard sample.sampledSites == platform.sites.count, platform.handover == nil, platform.scenario.detours.isEmpty,
      platform.scenario.upstreamLosses.isEmpty,
      LiveTrouble(platform.scenario, pattern: platform.plan.pattern).periods.isEmpty,
      let shared = platform.sharedVisits
    else { return }
    let conditions = SharedVisits.Conditions(
      viewers: sample, sampleRate: platform.caches.edges[0].sample.rate,
      prefetchDepth: platform.scenario.cdn.edge.prefetch, longestWindow: platform.scenario.longestWindow)
    let (replays, records) = shared.begin(conditions)
    for (site, windows) in zip(sites, replays ?? []) { site.state.visits?.replayed = windows?[...] }
    guard records else { return }
    recordsUnder = conditions
    for site in sites { site.state.visits?.recorded = [] }
  }

  /// Hands the recording over at the end of the run, or drops it as soon as no other run can use it.
  private func passOnRecording(at time: SimTime) {
    guard let conditions = recordsUnder, let shared = platform.sharedVisits else { return }
    let isWanted = shared.hasWaitingRuns
    guard !isWanted || time == .zero + platform.scenario.duration else { return }
    let recording = sites.map { $0.state.visits?.recorded.take() }
    if isWanted { shared.keep(recording, under: conditions) }
    recordsUnder = nil
  }

  /// Begins a window.
  ///
  /// Where viewers move or may be slowed, the visits of all sites are drawn now; otherwise each site draws its own.
  func begin(_ window: Range<SimTime>, mode: WindowMode) {
    let (steering, now) = (platform.steering, window.lowerBound)
    upstream.watch(window)
    let followsLivePlayers = mode == .exact && platform.scenario.hasLiveViewers
    let needsOwnVisits = followsLivePlayers || sites.indices.contains { missing?.share(of: $0) ?? 0 > 0 }
    if upstream.isActive && now > .zero || needsOwnVisits {
      for (place, site) in sites.enumerated() where upstream.watches(place) || needsOwnVisits {
        guard site.state.visits?.replayed == nil else { return platform.needsOwnVisits = true }
        site.state.visits?.stopSharing()
      }
    }
    let failingOver = steering.placesInFailover(at: now)
    let escaped = escapedShares(at: now)
    let escapes = escaped.contains { $0 > 0 }
    places = sites.indices.map { place in
      var schedule = sites[place].state.windows?.capacitySchedule
      let mayBeCalm =
        steering.board == nil && !escapes && !failingOver.contains(place) && !upstream.needsAllRuns(at: place)
      let capacity = mayBeCalm ? schedule?.leastCapacity(in: window) ?? 0 : 0
      let course = steering.board?.course(ofSite: place, madeAt: now)
      return PlaceState(
        isLost: steering.availability.isLost(place, at: now),
        isCalm: sites[place].state.visits?.link.hasHeadroom(at: capacity) == true,
        leavingShare: sites[place].state.visits?.link.leavingShare ?? 0,
        missingLiveShare: missing?.share(of: place) ?? 0, escapedShare: escaped[place],
        followsActions: steering.followsActions(at: now),
        course: course?.movingShare ?? 0 > 0 ? course : nil)
    }
    isDrawn = steering.movesViewers || upstream.isActive
    guard isDrawn else { return }
    sites.each(jobs: options.jobs) { site in
      options.phases.measureOnThisThread(.visits) { site.state.visits?.draw(window, places: places) }
    }
    if upstream.isActive {
      // Caches fail and return at the start of a window, and the sites' clocks make their fills.
      let end = upstream.fitsRates ? window.upperBound : now + .nanoseconds(1)
      sites.each(jobs: options.jobs) { $0.run(before: end) }
      upstream.slowVisits(in: window, places: places)
    }
    for site in sites {
      for batch in site.state.visits?.takeOutgoing() ?? [] { sites[batch.place].state.visits?.receive(batch) }
    }
    divideOriginLink(in: window)
  }

  /// By place: the share of its players who have gone elsewhere by themselves, and have not returned.
  private func escapedShares(at now: SimTime) -> [Double] {
    guard platform.steering.pathways != nil, platform.steering.failsOver else { return sites.map { _ in 0 } }
    var counts = sites.map { _ in (all: 0.0, escaped: 0.0) }
    for site in sites {
      for viewer in site.state.audience.viewers.present where viewer.goesTo == Viewer.stays {
        let place = viewer.displacedFrom == Viewer.stays ? site.state.index : Int(viewer.displacedFrom)
        let hasEscaped = place != site.state.index && viewer.returnsFromS > 0
        // Those whom the operator has moved are no part of the sample.
        if hasEscaped || place == site.state.index { counts[place].all += 1 }
        if hasEscaped { counts[place].escaped += 1 }
      }
    }
    return counts.map { $0.escaped / max(1, $0.all) }
  }

  /// Makes the visits' requests at a place, whose own clock has reached the end of the window.
  func serve(_ window: Range<SimTime>, at site: EdgeSite) {
    guard let visits = site.state.visits else { return }
    options.phases.measureOnThisThread(.visits) {
      if !isDrawn { visits.draw(window, places: places) }
      visits.serve(window, at: &site.state)
    }
  }

  /// Gives the viewers at the origin what the caches leave of its link, by their demand.
  private func divideOriginLink(in window: Range<SimTime>) {
    guard !atOrigin.isEmpty else { return }
    var link = loads[loads.count - 1].link
    originCapacity = link.possibleBytes(in: window) * 8 / window.seconds
    let left = max(originCapacity - cacheFetches.rate, originCapacity * (1 - Self.mostCacheFetches))
    let demands = atOrigin.map { Double(1 + ($0.state.visits?.wantedBytes ?? 0)) }
    for (provider, demand) in zip(atOrigin, demands) {
      // The origin's link counts payload, and a link to viewers the bytes on the wire.
      let rate = provider.state.audience.profile.tcp.wireBytes(payload: Int64(left * demand / demands.reduce(0, +)))
      provider.state.limit(to: Double(rate), at: window.lowerBound)
    }
  }

  /// Lets the live visits follow the players: in who is missing, and after an exact window in their traffic.
  func followLivePlayers(in window: Range<SimTime>, mode: WindowMode) {
    guard platform.scenario.hasLiveViewers else { return }
    let missing = MissingPlayers(at: sites, playing: sample)
    self.missing = missing
    guard mode == .exact else { return }
    let working = zip(sites, places).filter { !$1.isLost }.compactMap { site, _ in
      site.state.visits.map {
        (
          visits: $0, players: $0.liveCensus(at: site.state, waiting: missing.waiting[site.state.index]),
          brownouts: site.state.audience.health.brownouts(in: window)
        )
      }
    }
    // The players of a sound place say nothing about a slow one.
    for (index, brownouts) in working.map(\.brownouts).enumerated()
    where !working[..<index].contains(where: { $0.brownouts == brownouts }) {
      let alike = working.filter { $0.brownouts == brownouts }
      let pool = alike.contains { $0.players.seats > 0 } ? alike : working
      var all = LiveCensus()
      for (visits, players, _) in pool { all.add(players, times: visits.weights.current) }
      let areMany = pool.reduce(0) { $0 + $1.players.seats } >= Double(ViewerSample.leastPlayers)
      for (visits, players, _) in alike where all.seats > 0 {
        visits.follow(live: players.pooled(with: all), areMany: areMany, in: window)
      }
    }
  }

  /// Ends a window whose logs the caches have consumed.
  func end(_ window: Range<SimTime>) {
    for (site, place) in zip(sites, places) { site.state.visits?.follow(site.state.audience, isLost: place.isLost) }
    passOnRecording(at: window.upperBound)
    upstream.end(window)
    guard !upstream.fitsRates else { return }
    let rate = Double(platform.caches.edges[0].sample.rate)
    for (index, tally) in platform.caches.upstreamTallies.enumerated() {
      let possible = loads[index].counted.totals.possibleBytes + loads[index].link.possibleBytes(in: window)
      loads[index].counted.add(
        CountedLoad.Totals(
          at: window.upperBound, samples: tally.requests - tally[.unsent],
          bytes: Double(tally.requestedBytes - tally[.unsentBytes]) * rate, possibleBytes: possible))
    }
    for (index, (_, cache, capacity)) in backhaulLoads.enumerated() {
      backhaulLoads[index].counted.add(
        CountedLoad.Totals(
          at: window.upperBound, samples: cache.tally[.fetched], bytes: cache.upstreamBytes,
          possibleBytes: capacity.bitsPerSecond / 8 * window.upperBound.seconds))
    }
    let ofViewers = atOrigin.reduce(0) { $0 + Double($1.state.node.cache.tally[.fetchedBytes]) * rate }
    let bytes = loads[loads.count - 1].counted.totals.bytes - ofViewers
    let memory = min(Self.memoryS, window.lowerBound.seconds)
    cacheFetches = (bytes, ((bytes - cacheFetches.bytes) * 8 + cacheFetches.rate * memory) / (window.seconds + memory))
  }

  /// Whether fetches of the caches wait for a full link in a way that visits cannot follow.
  var isUpstreamFull: Bool {
    if upstream.fitsRates { return upstream.isOverrun }
    let slowsCaches = atOrigin.isEmpty || cacheFetches.rate > Self.mostCacheFetches * originCapacity
    return loads.dropLast(slowsCaches ? 0 : 1).contains(where: \.counted.isFull)
      || backhaulLoads.contains(where: \.counted.isFull)
  }

  /// The reads of the origin's object store that the visits have caused in a window, in time order.
  ///
  /// A sample stands for the segments around it, which viewers request a few at a time.
  func storeReads(in window: Range<SimTime>) -> [PredictedFetch] {
    let sampled = platform.caches.visitsAtOrigin.takeAll()
    guard platform.scenario.services?.objectStore != nil else { return [] }
    let (cache, length) = (platform.caches.edges[0], (window.upperBound - window.lowerBound).nanoseconds)
    var reads: [PredictedFetch] = []
    for entry in sampled {
      let bytes = Int32(clamping: cache.bytes(of: entry.key))
      for first in stride(from: 0, to: cache.sample.rate, by: Self.readsAtOnce) {
        let draw = StreamKey.mixed(entry.key.rawValue ^ StreamKey.mixed(UInt64(entry.at.nanoseconds + Int64(first))))
        reads.append(
          PredictedFetch(
            key: entry.key, at: window.lowerBound + .nanoseconds(Int64(draw % UInt64(length))), bytes: bytes,
            count: UInt8(min(Self.readsAtOnce, cache.sample.rate - first))))
      }
    }
    reads.sort(byTime: \.at)
    return reads
  }

  private static let readsAtOnce = 16
}
