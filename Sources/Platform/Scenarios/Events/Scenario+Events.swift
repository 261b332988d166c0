package import SimEngine

/// Something that happens once and changes the traffic: a failure, a premiere, or a live channel that has a length.
package struct ScenarioEvent: Sendable {
  package enum Kind: Sendable {
    case failure, premiere, live
  }

  package let kind: Kind
  /// The key that describes it, such as `live[0]`.
  package let key: String
  /// When it begins, by the clock of the run.
  package let timeOfDay: SimDuration
  /// How long its viewers or its effect may last.
  package let length: SimDuration
  /// When its viewers begin to arrive, if that is later.
  var firstViewers: SimDuration?

  /// The part of its length that counts beyond the end of a run.
  var countedLength: SimDuration { kind == .failure ? min(length, Scenario.longestBilledFailure) : length }
}

extension LiveChannelSettings {
  /// Whether it is broadcast once; a channel without a length is on air all month.
  package var isEvent: Bool { length != nil }
}

extension Scenario {
  /// The longest part of a failure that is billed if the run does not contain it.
  package static var longestBilledFailure: SimDuration { .day * 7 }

  package var hasLiveViewers: Bool { live.contains { $0.audience.viewers > 0 } }
  package var hasContinuousChannel: Bool { live.contains { $0.audience.viewers > 0 && !$0.isEvent } }
  package var hasPremiere: Bool { viewers.premiere != nil || regions.contains { $0.premiere != nil } }

  /// All events: failures, then premieres, then live events.
  package var events: [ScenarioEvent] {
    let leftOut = failuresLeftOut
    var events: [ScenarioEvent] = []
    for (number, failure) in failures.enumerated() where failure.kind.changesDelivery && !leftOut.contains(number) {
      let (span, ramp) = (failure.kind.span, failure.kind.loss.ramp)
      events.append(.init(kind: .failure, key: "failures[\(number)]", timeOfDay: span.at, length: span.duration + ramp))
    }
    let premieres =
      [("viewers", viewers.premiere, 0.0)] + regions.enumerated().map { ("regions[\($0)]", $1.premiere, $1.timeZone) }
    for case (let owner, let premiere?, let timeZone) in premieres where premiere.sessions > 0 {
      events.append(
        .init(
          kind: .premiere, key: "\(owner).premiere", timeOfDay: premiere.timeOfDay(inTimeZone: timeZone),
          length: premiere.rise + premiere.fall + premiere.length))
    }
    for (number, channel) in live.enumerated() where channel.audience.viewers > 0 {
      guard let length = channel.length else { continue }
      events.append(
        .init(
          kind: .live, key: "live[\(number)]", timeOfDay: channel.start.map { .nanoseconds($0) } ?? start,
          length: .nanoseconds(length) + channel.latency,
          firstViewers: channel.audience.curve.isEmpty ? channel.audience.at.map { .nanoseconds($0) } : nil))
    }
    return events
  }

  /// The simulated time of an event.
  package func span(of event: ScenarioEvent) -> Range<SimTime> {
    let begins = moment(event.timeOfDay)
    return begins..<begins + event.length
  }

  /// The simulated time at which a time of day first comes.
  ///
  /// In a cache run it is the last such time that lets all events end within the run, unless `eventDay` is set.
  package func moment(_ clock: SimDuration) -> SimTime {
    guard runsCachesOnly, eventDay == nil else { return .zero + sinceStart(clock) + .day * (eventDay ?? 0) }
    var latest = duration
    for event in events {
      let excess = lastTime(event.timeOfDay, before: duration).sinceStart + event.length - duration
      if excess > .zero { latest = min(latest, duration - .day * Int64((excess / .day).rounded(.up))) }
    }
    return lastTime(clock, before: latest)
  }

  /// The first time, if there is none before the limit.
  private func lastTime(_ clock: SimDuration, before limit: SimDuration) -> SimTime {
    let first = sinceStart(clock)
    return .zero + first + .day * (max(0, (limit - first).nanoseconds - 1) / SimDuration.day.nanoseconds)
  }

  /// Time from the start of the run to the next time that a clock shows `time`.
  func sinceStart(_ time: SimDuration) -> SimDuration { time >= start ? time - start : time + .day - start }

  /// The simulated failures that may affect viewers, each from its start to the end of its recovery ramp.
  ///
  /// Unlike `events`, these include the failures of the back end.
  package var failureSpans: [(number: Int, during: ClosedRange<SimTime>)] {
    let leftOut = failuresLeftOut
    let noticed = failures.indices.filter { publishesIntoCatalog || !(failures[$0].kind is WorkersFailure) }
    return noticed.filter { !leftOut.contains($0) }.map { number in
      let (kind, begins) = (failures[number].kind, moment(failures[number].kind.span.at))
      return (number, begins...begins + kind.span.duration + kind.loss.ramp)
    }
  }

  /// The time up to which the traffic is normal; the end of the run if nothing happens.
  package var firstEvent: SimTime {
    let starts = failureSpans.map(\.during.lowerBound) + events.map { moment($0.firstViewers ?? $0.timeOfDay) }
    return starts.reduce(.zero + duration, min)
  }

  /// The end of the last event that begins in the run, as far as it counts; the end of the run if that is later.
  package var endOfEvents: SimTime {
    let end = SimTime.zero + duration
    return events.reduce(end) { last, event in
      let begins = moment(event.timeOfDay)
      return begins < end ? max(last, begins + event.countedLength) : last
    }
  }

  /// Whether a failure lasts longer than both the run and what is billed beyond it.
  package var hasUnbilledFailureTime: Bool {
    let counted = endOfEvents
    return events.map(span).contains { $0.lowerBound < .zero + duration && $0.upperBound > counted }
  }

  package mutating func removePremieres() {
    viewers.premiere = nil
    for region in regions.indices { regions[region].premiere = nil }
  }
}

extension PremiereSettings {
  /// Its time by the clock of the run, if it is given in a time zone that is so many hours ahead.
  package func timeOfDay(inTimeZone hours: Double) -> SimDuration {
    let clock = at - .seconds(hours * 3_600)
    return clock < .zero ? clock + .day : clock >= .day ? clock - .day : clock
  }
}

extension FailureKind {
  /// Whether it concerns the caches or the links, which are all that a cache run has.
  fileprivate var changesDelivery: Bool {
    self is any OutageKind || self is EdgeLinkFailure || self is EdgeCacheFailure || self is ProviderFailure
      || self is OriginFailure || self is OriginLinkFailure
  }
}
