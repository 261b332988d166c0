/// The shape and the default of a setting, with which an override finds its way through what a text omits or abbreviates.
package struct SettingsGuide: Sendable {
  private let shape: SettingsShape
  private let standard: JSONValue

  /// The guide to a whole text.
  package init<Group: SettingsGroup>(_: Group.Type) {
    let table = Group.settings
    let description = table.description
    self.init(.group { description }, table.resolved(Group()))
  }

  private init(_ shape: SettingsShape, _ standard: JSONValue) {
    switch shape {
    case .optional(let inner, let given): self.init(inner, standard == .null ? given : standard)
    case .countOrTable(_, let list?): self.init(list, standard)
    default: self.init(unwrapped: shape, standard)
    }
  }

  private init(unwrapped shape: SettingsShape, _ standard: JSONValue) {
    self.shape = shape
    self.standard = standard
  }

  /// The name of an item of this list that states none; `nil` if its items have no key `name`.
  var defaultItemName: String? {
    guard case .list(_, _, let initial) = shape, case .text(let name)? = initial["name"] else { return nil }
    return name
  }

  /// The guide to a member or an item; `nil` where it is not known.
  func following(_ step: String, in node: JSONNode) -> SettingsGuide? {
    switch shape {
    case .group(let description), .groupOrValue(_, let description):
      return description().keys.first { $0.name == step }.map { SettingsGuide($0.shape, standard[step] ?? .null) }
    case .list(let item, _, let initial): return SettingsGuide(item, initial)
    case .variant(_, let tag?, let variants):
      let form = variants().forms.first { node[tag]?.value == .text($0.name) }
      return form.flatMap { SettingsGuide($0.shape, $0.initial).following(step, in: node) }
    default: return nil
    }
  }

  /// The list or object that stands for a value which is `null`, or a short form; `nil` for any other.
  func expansion(of node: JSONNode, origin: String) -> JSONNode? {
    let place = InputPlace(source: origin, path: node.place.path)
    func written(_ value: JSONValue) -> JSONNode? {
      (try? JSONText(parsing: value.text(), source: origin))?.root.relocated(to: place, under: place.path ?? "")
    }
    switch (node.content, shape) {
    case (.null, .list), (.null, .namedList): return written(standard)
    case (.text(let name), .namedList(let lists, _)):
      return lists.first { $0.name == name }.flatMap { written($0.items) }
    case (.null, _): return nil
    case (_, .groupOrValue(_, let description)):
      // The short form is the value of the first key.
      let member = JSONMember(key: description().keys[0].name, keyPlace: node.place, value: node)
      return JSONNode(.object([member]), at: node.place)
    default: return nil
    }
  }
}
