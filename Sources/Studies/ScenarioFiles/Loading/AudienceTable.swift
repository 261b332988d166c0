import Reporting
import Scenarios
import SimEngine
import TextFormats
import ViewingExports

/// Lays the table of `live[].audience.table` onto its channel.
///
/// A table of up to a day becomes the key `curve`, so that the resolved scenario says what was run.
struct AudienceTable {
  let number: Int
  /// Whether `fit` has written it.
  let isFitted: Bool
  /// The curve of a longer table.
  private(set) var days: AudienceDays?
  /// What was read, for the user.
  private(set) var note = ""
  private(set) var peak = 0.0

  private static let dayS = 86_400.0

  /// - Parameter scenario: receives the curve, and the start of an event that has none.
  init(ofChannel number: Int, _ channel: JSONNode, source: String, in scenario: inout JSONText, inputs: InputCache)
    throws
  {
    let (root, audience, key) = (scenario.root, channel["audience"], "live[\(number)]")
    self.number = number
    let isFitted = source.split(separator: "/").last?.wholeMatch(of: /live-\d+\.csv/) != nil
    self.isFitted = isFitted
    let selection = [source] + ["time_zone", "column", "channel"].map { Self.text(audience?[$0]) ?? "" }
    let (series, clock, column, remarks) = try inputs.value(of: selection) {
      try Self.read(source, for: audience, isFitted: isFitted, key: key + ".audience", inputs: inputs)
    }
    let followsRecord = isFitted && audience?["viewers"] == nil
    let stated = root["viewers"]?["record"]?["audience"].flatMap { Double($0.value.plainText) }
    let factor = followsRecord ? min(1e5, max(0, stated ?? 1)) : 1
    let runStartS = Self.clock(root["start"]) ?? Scenario().start.seconds
    let kickOffS = Self.clock(audience?["kick_off"]) ?? Self.clock(channel["start"])
    let lengthS = Self.duration(channel["length"])
    // The time of the table at which it is midnight.
    let midnightS = clock == .elapsed ? -(kickOffS ?? runStartS) : 0
    var (firstS, lastS) = (series.span.lowerBound, series.span.upperBound)
    func set(_ path: String, _ value: JSONValue) throws {
      try scenario.set(path: "live.\(number).\(path)", to: value.text(), origin: source)
    }
    if lengthS != nil, kickOffS == nil, clock != .elapsed {
      let waitS = Self.secondOfDay(firstS - runStartS)
      let isReached =
        waitS < Self.duration(root["duration"]) ?? Scenario().duration.seconds || Self.text(channel["day"]) != nil
      // A short run that starts in the middle of the table has the event from there on.
      if isReached || Self.dayS - waitS >= lastS - firstS {
        try set("start", .text(Self.clockText(firstS)))
        if !isReached { try set("day", runStartS + waitS < Self.dayS ? 1 : 2) }
      }
    }
    peak = series.viewers.max() ?? 0
    if lastS - firstS <= Self.dayS {
      try set("audience.curve", Self.curve(series, midnightS: midnightS, factor: factor))
      for key in ["table", "column", "channel", "time_zone"] { try set("audience.\(key)", "") }
    } else {
      if let lengthS = lengthS.map({ min($0, 30 * Self.dayS) }) {
        firstS = clock == .elapsed ? 0 : kickOffS.map { Self.busiest($0, lengthS: lengthS, in: series) } ?? firstS
        lastS = firstS + lengthS
      }
      let (from, count) = (firstS, max(1, Int(((lastS - firstS) / 60).rounded(.up))))
      let weekday =
        clock == .dates
        ? Weekday.thursday.adding(days: Int((from / Self.dayS).rounded(.down)))
        : Self.text(root["weekday"]).flatMap(Weekday.init) ?? Scenario().weekday
      days = try inputs.value(of: selection + ["\(from) \(count) \(factor) \(midnightS) \(weekday)"]) {
        AudienceDays(
          minutes: series.minutes(from: from, count: count), times: factor,
          start: .seconds(Self.secondOfDay(from - midnightS)), weekday: weekday)
      }
      guard let found = days?.peak, found > 0, found <= 1e9 else {
        throw InputError(
          InputPlace(source: source), "the table has no viewers while \(key) is on air, or more than 1e9",
          suggestion: LiveAudienceSettings.adviceOnMissedEvent)
      }
      if lengthS != nil { peak = found / factor }
    }
    let span = [firstS, lastS].map { time in
      (days != nil && clock == .dates ? DateText.isoText(microseconds: Int64(time * 1e6)).prefix(10) + " " : "")
        + Self.clockText(time - midnightS).prefix(5)
    }
    note =
      "\(source): read \(column) from \(span[0]) to \(span[1]), with a peak of \(DisplayNumber.significant(peak, digits: peak < 100 ? 3 : 9))"
    note += remarks
    if lengthS == nil, lastS - firstS < 20 * 3_600 {
      note += "; it repeats daily, with a straight line across the other hours (for an event, set \(key).length)"
    }
  }

