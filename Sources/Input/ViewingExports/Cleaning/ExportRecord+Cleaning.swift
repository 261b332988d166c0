import TextFormats

// Decides which steps of cleaning the rows of an export need.
extension ExportRecord {
  /// Takes the rows out of a reader.
  ///
  /// - Parameters:
  ///   - zone: the offset of the local time at a Unix time.
  ///   - progress: is given the share of the work that is done.
  package init(_ reader: inout ExportReader, zone: (Double) -> Double, progress: (Double) throws -> Void) throws {
    var store = try reader.takeRows()
    var ledger = reader.ledger
    let options = reader.options
    var columns = reader.allColumns
    let rowKind: ExportOptions.RowKind
    var hasEndTimes = false
    let sumsWatchTime = reader.hasCounts && !reader.has(.plays)
    try progress(0.1)
    if reader.hasCounts { store = try RepeatedCounts.merged(store, ledger: &ledger) }
    if ledger.sources.count > 1 {
      store = try OverlappingFiles.merged(store, hasCounts: reader.hasCounts, ledger: &ledger)
    }
    if reader.hasCounts {
      store = try Subtotals.removed(from: store, titles: reader.parser.titles.names, ledger: &ledger)
      rowKind = try Self.resolveRunningTotals(&store, of: reader, ledger: &ledger)
      if sumsWatchTime { store = try store.estimatingPlays(givenLengthS: options.lengthS) }
    } else {
      rowKind = .sessions
      let hasSamples = try Self.identifySamples(&store, columns: &columns)
      if hasSamples || reader.has(.view) || reader.has(.viewer) {
        store = try RepeatedViews.merged(store, ledger: &ledger)
      } else if columns.allSatisfy({ $0.timeStep == 0 }) {
        store = try RepeatedRows.merged(store, ledger: &ledger)
      }
      hasEndTimes = !reader.has(.time) || columns.allSatisfy(\.mayHaveEndTimes) && EndTimes.areShown(by: store)
      if hasEndTimes { store = try store.movedToStarts() }
    }
    try progress(0.4)
    let isAllLive = rowKind == .sessions && store.hasOnlyLiveViews
    if isAllLive { store = try store.includingLiveViews() }
    try Self.tallyOmissions(store, keepsLive: rowKind == .sessions, ledger: &ledger, source: reader.source)
    var period = try reader.period(of: store, zone: zone)
    let (zoneS, endS) = (period.zoneS, period.start + period.lengthS)
    if period.isConverted, period.stepS < 86_400,
      (stride(from: period.start, to: endS, by: 86_400) + [endS]).contains(where: { zone($0) != zoneS })
    {
      // After a change of the clocks, rows keep their local time of day.
      store = try store.shifted(by: zone, less: zoneS)
      period = try reader.period(of: store) { _ in zoneS }
    }
    self.init(
      store, rowKind: rowKind, period: period, ledger: ledger, parser: reader.parser, rowCount: reader.rowCount,
      options: options)
    self.sumsWatchTime = sumsWatchTime
    self.hasEndTimes = hasEndTimes
    self.isAllLive = isAllLive
    describe(columns)
    try progress(0.7)
    try tally()
  }

  /// Notes what the columns of the files were read as.
  private mutating func describe(_ columns: [ExportColumns]) {
    roles = ColumnRole.allCases.filter { role in columns.contains { $0[role] != nil } }
    vendor = columns.allSatisfy { $0.vendor == columns[0].vendor } ? columns[0].vendor?.rawValue : nil
    columnSummaries = Set(columns.map(\.summary)).sorted { $0.lexicographicallyPrecedes($1) }
    watchesUntilEnd = columns.contains(where: \.watchesUntilEnd)
    let free = columns.flatMap { own in own.unassigned.filter { $0.index != own.meanBesideSum?.index } }
    let numbers = free.filter { [.number, .clock].contains($0.content) && !$0.hasTimes }
    // A column with a role may have values beyond the sample.
    let unread = columns.flatMap { $0.samples[0].values.count < rowCount ? $0.unassigned : $0.samples }
    unusedNumbers = (numbers + unread.filter { $0.content == .empty }).map(\.name).filter { !$0.isEmpty }
  }

  /// Gives the samples of a view one identity, and their id its role; returns `false` if the rows are no samples.
  private static func identifySamples(_ rows: inout RowStore, columns: inout [ExportColumns]) throws -> Bool {
    let ids = columns.map(\.possibleViewIDs)
    var keys = (0..<(ids.map(\.count).max() ?? 0)).map(ViewSamples.Key.otherID)
    if columns.allSatisfy({ $0[.view] == nil || $0.hasVisitIDs }),
      columns.allSatisfy({ $0[.viewer] != nil && !$0.isGiven(.view) && $0.timeStep == 0 })
    {
      keys.append(.viewer)
    }
    guard let found = try ViewSamples.identified(rows, by: keys) else { return false }
    rows = found.rows
    guard case .otherID(let number) = found.key else { return true }
    for index in columns.indices where number < ids[index].count {
      let id = columns[index].column(ids[index][number], isGuess: true)
      columns[index][.view] = id
    }
    return true
  }

  private static func resolveRunningTotals(_ rows: inout RowStore, of reader: ExportReader, ledger: inout RowLedger)
    throws -> ExportOptions.RowKind
  {
    guard reader.options.rows != .counts else { return .counts }
    let totals = try RunningTotals(rows)
    guard try reader.options.rows == .totals || totals.areShown(source: reader.source) else { return .counts }
    rows = try totals.differences(ledger: &ledger)
    return .totals
  }

  /// - Throws: `InputError` if no row is left.
  private static func tallyOmissions(_ rows: RowStore, keepsLive: Bool, ledger: inout RowLedger, source: InputPlace)
    throws(InputError)
  {
    let hasPlays = rows.tallyOmissions(keepsLive: keepsLive, ledger: &ledger)
    guard !hasPlays else { return }
    let causes: [(RowLedger.Reason, String)] = [
      (.live, "are live, which needs sessions with watch times; --columns live=none keeps them"),
      (.neverPlayed, "never played"), (.otherMedia, "are no video; --columns media=none keeps them"),
      (.noTitle, "have no title"), (.noTime, "have no time"), (.noCount, "have no count"), (.total, "are totals"),
      (.firstTotal, "are the first reading of a running total"),
    ]
    let most = causes.filter { ledger[$0.0].rows > 0 }.max { ledger[$0.0].rows < ledger[$1.0].rows }
    throw InputError(
      source, "the table has no row with a play", suggestion: most.map { "\(ledger[$0].rows) rows \($1)" })
  }
}

extension ExportReader {
  fileprivate func period(of rows: RowStore, zone: (Double) -> Double) throws(InputError) -> ExportPeriod {
    try ExportPeriod(rows, hasCounts: hasCounts, isUTC: isUTC, part: options.part, zone: zone)
  }
}

extension ExportColumns {
  /// Whether the time is exact, and its name does not say that it is the start.
  fileprivate var mayHaveEndTimes: Bool {
    !isGiven(.time) && self[.viewer] != nil && timeStep == 0 && self[.endTime] == nil
      && sample(.time)?.key.contains("start") == false
  }
}
