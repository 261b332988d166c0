package import SimEngine
package import TextFormats

/// Something that changes the traffic for a while: a failure, an action, a premiere, or a live channel with a length.
package struct ScenarioEvent: Sendable {
  package enum Kind: Sendable {
    case failure, action, premiere, live

    /// Whether it brings viewers.
    package var isCrowd: Bool { self == .premiere || self == .live }
  }

  package let kind: Kind
  /// Its index in `failures`, `actions`, `regions` or `live`; `nil` for `viewers.premiere`.
  package let number: Int?
  /// The key that describes it, such as `live[0]`.
  package let key: String
  /// When it begins, by the clock of the run.
  package let timeOfDay: SimDuration
  package let day: NumberOrName?
  /// How long its viewers or its effect may last.
  package let length: SimDuration
  /// The time between its occurrences; `nil` if it happens once.
  package var every: SimDuration?
  /// The time from its start until its viewers begin to arrive.
  package var viewersAfter = SimDuration.zero

  /// The part of its length that a run is extended or arranged to measure.
  var measuredLength: SimDuration { kind.isCrowd ? length : min(length, .week) }
  var hasNumberedDay: Bool { if case .number? = day { true } else { false } }

  /// Whether it stands for all of `cluster.events`.
  package var isClusterScript: Bool { kind == .failure && number == nil }

  package func isSame(as other: ScenarioEvent) -> Bool { kind == other.kind && number == other.number }
}

/// An event at one simulated time.
package struct Occurrence: Sendable {
  package let event: ScenarioEvent
  package var span: Range<SimTime>

  package func later(by time: SimDuration) -> Occurrence {
    Occurrence(event: event, span: span.lowerBound + time..<span.upperBound + time)
  }
}

extension LiveChannelSettings {
  /// Whether it is broadcast once; a channel without a length is on air all month.
  package var isEvent: Bool { length != nil }
}

extension Scenario {
  /// The time that a bill covers.
  package static var billedTime: SimDuration { .day * 30 }
  /// The bill has the effect of a failure for this long after its end.
  package static var refillTime: SimDuration { .day }

  package var hasLiveViewers: Bool { live.contains { $0.audience.viewers > 0 } }
  package var hasContinuousChannel: Bool { live.contains { $0.audience.viewers > 0 && !$0.isEvent } }
  package var hasLiveEvent: Bool { live.contains { $0.audience.viewers > 0 && $0.isEvent } }
  package var hasPremiere: Bool { viewers.premiere != nil || regions.contains { $0.premiere != nil } }
  /// Whether any event has the key `day`.
  package var hasDatedEvents: Bool { events.contains { $0.day != nil } }

  /// The premiere of the platform, and those of the regions.
  var premieres: [(key: String, region: Int?, settings: PremiereSettings, timeZone: Double)] {
    var all: [(key: String, region: Int?, settings: PremiereSettings, timeZone: Double)] = []
    if let premiere = viewers.premiere { all.append(("viewers.premiere", nil, premiere, 0)) }
    for (number, region) in regions.enumerated() {
      if let premiere = region.premiere {
        all.append(("regions[\(number)].premiere", number, premiere, region.timeZone))
      }
    }
    return all
  }

  /// All events: failures, actions, premieres, and then live events.
  package var events: [ScenarioEvent] {
    events { action in
      let span = span(of: action)
      return span.upperBound - span.lowerBound
    }
  }

  /// The events that the calendar arranges; an action without a length ends with a failure, and so moves nothing.
  var eventsWithLengths: [ScenarioEvent] { events { $0.lengthNs.map { .nanoseconds($0) } } }

  /// - Parameter length: that of an action, or `nil` to leave it out.
  private func events(actingFor length: (Action) -> SimDuration?) -> [ScenarioEvent] {
    var events = failureEvents { $0.changesDelivery }
    for (number, action) in actions.enumerated() where !action.isLeftOut(of: self) {
      guard let length = length(action) else { continue }
      events.append(
        ScenarioEvent(
          kind: .action, number: number, key: "actions[\(number)]", timeOfDay: action.at, day: action.day,
          length: length))
    }
    for (key, region, premiere, timeZone) in premieres where premiere.sessions > 0 {
      events.append(
        ScenarioEvent(
          kind: .premiere, number: region, key: key, timeOfDay: premiere.at - .seconds(timeZone * 3_600),
          day: premiere.day, length: premiere.rise + premiere.fall + premiere.length))
    }
    for (number, channel) in live.enumerated() where channel.audience.viewers > 0 {
      guard let length = channel.length else { continue }
      var event = ScenarioEvent(
        kind: .live, number: number, key: "live[\(number)]", timeOfDay: channel.start.map { .nanoseconds($0) } ?? start,
        day: channel.day, length: .nanoseconds(length) + channel.latency, every: channel.every.map { .nanoseconds($0) })
      if !channel.audience.hasCurve, let at = channel.audience.at {
        event.viewersAfter = (.nanoseconds(at) - event.timeOfDay).remainder(of: .day)
      }
      events.append(event)
    }
    return events
  }

  private func failureEvents(where isIncluded: (any FailureKind) -> Bool) -> [ScenarioEvent] {
    let leftOut = failuresLeftOut
    return failures.enumerated().filter { isIncluded($1.kind) && !leftOut.contains($0) }.map { number, failure in
      ScenarioEvent(
        kind: .failure, number: number, key: "failures[\(number)]", timeOfDay: failure.kind.span.at,
        day: failure.kind.span.day, length: failure.kind.span.duration + failure.kind.loss.ramp)
    }
  }

