package import SimEngine

/// A short run that stands for one period of a longer one.
package struct EventRun: Sendable {
  package var scenario: Scenario
  /// The time of the longer run at which it starts.
  package let start: SimTime

  package init(scenario: Scenario, start: SimTime) {
    self.scenario = scenario
    self.start = start
  }
}

extension Scenario {
  /// A played live event begins no later than this after a failure or a premiere that overlaps it.
  package static var longestLead: SimDuration { .seconds(6 * 3_600) }
  /// Viewers sit out an outage that is shorter than a typical buffer.
  package static var bufferedOutage: SimDuration { .seconds(20) }
  private static var step: SimDuration { .seconds(300) }

  /// The viewers of one live event and nobody else, as a cache run.
  package func audienceRun(of occurrence: Occurrence) -> EventRun {
    var alone = self
    alone.viewers.removeRecording()
    var run = alone.eventRun(
      of: occurrence.span.lowerBound..<occurrence.span.upperBound + Self.step, with: [occurrence])
    run.scenario = run.scenario.withoutOmissions.withDefaultCaches.withoutPrices
    run.scenario.mode = .caches
    run.scenario.live.removeAll { !$0.isEvent }
    run.scenario.viewers.memberships = 0
    run.scenario.viewers.earlier = .zero
    run.scenario.ingest = nil
    run.scenario.setPrefill(.empty)
    run.scenario.cdn.chosenSampleRate = 997
    return run
  }

  /// A period as an ordinary run in fast mode, for `what-if`; its caches are as old as in this run.
  ///
  /// - Parameter occurrences: those that it has, at most one of each event; a failure may lack its beginning.
  package func playedRun(of period: Range<SimTime>, with occurrences: [Occurrence]) -> EventRun {
    var played = eventRun(of: period, with: occurrences)
    var run = played.scenario
    run.cdn.history = min(Self.longestRun, cdn.history + min(played.start.sinceStart, duration))
    run.output = output
    run.output.interval = OutputSettings().interval
    run.failures.removeAll { $0.kind is WorkersFailure }
    (run.ingest, run.today) = (nil, nil)
    let hasScript = occurrences.contains { $0.event.isClusterScript && $0.span.lowerBound >= played.start }
    let script = (cluster?.events ?? []).filter { hasScript && $0.moment(after: run.start) < .zero + run.duration }
    run.cluster?.events = script
    for (number, channel) in run.live.enumerated() where !channel.isEvent && channel.audience.days?.skipped ?? 0 != 0 {
      // No key selects a later week of a table, so the run states the part of the curve that it has.
      let knots = (AudienceCurve(of: channel, in: run)?.knots ?? []).filter { $0.viewers > 0 || $0.timeS > 0 }
      let points = knots.map { AudiencePoint(at: run.calendar.timeOfDay(at: .seconds($0.timeS)), viewers: $0.viewers) }
      run.live[number].audience.size = AudienceSize()
      run.live[number].audience.table = ""
      run.live[number].audience.curve =
        points.prefix(1).map { AudiencePoint(at: run.start, viewers: $0.viewers) } + points
    }
    played.scenario = run
    return played
  }

  /// A period in fast mode for the bill; no price changes it, so designs share it.
  ///
  /// - Parameter keepsCaches: whether it has the scenario's caches and upstream links. Otherwise more designs share it:
  ///   it has default caches, which are prefilled, and ample upstream links, because such caches load them differently.
  /// - Returns: `nil` if its viewers cannot be played.
  package func runForBill(of period: Range<SimTime>, with occurrences: [Occurrence], keepsCaches: Bool) -> EventRun? {
    guard occurrences.allSatisfy({ period.lowerBound - $0.span.lowerBound <= Self.longestLead }) else { return nil }
    var played = eventRun(of: period, with: occurrences)
    var run = played.scenario.withoutOmissions
    if keepsCaches, viewers.recording == nil {
      run.cdn.history = min(cdn.history + warmup, .week)
    } else {
      run.setPrefill(.popular)
    }
    if !keepsCaches {
      run = run.withAmpleUpstreamLinks.withDefaultCaches
      run.cdn.edge.live.coalescing = LiveEdgeSettings().coalescing
    }
    run = run.withoutPrices
    run.today = nil
    if viewers.recording == nil, liveCycleDays == 1 { run.weekday = run.firstEqualWeekday }
    played.scenario = run
    return run.objectionToPlugins == nil ? played : nil
  }

