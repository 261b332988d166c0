import CDNModel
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
  let manifests: Int64

  /// The same among all that a site can count.
  package var counters: SiteCounters {
    var counters = SiteCounters()
    (counters.arrivals, counters.requests, counters.cache) = (arrivals, cache.requested.segments, cache.tally)
    (counters.fills.bytes, counters.fills.segments) = (cache.filled.bytes, cache.filled.segments)
    (counters.segmentBytes, counters.carriedBytes, counters.possibleBytes) = (
      deliveredBytes, carriedBytes, possibleBytes
    )
    counters.live.manifests = manifests
    return counters
  }
}

extension SiteResults {
  /// What a site or a provider did in some windows of a cache run.
  package func counters(in span: ObservationGrid.Span) -> SiteCounters {
    traffic[(span.start ?? -1) + 1..<span.end].reduce(into: traffic[span.end].counters) { $0.add($1.counters) }
  }
}

/// Turns the traffic of a cache run into its record.
struct CacheRunRecord {
  let world: WorldPlan
  let traffic: PlatformTraffic
  private var scenario: Scenario { traffic.scenario }
  private var topology: Topology { traffic.topology }
  private var schedule: CacheRunWindows { traffic.windows }

  func record(sampling: SamplingRecord?) -> RunRecord {
    let sites = topology.sites.compactMap(place)
    let middle = topology.middle.compactMap(tier)
    var record = RunRecord(
      scenario: scenario, scale: world.scale, catalog: world.catalog, identity: world.identity,
      reached: schedule.ends[schedule.ends.count - 1],
      viewerSample: ViewerSample(scenario: scenario, pattern: world.pattern, edgeTrace: nil, seed: world.identity.seed),
      sites: sites, providers: topology.providers.compactMap(place), origin: origin,
      regionals: Array(middle.prefix(topology.regionals.count)),
      shield: middle.dropFirst(topology.regionals.count).first,
      components: schedule.ends.last == .zero + scenario.duration ? world.ingestRecords : [], obstacle: nil,
      logs: sites.map { log("edge", $0.index, $0.traffic.map(\.cache.fetched)) } + [
        log("origin", sites.count, traffic.atOrigin.transfers)
      ],
      recording: nil, exports: [])
    record.fastMode = sampling.map { FastModeRecord(sampling: $0, exactFrom: nil, waitingShare: 0, evictedShare: 0) }
    record.ranks = world.ranks
    record.hotSetChanges = world.titleRouting?.changes ?? []
    record.visitAccounts = traffic.accounts
    record.estimateSamplingError()
    return record
  }

  /// A site or a provider.
  private func place(_ link: Int) -> SiteResults? {
    guard let visits = traffic.sites[link], let flow = traffic.caches[link] else { return nil }
    let windows = schedule.ends.indices.map { window in
      SiteTraffic(
        arrivals: Int64(visits.demand[window].arrivals), cache: flow.windows[window],
        deliveredBytes: visits.served[window].deliveredBytes,
        carriedBytes: world.profile.tcp.wireBytes(payload: visits.served[window].deliveredBytes),
        possibleBytes: visits.possibleBytes[window], manifests: Int64(visits.served[window].manifests))
    }
    var sum = SiteCounters()
    var sessions = 0.0
    var snapshots = schedule.spans.enumerated().map { index, span in
      for window in span {
        sum.add(windows[window].counters)
        sessions += visits.served[window].arrivals
      }
      var counters = sum
      counters.cache = flow.totals[index]
      counters.fills = flow.observations[index].fills
      counters.serverBytes = flow.observations[index].serverBytes
      if topology.providers.contains(link) { counters.steeredHere = Int64(sessions.rounded()) }
      return SiteSnapshot(
        at: schedule.ends[span.upperBound - 1], totals: counters, active: 0, activePeak: 0,
        residentBytes: flow.observations[index].residentBytes)
    }
    snapshots[snapshots.count - 1].totals.playNs = visits.measuredNs
    snapshots[snapshots.count - 1].totals.playedScore =
      Double(visits.measuredNs) / 1e9 * visits.measuredScores / max(1, visits.measuredMediaS)
    return SiteResults(
      index: link, name: topology.links[link].name, sampling: SiteSampling(), snapshots: snapshots,
      observations: flow.observations, startupDelays: LogLinearHistogram(), downloadTimes: LogLinearHistogram(),
      firstByteTimes: LogLinearHistogram(), records: [], replays: FrameReplays(scenario: scenario, pattern: nil),
      requests: [], violations: flow.violations, fetchesInFlight: 0, repeatedTime: nil, live: nil, traffic: windows,
      titles: visits.titles)
  }

  /// A regional cache or the shield.
  private func tier(_ link: Int) -> RegionalResults? {
    guard let flow = traffic.caches[link] else { return nil }
    let links = totals(of: link, carrying: flow.windows.map(\.requested))
    var snapshots: [RegionalSnapshot] = []
    var counters = RegionalCounters()
    var resident: Int64 = 0
    for (index, span) in schedule.spans.enumerated() {
      for window in span {
        counters.cache.add(flow.windows[window].tally)
        // The sums of these totals are those of the windows, and they have the causes too.
        if window == span.upperBound - 1 {
          counters.cache = flow.totals[index]
          resident = flow.observations[index].residentBytes
        }
        counters.link = links[window]
        snapshots.append(RegionalSnapshot(at: schedule.ends[window], totals: counters, residentBytes: resident))
      }
    }
    return RegionalResults(
      name: topology.links[link].name, snapshots: snapshots, observations: flow.observations, links: [],
      firstByteTimes: LogLinearHistogram(), violations: flow.violations)
  }

  private var origin: OriginResults {
    var counters = OriginCounters()
    let snapshots = totals(of: topology.origin, carrying: traffic.atOrigin.transfers).enumerated().map { window, link in
      counters.link = link
      counters.revalidations += traffic.atOrigin.revalidations[window]
      return OriginSnapshot(at: schedule.ends[window], totals: counters)
    }
    return OriginResults(
      snapshots: snapshots, observations: [], links: [], violations: [], firstByteTimes: LogLinearHistogram(),
      objectStore: nil, fetchesAtOrigin: 0)
  }

  /// The running totals of a link that carries all that it is asked for, even beyond its capacity.
  private func totals(of link: Int, carrying sent: [Transfers]) -> [EgressObservation] {
    var sum = EgressObservation()
    return zip(sent, traffic.possibleBytes(of: link)).map { sent, possible in
      sum.add(
        EgressObservation(sent: sent.segments, sentBytes: sent.bytes, carriedBytes: sent.bytes, possibleBytes: possible)
      )
      return sum
    }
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
