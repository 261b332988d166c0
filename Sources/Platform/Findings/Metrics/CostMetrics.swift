import PlatformCore
import CDNModel

/// What a month of the whole platform costs.
package struct MonthlyCostMetrics: MetricGroup {
  package typealias Subject = DeliveryBill

  package let total = Measure<DeliveryBill>(
    "cost_per_month", "monthly cost of the whole platform", unit: "$", better: .less, .comparison, .ranked(.cost)
  ) { $0.month.total }
  package let parts = CostPart.allCases.map { part in
    Measure<DeliveryBill>(
      Self.name(of: part), "monthly cost of \(part.words)", unit: "$", better: .less, .chart(.cost, as: part.words),
      when: { $0.month[part] != nil }
    ) { $0.month[part] ?? 0 }
  }
  package let isExtrapolated = Measure<DeliveryBill>(
    "cost_month_extrapolated",
    "whether the monthly cost is a rough estimate: a run that was cut short, extended by the daily curve"
  ) { $0.basis.isExtrapolated ? 1 : 0 }
  package let simulatedDays = Measure<DeliveryBill>(
    "cost_simulated_days", "whole simulated days that the monthly cost rests on"
  ) { $0.basis.simulatedDays }
  package let usesOtherDays = Measure<DeliveryBill>(
    "cost_days_outside_run", "whether those days are of the pre-warming, or simulated beside the run"
  ) { $0.basis.usesOtherDays ? 1 : 0 }
  package let repeatsEvents = Measure<DeliveryBill>(
    "cost_month_repeats_events", "whether one-off events cover the whole run, and so count on every day",
    when: { $0.basis.repeatsEvents }
  ) { _ in 1 }
  package let playedProviderPeak = Measure<DeliveryBill>(
    "cost_played_provider_peak_gbps",
    "peak traffic of the vendors in a live event for which the bill has simulated players",
    unit: "Gbit/s", when: { !$0.basis.playedProviderPeak.isNaN }
  ) { $0.basis.playedProviderPeak / 1e9 }
  package let simulatedShare = Measure<DeliveryBill>(
    "cost_simulated_share", "share of the viewers from which the monthly cost is estimated"
  ) { $0.keptShare }
  package let assumedShare = Measure<DeliveryBill>(
    "cost_assumed_share", "share of the monthly cost that has default or assumed prices"
  ) { $0.assumedShare }
  package let unconvertedShare = Measure<DeliveryBill>(
    "cost_unconverted_share", "share of a monthly cost in another currency that has default prices, which are dollars"
  ) { $0.isInDollars || $0.lines.month == 0 ? 0 : $0.lines.filter(\.isDefault).month / $0.lines.month }

  private static func name(of part: CostPart) -> String { "cost_per_month_\(part.rawValue)" }

  /// The metric of one part.
  package static func metric(of part: CostPart) -> Metric? { Metrics.metric("cost", name(of: part)) }
}

/// What the simulated part cost in the measured period.
package struct CostMetrics: MetricGroup {
  package typealias Subject = DeliveryBill

  package let hours = Measure<DeliveryBill>("cost_hours", "period that the costs cover", unit: "h") {
    $0.hours
  }
  package let parts = CostPart.allCases.map { part in
    Measure<DeliveryBill>(
      "cost_\(part.rawValue)", "cost of \(part.words) in the measured period", unit: "$", better: .less,
      .chart(.periodCost, as: part.words), when: { $0.period[part] != nil }
    ) { $0.period[part] ?? 0 }
  }
  /// It ranks the results of earlier releases, which have no monthly cost.
  package let total = Measure<DeliveryBill>(
    "cost_total", "cost of the simulated part in the measured period", unit: "$", better: .less, .comparison,
    .ranked(.cost)
  ) { $0.period.total }
  package let perViewerHour = Measure<DeliveryBill>(
    "cost_per_viewer_hour", "cost per viewer-hour", unit: "$", better: .less, .comparison
  ) { $0.volume.deliveredHours > 0 ? $0.period.total / $0.volume.deliveredHours : .nan }
  package let originOffload = Measure<DeliveryBill>(
    "origin_offload", "origin offload: share of the traffic not served by the origin", better: .more
  ) { $0.volume.mediaBytes > 0 ? $0.volume.originOffload : .nan }
  package let midgressBytes = Measure<DeliveryBill>(
    "midgress_bytes", "midgress traffic, between tiers", unit: "bytes", better: .less
  ) {
    Double($0.volume.midgressBytes)
  }
  package let earlierFillBytes = Measure<DeliveryBill>(
    "earlier_fill_bytes", "bytes of the last night's fill that a run of less than a day pays for", unit: "bytes",
    better: .less,
    .line(.placement, "and the bill also has {} of the night before the run"), .quietAtZero
  ) { Double($0.earlierFillBytes) }
  package let diskWrittenBytes = Measure<DeliveryBill>(
    "disk_written_bytes", "bytes written to disk", unit: "bytes", better: .less
  ) {
    Double($0.volume.diskWriteBytes)
  }
}
