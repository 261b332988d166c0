import Scenarios
import TextFormats

/// A table of simultaneous viewers over time, as dashboards export it.
///
/// Times are times of day, dates with a time, or Unix times; only the time of day is used.
enum AudienceTable {
  private static let timeNames = ["at", "time", "timestamp", "datetime", "date", "minute", "interval", "start"]
  private static let viewerNames = ["concurren", "simultan", "ccv", "viewers", "audience", "plays", "views", "value"]
  private static let dayS = 86_400.0

  /// The points as the JSON of `live[].audience.curve`.
  static func curve(_ input: TextInput) throws -> JSONValue {
    let reader = try TableReader(
      input,
      TableLayout.Hints(allowsBareData: true) { name in
        timeNames.contains(name) || viewerNames.contains { name.contains($0) }
      })
    let columns = try columns(of: reader.header)
    var points: [(timeS: Double, viewers: Double, line: Int)] = []
    while let row = try reader.next() {
      guard row.count > max(columns.time, columns.viewers) else {
        throw InputError(row.place(0), "expected a time and a number of viewers")
      }
      // Dashboards leave the minutes without data empty.
      if row[columns.viewers].isEmpty { continue }
      var (timeS, isClock) = try time(in: row, at: columns.time)
      // A time of day that is much earlier than the one before it is after midnight.
      if isClock, let last = points.last?.timeS { timeS += ((last - timeS) / dayS + 0.25).rounded() * dayS }
      points.append((timeS, try row.double(columns.viewers, in: 0...1e9), row.line))
    }
    points.sort { $0.timeS < $1.timeS }
    guard let first = points.first else { throw InputError(InputPlace(source: reader.source), "the table has no rows") }
    // The last row of a whole day may repeat the first time.
    points.removeAll { $0.timeS == first.timeS + dayS }
    for (before, point) in zip(points, points.dropFirst()) {
      let place = InputPlace(source: reader.source, line: point.line)
      guard point.timeS - before.timeS >= 1 else {
        throw InputError(
          place, "line \(before.line) has the same time", suggestion: "one row for each time, of one channel")
      }
      guard point.timeS - first.timeS < dayS else {
        throw InputError(place, "a curve covers up to 24 hours", suggestion: "keep the rows of one day or one event")
      }
    }
    let step = (points.count + AudiencePoint.mostPoints - 1) / AudiencePoint.mostPoints
    return .array(
      stride(from: 0, to: points.count, by: step).map { start in
        let part = points[start...].prefix(step)
        let second = Int64(points[start + part.count / 2].timeS.rounded(.down))
        return [
          "at": .text(Quantity.text(baseUnits: (second % 86_400 + 86_400) % 86_400 * 1_000_000_000, .clockTime)),
          "viewers": .number(part.reduce(0) { $0 + $1.viewers } / Double(part.count)),
        ]
      })
  }

  private static func columns(of header: TableHeader) throws(InputError) -> (time: Int, viewers: Int) {
    let names = header.names.map(TableLayout.key)
    let time = timeNames.lazy.compactMap { name in names.firstIndex(of: name) }.first ?? 0
    let others = names.indices.filter { $0 != time }
    guard others.count > 1 else { return (time, others.first ?? 1) }
    let named = viewerNames.lazy.map { name in others.filter { names[$0].contains(name) } }.first { !$0.isEmpty }
    guard let named, named.count == 1 else {
      throw InputError(
        header.place, "it is not clear which column has the simultaneous viewers",
        suggestion: "keep only the time and that column")
    }
    return (time, named[0])
  }

  /// Seconds on the clock in which the time is written, and whether it lacks a date.
  private static func time(in row: CSVRow, at column: Int) throws(InputError) -> (seconds: Double, isClock: Bool) {
    let text = row[column]
    if let number = Double(text), (1e9..<1e13).contains(number) {
      return (number > 1e11 ? number / 1_000 : number, false)
    }
    // A scenario has local times, so a zone is ignored.
    let local = text.replacing(/(:\d\d(?:\.\d+)?)\s*(?:Z|[A-Z]{3,4}|[+-]\d\d:?\d\d)$/) { $0.1 }
    let bytes = Array(local.utf8)
    if let clock = bytes.withUnsafeBytes(DateText.readTimeOfDay) { return (Double(clock) / 1e6, true) }
    switch bytes.withUnsafeBytes({ DateText.read($0) }) {
    case .time(let time): return (Double(time) / 1e6, false)
    case .ambiguous:
      // Either order has the same time of day.
      guard case .time(let time) = bytes.withUnsafeBytes({ DateText.read($0, order: .dayFirst) }) else { break }
      return ((Double(time) / 1e6).truncatingRemainder(dividingBy: dayS), true)
    case .invalid: break
    }
    throw InputError(
      row.place(column), "'\(text.shortened(to: 40))' is not a time", suggestion: "20:15, or 2026-01-31 20:15:00")
  }
}
