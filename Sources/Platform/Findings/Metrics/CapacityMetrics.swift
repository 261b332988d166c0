/// The load on the hardware of one cache, or the highest of all caches.
package struct HardwareLoad: Sendable {
  /// Shares of the rated limits; `nil` where the scenario gives none.
  var serverUse: Double?
  var writeUse: Double?
  var driveWritesPerDay: Double?
}

/// Servers and disks against their rated limits, in all tiers.
package struct HardwareMetrics: MetricGroup {
  package typealias Subject = HardwareLoad

  package let serverUse = Measure<HardwareLoad>(
    "server_utilisation_peak", "peak throughput of the busiest server, as a share of server_throughput", better: .less,
    in: [.summary, .eachSummary], .line(.hardware, "servers peak at {} of their throughput ({where})"),
    .use(of: "the server throughput of {where}"), when: { $0.serverUse != nil }
  ) { $0.serverUse ?? .nan }
  package let driveWrites = Measure<HardwareLoad>(
    "drive_writes_per_day", "drive writes per day (DWPD) of the most written disk", better: .less,
    in: [.summary, .eachSummary], when: { $0.driveWritesPerDay != nil }
  ) { $0.driveWritesPerDay ?? .nan }
  package let writeUse = Measure<HardwareLoad>(
    "drive_write_utilisation", "drive writes of the most written disk, as a share of its limit", better: .less,
    in: [.summary, .eachSummary], .line(.hardware, "disks use {} of their write endurance ({where})"),
    .use(of: "the write endurance of the disks of {where}"), when: { $0.writeUse != nil }
  ) { $0.writeUse ?? .nan }
}

/// What the whole platform has to buy so that the loads of a run stay within `cdn.capacity.target`.
package struct CapacityPlanMetrics: MetricGroup {
  package typealias Subject = CapacityPlan

  package let target = Measure<CapacityPlan>("capacity_target", "utilisation that capacity is planned for") {
    $0.target
  }
  package let ports = Measure<CapacityPlan>(
    "capacity_add_gbps", "port capacity to add, to stay within the target", unit: "Gbit/s", better: .less
  ) { $0.amount(of: .link) / 1e9 }
  package let reserved = Measure<CapacityPlan>(
    "capacity_add_provider_gbps", "the part of that capacity to reserve at vendors", unit: "Gbit/s", better: .less
  ) { $0.reserved / 1e9 }
  package let servers = Measure<CapacityPlan>(
    "capacity_add_servers", "servers to add, to stay within the target", better: .less
  ) { $0.amount(of: .server) }
  package let disks = Measure<CapacityPlan>(
    "capacity_add_disk_bytes", "disk space to add, to keep drive writes within the target", unit: "bytes",
    better: .less
  ) { $0.amount(of: .disk) }
  package let monthly = Measure<CapacityPlan>(
    "capacity_add_cost_per_month", "monthly cost of the capacity to add, with its write-off", unit: "$", better: .less
  ) { $0.monthly }
  package let investment = Measure<CapacityPlan>(
    "capacity_add_investment", "purchase price of the capacity to add", unit: "$", better: .less
  ) { $0.investment }
}

/// Only where the demand overloads a link.
package struct HeldBackMetrics: MetricGroup {
  package typealias Subject = Double?

  package let monthly = Measure<Double?>(
    "capacity_add_traffic_cost_per_month", "monthly cost of the traffic that overloaded links hold back", unit: "$",
    better: .less, when: { $0 != nil }
  ) { $0 ?? 0 }
}

/// The highest values of the windows that no failure affects.
package struct NormalPeaks: Sendable {
  let originGbps: Double
  let upstreamGbps: Double
  let edgeUse: Double
}

/// Only in scenarios with failures.
package struct NormalPeakMetrics: MetricGroup {
  package typealias Subject = NormalPeaks

  package let origin = Measure<NormalPeaks>(
    "origin_normal_peak_gbps", "peak origin egress rate without failures", unit: "Gbit/s", better: .less, .comparison,
    .line(.origin, "peak {} without failures")
  ) { $0.originGbps }
  package let upstream = Measure<NormalPeaks>(
    "upstream_normal_peak_gbps", "peak upstream rate of the edge without failures", unit: "Gbit/s", better: .less
  ) { $0.upstreamGbps }
  package let edgeUse = Measure<NormalPeaks>(
    "edge_utilisation_normal_peak", "peak utilisation of the busiest edge link without failures", better: .less,
    .line(.edgeLinks, "peak {} without failures")
  ) { $0.edgeUse }
}
