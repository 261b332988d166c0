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
    if let inventedDevices { all.insert(inventedDevices, at: 0) }
    let dependsOnPopularity = scenario.has(.caches) || scenario.titleRouting != nil
    guard scenario.kind == .platform, scenario.hasZipfPopularity, dependsOnPopularity else { return all }
    let hasShapes = PopularityShape.allCases.allSatisfy { $0.stored(in: scenario) != nil }
    if !all.contains(where: { $0.key == AssumedDefault.exponentKey }) {
      // Another disk or period changes the hit ratio of a matched file, and leaves its exponent right.
      let staysMatched = hasShapes && !overrides.isEmpty && document.override(within: "catalog") == nil
      let exponent = DisplayNumber.significant(scenario.catalog.popularity.exponent, digits: 3)
      all.append(
        AssumedDefault(
          key: AssumedDefault.exponentKey,
          words: "\(staysMatched ? "a" : "an uncalibrated") Zipf exponent of \(exponent)",
          topics: staysMatched ? [.cacheChoice] : [.misses, .cacheChoice]))
    }
    if !hasShapes, scenario.today?.byteHitRatio != nil {
      all.append(AssumedDefault(key: AssumedDefault.shapeKey, words: "one shape of popularity", topics: [.cacheChoice]))
    }
    return all
  }

  /// The devices that `fit` adds to match a mean bit rate, which it names after their height.
  private var inventedDevices: AssumedDefault? {
    let devices = scenario.viewers.devices
    let invented = devices.filter { device in
      let height = "\(device.height)p"
      // The devices of an access log are measured, and named after its renditions.
      let isOfLiveExport = device.name == "up to \(height)" && scenario.catalog.renditionNames.isEmpty
      return device.share > 0 && (isOfLiveExport || scenario.today != nil && device.name.hasSuffix("-\(height)"))
    }
    guard let height = invented.map(\.height).min() else { return nil }
    let capped = devices.filter { $0.height == height }.reduce(0) { $0 + $1.share }
    let share = DisplayNumber.percent(capped / devices.reduce(0) { $0 + $1.share }, digits: 2)
    return AssumedDefault(
      key: "viewers.devices", words: "fitted devices, \(share) of them capped at \(height)p", topics: [.ladderChoice])
  }
}

extension Scenario {
  /// Whether `catalog.popularity.exponent` decides what viewers watch.
  package var hasZipfPopularity: Bool { has(.drawnTitles) && catalog.popularity.curve.isEmpty }
}
