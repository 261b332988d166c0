package import SimEngine

/// What a run is made for, where that changes how much of the month is simulated beside it.
package struct RunPurpose: Sendable, Equatable {
  /// `--until` has shortened it, so its month is a rough estimate from what has been simulated.
  package var isCutShort = false
  /// Only its demand on ample links is used, so nothing is played for its bill.
  package var needsOnlyDemand = false
  /// It is the cache run that stands for a played run in `compare --shadow`.
  package var isShadow = false
  /// It tests a shortcut, which therefore stays even where a more exact way fits the budget of work.
  package var forcesShortcuts = false
  /// Its load.csv has a whole week of everything that can fail, and not only the busiest day.
  package var listsWeek = false
  /// It has subsamples.csv even if every viewer is played, so that one run gives paired intervals.
  package var needsSubsamples = false
  /// The period that was asked for, if events have extended or moved it; it has the ordinary days of the bill.
  package var requestedPeriod: RunPeriod?
  /// The numbers of the live events that its study plays anyway, so that the bill can use that run.
  package var sharedEvents: [Int] = []

  package init(isCutShort: Bool = false, needsOnlyDemand: Bool = false) {
    self.isCutShort = isCutShort
    self.needsOnlyDemand = needsOnlyDemand
  }
}

/// The days that a run covers.
package struct RunPeriod: Sendable, Equatable {
  package var duration: SimDuration
  package var warmup: SimDuration
  package var weekday: Weekday
}

extension Scenario {
  package var period: RunPeriod {
    get { RunPeriod(duration: duration, warmup: warmup, weekday: weekday) }
    set {
      duration = newValue.duration
      warmup = newValue.warmup
      weekday = newValue.weekday
    }
  }
}
