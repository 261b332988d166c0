extension JSONText {
  /// Where the value at a path, or a value inside it, was given, if that is not the text itself.
  package func override(within path: String) -> InputPlace? {
    func find(in node: JSONNode) -> InputPlace? {
      if node.place.source != source { return node.place }
      var children: [JSONNode] = []
      if case .object(let members) = node.content { children = members.map(\.value) }
      if case .array(let items) = node.content { children = items }
      for child in children {
        if let place = find(in: child) { return place }
      }
      return nil
    }
    return node(at: path).flatMap(find)
  }

  /// The value at a path of keys and positions.
  package func node(at path: String) -> JSONNode? {
    path.split(whereSeparator: ".[]".contains).reduce(root as JSONNode?) { $0?.child(String($1)) }
  }

  /// The names of the items of a list, which may be a default list; `nil` for any other value, or if items have no names.
  package func itemNames(at path: String, guide: SettingsGuide) -> [String]? {
    var (node, guide) = (root, guide)
    for step in path.split(whereSeparator: ".[]".contains).map(String.init) {
      guard let inner = guide.following(step, in: node) else { return nil }
      let child = node.child(step) ?? JSONNode(.null, at: node.place)
      (node, guide) = (child.isContainer ? child : inner.expansion(of: child, origin: source) ?? child, inner)
    }
    guard case .array(let items) = node.content, let unnamed = guide.defaultItemName else { return nil }
    return items.map { if case .text(let name)? = $0["name"]?.content { name } else { unnamed } }
  }
}

extension JSONNode {
  /// The member with a key, or the item at a position.
  func child(_ step: String) -> JSONNode? { self[step] ?? Int(step).flatMap(item) }
}
