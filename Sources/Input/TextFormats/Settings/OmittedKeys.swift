/// Finds the keys with some trait that a text leaves at their defaults.
///
/// A text with every top-level key is taken for a printout with all defaults, in which such keys are found by their values.
package struct OmittedKeys: Sendable {
  /// A key that has its default.
  package struct Key: Sendable {
    /// For example `viewers.access[1].line`.
    package let path: String
    package let step: SettingsStep
    package let value: JSONValue
    /// The other keys of its object that the text states.
    package let statedSiblings: [String]
  }

  /// The keys of one group, with the groups inside that have the trait somewhere.
  private struct Level: Sendable {
    let defaults: JSONValue
    var marked: [SettingsStep] = []
    var inner: [(key: String, isImplied: Bool, level: Level)] = []
  }

  private let top: Level
  private let topKeys: [String]

  package init<Group: SettingsGroup>(of _: Group.Type, withTrait name: String) {
    func level(_ description: SettingsDescription, _ defaults: JSONValue) -> Level {
      var own = Level(defaults: defaults)
      for key in description.keys {
        let step = SettingsStep(key: key.name, traits: key.traits)
        if step[name] != nil { own.marked.append(step) }
        guard let group = key.shape.innerGroup else { continue }
        let inner = level(group, key.shape.innerDefaults(defaults[key.name] ?? .null))
        guard !inner.marked.isEmpty || !inner.inner.isEmpty else { continue }
        let isGroup = if case .group = key.shape { true } else { false }
        own.inner.append((key.name, isGroup || key.traits.contains(.impliedIfOmitted), inner))
      }
      return own
    }
    let table = Group.settings
    top = level(table.description, table.resolved(Group()))
    topKeys = table.entries.map(\.key).filter { $0 != FormatVersion.key }
  }

  package func find(in root: JSONNode) -> [Key] {
    let isPrintout = topKeys.allSatisfy { root[$0] != nil }
    func find(_ level: Level, in node: JSONNode?, at path: String?) -> [Key] {
      var stated: [String] = []
      if !level.marked.isEmpty, case .object(let members)? = node?.content {
        stated = members.filter { !isPrintout || $0.value.value.text() != level.defaults[$0.key]?.text() }.map(\.key)
      }
      let own = level.marked.filter { !stated.contains($0.key) }.map {
        Key(
          path: JSONText.joined(path, $0.key), step: $0, value: level.defaults[$0.key] ?? .null, statedSiblings: stated)
      }
      return own
        + level.inner.flatMap { key, isImplied, inner -> [Key] in
          let (child, path) = (node?[key], JSONText.joined(path, key))
          switch child?.content {
          case .array(let items)?: return items.enumerated().flatMap { find(inner, in: $1, at: "\(path)[\($0)]") }
          case .object?: return find(inner, in: child, at: path)
          default: return isImplied ? find(inner, in: nil, at: path) : []
          }
        }
    }
    return find(top, in: root, at: nil)
  }
}

extension SettingsTrait {
  /// The keys of this optional group apply with their defaults even if the group is omitted.
  package static let impliedIfOmitted = SettingsTrait("implied")
}
