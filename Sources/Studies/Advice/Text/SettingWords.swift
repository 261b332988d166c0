import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Settings in words, for readers who do not know the scenario keys.
enum SettingWords {
  private static let values = [
    "lru": "LRU", "s3fifo": "S3-FIFO", "hot-title-placement": "hot-title placement", "null": "none", "true": "on",
    "false": "off",
  ]

  static func value(_ text: String) -> String {
    if let known = values[text] { return known }
    if let quantity = text.wholeMatch(of: #/([0-9.]+)([A-Za-z/]+)/#) { return "\(quantity.1) \(quantity.2)" }
    return ValueNames.name(of: text)
  }

  /// `edge disk 16 TB`, `no origin shield`, `share of titles in codec 2 at 0.1`.
  static func setting(_ path: String, _ text: String) -> String {
    guard !path.isEmpty else { return text }
    let key = ScenarioKey(path).words
    if text == "null" { return "no \(key)" }
    let endsInItem = key.last?.isNumber == true || key.contains(#/ (of|in) (vendor|codec) /#)
    return key + (endsInItem && text.first?.isNumber == true ? " at " : " ") + value(text)
  }

  static func list(_ settings: [ExperimentDesign.Setting]) -> String {
    settings.map { setting($0.path, $0.value) }.joined(separator: ", ")
  }
}

extension Decision {
  /// The path of a varied key, with the name of a vendor or a codec in place of its position.
  func namedPath(_ key: Int) -> String {
    candidates.configurations[reference].named(settings.paths[key])
  }

  /// A candidate, by what sets it apart from another one: from the winner by default.
  package func words(_ candidate: Int, against other: Int? = nil) -> String {
    if candidate == reference, isAgainstScenario, !settings.paths.contains("") { return "today's design" }
    let keys = keys(thatDiffer: candidate, other ?? (candidate == winner ? reference : winner ?? reference))
    let shown = keys.isEmpty ? Array(settings.paths.indices) : keys
    return SettingWords.list(shown.map { (namedPath($0), settings.names[candidate][$0]) })
  }

  /// What changes from one candidate to another: `edge disk 32 TB (now 8 TB)`.
  package func steps(from start: Int, to end: Int) -> String {
    keys(thatDiffer: start, end).map { key in
      let (path, old, new) = (namedPath(key), settings.names[start][key], settings.names[end][key])
      let words = SettingWords.setting(path, new)
      guard old != UnchangedScenario.placeholder, new != "null" else { return words }
      return "\(words) (\(isAgainstScenario ? "now" : "instead of") \(path.isEmpty ? old : SettingWords.value(old)))"
    }.joined(separator: ", ")
  }

  /// The share of the saving that each change adds to those before it; the most valuable comes first.
  ///
  /// Changes are taken together where no candidate lies between them.
  package var contributions: [(words: String, share: Double)] {
    let costs = rankedCosts
    guard showsBill, let winner, costs[reference] > costs[winner] else { return [] }
    var parts: [(words: String, share: Double)] = []
    var current = reference
    while current != winner {
      let left = keys(thatDiffer: current, winner).count
      let between = costs.indices.map { (index: $0, changes: keys(thatDiffer: current, $0).count) }
        .filter { $0.changes > 0 && $0.changes + keys(thatDiffer: $0.index, winner).count == left }
      let next = between.min { ($0.changes, costs[$0.index]) < ($1.changes, costs[$1.index]) }?.index ?? winner
      parts.append(
        (steps(from: current, to: next), (costs[current] - costs[next]) / (costs[reference] - costs[winner])))
      current = next
    }
    return parts
  }
}
