import SimEngine
package import TextFormats

/// The rows that are plays of a title in the fitted period.
struct PlayedRows {
  var store: RowStore
  let period: ExportPeriod

  @inline(__always)
  func forEach(_ body: (ExportRow) throws -> Void) rethrows {
    try store.forEach { if $0.omission == nil, $0.plays > 0, period.contains($0.time) { try body($0) } }
  }
}

/// What an export says was played, after its repeats, sums and defects have been dealt with.
///
///     sessions: merge repeated views ---------------.
///                                                    +--> period --> title lengths --> start positions
///     counts:   remove subtotals, running totals ---'
package struct ExportRecord {
  /// What one row of the export is.
  package let rowKind: ExportOptions.RowKind
  /// Whether the rows have no count, so that their plays were estimated from their watch time.
  package var sumsWatchTime = false
  /// Whether the times are the ends of the sessions.
  package var hasEndTimes = false
  package let rowCount: Int
  package let period: ExportPeriod
  package let lengths: TitleLengths
  package private(set) var ledger: RowLedger
  package let source: InputPlace
  package let titleNames: [String]
  /// By title: its name for people if the title is an id, and else an empty text.
  package let titleLabels: [String]
  package private(set) var sites: ExportSites
  /// An estimate; `nil` if the rows do not name viewers.
  package private(set) var viewers: Int?
  /// The plays and the seconds of the rows that are kept.
  package private(set) var plays = 0.0
  package private(set) var watchedS = 0.0
  package private(set) var hasPhones = false
  /// Whether all sessions are live, so that sites and ladder are theirs.
  package var isAllLive = false
  /// The roles that some file has a column for.
  package var roles: [ColumnRole] = []
  /// The vendor whose columns all files have.
  package var vendor: String?
  /// Each role with its column, once for each way in which files were read.
  package var columnSummaries: [[String]] = []
  /// Whether the watch time is the time from the start to the end, for lack of a column.
  package var watchesUntilEnd = false
  /// The columns of numbers that have no role, and then the empty ones.
  package var unusedNumbers: [String] = []

  package let options: ExportOptions
  private var rows: PlayedRows

  /// A record of cleaned rows, which `tally` completes.
  package init(
    _ store: RowStore, rowKind: ExportOptions.RowKind, period: ExportPeriod, ledger: RowLedger, parser: RowParser,
    rowCount: Int, options: ExportOptions
  ) {
    self.rowKind = rowKind
    self.period = period
    self.ledger = ledger
    self.rowCount = rowCount
    self.options = options
    source = InputPlace(source: ledger.sources.first ?? "")
    titleNames = parser.titles.names
    titleLabels = parser.labels
    rows = PlayedRows(store: store, period: period)
    lengths = TitleLengths(rows, titles: titleNames.count, hasSessions: rowKind == .sessions, given: options.lengthS)
    sites = ExportSites(names: parser.sites.names)
  }

  /// Adds up the rows, and finds the start positions that they lack; to be called once, after `roles` is set.
  package mutating func tally() throws {
    if tallyChanges() { rows.store = try StartPositions.fromEarlierViews(rows, lengths: lengths, ledger: &ledger) }
  }

  package func has(_ role: ColumnRole) -> Bool { roles.contains(role) }

  /// The title of the first row that was dropped or changed for a reason.
  package func firstTitle(_ reason: RowLedger.Reason) -> String { titleNames[ledger[reason].firstTitle] }

  /// Calls `body` with each row that is kept; an implausible watch time is missing there.
  @inline(__always)
  func forEach(_ body: (ExportRow) throws -> Void) rethrows {
    try rows.forEach { row in
      var row = row
      let title = Int(row.title)
      if !(row.watch < lengths.stuckFromS[title]) { row.watch = .nan }
      if row.position.isNaN { row.position = StartPositions.fromEnd(of: row, lengthS: lengths.seconds[title]) }
      row.site = sites.numbers[Int(row.site)]
      try body(row)
    }
  }

  /// Calls `body` with each live session of the period that has a watch time.
  package func forEachLiveView(_ body: (_ title: Int, _ startS: Double, _ watchS: Double, _ kbps: Double?) -> Void) {
    guard rowKind == .sessions, has(.live) else { return }
    rows.store.forEach { row in
      guard isAllLive ? row.omission == nil : row.isLiveView, row.time >= period.start, period.contains(row.time) else {
        return
      }
      body(Int(row.title), row.time - period.start, row.watchedS, row.kbps)
    }
  }

  /// Calls `body` with the plays that are kept, live or not, before the length of a title or a ladder limits them.
  ///
  /// The plays of a period come in several parts. A missing watch time is the title's mean, or NaN.
  package func forEachPlay(_ body: (_ startS: Double, _ plays: Double, _ watchS: Double, _ kbps: Double?) -> Void) {
    forEachLiveView { _, startS, watchS, kbps in body(startS, 1, watchS, kbps) }
    guard !isAllLive else { return }
    let parts = period.stepS == 0 ? 1.0 : 16
    forEach { row in
      let watchS = row.watch > 0 ? Double(row.watch) : lengths.meanWatchS[Int(row.title)]
      let spanS = period.span(at: row.time)
      for part in stride(from: 0.5, to: parts, by: 1) {
        let startS = row.time - period.start + spanS * part / parts
        if 0..<period.lengthS ~= startS { body(startS, row.plays / parts, watchS, row.kbps) }
      }
    }
  }

  /// Counts what `forEach` leaves out and changes, and merges small countries.
  ///
  /// - Returns: whether some viewer's view has no start position.
  private mutating func tallyChanges() -> Bool {
    var distinct = DistinctCount()
    var playsBySite = sites.names.map { _ in 0.0 }
    var lacksPositions = false
    rows.store.forEach { row in
      if rowKind == .sessions, row.isLiveView, !period.contains(row.time) { return ledger.add(.outsidePeriod, row) }
      guard row.omission == nil, row.plays > 0 else { return }
      guard period.contains(row.time) else {
        return ledger.add(period.plausible.contains(row.time) ? .outsidePeriod : .strayDate, row)
      }
      let lengthS = lengths.seconds[Int(row.title)]
      plays += row.plays
      playsBySite[Int(row.site)] += row.plays
      hasPhones = hasPhones || row.isPhone
      if row.viewer != 0 { distinct.add(hash: StreamKey.mixed(UInt64(row.viewer))) }
      if row.length > 0, !(0.9...1.1 ~= Double(row.length) / lengthS), row.length > 10 { ledger.add(.wrongLength, row) }
      guard row.watch < lengths.stuckFromS[Int(row.title)] else {
        if !row.watch.isNaN { ledger.add(row.watch > 86_400 ? .impossibleWatch : .stuckWatch, row) }
        return
      }
      watchedS += row.watchedS.rounded()
      if Double(row.watch) > 1.05 * (lengthS - (row.position > 0 ? Double(row.position) : 0)) + 5 {
        ledger.add(.longerThanTitle, row)
      }
      guard row.position.isNaN else { return }
      let start = StartPositions.fromEnd(of: row, lengthS: lengthS)
      if start > 0 { ledger.add(.startFromEnd, row) }
      if start.isNaN, row.viewer != 0, rowKind == .sessions { lacksPositions = true }
    }
    viewers = distinct.estimate > 0 ? distinct.estimate : nil
    if has(.country), !has(.site) { sites.mergeSmall(plays: playsBySite, keeping: options.keptSites) }
    return lacksPositions
  }
}
