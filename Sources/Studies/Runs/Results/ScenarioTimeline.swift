// What happens during a run because the scenario says so: the warm-up, the premiere, failures, reshards. Found by form
// rather than by name, so that new kinds of events appear without being listed here.

package import Reporting
package import Scenarios
import SimEngine
package import TextFormats

/// Events of a scenario on the axis of simulated time.
package struct ScenarioTimeline {
  /// The events, by time.
  package let spans: [LineChart.Span]
  /// The name of each failure by its number, and the share of the capacity that it leaves.
  package private(set) var declaredFailures: [Int: (name: String, remaining: Double?)] = [:]
  /// What fails in the scenario, but was not simulated: sites that 'scale.fraction' leaves out.
  package let failuresLeftOut: [LineChart.Span]
  /// The axis of simulated time: the time of day where the scenario names one, else time since the start.
  package let axis: ChartAxis
  /// The same for charts, in which a cache run has weekdays.
  package let chartAxis: ChartAxis
  package let isCacheRun: Bool
  /// When the warm-up ends, in seconds since the start.
  package let warmup: Double

  private let clock: Clock
  package var calendar: EventCalendar { clock.calendar }
  /// The time of day at the start.
  package var startSeconds: Double { clock.start }

  /// What the charts show of a folder: a cache run without its warm-up.
  package func charted(_ folder: ResultFolder) -> ResultFolder {
    isCacheRun ? folder.keepingSeries(after: warmup) : folder
  }

  /// Turns times of day into seconds since the start.
  private struct Clock {
    /// The time of day at the start.
    let start: Double
    let calendar: EventCalendar
    /// The `day` of the event that is being read.
    var day: NumberOrName?

    /// - Parameter cacheRunEnd: `nil` for a played run.
    init(of scenario: JSONValue?, start: Double, cacheRunEnd: Double?) {
      let viewers = scenario?["viewers"]
      let hasTable = ["sessions", "like"].contains { viewers?[$0].map { $0 != .text("") && $0 != .null } == true }
      let recordStart = viewers?["record"]?["start"].flatMap(timeOfDay) ?? start
      let skipped = Int(viewers?["record"]?["skip_days"]?.plainText ?? "") ?? 0
      self.start = start
      calendar = EventCalendar(
        start: .seconds(start), weekday: Weekday(rawValue: scenario?["weekday"]?.plainText ?? "") ?? .monday,
        firstDay: 1 + (hasTable ? skipped + (start < recordStart ? 1 : 0) : 0),
        cacheRunDuration: cacheRunEnd.map { .seconds($0) })
    }
  }

  /// Longer runs have days on their axis.
  private static let longestOnClock = 2 * daySeconds
  /// The failures that a run of the caches models.
  private static let failuresOfCaches = ["edge-", "regional-cache", "shield", "provider", "origin"]
  /// Keys of an event that say how long it lasts, added up; a `length` is that of a title.
  private static let lengths = ["duration", "for", "lasts", "rise", "fall", "time"]
  /// Keys of an event that say what happens.
  private static let kinds = ["event", "what", "kind", "fault", "action", "type"]
  private static let (clusterWords, uploadWords) = ("session cluster: ", "upload")
  private static let daySeconds = 86_400.0

  /// The events of a resolved scenario: every object with a key `at` that is a time of day or a span since the start.
  package init(scenario: JSONValue?) {
    var start: Double?
    var end = Double.infinity
    if let scenario {
      start = scenario["start"].flatMap(Self.timeOfDay)
      if let duration = scenario["duration"].flatMap(Self.duration) { end = duration }
    }
    let isCachesOnly = scenario?["fidelity"]?.plainText == SimulationMode.caches.rawValue
    let clock = Clock(of: scenario, start: start ?? 0, cacheRunEnd: isCachesOnly && end.isFinite ? end : nil)
    axis =
      end.isFinite && end > Self.longestOnClock
      ? ChartAxis("simulated time", unit: "d", scale: .elapsed)
      : (start ?? 0) > 0
        ? ChartAxis("time of day", unit: "hh:mm", scale: .clock(startSeconds: start ?? 0))
        : ChartAxis("simulated time", unit: "h, min, s", scale: .elapsed)
    let firstWeekday = Weekday(rawValue: scenario?["weekday"]?.plainText ?? "") ?? .monday
    let weekday = firstWeekday.adding(days: clock.calendar.dayAndTime(atSeconds: 0).day - 1)
    isCacheRun = isCachesOnly
    chartAxis = isCacheRun ? ChartAxis("time", scale: .week(startSeconds: clock.start, weekday: weekday.number)) : axis
    var found: [LineChart.Span] = []
    warmup = scenario?["warmup"].flatMap(Self.duration) ?? 0
    if warmup > 0 { found.append(LineChart.Span("warm-up, not counted", 0...warmup).of(kind: .warmup)) }
    let shown = isCachesOnly ? [scenario?["viewers"], scenario?["regions"]] : [scenario]
    for case let part? in shown { Self.collect(part, name: "", on: clock, into: &found) }
    self.clock = clock
    var (failed, leftOut): ([LineChart.Span], [LineChart.Span]) = ([], [])
    if case .array(let failures)? = scenario?["failures"] {
      // A scenario with a table of sites cannot be read back without that table.
      let withoutSites = failures.indices.filter { index in
        scenario?["cdn"]?["edge"]?["owned"] == .flag(false)
          && ["edge-", "regional-"].contains(where: (failures[index]["what"]?.plainText ?? "").hasPrefix)
      }
      let missing = Self.settings(scenario)?.failuresLeftOut ?? withoutSites
      for (index, failure) in failures.enumerated() {
        let what = failure["what"]?.plainText ?? ""
        if isCachesOnly, !Self.failuresOfCaches.contains(where: what.hasPrefix) { continue }
        if missing.contains(index) {
          Self.collect(failure, name: "", on: clock, into: &leftOut)
        } else {
          Self.collect(failure, name: "", on: clock, into: &failed)
          declaredFailures[index] = (failed.last?.name ?? what, failure["remaining"].flatMap { Double($0.plainText) })
        }
      }
    }
    if case .array(let events)? = scenario?["cluster"]?["events"] {
      let first = if case .array(let failures)? = scenario?["failures"] { failures.count } else { 0 }
      for (index, event) in events.enumerated() { declaredFailures[first + index] = (Self.nodes(of: event), nil) }
    }
    let last = end
    func inOrder(_ spans: [LineChart.Span]) -> [LineChart.Span] {
      spans.filter { $0.range.lowerBound < last }
        .map { LineChart.Span($0.name, $0.range.lowerBound...min($0.range.upperBound, last)).of(kind: $0.kind) }
        .sorted { ($0.range.lowerBound, $0.name) < ($1.range.lowerBound, $1.name) }
    }
    spans = inOrder(found + (isCachesOnly ? failed : []))
    failuresLeftOut = inOrder(leftOut)
  }

  /// The nodes that an event of the cluster hits: `cluster node 3`, or `2 cluster masters`.
  private static func nodes(of event: JSONValue) -> String {
    if case .array(let nodes)? = event["nodes"], !nodes.isEmpty {
      return nodes.count == 1 ? "cluster node \(nodes[0].plainText)" : "\(nodes.count) cluster nodes"
    }
    let masters = event["masters"]?.plainText ?? "1"
    return masters == "1" ? "a cluster master" : "\(masters) cluster masters"
  }

  /// Whether an event is one of the session cluster or an upload.
  package func isOfBackEnd(_ span: LineChart.Span) -> Bool {
    span.kind == .event && [Self.clusterWords, Self.uploadWords].contains(where: span.name.hasPrefix)
  }

  /// A time in a sentence: as the axis labels it, or `21:10 on day 28`.
  package func text(_ seconds: Double) -> String {
    guard axis.unit == "d" || clock.start == 0 && seconds > Self.daySeconds else { return axis.text(seconds) }
    let day = max(1, Int((seconds / Self.daySeconds).rounded(.up)))
    return "\(ChartAxis("", scale: .clock(startSeconds: clock.start)).text(seconds)) on day \(day)"
  }

  private static func settings(_ scenario: JSONValue?) -> Scenario? {
    guard let text = try? JSONText(parsing: scenario?.text() ?? "", source: "scenario") else { return nil }
    return try? SettingsDecoder.decode(Scenario.self, from: text)
  }

  /// When an event of the scenario begins and ends, in seconds since the start; `nil` for what is none.
  package func range(of event: JSONValue) -> ClosedRange<Double>? {
    var found: [LineChart.Span] = []
    Self.collect(event, name: "", on: clock, into: &found)
    return found.first?.range
  }

  private static func collect(_ value: JSONValue, name: String, on clock: Clock, into spans: inout [LineChart.Span]) {
    switch value {
    case .array(let items): for item in items { collect(item, name: name, on: clock, into: &spans) }
    case .object(let members):
      var clock = clock
      switch value["day"] {
      case .text(let name)?: clock.day = .name(name)
      case .integer(let number)?: clock.day = .number(Int(number))
      default: break
      }
      if let at = value["at"].flatMap({ moment($0, on: clock) }) {
        spans.append(span(members, name: name, at: at, on: clock))
      }
      // The points of an audience curve are no events.
      for member in members where member.key != "curve" {
        collect(member.value, name: member.key, on: clock, into: &spans)
      }
    case .null, .flag, .integer, .number, .text: break
    }
  }

  private static func span(
    _ members: [JSONValue.Member], name: String, at: Double, on clock: Clock
  ) -> LineChart.Span {
    var length = 0.0
    var words = ""
    var targets: [String] = []
    for member in members where member.key != "at" {
      if member.key == "until", let end = moment(member.value, on: clock) {
        length = max(0, end - at)
      } else if lengths.contains(member.key) {
        length += duration(member.value) ?? 0
      } else if member.key == "deadline" {
        // What has a deadline is a title on its way to publication.
        words = uploadWords
      } else if member.key == "name", case .text(let text) = member.value {
        targets.append(text)
      } else if kinds.contains(member.key), case .text(let text) = member.value {
        words = text == ProviderFailure.name ? "vendor" : text
      } else if ["which", "nodes"].contains(member.key), case .array(let numbers) = member.value {
        let names = numbers.map(\.plainText)
        targets += names.count > 3 ? [names[0], "and \(names.count - 1) more"] : names
      } else if ["site", "node", "target", "region", "component", "link", "tier"].contains(member.key) {
        switch member.value {
        case .text(let text): targets.append(text)
        case .integer(let number): targets.append("\(member.key) \(number)")
        default: break
        }
      }
    }
    if members.contains(where: { $0.key == "action" }) { words = clusterWords + words }
    let title = words.isEmpty ? (name.hasSuffix("s") ? String(name.dropLast()) : name) : words
    let text = ([title.replacing("_", with: " ").replacing("-", with: " ")] + targets).joined(separator: " ")
    let isFailure = members.contains {
      $0.key == "what" || $0.key == "action" && ClusterHappening.Action(rawValue: $0.value.plainText)?.isFault == true
    }
    return LineChart.Span(text, at...(at + length)).of(kind: isFailure ? .failure : .event)
  }

  /// Seconds since the start of a time of day (the next one after the start) or of a span.
  private static func moment(_ value: JSONValue, on clock: Clock) -> Double? {
    timeOfDay(value).map { clock.calendar.moment(.seconds($0), on: clock.day).seconds } ?? duration(value)
  }

  private static func timeOfDay(_ value: JSONValue) -> Double? {
    guard case .text(let text) = value, let nanoseconds = try? Quantity.clockNanoseconds(text) else { return nil }
    return Double(nanoseconds) / 1e9
  }

  private static func duration(_ value: JSONValue) -> Double? {
    guard case .text(let text) = value, let nanoseconds = try? Quantity.nanoseconds(text) else { return nil }
    return Double(nanoseconds) / 1e9
  }
}

extension LineChart.Span {
  fileprivate func of(kind: Kind) -> LineChart.Span {
    var span = self
    span.kind = kind
    return span
  }
}
