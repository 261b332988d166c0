import Reporting
package import Scenarios
import SimEngine
import TextFormats

/// Another assumption, under which `compare --stress` repeats the finalists.
package enum Stress: String {
  case halfAudience = "half-audience"
  case doubleAudience = "double-audience"
  case halfCatalog = "half-catalog"
  case doubleCatalog = "double-catalog"
  case slowerPopularity = "slower-popularity"
  case fasterPopularity = "faster-popularity"
  case lowerExponent = "lower-exponent"
  case higherExponent = "higher-exponent"
  /// The runs of a `PopularityShape`, which give the saving its range and are no part of `--stress`.
  case sharpHead = "sharp-head"
  case flatHead = "flat-head"

  /// The tests for any demand, and those for an exponent that is not matched to today's hit ratio.
  package static let general: [Stress] = [
    .halfAudience, .doubleAudience, .halfCatalog, .doubleCatalog, .slowerPopularity, .fasterPopularity,
  ]
  package static let ofExponent: [Stress] = [.lowerExponent, .higherExponent]

  /// What follows "if" in a sentence, and a label for a chart.
  package var words: (condition: String, label: String) {
    switch self {
    case .halfAudience: ("the audience halves", "½ audience")
    case .doubleAudience: ("the audience doubles", "2× audience")
    case .halfCatalog: ("the catalog halves", "½ catalog")
    case .doubleCatalog: ("the catalog doubles", "2× catalog")
    case .slowerPopularity: ("popularity changes more slowly", "slower")
    case .fasterPopularity: ("popularity changes faster", "faster")
    case .lowerExponent: ("popularity is flatter", "flatter")
    case .higherExponent: ("popularity is steeper", "steeper")
    case .sharpHead: ("a few titles dominate", "sharp head")
    case .flatHead: ("the top titles are about equally popular", "flat head")
    }
  }

  /// The daily share of titles that change their rank, where popularity was fixed.
  private static let addedDrift = 0.02

  /// The changes to a scenario; none where this assumption does not apply to it.
  package func overrides(for scenario: Scenario) -> [ScenarioOverride] {
    let factor = [.halfAudience, .halfCatalog, .slowerPopularity].contains(self) ? 0.5 : 2
    let settings: [ExperimentDesign.Setting] =
      switch self {
      case .halfAudience, .doubleAudience: Self.audience(of: scenario, times: factor)
      case .halfCatalog, .doubleCatalog: Self.catalog(of: scenario, times: factor)
      case .slowerPopularity, .fasterPopularity: Self.popularity(of: scenario, times: factor)
      case .lowerExponent, .higherExponent: Self.exponent(of: scenario, times: self == .lowerExponent ? 0.7 : 1.4)
      case .sharpHead, .flatHead: []
      }
    return settings.map { ScenarioOverride(path: $0.path, value: $0.value, origin: "--stress") }
  }

  /// The settings that multiply every audience of a scenario: generated or recorded, of premieres and of live channels.
  package static func audience(of scenario: Scenario, times factor: Double) -> [ExperimentDesign.Setting] {
    let viewers = scenario.viewers
    var counts = [("viewers.premiere.sessions", viewers.premiere?.sessions ?? 0)]
    if viewers.recording == nil { counts.insert(("viewers.memberships", viewers.memberships), at: 0) }
    counts += scenario.regions.enumerated().map { ("regions.\($0).premiere.sessions", $1.premiere?.sessions ?? 0) }
    counts += scenario.live.enumerated().map { ("live.\($0).audience.viewers", $1.audience.viewers) }
    var settings = counts.filter { $0.1 > 0 }.map { (path: $0, value: "\(Int((Double($1) * factor).rounded(.up)))") }
    if viewers.recording != nil {
      settings.insert(("viewers.record.audience", "\((viewers.record.audience * factor).rounded(toDigits: 4))"), at: 0)
    }
    return settings
  }

  private static func catalog(of scenario: Scenario, times factor: Double) -> [ExperimentDesign.Setting] {
    let catalog = scenario.catalog
    guard catalog.listed.isEmpty, scenario.viewers.recording == nil else { return [] }
    var settings = [(path: "catalog.titles", value: "\(Int((Double(catalog.titles) * factor).rounded(.up)))")]
    if let releases = catalog.releases { settings.append(("catalog.releases.per_day", "\(releases.perDay * factor)")) }
    return settings
  }

  private static func exponent(of scenario: Scenario, times factor: Double) -> [ExperimentDesign.Setting] {
    guard scenario.hasZipfPopularity else { return [] }
    return [("catalog.popularity.exponent", "\(min(5, scenario.catalog.popularity.exponent * factor))")]
  }

  /// More releases that fade sooner keep their share of the plays.
  private static func popularity(of scenario: Scenario, times factor: Double) -> [ExperimentDesign.Setting] {
    var catalog = scenario.catalog
    if let period = RecordedPeriod(scenario) {
      guard period.assumesChanges else { return [] }
      if catalog.releases == nil, catalog.drift == 0 { catalog.releases = .assumed(after: period.recording) }
    }
    guard catalog.isDynamic else { return factor > 1 ? [("catalog.drift", "\(addedDrift)")] : [] }
    var settings = [(path: "catalog.drift", value: "\(min(1, catalog.drift * factor))")]
    if var releases = catalog.releases {
      releases.perDay *= factor
      releases.halfLife = .seconds(min(max(releases.halfLife.seconds / factor, 3_600), 14 * 86_400))
      settings.append(("catalog.releases", ReleaseSettings.settings.resolved(releases).text()))
    }
    return settings
  }
}
