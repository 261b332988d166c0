// Help texts from the table.

import Reporting

extension CommandTable {
  private static var lineWidth: Int { min(Screen.defaultWidth, Screen.terminalWidth() ?? .max) }
  private static let mostOptionsInOneList = 10

  /// What the tool is, its verbs, and commands to try.
  package var overview: String {
    var text = "\(name) \(version)\n" + Self.wrapped(summary, indent: 0)
    if !discussion.isEmpty { text += Self.wrapped(discussion, indent: 0) }
    let grouped = groups.flatMap(\.names)
    text += "\nVerbs:\n" + Self.columns(verbs.filter { !grouped.contains($0.name) }.map { ($0.name, $0.summary) })
    if !examples.isEmpty { text += "\nTry:\n" + Self.list(examples) }
    if !groups.isEmpty {
      text += "\nMore verbs:\n" + Self.columns(groups.map { ($0.title, $0.names.joined(separator: ", ")) })
    }
    text += "\n'\(name) VERB --help' shows the options of a verb, with examples.\n"
    return text
  }

  /// `simrun run SCENARIO [options]`.
  func usage(of verb: Verb, path: [String]) -> String {
    var parts = [name] + path + (verb.isGroup ? ["VERB"] : verb.operands.map(\.usage))
    parts += verb.options.filter(\.isRequired).map(\.usage)
    if !verb.isGroup { parts.append("[options]") }
    return parts.joined(separator: " ")
  }

  package func help(on verb: Verb, path: [String]) -> String {
    var text = Self.wrapped(verb.summary, indent: 0) + "\nUsage: \(usage(of: verb, path: path))\n"
    let discussion = verb.discussion.isEmpty ? "" : "\n" + Self.wrapped(verb.discussion, indent: 0)
    let verbs = verb.verbs.isEmpty ? "" : "\nVerbs:\n" + Self.columns(verb.verbs.map { ($0.name, $0.summary) })
    if verb.isGroup { return text + discussion + verbs }
    if !verb.examples.isEmpty { text += "\nExamples:\n" + Self.list(verb.examples) }
    text += verbs
    if !verb.operands.isEmpty {
      text += "\nArguments:\n" + Self.columns(verb.operands.map { ($0.usage, $0.summary) })
    }
    let options = verb.options + commonOptions + [.flag("help", short: "h", "Show this help.")]
    // The main options are those that the examples use.
    let words = Set(verb.examples.flatMap { $0.command.split(separator: " ").map(String.init) })
    func isMain(_ option: Option) -> Bool {
      option.isRequired || words.contains("--\(option.name)") || option.short.map { words.contains("-\($0)") } == true
    }
    func section(_ title: String, _ options: [Option]) -> String {
      options.isEmpty
        ? "" : "\n\(title):\n" + Self.columns(options.map { (Self.optionTitle($0), Self.optionSummary($0)) })
    }
    guard options.count > Self.mostOptionsInOneList, options.contains(where: isMain) else {
      return text + section("Options", options) + discussion
    }
    return text + section("Main options", options.filter(isMain)) + discussion
      + section("More options", options.filter { !isMain($0) })
  }

  private static func optionTitle(_ option: Option) -> String {
    (option.short.map { "-\($0), " } ?? "    ") + option.usage
  }

  static func optionSummary(_ option: Option) -> String {
    var text = option.summary
    if option.isRepeated { text += " May be given several times." }
    if let standard = option.standard { text += " [default: \(standard)]" }
    return text
  }

  private static func list(_ examples: [Example]) -> String {
    examples.map { continued("  " + $0.command) + "\n" + wrapped($0.summary, indent: 6) }.joined()
  }

  /// Breaks a command that is too wide before an option, so that it can still be pasted into a shell.
  private static func continued(_ command: String) -> String {
    guard command.count > lineWidth, let end = command.prefix(lineWidth).ranges(of: " --").last?.lowerBound,
      command[..<end].contains(where: { $0 != " " })
    else { return command }
    return command[..<end] + " \\\n" + continued("   " + command[end...])
  }

  /// Two columns; what is too wide for the first stands on a line of its own.
  package static func columns(_ rows: [(title: String, summary: String)]) -> String {
    let widest = rows.map(\.title.count).filter { $0 <= 30 }.max() ?? 0
    var text = ""
    for row in rows {
      let summary = wrapped(row.summary, indent: widest + 4)
      if row.title.count > widest {
        text += brokenInLists("  " + row.title) + "\n" + summary
      } else {
        let padding = String(repeating: " ", count: widest - row.title.count + 2)
        text += "  \(row.title)\(padding)\(summary.drop { $0 == " " })"
      }
    }
    return text
  }

  /// Paragraphs broken into lines, each with an indent.
  package static func wrapped(_ text: String, indent: Int) -> String {
    let margin = String(repeating: " ", count: indent)
    let lineWidth = lineWidth
    var lines: [String] = []
    for paragraph in text.split(separator: "\n", omittingEmptySubsequences: false) {
      var line = ""
      for word in paragraph.split(separator: " ") {
        if !line.isEmpty, indent + line.count + 1 + word.count > lineWidth {
          lines.append(margin + line)
          line = ""
        }
        line += (line.isEmpty ? "" : " ") + word
      }
      lines.append(line.isEmpty ? "" : margin + line)
    }
    return lines.map(brokenInLists).joined(separator: "\n") + "\n"
  }

  /// Breaks a line that is too wide inside a list such as `a|b|c` or `1,2,3`.
  private static func brokenInLists(_ line: String) -> String {
    guard line.count > lineWidth, let end = line.prefix(lineWidth).lastIndex(where: "|,".contains) else { return line }
    let rest = line.prefix { $0 == " " } + line[end...].dropFirst()
    return line[...end] + "\n" + brokenInLists(String(rest))
  }
}
