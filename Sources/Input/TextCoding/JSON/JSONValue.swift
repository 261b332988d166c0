// JSON that simrun writes: a value to build, and one way to print it.

/// A JSON value without places, to build and to print.
///
/// ```swift
/// let row: JSONValue = ["seed": 7, "digest": "9f00c2", "mean_s": .number(0.25)]
/// print(row.text())
/// ```
package enum JSONValue: Sendable, Equatable {
  /// `null`; also what a number that is not finite prints as.
  case null
  /// `true` or `false`.
  case flag(Bool)
  /// A whole number.
  case integer(Int64)
  /// A number; printed as the shortest text that reads back as the same double.
  case number(Double)
  /// A string.
  case text(String)
  /// The items of an array.
  case array([JSONValue])
  /// The members of an object; they keep their order.
  case object([Member])

  /// One key of an object and its value.
  package struct Member: Sendable, Equatable {
    /// The key.
    package var key: String
    /// The value.
    package var value: JSONValue

    /// A member.
    package init(_ key: String, _ value: JSONValue) {
      self.key = key
      self.value = value
    }
  }

  /// The value of a member of an object; `nil` when there is none or this is no object.
  ///
  /// Setting replaces the member where it stands or appends it, setting `nil` removes it; a value that is no object
  /// becomes one.
  /// - Complexity: O(members).
  package subscript(key: String) -> JSONValue? {
    get {
      guard case .object(let members) = self else { return nil }
      return members.first { $0.key == key }?.value
    }
    set {
      var members: [Member] = []
      if case .object(let present) = self { members = present }
      let index = members.firstIndex { $0.key == key }
      switch (index, newValue) {
      case (let index?, let value?): members[index].value = value
      case (let index?, nil): members.remove(at: index)
      case (nil, let value?): members.append(Member(key, value))
      case (nil, nil): break
      }
      self = .object(members)
    }
  }

  /// The value as JSON text.
  ///
  /// - Parameter indented: Whether members and items stand on lines of their own, two spaces a level; arrays of plain
  ///   values stay on one line either way. Without it the text has no white space at all: the canonical form, whose
  ///   bytes a checksum may be taken of.
  package func text(indented: Bool = false) -> String {
    var writer = JSONWriter()
    writer.write(self, indent: indented ? 0 : nil)
    return writer.text
  }

  /// Whether the value has no parts.
  package var isPlain: Bool {
    switch self {
    case .array(let items): items.isEmpty
    case .object(let members): members.isEmpty
    default: true
    }
  }
}

extension JSONValue: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByFloatLiteral,
  ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  /// A string.
  package init(stringLiteral value: String) { self = .text(value) }
  /// A whole number.
  package init(integerLiteral value: Int64) { self = .integer(value) }
  /// A number.
  package init(floatLiteral value: Double) { self = .number(value) }
  /// `true` or `false`.
  package init(booleanLiteral value: Bool) { self = .flag(value) }
  /// An array.
  package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  /// An object with its members in the order written.
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    self = .object(elements.map { Member($0.0, $0.1) })
  }
}

/// How numbers are printed everywhere: CSV, JSON, messages.
package enum NumberText {
  /// The shortest text that reads back as the same double: `0.1`, `25`, `1e+20`; `inf`, `-inf` and `nan` for what is
  /// not finite.
  ///
  /// Never depends on the locale.
  package static func shortest(_ number: Double) -> String {
    let text = number.description
    return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
  }

  /// Appends a whole number in decimal digits.
  static func append(_ integer: Int64, to bytes: inout [UInt8]) {
    if (0..<10).contains(integer) {
      // Flags and small counts are most of what tables hold.
      bytes.append(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: integer))
      return
    }
    if integer < 0 { bytes.append(UInt8(ascii: "-")) }
    // Digits come in pairs, the last ones first; the largest magnitude, 2^63, has nineteen.
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
      var rest = integer.magnitude
      var start = 20
      while rest > 0 {
        let (quotient, pair) = rest.quotientAndRemainder(dividingBy: 100)
        let (tens, ones) = UInt8(truncatingIfNeeded: pair).quotientAndRemainder(dividingBy: 10)
        start -= 2
        digits[start] = UInt8(ascii: "0") + tens
        digits[start + 1] = UInt8(ascii: "0") + ones
        rest = quotient
      }
      if digits[start] == UInt8(ascii: "0") { start += 1 }
      bytes.append(contentsOf: UnsafeBufferPointer(rebasing: digits[start...]))
    }
  }
}
