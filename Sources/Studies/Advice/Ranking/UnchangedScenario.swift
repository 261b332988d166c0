import Platform
package import Runs
package import ScenarioFiles
import Scenarios
package import TextFormats

/// The scenario as it was given, under one combination of the varied assumptions: the reference of a saving.
package struct UnchangedScenario {
  package let configuration: Configuration
  /// Whether it is one of the compared configurations.
  package let isCompared: Bool

  /// Stands in a name for a value that is inherited, or too long.
  package static let placeholder = "unchanged"

  /// One for each combination under which the scenario is valid without the varied choices.
  package static func all(_ original: ScenarioFile, among configurations: [Configuration]) -> [Self] {
    guard original.varied.allSatisfy({ ScenarioKey($0.path).role == .assumption }) else { return [] }
    let variants = configurations.filter { $0.file.path == original.path }
    let roles = KeyRoles(variants.map(\.settings))
    let groups = Dictionary(grouping: variants) { roles.name(.assumption, of: $0.settings) }
    return variants.map { roles.name(.assumption, of: $0.settings) }.withoutRepeats.compactMap { assumption in
      guard let members = groups[assumption] else { return nil }
      let fixed = roles.part(.assumption, of: members[0].settings).map(\.path)
      let assumed = members[0].file.varied.filter { !$0.isDefault && fixed.contains($0.path) }
      guard let file = assumed.isEmpty ? original : try? original.with(assumed) else { return nil }
      if let same = members.first(where: { $0.file.equals(file) }) {
        return Self(configuration: same, isCompared: true)
      }
      let values = Scenario.settings.resolved(file.scenario)
      func configuration(_ value: (String) -> String?) -> Configuration {
        let settings = members[0].settings.map { path, own in
          (path, path.isEmpty || fixed.contains(path) ? own : value(path) ?? placeholder)
        }
        return .init(settings, file: file)
      }
      let hasMix = !file.scenario.player.mix.isEmpty
      let spelled = configuration { $0 == "player.abr" && hasMix ? nil : text(at: $0, in: values) }
      let isTaken = members.contains { $0.name == spelled.name }
      return Self(configuration: isTaken ? configuration { _ in nil } : spelled, isCompared: false)
    }
  }

  package static func text(at path: String, in scenario: JSONValue) -> String? {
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
  /// Whether it differs from an original in the comparison's warm-up, sampling rates and output interval at most.
  package func equals(_ file: ScenarioFile) -> Bool {
    let original = file.scenario.withoutChosenWarmUp
    var scenario = scenario.withoutChosenWarmUp
    if original.cdn.sampleRate == nil { scenario.cdn.chosenSampleRate = original.cdn.chosenSampleRate }
    if original.viewers.sampleRate == nil { scenario.viewers.chosenSampleRate = original.viewers.chosenSampleRate }
    if overrides.contains(where: { $0.cause == .interval }) {
      scenario.output.interval = original.output.interval
    }
    scenario.cdn.edge.siteTable = original.cdn.edge.siteTable
    return path == file.path && scenario == original
  }
}
