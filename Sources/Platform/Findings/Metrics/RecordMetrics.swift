import PlatformCore
import Scenarios
import SimEngine

/// How much of a run's demand was recorded.
package struct RecordUse: Sendable {
  fileprivate let period: RecordedPeriod
  fileprivate let audience: Double
  fileprivate let startsWarm: Bool
  /// Whether a forecaster is given a past that was drawn from the totals of the record.
  fileprivate let assumesPast: Bool
  /// The measured time before the first nightly placement.
  fileprivate let unplaced: SimDuration

  /// `nil` for a scenario without a table of sessions.
  init?(_ scenario: Scenario) {
    guard let period = RecordedPeriod(scenario) else { return nil }
    self.period = period
    audience = scenario.viewers.record.audience
    startsWarm = scenario.startsWithRecordedContent
    assumesPast =
      period.repeated.isEmpty
      && (scenario.cdn.edge.placesFiles && scenario.cdn.edge.forecasterKind != .oracle
        || scenario.titleRouting?.usedSides.count == 2)
    unplaced = min(scenario.duration, scenario.firstRecordedPlacement?.sinceStart ?? .zero) - scenario.warmup
  }
}

/// Only in runs with a table of sessions.
package struct RecordMetrics: MetricGroup {
  package typealias Subject = RecordUse

  package let recordedDays = Measure<RecordUse>(
    "recorded_days", "period that the table of sessions covers", unit: "d", .line(.demand, "{} recorded")
  ) { $0.period.lengthS / 86_400 }
  package let extendedDays = Measure<RecordUse>(
    "extended_days", "period by which the table of sessions was extended", unit: "d", .line(.demand, "extended by {}"),
    when: { $0.period.isExtended }
  ) { ($0.period.run.upperBound - $0.period.lengthS) / 86_400 }
  package let audience = Measure<RecordUse>(
    "audience_factor", "factor on the recorded sessions", .line(.demand, "{} times the recorded audience"),
    when: { $0.audience != 1 }
  ) { $0.audience }
  package let warmStart = Measure<RecordUse>(
    "starts_with_recorded_content", "whether the edge caches started with what similar sessions leave in them",
    .line(.demand, "edge caches prefilled by similar sessions"), when: { $0.startsWarm }
  ) { _ in 1 }
  package let assumedChanges = Measure<RecordUse>(
    "assumes_popularity_changes", "whether the recording was too short to show how popularity changes",
    .line(.warning, Self.assumedWarning), when: { $0.period.assumesChanges || $0.assumesPast }
  ) { _ in 1 }
  package let unplaced = Measure<RecordUse>(
    "before_first_placement_s", "measured time before nightly placement had sessions to count", unit: "s",
    .line(.warning, Self.unplacedWarning), when: { $0.unplaced > .zero }
  ) { $0.unplaced.seconds }

  private static let assumedWarning =
    "a recording of less than three days does not show how popularity changes, so that is assumed, and it decides "
    + "between placement and eviction; fit a longer recording, or set catalog.releases"
  private static let unplacedWarning =
    "the measured period begins before the nightly forecast has sessions to count, so nothing is placed yet and no "
    + "title is hot; use a warm-up of two days, or viewers.record.skip_days"
}
