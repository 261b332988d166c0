extension JSONText {
  /// Where the value at a path, or a value inside it, was given, if that is not the text itself.
  package func override(within path: String) -> InputPlace? {
    func find(in node: JSONNode) -> InputPlace? {
      if node.place.source != source { return node.place }
      switch node.content {
      case .object(let members): return members.lazy.compactMap { find(in: $0.value) }.first
      case .array(let items): return items.lazy.compactMap(find).first
      default: return nil
      }
    }
    var node: JSONNode? = root
    for step in path.split(whereSeparator: ".[]".contains) {
      if case .array(let items)? = node?.content, let index = Int(step) {
        node = items.indices.contains(index) ? items[index] : nil
      } else {
        node = node?[String(step)]
      }
    }
    return node.flatMap(find)
  }
}
