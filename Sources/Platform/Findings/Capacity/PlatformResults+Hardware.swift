import CDNModel
import PlatformCore
package import PlatformRunners
package import Scenarios
import SimEngine

extension PlatformResults {
  /// The load on each link that has a capacity: the busiest five minutes, and the writes of an average day.
  ///
  /// A site's link has to carry its own viewers too, where it was so busy that they were sent elsewhere. A provider
  /// that is not overloaded then needs only its own share.
  package var peakLoads: [PeakLoad] {
    let all = month.allLoads
    let shedsLoad = scenario.cdn.steering?.above != nil || scenario.cdn.overflow != nil
    return topology.links.enumerated().compactMap { number, link in
      guard link.hasLoad(ownsSites: scenario.cdn.edge.ownsSites) else { return nil }
      func peak(_ value: (TrafficAccounts) -> Double) -> Double { all.reduce(0) { max($0, value($1)) } }
      let sent = max(peak { $0.peak(.sent, of: [number]) }, month.played.peak(.sent, of: [number])) / link.keptShare
      var load = PeakLoad(
        link: link, linkRate: peak { $0.peakUtilisation(of: [number]) } * link.capacity, serverRate: sent,
        degradedRates: Array(repeating: 0, count: (link.cache?.servers ?? 1) - 1))
      load.writtenBytesPerDay = month.traffic(.written, of: [number]).gigabytes * 1e9 / 30 / link.keptShare
      if link.kind == .provider, shedsLoad, load.linkRate <= link.capacity * 1.0001 {
        load.linkRate = peak { fixedDemand(at: link, in: $0) } / link.keptShare
      }
      guard link.kind == .edge else { return load }
      load.imbalance = observed.sites[number].serverImbalance
      ServerFailures(at: number, in: scenario)?.apply(to: &load, measured: accounts, month: month)
      // Visits do not spill over to the next server, whereas viewers do.
      if isCachesOnly, let bound = link.cache?.loadFactor { load.imbalance = min(load.imbalance, bound) }
      guard shedsLoad else { return load }
      let own = 1 - scenario.providerShares(ofSite: number).reduce(0) { $0 + $1.share }
      let demand = peak { $0.peak(.demand, of: [number]) }
      load.linkRate = max(load.linkRate, own * demand / link.keptShare)
      return load
    }
  }

  /// The peak of a provider's shares and titles, in bit/s.
  private func fixedDemand(at link: PlatformLink, in accounts: TrafficAccounts) -> Double {
    let shares = sites.map { site in
      scenario.providerShares(ofSite: site).reduce(0) {
        $0 + (link.members.contains(sites.count + $1.point) ? $1.share : 0)
      }
    }
    return zip(accounts.rows, accounts.rates(.demand, of: link.members)).enumerated().reduce(0) { peak, period in
      let (row, titles) = period.element
      let bytes = zip(row, shares).reduce(0) { $0 + $1.0.demand * $1.1 }
      let span = accounts.periods[period.offset]
      return max(peak, titles + bytes * 8 / (span.upperBound - span.lowerBound).seconds)
    }
  }

  /// The input of `Headroom`, if these are the results of the `headroomRun` of a scenario.
  package func normalLoad(of scenario: Scenario) -> NormalLoad { NormalLoad(month, of: scenario) }

  /// Rows of summary.csv: the load on servers and disks, and the capacity that would bring all loads within the target.
  var hardwareRows: [MetricRow] {
    let peaks = billing.traffic.peakLoads(ownsSites: scenario.cdn.edge.ownsSites)
    let loads = peaks.filter { $0.link.cache != nil }.map { load in
      let uses = HardwareLoad(
        serverUse: load.use(of: .server), writeUse: load.use(of: .disk), driveWritesPerDay: load.driveWritesPerDay)
      return (name: load.link.name, load: uses)
    }
    func highest(_ value: (HardwareLoad) -> Double?) -> Double? { loads.compactMap { value($0.load) }.max() }
    let all = HardwareLoad(
      serverUse: highest(\.serverUse), writeUse: highest(\.writeUse), driveWritesPerDay: highest(\.driveWritesPerDay))
    return Metrics.hardware.rows(of: all, in: .summary)
      + loads.flatMap { Metrics.hardware.rows(of: $0.load, entity: $0.name, in: .eachSummary) } + billing.capacityRows
  }

