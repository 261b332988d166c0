import Platform
package import Reporting
package import Scenarios
import SimEngine
package import TextFormats

/// The events of a stored scenario on the axis of simulated time.
package struct ScenarioTimeline {
  /// The events of the run, by time.
  package let spans: [LineChart.Span]
  /// Those of the month, which may come after the run.
  package private(set) var monthSpans: [LineChart.Span] = []
  /// The time of each failure by its number.
  package private(set) var failureTimes: [ClosedRange<Double>] = []
  /// The name of each failure by its number, and what happened to a part that stayed up: `was 5 s slower`.
  package private(set) var declaredFailures: [Int: (name: String, brownout: String?)] = [:]
  /// What fails in the scenario, but was not simulated: sites that 'scale.fraction' leaves out.
  package let failuresLeftOut: [LineChart.Span]
  /// The axis of simulated time: the time of day where the scenario names one, else time since the start.
  package let axis: ChartAxis
  /// The same for charts, in which a cache run has weekdays.
  package let chartAxis: ChartAxis
  package let isCacheRun: Bool
  /// When the warm-up ends, in seconds since the start.
  package let warmup: Double
  /// When the run ends; infinite if that is not known.
  package let end: Double
  package let calendar: EventCalendar
  /// The time of day at the start.
  package var startSeconds: Double { calendar.timeOfDay(at: .zero).seconds }

  /// What the charts show of a folder: a cache run without its warm-up.
  package func charted(_ folder: ResultFolder) -> ResultFolder {
    isCacheRun ? folder.keepingSeries(after: warmup) : folder
  }

  /// Longer runs have days on their axis.
  private static let longestOnClock = 2 * daySeconds
  /// Keys of an event that say how long it lasts, added up; a `length` is that of a title.
  private static let lengths = ["duration", "for", "lasts", "rise", "fall", "time"]
  private static let (clusterWords, uploadWords) = ("session cluster: ", "upload")
  private static let daySeconds = 86_400.0

  /// - Parameter json: a resolved scenario, of any release.
  package init(scenario json: JSONValue?) {
    let whole: Scenario? = Self.decoded(json)
    let scenario = whole ?? Self.events(of: json)
    let hasRecord = ["sessions", "like"].contains { json?["viewers"]?[$0].map { $0 != "" && $0 != .null } == true }
    let calendar = EventCalendar(scenario, hasRecord: hasRecord)
    let (start, end) = (scenario.start.seconds, json?["duration"].flatMap(Self.duration) ?? .infinity)
    self.calendar = calendar
    self.end = end
    axis =
      end.isFinite && end > Self.longestOnClock
      ? ChartAxis("simulated time", unit: "d", scale: .elapsed)
      : start > 0
        ? ChartAxis("time of day", unit: "hh:mm", scale: .clock(startSeconds: start))
        : ChartAxis("simulated time", unit: "h, min, s", scale: .elapsed)
    isCacheRun = scenario.runsCachesOnly
    let weekday = calendar.weekday(at: .zero).number
    chartAxis = isCacheRun ? ChartAxis("time", scale: .week(startSeconds: start, weekday: weekday)) : axis
    warmup = json?["warmup"].flatMap(Self.duration) ?? 0

    monthSpans = scenario.occurrences(on: calendar).compactMap { Self.span(ofCrowd: $0, in: scenario) }
    let missing = whole?.failuresLeftOut
    var leftOut: [LineChart.Span] = []
    for (number, kind) in scenario.failures.map(\.kind).enumerated() {
      let begins = calendar.moment(kind.span.at, on: kind.span.day).seconds
      let stated = json?["failures"]?.listItems[number]
      let name = Self.title(
        kind.target == .vendor ? "vendor" : type(of: kind).name, stated?["which"]?.listItems.map(\.plainText) ?? [])
      let span = LineChart.Span(name, begins...begins + kind.span.duration.seconds).of(kind: .failure)
      failureTimes.append(span.range)
      if missing?.contains(number) ?? (type(of: kind).victims.needOwnSites && json?["cdn"]?["edge"]?["owned"] == false)
      {
        leftOut.append(span)
      } else if !isCacheRun || kind.changesDelivery {
        monthSpans.append(span)
        declaredFailures[number] = (name, Self.brownout(of: kind))
      }
    }
    for (index, event) in (json?["cluster"]?["events"]?.listItems ?? []).enumerated() {
      declaredFailures[scenario.failures.count + index] = (Self.nodes(of: event), nil)
    }
    for action in scenario.actions {
      let begins = calendar.moment(action.at, on: action.day).seconds
      monthSpans.append(LineChart.Span(action.words, begins...begins + scenario.span(of: action).seconds))
    }
    var found = monthSpans
    if warmup > 0 { found.append(LineChart.Span("warm-up, not counted", 0...warmup).of(kind: .warmup)) }
    for key in isCacheRun ? [] : ["cluster", "ingest", "live"] {
      Self.collect(json?[key] ?? .null, name: key, on: calendar, day: nil, into: &found)
    }
    func inOrder(_ spans: [LineChart.Span]) -> [LineChart.Span] {
      spans.filter { $0.range.lowerBound < end && $0.range.upperBound >= 0 }
        .map { LineChart.Span($0.name, $0.range.clamped(to: 0...end)).of(kind: $0.kind) }
        .sorted { ($0.range.lowerBound, $0.name) < ($1.range.lowerBound, $1.name) }
    }
    spans = inOrder(found)
    failuresLeftOut = inOrder(leftOut)
  }

  private static func brownout(of kind: any FailureKind) -> String? {
    let stated = (kind as? any ServingKind)?.brownout
    guard stated?.isDown != true else {
      return (kind as? any ServingKind)?.refuses == true ? "refused connections" : nil
    }
    let remaining = stated == nil ? (kind.target == .workers ? 0 : kind.loss.remaining) : stated?.remaining ?? 0
    let parts = [
      stated?.slowNs.map { "was \(DisplayNumber.duration(Double($0) / 1e9)) slower" },
      stated?.errors.map { "failed \(DisplayNumber.percent($0)) of its requests" },
      remaining > 0 ? "dropped to \(DisplayNumber.percent(remaining))" : nil,
    ].compactMap(\.self)
    return parts.isEmpty ? nil : parts.joined(separator: " and ")
  }

  /// The period and the events of a scenario that cannot be read back without its tables.
  private static func events(of json: JSONValue?) -> Scenario {
    var scenario = Scenario()
    scenario.mode = SimulationMode(rawValue: json?["fidelity"]?.plainText ?? "") ?? .exact
    scenario.start = .seconds(json?["start"].flatMap(timeOfDay) ?? 0)
    scenario.weekday = Weekday(rawValue: json?["weekday"]?.plainText ?? "") ?? .monday
    scenario.duration = .seconds(json?["duration"].flatMap(duration) ?? 0)
    scenario.viewers.record = decoded(json?["viewers"]?["record"]) ?? RecordSettings()
    scenario.viewers.premiere = decoded(json?["viewers"]?["premiere"])
    scenario.regions = json?["regions"]?.listItems.compactMap(decoded) ?? []
    scenario.live = json?["live"]?.listItems.compactMap(decoded) ?? []
    // The sites and vendors that they name are not known here.
    var failures = json?["failures"]?.listItems ?? []
    for index in failures.indices { failures[index]["which"] = nil }
    scenario.failures = (decoded(["failures": .array(failures)]) as FailureList?)?.failures ?? []
    return scenario
  }

  private static func decoded<Group: SettingsGroup>(_ json: JSONValue?) -> Group? {
    guard let text = try? JSONText(parsing: json?.text() ?? "", source: "scenario") else { return nil }
    return try? SettingsDecoder.decode(Group.self, from: text)
  }

  /// The time on air of a live event, or that in which the viewers of a premiere arrive.
  private static func span(ofCrowd occurrence: Occurrence, in scenario: Scenario) -> LineChart.Span? {
    let (event, time) = (occurrence.event, occurrence.span)
    func span(_ name: String, less rest: SimDuration) -> LineChart.Span {
      LineChart.Span(name, time.lowerBound.seconds...(time.upperBound - rest).seconds)
    }
    switch event.kind {
    case .failure, .action: return nil
    case .live: return event.number.map { span("live \(scenario.live[$0].name)", less: scenario.live[$0].latency) }
    case .premiere:
      let premiere = event.number.flatMap { scenario.regions[$0].premiere } ?? scenario.viewers.premiere
      return span("premiere", less: premiere?.length ?? .zero)
    }
  }

  private static func title(_ words: String, _ targets: [String]) -> String {
    let named = targets.count > 3 ? [targets[0], "and \(targets.count - 1) more"] : targets
    return ([words.replacing("_", with: " ").replacing("-", with: " ")] + named).joined(separator: " ")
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
    guard axis.unit == "d" || startSeconds == 0 && seconds > Self.daySeconds else { return axis.text(seconds) }
    let day = max(1, Int((seconds / Self.daySeconds).rounded(.up)))
    return "\(ChartAxis("", scale: .clock(startSeconds: startSeconds)).text(seconds)) on day \(day)"
  }

  /// Finds what has a time `at` and is no event of the month: steps of the cluster, uploads, and parts of a broadcast.
  private static func collect(
    _ value: JSONValue, name: String, on calendar: EventCalendar, day: NumberOrName?, into spans: inout [LineChart.Span]
  ) {
    for item in value.listItems { collect(item, name: name, on: calendar, day: day, into: &spans) }
    guard case .object(let members) = value else { return }
    var day = day
    if case .text(let name)? = value["day"] { day = .name(name) }
    if case .integer(let number)? = value["day"] { day = .number(Int(number)) }
    if let at = value["at"],
      let start = timeOfDay(at).map({ calendar.moment(.seconds($0), on: day).seconds }) ?? duration(at)
    {
      let length = lengths.compactMap { value[$0].flatMap(duration) }.reduce(0, +)
      let action = value["action"]?.plainText
      let noun = value["deadline"] != nil ? uploadWords : name.hasSuffix("s") ? String(name.dropLast()) : name
      let targets = ([value["name"]].compactMap(\.self) + (value["nodes"]?.listItems ?? [])).map(\.plainText)
      let isFailure = action.flatMap { ClusterHappening.Action(rawValue: $0) }?.isFault == true
      let words = title(action.map { clusterWords + $0 } ?? noun, targets)
      spans.append(LineChart.Span(words, start...start + length).of(kind: isFailure ? .failure : .event))
    }
    // The points of an audience curve are no events.
    for member in members where member.key != "curve" {
      collect(member.value, name: member.key, on: calendar, day: day, into: &spans)
    }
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

extension Action {
  /// `cap at 2 Mbit/s`, `drain oak`.
  package var words: String {
    let names = names.joined(separator: ", ")
    return [
      share.map { $0 == 0 ? "drain \(names)" : "set \(names) to \(DisplayNumber.percent($0))" },
      maxBitsPerSecond.map { "cap at \(DisplayNumber.amount(Double($0), "bit/s"))" },
    ].compactMap(\.self).joined(separator: " and ")
  }
}

extension LineChart.Span {
  fileprivate func of(kind: Kind) -> LineChart.Span {
    var span = self
    span.kind = kind
    return span
  }
}

extension JSONValue {
  /// Empty for anything but a list.
  package var listItems: [JSONValue] { if case .array(let items) = self { items } else { [] } }
}
