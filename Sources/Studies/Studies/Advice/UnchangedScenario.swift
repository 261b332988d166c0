import Scenarios
import TextFormats

/// The scenario as it was given, under one combination of the varied assumptions: the reference of a saving.
package struct UnchangedScenario {
  package let configuration: CompareStudy.Configuration
  /// Whether it is one of the compared configurations.
  package let isCompared: Bool

  /// Stands in a name for a value that is inherited, or too long.
  static let placeholder = "unchanged"

  /// One for each combination under which the scenario is valid without the varied choices.
  package static func all(_ original: ScenarioFile, among configurations: [CompareStudy.Configuration]) -> [Self] {
    guard original.varied.allSatisfy({ KeyRole(of: $0.path) == .assumption }) else { return [] }
    let variants = configurations.filter { $0.file.path == original.path }
    let groups = Dictionary(grouping: variants) { KeyRole.assumption.part(of: $0.name) }
    return variants.map { KeyRole.assumption.part(of: $0.name) }.withoutRepeats.compactMap { assumption in
      guard let members = groups[assumption] else { return nil }
      let varied = members[0].file.varied.filter { !$0.isDefault }
      let assumed = varied.filter { KeyRole(of: $0.path) == .assumption }
      guard let file = assumed.isEmpty ? original : try? original.with(assumed) else { return nil }
      if let same = members.first(where: { $0.file.equals(file) }) {
        return Self(configuration: same, isCompared: true)
      }
      let values = Scenario.settings.resolved(file.scenario)
      let fileName = members[0].name.dropLast(ExperimentDesign.name(varied.map { ($0.path, $0.value) }).count)
      func name(_ value: (String) -> String?) -> String {
        fileName
          + ExperimentDesign.name(
            varied.map { ($0.path, assumed.contains($0) ? $0.value : value($0.path) ?? placeholder) })
      }
      let hasMix = !file.scenario.player.mix.isEmpty
      let spelled = name { $0 == "player.abr" && hasMix ? nil : text(at: $0, in: values) }
      return Self(
        configuration: .init(name: members.contains { $0.name == spelled } ? name { _ in nil } : spelled, file: file),
        isCompared: false)
    }
  }

  private static func text(at path: String, in scenario: JSONValue) -> String? {
    var value: JSONValue? = scenario
    for word in path.split(whereSeparator: ".[]".contains).map(String.init) {
      if case .array(let items)? = value {
        value = items.enumerated().first { "\($0)" == word || $1["name"] == .text(word) }?.element
      } else {
        value = value?[word]
      }
    }
    switch value {
    case .object?, .array?, nil: return nil
    case .null?: return path.hasPrefix("cdn.edge.sites") ? nil : "null"
    case .text(let text)?: return text.isEmpty ? nil : text
    case let other?: return other.text()
    }
  }
}

extension ScenarioFile {
  /// The overrides that `--vary` has made.
  var varied: [ScenarioOverride] { overrides.filter { $0.origin.hasPrefix("--vary") } }

  /// Whether it differs from an original in the comparison's sampling rates at most.
  func equals(_ file: ScenarioFile) -> Bool {
    let original = file.scenario
    var scenario = scenario
    if original.cdn.sampleRate == nil { scenario.cdn.chosenSampleRate = original.cdn.chosenSampleRate }
    if original.viewers.sampleRate == nil { scenario.viewers.chosenSampleRate = original.viewers.chosenSampleRate }
    scenario.cdn.edge.siteTable = original.cdn.edge.siteTable
    return path == file.path && scenario == original
  }
}
