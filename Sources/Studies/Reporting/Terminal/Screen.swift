import Glibc
import TextFormats

/// A short statement with a label in front: `Saves  $669,000 a year`.
package struct Fact: Sendable, Equatable {
  package var label: String
  package var text: String

  package init(_ label: String, _ text: String) {
    self.label = label
    self.text = text
  }
}

/// Text for a terminal of some width: paragraphs that wrap at words, labelled lines, and tables.
package struct Screen: Sendable {
  package let width: Int
  package private(set) var text = ""

  package static let defaultWidth = 100
  private static let leastWidth = 40

  /// The width of the terminal behind a file descriptor; elsewhere that of `COLUMNS`, or 100.
  package static func width(of descriptor: Int32 = STDOUT_FILENO) -> Int {
    var size = winsize()
    let columns = ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0 ? Int(size.ws_col) : nil
    return columns ?? getenv("COLUMNS").flatMap { Int(String(cString: $0)) }.flatMap { $0 > 0 ? $0 : nil }
      ?? defaultWidth
  }

  /// `nil` unless the file descriptor is a terminal.
  package static func terminalWidth(of descriptor: Int32 = STDOUT_FILENO) -> Int? {
    isatty(descriptor) == 1 ? max(leastWidth, width(of: descriptor)) : nil
  }

  package init(width: Int = Screen.width()) { self.width = max(Self.leastWidth, width) }

  package var lineCount: Int { text.utf8.count { $0 == UInt8(ascii: "\n") } }

  /// The lines that a result may still add to fit one screen.
  ///
  /// The screen also has the warnings so far, the expected time, and the location of the results.
  package var room: Int {
    var earlier = Screen(width: width)
    for warning in WarningLog.all { earlier.paragraph("simrun: warning: \(warning.text)", hanging: 2) }
    return (width < Self.defaultWidth ? 36 : 32) - 2 - earlier.lineCount - lineCount
  }

  package mutating func append(_ other: Screen) { text += other.text }

  /// Adds lines as they are, unless they are too wide.
  ///
  /// Such a line continues below its text: after its label, which two spaces end, or else indented. A command stays
  /// whole, so that it can be copied.
  /// - Parameter labelWidth: the width of the labels, where they are known.
  package mutating func lines(_ lines: String, labelWidth: Int? = nil) {
    for line in lines.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
      guard line.displayWidth > width, !line.drop(while: { $0 == " " }).hasPrefix("simrun ") else {
        text += line + "\n"
        continue
      }
      let label = labelWidth.map { line.prefix($0) } ?? line.prefix(30).prefixMatch(of: #/ *\S.*?  +/#)?.output
      let start = String(label ?? line.prefix(30).prefix { $0 == " " })
      let hanging = start.displayWidth + (label == nil && start.count < 4 ? 2 : 0)
      add(String(line.dropFirst(start.count)), after: start, hanging: hanging)
    }
  }

  /// Adds an empty line, unless there is one.
  package mutating func gap() { if !text.isEmpty, !text.hasSuffix("\n\n") { text += "\n" } }

  /// Adds a paragraph whose further lines are indented by `hanging`.
  package mutating func paragraph(_ words: String, hanging: Int = 0) { add(words, after: "", hanging: hanging) }

  /// Adds facts with their texts aligned.
  package mutating func facts(_ facts: [Fact], indent: Int = 0) {
    let column = indent + (facts.map(\.label.displayWidth).max() ?? 0) + 2
    for fact in facts {
      add(fact.text, after: (String(repeating: " ", count: indent) + fact.label).padded(to: column), hanging: column)
    }
  }

  /// Adds some rows of a table; the columns that do not fit are dropped, or follow below if it `continues`.
  package mutating func table(_ table: MarkedTable, rows: [Int]? = nil, continues: Bool = false) {
    text += table.text(rows: rows, width: width, continues: continues)
  }

  /// Adds the last line of a command: where its results are.
  package mutating func location(_ folder: String, hasPage: Bool) {
    text += hasPage ? "Report: \(folder)/report.html\n" : "Results: \(folder)\n"
  }

  private mutating func add(_ words: String, after start: String, hanging: Int) {
    var line = start
    var isEmpty = true
    for word in Self.words(words) {
      // A word that is wider than the screen, such as a path, stays whole so that it can be copied.
      if line.displayWidth + (isEmpty ? 0 : 1) + word.displayWidth > width, line.contains(where: { $0 != " " }) {
        while line.last == " " { line.removeLast() }
        text += line + "\n"
        line = String(repeating: " ", count: min(hanging, max(0, width - word.displayWidth)))
        isEmpty = true
      }
      line += (isEmpty ? "" : " ") + word
      isEmpty = false
    }
    text += line + "\n"
  }

  private static let units: Set<Substring> = [
    "%", "ms", "s", "min", "h", "d", "kB", "MB", "GB", "TB", "PB", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s", "million",
    "billion",
  ]

  /// The pieces between which a line may break: an amount stays with its unit and its interval, and a JSON key with its value.
  private static func words(_ text: String) -> [String] {
    var words: [String] = []
    for word in text.safeForTerminal.split(whereSeparator: { $0 == " " || $0 == "\n" || $0 == "\t" }) {
      let isUnit = words.last?.last?.isNumber == true && units.contains(word.prefix { !",;:.)".contains($0) })
      if !words.isEmpty, isUnit || word == "+-" || ["+-", "\":"].contains(where: (words.last ?? "").hasSuffix) {
        words[words.count - 1] += " " + word
      } else {
        words.append(String(word))
      }
    }
    return words
  }
}

extension String {

  func padded(to width: Int) -> String { self + String(repeating: " ", count: Swift.max(0, width - displayWidth)) }
}
