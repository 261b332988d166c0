@available(*, deprecated, message: "use Table and append(_:of:to:)")
extension CSVText {
  /// Appends a text field, quoted where necessary.
  public static func append(_ text: String, to bytes: inout [UInt8]) { append(ArraySlice(text.utf8), to: &bytes) }

  /// Appends a number as the shortest text that reads back the same.
  public static func append(_ number: Double, to bytes: inout [UInt8]) { append(.number(number), of: [], to: &bytes) }

  /// Appends a whole number.
  public static func append(_ integer: Int64, to bytes: inout [UInt8]) {
    append(.integer(integer), of: [], to: &bytes)
  }

  /// A row of text fields with its line feed.
  public static func row(_ fields: [String]) -> [UInt8] {
    var bytes: [UInt8] = []
    for (index, field) in fields.enumerated() {
      if index > 0 { bytes.append(UInt8(ascii: ",")) }
      append(field, to: &bytes)
    }
    return bytes + [UInt8(ascii: "\n")]
  }
}
