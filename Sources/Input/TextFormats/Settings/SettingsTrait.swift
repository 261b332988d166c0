/// A property that a table declares with a key, for the code that uses the settings.
package struct SettingsTrait: Equatable, Sendable {
  private let name: String

  package init(_ name: String) { self.name = name }
}

extension SettingsTable {
  /// Gives a trait to the key that was added last, and to all keys below it.
  package func marked(_ trait: SettingsTrait) -> SettingsTable {
    var table = self
    table.entries[entries.count - 1].traits.append(trait)
    return table
  }

  /// Whether the key at a path such as `cdn.edge.sites.3.disk` has a trait.
  package func has(_ trait: SettingsTrait, at path: String) -> Bool {
    let description = description
    return SettingsShape.group { description }.has(trait, at: path.split { ".[]".contains($0) }[...])
  }
}

extension SettingsShape {
  fileprivate func has(_ trait: SettingsTrait, at path: ArraySlice<Substring>) -> Bool {
    switch self {
    case .group(let description), .groupOrValue(_, let description):
      guard let key = description().keys.first(where: { $0.name[...] == path.first }) else { return false }
      return key.traits.contains(trait) || key.shape.has(trait, at: path.dropFirst())
    case .optional(let shape, _): return shape.has(trait, at: path)
    case .list(let item, _, _): return item.has(trait, at: path.dropFirst())
    case .countOrTable(_, let list?): return list.has(trait, at: path)
    default: return false
    }
  }
}
