import PlatformCore
import Scenarios
import SimEngine
import TextFormats

/// The live audience in a period: as it was stated, and as far as it is missing.
package struct LiveAudienceSpan: Sendable {
  let seconds: Double
  let counters: LiveCounters
  let isCacheRun: Bool
  /// The viewing time that the curves state, in seconds; `nil` without curves.
  let statedS: Double?
  /// The time for which viewers were missing, in seconds, and the most who were at once in the measured period.
  let missingS: Double
  let mostMissing: Double
}

/// The size of the live audience.
package struct LiveAudienceMetrics: MetricGroup {
  package typealias Subject = LiveAudienceSpan

  package let stated = Measure<LiveAudienceSpan>(
    "stated_viewers", "simultaneous live viewers that the audience curves state", in: .series,
    .chart(.concurrency, as: "stated live audience"), when: { $0.statedS != nil }
  ) { ($0.statedS ?? 0) / $0.seconds }
  package let watching = Measure<LiveAudienceSpan>(
    "live_concurrency", "simultaneous live viewers in a cache-only run", in: .series,
    .chart(.concurrency, as: "watching live"), when: { $0.isCacheRun }
  ) { $0.counters.watchedS / $0.seconds }
  package let missing = Measure<LiveAudienceSpan>(
    "missing_viewers",
    "live viewers who gave up because the platform delayed or failed their requests, and do not watch again yet",
    better: .less, in: .series, .chart(.concurrency, as: "missing"), when: { $0.mostMissing > 0 }
  ) { $0.missingS / $0.seconds }
  package let mostMissing = Measure<LiveAudienceSpan>(
    "missing_viewers_peak", "most live viewers who were missing at once",
    better: .less, when: { !$0.isCacheRun }
  ) { $0.mostMissing }
  package let missingHours = Measure<LiveAudienceSpan>(
    "missing_viewing_hours", "viewing hours of the missing live viewers", better: .less,
    when: { !$0.isCacheRun }
  ) { $0.missingS / 3_600 }
}

/// The number of missing live viewers, which changes at single moments.
private struct MissingViewers {
  /// In time order, from before the run on.
  var levels: [(from: SimTime, viewers: Int)] = [(SimTime(nanoseconds: .min), 0)]

  func steps(in period: Range<SimTime>) -> [(viewers: Double, seconds: Double)] {
    let first = levels.partitioningIndex { $0.from > period.lowerBound } - 1
    let end = max(first + 1, levels.partitioningIndex { $0.from >= period.upperBound })
    return (first..<end).map { index in
      let until = index + 1 < end ? levels[index + 1].from : period.upperBound
      return (Double(levels[index].viewers), (until - max(levels[index].from, period.lowerBound)).seconds)
    }
  }
}

extension PlatformResults {
  private var missingViewers: MissingViewers {
    var missing = MissingViewers()
    for change in played.flatMap(\.missing).sorted(by: { $0.at < $1.at }) {
      let weight = viewerSample.rate(ofSite: Int(change.home))
      let last = missing.levels[missing.levels.count - 1]
      if last.from == change.at { missing.levels.removeLast() }
      missing.levels.append((change.at, last.viewers + (change.isMissing ? weight : -weight)))
    }
    return missing
  }

  /// The rows of some windows; none where nobody watches live.
  func liveAudienceRows(of windows: [ObservedWindow], in table: MetricTables) -> [MetricRow] {
    guard scenario.hasLiveViewers, !sites.isEmpty else { return [] }
    let curves = scenario.live.compactMap { AudienceCurve(of: $0, in: scenario) }
    let missing = missingViewers
    let mostMissing = missing.steps(in: observed.from..<observed.to).map(\.viewers).max() ?? 0
    return windows.filter { $0.seconds > 0 }.flatMap { window in
      let statedS = curves.reduce(0) { $0 + $1.watchedS(in: window.from..<window.to) } * scale.keptShare
      let span = LiveAudienceSpan(
        seconds: window.seconds, counters: window.everyone.live, isCacheRun: isCachesOnly,
        statedS: curves.isEmpty ? nil : statedS,
        missingS: missing.steps(in: window.from..<window.to).reduce(0) { $0 + $1.viewers * $1.seconds },
        mostMissing: mostMissing)
      return Metrics.liveAudience.rows(of: span, in: table, at: table == .series ? window.to : nil)
    }
  }
}
