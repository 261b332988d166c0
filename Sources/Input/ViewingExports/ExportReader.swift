import AccessLogs
import SimEngine
package import TextFormats
import ViewingData

/// One row of an export; NaN is a missing value.
struct ExportRow: BitwiseCopyable {
  /// Seconds since 1970 if the day comes first in the date, and if the month does.
  var times: SIMD2<Double>
  var title: Int32
  var site: Int32
  var plays: Float
  /// For one play.
  var watch: Float
  var position: Float
  var length: Float
  var bitrate: Float
  var isPhone: Bool

  /// The watch time of all of its plays in whole seconds, or their number if that is unknown.
  var weight: Double { max(1, (Double(plays) * Double(watch > 0 ? min(86_400, watch) : 1)).rounded()) }

  /// The bit rate as a whole number; players report 0 or a few bit/s where they know none.
  var kbps: Double? { bitrate >= 10 ? min(500_000, Double(bitrate).rounded()) : nil }
}

/// Reads session exports and tables of daily plays, each in one pass, into a temporary file.
package struct ExportReader {
  private struct File {
    let rows: Range<Int>
    let columns: ExportColumns
  }

  let options: ExportOptions
  private(set) var titles = ColumnNames(ignoresCase: false)
  private(set) var sites = ColumnNames(ignoresCase: true)
  private(set) var viewers = DistinctCount()
  /// Whether the times are in UTC, and not in local time without a zone.
  private(set) var isUTC = false
  private(set) var source = InputPlace(source: "")
  private var times: ExportTimes
  private let rows = ScratchArray<ExportRow>()
  private var files: [File] = []
  private var skipped: [String: (count: Int, first: InputPlace)] = [:]
  private var phones: [String: Bool] = [:]

  private static let titleLimit = 2_000_000
  private static let siteLimit = 10_000

  package init(_ options: ExportOptions) {
    self.options = options
    times = ExportTimes(order: options.dateOrder)
  }

  package var rowCount: Int { rows.count }

  package func has(_ role: ColumnRole) -> Bool { files.contains { $0.columns[role] != nil } }

  /// How the files were read; those with the same columns have one line.
  package var columnSummaries: [String] { Set(files.map(\.columns.summary)).sorted() }

  /// The rows that were left out, one line for each cause.
  package var skippedRows: [String] {
    skipped.sorted { $0.key < $1.key }.map { "\($1.count) row\($1.count == 1 ? "" : "s") \($0), first at \($1.first)" }
  }

  /// Reads one file.
  ///
  /// - Parameters:
  ///   - site: replaces the file's own sites.
  ///   - progress: is given the stored bytes that have been read.
  package mutating func read(_ input: TextInput, site: String?, progress: (Int64) throws -> Void) throws {
    let table = try input.exportRows(givenNames: options.columns.values.map(\.name))
    var columns = try ExportColumns(table, options: options, source: input.source)
    if let first = files.first, (first.columns[.plays] == nil) != (columns[.plays] == nil) {
      throw InputError(InputPlace(source: input.source), "sessions and counts of plays cannot be fitted together")
    }
    if files.isEmpty { source = InputPlace(source: input.source) }
    let layout = Layout(&columns, sample: table.sample)
    let hasPlainNumbers = table.marks.isPlain
    let first = rows.count
    var units = UnitInference()
    var batch: [ExportRow] = []
    while let cells = try table.next() {
      let cells = ExportCells(cells: cells, rows: table, hasPlainNumbers: hasPlainNumbers, source: input.source)
      guard let row = try row(cells, layout, site: site) else { continue }
      units.add(row)
      batch.append(row)
      guard batch.count == 16_384 else { continue }
      try rows.append(contentsOf: batch)
      batch.removeAll(keepingCapacity: true)
      try progress(input.stream.readBytes)
    }
    try rows.append(contentsOf: batch)
    try units.resolve(&columns, source: input.source)
    files.append(File(rows: first..<rows.count, columns: columns))
    let time = table.sample.first?.dropFirst(layout.timeOfDay ?? layout.time).first ?? ""
    isUTC = isUTC || columns.isUTC || times.hasUnixTimes || ExportTimes.hasZone(time)
  }

  /// The indices of the columns, for the loop over the rows.
  private struct Layout {
    typealias Duration = (index: Int?, isClock: Bool)
    let time: Int
    let timeOfDay: Int?
    let title: Int
    let plays: Int?
    let watch: Duration
    let isWatchMean: Bool
    let position: Duration
    let length: Duration
    let bitrate: Int?
    let device: Int?
    let viewer: Int?
    let site: Int?

    init(_ columns: inout ExportColumns, sample: [[String]]) {
      func duration(_ role: ColumnRole) -> Duration {
        guard let index = columns[role]?.index else { return (nil, false) }
        let isClock = sample.contains { index < $0.count && ExportCells.seconds(ofClock: $0[index]) != nil }
        if isClock { columns[role]?.unit = .seconds }
        return (index, isClock)
      }
      time = columns[.time]?.index ?? 0
      timeOfDay = columns.timeOfDay?.index
      title = columns[.title]?.index ?? 0
      plays = columns[.plays]?.index
      isWatchMean = columns[.watch] == nil
      watch = duration(isWatchMean ? .meanWatch : .watch)
      position = duration(.position)
      length = duration(.length)
      bitrate = columns[.bitrate]?.index
      device = columns[.device]?.index
      viewer = columns[.viewer]?.index
      site = (columns[.site] ?? columns[.country])?.index
    }
  }

  private mutating func skip(_ cause: String, _ place: InputPlace) -> ExportRow? {
    skipped[cause, default: (0, place)].count += 1
    return nil
  }

  private mutating func row(_ cells: ExportCells, _ layout: Layout, site given: String?) throws -> ExportRow? {
    guard let cell = cells[layout.time] else { return skip("without a time", cells.place(layout.time)) }
    guard var time = try times.read(cell, number: cells.number(layout.time), at: { cells.place(layout.time) }) else {
      if TableLayout.isTotalsLabel(cells.text(layout.time) ?? "") {
        return skip("with totals", cells.place(layout.time))
      }
      throw cells.error(layout.time, isNo: "a date", suggestion: "write it like 2026-01-31 20:15:00, or as a Unix time")
    }
    if let column = layout.timeOfDay {
      guard let clock = cells[column].flatMap(DateText.readTimeOfDay) else {
        throw cells.error(column, isNo: "a time of day")
      }
      time += Double(clock) / 1e6
    }
    guard let title = cells.text(layout.title), !title.allSatisfy(\.isWhitespace), title != "NULL", title != "\\N"
    else {
      return skip("without a title", cells.place(layout.title))
    }
    var plays: Float = 1
    if let column = layout.plays {
      if TableLayout.isTotalsLabel(title) { return skip("with totals", cells.place(layout.title)) }
      plays = try cells.quantity(column, isWhole: true)
      guard plays > 0 else { return plays == 0 ? nil : skip("without a number of plays", cells.place(column)) }
      guard plays == plays.rounded() else { throw cells.error(column, isNo: "a whole number") }
    }
    let watch = try cells.quantity(layout.watch.index, isClock: layout.watch.isClock)
    if watch == 0, layout.plays == nil {
      return skip("in which nothing was watched", cells.place(layout.watch.index ?? 0))
    }
    if let viewer = cells[layout.viewer] { viewers.add(hash: StreamKey.mixed(NameTable.hash(viewer))) }
    let site = given ?? cells.text(layout.site) ?? (layout.site == nil ? "edge" : "unknown")
    let row = ExportRow(
      times: time, title: titles.number(of: title), site: sites.number(of: site == "all" ? "site-all" : site),
      plays: plays,
      watch: layout.isWatchMean ? watch : watch / plays,
      position: try cells.quantity(layout.position.index, isClock: layout.position.isClock),
      length: try cells.quantity(layout.length.index, isClock: layout.length.isClock),
      bitrate: try cells.quantity(layout.bitrate), isPhone: cells.text(layout.device).map { isPhone($0) } ?? false)
    guard row.title < Self.titleLimit else {
      throw InputError(cells.place(layout.title), "more than \(Self.titleLimit) titles, which is the limit")
    }
    guard row.site < Self.siteLimit else {
      throw InputError(
        cells.place(layout.site ?? 0), "more than \(Self.siteLimit) sites, which is the limit",
        suggestion: "--columns site=none,country=none makes one site")
    }
    return row
  }

  private mutating func isPhone(_ device: String) -> Bool {
    if let known = phones[device] { return known }
    let name = device.lowercased()
    let isPhone = ["phone", "mobile", "handheld"].contains { name.contains($0) } || ["ios", "android"].contains(name)
    if phones.count < 100_000 { phones[device] = isPhone }
    return isPhone
  }

  /// Calls `body` with the time of each row, and with its values in seconds and kbit/s.
  func forEach(_ body: (_ time: Double, ExportRow) throws -> Void) throws {
    let choice = try times.choice()
    for file in files {
      let columns = file.columns
      let factors = [columns[.watch] ?? columns[.meanWatch], columns[.position], columns[.length], columns[.bitrate]]
        .map {
          $0?.unit?.factor ?? 1
        }
      try rows.forEachBatch(in: file.rows) { batch in
        for var row in batch {
          row.watch = Float(Double(row.watch) * factors[0])
          row.position = Float(Double(row.position) * factors[1])
          row.length = Float(Double(row.length) * factors[2])
          row.bitrate = Float(Double(row.bitrate) * factors[3])
          try body(row.times[choice], row)
        }
      }
    }
  }
}
