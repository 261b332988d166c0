/// The parts of `name:parameter=value,...`.
struct Specification {
  let name: String
  let pairs: [(name: String, value: String)]

  init(_ text: String) throws(PolicyFailure) {
    let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    name = String(parts[0])
    var pairs: [(name: String, value: String)] = []
    if parts.count > 1 {
      for pair in parts[1].split(separator: ",", omittingEmptySubsequences: false) {
        let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        if sides.count != 2 || sides[0].isEmpty || sides[1].isEmpty {
          throw PolicyFailure("'\(text)' should be written name:parameter=value")
        }
        pairs.append((String(sides[0]), String(sides[1])))
      }
    }
    self.pairs = pairs
  }

  /// The parts of a text between the commas that stand outside parentheses; at least one.
  static func pieces(_ text: Substring) -> [Substring] {
    var depth = 0
    return text.split(omittingEmptySubsequences: false) { letter in
      depth += letter == "(" ? 1 : letter == ")" ? -1 : 0
      return letter == "," && depth <= 0
    }
  }

  /// Splits a list at commas, except where what follows is another parameter of the same entry.
  static func split(_ list: String) -> [String] {
    var entries: [String] = []
    for piece in pieces(list[...]) {
      let head = piece.prefix { $0 != ":" }
      if head.contains("="), let last = entries.popLast() {
        entries.append(last + "," + piece)
      } else {
        entries.append(String(piece))
      }
    }
    return entries
  }
}
