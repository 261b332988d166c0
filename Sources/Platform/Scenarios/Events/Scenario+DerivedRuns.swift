package import SimEngine

/// What becomes of a scenario's events in a run that is derived from it.
package enum EventChoice: Sendable, Equatable {
  /// Normal days.
  case none
  /// The events stay at the simulated times that they have in the scenario.
  case unmoved(withFailures: Bool)
  /// The events come at the end of the measured period, on their own weekday. The run is extended until they fit.
  case measured(withFailures: Bool)
}

extension Scenario {
  private static var longestRun: SimDuration { .day * 365 }

  /// The same platform as a cache run of another period.
  ///
  /// The billed days, `--days`, `--shadow`, `headroom` and `--growth` all derive their runs here.
  package func cacheRun(measuring length: SimDuration, after warmup: SimDuration, events choice: EventChoice)
    -> Scenario
  {
    var run = self
    run.mode = .caches
    run.warmup = warmup
    run.duration = warmup + length
    run.eventDay = nil
    if run.duration != duration || choice != .unmoved(withFailures: true) {
      run.isCutShort = false
      // It begins with the viewers of a running service.
      if viewers.recording == nil { run.viewers.earlier = max(viewers.earlier, .seconds(3 * 3_600)) }
    }
    switch choice {
    case .none:
      run.failures = []
      run.live.removeAll(where: \.isEvent)
      run.removePremieres()
    case .unmoved(let withFailures):
      if !withFailures { run.failures = [] }
      run.eventDay = run.events.map(day(of:)).min() ?? 0
    case .measured(let withFailures):
      if !withFailures { run.failures = [] }
      run.extendToMeasureEvents()
      run.keepWeekdayOfEvents(in: self)
    }
    return run
  }

  /// The same period and events as a cache run.
  package var asCacheRun: Scenario {
    runsCachesOnly ? self : cacheRun(measuring: duration - warmup, after: warmup, events: .unmoved(withFailures: true))
  }

  /// The whole days from the start of the run to an event.
  package func day(of event: ScenarioEvent) -> Int64 {
    moment(event.timeOfDay).nanoseconds / SimDuration.day.nanoseconds
  }

  /// The events that do not lie wholly in the measured period; a failure of more than a week need not.
  package var partlyMeasuredEvents: [ScenarioEvent] {
    events.filter { event in
      let span = span(of: event)
      return event.countedLength == event.length
        && (span.lowerBound < .zero + warmup || span.upperBound > .zero + duration)
    }
  }

  /// Whether the demand depends on the day of the week.
  package var hasUnlikeWeekdays: Bool { Set(viewers.weekly).count > 1 }

  private mutating func extendToMeasureEvents() {
    var longer = self
    let limit = min(Self.longestRun, events.reduce(duration) { max($0, duration + $1.countedLength + .day * 2) })
    while longer.duration <= limit {
      guard !longer.partlyMeasuredEvents.isEmpty else { return duration = longer.duration }
      longer.duration += .day
    }
    // A long failure keeps all events near the start, so the warm-up has to end before them.
    let spans = partlyMeasuredEvents.map(span)
    warmup = spans.reduce(warmup) { min($0, $1.lowerBound.sinceStart) }
    while duration + .day <= Self.longestRun, spans.contains(where: { $0.upperBound > .zero + duration }) {
      duration += .day
    }
  }

  private mutating func keepWeekdayOfEvents(in original: Scenario) {
    guard let first = events.min(by: { sinceStart($0.timeOfDay) < sinceStart($1.timeOfDay) }) else { return }
    let later = ((original.day(of: first) - day(of: first)) % 7 + 7) % 7
    if let record = RecordedPeriod(self) {
      // The days of a record cannot be chosen, so the run goes on to the right one.
      let differs = hasUnlikeWeekdays || record.lengthS >= 7 * 86_400
      if differs, duration + .day * later <= Self.longestRun { duration += .day * later }
    } else if hasUnlikeWeekdays {
      weekday = weekday.adding(days: Int(later))
    }
  }
}
