import TextFormats

/// The variables of a playlist: EXT-X-DEFINE, and `{$name}` in URIs and quoted strings (RFC 8216bis section 4.3).
struct HLSVariables {
  /// Variables of the master playlist that names this one.
  private let imported: [String: String]
  /// Query of the URI by which the playlist was named.
  private let query: Substring
  /// Bytes that substitutions may still add.
  private var budget = 64 << 20
  private(set) var values: [String: String] = [:]
  /// Variables whose value comes from the playlist's own address, which a file does not have; references stay as written.
  private(set) var unresolved: [String] = []

  init(importing imported: [String: String] = [:], uri: String = "") {
    self.imported = imported
    query = uri.prefix { $0 != "#" }.drop { $0 != "?" }.dropFirst()
  }

  /// Reads an EXT-X-DEFINE.
  mutating func define(_ attributes: HLSAttributes, _ line: HLSLine) throws(InputError) {
    guard let name = attributes["NAME"] ?? attributes["IMPORT"] ?? attributes["QUERYPARAM"] else {
      throw line.error("EXT-X-DEFINE has neither NAME, IMPORT nor QUERYPARAM")
    }
    guard values[name] == nil else { throw line.error("EXT-X-DEFINE defines the variable \(name) twice") }
    if attributes["NAME"] != nil {
      guard let value = attributes["VALUE"] else { throw line.error("EXT-X-DEFINE has a NAME and no VALUE") }
      values[name] = value
    } else if attributes["IMPORT"] != nil {
      guard let value = imported[name] else {
        throw line.error(
          "EXT-X-DEFINE imports the variable \(name), which no master playlist has defined",
          suggestion: "give the master playlist that defines it")
      }
      values[name] = value
    } else {
      let parameter = query.split(separator: "&").first { $0.hasPrefix(name + "=") }
      if parameter == nil { unresolved.append(name) }
      values[name] = parameter.map { PercentEncoding.decoded(String($0.dropFirst(name.count + 1))) } ?? "{$\(name)}"
    }
  }

  /// The text with its references replaced; replacements are not searched again.
  mutating func substituted(_ text: Substring, at place: InputPlace) throws(InputError) -> Substring {
    guard text.utf8.contains(UInt8(ascii: "{")) else { return text }
    let pieces = text.split(separator: "{$", omittingEmptySubsequences: false)
    var result = pieces[0]
    for piece in pieces.dropFirst() {
      let name = piece.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
      guard !name.isEmpty, piece[name.endIndex...].first == "}" else {
        result += "{$" + piece
        continue
      }
      guard let value = values[String(name)] else {
        throw InputError(place, "no EXT-X-DEFINE before this line defines the variable \(name.prefix(40))")
      }
      budget -= value.utf8.count
      guard budget >= 0 else { throw InputError(place, "variables expand the playlist by more than 64 MiB") }
      result += value + piece[name.endIndex...].dropFirst()
    }
    return result
  }
}
