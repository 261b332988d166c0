package import TextFormats

extension JSONValue {
  /// A scalar as plain text; empty for null, arrays and objects.
  package var plainText: String {
    switch self {
    case .text(let text): text
    case .integer(let integer): "\(integer)"
    case .number(let number): NumberText.shortest(number)
    case .flag(let flag): flag ? "true" : "false"
    case .null, .array, .object: ""
    }
  }
}
