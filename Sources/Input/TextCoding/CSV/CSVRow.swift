// One row of CSV: fields as text or, on demand, as numbers with errors that say where.

/// One row of CSV.
package struct CSVRow: Sendable {
  /// Name of the input in messages.
  let source: String
  /// 1-based line on which the row starts.
  package let line: Int
  /// The fields one after the other, without quotes.
  private var bytes: [UInt8] = []
  /// Where in `bytes` each field ends.
  private var ends: [Int] = []
  private var padding = 0
  private let marks: DecimalMarks
  private let units: [Int: TableLayout.Conversion]

  init(source: String, line: Int, marks: DecimalMarks = DecimalMarks(), units: [Int: TableLayout.Conversion] = [:]) {
    self.source = source
    self.line = line
    self.marks = marks
    self.units = units
  }

  mutating func append(_ cell: UnsafeRawBufferPointer) {
    bytes.append(contentsOf: cell)
    ends.append(bytes.count)
  }

  /// Adds empty fields up to the width of the header.
  mutating func pad(to width: Int) {
    padding = max(0, width - count)
    ends += repeatElement(bytes.count, count: padding)
  }

  /// Number of fields that the file has in this row.
  package var writtenCount: Int { count - padding }

  /// Number of fields.
  var count: Int { ends.count }

  /// All fields.
  package var texts: [String] { ends.indices.map { self[$0] } }

  /// A field; bytes that are not UTF-8 become U+FFFD.
  ///
  /// Empty for a field that the row does not have.
  package subscript(index: Int) -> String {
    guard ends.indices.contains(index) else { return "" }
    return String(decoding: bytes[(index == 0 ? 0 : ends[index - 1])..<ends[index]], as: UTF8.self)
  }

  /// A finite number.
  /// - Throws: `InputError` for a field that is missing, no number, or not finite.
  package func double(_ index: Int) throws(InputError) -> Double {
    let text = try field(index)
    let unit = units[index]
    if let unit, let number = stated(index, in: unit.wanted) { return number }
    var plain = marks.isPlain ? Double(text) : nil
    if plain == nil { plain = Double(try quantity(index)) }
    if let unit { plain = plain.map { unit.wanted.amount($0, in: unit.written) } }
    guard let number = plain, number.isFinite else { throw error(index, text, "a number") }
    return number
  }

  /// A field that has a unit of its own, converted to another; `nil` for any other field.
  package func stated(_ index: Int, in unit: StatedUnit) -> Double? {
    guard ends.indices.contains(index), ends[index] > 0, bytes[ends[index] - 1].isLetter else { return nil }
    return (try? quantity(index)).flatMap(unit.amount)
  }

  /// A number within a range.
  /// - Throws: `InputError` for a field that is missing, no number, or out of range.
  package func double(_ index: Int, in range: ClosedRange<Double>) throws(InputError) -> Double {
    let number = try double(index)
    if range.contains(number) { return number }
    throw InputError(
      place(index), "\(self[index].shortened(to: 40)) is out of range",
      suggestion: "\(NumberText.shortest(range.lowerBound)) to \(NumberText.shortest(range.upperBound))")
  }

  /// A whole number.
  /// - Throws: `InputError` for a field that is missing, no whole number, or beyond 64 bits.
  package func integer(_ index: Int) throws(InputError) -> Int64 {
    let text = try field(index)
    if let unit = units[index], unit.written != unit.wanted || stated(index, in: unit.wanted) != nil,
      let number = Int64(exactly: try double(index).rounded())
    {
      return number
    }
    if let number = Int64(text) { return number }
    guard case .plain(let plain) = marks.read(text, column: index, isWhole: true),
      let number = ExactDecimal(plain.utf8)?.exactInteger
    else { throw error(index, text, "a whole number") }
    return number
  }

  /// A field that holds a number, perhaps with a unit, spelled with a decimal point and no thousands separators.
  /// - Throws: `InputError` where the table does not show what its point or comma means.
  package func quantity(_ index: Int) throws(InputError) -> String {
    guard case .plain(let text) = marks.read(self[index], column: index) else {
      throw DecimalMarks.ambiguity(self[index], at: place(index))
    }
    return text
  }

  /// Where a field stands.
  package func place(_ index: Int) -> InputPlace {
    InputPlace(source: source, line: line, path: "column \(index + 1)")
  }

  private func field(_ index: Int) throws(InputError) -> String {
    guard ends.indices.contains(index) else {
      throw InputError(place(index), "the row has only \(count) field\(count == 1 ? "" : "s")")
    }
    return self[index]
  }

  private func error(_ index: Int, _ text: String, _ wanted: String) -> InputError {
    InputError(
      place(index),
      text.isEmpty ? "expected \(wanted), found an empty field" : "'\(text.shortened(to: 40))' is not \(wanted)")
  }
}
