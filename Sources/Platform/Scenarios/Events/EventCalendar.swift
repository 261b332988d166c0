package import SimEngine
package import TextFormats

/// Turns the time of day and the `day` of an event into simulated time.
///
/// | `day` | A played run | A cache run |
/// |---|---|---|
/// | omitted | the first such time of day | the last one that lets the events end within the run |
/// | a weekday | the first such weekday | the last one that lets the events end within the run |
/// | a number | that day of the record or the run | the same |
package struct EventCalendar: Sendable {
  private let start: SimDuration
  /// The weekday of day 1.
  private let weekday: Weekday
  /// The number of the day on which the run starts; above 1 if it skips days of a record.
  let firstDay: Int
  /// Events without a day, and those with a weekday, begin before these times if they can.
  private var latestDaily: SimDuration
  private var latestWeekly: SimDuration

  /// - Parameter cacheRunDuration: `nil` for a played run.
  package init(start: SimDuration, weekday: Weekday, firstDay: Int, cacheRunDuration: SimDuration?) {
    self.start = start
    self.weekday = weekday
    self.firstDay = firstDay
    latestDaily = cacheRunDuration ?? .zero
    latestWeekly = cacheRunDuration ?? .zero
  }

  /// - Parameter hasRecord: whether it has a table of sessions, which need not be loaded.
  package init(_ scenario: Scenario, hasRecord: Bool) {
    let (duration, isCacheRun) = (scenario.duration, scenario.runsCachesOnly)
    let skipped = hasRecord ? Int((scenario.recordStart + scenario.recordOffset) / .day) : 0
    self.init(
      start: scenario.start, weekday: scenario.weekday, firstDay: 1 + skipped,
      cacheRunDuration: isCacheRun ? duration : nil)
    guard isCacheRun else { return }
    let events = scenario.eventsWithLengths
    latestDaily = events.filter { $0.day == nil }.reduce(duration) { latest, event in
      let excess = moment(event.timeOfDay).sinceStart + event.length - duration
      return excess > .zero ? min(latest, duration - .day * Int64((excess / .day).rounded(.up))) : latest
    }
    let weekly = events.filter { $0.day != nil && !$0.hasNumberedDay }
    for daysEarlier in 0..<Int64(15) {
      latestWeekly = duration - .day * daysEarlier
      if weekly.allSatisfy({ moment($0.timeOfDay, on: $0.day).sinceStart + $0.measuredLength <= duration }) { return }
    }
    latestWeekly = .zero
  }

  /// - Parameter clock: the time since midnight of that day; a time zone can move it beyond the day.
  package func moment(_ clock: SimDuration, on day: NumberOrName? = nil) -> SimTime {
    func last(_ time: SimDuration, every step: SimDuration, before limit: SimDuration) -> SimTime {
      let first = time.remainder(of: step)
      return .zero + first + step * (max(0, (limit - first).nanoseconds - 1) / step.nanoseconds)
    }
    switch day {
    case nil:
      return last(clock - start, every: .day, before: latestDaily)
    case .name(let name)?:
      let days = (Weekday(rawValue: name) ?? weekday).number - weekday.number - (firstDay - 1)
      return last(.day * Int64(days) + clock - start, every: .week, before: latestWeekly)
    case .number(let number)?:
      return .zero + .day * Int64(number - firstDay) + clock - start
    }
  }

  /// The numbered day of a time since the start of the run, and its time of day as `21:05:00`.
  package func dayAndTime(atSeconds elapsed: Double) -> (day: Int, time: String) {
    let (days, seconds) = Int(start.seconds + elapsed + 1e-6).quotientAndRemainder(dividingBy: 86_400)
    let parts = [seconds / 3_600, seconds / 60 % 60, seconds % 60]
    return (firstDay + days, parts.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":"))
  }

  package func weekday(at time: SimTime) -> Weekday {
    weekday.adding(days: dayAndTime(atSeconds: time.seconds).day - 1)
  }

  package func timeOfDay(at time: SimTime) -> SimDuration { (start + time.sinceStart).remainder(of: .day) }

  /// The day that contains a time, and the two hours on each side of that time.
  package func day(around time: SimTime) -> Range<SimTime> {
    let (midnight, margin) = (time - timeOfDay(at: time), SimDuration.seconds(7_200))
    return min(midnight, time - margin)..<max(midnight + .day, time + margin)
  }

  /// The numbered day on which a clock time comes at a simulated time.
  package func day(of clock: SimDuration, at time: SimTime) -> NumberOrName {
    .number(firstDay + Int(((time.sinceStart + start - clock) / .day).rounded()))
  }
}

