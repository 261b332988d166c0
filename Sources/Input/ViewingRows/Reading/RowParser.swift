import LogRequests
import SimEngine
import TextFormats

/// Turns the cells of a row into values, and numbers the titles and sites of all files.
package struct RowParser {
  /// What a short cell says, whatever its column.
  private struct Words {
    var isPlaceholder = true
    var isTotal = false
    var isAll = false
    var isLive = false
    var isPhone = false
    var isOtherMedia = false
    var isAudioOrGenre = false
    var truth: Bool?
  }

  package private(set) var titles = ColumnNames(ignoresCase: false)
  /// By title: its name for people, or an empty text.
  package private(set) var labels: [String] = []
  /// By title: whether a spreadsheet has rounded its id.
  private(set) var roundedTitles: [Bool] = []
  private(set) var sites = ColumnNames(ignoresCase: true)
  package private(set) var times: ExportTimes
  /// By the hash of a cell, so that most rows need no strings.
  private var titleNumbers: [UInt64: Int32] = [:]
  private var siteNumbers: [UInt64: Int32] = [:]
  private var knownWords: [UInt64: Words] = [:]
  /// By title: why it is none.
  private var titleOmissions: [RowLedger.Reason?] = []

  private static let titleLimit = 2_000_000
  private static let siteLimit = 10_000

  init(dateOrder: DateOrder?) { times = ExportTimes(order: dateOrder) }

  /// The values of a row; one without a time has only its omission.
  ///
  /// - Parameter site: replaces the file's own sites.
  mutating func row(_ cells: ExportCells, _ layout: RowLayout, site: String?) throws -> ExportRow {
    var row = ExportRow()
    guard let start = try time(cells, layout.time, timeOfDay: layout.timeOfDay) else {
      row.time = .nan
      row.omission = words(cells[layout.time]).isTotal ? .total : .noTime
      return row
    }
    row.time = start[0]
    row.daysIfMonthFirst = Int16(((start[1] - start[0]) / 86_400).rounded())
    row.title = try title(cells, layout)
    row.site = try self.site(cells, layout.site, given: site)
    row.watch = try cells.watchTime(layout.watch)
    for column in layout.otherWatches where row.watch.isNaN { row.watch = try cells.watchTime((column, nil)) }
    if row.watch == 0, let column = layout.playingTime, case let other = try cells.quantity((column, nil)), other > 0 {
      row.watch = other
    }
    if let column = layout.endTime, let end = try time(cells, column, timeOfDay: nil) {
      let seconds = abs(end[0] - start[0]) <= abs(end[1] - start[1]) ? end[0] - start[0] : end[1] - start[1]
      row.watch = seconds < 0 ? .infinity : Float(seconds)
    }
    row.position = try cells.quantity(layout.position)
    row.endPosition = try cells.quantity(layout.endPosition)
    row.length = try cells.quantity(layout.length)
    row.bitrate = try cells.quantity(layout.bitrate)
    row.isPhone = words(cells[layout.device]).isPhone
    let viewer = id(cells[layout.viewer])
    row.viewer = viewer.isRounded ? 0 : Self.shortened(viewer.hash)
    row.omission = titleOmissions[Int(row.title)]
    if case let type = words(cells[layout.live]), type.isLive || layout.isLiveFlag && type.truth == true {
      row.omission = .live
    }
    if case let type = words(cells[layout.media]), type.isOtherMedia || layout.listsMediaTypes && type.isAudioOrGenre {
      row.omission = .otherMedia
    }
    if layout.event != nil, cells[layout.event]?.elementsEqual(layout.startEvent) != true { row.omission = .otherEvent }
    if layout.hasCounts {
      try addCounts(to: &row, cells, layout)
      return row
    }
    identify(&row, viewer: viewer, cells, layout)
    if row.watch == 0
      || !(row.watch > 0 && row.watch.isFinite)
        && (layout.isEmptyUnplayed && row.watch.isNaN
          || layout.failures.contains { words(cells[$0.index]).truth == $0.value })
    {
      row.omission = .neverPlayed
    }
    return row
  }

  /// Gives the rows of one view the same identity: by its id, or else by the viewer and the exact time.
  private func identify(_ row: inout ExportRow, viewer: ID, _ cells: ExportCells, _ layout: RowLayout) {
    var view = id(cells[layout.view])
    view.isRounded = view.isRounded || view.hash != 0 && layout.hasTruncatedViewIDs
    row.hasRoundedID = view.isRounded || viewer.isRounded
    if view.hash != 0, !view.isRounded {
      row.identity = layout.isVisitID ? StreamKey.mixed(view.hash ^ row.time.bitPattern) : view.hash
    } else if viewer.hash != 0, !viewer.isRounded, layout.hasExactTimes {
      row.identity = StreamKey.mixed(viewer.hash ^ row.time.bitPattern)
    } else if row.hasRoundedID, layout.hasExactTimes {
      // Several ids round to one, so only equal rows are taken for repeats.
      row.identity = RowGroups.key(view.hash &+ viewer.hash, row.time.bitPattern, UInt64(row.watch.bitPattern))
    }
    for (number, column) in layout.otherIDs.enumerated() {
      if case let other = id(cells[column]), !other.isRounded { row.otherIDs[number] = Self.shortened(other.hash) }
    }
  }

  private mutating func addCounts(to row: inout ExportRow, _ cells: ExportCells, _ layout: RowLayout) throws {
    if let column = layout.plays {
      row.plays = try cells.count(column)
      if !layout.isWatchMean, row.plays > 0 { row.watch = Float(Double(row.watch) / row.plays) }
    } else {
      row.plays = row.watch.isFinite ? Double(row.watch) : .nan
      let (mean, seconds) = layout.meanWatch
      row.watch = try cells.quantity(mean) * seconds
    }
    if row.plays.isNaN {
      row.plays = 0
      row.omission = .noCount
    }
    for column in layout.otherIDs { row.otherIDs[0] &+= Self.shortened(cells[column].map { NameTable.hash($0) } ?? 0) }
    for (number, column) in layout.dimensions.enumerated() {
      let words = words(cells[column])
      row.identity &+= cells[column].map { NameTable.hash($0) } ?? 0
      if words.isTotal || words.isAll && column == layout.site { row.omission = .total }
      if words.isAll || words.isPlaceholder { row.openDimensions |= 1 << UInt16(number % 16) }
    }
  }

  /// Seconds since 1970 if the day comes first and if the month does; `nil` for a placeholder and the label of a sum.
  private mutating func time(_ cells: ExportCells, _ column: Int, timeOfDay: Int?) throws -> SIMD2<Double>? {
    guard let cell = cells[column] else { return nil }
    guard !CellWords.isRounded(cell) || cell.count > 12 else {
      throw cells.error(
        column, isNo: "a time, because a spreadsheet has rounded it", suggestion: "use the file as it was exported")
    }
    let number = try cells.number(column)
    guard let date = try times.read(cell, number: number, at: { cells.place(column) }) else {
      if case let words = words(cell), words.isTotal || words.isPlaceholder || number == 0 || number == -1 {
        return nil
      }
      throw cells.error(column, isNo: "a date", suggestion: "write it like 2026-01-31 20:15:00, or as a Unix time")
    }
    guard let timeOfDay else { return date }
    if let hour = cells[timeOfDay].flatMap({ PlainNumber.read($0, allowsPoint: false) }), hour < 24 {
      return date + hour * 3_600
    }
    if words(cells[timeOfDay]).isTotal { return nil }
    guard let clock = cells[timeOfDay].flatMap(DateText.readTimeOfDay) else {
      throw cells.error(timeOfDay, isNo: "a time of day")
    }
    return date + Double(clock) / 1e6
  }

  private mutating func title(_ cells: ExportCells, _ layout: RowLayout) throws -> Int32 {
    let cell = cells[layout.title]
    var hash = cell.map { NameTable.hash($0) } ?? 0
    for column in layout.titlePrefixes { hash = cells[column].map { NameTable.hash($0, seed: hash) } ?? hash }
    if let known = titleNumbers[hash] { return known }
    var name = cells.text(layout.title) ?? ""
    // A data frame turns the ids of a column with gaps into floating-point numbers.
    if layout.isTitleID, name.hasSuffix(".0"), name.dropLast(2).allSatisfy(\.isNumber) { name.removeLast(2) }
    let isPlaceholder = CellWords.isPlaceholder(name)
    let prefixes =
      isPlaceholder ? [] : layout.titlePrefixes.compactMap(cells.text).filter { !CellWords.isPlaceholder($0) }
    let number = titles.number(of: (prefixes + [name]).joined(separator: " - "))
    guard number < Self.titleLimit else {
      throw InputError(cells.place(layout.title), "more than \(Self.titleLimit) titles, which is the limit")
    }
    if number == labels.count {
      labels.append(cells.text(layout.titleLabel) ?? "")
      roundedTitles.append(cell.map(CellWords.isRounded) ?? false)
      titleOmissions.append(isPlaceholder ? .noTitle : CellWords.isTotal(name) ? .total : nil)
    }
    titleNumbers[hash] = number
    return number
  }

  private mutating func site(_ cells: ExportCells, _ column: Int?, given: String?) throws -> Int32 {
    guard given == nil, let column else { return sites.number(of: given == "all" ? "site-all" : given ?? "edge") }
    let hash = cells[column].map { NameTable.hash($0) } ?? 0
    if let known = siteNumbers[hash] { return known }
    // NA is Namibia, or North America.
    let name = cells.text(column).flatMap { $0 == "NA" || !CellWords.isPlaceholder($0) ? $0 : nil } ?? "unknown"
    let number = sites.number(of: name == "all" ? "site-all" : name)
    guard number < Self.siteLimit else {
      throw InputError(
        cells.place(column), "more than \(Self.siteLimit) sites, which is the limit",
        suggestion: "--columns site=none,country=none makes one site")
    }
    siteNumbers[hash] = number
    return number
  }

  /// The hash of an id, or 0 if it is missing, and whether a spreadsheet has rounded it.
  private typealias ID = (hash: UInt64, isRounded: Bool)

  private func id(_ cell: UnsafeRawBufferPointer?) -> ID {
    guard let cell else { return (0, false) }
    let isMissing =
      cell.contains { $0 &- UInt8(ascii: "1") < 9 }
      ? cell.elementsEqual("-1".utf8)
      : cell.allSatisfy { "0-".utf8.contains($0) } || CellWords.isPlaceholder(String(decoding: cell, as: UTF8.self))
    return isMissing ? (0, false) : (NameTable.hash(cell), CellWords.isRounded(cell))
  }

  /// Half of a hash, which is 0 only for 0.
  private static func shortened(_ hash: UInt64) -> UInt32 { hash == 0 ? 0 : max(1, UInt32(truncatingIfNeeded: hash)) }

  private mutating func words(_ cell: UnsafeRawBufferPointer?) -> Words {
    guard let cell else { return Words() }
    let hash = NameTable.hash(cell)
    if let known = knownWords[hash] { return known }
    let text = String(decoding: cell, as: UTF8.self)
    let name = text.lowercased()
    let words = Words(
      isPlaceholder: CellWords.isPlaceholder(text),
      isTotal: CellWords.isTotal(text) || CellWords.subject(ofSubtotal: text) != nil, isAll: CellWords.isAll(text),
      isLive: CellWords.isLive(text),
      isPhone: ["phone", "mobile", "handheld"].contains { name.contains($0) } || ["ios", "android"].contains(name),
      isOtherMedia: CellWords.isOtherMedia(text), isAudioOrGenre: CellWords.isAudioOrGenre(text),
      truth: CellWords.truth(text))
    if knownWords.count < 100_000 { knownWords[hash] = words }
    return words
  }
}
