import TextFormats

extension JSONValue {
  /// Indented text for a person to edit: a list of numbers, or a small object in a list, takes one line.
  func editableText(indent: String = "") -> String {
    let inner = indent + "  "
    switch self {
    case .object(let members) where text().count > 70:
      let lines = members.map { "\(inner)\(JSONValue.text($0.key).text()): \($0.value.editableText(indent: inner))" }
      return "{\n\(lines.joined(separator: ",\n"))\n\(indent)}"
    case .object(let members):
      return
        "{ \(members.map { "\(JSONValue.text($0.key).text()): \($0.value.editableText())" }.joined(separator: ", ")) }"
    case .array(let items):
      guard case .object = items.first, items.count > 1 else {
        return "[\(items.map { $0.editableText(indent: indent) }.joined(separator: ", "))]"
      }
      return "[\n\(items.map { inner + $0.editableText(indent: inner) }.joined(separator: ",\n"))\n\(indent)]"
    default: return text()
    }
  }
}
