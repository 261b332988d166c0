// Argument lists on one line of text, quoted as the POSIX shell reads them, so that a printed command or a line of a
// design can be pasted.

/// A list of arguments as a line.
package enum ArgumentLine {
  /// Characters that no shell takes for its own.
  private static let plain = Set("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:=,%+@")

  /// What a backslash and a letter stand for between `$'` and `'`.
  private static let escapes: [(letter: Unicode.Scalar, value: Unicode.Scalar)] = [
    ("n", "\n"), ("r", "\r"), ("t", "\t"), ("'", "'"), ("\\", "\\"),
  ]

  /// The arguments, each in single quotes where it needs them.
  package static func text(_ arguments: [String]) -> String {
    arguments.map { argument in
      if !argument.isEmpty, argument.allSatisfy({ plain.contains($0) }) { return argument }
      // Only the quotes `$'...'` can hold a line break within one line.
      let hasBreak = argument.unicodeScalars.contains { $0 == "\n" || $0 == "\r" }
      let quoted = argument.unicodeScalars.map { scalar in
        hasBreak
          ? escapes.first { $0.value == scalar }.map { "\\\($0.letter)" } ?? String(scalar)
          : scalar == "'" ? "'\\''" : String(scalar)
      }
      return (hasBreak ? "$'" : "'") + quoted.joined() + "'"
    }.joined(separator: " ")
  }

  /// A path as an operand, which must not look like an option.
  package static func operand(_ path: String) -> String { path.hasPrefix("-") && path != "-" ? "./" + path : path }

  /// The arguments of a line; `nil` if a quote is not closed.
  package static func arguments(_ line: some StringProtocol) -> [String]? {
    var arguments: [String] = []
    var current: String?
    var quote: Unicode.Scalar?
    var isEscaped = false
    var hasEscapes = false
    var rest = Array(line.unicodeScalars)[...]
    while let character = rest.popFirst() {
      if isEscaped {
        let escape = hasEscapes && quote != nil ? escapes.first { $0.letter == character }?.value : nil
        current = (current ?? "") + String(escape ?? character)
        isEscaped = false
      } else if let open = quote {
        if character == open {
          quote = nil
        } else if character == "\\", open == "\"" || hasEscapes {
          isEscaped = true
        } else {
          current = (current ?? "") + String(character)
        }
      } else if character == "'" || character == "\"" || character == "$" && rest.first == "'" {
        hasEscapes = character == "$"
        quote = hasEscapes ? rest.popFirst() : character
        current = current ?? ""
      } else if character == "\\" {
        isEscaped = true
      } else if character == " " || character == "\t" || character == "\r" {
        if let finished = current { arguments.append(finished) }
        current = nil
      } else {
        current = (current ?? "") + String(character)
      }
    }
    guard quote == nil, !isEscaped else { return nil }
    if let current { arguments.append(current) }
    return arguments
  }
}
