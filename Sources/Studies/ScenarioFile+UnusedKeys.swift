import Scenarios
import TextFormats

extension ScenarioFile {
  /// A warning for each overridden key that has no effect in any of the configurations.
  package static func warningsOfUnusedOverrides(in configurations: [ScenarioFile]) -> [String] {
    let unused = configurations.map { file in
      UnusedKeys(file.scenario).all.compactMap { key, reason in
        file.document.override(within: key).map { (key: key, reason: reason, option: $0.source) }
      }
    }
    func contains(_ group: String, _ key: String) -> Bool { [".", "["].contains { (key + ".").hasPrefix(group + $0) } }
    var warnings: [(key: String, text: String)] = []
    for (key, reason, option) in unused.joined() where !warnings.contains(where: { contains($0.key, key) }) {
      guard unused.allSatisfy({ $0.contains { contains($0.key, key) } }) else { continue }
      warnings.append((key, "\(key) (\(option)) has no effect: \(reason)"))
    }
    return warnings.map(\.text)
  }
}
