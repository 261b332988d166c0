package import TextFormats

// Reads `--columns`, and applies it to a format.
extension LogColumns {
  private static let roles: KeyValuePairs<String, FieldRole> = [
    "time": .time, "start": .time, "end": .time, "time_dmy": .time, "time_mdy": .time, "date": .date, "date_dmy": .date,
    "date_mdy": .date, "client": .client, "request": .requestLine, "method": .method, "url": .url, "id": .url,
    "host": .host, "query": .query, "status": .status, "bytes": .bytes, "size": .bytes, "duration": .seconds,
    "duration_s": .seconds, "duration_ms": .milliseconds, "duration_us": .microseconds, "duration_ns": .nanoseconds,
    "cache": .cache, "range": .range, "range_start": .rangeStart, "range_end": .rangeEnd, "agent": .agent,
    "site": .site,
  ]

  private static let place = InputPlace(source: "--columns")

  /// Reads a list of `ROLE=COLUMN`, where a column is a number from 1, a name, or `none`.
  package init(_ text: String) throws(InputError) {
    self.init()
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let sides = part.split(separator: "=", maxSplits: 1).map(String.init)
      guard sides.count == 2 else {
        throw InputError(Self.place, "'\(part)' is not ROLE=COLUMN", suggestion: "for example time=1,url=3,bytes=5")
      }
      guard let role = Self.roles.first(where: { $0.key == sides[0] })?.value else {
        let names = Self.roles.map(\.key)
        throw InputError(
          Self.place, "there is no role '\(sides[0])'",
          suggestion: NameSuggestion.phrase(for: sides[0], in: names) ?? "known: \(names.joined(separator: ", "))")
      }
      entries.append((sides[0], role, sides[1]))
    }
  }

  /// Whether a header has a name that is asked for here; `key` is spelled as `TableLayout.key` does.
  func names(_ key: String) -> Bool { entries.contains { Int($0.column) == nil && TableLayout.key($0.column) == key } }

  /// Gives the fields their roles.
  func apply(to format: inout LineFormat) throws(InputError) {
    for entry in entries {
      let isClock = entry.role == .time && entries.contains { $0.role == .date }
      format.ignore(entry.role.alternatives + (entry.role.alternatives.contains(.seconds) ? [.moreMilliseconds] : []))
      format.settledRoles += entry.role.alternatives
      if entry.role == .time { format.ignore(isClock ? [.clock] : [.date, .clock]) }
      if entry.role == .cache { format.ignore([.route]) }
      if entry.role == .cache || entry.role == .range {
        for index in format.sources.indices { format.sources[index].wasEmpty = false }
      }
    }
    for (key, role, column) in entries where column != "none" {
      let sources = format.sources
      let found =
        Int(column).flatMap { number in sources.firstIndex { $0.column == number && number > 0 } }
        ?? sources.firstIndex { $0.name == column }
        ?? sources.firstIndex { !$0.name.isEmpty && TableLayout.key($0.name) == TableLayout.key(column) }
      guard let index = found else {
        throw InputError(
          Self.place, "the log has no column '\(column)'",
          suggestion: NameSuggestion.phrase(for: column, in: sources.map(\.name))
            ?? "simrun logs FILE lists the columns")
      }
      format.sources[index].role = role == .time && entries.contains { $0.role == .date } ? .clock : role
      (format.sources[index].isGuess, format.sources[index].isDeclared) = (false, true)
      format.sources[index].isUnitAssumed = key == "duration"
      if key == "start" || key == "end" { (format.stampsEnd, format.isStampGuessed) = (key == "end", false) }
      if key.hasSuffix("_dmy") || key.hasSuffix("_mdy") {
        format.dateOrder = key.hasSuffix("_dmy") ? .dayFirst : .monthFirst
      }
    }
  }
}
