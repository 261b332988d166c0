import CDNCore
import PlatformCore
import Scenarios
import SimEngine

extension HardwareLoad {
  /// - Parameter peakBitsPerSecond: the egress of the whole cache, as if all servers were as busy as the busiest.
  fileprivate init(_ cache: CacheSettings, peakBitsPerSecond: @autoclosure () -> Double, writtenPerDay: Double) {
    let writes = cache.diskBytes > 0 ? writtenPerDay / Double(cache.diskBytes) : nil
    self.init(
      serverUse: cache.serverBitsPerSecond.map { peakBitsPerSecond() / Double(cache.servers) / Double($0) },
      writeUse: cache.driveWritesPerDay.flatMap { limit in writes.map { $0 / limit } }, driveWritesPerDay: writes)
  }
}

extension PlatformResults {
  /// Rows of summary.csv: the load on servers and disks, with the writes of an average day.
  var hardwareRows: [MetricRow] {
    let loads = edgeLoads + upstreamLoads
    func highest(_ value: (HardwareLoad) -> Double?) -> Double? { loads.compactMap { value($0.load) }.max() }
    let all = HardwareLoad(
      serverUse: highest(\.serverUse), writeUse: highest(\.writeUse), driveWritesPerDay: highest(\.driveWritesPerDay))
    return Metrics.hardware.rows(of: all, in: .summary)
      + loads.flatMap { Metrics.hardware.rows(of: $0.load, entity: $0.name, in: .eachSummary) }
  }

  private var edgeLoads: [(name: String, load: HardwareLoad)] {
    let (perDay, windows, earlierFills) = (
      monthlyFactor { $0.total.cache[.fetchedBytes] } / 30, observedWindows, earlierFillBytes
    )
    return sites.indices.map { site in
      let totals = observed.sites[site]
      let fills = Double(totals.fills.bytes + earlierFills[site]) * 86_400 / observed.seconds
      var peak: Double { windows.reduce(0) { max($0, Double($1.sites[site].carriedBytes) * 8 / $1.seconds) } }
      let load = HardwareLoad(
        scenario.cdn.edge.cache(ofSite: site),
        peakBitsPerSecond: peak * totals.serverImbalance / scenario.scale.viewers,
        writtenPerDay: Double(totals.cache[.writtenBytes]) * perDay / scenario.scale.viewers + fills)
      return (sites[site].name, load)
    }
  }

  private var upstreamLoads: [(name: String, load: HardwareLoad)] {
    let (perDay, map) = (monthlyFactor(\.origin.link.sentBytes) / 30, RegionalMap(scenario: scenario))
    return [(regional, scenario.cdn.regional?.tier), (shield, scenario.cdn.shield)].flatMap { tier, settings in
      guard let tier, let settings else { return [(name: String, load: HardwareLoad)]() }
      return tier.caches.enumerated().map { number, cache in
        let share = tier.tier == "shield" ? scale.keptShare : scenario.keptShare(of: map.sites(of: number))
        let windows = tier.observedWindows(of: cache)
        let peak = windows.reduce(0) { max($0, Double($1.totals.link.carriedBytes) * 8 / $1.seconds) }
        let written = windows.reduce(0) { $0 + Double($1.totals.cache[.writtenBytes]) }
        return (
          cache.name,
          HardwareLoad(settings.cache, peakBitsPerSecond: peak / share, writtenPerDay: written * perDay / share)
        )
      }
    }
  }

  /// Rows of summary.csv: peaks outside the failures, each of which is taken to need its duration again to recover.
  var normalPeakRows: [MetricRow] {
    let failures = scenario.failureSpans.map(\.during)
    let windows = observedWindows.filter { window in
      !failures.contains { $0.lowerBound < window.to && window.from < $0.upperBound + ($0.upperBound - $0.lowerBound) }
    }
    guard !failures.isEmpty, !windows.isEmpty else { return [] }
    func peak(_ value: (ObservedWindow) -> Double) -> Double { windows.reduce(0) { max($0, value($1)) } }
    let peaks = NormalPeaks(
      originGbps: peak { OriginSpan($0.origin, seconds: $0.seconds).gbps },
      upstreamGbps: peak { Double($0.total.upstreamBytes) * 8e-9 / $0.seconds },
      edgeUse: peak { $0.sites.reduce(0) { max($0, $1.linkUse) } })
    return Metrics.normalPeaks.rows(of: peaks, in: .summary)
  }
}
