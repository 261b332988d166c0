import CDNCore
import NetModel
import Scenarios
import SimEngine

/// One window of one site in a run of the caches.
package struct SiteTraffic: Sendable {
  let arrivals: Int64
  let cache: CacheTraffic
  let deliveredBytes: Int64
  let carriedBytes: Int64
  let possibleBytes: Double

  /// The same among all that a site can count.
  package var counters: SiteCounters {
    var counters = SiteCounters()
    (counters.arrivals, counters.requests, counters.cache) = (arrivals, cache.requested.segments, cache.tally)
    (counters.fills.bytes, counters.fills.segments) = (cache.filled.bytes, cache.filled.segments)
    (counters.segmentBytes, counters.carriedBytes, counters.possibleBytes) = (
      deliveredBytes, carriedBytes, possibleBytes
    )
    return counters
  }
}

/// Collects the results of one configuration in a run of the caches, group of sites by group.
///
/// It goes up tier by tier: in every window, a cache is asked for exactly what the caches below it fetch and fill.
struct CacheRunRecord {
  private let scenario: Scenario
  private let world: WorldPlan
  private let edgeTrace: CapacityTrace?
  private let schedule: CacheRunWindows
  private var edges: [Int: SiteResults] = [:]
  /// By the number of the regional cache; the shield has -1.
  private var middle: [Int: RegionalResults] = [:]
  private var atOrigin: [Transfers]
  private var sampling: SamplingRecord?

  init(_ scenario: Scenario, world: WorldPlan, edgeTrace: CapacityTrace?, _ schedule: CacheRunWindows) {
    (self.scenario, self.world, self.edgeTrace, self.schedule) = (scenario, world, edgeTrace, schedule)
    atOrigin = schedule.ends.map { _ in Transfers() }
  }

  /// - Parameter ledgers: of the edge caches, then of those above them.
  mutating func add(_ caches: CacheHierarchy, _ ledgers: [CacheLedger], _ requests: [SiteRequests]) {
    if sampling?.add(caches, scenario: scenario) == nil { sampling = SamplingRecord(caches, scenario: scenario) }
    var atMiddle = caches.middle.map { _ in atOrigin.map { _ in Transfers() } }
    func send(_ sent: [Transfers], from cache: Cache) {
      let parent = caches.middle.firstIndex { $0 === cache.parent }
      for (window, transfers) in sent.enumerated() {
        if let parent { atMiddle[parent][window].add(transfers) } else { atOrigin[window].add(transfers) }
      }
    }
    for (ledger, site) in zip(ledgers, requests) {
      let (traffic, totals) = ledger.settle(
        requested: site.windows.map(\.all), weights: site.windows.map(\.regularBytes), breaks: ledger.faults, schedule)
      send(traffic.map(\.fetched), from: ledger.cache)
      send(traffic.map(\.filled), from: ledger.cache)
      addSite(
        site.site, site.windows, watchedNs: site.measuredNs, traffic, totals, ledger.observations,
        violations: ledger.violations(traffic, totals))
    }
    for (index, ledger) in ledgers.dropFirst(requests.count).enumerated() {
      let bypassing = ledger.bypassing(atMiddle[index], schedule)
      let requested = zip(atMiddle[index], bypassing).map(-)
      let (traffic, totals) = ledger.settle(
        requested: requested, weights: requested.map(\.bytes), breaks: ledgers.flatMap(\.faults), schedule)
      send(traffic.map(\.fetched), from: ledger.cache)
      send(bypassing, from: ledger.cache)
      addMiddle(
        (caches.regionalNumbers + [-1])[index], traffic, totals, ledger.observations,
        violations: ledger.violations(traffic, totals))
    }
  }

  /// Adds all caches without any traffic.
  mutating func addIdleCaches() {
    let (traffic, totals) = (schedule.ends.map { _ in CacheTraffic() }, schedule.snapshots.map { _ in CacheTally() })
    let observations = totals.map { _ in CacheObservation() }
    for site in 0..<world.scale.keptSites {
      addSite(site, traffic.map { _ in SiteRequests.Totals() }, watchedNs: 0, traffic, totals, observations)
    }
    for number in Array(0..<world.map.kept) + (scenario.cdn.shield == nil ? [] : [-1]) {
      addMiddle(number, traffic, totals, observations)
    }
  }