  /// What only players notice: the failures of encoders and of the back end, and the events of the cluster as one.
  package var playedFailures: [Occurrence] {
    let events = failureEvents { !$0.changesDelivery && !($0 is WorkersFailure) } + clusterScript
    return events.map { Occurrence(event: $0, span: span(of: $0)) }
  }

  /// All of `cluster.events` as one event, if there are any.
  var clusterScript: [ScenarioEvent] {
    let script = (cluster?.events ?? []).map { (from: $0.moment(after: start), length: $0.lasting) }
    guard let first = script.map(\.from).min(), let last = script.map({ $0.from + $0.length }).max() else { return [] }
    return [
      ScenarioEvent(
        kind: .failure, number: nil, key: "cluster.events", timeOfDay: calendar.timeOfDay(at: first), day: nil,
        length: max(.seconds(1), last - first))
    ]
  }

  /// The first occurrence of each event.
  package var occurrences: [Occurrence] { occurrences(on: calendar) }

  package func occurrences(on calendar: EventCalendar) -> [Occurrence] {
    events.map { event in
      let begins = calendar.moment(event.timeOfDay, on: event.day)
      return Occurrence(event: event, span: begins..<begins + event.length)
    }
  }

  /// The simulated time of an event.
  package func span(of event: ScenarioEvent) -> Range<SimTime> {
    let begins = calendar.moment(event.timeOfDay, on: event.day)
    return begins..<begins + event.length
  }

  /// Time from the start of the run to the next time that a clock shows `time`.
  func sinceStart(_ time: SimDuration) -> SimDuration { (time - start).remainder(of: .day) }

  /// The simulated failures that may affect viewers, each from its start to the end of its recovery ramp.
  ///
  /// Unlike `events`, these include the failures of the back end.
  package var failureSpans: [(number: Int, during: ClosedRange<SimTime>)] {
    let leftOut = failuresLeftOut
    let noticed = failures.indices.filter { publishesIntoCatalog || !(failures[$0].kind is WorkersFailure) }
    return noticed.filter { !leftOut.contains($0) }.map { number in
      let (kind, begins) = (failures[number].kind, moment(of: failures[number].kind.span))
      return (number, begins...begins + kind.span.duration + kind.loss.ramp)
    }
  }

  /// The time up to which the traffic is normal; the end of the run if nothing happens.
  package var firstEvent: SimTime {
    let starts = troubleSpans.map(\.lowerBound) + occurrences.map { $0.span.lowerBound + $0.event.viewersAfter }
    return starts.reduce(.zero + duration, min)
  }

  /// The events that the month has: those that begin in the run, and those that have a day of their own.
  private var billedOccurrences: [Occurrence] {
    occurrences.filter { $0.span.lowerBound < .zero + duration || $0.event.day != nil }
  }

  /// The end of the last billed event, as far as a month has it; the end of the run if that is later.
  package var endOfEvents: SimTime {
    billedOccurrences.reduce(.zero + duration) { max($0, $1.span.lowerBound + min($1.event.length, Self.billedTime)) }
  }

  /// The end of the events, and in a cache run that of the refill of the caches that they leave empty.
  ///
  /// Another day would take longer than a played run itself, and a shadow must have the bill of its played run.
  package func endOfBilledTraffic(for purpose: RunPurpose) -> SimTime {
    let end = endOfEvents
    guard runsCachesOnly, !purpose.isShadow else { return end }
    let emptying = failureSpans.filter { number, during in
      (failures[number].kind as? any OutageKind)?.keepsContent == false && during.upperBound <= end
    }
    return emptying.reduce(end) { max($0, $1.during.upperBound + Self.refillTime) }
  }

  package mutating func removePremieres() {
    viewers.premiere = nil
    for region in regions.indices { regions[region].premiere = nil }
  }

  /// Gives an event the numbered day on which it has an occurrence; that of a failure or an action may begin late.
  ///
  /// An action gets a length too, because its failures may not be in place yet.
  mutating func place(_ occurrence: Occurrence) {
    let rest = occurrence.span.upperBound - occurrence.span.lowerBound
    let skipped = occurrence.event.kind.isCrowd ? .zero : max(.zero, occurrence.event.length - rest)
    var timeOfDay = occurrence.event.timeOfDay
    if skipped > .zero { timeOfDay = (timeOfDay + skipped).remainder(of: .day) }
    let day = calendar.day(of: timeOfDay, at: occurrence.span.lowerBound)
    guard let number = occurrence.event.number else {
      viewers.premiere?.day = day
      return
    }
    switch occurrence.event.kind {
    case .failure:
      var span = failures[number].kind.span
      span.at = timeOfDay
      span.day = day
      if skipped > .zero { span.duration = max(.seconds(1), span.duration - skipped) }
      failures[number].kind.span = span
    case .action:
      actions[number].at = timeOfDay
      actions[number].day = day
      actions[number].lengthNs = (skipped > .zero ? max(.seconds(1), rest) : rest).nanoseconds
    case .premiere: regions[number].premiere?.day = day
    case .live:
      live[number].day = day
      live[number].start = occurrence.event.timeOfDay.nanoseconds
    }
  }
}

extension FailureKind {
  /// Whether it concerns the caches or the links, which are all that a cache run has.
  package var changesDelivery: Bool { target.delivers }
}
