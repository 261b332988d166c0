import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension HardwareLoad {
  /// - Parameter peakBitsPerSecond: the egress of the whole cache, as if all servers were as busy as the busiest.
  fileprivate init(_ cache: CacheSettings, peakBitsPerSecond: Double, writtenPerDay: Double) {
    let writes = cache.diskBytes > 0 ? writtenPerDay / Double(cache.diskBytes) : nil
    self.init(
      serverUse: cache.serverBitsPerSecond.map { peakBitsPerSecond / Double(cache.servers) / Double($0) },
      writeUse: cache.driveWritesPerDay.flatMap { limit in writes.map { $0 / limit } }, driveWritesPerDay: writes)
  }
}

extension PlatformResults {
  /// Rows of summary.csv: the load on servers and disks, with the writes of an average day.
  var hardwareRows: [MetricRow] {
    let loads = topology.caches.compactMap(hardwareLoad)
    func highest(_ value: (HardwareLoad) -> Double?) -> Double? { loads.compactMap { value($0.load) }.max() }
    let all = HardwareLoad(
      serverUse: highest(\.serverUse), writeUse: highest(\.writeUse), driveWritesPerDay: highest(\.driveWritesPerDay))
    return Metrics.hardware.rows(of: all, in: .summary)
      + loads.flatMap { Metrics.hardware.rows(of: $0.load, entity: $0.name, in: .eachSummary) }
  }

  private func hardwareLoad(of number: Int) -> (name: String, load: HardwareLoad)? {
    let link = topology.links[number]
    guard let cache = link.cache else { return nil }
    let peak = max(accounts.peak(.sent, of: [number]), billingMonth.week.peak(.sent, of: [number]))
    let imbalance = link.kind == .edge ? observed.sites[number].serverImbalance : 1
    let written = billingMonth.traffic(.written, of: [number]).gigabytes * 1e9 / 30
    return (
      link.name,
      HardwareLoad(cache, peakBitsPerSecond: peak * imbalance / link.keptShare, writtenPerDay: written / link.keptShare)
    )
  }

  /// Rows of summary.csv: the links whose demand exceeds their capacity.
  ///
  /// Played viewers slow down instead.
  var overloadRows: [MetricRow] {
    let demands =
      [billingMonth.week].filter { _ in billingMonth.basis != .run || isCachesOnly }
      + (isCachesOnly || isShadow ? [accounts] : [])
    let overloads = topology.links.enumerated().map { number, link in
      (name: link.name, use: demands.reduce(0) { max($0, $1.peakUtilisation(of: [number])) })
    }.filter { $0.use > 1.0001 }
    return Metrics.cacheRuns.rows(of: CacheRunExtent(overloads: overloads.map(\.use)), in: .summary)
      + overloads.flatMap {
        Metrics.cacheRuns.rows(of: CacheRunExtent(overloads: [$0.use]), entity: $0.name, in: .eachSummary)
      }
  }

  /// Rows of summary.csv: peaks outside the failures, each of which is taken to need its duration again to recover.
  var normalPeakRows: [MetricRow] {
    let failures = scenario.failureSpans.map(\.during)
    let normal = accounts.filter { period in
      !failures.contains {
        $0.lowerBound < period.upperBound && period.lowerBound < $0.upperBound + ($0.upperBound - $0.lowerBound)
      }
    }
    guard !failures.isEmpty else { return [] }
    // If the failures cover the run, the billed days are all that is known of normal traffic.
    let known = normal.periods.isEmpty ? billingMonth.week : normal
    guard !known.periods.isEmpty else { return [] }
    let peaks = NormalPeaks(
      originGbps: known.peak(.sent, of: [topology.origin]) / 1e9,
      upstreamGbps: known.peak(.upstream, of: Array(topology.sites)) / 1e9,
      edgeUse: known.peakUtilisation(of: Array(topology.sites)))
    return Metrics.normalPeaks.rows(of: peaks, in: .summary)
  }
}