  private mutating func addSite(
    _ site: Int, _ requests: [SiteRequests.Totals], watchedNs: Int128, _ traffic: [CacheTraffic],
    _ totals: [CacheTally],
    _ observations: [CacheObservation], violations: [String] = []
  ) {
    let possible = schedule.possibleBytes(
      of: LinkCourse(scenario: scenario, site: site, trace: edgeTrace, run: world.identity))
    let windows = requests.indices.map { window in
      SiteTraffic(
        arrivals: requests[window].arrivals, cache: traffic[window], deliveredBytes: requests[window].deliveredBytes,
        carriedBytes: world.profile.tcp.wireBytes(payload: requests[window].deliveredBytes),
        possibleBytes: possible[window])
    }
    var sum = SiteCounters()
    var snapshots = schedule.spans.enumerated().map { index, span in
      for window in windows[span] { sum.add(window.counters) }
      var counters = sum
      (counters.cache, counters.fills, counters.serverBytes) = (
        totals[index], observations[index].fills, observations[index].serverBytes
      )
      return SiteSnapshot(
        at: schedule.ends[span.upperBound - 1], totals: counters, active: 0, activePeak: 0,
        residentBytes: observations[index].residentBytes)
    }
    snapshots[snapshots.count - 1].totals.playNs = watchedNs
    edges[site] = SiteResults(
      index: site, name: scenario.cdn.edge.name(ofSite: site), sampling: SiteSampling(), snapshots: snapshots,
      observations: observations, startupDelays: LogLinearHistogram(), downloadTimes: LogLinearHistogram(),
      firstByteTimes: LogLinearHistogram(), records: [], replays: FrameReplays(scenario: scenario, pattern: nil),
      requests: [],
      violations: violations, fetchesInFlight: 0, repeatedTime: nil, live: nil, traffic: windows)
  }

  private mutating func addMiddle(
    _ number: Int, _ traffic: [CacheTraffic], _ totals: [CacheTally], _ observations: [CacheObservation],
    violations: [String] = []
  ) {
    guard let tier = number < 0 ? scenario.cdn.shield : scenario.cdn.regional?.tier else { return }
    let share = number < 0 ? world.scale.keptShare : scenario.keptShare(of: world.map.sites(of: number))
    let links = link(traffic.map(\.requested), bitsPerSecond: Double(tier.linkBitsPerSecond) * share)
    var (snapshots, counters, resident) = ([RegionalSnapshot](), RegionalCounters(), Int64(0))
    for (index, span) in schedule.spans.enumerated() {
      for window in span {
        counters.cache.add(traffic[window].tally)
        // The sums of these totals are those of the windows, and they have the causes too.
        if window == span.upperBound - 1 {
          (counters.cache, resident) = (totals[index], observations[index].residentBytes)
        }
        counters.link = links[window]
        snapshots.append(RegionalSnapshot(at: schedule.ends[window], totals: counters, residentBytes: resident))
      }
    }
    middle[number] = RegionalResults(
      name: number < 0 ? "shield" : scenario.name(ofRegional: number), snapshots: snapshots, observations: observations,
      links: [],
      firstByteTimes: LogLinearHistogram(), violations: violations)
  }

  /// The running totals of a link that carries all that it is asked for, even beyond its capacity.
  private func link(_ sent: [Transfers], bitsPerSecond: Double, faults: [FaultCourse] = []) -> [EgressObservation] {
    let course = LinkCourse(.constant(BitRate(bitsPerSecond: bitsPerSecond)), faults: faults)
    var sum = EgressObservation()
    return zip(sent, schedule.possibleBytes(of: course)).map { sent, possible in
      sum.add(
        EgressObservation(sent: sent.segments, sentBytes: sent.bytes, carriedBytes: sent.bytes, possibleBytes: possible)
      )
      return sum
    }
  }

  var record: RunRecord {
    let links = link(
      atOrigin, bitsPerSecond: Double(scenario.network.originBitsPerSecond) * world.scale.keptShare,
      faults: scenario.faults(of: OriginLinkFailure.self))
    let snapshots = zip(schedule.ends, links).map { end, link in
      var totals = OriginCounters()
      totals.link = link
      return OriginSnapshot(at: end, totals: totals)
    }
    let sites = (0..<world.scale.keptSites).compactMap { edges[$0] }
    var record = RunRecord(
      scenario: scenario.withoutOmissions, scale: world.scale, catalog: world.catalog, identity: world.identity,
      reached: schedule.ends[schedule.ends.count - 1],
      viewerSample: ViewerSample(scenario: scenario, pattern: world.pattern, edgeTrace: nil, seed: world.identity.seed),
      sites: sites,
      providers: [],
      origin: OriginResults(
        snapshots: snapshots, observations: [], links: [], violations: [], firstByteTimes: LogLinearHistogram(),
        objectStore: nil,
        fetchesAtOrigin: 0), regionals: (0..<world.map.kept).compactMap { middle[$0] }, shield: middle[-1],
      components: [],
      obstacle: nil,
      logs: sites.map { log("edge", $0.index, $0.traffic.map(\.cache.fetched)) } + [
        log("origin", sites.count, atOrigin)
      ],
      recording: nil, exports: [], omissions: scenario.omissions)
    record.fastMode = sampling.map { FastModeRecord(sampling: $0, exactFrom: nil, waitingShare: 0, evictedShare: 0) }
    record.estimateSamplingError()
    return record
  }

  /// The run has no events, so its digest takes the bytes of each window as one.
  private func log(_ component: StaticString, _ partition: Int, _ windows: [Transfers]) -> EventLog {
    var log = EventLog(component, run: world.identity, partition: partition)
    for (end, window) in zip(schedule.ends, windows) {
      log.record(
        EventMark(1, "window", target: UInt32(truncatingIfNeeded: window.bytes)), draws: UInt64(window.segments),
        at: end)
    }
    return log
  }
}
