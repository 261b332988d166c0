import PlatformCore
import Scenarios
import SimEngine

/// The live audience in a period: as it was stated, and as far as it is missing.
package struct LiveAudienceSpan: Sendable {
  let seconds: Double
  let counters: LiveCounters
  let isCacheRun: Bool
  /// The viewing time that the curves state, in seconds; `nil` without curves.
  let statedS: Double?
  /// The most viewers who were missing at once.
  var mostMissing = 0.0
}

/// The size of the live audience.
package struct LiveAudienceMetrics: MetricGroup {
  package typealias Subject = LiveAudienceSpan

  package let stated = Measure<LiveAudienceSpan>(
    "stated_viewers", "simultaneous live viewers that the audience curves state", in: .series,
    .chart(.concurrency, as: "stated live audience"), when: { $0.statedS != nil }
  ) { ($0.statedS ?? 0) / $0.seconds }
  package let watching = Measure<LiveAudienceSpan>(
    "live_concurrency", "simultaneous live viewers in a cache run", in: .series,
    .chart(.concurrency, as: "watching live"), when: { $0.isCacheRun }
  ) { $0.counters.watchedS / $0.seconds }
  package let missing = Measure<LiveAudienceSpan>(
    "missing_viewers", "live viewers who gave up in a failure or on a full link, and are not replaced yet",
    better: .less, in: .series, .chart(.concurrency, as: "missing"), when: { $0.mostMissing > 0 }
  ) { $0.counters.vacantS / $0.seconds }
  package let mostMissing = Measure<LiveAudienceSpan>(
    "missing_viewers_peak", "most live viewers who were missing at once because of a failure or a full link",
    better: .less, when: { !$0.isCacheRun }
  ) { $0.mostMissing }
  package let missingHours = Measure<LiveAudienceSpan>(
    "missing_viewing_hours", "live viewing hours that were lost to failures and full links", better: .less,
    when: { !$0.isCacheRun }
  ) { $0.counters.vacantS / 3_600 }
}

extension PlatformResults {
  /// The rows of some windows; none where nobody watches live.
  func liveAudienceRows(of windows: [ObservedWindow], in table: MetricTables) -> [MetricRow] {
    guard scenario.hasLiveViewers, !sites.isEmpty else { return [] }
    let curves = scenario.live.compactMap { AudienceCurve(of: $0, in: scenario) }
    let (moments, step) = (isCachesOnly ? [] : counters.moments, scenario.observationStep.nanoseconds)
    let missing = moments.indices.filter { moments[$0] > observed.from && moments[$0].nanoseconds.isMultiple(of: step) }
      .map { index in
        played.reduce(0) { $0 + $1.snapshots[index].totals.live.vacated - $1.snapshots[index].totals.live.replaced }
      }
    return windows.filter { $0.seconds > 0 }.flatMap { window in
      let statedS = curves.reduce(0) { $0 + $1.watchedS(in: window.from..<window.to) } * scale.keptShare
      let span = LiveAudienceSpan(
        seconds: window.seconds, counters: window.everyone.live, isCacheRun: isCachesOnly,
        statedS: curves.isEmpty ? nil : statedS, mostMissing: Double(missing.max() ?? 0))
      return Metrics.liveAudience.rows(of: span, in: table, at: table == .series ? window.to : nil)
    }
  }
}
