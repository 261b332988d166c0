package import TextFormats

/// Reads the times of a table of viewers.
package struct AudienceTimes {
  package let column: Int
  /// The column of the time of day, if `column` has only the date.
  package var timeOfDay: Int?
  /// The column of the time at which a row's interval ends.
  package var end: Int?
  /// Whether most intervals end where another begins, unlike sessions.
  package var hasAdjacentIntervals = false
  package let clock: AudienceExport.Clock
  /// Whether the times say which zone they are in.
  package private(set) var hasZone: Bool
  private(set) var dates: ExportTimes
  /// The unit of a column of plain numbers, in seconds.
  private let unitS: Double?
  private let keepsZones: Bool

  /// - Parameter keepsZones: whether times are returned in UTC, and not as they are written.
  package init(
    column: Int, clock: AudienceExport.Clock, unitS: Double?, hasZone: Bool, order: DateOrder?, keepsZones: Bool
  ) {
    self.column = column
    self.clock = clock
    self.unitS = unitS
    self.hasZone = hasZone
    self.keepsZones = keepsZones
    dates = ExportTimes(order: order)
  }

  /// The length of an interval of up to a day, whose end may lack the date; a day if it has no end.
  static func length(from start: Double, to end: Double?) -> Double {
    let rest = ((end ?? start) - start).truncatingRemainder(dividingBy: 86_400)
    return rest > 0 ? rest : rest + 86_400
  }

  /// Seconds if the day comes first, and if the month does; `nil` for a row of totals.
  mutating func read(_ cells: ExportCells) throws(InputError) -> SIMD2<Double>? {
    switch clock {
    case .elapsed:
      var seconds = try cells.number(column).map { $0 * (unitS ?? .nan) }
      if seconds == nil { seconds = try cells.stated(column, in: .seconds) }
      if let seconds, abs(seconds) < 1e9 { return SIMD2(repeating: seconds) }
    case .timesOfDay:
      if let seconds = secondOfDay(cells[column]) { return SIMD2(repeating: seconds) }
    case .dates:
      guard let cell = cells[column], !CellWords.isRounded(cell) || cell.count > 12 else { break }
      let (text, number, column) = (written(cell), try cells.number(column), column)
      guard let date = try dates.read(text, number: number, at: { cells.place(column) }) else { break }
      hasZone = hasZone || dates.hasUnixTimes
      guard let timeOfDay else { return date }
      guard let seconds = secondOfDay(cells[timeOfDay]) else { throw cells.error(timeOfDay, isNo: "a time of day") }
      return date + seconds
    }
    if cells.cells.indices.contains(where: { CellWords.isTotal(cells.text($0) ?? "") }) { return nil }
    throw cells.error(
      column, isNo: "a time", suggestion: "20:15, 2026-01-31 20:15:00, or a number in a column like elapsed_seconds")
  }

  private mutating func secondOfDay(_ cell: UnsafeRawBufferPointer?) -> Double? {
    guard let cell else { return nil }
    if let hour = PlainNumber.read(cell, allowsPoint: false), hour <= 24 { return hour * 3_600 }
    return DateText.readTimeOfDay(written(cell)).map { Double($0) / 1e6 }
  }

  /// A time without its zone, unless zones are kept.
  private mutating func written(_ cell: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
    guard var end = cell.firstIndex(of: UInt8(ascii: ":")) else { return cell }
    func letter(_ index: Int) -> UInt8 { index < cell.count ? cell[index] | 0x20 : 0 }
    while end < cell.count, cell[end] >= 0x80 || 0x30...0x3A ~= cell[end] || "., ".utf8.contains(cell[end]) { end += 1 }
    if "ap".utf8.contains(letter(end)), "m.".utf8.contains(letter(end + 1)) { end += 2 }
    hasZone = hasZone || end < cell.count
    return keepsZones ? cell : UnsafeRawBufferPointer(rebasing: cell[..<end])
  }
}
