import CDNModel

/// The bill of the simulated part of the delivery, and the volumes that it was made out for.
package struct DeliveryBill: Sendable {
  let volume: DeliveryVolume
  /// The time that it is for.
  let hours: Double
  let cost: DeliveryCost
  /// What other providers are paid; `nil` where there are none.
  let others: Double?
  /// What links that sites share cost by their contracts; `nil` where none has one.
  let transit: Double?
  /// Servers and link contracts; `nil` unless the CDN is owned.
  let owned: OwnedCDNCost?
  /// The part of the volume's fills that was made before the run.
  var earlierFillBytes: Int64 = 0

  /// What everybody is paid.
  var total: Double { cost.total + (transit ?? 0) + (others ?? 0) + (owned?.total ?? 0) }

  init(
    _ volume: DeliveryVolume, hours: Double, prices: DeliveryPrices, others: Double? = nil, transit: Double? = nil,
    owned: OwnedCDNCost? = nil
  ) {
    self.owned = owned
    self.volume = volume
    self.hours = hours
    self.others = others
    self.transit = transit
    cost = DeliveryCost(volume, prices: prices)
  }
}

/// What the delivery cost, at the prices of the scenario.
package struct CostMetrics: MetricGroup {
  package typealias Subject = DeliveryBill

  package let hours = Measure<DeliveryBill>("cost_hours", "period that the costs cover", unit: "h", .shadows) {
    $0.hours
  }
  package let egress = Measure<DeliveryBill>(
    "cost_egress", "egress cost", unit: "$", better: .less, .chart(.cost), .shadows
  ) { $0.cost.egress }
  package let midgress = Measure<DeliveryBill>(
    "cost_midgress", "midgress cost, between tiers", unit: "$", better: .less, .chart(.cost), .shadows
  ) { $0.cost.midgress }
  package let fill = Measure<DeliveryBill>(
    "cost_fill", "fill cost of pre-positioned files", unit: "$", better: .less, .chart(.cost), .shadows
  ) {
    $0.cost.fill
  }
  package let storage = Measure<DeliveryBill>(
    "cost_storage", "storage cost", unit: "$", better: .less, .chart(.cost), .shadows
  ) {
    $0.cost.storage
  }
  package let diskWrites = Measure<DeliveryBill>(
    "cost_disk_writes", "cost of disk wear", unit: "$", better: .less, .chart(.cost), .shadows
  ) {
    $0.cost.diskWrites
  }
  package let servers = Measure<DeliveryBill>(
    "cost_servers", "cost of owned servers", unit: "$", better: .less, .chart(.cost), .shadows,
    when: { $0.owned != nil }
  ) { $0.owned?.servers ?? 0 }
  package let peering = Measure<DeliveryBill>(
    "cost_peering", "cost of peering to viewers", unit: "$", better: .less, .chart(.cost), .shadows,
    when: { $0.owned?.peering != nil }
  ) { $0.owned?.peering ?? 0 }
  package let backbone = Measure<DeliveryBill>(
    "cost_backbone", "cost of the backbone to edge sites", unit: "$", better: .less, .chart(.cost), .shadows,
    when: { $0.owned?.backbone != nil }
  ) { $0.owned?.backbone ?? 0 }
  package let originTransit = Measure<DeliveryBill>(
    "cost_origin_transit", "cost of transit from the origin", unit: "$", better: .less, .chart(.cost), .shadows,
    when: { $0.owned?.transit != nil }
  ) { $0.owned?.transit ?? 0 }
  package let transit = Measure<DeliveryBill>(
    "cost_transit", "cost of shared links", unit: "$", better: .less, .chart(.cost), .shadows,
    when: { $0.transit != nil }
  ) { $0.transit ?? 0 }
  package let overflow = Measure<DeliveryBill>(
    "cost_overflow", "cost of third-party CDNs", unit: "$", better: .less, .comparison, .chart(.cost), .shadows,
    when: { $0.others != nil }
  ) { $0.others ?? 0 }
  package let total = Measure<DeliveryBill>(
    "cost_total", "total delivery cost", unit: "$", better: .less, .comparison, .ranked(.cost),
    .tile("cost of {period}"), .shadows
  ) { $0.total }
  package let perViewerHour = Measure<DeliveryBill>(
    "cost_per_viewer_hour", "cost per viewer-hour", unit: "$", better: .less, .comparison,
    .tile("cost per viewer-hour"), .shadows
  ) { $0.volume.deliveredHours > 0 ? $0.total / $0.volume.deliveredHours : .nan }
  package let originOffload = Measure<DeliveryBill>(
    "origin_offload", "origin offload: share of the traffic not served by the origin", better: .more, .shadows
  ) { $0.volume.mediaBytes > 0 ? $0.volume.originOffload : .nan }
  package let midgressBytes = Measure<DeliveryBill>(
    "midgress_bytes", "midgress traffic, between tiers", unit: "bytes", better: .less, .shadows
  ) {
    Double($0.volume.midgressBytes)
  }
  package let earlierFillBytes = Measure<DeliveryBill>(
    "earlier_fill_bytes", "bytes of the last night's fill that a run of less than a day pays for", unit: "bytes",
    better: .less,
    .line(.placement, "billed with {} of the last night's fill"), .shadows, when: { $0.earlierFillBytes > 0 }
  ) { Double($0.earlierFillBytes) }
  package let diskWrittenBytes = Measure<DeliveryBill>(
    "disk_written_bytes", "bytes written to disk", unit: "bytes", better: .less, .shadows
  ) {
    Double($0.volume.diskWriteBytes)
  }
}
