import Platform
import Reporting
package import Runs
package import ScenarioFiles
package import Scenarios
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
      event, as: "live.\(taken.count)", timeKeys: ("start", "length"), time, atPeakOf: .init(), words, today: today)
  }

  /// - Parameter server: the number of the one server of a site that fails.
  package mutating func addOutage(
    of name: String, server: Int?, brownout: Brownout = Brownout(), refuses: Bool = false, _ time: EventTime,
    today: Today
  ) throws {
    let kinds: [(failure: any FailureKind.Type, link: PlatformLink.Kind)] = [
      (EdgeSiteFailure.self, .edge), (ProviderFailure.self, .provider), (RegionalCacheFailure.self, .regional),
      (ShieldFailure.self, .shield), (OriginFailure.self, .origin),
    ]
    let targets = kinds.filter { scenario.cdn.edge.ownsSites || !$0.failure.victims.needOwnSites }.flatMap {
      kind, link in
      (0..<kind.victims.count(scenario)).map {
        (name: kind.victims.name?(scenario, $0) ?? kind.name, kind: kind, link: link, number: $0)
      }
    }
    let isAll = name == "all" && !targets.contains { $0.name == name }
    guard !isAll || scenario.cdn.edge.ownsSites else {
      throw error("'all' stands for the own sites, and the scenario has none", "name a vendor or the origin")
    }
    guard let target = isAll ? targets.first : targets.first(where: { $0.name == name }) else {
      throw unknown("site, vendor or cache", name, among: targets.map(\.name))
    }
    guard target.number < target.kind.victims.simulated?(scenario) ?? .max else {
      throw error("scale.fraction leaves \(name) out", "--set scale.fraction=1")
    }
    let isNamed = target.kind.victims.name != nil && !isAll
    var failure: JSONValue = ["what": .text(server == nil ? target.kind.name : EdgeServerFailure.name)]
    if isNamed { failure["which"] = [.text(name)] }
    guard server == nil || brownout.isDown else { throw error("only a whole site can have a brownout, not one server") }
    let states = [
      brownout.slowNs.map { "\(DisplayNumber.duration(Double($0) / 1e9)) slower" },
      brownout.errors.map { "failing \(DisplayNumber.percent($0)) of the requests" },
      brownout.remaining.map { "at \(DisplayNumber.percent($0)) of the capacity" },
    ].compactMap(\.self)
    let part = isAll ? "all sites" : "\(isNamed ? "" : "the ")\(name)"
    var words = "\(part) \(brownout.isDown ? "down" : states.joined(separator: " and "))"
    if refuses {
      guard target.kind.target.servesViewers, server == nil, brownout.isDown else {
        throw error("only a whole site or vendor that is down can refuse connections")
      }
      failure["refuses"] = .flag(true)
      words = "\(part) refusing connections"
    }
    failure["slow"] = brownout.slowNs.map { .text(Quantity.text(baseUnits: $0, .duration)) }
    failure["errors"] = brownout.errors.map { .number($0) }
    failure["remaining"] = brownout.remaining.map { .number($0) }
    if target.link == .origin, brownout.remaining != nil {
      guard states.count == 1 else {
        throw error("the origin's link and its service fail separately", "give remaining= in an --outage of its own")
      }
      failure["what"] = .text(OriginLinkFailure.name)
    }
    if let server {
      guard target.link == .edge else { throw error("only the servers of a site can fail one by one") }
      let sites = isAll ? 0..<scenario.cdn.edge.sites : target.number..<target.number + 1
      let count = sites.map { scenario.cdn.edge.cache(ofSite: $0).servers }.min() ?? 0
      guard (0..<count).contains(server) else {
        throw error("\(isAll ? "some site" : name) has no server \(server)", "it has \(count), numbered from 0")
      }
      failure["servers"] = [.integer(Int64(server))]
      words = "server \(server) of \(words)"
    }
    outageOptions[scenario.failures.count] = origin
    try add(
      failure, as: "failures.\(scenario.failures.count)", timeKeys: ("at", "duration"), time,
      atPeakOf: .init(target.link, name), words, today: today)
  }

  /// Refuses an `--outage` at a time when nobody watches anywhere.
  ///
  /// - Parameter load: that of the month with all changes.
  func checkAudience(of events: [DrillEvent], in month: Scenario, load: MonthLoad) throws {
    let demand = load.series(.demand)
    // A small audience on demand has gaps by chance.
    let margin = month.sessionsPerDay > 0 ? PlayedPeriod.hour : .zero
    for event in events where event.kind == .failure {
      guard let option = event.occurrence.event.number.flatMap({ outageOptions[$0] }) else { continue }
      let span = event.span.lowerBound - margin..<event.span.upperBound + margin
      let rates = zip(demand.periods, demand.rates).filter { $0.0.overlaps(span) }.map(\.1)
      let hasViewers = rates.contains { $0 > 0 } || rates.isEmpty && month.sessionsPerDay > 0
      guard !hasViewers, !PlayedPeriod.occurrences(of: month, in: span).contains(where: \.event.kind.isCrowd) else {
        continue
      }
      throw InputError(
        InputPlace(source: option), "nobody watches at that time",
        suggestion: "change at= or on=, or leave both out for the busiest time")
    }
  }

  private mutating func add(
    _ item: JSONValue, as path: String, timeKeys: (start: String, length: String), _ time: EventTime,
    atPeakOf part: MonthLoad.Part, _ words: String, today: Today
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
  private func start(of time: EventTime, atPeakOf part: MonthLoad.Part, in column: MonthLoad.Column, today: Today)
    throws -> SimTime
  {
    let calendar = scenario.calendar
    let measuredFrom = SimTime.zero + scenario.warmup
    if let at = time.at, let day = time.day {
      let start = calendar.moment(at, on: day)
      if case .name = day, start < measuredFrom { return start + .week }
      return start
    }
    let load = try WhatIfStudy.load(of: self, beside: today.file, on: today.scheduler)
    guard let day = time.day else {
      let start = load.busiestStart(of: part, in: column, for: time.length) { period in
        let wait = time.at.map { ($0 - calendar.timeOfDay(at: period.lowerBound)).remainder(of: .day) } ?? .zero
        return period.contains(period.lowerBound + wait) ? period.lowerBound + wait : nil
      }
      return start ?? time.at.map { calendar.moment($0) } ?? measuredFrom
    }
    let midnight = calendar.moment(.zero, on: day)
    // A numbered day that is not listed is like the same weekday of another week.
    let isListed = load.series().periods.contains { $0.contains(midnight + .day / 2) }
    let start = load.busiestStart(of: part, in: column, for: time.length) { period in
      let clock = (period.lowerBound - midnight).remainder(of: .week)
      guard clock < .day else { return nil }
      guard case .number = day else { return period.lowerBound }
      return (isListed ? midnight + clock == period.lowerBound : midnight + clock >= .zero) ? midnight + clock : nil
    }
    return start ?? max(.zero, midnight)
  }
}