  /// The periods with the demand on the links: those in which nothing fails, and those of the run and its events.
  ///
  /// The viewers of a played measured period slow down instead.
  var demands: (week: [TrafficAccounts], own: [TrafficAccounts]) {
    let loads = month.loads
    let week = [month.ordinary.week].filter { _ in month.ordinary.basis != .run || isCachesOnly } + [loads.laterEvents]
    return (week, (isCachesOnly ? [loads.measured] : []) + [loads.firstEvents])
  }

  /// Rows of summary.csv: the links whose demand exceeds their capacity.
  var overloadRows: [MetricRow] {
    let loads = month.loads
    let (week, own) = demands
    func overloaded(in demands: [TrafficAccounts]) -> [(name: String, use: Double)] {
      topology.links.enumerated().map { number, link in
        (name: link.name, use: demands.reduce(0) { max($0, $1.peakUtilisation(of: [number])) })
      }.filter { $0.use > 1.0001 }
    }
    let overloads = overloaded(in: week + own + [loads.throttled])
    var extent = CacheRunExtent(overloads: overloads.map(\.use))
    if !scenario.troubleSpans.isEmpty || !loads.throttled.periods.isEmpty {
      extent.normalOverloads = overloaded(in: week + own.map(outsideFailures)).count
    }
    return Metrics.cacheRuns.rows(of: extent, in: .summary)
      + overloads.flatMap {
        Metrics.cacheRuns.rows(of: CacheRunExtent(overloads: [$0.use]), entity: $0.name, in: .eachSummary)
      }
  }

  /// Rows of summary.csv: the demand that nobody serves, and what else a recommendation has to know about viewers.
  var objectionRows: [MetricRow] {
    func share(_ sum: (TrafficAccounts.Flow) -> Double) -> Double { sum(.unserved) / max(1, sum(.demand)) }
    let places = Array(topology.places)
    var demand = UnservedDemand(toleratedQualityLoss: scenario.viewers.toleratedQualityLoss)
    demand.throttledShare = month.throttledShare
    let kinds = scenario.effectiveFailures
    if !scenario.troubleSpans.isEmpty { demand.share = share { month.traffic($0, of: places).gigabytes * 1e9 } }
    let outages = scenario.failureSpans.filter { kinds[$0.number].cutsOffViewers }
    if !outages.isEmpty {
      let during = month.events.filter { period in
        outages.contains { period.overlaps($0.during.lowerBound..<$0.during.upperBound) }
      }
      demand.shareInOutages = share { flow in
        zip(during.rates(flow, of: places), during.periods).reduce(0) {
          $0 + $1.0 * ($1.1.upperBound - $1.1.lowerBound).seconds
        }
      }
    }
    return Metrics.unserved.rows(of: demand, in: .summary)
  }

  /// The periods outside the failures, each of which is taken to need its duration again to recover.
  func outsideFailures(_ accounts: TrafficAccounts) -> TrafficAccounts {
    let failures = scenario.troubleSpans
    return accounts.filter { period in
      !failures.contains {
        $0.lowerBound < period.upperBound && period.lowerBound < $0.upperBound + ($0.upperBound - $0.lowerBound)
      }
    }
  }

  /// Rows of summary.csv: peaks outside the failures.
  var normalPeakRows: [MetricRow] {
    guard !scenario.troubleSpans.isEmpty else { return [] }
    let normal = outsideFailures(peakPeriods)
    // If the failures cover the run, the billed days are all that is known of normal traffic.
    return normalPeakRows(in: normal.periods.isEmpty ? month.ordinary.week : normal, keptShare: 1)
  }

  func normalPeakRows(in known: TrafficAccounts, keptShare: Double) -> [MetricRow] {
    guard !known.periods.isEmpty else { return [] }
    let peaks = NormalPeaks(
      originGbps: known.peak(.sent, of: [topology.origin]) / 1e9 / keptShare,
      upstreamGbps: known.peak(.upstream, of: Array(topology.sites)) / 1e9 / keptShare,
      edgeUse: ownSites.isEmpty ? .nan : known.peakUtilisation(of: Array(topology.sites)))
    return Metrics.normalPeaks.rows(of: peaks, in: .summary)
  }
}

extension PlatformLink {
  /// Whether it has a capacity that the platform has to provide.
  func hasLoad(ownsSites: Bool) -> Bool { capacity.isFinite && (kind != .edge || ownsSites) }
}
