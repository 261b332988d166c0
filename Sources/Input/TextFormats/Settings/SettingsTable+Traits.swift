/// One key of a path such as `cdn.edge.sites.paris.disk`.
package struct SettingsStep: Sendable {
  package let key: String
  package var traits: [SettingsTrait] = []
  /// The name or number of the list item that follows the key.
  package var item: String?
  /// The lowest and highest value that the key accepts, in base units; `nil` if it is not a number or a quantity.
  package var limits: ClosedRange<Double>?

  /// The value of the trait with this name.
  package subscript(name: String) -> String? { traits.last { $0.name == name }?.value }
}

extension SettingsTable {
  /// Gives traits to the key that was added last.
  package func marked(_ traits: SettingsTrait...) -> SettingsTable { marked(with: traits) }

  package func marked(with traits: [SettingsTrait]) -> SettingsTable {
    var table = self
    table.entries[entries.count - 1].traits += traits
    return table
  }

  /// The keys of a path from the outermost on; those that the table does not know have no traits.
  package func steps(of path: String) -> [SettingsStep] {
    var words = path.split { ".[]".contains($0) }.map(String.init)[...]
    var keys = description.keys
    var steps: [SettingsStep] = []
    while let word = words.popFirst() {
      let key = keys.first { $0.name == word }
      var step = SettingsStep(key: word, traits: key?.traits ?? [], limits: key?.shape.limits)
      let content = key?.shape.content
      keys = content?.keys ?? []
      if content?.isList == true, var item = words.popFirst() {
        // The name of an item may contain dots.
        while words.count > 1, !keys.isEmpty, !keys.contains(where: { $0.name == words.first }) {
          item += "." + words.removeFirst()
        }
        step.item = item
      }
      steps.append(step)
    }
    return steps
  }
}

extension SettingsTable where Group: SettingsGroup {
  /// A group in which some of this table's keys have their defaults.
  package func resetting(_ keys: [String], in group: Group) -> Group {
    let defaults = Group()
    return entries.filter { keys.contains($0.key) }.reduce(into: group) { $1.copy(defaults, &$0) }
  }
}

extension SettingsShape {
  /// The range of a value, or of each item of a list.
  fileprivate var limits: ClosedRange<Double>? {
    switch self {
    case .integer(let range), .countOrTable(let range, _), .quantity(_, let range):
      Double(range.lowerBound)...Double(range.upperBound)
    case .number(let range), .fraction(let range), .rate(let range): range
    case .optional(let shape, _), .groupOrValue(let shape, _), .list(let shape, _, _): shape.limits
    default: nil
    }
  }

  /// The keys inside a value, or inside each item of a list.
  fileprivate var content: (keys: [SettingsDescription.Key], isList: Bool) {
    switch self {
    case .group(let description), .groupOrValue(_, let description): (description().keys, false)
    case .optional(let shape, _), .countOrTable(_, let shape?), .namedList(_, let shape): shape.content
    case .list(let item, _, _): (item.content.keys, true)
    default: ([], false)
    }
  }
}
