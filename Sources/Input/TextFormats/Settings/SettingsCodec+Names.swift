extension SettingsCodec {
  /// The codec of a list that also reads the names of some predefined lists, but always prints the items.
  package func orNamed(_ lists: [(name: String, items: Value)]) -> SettingsCodec {
    let named = SettingsShape.namedList(lists.map { ($0.name, encode($0.items)) }, shape)
    return SettingsCodec(
      shape: named,
      decode: { node, current, findings in
        if case .array = node.content { return decode(node, current, &findings) }
        guard case .text(let name) = node.content else { return Self.mismatch(node, named, &findings) }
        if let list = lists.first(where: { $0.name == name }) { return list.items }
        findings.report(
          node.place, "unknown name '\(name.shortened(to: 40))'",
          suggestion: NameSuggestion.phrase(for: name, in: lists.map(\.name)) ?? named.allowed)
        return nil
      }, encode: encode)
  }

  /// The codec of a list that may also be one word, which is read as `nil` and printed as that word.
  package func orWord<Item>(_ word: String) -> SettingsCodec<[Item]?> where Value == [Item] {
    let list = orNamed([(word, [])])
    return SettingsCodec<[Item]?>(
      shape: list.shape,
      decode: { node, current, findings in
        if case .text(word) = node.content { return .some(nil) }
        return list.decode(node, current ?? [], &findings).map(Optional.some)
      }, encode: { $0.map(list.encode) ?? .text(word) })
  }
}
