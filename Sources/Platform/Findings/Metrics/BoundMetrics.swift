/// The edge byte hit ratios between which a configuration's own lies.
package struct EdgeRange: Sendable {
  let own: Double
  /// With LRU in place of its edge policy.
  let lru: Double
  let offline: Double
  let infinite: Double

  package init(own: Double, lru: Double, offline: Double, infinite: Double) {
    (self.own, self.lru, self.offline, self.infinite) = (own, lru, offline, infinite)
  }

  package var rows: [MetricRow] { Metrics.bounds.rows(of: self, in: .summary) }
}

/// Only in comparisons with `--bounds`.
package struct BoundMetrics: MetricGroup {
  package typealias Subject = EdgeRange

  package let offline = Measure<EdgeRange>(
    "offline_byte_hit_ratio", "edge byte hit ratio that no policy which fills on demand exceeds (compare --bounds)"
  ) { $0.offline }
  package let infinite = Measure<EdgeRange>(
    "infinite_byte_hit_ratio", "edge byte hit ratio of infinite caches (compare --bounds)"
  ) { $0.infinite }
  package let closedShare = Measure<EdgeRange>(
    "gap_closed_share",
    "share of the gap between LRU and the offline bound that the edge policy closes (compare --bounds)"
  ) { $0.offline - $0.lru > 1e-9 ? ($0.own - $0.lru) / ($0.offline - $0.lru) : .nan }
}
