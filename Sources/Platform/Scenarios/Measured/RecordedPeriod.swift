package import SimEngine
package import ViewingData

/// Where a run lies in its table of sessions, and how the table goes on after its end.
///
/// Times are in seconds since the start of the record.
package struct RecordedPeriod: Equatable, Sendable {
  package let recording: SessionRecording
  package let lengthS: Double
  package let run: Range<Double>
  /// Whether sessions arrive after the end of the record.
  package let isExtended: Bool
  /// The part that is repeated: the last whole weeks, so that weekdays stay aligned, or else the last whole days.
  ///
  /// It is empty for a record of less than a day.
  package let repeated: Range<Double>
  /// Whether the record is long enough to show how popularity changes from day to day.
  package let showsChanges: Bool

  /// `nil` for a scenario without a table of sessions.
  package init?(_ scenario: Scenario) {
    guard scenario.kind == .platform, let recording = scenario.viewers.recording else { return nil }
    let day = SimDuration.day.seconds
    let stated = scenario.viewers.record.length.map { Double($0) / 1e9 }
    let inferred = RecordTotals.length(lastS: recording.totals.lastS, longestGapS: recording.totals.longestGapS)
    self.recording = recording
    run = scenario.recordOffset.seconds..<(scenario.recordOffset + scenario.duration).seconds
    // A table for a run of some hours may end early on purpose.
    lengthS = stated ?? (run.upperBound < day ? max(inferred, run.upperBound) : inferred)
    isExtended = run.upperBound > lengthS
    repeated = lengthS.truncatingRemainder(dividingBy: lengthS >= 7 * day ? 7 * day : day)..<lengthS
    showsChanges = lengthS >= 3 * day
  }

  /// The repetitions up to a day after the run, which is as far as an oracle looks.
  package var repetitions: Int {
    guard isExtended, !repeated.isEmpty else { return 0 }
    return Int(((run.upperBound + 86_400 - lengthS) / (lengthS - repeated.lowerBound)).rounded(.up))
  }

  /// Whether titles come from `catalog.releases` after the end of the record.
  package var assumesChanges: Bool { isExtended && !showsChanges }
}

extension Scenario {
  /// The time of day at which the table of sessions starts.
  package var recordStart: SimDuration { viewers.record.start.map(SimDuration.init(nanoseconds:)) ?? start }

  /// The time from the start of the table of sessions to the start of the run.
  package var recordOffset: SimDuration {
    .day * Int64(viewers.record.skipDays + (start < recordStart ? 1 : 0)) + start - recordStart
  }

  /// Whether the edge caches start with what sessions like those of the table would have left in them.
  ///
  /// Fitted scenarios combine `"prefill": "empty"` with `cdn.edge.content` or `viewers.like` to get only that content.
  package var startsWithRecordedContent: Bool {
    viewers.recording != nil && cdn.history == .zero
      && (cdn.edge.cache.prefill == .popular || !cdn.edge.content.isEmpty || !viewers.like.isEmpty)
  }
}

extension ReleaseSettings {
  /// The releases that are assumed after a short record: they take over ranks, and add no demand.
  ///
  /// They get 3.5 % of the plays each day, as those of peak.json do (docs/reference/scenario-sources.md).
  package static func assumed(after recording: SessionRecording) -> ReleaseSettings {
    let plays = recording.totals.byTitle.map(Double.init)
    let total = max(1, plays.reduce(0, +))
    // A rank is drawn in proportion to its plays, so this is the mean share of the plays that a release takes.
    let share = max(1, plays.reduce(0) { $0 + $1 * $1 }) / (total * total)
    var releases = ReleaseSettings()
    releases.perDay = min(2_000, 0.035 / share)
    releases.boost = 0
    releases.announced = 0
    return releases
  }
}