extension SimDuration {
  package static var week: SimDuration { .day * 7 }

  /// From zero up to the step, also for a negative duration.
  package func remainder(of step: SimDuration) -> SimDuration {
    .nanoseconds((nanoseconds % step.nanoseconds + step.nanoseconds) % step.nanoseconds)
  }
}

extension SettingsTable {
  /// The key `day` of an event.
  func eventDay(_ path: SettingsPath<Group, NumberOrName?>) -> SettingsTable {
    value(
      "day", path, .optional(.numberOrName(1...3_660), initial: .number(1)),
      "Day on which it begins: a weekday such as \"saturday\", or the number of a day of the table of sessions or else of "
        + "the run, from 1. If omitted, it is on the first day of a run with simulated players and the last day of "
        + "a cache-only run.")
  }
}

extension Scenario {
  package var calendar: EventCalendar { EventCalendar(self, hasRecord: viewers.recording != nil) }

  /// The simulated time of something that has a time of day, and no day.
  package func moment(_ clock: SimDuration) -> SimTime { calendar.moment(clock) }

  /// The simulated time at which a failure begins.
  package func moment(of failure: FailureSpan) -> SimTime { calendar.moment(failure.at, on: failure.day) }

  /// The simulated time of a premiere that is stated in a time zone so many hours ahead.
  package func moment(of premiere: PremiereSettings, inTimeZone hours: Double = 0) -> SimTime {
    calendar.moment(premiere.at - .seconds(hours * 3_600), on: premiere.day)
  }

  /// The simulated time of a time of day that belongs to a channel, such as its start or half-time.
  package func moment(_ clock: SimDuration, of channel: LiveChannelSettings) -> SimTime {
    guard channel.day != nil else { return moment(clock) }
    let begins = channel.start.map { SimDuration(nanoseconds: $0) } ?? start
    return calendar.moment(begins, on: channel.day) + (clock - begins).remainder(of: .day)
  }

  /// The simulated time of a time of day that is within twelve hours of the premiere.
  package func momentNearPremiere(_ clock: SimDuration) -> SimTime {
    guard let premiere = viewers.premiere, premiere.day != nil else { return moment(clock) }
    return moment(of: premiere) + (clock - premiere.at + .day / 2).remainder(of: .day) - .day / 2
  }

  /// Reports the keys `day` that name no day that can be simulated.
  func contradictionsOfDays(_ object: (String, String, String?) -> Void) {
    var stated: [(key: String, day: NumberOrName?, clock: SimDuration)] = []
    for (number, failure) in failures.enumerated() {
      stated.append(("failures[\(number)]", failure.kind.span.day, failure.kind.span.at))
    }
    stated += actions.enumerated().map { ("actions[\($0)]", $1.day, $1.at) }
    stated += premieres.map { ($0.key, $0.settings.day, $0.settings.at - .seconds($0.timeZone * 3_600)) }
    for (number, channel) in live.enumerated() where channel.day != nil {
      guard channel.isEvent, let begins = channel.start else {
        object("live[\(number)].day", "only an event with a 'start' and a 'length' has a day", nil)
        continue
      }
      stated.append(("live[\(number)]", channel.day, .nanoseconds(begins)))
    }
    let names = Weekday.allCases.map(\.rawValue)
    // A table of sessions is not loaded yet, so its days cannot be resolved here.
    let hasTable = !viewers.sessions.isEmpty || !viewers.like.isEmpty
    let skipped = hasTable ? Int((recordStart + recordOffset) / .day) : 0
    let calendar = EventCalendar(start: start, weekday: weekday, firstDay: 1 + skipped, cacheRunDuration: nil)
    for case (let key, let day?, let clock) in stated {
      let time = calendar.moment(clock, on: day)
      if case .name(let name) = day, !names.contains(name) {
        let suggestion = NameSuggestion.phrase(for: name, in: names) ?? "\"saturday\", or a number without quotes"
        object("\(key).day", "'\(name)' is no weekday", suggestion)
      } else if time < .zero, !(hasTable && key.hasPrefix("live")) {
        object("\(key).day", "is before the start of the run", "a later day, or a weekday")
      } else if time >= .zero + Self.longestRun {
        object("\(key).day", "is more than a year after the start of the run", nil)
      }
    }
  }
}