  private static let ampleBitsPerSecond: Int64 = 1_000_000_000_000_000

  private var withAmpleUpstreamLinks: Scenario {
    var run = self
    if originProvider == nil { run.network.originBitsPerSecond = Self.ampleBitsPerSecond }
    run.network.backhaulBitsPerSecond = nil
    for site in cdn.edge.listed.indices { run.cdn.edge.listed[site].backhaulBitsPerSecond = nil }
    run.cdn.regional?.tier.linkBitsPerSecond = Self.ampleBitsPerSecond
    run.cdn.shield?.linkBitsPerSecond = Self.ampleBitsPerSecond
    return run
  }

  /// The same platform, on which neither the links of the sites nor those above them fill.
  package var withAmpleLinks: Scenario {
    var run = withAmpleUpstreamLinks
    run.network.edgeBitsPerSecond = Self.ampleBitsPerSecond
    run.network.sharedLinks = []
    for site in cdn.edge.listed.indices { run.cdn.edge.listed[site].linkBitsPerSecond = nil }
    return run
  }

  package mutating func setPrefill(_ prefill: CacheSettings.Prefill) {
    cdn.changeCaches { $1.prefill = prefill }
  }

  /// A run in fast mode with only some events, from shortly before the period or the first of them.
  private func eventRun(of period: Range<SimTime>, with occurrences: [Occurrence]) -> EventRun {
    let first = occurrences.reduce(period.lowerBound) { min($0, $1.span.lowerBound) }
    // An occurrence before the start has the traffic of a later week.
    let weeks = first < .zero ? first.sinceStart.remainder(of: .week) - first.sinceStart : .zero
    let offset = Self.step * max(0, (first + weeks).nanoseconds / Self.step.nanoseconds - 1)
    let start = SimTime.zero + offset - weeks
    var run = starting(earlierBy: .zero - offset)
    run.mode = .fast
    for occurrence in occurrences where !occurrence.event.isClusterScript {
      run.place(occurrence.later(by: .zero - start.sinceStart))
    }
    func has(_ kind: ScenarioEvent.Kind, _ number: Int?) -> Bool {
      occurrences.contains { $0.event.kind == kind && $0.event.number == number }
    }
    run.failures = failures.indices.filter { has(.failure, $0) }.map { run.failures[$0] }
    let keptActions = actions.indices.filter { has(.action, $0) }
    run.actions = keptActions.map { run.actions[$0] }
    for number in live.indices {
      run.live[number].every = nil
      if live[number].isEvent, !has(.live, number) { run.live[number].audience.viewers = 0 }
    }
    if !has(.premiere, nil) { run.viewers.premiere = nil }
    for region in regions.indices where !has(.premiere, region) { run.regions[region].premiere = nil }
    run = run.withChannelsOnAir
    run.viewers.earlier = min(.seconds(3 * 3_600), viewers.recording == nil ? .day : run.recordOffset)
    run.duration = period.upperBound - start
    run.warmup = .zero
    run.output = OutputSettings()
    run.output.interval = Self.step
    run.output.sessionSample = 0
    run.player.frameSample = 0
    run.cdn.history = .zero
    for (position, number) in keptActions.enumerated() where actions[number].lengthNs == nil {
      var open = run.actions[position]
      open.lengthNs = nil
      // The end of the cluster's script depends on the caller, which may leave it out.
      let endsAlike = run.span(of: open) == run.span(of: run.actions[position]) && run.clusterScript.isEmpty
      if endsAlike { run.actions[position] = open }
    }
    return EventRun(scenario: run, start: start)
  }

  /// The first weekday on which this short run has the same demand, so that equal weekdays give equal scenarios.
  private var firstEqualWeekday: Weekday {
    let zones = [0] + regions.map { $0.timeZone * 3_600 }
    // Arrival rates are interpolated between full hours.
    let from = (start - viewers.earlier).seconds + (zones.min() ?? 0) - 3_600
    let to = (start + duration).seconds + (zones.max() ?? 0) + 3_600
    let days = Int((from / 86_400).rounded(.down))...Int(to / 86_400)
    func levels(_ first: Weekday) -> [Double] { days.map { viewers.weekly[first.adding(days: $0).number] } }
    return Weekday.allCases.first { levels($0) == levels(weekday) } ?? weekday
  }
}
