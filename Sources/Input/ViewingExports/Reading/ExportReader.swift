package import TextFormats

/// Reads session exports and tables of daily plays, each in one pass, into a temporary file.
package struct ExportReader {
  /// The files that have the same header; they are read in the same way.
  private struct Format {
    let header: [String]
    var columns: ExportColumns
    var units = ValueHistograms()
  }

  let options: ExportOptions
  private var collector: RowCollector
  /// Whether the times are in UTC, and not in local time without a zone.
  private(set) var isUTC = false
  private var formats: [Format] = []
  /// By file: its place in `formats`; `nil` for a file without rows.
  private var formatNumbers: [Int?] = []

  package init(_ options: ExportOptions) {
    self.options = options
    collector = RowCollector(dateOrder: options.dateOrder)
  }

  var parser: RowParser { collector.parser }
  var ledger: RowLedger { collector.ledger }
  var rowCount: Int { collector.rowCount }
  var source: InputPlace { InputPlace(source: ledger.sources.first ?? "") }
  var allColumns: [ExportColumns] { formats.map(\.columns) }
  var hasCounts: Bool { formats.first?.columns.hasCounts ?? false }

  func has(_ role: ColumnRole) -> Bool { formats.contains { $0.columns[role] != nil } }

  /// Reads one file.
  ///
  /// - Parameters:
  ///   - site: replaces the file's own sites.
  ///   - progress: is given the stored bytes that have been read.
  package mutating func read(_ input: TextInput, site: String?, progress: (Int64) throws -> Void) throws {
    let table = try input.exportRows(givenNames: options.columns.values.map(\.name))
    try table.refuseColumnsOfDates(source: input.source)
    let file = UInt16(ledger.sources.count)
    collector.ledger.sources.append(input.source)
    let number = try format(of: table, source: input.source)
    formatNumbers.append(number)
    guard let number else { return }
    let layout = RowLayout(formats[number].columns)
    try collector.read(
      table, of: input, layout: layout, file: file, site: site, values: &formats[number].units, progress: progress)
    let time = formats[number].columns.samples[layout.timeOfDay ?? layout.time].filled.first ?? ""
    isUTC = isUTC || formats[number].columns.isUTC || parser.times.hasUnixTimes || ExportTimes.hasZone(time)
  }

  /// The place of a table's header in `formats`; `nil` if it has no rows.
  private mutating func format(of table: any ExportRows, source: String) throws -> Int? {
    let withUnits = table.names.indices.filter { column in
      table.sample.prefix(20).contains { column < $0.count && ExportCells.unit(ofValue: $0[column]) != nil }
    }
    let header = table.names + withUnits.map { "\($0)" }
    if let known = formats.firstIndex(where: { $0.header == header }) { return known }
    if table.sample.isEmpty, try table.next() == nil { return nil }
    let columns = try ExportColumns(table, options: options, source: source)
    if let first = formats.first?.columns {
      guard first.hasCounts == columns.hasCounts, (first[.plays] == nil) == (columns[.plays] == nil) else {
        throw InputError(
          InputPlace(source: source), "sessions, counts of plays and sums of watch time cannot be fitted together")
      }
    }
    formats.append(Format(header: header, columns: columns))
    return formats.count - 1
  }

  /// Accepts a few rounded ids, warns of more, and refuses many rounded titles.
  private func checkRoundedIDs() throws(InputError) {
    let advice = "use the file as it was exported"
    let titles = ledger[.roundedTitle]
    if let place = ledger.firstPlace(.roundedTitle), titles.rows * 20 > rowCount {
      if titles.rows * 4 > rowCount, let number = formatNumbers[titles.firstFile] {
        throw formats[number].columns.roundedTitles(as: parser.titles.names[titles.firstTitle], at: place)
      }
      InputWarnings.post(
        place,
        "a spreadsheet has rounded the title's id in \(titles.rows * 100 / rowCount) % of the rows, which may merge titles",
        suggestion: advice)
    }
    guard let place = ledger.firstPlace(.roundedID), ledger[.roundedID].rows * 20 > rowCount else { return }
    InputWarnings.post(
      place,
      "a spreadsheet has rounded the id of the view or viewer in \(ledger[.roundedID].rows * 100 / rowCount) % of the "
        + "rows, so viewers may be missed and repeated views may count twice", suggestion: advice)
  }

  /// Hands over the rows, with their values in seconds and kbit/s, and their start positions.
  ///
  /// - Throws: `InputError` if a unit or the order of day and month is ambiguous.
  mutating func takeRows() throws -> RowStore {
    try checkRoundedIDs()
    let isMonthFirst = try parser.times.isMonthFirst()
    for number in formats.indices {
      let units = formats[number].units
      try units.resolve(&formats[number].columns)
    }
    let factors = formatNumbers.map { number in
      func factor(_ role: ColumnRole) -> Double? { number.flatMap { formats[$0].columns[role]?.unit?.factor } }
      return (
        watch: factor(.watch) ?? factor(.meanWatch) ?? 1, position: factor(.position) ?? 1,
        endPosition: factor(.endPosition) ?? .nan, length: factor(.length) ?? 1, bitrate: factor(.bitrate) ?? 1
      )
    }
    let sumsWatchTime = hasCounts && !has(.plays)
    return try collector.takeRows(factors: factors, isMonthFirst: isMonthFirst, sumsWatchTime: sumsWatchTime)
  }
}
