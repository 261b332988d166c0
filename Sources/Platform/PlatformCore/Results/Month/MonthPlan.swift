package import Scenarios
package import SimEngine
import TextFormats

/// The periods that make up the 30 days of a bill, and the runs that measure them; it runs nothing.
///
///     Scenario -> EventCalendar -> MonthPlan -> MonthRunner -> MonthAccounts -> bill, limits, headroom, objections
///
/// Ordinary days are those of the scenario without its events.
/// They fill the month, so that each weekday counts 30/7 times. The first occurrence of every event is simulated
/// with all other traffic, and replaces the same hours of its weekday once. A later occurrence of a live event replaces
/// the hours of its own weekday with their ordinary traffic plus its audience.
package struct MonthPlan {
  /// Where the ordinary days come from.
  package enum Days {
    case own(Range<SimTime>)
    /// The same days of the run without its events.
    case eventFree(Range<SimTime>)
    /// The days of the run that was asked for, which events have moved to other weekdays or given another warm-up.
    case requested(Scenario, Range<SimTime>)
    case history
    /// A cache run without events; all of its accounts are used unless a period is given.
    case separate(Scenario, Range<SimTime>?)
    case dailyCurve
  }

  /// A day of the week with some recurring events, and how often the month has it.
  struct Repeat {
    let day: Range<SimTime>
    let weight: Double
    let occurrences: [Occurrence]
  }

  /// How often the month has each weekday.
  static let weeks = 30.0 / 7

  package let days: Days
  /// The cache run of the events that the run does not measure whole.
  package private(set) var eventRun: Scenario?
  package let firstOccurrences: [Occurrence]
  /// The times whose traffic those events change, with the time that caches need to recover.
  let eventTimes: [Range<SimTime>]
  /// Whether live events are played where they come near a limit.
  package let playsEvents: Bool
  /// The recurring events on each of seven successive days, and how often the month has them there.
  private let weekly: [(occurrence: Occurrence, weight: Double, isFirst: Bool)]

  @_optimize(none)
  package init(_ scenario: Scenario, purpose: RunPurpose) {
    let (warmup, duration) = (scenario.warmup, scenario.duration)
    let occurrences = scenario.occurrences
    firstOccurrences = occurrences
    playsEvents = !purpose.isCutShort && !purpose.needsOnlyDemand
    days = Self.days(of: scenario, purpose: purpose)
    var times = scenario.troubleSpans.map { $0.lowerBound..<$0.upperBound + Scenario.refillTime }
    for occurrence in occurrences where occurrence.event.kind.isCrowd {
      let end = occurrence.span.upperBound + (occurrence.event.kind == .live ? TrafficAccounts.interval : .day)
      times.append(min(end, occurrence.span.lowerBound + occurrence.event.viewersAfter)..<end)
    }
    eventTimes = times.map { $0.lowerBound..<min($0.upperBound, $0.lowerBound + Scenario.billedTime) }
    weekly = occurrences.flatMap { first in
      Self.weekdayWeights(every: first.event.every).enumerated().filter { $0.element > 0 }.map { later, weight in
        (occurrence: first.later(by: .day * Int64(later)), weight: weight, isFirst: later == 0)
      }
    }
    guard !purpose.isCutShort else { return }
    if case let end = scenario.endOfBilledTraffic(for: purpose), end.sinceStart > duration {
      // Peaks are five-minute means, so the last period is simulated whole.
      let rest = (end - .nanoseconds(1)).next(TrafficAccounts.interval).sinceStart - duration
      eventRun = scenario.cacheRun(measuring: rest, after: duration, events: .unmoved(withFailures: true))
    } else if !scenario.runsCachesOnly, occurrences.contains(where: { $0.span.lowerBound < .zero + warmup }) {
      eventRun = scenario.asCacheRun
    }
  }

  @_optimize(none)
  private static func days(of scenario: Scenario, purpose: RunPurpose) -> Days {
    var ordinary = scenario.withoutEvents
    if let period = purpose.requestedPeriod, period.duration <= scenario.duration { ordinary.period = period }
    if let days = ordinary.billedDaysOfRun {
      if ordinary.weekday != scenario.weekday || ordinary.warmup != scenario.warmup {
        return .requested(ordinary, days)
      }
      return scenario.hasEventInRun ? .eventFree(days) : .own(days)
    }
    // The history has no live viewers, and forecasters other than the nightly one make no fills in it.
    let refills = scenario.cdn.edge.placesFiles && scenario.cdn.edge.forecasterKind == .periodic
    if scenario.billedDaysOfHistory > 0, !refills, !scenario.hasContinuousChannel { return .history }
    guard !purpose.isCutShort else { return .dailyCurve }
    let run = ordinary.cacheRun(
      measuring: .day * Int64(max(1, ordinary.liveCycleDays)), after: ordinary.warmup, events: .none)
    return .separate(run, ordinary.liveCycleDays > 1 ? run.billedDaysOfRun : nil)
  }

  /// Whether a cache run of this month is also simulated without its events.
  ///
  /// Where the run does not have the ordinary days, that only removes the noise of other viewers, which a large audience does not have.
  package func branches(_ run: Scenario) -> Bool {
    switch days {
    case .own, .eventFree: run.hasEventInRun
    default: playsEvents && run.hasEventInRun && run.sessionsPerDay < 1e6
    }
  }

  /// Takes the time that long events have overdrawn on some weekdays from the others, so that the month keeps its length.
  ///
  /// - Parameter room: how often the month has each period of the week without an event.
  static func balance(_ room: inout [Double]) {
    for time in 0..<TrafficAccounts.periodsPerDay {
      let slots = stride(from: time, to: room.count, by: TrafficAccounts.periodsPerDay)
      let (all, free) = (slots.reduce(0) { $0 + room[$1] }, slots.reduce(0) { $0 + max(0, room[$1]) })
      for slot in slots where free > max(0, all) { room[slot] = max(0, room[slot]) * max(0, all) / free }
    }
  }

  // MARK: - Recurring events

  /// How often the month has an event on the weekday of its first occurrence, and on each of the next six.
  ///
  /// An occurrence keeps its time of day, so it is moved to the nearest whole day.
  package static func weekdayWeights(every: SimDuration?) -> [Double] {
    guard let every else { return [] }
    let times = SimDuration.day * 30 / every
    var weights = [Double](repeating: 0, count: 7)
    if every.remainder(of: .week) == .zero {
      weights[0] = times
    } else if times >= 7 {
      weights = weights.map { _ in times / 7 }
    } else {
      for number in 0..<Int64(times.rounded(.up)) {
        weights[Int((every * number / .day).rounded()) % 7] += min(1, times - Double(number))
      }
    }
    return weights
  }

  private static func isEveryWeek(_ weight: Double) -> Bool { weight > weeks - 1e-9 }

  /// The same occurrence in all weeks in which it overlaps a period.
  private static func copies(of occurrence: Occurrence, in period: Range<SimTime>) -> [Occurrence] {
    let first = Int64(((period.lowerBound - occurrence.span.upperBound) / .week).rounded(.down))
    let last = Int64(((period.upperBound - occurrence.span.lowerBound) / .week).rounded(.up))
    return (first...last).map { occurrence.later(by: .week * $0) }.filter { $0.span.overlaps(period) }
  }

  /// The later occurrences that a period has in every week, and which the first occurrence of another event thus meets.
  ///
  /// - Parameter inAnyWeek: whether to add those that it has only in some weeks.
  func regularOccurrences(in period: Range<SimTime>, inAnyWeek: Bool = false) -> [Occurrence] {
    weekly.filter { inAnyWeek || Self.isEveryWeek($0.weight) }.flatMap { member in
      Self.copies(of: member.occurrence, in: period).filter { !member.isFirst || $0.span != member.occurrence.span }
    }
  }

  /// The days with later occurrences; those of one weekday that have more events come first.
  ///
  /// Events that are not on in every week are taken to be on in the same weeks, as far as they can be. The weight of an
  /// event that is on in every week includes its first occurrence, because that leaves no room for another.
  var repeats: [Repeat] {
    (0..<Int64(7)).flatMap { number -> [Repeat] in
      let day = SimTime.zero + .day * number..<SimTime.zero + .day * (number + 1)
      // The weeks of the month are a line, of which each occurrence takes a part.
      var parts: [(occurrence: Occurrence, weeks: Range<Double>)] = []
      for member in weekly {
        let weight = member.weight - (member.isFirst && !Self.isEveryWeek(member.weight) ? 1 : 0)
        for copy in Self.copies(of: member.occurrence, in: day) where weight > 1e-9 {
          let taken = parts.filter {
            $0.occurrence.event.isSame(as: copy.event) && $0.occurrence.span.overlaps(copy.span)
          }
          .map(\.weeks)
          let free = ([0] + taken.map(\.upperBound)).sortedOutOfLine().first { from in
            !taken.contains { $0.overlaps(from..<from + weight - 1e-9) }
          }
          parts.append((copy, (free ?? 0)..<(free ?? 0) + weight))
        }
      }
      let bounds = Set(parts.flatMap { [$0.weeks.lowerBound, $0.weeks.upperBound] }).sortedOutOfLine()
      return zip(bounds, bounds.dropFirst()).filter { $1 - $0 > 1e-9 }.map { from, to in
        Repeat(day: day, weight: to - from, occurrences: parts.filter { $0.weeks.contains(from) }.map(\.occurrence))
      }
    }
  }
}

extension Scenario {
  /// The later occurrences of recurring events that a period has in every week, or in any.
  package func regularOccurrences(in period: Range<SimTime>, inAnyWeek: Bool = false) -> [Occurrence] {
    MonthPlan(self, purpose: RunPurpose(isCutShort: true)).regularOccurrences(in: period, inAnyWeek: inAnyWeek)
  }
}
