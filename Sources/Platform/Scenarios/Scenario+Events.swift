package import SimEngine

// Events happen once: failures, premieres, and live channels that have a length. A scenario gives their times of day.

extension LiveChannelSettings {
  /// Whether it is broadcast once; a channel without a length is on air all month.
  package var isEvent: Bool { length != nil }
}

extension Scenario {
  /// The longest part of a failure that is billed if the run does not contain it.
  package static var longestBilledFailure: SimDuration { .day * 7 }

  package var hasLiveViewers: Bool { live.contains { $0.audience.viewers > 0 } }
  package var hasContinuousChannel: Bool { live.contains { $0.audience.viewers > 0 && !$0.isEvent } }

  /// The simulated time at which a time of day first comes.
  ///
  /// In a cache run it is the last such time that lets all events end within the run.
  package func moment(_ clock: SimDuration) -> SimTime {
    guard runsCachesOnly, !hasEventsOnFirstDay else { return .zero + sinceStart(clock) }
    var latest = duration
    for event in events {
      let excess = lastTime(event.at, before: duration).sinceStart + event.length - duration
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

  /// The events that change the traffic: their time of day, and how long their viewers or their effect may last.
  private var events: [(at: SimDuration, length: SimDuration, isFailure: Bool)] {
    let leftOut = failuresLeftOut
    var events: [(at: SimDuration, length: SimDuration, isFailure: Bool)] = []
    for (number, failure) in failures.enumerated() where failure.kind.changesDelivery && !leftOut.contains(number) {
      events.append((failure.kind.span.at, failure.kind.span.duration + failure.kind.loss.ramp, true))
    }
    for case let premiere? in [viewers.premiere] + regions.map(\.premiere) where premiere.sessions > 0 {
      events.append((premiere.at, premiere.rise + premiere.fall + premiere.length, false))
    }
    for channel in live where channel.audience.viewers > 0 {
      guard let length = channel.length else { continue }
      events.append((channel.start.map { .nanoseconds($0) } ?? start, .nanoseconds(length) + channel.latency, false))
    }
    return events
  }

  /// The end of the last event that begins in the run, as far as it is billed; the end of the run if that is later.
  package var endOfEvents: SimTime {
    let end = SimTime.zero + duration
    return events.reduce(end) { last, event in
      let begins = moment(event.at)
      let length = event.isFailure ? min(event.length, Self.longestBilledFailure) : event.length
      return begins < end ? max(last, begins + length) : last
    }
  }

  /// Whether a failure lasts longer than both the run and what is billed beyond it.
  package var hasUnbilledFailureTime: Bool {
    events.contains { $0.isFailure && moment($0.at) < .zero + duration && moment($0.at) + $0.length > endOfEvents }
  }
}

extension FailureKind {
  /// Whether it concerns the caches or the links, which are all that a cache run has.
  fileprivate var changesDelivery: Bool {
    self is any OutageKind || self is EdgeLinkFailure || self is EdgeCacheFailure || self is ProviderFailure
      || self is OriginFailure || self is OriginLinkFailure
  }
}
