import Platform
import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
package import SimEngine
package import TextFormats

/// When an event or an outage happens; what is `nil` defaults to the busiest time of the month.
package struct EventTime {
  package var at: SimDuration?
  package var day: NumberOrName?
  package var length: SimDuration

  package init(length: SimDuration) { self.length = length }
}

extension ScenarioChange {
  /// Today's scenario, and where to run the month that gives a default time.
  package typealias Today = (file: ScenarioFile, scheduler: RunScheduler)

  /// Adds a live event that is a copy of the first channel, with its own name, time and audience.
  package mutating func addEvent(viewers: Int64, _ time: EventTime, today: Today) throws {
    let taken = scenario.live.map(\.name)
    let name = (1...).lazy.map { $0 == 1 ? "event" : "event-\($0)" }.first { !taken.contains($0) } ?? ""
    var event = file.document.root["live"]?.value.listItems.first ?? ["segment": "4s", "latency": "20s"]
    // Ad breaks have times of day, like the channel itself.
    for key in ["start", "day", "length", "every", "advertising"] { event[key] = nil }
    event["name"] = .text(name)
    event["audience"] = ["viewers": .integer(viewers)]
    let words = "a live event of \(DisplayNumber.count(Double(viewers))) viewer\(viewers == 1 ? "" : "s")"
    try add(
      event, as: "live.\(taken.count)", timeKeys: ("start", "length"), time, atPeakOf: nil, words, today: today)
  }

  /// - Parameter part: what fails, whose busiest time is the default; `nil` for that of the platform.
  mutating func add(
    _ item: JSONValue, as path: String, timeKeys: (start: String, length: String), _ time: EventTime,
    atPeakOf part: FailurePart?, _ words: String, today: Today
  ) throws {
    file = try WhatIfStudy.file(file, over: today.file.scenario, like: today.file.scenario)
    func edits(at clock: SimDuration, on day: NumberOrName?) -> ScenarioEdits {
      var edits = ScenarioEdits()
      edits.set(path, item)
      edits.set("\(path).\(timeKeys.start)", clock.nanoseconds, .clockTime)
      edits.set("\(path).\(timeKeys.length)", time.length.nanoseconds, .duration)
      if case .name(let weekday)? = day { edits.set("\(path).day", .text(weekday)) }
      if case .number(let number)? = day { edits.set("\(path).day", .integer(Int64(number))) }
      return edits
    }
    // This refuses a wrong day or length before anything runs.
    let lastMinute = SimDuration.day - .seconds(60)
    _ = try file.with(edits(at: time.at ?? lastMinute, on: time.day ?? .name("monday")).overrides(from: origin))

    let calendar = scenario.calendar
    let meetsRepeats = path.hasPrefix("failures") && (time.at == nil || time.day == nil)
    let start = try start(of: time, atPeakOf: part, in: meetsRepeats ? .demand : .weeklyDemand, today: today)
    if meetsRepeats { try moveRecurringEvents(into: start..<start + time.length, today: today.file.scenario) }
    let (clock, weekday) = (calendar.timeOfDay(at: start), calendar.weekday(at: start).rawValue)
    let number = calendar.dayAndTime(atSeconds: start.seconds).day
    // The most general day that moves neither this event nor another, so that the scenario suits other periods too.
    let starts = (scenario.occurrences.map(\.span.lowerBound) + [start]).sorted()
    let areDaysAlike = !scenario.hasUnlikeWeekdays && !scenario.hasDatedEvents && scenario.viewers.recording == nil
    let days: [NumberOrName?] = time.day.map { [$0] } ?? (areDaysAlike ? [nil] : []) + [.name(weekday)]
    let general = days.lazy.map { edits(at: clock, on: $0) }.first { [self] edits in
      let changed = try? file.with(edits.overrides(from: origin)).scenario
      return changed?.period == scenario.period && changed?.occurrences.map(\.span.lowerBound).sorted() == starts
    }
    var when = "\(Quantity.text(baseUnits: clock.nanoseconds, .clockTime)) on \(weekday.capitalisedFirst)"
    if time.day == .number(number) || scenario.viewers.recording != nil { when += " (day \(number))" }
    try apply(
      general ?? edits(at: clock, on: .number(number)),
      "\(words) for \(DisplayNumber.duration(time.length.seconds)) from \(when)")
  }

  /// Makes the occurrences that a period has only in some weeks the first ones, because a failure meets only these.
  private mutating func moveRecurringEvents(into period: Range<SimTime>, today: Scenario) throws {
    let met = PlayedPeriod.occurrences(of: scenario, in: period)
    var edits = ScenarioEdits()
    for later in scenario.regularOccurrences(in: period, inAnyWeek: true)
    where later.span.lowerBound >= .zero && !met.contains(where: { $0.event.isSame(as: later.event) }) {
      guard let number = later.event.number else { continue }
      let day = scenario.calendar.dayAndTime(atSeconds: later.span.lowerBound.seconds).day
      func move(_ number: Int, in edits: inout ScenarioEdits) {
        edits.set("live.\(number).start", later.event.timeOfDay.nanoseconds, .clockTime)
        edits.set("live.\(number).day", .integer(Int64(day)))
      }
      move(number, in: &edits)
      let own = today.events.first { event in
        event.kind == .live && event.number.map { today.live[$0].name } == scenario.live[number].name
      }
      if let own, let same = own.number, own.timeOfDay == later.event.timeOfDay, own.every == later.event.every {
        move(same, in: &sharedEdits)
      }
    }
    file = try file.with(edits.overrides(from: origin))
  }

  /// The busiest time of a resource, as far as the day and the time of day are left open.
  private func start(of time: EventTime, atPeakOf part: FailurePart?, in column: MonthLoad.Column, today: Today)
    throws -> SimTime
  {
    let calendar = scenario.calendar
    let measuredFrom = SimTime.zero + scenario.warmup
    if let at = time.at, let day = time.day {
      let start = calendar.moment(at, on: day)
      if case .name = day, start < measuredFrom { return start + .week }
      return start
    }
    let load = try knownLoad ?? MonthLoad(WhatIfStudy.demand(of: self, beside: today.file, on: today.scheduler))
    let exposure = part?.exposure(in: load, column, of: scenario) ?? load.series(column)
    guard let day = time.day else {
      let start = load.busiestStart(of: exposure, in: column, for: time.length) { period in
        let wait = time.at.map { ($0 - calendar.timeOfDay(at: period.lowerBound)).remainder(of: .day) } ?? .zero
        return period.contains(period.lowerBound + wait) ? period.lowerBound + wait : nil
      }
      return start ?? time.at.map { calendar.moment($0) } ?? measuredFrom
    }
    let midnight = calendar.moment(.zero, on: day)
    // A numbered day that is not listed is like the same weekday of another week.
    let isListed = load.series().periods.contains { $0.contains(midnight + .day / 2) }
    let start = load.busiestStart(of: exposure, in: column, for: time.length) { period in
      let clock = (period.lowerBound - midnight).remainder(of: .week)
      guard clock < .day else { return nil }
      guard case .number = day else { return period.lowerBound }
      return (isListed ? midnight + clock == period.lowerBound : midnight + clock >= .zero) ? midnight + clock : nil
    }
    return start ?? max(.zero, midnight)
  }
}
