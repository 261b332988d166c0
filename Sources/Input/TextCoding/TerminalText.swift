// Text from users' files must not move the cursor or change the terminal.

extension Unicode.Scalar {
  /// Whether this is a control character, or one that reverses the direction of the text around it.
  var isTerminalControl: Bool {
    value < 0x20 || (0x7F...0x9F).contains(value) || (0x202A...0x202E).contains(value)
      || (0x2066...0x2069).contains(value)
  }
}

extension String {
  /// The text with its control characters written like `\u{1b}`, except for line feeds and tabs.
  package var safeForTerminal: String {
    func needsEscape(_ scalar: Unicode.Scalar) -> Bool { scalar.isTerminalControl && scalar != "\n" && scalar != "\t" }
    guard unicodeScalars.contains(where: needsEscape) else { return self }
    return unicodeScalars.map { needsEscape($0) ? String($0).shortened(to: 1) : String($0) }.joined()
  }
}
