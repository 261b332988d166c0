package import TextFormats

/// The values in one row of an export.
package struct ExportCells {
  let cells: RowCells
  let rows: any ExportRows
  let hasPlainNumbers: Bool
  let source: String

  /// `nil` for an empty cell, and for no column.
  subscript(column: Int?) -> UnsafeRawBufferPointer? {
    guard let column, column < cells.count, !cells[column].isEmpty else { return nil }
    return CSVText.withoutFormulaGuard(cells[column])
  }

  func text(_ column: Int?) -> String? { self[column].map { String(decoding: $0, as: UTF8.self) } }

  func place(_ column: Int) -> InputPlace { InputPlace(source: source, line: rows.line, path: "column \(column + 1)") }

  func error(_ column: Int, isNo wanted: String, suggestion: String? = nil) -> InputError {
    InputError(
      place(column),
      "'\((text(column) ?? "").shortened(to: 40))' in the column '\(rows.names[column].shortened(to: 60))' is not \(wanted)",
      suggestion: suggestion)
  }

  /// A number in any spelling; `nil` for any other cell.
  func number(_ column: Int, isWhole: Bool = false) throws(InputError) -> Double? {
    guard let cell = self[column] else { return nil }
    if let value = PlainNumber.read(cell, allowsPoint: hasPlainNumbers && !isWhole) { return value }
    if cell.contains(UInt8(ascii: ":")) { return nil }
    let text = String(decoding: cell, as: UTF8.self)
    guard case .plain(let plain) = rows.marks.read(text, column: column, isWhole: isWhole) else {
      throw DecimalMarks.ambiguity(text, at: place(column))
    }
    return Double(plain).flatMap { $0.isFinite ? $0 : nil }
  }

  /// A quantity in the unit of its column; NaN if it is missing, which some vendors write as a negative number.
  func quantity(_ column: RowLayout.Amount) throws(InputError) -> Float {
    let value = try value(column.index, in: column.unit)
    return 0...1e15 ~= value ? Float(value) : .nan
  }

  /// A watch time in the unit of its column; NaN if it is missing or -1, and infinite if it is impossible.
  func watchTime(_ column: RowLayout.Amount) throws(InputError) -> Float {
    let value = try value(column.index, in: column.unit)
    return 0...1e15 ~= value ? Float(value) : value.isNaN || value == -1 ? .nan : .infinity
  }

  /// A number of plays; NaN if it is missing or -1.
  func count(_ column: Int) throws(InputError) -> Double {
    let value = try value(column, in: nil, isWhole: true)
    if value.isNaN || value == -1 { return .nan }
    guard 0...1e15 ~= value, value == value.rounded() else {
      throw error(column, isNo: "a whole number from 0 to 1e15")
    }
    return value
  }

  private func value(_ column: Int?, in unit: StatedUnit?, isWhole: Bool = false) throws(InputError) -> Double {
    guard let column, self[column] != nil else { return .nan }
    let value = if let unit { try stated(column, in: unit) } else { try number(column, isWhole: isWhole) }
    if let value { return value }
    if CellWords.isPlaceholder(text(column) ?? "") { return .nan }
    guard let unit else { throw error(column, isNo: "a number") }
    if let value = try number(column), value <= 0 { return value }
    let example = unit == .seconds ? "1:02:03" : unit.kind.examples[0]
    throw error(column, isNo: "\(unit.kind.phrase) like the others, such as \(example)")
  }

  /// A value that shows its unit, converted to another.
  func stated(_ column: Int, in unit: StatedUnit) throws(InputError) -> Double? {
    let text = text(column) ?? ""
    if unit == .seconds, let seconds = Self.seconds(ofClock: text) { return seconds }
    guard case .plain(let plain) = rows.marks.read(text, column: column) else {
      throw DecimalMarks.ambiguity(text, at: place(column))
    }
    return unit.amount(in: plain)
  }

  /// Seconds for a value that is written as a duration, and kbit/s for one that is written as a bit rate.
  package static func unit(ofValue text: String) -> StatedUnit? {
    if seconds(ofClock: text) != nil { return .seconds }
    guard text.last?.isLetter == true, case .plain(let plain) = DecimalMarks().read(text, column: 0, isWhole: true)
    else { return nil }
    return [StatedUnit.seconds, .kilobits].first { $0.amount(in: plain) != nil }
  }

  /// Reads `h:mm:ss` and `m:ss`.
  package static func seconds(ofClock text: String) -> Double? {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map { Double($0) ?? .nan }
    let seconds = parts.reduce(0) { $0 * 60 + $1 }
    return 2...3 ~= parts.count && seconds.isFinite ? (text.hasPrefix("-") ? -abs(seconds) : seconds) : nil
  }
}
