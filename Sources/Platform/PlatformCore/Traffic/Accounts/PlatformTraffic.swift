import CDNModel
import NetModel
package import Scenarios
import SimEngine

/// Collects the traffic of one configuration in a replay of visits, group of sites by group.
///
/// It goes up tier by tier: in every window, a cache is asked for exactly what the caches below it fetch and fill.
package final class PlatformTraffic {
  package let scenario: Scenario
  package let topology: Topology
  let windows: CacheRunWindows
  private(set) var sites: [Int: RoutedVisits.Site] = [:]
  /// By link; those of providers are there after `finish`.
  private(set) var caches: [Int: CacheFlow] = [:]
  private(set) var atOrigin = UpstreamRequests(windows: 0)
  /// The same run without its events, if that was simulated.
  package var eventFree: PlatformTraffic?
  private let groups: SiteGroups
  private let requestsPerAudioObject: Double

  /// - Parameter scenario: it differs from that of the plan in cache settings at most.
  package init(_ scenario: Scenario, _ plan: VisitPlan, windows: CacheRunWindows) {
    self.scenario = scenario
    self.windows = windows
    topology = Topology(scenario)
    groups = plan.groups
    requestsPerAudioObject = plan.model.profile.catalog.requestsPerAudioObject
  }

  /// - Parameter ledgers: those of the sites, of the providers if these fetch from the shield, and of the caches above.
  package func add(sites numbers: [Int], _ totals: [RoutedVisits.Site], _ ledgers: [CacheLedger]) {
    for (index, site) in numbers.enumerated() { add(place: site, totals[index], ledgers[index]) }
    for provider in topology.shieldedProviders {
      add(place: provider, self.totals(ofProvider: provider), ledgers[numbers.count + provider - topology.sites.count])
    }
    let middle = topology.caches(above: numbers)
    for (link, ledger) in zip(middle, ledgers.suffix(middle.count)) {
      let requests = requests(at: link)
      var flow = ledger.settle(requests.transfers, weights: nil, breaks: ledgers.flatMap(\.faults))
      let bypassing = requests.live.enumerated().map { window, live in
        (all: live.all * ledger.bypassedShare(in: window), distinct: live.distinct * ledger.bypassedShare(in: window))
      }
      flow.addLive(zip(requests.live, bypassing).map { ($0.all - $1.all, $0.distinct - $1.distinct) }, in: windows)
      for (window, live) in bypassing.enumerated() {
        flow.upstream.live[window].all.add(live.all)
        flow.upstream.live[window].distinct.add(live.distinct)
      }
      caches[link] = flow
    }
  }

  private func add(place: Int, _ totals: RoutedVisits.Site, _ ledger: CacheLedger) {
    var own = totals
    for (window, share) in ledger.failedShares.enumerated() where share > 0 {
      own.served[window].add(totals.served[window], times: -min(1, share))
      own.unservedBytes[window] += Double(totals.served[window].deliveredBytes) * min(1, share)
    }
    sites[place] = own
    caches[place] = ledger.settle(own.served.map(\.all), weights: own.served.map(\.regularBytes), breaks: ledger.faults)
    caches[place]?.addLive(own.served.map { ($0.live, $0.liveFetches) }, in: windows)
  }

  /// Gives the groups that were not replayed the traffic of an equal one, or none, and adds providers and the origin.
  package func finish() {
    for group in groups.all where sites[group[0]] == nil {
      let original = groups.original(of: group, in: [scenario])
      for (site, other) in zip(group, original) { sites[site] = sites[other] ?? .init(windows: windows.ends.count) }
      for (link, other) in zip(group + topology.caches(above: group), original + topology.caches(above: original)) {
        caches[link] = caches[other] ?? CacheFlow(windows.ends.map { _ in CacheTraffic() }, in: windows)
      }
    }
    for provider in topology.providers where caches[provider] == nil { add(provider: provider) }
    atOrigin = requests(at: topology.origin)
    for (window, live) in atOrigin.live.enumerated() { atOrigin.transfers[window].add(live.all) }
  }

  /// What the sites send to a provider.
  private func totals(ofProvider provider: Int) -> RoutedVisits.Site {
    var own = RoutedVisits.Site(windows: windows.ends.count)
    if let vendor = topology.vendor(of: provider), topology.links[vendor].capacity.isFinite {
      own.possibleBytes = possibleBytes(of: vendor)
    }
    for site in topology.sites {
      for (window, totals) in (sites[site]?.offloaded[provider] ?? []).enumerated() {
        own.served[window].add(totals)
        own.served[window].liveFetches = own.served[window].liveFetches.covering(totals.liveFetches)
      }
      for (window, totals) in (sites[site]?.routedByTitle[provider] ?? []).enumerated() {
        own.served[window].add(totals)
        own.demand[window].deliveredBytes += totals.deliveredBytes
      }
    }
    return own
  }

  /// A provider that fetches from the origin needs no cache: it has its stated hit ratio, and holds premieres.
  ///
  /// While the origin cannot be reached, it serves only its hits.
  private func add(provider: Int) {
    let statedRatio = (topology.links[provider].providerMissRatio ?? 0) * topology.wireFactor
    let hasHits = scenario.providerPoints[provider - topology.sites.count].provider.hitRatio > 0
    let downtimes = scenario.originDowntimes
    var own = totals(ofProvider: provider)
    var traffic: [CacheTraffic] = []
    for (window, wanted) in own.served.enumerated() {
      let premieres = Double(wanted.all.bytes - wanted.regularBytes) / Double(max(1, wanted.all.bytes))
      let missRatio = statedRatio * (hasHits ? 1 - premieres : 1)
      let down = downtimes.reduce(0) { $0 + $1.clamped(to: windows[window]).seconds } / windows[window].seconds
      own.served[window].add(wanted, times: -missRatio * down)
      own.unservedBytes[window] = Double(wanted.deliveredBytes) * missRatio * down
      traffic.append(CacheTraffic(requested: own.served[window].all, fetched: wanted.all * (missRatio * (1 - down))))
    }
    sites[provider] = own
    caches[provider] = CacheFlow(traffic, in: windows)
    caches[provider]?.addLive(own.served.map { ($0.live, $0.liveFetches) }, in: windows)
  }

  private func requests(at link: Int) -> UpstreamRequests {
    var requests = UpstreamRequests(windows: windows.ends.count)
    for lower in 0..<link where topology.links[lower].parent == link {
      guard let sent = caches[lower]?.upstream else { continue }
      for window in windows.ends.indices {
        requests.transfers[window].add(sent.transfers[window])
        requests.live[window].all.add(sent.live[window].all)
        requests.live[window].distinct = requests.live[window].distinct.covering(sent.live[window].distinct)
        requests.revalidations[window] += sent.revalidations[window]
      }
    }
    return requests
  }

  /// The bytes that a link above the edge can carry in each window.
  func possibleBytes(of link: Int) -> [Double] {
    let rate = BitRate(bitsPerSecond: topology.links[link].capacity * topology.links[link].keptShare)
    let faults = scenario.health(ofLink: link, in: topology).courses(of: .lessCapacity)
    return windows.possibleBytes(of: CapacitySchedule(.constant(rate), faults: faults))
  }

  /// What the time watched on demand is proportional to: the delivered media time, or in a history the bytes.
  private func deliveredOnDemand(_ served: VisitTotals) -> Double {
    windows.start < .zero ? Double(served.deliveredBytes) : max(0, served.mediaS - served.liveS)
  }

  /// The seconds watched for each unit of that; viewers do not watch what is in their buffer when they leave.
  private var watchedPerDelivered: Double {
    let isHistory = windows.start < .zero
    let measured = windows.ends.indices.filter { isHistory || windows.ends[$0] > .zero + scenario.warmup }
    var (watched, delivered) = (0.0, 0.0)
    for site in topology.places.compactMap({ sites[$0] }) {
      watched += measured.reduce(Double(site.measuredNs) / 1e9) { $0 - site.served[$1].liveS }
      delivered += measured.reduce(0) { $0 + deliveredOnDemand(site.served[$1]) }
    }
    // Visits go on watching when their requests fail upstream, and nobody watches more than is delivered.
    return delivered > 0 ? min(1, max(0, watched / delivered)) : 1
  }

  /// The accounts of what is measured or billed, and of a record's warm-up.
  package var accounts: TrafficAccounts {
    let detailed = windows.ends.indices.filter { windows.ends[$0] > windows.accountsFrom }
    // The history has all viewers, and accounts have the simulated ones.
    let factor = windows.start < .zero ? scenario.scale.viewers : 1
    let wire = topology.wireFactor * factor
    func requests(_ transfers: Transfers) -> Double {
      (Double(transfers.segments) + Double(transfers.audioSegments) * requestsPerAudioObject) * factor
    }
    var all = VisitTotals()
    for place in topology.places where scenario.hasLiveViewers {
      for totals in sites[place]?.served ?? [] { all.add(totals) }
    }
    let playlists = all.manifests / Double(1 + all.live.segments)
    let watchedPerDelivered = watchedPerDelivered
    return TrafficAccounts(topology, of: scenario, periods: detailed.map { windows[$0] }) { link in
      let site = sites[link]
      let flow = caches[link]
      let possible = site?.possibleBytes.map { $0 * factor } ?? possibleBytes(of: link)
      let storedShares = flow?.storedShares(in: windows) ?? []
      let passesPlaylists = topology.sites.contains(link) && scenario.cdn.edge.passesPlaylists
      return detailed.map { window in
        let traffic = flow?.windows[window] ?? CacheTraffic(requested: atOrigin.transfers[window])
        var entry = LinkTraffic(possible: possible[window])
        entry.demand = Double(site?.demand[window].deliveredBytes ?? 0) * wire
        entry.unserved = (site?.unservedBytes[window] ?? 0) * wire
        entry.sent =
          site.map { Double($0.served[window].deliveredBytes) * wire } ?? Double(traffic.requested.bytes) * factor
        entry.fetched = Double(traffic.fetched.bytes) * factor
        entry.filled = Double(traffic.filled.bytes) * factor
        entry.live = min(entry.sent, Double(traffic.live.requested.bytes) * (site == nil ? factor : wire))
        entry.liveFetched = Double(traffic.live.fetched.bytes) * factor
        if let served = site?.served[window] {
          // Each session loads a manifest first.
          entry.requests = RequestCounts(
            onDemand: requests(served.all) + (served.arrivals - served.liveArrivals) * factor,
            live: requests(served.live) + (served.manifests + served.liveArrivals) * factor)
          entry.watched = WatchTime(
            onDemand: deliveredOnDemand(served) * watchedPerDelivered * factor, live: served.liveS * factor)
          if passesPlaylists { entry.passedPlaylists = served.manifests * factor }
        }
        entry.upstreamRequests = RequestCounts(
          onDemand: requests(traffic.fetched - traffic.live.fetched) + requests(traffic.filled),
          live: requests(traffic.live.fetched) * (passesPlaylists ? 1 : 1 + playlists))
        entry.stored = flow == nil ? 0 : (entry.fetched - entry.liveFetched) * storedShares[window]
        return entry
      }
    }
  }

  /// The share of its requested bytes by which the content of a tier grew after the warm-up, in the tier with the most.
  var growth: Double {
    [topology.sites, topology.middle].map { tier in
      let flows = tier.filter { topology.links[$0].cache?.reactiveBytes ?? 0 > 0 }.compactMap { caches[$0] }
      return flows.reduce(0) { $0 + $1.growthBytes } / flows.reduce(1) { $0 + $1.detailedBytes }
    }.max() ?? 0
  }
}
