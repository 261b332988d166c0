import TextFormats

/// Reads start times, and finds out from all of them whether the day or the month comes first.
struct ExportTimes {
  private(set) var order: DateOrder?
  /// The error for the first date that could be read either way.
  private var ambiguity: InputError?
  /// Whether some time has been a Unix time, which is UTC.
  private(set) var hasUnixTimes = false

  init(order: DateOrder?) { self.order = order }

  /// Returns seconds since 1970, if the day comes first and if the month does; `nil` if the cell is no time.
  ///
  /// - Parameter number: the value of the cell if it is a number.
  mutating func read(_ cell: UnsafeRawBufferPointer, number: Double?, at place: () -> InputPlace) throws(InputError)
    -> SIMD2<Double>?
  {
    if let number { return read(number: number).map(SIMD2.init(repeating:)) }
    let isYearFirst = cell.count > 4 && cell[..<4].allSatisfy { $0 &- 0x30 < 10 }
    if isYearFirst { return Self.seconds(cell, order: nil).map(SIMD2.init(repeating:)) }
    if let shown = DateOrder(shownBy: cell) {
      guard order ?? shown == shown else {
        throw InputError(
          place(),
          "the date '\(String(decoding: cell, as: UTF8.self).shortened(to: 40))' has day and month in another order than "
            + "earlier dates or --date-order", suggestion: "write dates like 2026-01-31")
      }
      order = shown
    }
    if let seconds = Self.seconds(cell, order: order) { return SIMD2(repeating: seconds) }
    guard let day = Self.seconds(cell, order: .dayFirst), let month = Self.seconds(cell, order: .monthFirst) else {
      return nil
    }
    if ambiguity == nil {
      ambiguity = DateText.ambiguity(
        String(decoding: cell, as: UTF8.self), at: place(), option: "--date-order dmy or mdy")
    }
    return SIMD2(day, month)
  }

  /// The element of the values of `read` that holds.
  func choice() throws(InputError) -> Int {
    if order == nil, let ambiguity { throw ambiguity }
    return order == .monthFirst ? 1 : 0
  }

  /// A date such as 20261231, a spreadsheet's day number, or a Unix time in any unit; all from 1990 to 2100.
  private mutating func read(number: Double) -> Double? {
    if 32_874...73_051 ~= number { return ((number - 25_569) * 86_400).rounded() }
    if 19_900_101...21_000_101 ~= number, let digits = Int(exactly: number) {
      return Array("\(digits)T000000".utf8).withUnsafeBytes { Self.seconds($0, order: nil) }
    }
    hasUnixTimes = true
    return [1, 1e3, 1e6, 1e9].lazy.map { number / $0 }.first { 6.3e8...4.1e9 ~= $0 }
  }

  private static func seconds(_ cell: UnsafeRawBufferPointer, order: DateOrder?) -> Double? {
    guard case .time(let microseconds) = DateText.read(cell, order: order) else { return nil }
    return Double(microseconds) / 1e6
  }

  /// Whether a time of day ends in a zone.
  static func hasZone(_ text: String) -> Bool {
    let end = text.drop { $0 != ":" }.uppercased()
    return end.contains { "+-ZT".contains($0) }
  }
}
