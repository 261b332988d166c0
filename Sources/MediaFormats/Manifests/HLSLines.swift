import TextFormats

/// One line of a playlist that means something: a tag with its value, or a URI (RFC 8216 section 4.1).
struct HLSLine {
  enum Content {
    case tag(name: Substring, value: Substring)
    case uri(Substring)
  }
  let content: Content
  let place: InputPlace

  func error(_ message: String, suggestion: String? = nil) -> InputError {
    InputError(place, message, suggestion: suggestion)
  }

  /// Most tags and URIs of a playlist.
  private static let limit = 8 * SegmentSequence.limit

  /// Splits decoded text into lines and replaces its variables; comments and blank lines are dropped, unknown tags kept.
  static func lines(_ bytes: [UInt8], source: String, variables: inout HLSVariables) throws(InputError) -> [HLSLine] {
    var result: [HLSLine] = []
    var (hasHeader, uris) = (false, 0)
    let missingHeader = InputError(InputPlace(source: source, line: 1, column: 1), "the first line is not #EXTM3U")
    let input = TextInput(decoded: bytes)
    while let raw = input.bufferedLine() {
      // This module is not optimised, so generic string methods such as `trimmed` are slow.
      var line = String(decoding: raw, as: UTF8.self)
      if !line.isEmpty, raw[0] <= 0x20 || raw[raw.count - 1] <= 0x20 { line = line.trimmed }
      let place = InputPlace(source: source, line: input.lineNumber, column: 1)
      if line.isEmpty { continue }
      guard result.count <= limit else {
        throw InputError(place, "more than \(limit) tags and URIs, which is the limit")
      }
      if !hasHeader {
        guard line == "#EXTM3U" else { throw missingHeader }
        hasHeader = true
      } else if line.hasPrefix("#EXT") {
        let name = line.dropFirst().prefix { $0 != ":" }
        var value = line[name.endIndex...].dropFirst()
        // The title of a segment is free text.
        if name != "EXTINF" { value = try variables.substituted(value, at: place) }
        let tag = HLSLine(content: .tag(name: name, value: value), place: place)
        if name == "EXT-X-DEFINE" { try variables.define(HLSAttributes(value, tag), tag) }
        result.append(tag)
      } else if !line.hasPrefix("#") {
        uris += 1
        guard uris <= SegmentSequence.limit else {
          throw InputError(place, "more than \(SegmentSequence.limit) segments, which is the limit")
        }
        result.append(HLSLine(content: .uri(try variables.substituted(Substring(line), at: place)), place: place))
      }
    }
    guard hasHeader else { throw missingHeader }
    return result
  }
}

/// An attribute list (RFC 8216 section 4.2): names with decimal, hexadecimal, enumerated or quoted values.
struct HLSAttributes {
  private var values: [(name: Substring, value: Substring)] = []
  private let line: HLSLine

  init(_ text: Substring, _ line: HLSLine) throws(InputError) {
    self.line = line
    var rest = text
    while !rest.isEmpty {
      guard let equals = rest.firstIndex(of: "="), equals != rest.startIndex else {
        throw line.error("the attribute list ends in \"\(rest.prefix(30))\", which has no '='")
      }
      let name = Substring(rest[..<equals].trimmed)
      guard name.allSatisfy({ $0.isASCII && ($0.isUppercase || $0.isNumber || $0 == "-") }) else {
        throw line.error("\"\(name.prefix(30))\" is not an attribute name")
      }
      rest = rest[rest.index(after: equals)...]
      let value: Substring
      if rest.first == "\"" {
        // Commas inside quotes belong to the value.
        let body = rest.dropFirst()
        guard let quote = body.firstIndex(of: "\"") else {
          throw line.error("the value of \(name) has no closing quote")
        }
        value = body[..<quote]
        rest = body[body.index(after: quote)...]
      } else {
        value = rest.prefix { $0 != "," }
        rest = rest[value.endIndex...]
      }
      guard !values.contains(where: { $0.name == name }) else { throw line.error("\(name) is given twice") }
      values.append((name, value))
      if rest.isEmpty { break }
      guard rest.first == "," else { throw line.error("\"\(rest.prefix(30))\" follows the value of \(name)") }
      rest = rest.dropFirst()
    }
  }

  /// The text of an attribute, quotes removed.
  subscript(_ name: String) -> String? { values.first { $0.name == name }.map { String($0.value) } }

  /// A decimal integer of at most 63 bits.
  func integer(_ name: String) throws(InputError) -> Int? {
    guard let text = self[name] else { return nil }
    guard let value = UInt64(text), let number = Int(exactly: value) else {
      throw line.error("\(name) = \(text.prefix(40)) is not a decimal integer")
    }
    return number
  }

  /// `WIDTHxHEIGHT`.
  func resolution(_ name: String) throws(InputError) -> (width: Int, height: Int)? {
    guard let text = self[name] else { return nil }
    let parts = text.split(separator: "x", omittingEmptySubsequences: false)
    guard parts.count == 2, let width = UInt16(parts[0]), let height = UInt16(parts[1]) else {
      throw line.error("\(name) = \(text.prefix(40)) is not a resolution", suggestion: "WIDTHxHEIGHT")
    }
    return (Int(width), Int(height))
  }
}
