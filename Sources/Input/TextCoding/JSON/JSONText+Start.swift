extension JSONText {
  /// Whether a text begins with an object or an array, behind any white space and comments.
  package static func begins(_ bytes: [UInt8], with brackets: String) -> Bool {
    var rest = bytes.drop { $0 <= 0x20 }
    while true {
      if rest.starts(with: "//".utf8) {
        rest = rest.drop { $0 != 0x0A && $0 != 0x0D }
      } else if rest.starts(with: "/*".utf8) {
        let end = rest.indices.dropFirst(3).first { rest[$0 - 1] == 0x2A && rest[$0] == 0x2F }
        rest = rest[(end.map { $0 + 1 } ?? rest.endIndex)...]
      } else {
        return rest.first.map(brackets.utf8.contains) ?? false
      }
      rest = rest.drop { $0 <= 0x20 }
    }
  }
}
