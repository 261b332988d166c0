import Platform
import Scenarios
import TextFormats

extension ScenarioFile {
  /// A warning for each overridden or contradicted key that has no effect in any of the configurations.
  ///
  /// - Parameter played: runs that were derived from them, whose keys also have an effect.
  package static func warningsOfUnusedOverrides(in configurations: [ScenarioFile], besides played: [ScenarioFile] = [])
    -> [String]
  {
    func unusedOverrides(of file: ScenarioFile, among keys: UnusedKeys) -> [(
      key: String, reason: String, option: String
    )] {
      let overridden = keys.all.compactMap { key, reason in
        let source = file.document.override(within: key)?.source
        return file.overrides.first { $0.origin == source }.map { (key: key, reason: reason, option: $0.origin) }
      }
      let written = keys.all.filter { key, reason in
        keys.contradicted.contains(key) && !overridden.contains { $0.reason == reason }
      }
      return overridden + written.map { (key: $0.key, reason: $0.reason, option: file.path) }
    }
    func contains(_ group: String, _ key: String) -> Bool { [".", "["].contains { (key + ".").hasPrefix(group + $0) } }
    let asGiven = configurations.map { UnusedKeys($0.scenario) }
    // what-if may also simulate the players of a cache run, which use some keys of a group that it omits.
    let withPlayers = zip(configurations, asGiven).map { file, keys in
      guard file.scenario.runsCachesOnly else { return keys }
      var played = file.scenario
      played.mode = .fast
      return UnusedKeys(played)
    }
    let forBills = configurations.filter {
      $0.scenario.runsCachesOnly && $0.scenario.hasSlowMisses(pattern: $0.pattern)
    }
    .map { $0.changed { $0 = $0.withoutOmissions }.changed { $0.mode = .fast } }
    let withoutEffect = asGiven + withPlayers
    let unused = zip(configurations, asGiven).map(unusedOverrides)
    let candidates = (unused + zip(configurations, withPlayers).map(unusedOverrides)).joined()
    var warnings: [(key: String, text: String)] = []
    for (key, reason, option) in candidates where !warnings.contains(where: { contains($0.key, key) }) {
      // An option that spells out its key, such as --change, counts even if only some configurations have it.
      let isTyped = configurations.contains {
        $0.overrides.contains { $0.origin == option && option.contains($0.path + "=") }
      }
      guard
        unused.allSatisfy({ $0.contains { contains($0.key, key) } })
          || isTyped && withoutEffect.allSatisfy({ $0.all.contains { contains($0.key, key) } })
      else { continue }
      guard (played + forBills).allSatisfy({ UnusedKeys($0.scenario).contains(key) }) else { continue }
      warnings.append((key, "\(key) (\(option)) has no effect: \(reason)"))
    }
    return warnings.map(\.text)
  }
}