  private static func read(_ source: String, for audience: JSONNode?, isFitted: Bool, key: String, inputs: InputCache)
    throws
    -> (series: AudienceSeries, clock: AudienceExport.Clock, column: String, remarks: String)
  {
    let zone = text(audience?["time_zone"]).flatMap(LocalTime.init)
    if zone == nil, let node = audience?["time_zone"], let name = text(node) {
      throw InputError(
        node.place, "'\(name.shortened(to: 60))' is neither an offset nor a zone that this machine knows",
        suggestion: "+02:00, or Europe/Berlin with the package tzdata")
    }
    let table = try inputs.value(of: [source, zone?.name ?? ""]) {
      try AudienceExport(TextInput(path: source), zone: zone)
    }
    let (series, columns, _) = try table.channels(
      column: text(audience?["column"]) ?? (isFitted && table.columnNames == ["viewers"] ? "viewers" : nil),
      option: key + ".column", label: text(audience?["channel"]), wantsOne: true)
    guard series.count == 1 else {
      let choice = columns.count > 1 ? "column" : "channel"
      throw InputError(
        table.source, "it is not clear which \(choice) has the concurrent viewers",
        suggestion: "set \(key).\(choice) to one of \(AudienceExport.list(series.map(\.name)))")
    }
    let names = columns.contains(series[0].name) ? [series[0].name] : [columns[0], series[0].name]
    let unused = table.columnNames.filter { !columns.contains($0) && text(audience?["column"]) == nil }
    let remarks =
      (unused.isEmpty ? "" : "; not used: \(AudienceExport.list(unused, limit: 50))")
      + (table.unsettledDate.map { "; '\($0)' is read with the day first" } ?? "")
    let column = "the column " + names.map { "'\($0.shortened(to: 60))'" }.joined(separator: " of ")
    return (series[0], table.clock, column, remarks)
  }

  /// The points as the JSON of `curve`, averaged down to as many as that may have.
  private static func curve(_ series: AudienceSeries, midnightS: Double, factor: Double) -> JSONValue {
    let (times, viewers) = (series.times.map { $0.rounded(.down) }, series.viewers)
    // The last row of a whole day may repeat the first time.
    let rows = times.indices.filter { times[$0] < times[0] + dayS && ($0 == 0 || times[$0] > times[$0 - 1]) }
    let step = (rows.count + AudiencePoint.mostPoints - 1) / AudiencePoint.mostPoints
    return .array(
      stride(from: 0, to: rows.count, by: step).map { start in
        let part = rows[start...].prefix(step)
        return [
          "at": .text(clockText(times[rows[start + part.count / 2]] - midnightS)),
          "viewers": .number(factor * part.reduce(0) { $0 + viewers[$1] } / Double(part.count)),
        ]
      })
  }

  /// The start of an event, on the day of the table that gives it the most viewing.
  private static func busiest(_ timeOfDayS: Double, lengthS: Double, in series: AudienceSeries) -> Double {
    let first = series.span.lowerBound - secondOfDay(series.span.lowerBound - timeOfDayS)
    let minutes = series.minutes(from: first, count: Int((series.span.upperBound - first) / 60))
    let sums = stride(from: 0, to: minutes.count, by: 1_440).map {
      minutes[$0...].prefix(Int(max(1, lengthS / 60))).reduce(0, +)
    }
    return first + dayS * Double(sums.firstIndex(of: sums.max() ?? 0) ?? 0)
  }

  // The decoder reports values that these cannot read.

  private static func text(_ node: JSONNode?) -> String? {
    node.flatMap { $0.value == .null || $0.value == "" ? nil : $0.value.plainText }
  }

  private static func clock(_ node: JSONNode?) -> Double? {
    text(node).flatMap { try? Quantity.clockNanoseconds($0) }.map { Double($0) / 1e9 }
  }

  private static func duration(_ node: JSONNode?) -> Double? {
    text(node).flatMap { try? Quantity.nanoseconds($0) }.map { Double($0) / 1e9 }
  }

  private static func secondOfDay(_ seconds: Double) -> Double { seconds - (seconds / dayS).rounded(.down) * dayS }

  private static func clockText(_ seconds: Double) -> String {
    Quantity.text(baseUnits: Int64(secondOfDay(seconds)) * 1_000_000_000, .clockTime)
  }
}
