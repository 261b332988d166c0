package import TextFormats

extension AddressPattern {
  /// Reads a pattern.
  ///
  /// - Throws: `InputError` for an unknown name in braces, two fields side by side, or a pattern without `{title}`.
  package init(_ text: String) throws(InputError) {
    var parts: [Part] = []
    var rest = Array(text.utf8)[...]
    func wrong(_ message: String) -> InputError {
      InputError(
        InputPlace(source: "address '\(text)'"), message,
        suggestion: "for example /vod/{title}/{rendition}/seg-{segment}.m4s")
    }
    while let open = rest.firstIndex(of: UInt8(ascii: "{")) {
      if open > rest.startIndex { parts.append(.text(Array(rest[..<open]))) }
      guard let close = rest[open...].firstIndex(of: UInt8(ascii: "}")) else { throw wrong("a brace is not closed") }
      let name = String(decoding: rest[(open + 1)..<close], as: UTF8.self)
      let fields: [String: Part] = [
        "title": .title, "rendition": .rendition, "segment": .segment, "part": .part, "": .anything,
      ]
      let length = Int(name).flatMap { 1...Self.longestAddress ~= $0 ? Part.bytes($0) : nil }
      guard let field = fields[name] ?? length else { throw wrong("there is no field '{\(name)}'") }
      switch (parts.last, field) {
      case (nil, _), (.text?, _), (.bytes?, _), (_, .bytes), (.rendition?, .segment), (.anything?, .segment): break
      default: throw wrong("two fields are adjacent")
      }
      parts.append(field)
      rest = rest[(close + 1)...]
    }
    if !rest.isEmpty { parts.append(.text(Array(rest))) }
    if !parts.contains(.title) { throw wrong("it has no {title} field") }
    self.init(parts: parts)
  }
}
