import Reporting

/// The result of a command for people, which takes the place of its table on a terminal.
enum TerminalSummary {
  /// Whether the output is a terminal, and `--format` does not ask for the table.
  static func isWanted(_ invocation: Invocation) -> Bool {
    Screen.terminalWidth() != nil && !invocation.isGiven("format")
  }

  static func show(_ screen: Screen) { printData(screen.text, terminator: "") }

  /// `1 track`, `2,400 frames`.
  static func count(_ number: Int, _ noun: String) -> String {
    "\(DisplayNumber.count(Double(number))) \(noun)\(number == 1 ? "" : "s")"
  }

  static func size(_ bytes: some BinaryInteger) -> String { DisplayNumber.amount(Double(bytes), "B") }
}
