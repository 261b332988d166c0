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

extension Scenario {
  /// A played live event begins no later than this after a failure or a premiere that overlaps it.
  private static var longestLead: SimDuration { .seconds(6 * 3_600) }

  /// Whether a live event is played for the bill if it overflows or fills a link.
  package var playsLiveEvents: Bool {
    kind == .platform && !isCutShort && !needsOnlyDemand && events.contains { $0.kind == .live }
  }

  /// The same platform with only those events that recur at an interval, as a cache run up to their end.
  package func occurrence(every: Int64) -> Scenario {
    var alone = self
    alone.failures = []
    alone.removePremieres()
    alone.live.removeAll { $0.isEvent && $0.every != every }
    alone.eventDay = events.map(day(of:)).min()
    let end = alone.events.reduce(SimTime.zero) { max($0, alone.span(of: $1).upperBound) }
    return alone.cacheRun(measuring: end.sinceStart, after: .zero, events: .unmoved(withFailures: false))
  }

  /// A period as a run in fast mode, of which only the traffic to viewers is used; its caches and upstream links are plain.
  ///
  /// - Returns: that run and the time of this one at which it starts; `nil` if its viewers cannot be sampled.
  package func playedRun(of period: Range<SimTime>) -> (run: Scenario, start: SimTime)? {
    let step = SimDuration.seconds(300)
    let overlapping = events.filter { span(of: $0).overlaps(period) }
    let first = overlapping.reduce(period.lowerBound) { min($0, span(of: $1).lowerBound) }
    guard period.lowerBound - first <= Self.longestLead else { return nil }
    let offset = step * max(0, first.nanoseconds / step.nanoseconds - 1)
    var run = self
    let keys = overlapping.map(\.key)
    run.failures = failures.indices.filter { keys.contains("failures[\($0)]") }.map { failures[$0] }
    run.live = live.indices.filter { !live[$0].isEvent || keys.contains("live[\($0)]") }.map { live[$0] }
    run = run.withoutOmissions.withDefaultCaches.starting(earlierBy: .zero - offset)
    run.mode = .fast
    run.eventDay = nil
    run.isCutShort = true
    run.duration = period.upperBound.sinceStart - offset
    run.warmup = .zero
    run.output = OutputSettings()
    run.output.interval = step
    run.output.sessionSample = 0
    run.player.frameSample = 0
    run.viewers.earlier = min(.seconds(3 * 3_600), viewers.recording == nil ? .day : run.recordOffset)
    run.cdn.history = .zero
    run.cdn.prices = PriceSettings()
    let ample: Int64 = 1_000_000_000_000_000
    if originProvider == nil { run.network.originBitsPerSecond = ample }
    run.cdn.regional?.tier.linkBitsPerSecond = ample
    run.cdn.shield?.linkBitsPerSecond = ample
    return run.reasonToPlayEveryone == nil ? (run, .zero + offset) : nil
  }
}
