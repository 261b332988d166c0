import Reporting
package import ScenarioFiles
package import Scenarios
package import TextFormats

/// A scenario with one combination of the varied values.
package struct Configuration: Sendable {
  /// The varied keys with their values; the name of the scenario file, if that is varied, has no key.
  package let settings: [ExperimentDesign.Setting]
  /// For example `cdn.edge.policy=lru`.
  package let name: String
  /// The scenario with these values.
  package var file: ScenarioFile

  package init(_ settings: [ExperimentDesign.Setting], file: ScenarioFile) {
    self.settings = settings
    name = ExperimentDesign.name(settings)
    self.file = file
  }

  package func with(_ file: ScenarioFile) -> Configuration { Configuration(settings, file: file) }

  /// Its entry in the results.
  package func results(_ replications: [Replication] = []) -> ResultFiles.Configuration {
    var results = ResultFiles.Configuration(file, settings: settings, name: name, replications: replications)
    results.seed = UInt64(file.scenario.seed)
    return results
  }
}

// A configuration's settings, equipment and defaults, as run.json stores them under `configurations`.

extension ResultFiles.Configuration {
  /// A configuration of a scenario; without settings it is called `base`, unless a name is given.
  package init(
    _ file: ScenarioFile, settings: [ExperimentDesign.Setting] = [], name: String? = nil,
    replications: [Replication] = []
  ) {
    self.init(
      name: name ?? (settings.isEmpty ? ResultFiles.baseName : ExperimentDesign.name(settings)),
      replications: replications, settings: settings)
    equipment = Equipment.list(file.scenario)
    defaults = file.assumedDefaults
    itemNames = Self.itemNames(in: file.document.root.value)
    isChanged = file.overrides.contains { Self.changesService($0.origin) }
    neverStarts = file.reasonNeverToStart != nil
    calendar = file.scenario.calendar
    chosenKeys = MetricSummary.shortcutKeys.filter { !file.states($0) }
  }

  package var json: JSONValue {
    func object(_ pairs: [(String, String)]) -> JSONValue { .object(pairs.map { .init($0, .text($1)) }) }
    var entry: JSONValue = [
      "name": .text(name), "settings": object(settings.map { ($0.path, $0.value) }),
      "equipment": object(equipment.map { ($0.label, $0.text) }),
      "defaults": .array(
        defaults.map {
          ["key": .text($0.key), "text": .text($0.words), "topics": .array($0.topics.map { .text($0.rawValue) })]
        }),
    ]
    if neverStarts { entry["never_starts"] = .flag(true) }
    return entry
  }

  /// What a run.json says about a configuration, without its replications.
  package init(named name: String, in manifest: JSONValue?) {
    func pairs(_ value: JSONValue?) -> [(path: String, value: String)] {
      guard case .object(let members)? = value else { return [] }
      return members.map { ($0.key, $0.value.plainText) }
    }
    func items(_ value: JSONValue?) -> [JSONValue] { if case .array(let items)? = value { items } else { [] } }
    let entry = items(manifest?["configurations"]).first { $0["name"] == .text(name) }
    let defaults = items(entry?["defaults"]).map {
      AssumedDefault(
        key: $0["key"]?.plainText ?? "", words: $0["text"]?.plainText ?? "",
        topics: items($0["topics"]).compactMap { AnswerTopic(rawValue: $0.plainText) })
    }
    self.init(
      name: name, replications: [], settings: entry.map { pairs($0["settings"]) } ?? Self.legacySettings(name))
    equipment = pairs(entry?["equipment"]).map { Fact($0.path, $0.value) }
    self.defaults = defaults
    itemNames = Self.itemNames(in: manifest?["scenario"])
    neverStarts = entry?["never_starts"] == .flag(true)
    let arguments = items(manifest?["argv"]).map(\.plainText)
    isChanged = zip(arguments, arguments.dropFirst() + [""]).contains { Self.changesService("\($0) \($1)") }
  }

  /// Whether an option sets a key of the service, and not one that says how it is simulated.
  private static func changesService(_ option: String) -> Bool {
    // The bare comparison sets the forecaster, which has no effect on today's design.
    let neutral = [
      "today", "name", "seed", "fidelity", "start", "weekday", "duration", "warmup", "replications", "scale", "output",
      "cdn.history", "cdn.sample_rate", "viewers.sample_rate", "cdn.edge.forecaster",
    ]
    return option.prefixMatch(of: /--set[ =]([^=]+)/).map { !neutral.contains(where: $0.1.hasPrefix) } ?? false
  }

  private static func itemNames(in scenario: JSONValue?) -> [String: [String]] {
    ["cdn.providers": scenario?["cdn"]?["providers"], "catalog.codecs": scenario?["catalog"]?["codecs"]].mapValues {
      guard case .array(let items)? = $0 else { return [] }
      return items.map { $0["name"]?.plainText ?? "" }
    }
  }

  /// A path with the name of a vendor or a codec in place of its position.
  package func named(_ path: String) -> String {
    guard let match = path.wholeMatch(of: #/(\w+\.\w+)[.\[]([0-9]+)\]?(\..+)/#), let index = Int(match.2),
      let name = itemNames[String(match.1)]?.dropFirst(index).first, match.3 != ".name",
      !name.isEmpty, !name.contains("."), Int(name) == nil
    else { return path }
    return "\(match.1).\(name)\(match.3)"
  }

  /// Releases up to 0.5.0 stored only the name; a piece that begins with no key belongs to the value before it.
  static func legacySettings(_ name: String) -> [ExperimentDesign.Setting] {
    var settings: [ExperimentDesign.Setting] = []
    for piece in name.split(separator: " ", omittingEmptySubsequences: false) {
      if let match = piece.prefixMatch(of: /([a-z][\w.\-\[\]]*)=(?!=)/) {
        settings.append((String(match.1), String(piece[match.range.upperBound...])))
      } else if settings.isEmpty {
        settings.append(("", String(piece)))
      } else {
        settings[settings.count - 1].value += " \(piece)"
      }
    }
    return settings
  }
}

/// Separates the choices among some settings from the assumptions.
package struct KeyRoles {
  private let assumptions: Set<String>

  package init(_ settings: [[ExperimentDesign.Setting]]) {
    assumptions = Set(settings.joined().map(\.path)).filter { ScenarioKey($0).role == .assumption }
  }

  package func part(_ role: KeyRole, of settings: [ExperimentDesign.Setting]) -> [ExperimentDesign.Setting] {
    settings.filter { assumptions.contains($0.path) == (role == .assumption) }
  }

  package func name(_ role: KeyRole, of settings: [ExperimentDesign.Setting]) -> String {
    ExperimentDesign.name(part(role, of: settings))
  }
}
