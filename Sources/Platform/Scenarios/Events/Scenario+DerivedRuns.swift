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
  static var longestRun: SimDuration { .day * 365 }

  /// The same platform as a cache run of another period.
  ///
  /// The month, `--days`, `--shadow`, `headroom` and `--growth` all derive their runs here.
  package func cacheRun(measuring length: SimDuration, after warmup: SimDuration, events choice: EventChoice)
    -> Scenario
  {
    var run = self
    run.mode = .caches
    run.warmup = warmup
    run.duration = warmup + length
    // It begins with the viewers of a running service.
    if run.duration != duration || choice != .unmoved(withFailures: true), viewers.recording == nil {
      run.viewers.earlier = max(viewers.earlier, .seconds(3 * 3_600))
    }
    switch choice {
    case .none:
      run = run.withoutEvents
    case .unmoved(let withFailures):
      if !withFailures { run.removeTrouble() }
      run.keepTimesOfEvents(in: self)
    case .measured(let withFailures):
      if !withFailures { run.removeTrouble() }
      run = run.measuringEvents(of: self)
    }
    return run
  }

  /// The same run without failures, actions, premieres and live events.
  package var withoutEvents: Scenario {
    var run = self
    run.removeTrouble()
    run.live.removeAll(where: \.isEvent)
    run.removePremieres()
    return run
  }

  /// The same run, in which nothing fails, nobody acts, and the other events keep their times.
  package var withoutFailures: Scenario {
    var run = self
    run.removeTrouble()
    run.keepTimesOfEvents(in: self)
    return run
  }

  /// The same period and events as a cache run.
  package var asCacheRun: Scenario {
    runsCachesOnly ? self : cacheRun(measuring: duration - warmup, after: warmup, events: .unmoved(withFailures: true))
  }

  /// The events that could lie wholly in the measured period, and do not.
  ///
  /// A failure of more than a week need not, and an event on a numbered day cannot be moved there.
  package var partlyMeasuredEvents: [ScenarioEvent] {
    occurrences.filter {
      $0.event.measuredLength == $0.event.length && !$0.event.hasNumberedDay
        && ($0.span.lowerBound < .zero + warmup || $0.span.upperBound > .zero + duration)
    }.map(\.event)
  }

  /// Whether the demand depends on the day of the week.
  package var hasUnlikeWeekdays: Bool { Set(viewers.weekly).count > 1 }

  /// The same run, in which no event moves if another is added or removed.
  package var withNumberedDays: Scenario {
    var run = self
    run.numberDays(of: occurrences, in: self)
    return run
  }

  /// Gives all events numbered days, if any would come at another time than in the original.
  private mutating func keepTimesOfEvents(in original: Scenario) {
    let kept = original.occurrences.filter { hasTrouble || $0.event.kind.isCrowd }
    let starts = failures.indices.map { original.moment(of: original.failures[$0].kind.span) }
    guard kept.map(\.span) != occurrences.map(\.span) || starts != failures.map({ moment(of: $0.kind.span) }) else {
      return
    }
    numberDays(of: kept, in: original)
  }

  /// Places some occurrences, and all failures, where the original has them.
  private mutating func numberDays(of occurrences: [Occurrence], in original: Scenario) {
    for occurrence in occurrences { place(occurrence) }
    for number in failures.indices {
      let span = original.failures[number].kind.span
      let day = calendar.day(of: span.at, at: original.moment(of: span))
      failures[number].kind.span.day = day
    }
  }

  private func measuringEvents(of original: Scenario) -> Scenario {
    var longer = self
    let slack = SimDuration.day * (hasDatedEvents ? 16 : 2)
    let limit = min(Self.longestRun, events.reduce(duration) { max($0, duration + $1.measuredLength + slack) })
    while longer.duration <= limit {
      let aligned = longer.keepingWeekdayOfEvents(in: original)
      if aligned.partlyMeasuredEvents.isEmpty { return aligned }
      longer.duration += .day
    }
    // A long failure keeps all events near the start, so the warm-up has to end before them.
    let spans = partlyMeasuredEvents.map(span(of:))
    longer.duration = duration
    longer.warmup = spans.reduce(warmup) { min($0, $1.lowerBound.sinceStart) }
    while longer.duration + .day <= Self.longestRun, spans.contains(where: { $0.upperBound > .zero + longer.duration })
    {
      longer.duration += .day
    }
    return longer.keepingWeekdayOfEvents(in: original)
  }

  /// The same run, in which the events without a day fall on the weekday that they have in the original.
  private func keepingWeekdayOfEvents(in original: Scenario) -> Scenario {
    let undated = events.filter { $0.day == nil }
    guard let first = undated.min(by: { sinceStart($0.timeOfDay) < sinceStart($1.timeOfDay) }) else { return self }
    let later = (original.span(of: first).lowerBound - span(of: first).lowerBound).remainder(of: .week)
    let record = RecordedPeriod(self)
    let dependsOnWeekday = hasUnlikeWeekdays || liveCycleDays > 1 || hasDatedEvents
    var run = self
    if record == nil, !events.contains(where: \.hasNumberedDay) {
      run.weekday = weekday.adding(days: Int(later / .day))
    } else if dependsOnWeekday || record?.lengthS ?? 0 >= 7 * 86_400, duration + later <= Self.longestRun {
      // Numbered days cannot be chosen, so the run goes on to the right one.
      run.duration += later
    }
    return run
  }
}
