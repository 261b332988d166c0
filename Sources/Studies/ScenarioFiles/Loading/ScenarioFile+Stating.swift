package import Scenarios
import TextFormats

extension ScenarioFile {
  /// The file whose text gives a scenario that was derived from this one; keys that keep their values stay as written.
  ///
  /// - Throws: `InputError` if that scenario is not valid.
  package func stating(_ derived: Scenario) throws -> ScenarioFile {
    let written = Self.edit(
      document.root.value, from: Scenario.settings.resolved(scenario), to: Scenario.settings.resolved(derived))
    return try reading(JSONText(parsing: (written ?? [:]).text(), source: path))
  }

  /// A written value, with the differences between two resolved ones.
  private static func edit(_ written: JSONValue?, from old: JSONValue?, to new: JSONValue?) -> JSONValue? {
    guard old != new else { return written }
    switch (old, new) {
    case (_, nil), (_, .null?):
      return nil
    case (.object(let before)?, .object(let after)?):
      var edited = written.flatMap { $0 == .null ? nil : $0 } ?? [:]
      for key in (before + after).map(\.key).withoutRepeats {
        edited[key] = edit(edited[key], from: old?[key], to: new?[key])
      }
      return edited
    case (.array(let before)?, .array(let after)?):
      guard case .array(let items)? = written, items.count == before.count else { return new }
      // Items are matched by name, because some may have been removed.
      return .array(
        after.map { item in
          guard let same = before.firstIndex(where: { $0 == item || $0["name"] != nil && $0["name"] == item["name"] })
          else { return item }
          var edited = edit(items[same], from: before[same], to: item) ?? item
          if let name = item["name"] { edited["name"] = name }
          return edited
        })
    default:
      return new
    }
  }
}
