import Findings
import SimEngine

/// Settings in words, for readers who do not know the scenario keys.
enum SettingWords {
  private static let keys = [
    "cdn.edge.policy": "edge cache policy", "cdn.regional": "regional caches", "cdn.shield": "origin shield",
    "cdn.overflow.share": "share of viewers at the third-party CDN", "cdn.hot_titles.share": "share of hot titles",
    "player.abr": "ABR algorithm", "catalog.manifest": "bit rate ladder", "catalog.rungs": "bit rate ladder",
    "viewers.memberships": "memberships", "cdn.prices.owned.disk_per_tb": "price of a TB of disk",
  ]
  private static let values = [
    "lru": "LRU", "s3fifo": "S3-FIFO", "hot-title-placement": "placement of hot titles", "null": "none", "true": "on",
    "false": "off",
  ]

  static func key(_ path: String) -> String {
    if let known = keys[path] { return known }
    var words = path.split(whereSeparator: ".[]".contains).map(String.init)
    if words.starts(with: ["cdn", "edge", "sites"]), words.count > 4 {
      return "\(words[words.count - 1]) of site \(words.dropFirst(3).dropLast().joined(separator: "."))"
    }
    if words.starts(with: ["catalog", "codecs"]), words.last == "titles", let number = Int(words[2]) {
      return "share of titles in codec \(number + 1)"
    }
    if words.count > 1, ["cdn", "network"].contains(words[0]) { words.removeFirst() }
    if words.first == "prices" { words = ["price of"] + words.dropFirst().filter { $0 != "owned" } }
    return words.joined(separator: " ").replacing("_", with: " ")
  }

  static func value(_ text: String) -> String {
    if let known = values[text] { return known }
    if let quantity = text.wholeMatch(of: #/([0-9.]+)([A-Za-z/]+)/#) { return "\(quantity.1) \(quantity.2)" }
    guard text.hasPrefix("{") || text.hasPrefix("[") else { return text }
    let items = text.filter { !"{}[]".contains($0) }.replacing("\":", with: " ").replacing("\"", with: "")
      .split(separator: ",").map { $0.split(separator: " ").joined(separator: " ") }
    return items.isEmpty ? (text.hasPrefix("[") ? "none" : "the defaults") : "(\(items.joined(separator: ", ")))"
  }

  /// `edge disk 16 TB, edge cache policy LRU`.
  static func list(_ settings: [ExperimentDesign.Setting]) -> String {
    settings.map { $0.path.isEmpty ? $0.value : "\(key($0.path)) \(value($0.value))" }.joined(separator: ", ")
  }
}

extension Decision {
  /// A candidate, by what sets it apart from the winner.
  func words(_ candidate: Int) -> String {
    if candidate == reference, isAgainstScenario, !settings.paths.contains("") { return "the unchanged scenario" }
    let keys = keys(thatDiffer: candidate, candidate == winner ? reference : winner ?? reference)
    let shown = keys.isEmpty ? Array(settings.paths.indices) : keys
    return SettingWords.list(shown.map { (settings.paths[$0], settings.values[candidate][$0]) })
  }

  /// What to do to get from one candidate to another: `change the edge disk from 8 TB to 32 TB`.
  func steps(from start: Int, to end: Int) -> String {
    keys(thatDiffer: start, end).map { key in
      let old = settings.values[start][key]
      let new = settings.values[end][key]
      let subject = SettingWords.key(settings.paths[key])
      if subject.isEmpty { return "choose \(new) instead of \(old)" }
      if new == "null" { return "remove the \(subject)" }
      if old == "null", new.hasPrefix("{") { return "add \(subject) \(SettingWords.value(new))" }
      let origin = old == UnchangedScenario.placeholder ? "" : " from \(SettingWords.value(old))"
      return "change the \(subject)\(origin) to \(SettingWords.value(new))"
    }.joined(separator: ", and ")
  }

  /// The share of the saving that each change adds to those before it, by the first runs; the most valuable comes first.
  ///
  /// Changes are taken together where no candidate lies between them.
  var contributions: [(words: String, share: Double)] {
    let costs = candidates.values(of: Metrics.monthlyCost.total).map { Estimate(known: $0).mean }
    guard let winner, costs[reference] > costs[winner], saving(of: winner)?.mean ?? 0 > 0 else { return [] }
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
