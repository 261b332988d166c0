import Findings
import Reporting
package import Runs
import ScenarioFiles
import Scenarios
package import SimEngine
package import TextFormats

/// When an event or an outage happens; what is `nil` defaults to the busiest hour of the busiest day.
package struct EventTime {
  package var at: SimDuration?
  package var day: NumberOrName?
  package var length: SimDuration

  package init(length: SimDuration) { self.length = length }
}

extension ScenarioChange {
  /// Makes today's run, which is needed only for a default time.
  package typealias TodayRun = () throws -> Replication

  /// Adds a live event that is packaged like the first channel.
  package mutating func addEvent(viewers: Int64, _ time: EventTime, today: TodayRun) throws {
    let taken = scenario.live.map(\.name)
    let name = (1...).lazy.map { $0 == 1 ? "event" : "event-\($0)" }.first { !taken.contains($0) } ?? ""
    let model = file.document.root["live"]?.value.listItems.first ?? ["segment": "4s", "latency": "20s"]
    var event: JSONValue = ["name": .text(name), "audience": ["viewers": .integer(viewers)]]
    for key in ["segment", "chunk", "delay", "window", "latency", "delivery", "parts"] { event[key] = model[key] }
    let words = "a live event of \(DisplayNumber.count(Double(viewers))) viewer\(viewers == 1 ? "" : "s")"
    try add(event, as: "live.\(taken.count)", timeKeys: ("start", "length"), time, words, today: today)
  }

  package mutating func addOutage(of name: String, _ time: EventTime, today: TodayRun) throws {
    let kinds: [any FailureKind.Type] = [
      EdgeSiteFailure.self, ProviderFailure.self, RegionalCacheFailure.self, ShieldFailure.self, OriginFailure.self,
    ]
    let targets = kinds.filter { scenario.cdn.edge.ownsSites || !$0.victims.needOwnSites }.flatMap { kind in
      (0..<kind.victims.count(scenario)).map { (name: kind.victims.name?(scenario, $0) ?? kind.name, kind: kind) }
    }
    guard let kind = targets.first(where: { $0.name == name })?.kind else {
      throw unknown("site, vendor or cache", name, among: targets.map(\.name))
    }
    let isNamed = kind.victims.name != nil
    var failure: JSONValue = ["what": .text(kind.name)]
    if isNamed { failure["which"] = [.text(name)] }
    let number = scenario.failures.count
    let words = "\(isNamed ? "" : "the ")\(name) down"
    try add(failure, as: "failures.\(number)", timeKeys: ("at", "duration"), time, words, today: today)
    guard !scenario.failuresLeftOut.contains(number) else {
      throw error("scale.fraction leaves \(name) out", "--set scale.fraction=1")
    }
  }

  private mutating func add(
    _ item: JSONValue, as path: String, timeKeys: (start: String, length: String), _ time: EventTime, _ words: String,
    today: TodayRun
  ) throws {
    let at = try time.at ?? (scenario.start + busiestHour(of: today())).remainder(of: .day)
    var edits = ScenarioEdits()
    edits.set(path, item)
    edits.set("\(path).\(timeKeys.start)", at.nanoseconds, .clockTime)
    edits.set("\(path).\(timeKeys.length)", time.length.nanoseconds, .duration)
    var when = Quantity.text(baseUnits: at.nanoseconds, .clockTime)
    switch try time.day ?? busiestDay(at: at, today: today) {
    case .name(let weekday)?:
      edits.set("\(path).day", .text(weekday))
      when += " on \(weekday.capitalisedFirst)"
    case .number(let number)?:
      edits.set("\(path).day", .integer(Int64(number)))
      if scenario.duration >= .day || time.day != nil { when += " on day \(number)" }
    case nil: break
    }
    try apply(edits, "\(words) for \(DisplayNumber.duration(time.length.seconds)) from \(when)")
  }

  /// `nil` if all days are alike.
  private func busiestDay(at clock: SimDuration, today: TodayRun) throws -> NumberOrName? {
    let calendar = scenario.calendar
    if scenario.duration < .day {
      return .number(calendar.dayAndTime(atSeconds: scenario.moment(clock).seconds).day)
    }
    if scenario.viewers.recording != nil || scenario.liveCycleDays > 1 {
      let day = try calendar.dayAndTime(atSeconds: busiestHour(of: today()).seconds).day
      return .number(calendar.moment(clock, on: .number(day)) < .zero + scenario.warmup ? day + 1 : day)
    }
    let weekly = scenario.viewers.weekly
    let busiest = Weekday.allCases.max { weekly[$0.number] < weekly[$1.number] }
    return scenario.hasUnlikeWeekdays ? busiest.map { .name($0.rawValue) } : nil
  }

  /// The start of the measured hour that has most traffic, on the hour or the half hour.
  private func busiestHour(of run: Replication) -> SimDuration {
    let traffic = run.traffic(in: scenario.warmup.seconds...scenario.duration.seconds)
    let first = (scenario.warmup + (.zero - scenario.start - scenario.warmup).remainder(of: .seconds(1_800))).seconds
    let hours = stride(from: first, through: scenario.duration.seconds - 3_600, by: 1_800).map { start in
      let windows = traffic[traffic.partitioningIndex { $0.x > start }...].prefix { $0.x <= start + 3_600 }
      return (start: start, sum: windows.reduce(0) { $0 + $1.y })
    }
    return hours.max { $0.sum < $1.sum }.map { .seconds($0.start) } ?? scenario.warmup
  }
}

extension Replication {
  /// The Gbit/s from own sites and vendors, by the end of each window.
  func traffic(in seconds: ClosedRange<Double>) -> [ChartPoint] {
    let names = [Metrics.edgeLinks.traffic.name, Metrics.providers.traffic.name]
    var sums: [Double: Double] = [:]
    for row in timeseries where row.entity == "all" && row.value.isFinite && names.contains(row.metric) {
      if let time = row.timeS, seconds.contains(time) { sums[time, default: 0] += row.value }
    }
    return sums.sorted { $0.key < $1.key }.map { ChartPoint($0.key, $0.value) }
  }
}
