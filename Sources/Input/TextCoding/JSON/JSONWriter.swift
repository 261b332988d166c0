/// Writes JSON token by token, and places the commas; all JSON that simrun prints comes from here.
package struct JSONWriter {
  /// The text so far.
  package private(set) var text = ""
  private var needsComma = false

  /// An empty text.
  package init() {}

  /// Begins an object or an array.
  package mutating func open(_ bracket: Character) {
    separate()
    text.append(bracket)
  }

  /// Ends an object or an array.
  package mutating func close(_ bracket: Character) {
    text.append(bracket)
    needsComma = true
  }

  /// Begins a member.
  package mutating func key(_ name: String) {
    separate()
    Self.appendQuoted(name, to: &text)
    text += ":"
  }

  /// Writes a string.
  package mutating func value(_ string: String) {
    separate()
    Self.appendQuoted(string, to: &text)
    needsComma = true
  }

  /// Writes a number, `true`, `false` or `null` that is already spelled as JSON.
  package mutating func literal(_ token: String) {
    separate()
    text += token
    needsComma = true
  }

  /// Writes white space between two tokens, before the comma if one is due.
  package mutating func space(_ blanks: String) { text += blanks }

  /// Writes the comma that is due, if any.
  package mutating func separate() {
    if needsComma { text += "," }
    needsComma = false
  }

  /// Writes a whole value.
  ///
  /// - Parameter indent: blanks before the line on which the value begins; `nil` for no white space.
  package mutating func write(_ json: JSONValue, indent: Int?) {
    let inner = indent.map { $0 + 2 }
    switch json {
    case .null: literal("null")
    case .flag(let flag): literal(flag ? "true" : "false")
    case .integer(let integer): literal(String(integer))
    case .number(let number): literal(number.isFinite ? NumberText.shortest(number) : "null")
    case .text(let string): value(string)
    case .array(let items):
      let isOneLine = items.allSatisfy(\.isPlain)
      open("[")
      for (index, item) in items.enumerated() {
        separate()
        if !isOneLine { startLine(inner) } else if index > 0 && indent != nil { space(" ") }
        write(item, indent: inner)
      }
      if !isOneLine { startLine(indent) }
      close("]")
    case .object(let members):
      open("{")
      for member in members {
        separate()
        startLine(inner)
        key(member.key)
        if indent != nil { space(" ") }
        write(member.value, indent: inner)
      }
      if !members.isEmpty { startLine(indent) }
      close("}")
    }
  }

  private mutating func startLine(_ indent: Int?) {
    if let indent { space("\n" + String(repeating: " ", count: indent)) }
  }

  /// Appends a string with the escapes of RFC 8259 section 7.
  ///
  /// Characters that control a terminal are escaped too, so printing never has to change the text.
  static func appendQuoted(_ string: String, to text: inout String) {
    text += "\""
    for scalar in string.unicodeScalars {
      switch scalar {
      case "\"": text += "\\\""
      case "\\": text += "\\\\"
      case "\n": text += "\\n"
      case "\r": text += "\\r"
      case "\t": text += "\\t"
      case _ where scalar.isTerminalControl:
        let hex = String(scalar.value, radix: 16)
        text += "\\u" + String(repeating: "0", count: 4 - hex.count) + hex
      default: text.unicodeScalars.append(scalar)
      }
    }
    text += "\""
  }
}
