import Reporting
package import Scenarios
import TextFormats

extension AssumedDefault {
  package static let (exponentKey, playerKey, shapeKey) = (
    "catalog.popularity.exponent", "player.abr", "today.sharp_head"
  )
}

extension ScenarioFile {
  /// What the line `Assumed` may name: the defaults, and a popularity exponent, which is a guess even if it is stated.
  package var assumedDefaults: [AssumedDefault] {
    var all = scenario.assumedDefaults(in: document.root)
    all.removeAll {
      $0.key == AssumedDefault.playerKey && (scenario.viewers.recording != nil || !LadderUse(self).dependsOnPlayer)
    }
    guard scenario.kind == .platform, scenario.hasZipfPopularity, scenario.has(.caches) else { return all }
    let hasShapes = PopularityShape.allCases.allSatisfy { $0.stored(in: scenario) != nil }
    if !all.contains(where: { $0.key == AssumedDefault.exponentKey }) {
      // Another disk or period changes the hit ratio of a matched file, and leaves its exponent right.
      let staysMatched = hasShapes && !overrides.isEmpty && document.override(within: "catalog") == nil
      let exponent = DisplayNumber.significant(scenario.catalog.popularity.exponent, digits: 3)
      all.append(
        AssumedDefault(
          key: AssumedDefault.exponentKey, words: "\(staysMatched ? "a" : "an unmatched") Zipf exponent of \(exponent)",
          topics: staysMatched ? [.cacheChoice] : [.misses, .cacheChoice]))
    }
    if !hasShapes, scenario.today?.byteHitRatio != nil {
      all.append(AssumedDefault(key: AssumedDefault.shapeKey, words: "one shape of popularity", topics: [.cacheChoice]))
    }
    return all
  }
}

extension Scenario {
  /// Whether `catalog.popularity.exponent` decides what viewers watch.
  package var hasZipfPopularity: Bool { has(.drawnTitles) && catalog.popularity.curve.isEmpty }
}
