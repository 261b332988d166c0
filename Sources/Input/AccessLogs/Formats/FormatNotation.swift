package import TextFormats

extension LineFormat {
  /// Reads a format as server configurations have it.
  ///
  /// `$request_time` is nginx's notation (`log_format`), `%h` and `%{Range}i` that of Apache, varnishncsa and Fastly,
  /// `%<cquc>` Traffic Server's, `%ST` HAProxy's and `%DURATION%` Envoy's. A text that begins with `{` describes JSON lines:
  /// `{"ts": "$msec", "u": "$request_uri"}`.
  ///
  /// - Throws: `InputError` that says which part cannot be understood, or what such lines would not tell.
  package init(notation text: String, name: String? = nil, stampsEnd: Bool? = nil) throws(InputError) {
    let place = InputPlace(source: name ?? "log format")
    let dialect = NotationDialect(of: text)
    var plain = Self.withoutDirective(text)
    // HAProxy leaves out captured headers where there are none, so they count as part of the field before.
    if dialect == .haproxy { plain = plain.replacing(" %hr ", with: " ").replacing(" %hs ", with: " ") }
    let (start, written) = Self.variables(Array(plain.utf8), dialect)
    if written.isEmpty {
      throw InputError(
        place, "'\(text.prefix(60))' has no variables",
        suggestion: "for example '$remote_addr [$time_local] \"$request\"'")
    }
    let variables = try Self.joiningNeighbours(written, place)
    let isJSON = start.first { $0 != 0x20 } == UInt8(ascii: "{")
    var sources: [FieldSource] = []
    for (variable, end) in variables {
      let role = sources.contains { $0.role == variable.role } ? .ignored : variable.role
      let blanks = end.first == 0x20 && !isJSON ? variable.blanks : 0
      for part in 0...blanks {
        sources.append(
          FieldSource(part == 0 ? role : .continuation, name: variable.text, end: part == blanks ? end : [0x20]))
      }
    }
    let time = sources.first { $0.role == .time }?.name ?? ""
    let isEnd = time.hasPrefix("$") || time.hasPrefix("%{end:")
    self.init(name: name ?? text, syntax: .pattern(start: start), sources: sources, stampsEnd: stampsEnd ?? isEnd)
    if isJSON { (syntax, self.sources) = (.json, Self.keys(start: start, sources)) }
    for index in self.sources.indices { self.sources[index].isDeclared = true }
    if let missing { throw InputError(place, "'\(text.prefix(60))' cannot be used: \(missing)") }
  }

  /// The format without the directive, quotes and escapes that a configuration file puts around it.
  private static func withoutDirective(_ text: String) -> String {
    var text = String(text.drop(while: \.isWhitespace))
    if text.hasPrefix("log_format") && text.contains("'") {
      let parts = text.split(separator: "'", omittingEmptySubsequences: false)
      text = parts.indices.filter { $0 % 2 == 1 }.map { String(parts[$0]) }.joined()
    } else if ["LogFormat", "log-format", "log_format"].contains(where: text.hasPrefix) {
      let quoted = text.firstIndex(of: "\"").flatMap { first in
        text.lastIndex(of: "\"").map { text[first..<$0].dropFirst() }
      }
      text = String(quoted ?? text.drop { $0 != " " }.dropFirst())
    }
    for (escape, character) in [("\\\"", "\""), ("\\t", "\t"), ("\\ ", " "), ("\\n", ""), ("\n", "")]
    where text.has(escape) {
      text = text.replacing(escape, with: character)
    }
    return text
  }

  private typealias Written = (variable: NotationDialect.Variable, end: [UInt8])

  /// The text before the first variable, and the variables with the text after each.
  private static func variables(_ bytes: [UInt8], _ dialect: NotationDialect) -> (start: [UInt8], [Written]) {
    var (start, found) = ([UInt8](), [Written]())
    func append(_ literal: some Sequence<UInt8>) {
      if found.isEmpty { start += literal } else { found[found.count - 1].end += literal }
    }
    var rest = bytes[...]
    while let byte = rest.first {
      if byte == 0x24 || byte == 0x25, !rest.starts(with: "%%".utf8), let variable = dialect.variable(at: rest) {
        append(variable.opening.utf8)
        found.append((variable, Array(variable.closing.utf8)))
        rest = rest.dropFirst(max(1, variable.text.utf8.count))
      } else {
        append([byte])
        rest = rest.dropFirst(rest.starts(with: "%%".utf8) ? 2 : 1)
      }
    }
    return (start, found)
  }

  /// Makes one field of variables that are one value: `%U%q`, `$host$request_uri`, `%ci:%cp`, `%{sec}t.%{msec_frac}t`.
  private static func joiningNeighbours(_ variables: [Written], _ place: InputPlace) throws(InputError) -> [Written] {
    var joined: [Written] = []
    for next in variables {
      guard var last = joined.last else {
        joined.append(next)
        continue
      }
      let (role, between) = (last.variable.role, String(decoding: last.end, as: UTF8.self))
      if FieldRole.addresses.contains(role) && next.variable.role == .query && ["", "?"].contains(between) {
        last.variable.role = role
      } else if role == .host && next.variable.role == .url && between.isEmpty {
        last.variable.role = .hostAndPath
      } else if role == .client && next.variable.role == .ignored && between == ":" {
        // An IPv6 address has colons of its own.
        last.variable.role = .clientWithPort
      } else if role == .time && next.variable.role == .time && next.variable.text.contains("%{")
        && (between == "." || next.variable.text.hasSuffix("{%z}t"))
      {
        last.variable.blanks += between == " " ? 1 : 0
      } else if role == .time && next.variable.role == .timeFraction && between.isEmpty {
        // Seconds and three more digits are milliseconds.
        last.variable.role = .time
      } else if between.isEmpty && (role != .ignored || next.variable.role != .ignored) {
        throw InputError(place, "there is no separator between '\(next.variable.text)' and the variable before it")
      } else if !between.isEmpty {
        joined.append(next)
        continue
      }
      last.variable.text += between + next.variable.text
      joined[joined.count - 1] = (last.variable, next.end)
    }
    return joined
  }

  /// The keys of a JSON notation: those of the open objects, and the last one before each variable.
  private static func keys(start: [UInt8], _ pieces: [FieldSource]) -> [FieldSource] {
    var (parents, key, text) = ([String](), "", [UInt8]())
    var isInString = false
    var sources: [FieldSource] = []
    for (before, piece) in zip([start] + pieces.map(\.end), pieces) {
      for byte in before {
        switch isInString ? nil : byte {
        case _ where byte == UInt8(ascii: "\""):
          isInString.toggle()
          if isInString { text = [] }
        case nil: text.append(byte)
        case UInt8(ascii: ":"): key = String(decoding: text, as: UTF8.self)
        case UInt8(ascii: "{"): parents.append(key)
        case UInt8(ascii: "}"): _ = parents.popLast()
        default: break
        }
      }
      let path = parents.dropFirst() + [key]
      if piece.role != .ignored { sources.append(FieldSource(piece.role, path: Array(path))) }
    }
    return sources
  }
}
