import TextFormats

extension SettingsTrait {
  /// What a sentence calls the key; `{}` stands for the group or list item that contains it.
  static func called(_ words: String) -> SettingsTrait { SettingsTrait("words", value: words) }
  /// What stands for a group in the words of its keys, instead of its name.
  static func prefix(_ words: String) -> SettingsTrait { SettingsTrait("prefix", value: words) }
  /// The words of a key leave out the first item of this list, which is usually the only one.
  static var firstIsImplied: SettingsTrait { SettingsTrait("first", value: "implied") }
}

/// Whether a planner decides the value of a scenario key, or has to guess it.
package enum KeyRole: String, Sendable {
  case choice
  /// Prices, audience, popularity, failures, and how the platform is simulated.
  case assumption
}

/// What the scenario's tables declare about a path, written as `--vary` takes it.
package struct ScenarioKey: Sendable {
  private let steps: [SettingsStep]

  private static let table = Scenario.settings

  package init(_ path: String) { steps = Self.table.steps(of: path) }

  /// `nil` for what is no key, such as the name of a scenario file.
  package var declaredRole: KeyRole? { steps.compactMap { $0["role"] }.last.flatMap(KeyRole.init) }
  package var role: KeyRole { declaredRole ?? .choice }
  /// Its words without the items of lists.
  var names: [String] { steps.map(\.key) }
  package var generalPath: String { names.joined(separator: ".") }

  /// Whether the key accepts no value beyond this one, which is in base units.
  package func isLimit(_ value: Double) -> Bool {
    steps.last?.limits.map { value == $0.lowerBound || value == $0.upperBound } ?? false
  }

  /// What an item of this list is called: `vendor`.
  package var itemNoun: String { steps.last?["prefix"].flatMap { $0.isEmpty ? nil : $0 } ?? "item" }

  /// The key for readers who do not know the scenario format: `edge cache policy`, `disk of site paris`.
  package var words: String {
    guard let last = steps.last else { return "" }
    let parents = steps.dropLast().filter { !Self.isImplied($0) }
    let owner = parents.map(Self.name).filter { !$0.isEmpty }
    if last.item == nil, let words = last["words"] { return words.replacing("{}", with: owner.last ?? "") }
    let own = last.item == nil ? last.key.replacing("_", with: " ") : Self.name(of: last)
    if let parent = parents.last, parent.item != nil { return "\(own) of \(Self.name(of: parent))" }
    return (owner + [own]).joined(separator: " ")
  }

  private static func isImplied(_ step: SettingsStep) -> Bool { step["first"] != nil && step.item == "0" }

  /// A group or list item inside the words of a key; items are counted from 1.
  private static func name(of step: SettingsStep) -> String {
    let name = step["prefix"] ?? step.key.replacing("_", with: " ")
    guard !isImplied(step) else { return name }
    return step.item.map { item in "\(name) \(Int(item).map { "\($0 &+ 1)" } ?? item)" } ?? name
  }
}
