package import TextFormats

/// Reads start times, and finds out from all of them whether the day or the month comes first.
package struct ExportTimes {
  private(set) var order: DateOrder?
  /// The error for the first date that could be read either way.
  private var ambiguity: InputError?
  /// Whether some time has been a Unix time, which is UTC.
  package private(set) var hasUnixTimes = false

  init(order: DateOrder?) { self.order = order }

  /// Returns seconds since 1970, if the day comes first and if the month does; `nil` if the cell is no time.
  ///
  /// - Parameter number: the value of the cell if it is a number.
  mutating func read(_ cell: UnsafeRawBufferPointer, number: Double?, at place: () -> InputPlace) throws(InputError)
    -> SIMD2<Double>?
  {
    if let number {
      guard let seconds = Self.seconds(number: number) else { return nil }
      if number > 1e8, Self.seconds(digits: number) == nil { hasUnixTimes = true }
      return SIMD2(repeating: seconds)
    }
    let isYearFirst = cell.count > 4 && cell[..<4].allSatisfy { $0 &- 0x30 < 10 }
    if isYearFirst {
      let seconds =
        cell.count == 7
        ? (Array(cell) + "-01".utf8).withUnsafeBytes { Self.seconds($0, order: nil) } : Self.seconds(cell, order: nil)
      return seconds.map(SIMD2.init(repeating:))
    }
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

  /// Whether the second of the values of `read` holds.
  package func isMonthFirst() throws(InputError) -> Bool {
    if order == nil, let ambiguity { throw ambiguity }
    return order == .monthFirst
  }

  /// A date such as 20261231, a spreadsheet's day number, or a Unix time in any unit; all from 1990 to 2100.
  package static func seconds(number: Double) -> Double? {
    if 32_874...73_051 ~= number { return ((number - 25_569) * 86_400).rounded() }
    if let seconds = seconds(digits: number) { return seconds }
    return [1, 1e3, 1e6, 1e9].lazy.map { number / $0 }.first { 6.3e8...4.1e9 ~= $0 }
  }

  /// Reads 20261231, also with the hour, the minute and the second after it.
  private static func seconds(digits number: Double) -> Double? {
    guard
      19_900_101...21_000_101 ~= number || 2e9..<2.1e9 ~= number || 2e11..<2.1e11 ~= number || 2e13..<2.1e13 ~= number,
      let digits = Int(exactly: number).map({ "\($0)" })
    else { return nil }
    let text = "\(digits.prefix(8))T\((digits.dropFirst(8) + "000000").prefix(6))"
    return Array(text.utf8).withUnsafeBytes { seconds($0, order: nil) }
  }

  package static func isDate(_ text: String) -> Bool { seconds(text: text) != nil }

  /// A day if a column has only dates, an hour if it has only whole hours, and else 0.
  package static func step(of column: ColumnSample) -> Double {
    let times = seconds(of: column).compactMap(\.self)
    return [86_400.0, 3_600].first { step in
      !times.isEmpty && times.allSatisfy { $0.truncatingRemainder(dividingBy: step) == 0 }
    } ?? 0
  }

  /// The time in each of the first rows.
  package static func seconds(of column: ColumnSample) -> [Double?] {
    column.content == .number ? column.numbers.map(seconds(number:)) : column.values.map(seconds(text:))
  }

  /// Reads a date in either order of day and month.
  private static func seconds(text: String) -> Double? {
    Array((text.utf8.count == 7 ? text + "-01" : text).utf8).withUnsafeBytes {
      seconds($0, order: .dayFirst) ?? seconds($0, order: .monthFirst)
    }
  }

  private static func seconds(_ cell: UnsafeRawBufferPointer, order: DateOrder?) -> Double? {
    guard case .time(let microseconds) = DateText.read(cell, order: order) else { return nil }
    return Double(microseconds) / 1e6
  }

  /// Whether a time of day ends in a zone.
  package static func hasZone(_ text: String) -> Bool {
    let end = text.drop { $0 != ":" }.uppercased()
    return end.contains { "+-ZT".contains($0) }
  }
}
