import TextFormats

/// The columns that are read from one file: those that the user names, and otherwise the best by their names.
struct ExportColumns {
  struct Column {
    let index: Int
    let name: String
    var unit: ColumnUnit?
    /// Whether the unit, or the role of a column called duration, was inferred from the values.
    var isGuess = false
  }

  private var columns: [ColumnRole: Column] = [:]
  /// The column with the time of day, where the time column has only the date.
  private(set) var timeOfDay: Column?
  /// Whether times without a zone are UTC and not local times.
  private(set) var isUTC = false

  subscript(role: ColumnRole) -> Column? {
    get { columns[role] }
    set { columns[role] = newValue }
  }

  init(_ rows: any ExportRows, options: ExportOptions, source: String) throws(InputError) {
    let keys = rows.names.map(TableLayout.key)
    let place = InputPlace(source: source, line: max(1, rows.line))
    let header = "the columns are \(rows.names.prefix(20).joined(separator: ", ").shortened(to: 300))"
    func values(_ index: Int) -> [String] { rows.sample.map { index < $0.count ? $0[index] : "" } }
    func column(_ index: Int) -> Column {
      Column(index: index, name: rows.names[index].shortened(to: 60), unit: ColumnRole.meanings[keys[index]]?.unit)
    }
    for role in ColumnRole.allCases {
      guard let given = options.columns[role], given.name != "none" else { continue }
      let index = keys.firstIndex(of: TableLayout.key(given.name)) ?? UInt16(given.name).map { Int($0) - 1 }
      guard let index, keys.indices.contains(index) else {
        throw InputError(
          place, "there is no column '\(given.name)'",
          suggestion: NameSuggestion.phrase(for: given.name, in: rows.names) ?? header)
      }
      var chosen = column(index)
      chosen.unit = given.unit ?? chosen.unit.flatMap { role.units.contains($0) ? $0 : nil }
      columns[role] = chosen
    }
    let taken = columns.values.map(\.index).sorted()
    func candidates(_ role: ColumnRole) -> [Int] {
      // Vendors export every column, including those that a customer leaves empty.
      func rank(_ index: Int) -> Int {
        let isEmpty = values(index).count(where: \.isEmpty) * 2 > rows.sample.count
        return (ColumnRole.meanings[keys[index]]?.rank ?? 0) + (isEmpty ? 1_000 : 0)
      }
      return keys.indices.filter { ColumnRole.meanings[keys[$0]]?.role == role && !taken.contains($0) }
        .sorted { rank($0) < rank($1) }
    }
    for role in ColumnRole.allCases where options.columns[role] == nil {
      guard let best = candidates(role).first else { continue }
      guard keys.count(where: { $0 == keys[best] }) == 1 else {
        throw InputError(
          place, "the column '\(column(best).name)' appears twice", suggestion: "--columns \(role.rawValue)=\(best + 1)"
        )
      }
      columns[role] = column(best)
    }
    if let site = columns[.site], options.columns[.site] == nil,
      columns[.country] != nil && (options.columns[.country] != nil || values(site.index).allSatisfy(\.isEmpty))
    {
      columns[.site] = nil
    }
    if columns[.site] != nil { columns[.country] = nil }

    func isTimeOfDay(_ index: Int) -> Bool {
      values(index).first.map { text in
        text.contains(":") && Array(text.utf8).withUnsafeBytes(DateText.readTimeOfDay) != nil
      } ?? false
    }
    if let clock = candidates(.time).first(where: isTimeOfDay),
      let date = ([columns[.time]?.index ?? clock] + candidates(.time)).first(where: { !isTimeOfDay($0) }),
      values(date).first.map({ $0.count <= 8 || !$0.contains(":") && Double($0) == nil }) == true
    {
      timeOfDay = column(clock)
      columns[.time] = column(date)
    }
    guard let time = columns[.time], let title = columns[.title] else {
      let role = columns[.time] == nil ? "time" : "title"
      throw InputError(
        place, "no column is named as the \(role == "time" ? "start time or date" : role)",
        suggestion: "name it with --columns \(role)=COLUMN; \(header)")
    }
    if let duration = candidates(.watch).first(where: { keys[$0].contains("duration") && Self.isBare(keys[$0]) }) {
      assign(duration: column(duration), Array(zip(values(title.index), values(duration))), options)
    }
    if columns[.watch] != nil { columns[.meanWatch] = nil }
    isUTC = keys[time.index].hasSuffix("utc")
    if keys[time.index] == "viewstart" { useMuxUnits(keys) }
  }

  private static func isBare(_ key: String) -> Bool {
    ColumnRole.meanings[key]?.rank == ColumnRole.meanings["duration"]?.rank
  }

  /// A column called duration is the length if it is the same in all rows of a title, and else the watch time.
  private mutating func assign(duration: Column, _ rows: [(title: String, value: String)], _ options: ExportOptions) {
    let first = Dictionary(rows) { first, _ in first }
    let isConstant = rows.allSatisfy { first[$0.title] == $0.value }
    let isWatch = columns[.watch]?.index == duration.index
    var guessed = duration
    guessed.isGuess = true
    if isWatch { columns[.watch] = guessed }
    guard isConstant, columns[.length] == nil, options.columns[.length] == nil,
      !isWatch || rows.count >= first.count + 5 || columns[.plays] != nil
    else { return }
    if isWatch { columns[.watch] = nil }
    columns[.length] = guessed
  }

  /// Mux Data gives times in UTC, durations in milliseconds and bit rates in bit/s.
  private mutating func useMuxUnits(_ keys: [String]) {
    let units: [String: ColumnUnit] = [
      "watchtime": .milliseconds, "viewplayingtime": .milliseconds, "viewcontentwatchtime": .milliseconds,
      "viewtotalcontentplaybacktime": .milliseconds, "videoduration": .milliseconds,
      "playersourceduration": .milliseconds, "weightedaveragebitrate": .bps,
    ]
    isUTC = true
    // determinism: each entry changes only itself.
    for (role, column) in columns where column.unit == nil { columns[role]?.unit = units[keys[column.index]] }
  }

  /// Each role with its column and unit.
  var summary: String {
    ColumnRole.allCases.compactMap { role in
      guard let column = columns[role] else { return nil }
      let clock = role == .time ? timeOfDay.map { " and \($0.name)" } ?? "" : ""
      let notes = [column.unit?.words[0], column.isGuess ? "guess" : nil].compactMap(\.self)
      return "\(role.rawValue)=\(column.name)\(clock)" + (notes.isEmpty ? "" : " (\(notes.joined(separator: ", ")))")
    }.joined(separator: ", ")
  }
}
