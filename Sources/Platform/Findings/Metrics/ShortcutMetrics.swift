import PlatformCore
package import Scenarios
import SimEngine

/// Where a run has met the limits of its shortcuts.
package struct ShortcutReport: Sendable {
  /// What was played for the bill, and what did not fit the budget of work.
  let played: Set<ShortcutLimit>
  let unplayed: Set<ShortcutLimit>
  /// The time to the first byte that sampled live viewers wait for, if it is long.
  let slowLiveOriginS: Double?
  /// With `--shadow`, the length of the origin's outages that viewers cannot sit out.
  let shadowOutageS: Double
}

/// The limits of cache runs, of sampled viewers, and of bills that rest on visits.
package struct ShortcutMetrics: MetricGroup {
  package typealias Subject = ShortcutReport

  package let played = ShortcutLimit.ofBills.map { limit in
    Measure<ShortcutReport>(
      "bill_played_\(limit.rawValue)", "whether the monthly bill has simulated players for \(limit.words)",
      .line(.playedForBill, limit.words), when: { $0.played.contains(limit) }
    ) { _ in 1 }
  }
  package let unplayed = ShortcutLimit.allCases.map { limit in
    Measure<ShortcutReport>(
      "not_played_\(limit.rawValue)", "whether the results have only an approximation of \(limit.words)",
      .line(.warning, limit.words), when: { $0.unplayed.contains(limit) }
    ) { _ in 1 }
  }
  package let slowLiveOrigin = Measure<ShortcutReport>(
    "slow_live_origin_s", "time that sampled live viewers wait for a first byte, if it is over half a segment",
    unit: "s",
    .line(
      .warning,
      "a live channel waits {} for a first byte, so the rebuffering of sampled viewers may be off by a factor of three "
        + "or more (check a few sites with --exact)"), when: { $0.slowLiveOriginS != nil }
  ) { $0.slowLiveOriginS ?? 0 }
  package let shadowOutage = Measure<ShortcutReport>(
    "shadow_origin_outage_s", "time in which the origin was down, with compare --shadow", unit: "s",
    .line(
      .warning,
      "the origin is down for {} ('failures'), and cache-only mode does not show which viewers stall and leave; "
        + "compare without --shadow"), when: { $0.shadowOutageS > 0 }
  ) { $0.shadowOutageS }
}

extension ShortcutLimit {
  /// The metric that a run has if it only approximates this situation.
  package var notPlayedMetric: Metric {
    Metrics.shortcuts[dynamicMember: \.unplayed[Self.allCases.prefix { $0 != self }.count]]
  }
}

extension ShortcutReport {
  init(_ run: RunRecord, month: MonthAccounts) {
    let scenario = run.scenario
    played = month.limits.played
    unplayed = month.limits.unplayed.union(run.unplayed)
    let waits = run.viewerSample.sampledSites > 0 && scenario.channelBehindSlowOrigin != nil
    slowLiveOriginS = waits ? scenario.edgeFirstByteS : nil
    let whole = SimTime.zero..<SimTime.zero + scenario.duration
    let outages = run.purpose.isShadow ? scenario.originDowntimes.map { $0.clamped(to: whole).seconds } : []
    shadowOutageS = outages.filter { $0 > Scenario.bufferedOutage.seconds }.reduce(0, +)
  }
}
