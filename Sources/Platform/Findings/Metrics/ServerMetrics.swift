package import CDNModel
import PlatformCore
import Scenarios

/// Only for caches with the policy nginx; the platform has the highest value of any.
package struct NginxMetrics: MetricGroup {
  package typealias Subject = [KeyZoneUse]

  package let names = Measure<[KeyZoneUse]>(
    "keys_zone_names", "most names in the keys_zone of one nginx, once it evicts", in: [.summary, .eachSummary]
  ) { $0.reduce(0) { max($0, $1.names.rounded()) } }
  package let inactive = Measure<[KeyZoneUse]>(
    "inactive_eviction_share", "share of an nginx's evictions that inactive causes", in: [.summary, .eachSummary],
    .line(
      .warning,
      "nginx's inactive, not the disk, causes {} of the evictions at {where} (raise inactive, "
        + "unless the origin checks access)"),
    .quiet(upTo: KeyZoneUse.notableShare)
  ) { $0.reduce(0) { max($0, $1.inactiveShare) } }
  package let zone = Measure<[KeyZoneUse]>(
    "keys_zone_eviction_share", "share of an nginx's evictions that a full keys_zone causes",
    in: [.summary, .eachSummary],
    .line(
      .warning,
      "nginx's keys_zone, not the disk, causes {} of the evictions at {where} (raise keys-zone, "
        + "unless the origin checks access)"),
    .quiet(upTo: KeyZoneUse.notableShare)
  ) { $0.reduce(0) { max($0, $1.zoneShare) } }
}

/// Only where `simrun fit` has not recognised the logged cache.
package struct LoggedCacheMetrics: MetricGroup {
  package typealias Subject = Double

  package let mismatch = Measure<Double>(
    "log_mismatch_share", "share of the logged hits and misses that the fitted policy does not reproduce",
    .line(.warning, Self.warning), when: { $0 > 0 }
  ) { $0 }

  private static let warning =
    "the fitted policy contradicts {} of the logged hits and misses, so savings against today may be wrong (set "
    + "cdn.edge.policy to your server's, and remove cdn.edge.log_mismatch)"
}

extension PlatformResults {
  /// The rows of summary.csv about cache servers.
  var serverRows: [MetricRow] {
    let uses = topology.caches.compactMap { link in
      counters.keyZoneUse(of: link).map { (topology.links[link].name, $0) }
    }
    return Metrics.loggedCache.rows(of: scenario.cdn.edge.ownsSites ? scenario.cdn.edge.logMismatch : 0, in: .summary)
      + (uses.isEmpty ? [] : Metrics.nginx.rows(of: uses.map(\.1), in: .summary))
      + uses.flatMap { Metrics.nginx.rows(of: [$1], entity: $0, in: .eachSummary) }
  }
}
