import Reporting
package import Scenarios
import TextFormats

/// Two extremes of popularity; one hit ratio does not fix the shape, so a saving is also run under both of these.
package enum PopularityShape: String, CaseIterable {
  case sharpHead = "sharp_head"
  case flatHead = "flat_head"

  /// What its extra runs are stored under.
  package var stress: Stress { self == .sharpHead ? .sharpHead : .flatHead }

  package func stored(in scenario: Scenario) -> MatchedShape? {
    guard scenario.hasZipfPopularity else { return nil }
    return self == .sharpHead ? scenario.today?.sharpHead : scenario.today?.flatHead
  }

  package func overrides(_ matched: MatchedShape, for scenario: Scenario) -> [ScenarioOverride] {
    [
      ("catalog.popularity.exponent", "\(matched.exponent)"), ("catalog.popularity.shift", "\(shift(in: scenario))"),
      ("catalog.drift", self == .sharpHead ? "0.05" : "0"), ("catalog.releases", "null"),
      ("viewers.sessions_per_day", "\(min(1_000, scenario.viewers.sessionsPerDay * matched.sessionsFactor))"),
    ].map { ScenarioOverride(path: $0, value: $1, origin: "today.\(rawValue)") }
  }

  package func shift(in scenario: Scenario) -> Double { self == .sharpHead ? 0 : Double(scenario.catalog.titles) / 40 }
}
