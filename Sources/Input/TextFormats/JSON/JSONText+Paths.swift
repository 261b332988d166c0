// The overrides that a command line lays over a JSON text, and the paths that name their places.

extension JSONText {
  /// Lays one value over the text, as `--set cdn.edge.policy=lru` does.
  ///
  /// Objects on the way that the text leaves out, or has as `null`, are made. Whether the keys mean anything is for the settings table
  /// to say; its messages then carry `origin`.
  /// - Parameters:
  ///   - path: Keys separated by dots; items of arrays by `regions[2].share` or `regions.2.share`.
  ///   - text: The new value: JSON if it parses as JSON, else it is taken as a string.
  ///   - origin: What the user wrote, the source of the places of the new value.
  /// - Throws: A path that is malformed, leads through a value that has no members, or beyond the end of an array.
  package mutating func set(path: String, to text: String, origin: String) throws(InputError) {
    try set(path: path, to: text, origin: origin, guide: nil)
  }

  /// The same for a text of settings, where the path may lead through a default list or the short form of a group.
  ///
  /// The position after the last item of a list appends one: a whole item, or one that begins with its name or kind.
  package mutating func set(path: String, to text: String, origin: String, guide: SettingsGuide?) throws(InputError) {
    let place = InputPlace(source: origin, path: path)
    let steps = try Self.steps(of: path, place: place)
    let value: JSONNode
    // Only a list or an object may have comments: `2026//a` is a text.
    let isNested = text.first { !$0.isWhitespace }.map { $0 == "[" || $0 == "{" } ?? false
    if let parsed = try? isNested
      ? JSONText(lenient: Array(text.utf8), source: origin) : JSONText(parsing: text, source: origin)
    {
      value = parsed.root.relocated(to: InputPlace(source: origin), under: path)
    } else {
      value = JSONNode(.text(text), at: place)
    }
    let expansion = guide.flatMap { self.expansion(along: steps, $0, origin: origin) }
    guard let expansion else {
      return try Self.set(value, at: steps[...], in: &root, origin: origin, appends: guide != nil)
    }
    try Self.set(expansion.node, at: steps[..<expansion.depth], in: &root, origin: origin)
    try set(path: path, to: text, origin: origin, guide: guide)
  }

  /// The first value on the way to a key that has to be written out, and the number of steps to it.
  private func expansion(along steps: [String], _ guide: SettingsGuide, origin: String) -> (depth: Int, node: JSONNode)?
  {
    var nodes = [root]
    for step in steps.dropLast() {
      let parent = nodes[nodes.count - 1]
      let absent = JSONNode(.null, at: InputPlace(source: origin, path: Self.joined(parent.place.path, step)))
      nodes.append(parent.child(step) ?? absent)
    }
    // Following the guide builds tables, which is too slow for thousands of overrides that do not need it.
    if nodes.allSatisfy(\.isContainer) { return nil }
    var guide: SettingsGuide? = guide
    for (depth, node) in nodes.enumerated() {
      if !node.isContainer, let full = guide?.expansion(of: node, origin: origin), full.isContainer {
        return (depth, full)
      }
      guide = guide?.following(steps[depth], in: node)
    }
    return nil
  }

  /// Where the value at a path comes from; `nil` where there is none.
  /// - Parameter path: as `set` takes it.
  package func place(of path: String) -> InputPlace? {
    guard let steps = try? Self.steps(of: path, place: InputPlace(source: source)) else { return nil }
    var node = root
    for step in steps {
      if case .array(let items) = node.content {
        guard let index = Int(step), items.indices.contains(index) else { return nil }
        node = items[index]
      } else {
        guard let member = node[step] else { return nil }
        node = member
      }
    }
    return node.place
  }

  private static func steps(of path: String, place: InputPlace) throws(InputError) -> [String] {
    var steps: [String] = []
    for part in path.split(separator: ".", omittingEmptySubsequences: false) {
      let pieces = part.split(separator: "[", omittingEmptySubsequences: false)
      if let name = pieces.first, !name.isEmpty || pieces.count == 1 { steps.append(String(name)) }
      for piece in pieces.dropFirst() {
        guard piece.last == "]", piece.count > 1, piece.dropLast().utf8.allSatisfy(\.isDigit) else {
          throw InputError(
            place, "'\(path.shortened(to: 60))' is not a path", suggestion: "items are named like regions[2].share")
        }
        steps.append(String(piece.dropLast()))
      }
    }
    guard !steps.isEmpty, !steps.contains("") else {
      throw InputError(
        place, "'\(path.shortened(to: 60))' is not a path", suggestion: "keys joined by dots, like cdn.edge.policy")
    }
    guard steps.count < depthLimit else {
      throw InputError(place, "the path is nested deeper than \(depthLimit) levels")
    }
    return steps
  }

  private static func set(
    _ value: JSONNode, at steps: ArraySlice<String>, in node: inout JSONNode, origin: String, appends: Bool = false
  ) throws(InputError) {
    guard let step = steps.first else {
      node = value
      return
    }
    let rest = steps.dropFirst()
    let here = node.place.path.flatMap { $0.isEmpty ? nil : $0 }
    let position = InputPlace(source: origin, path: joined(here, step))
    switch node.content {
    case .null:
      node = JSONNode(.object([]), at: InputPlace(source: origin, path: node.place.path))
      try set(value, at: steps, in: &node, origin: origin)
    case .object(var members):
      // Releasing the node's reference lets the members change without a copy.
      node.content = .null
      defer { node.content = .object(members) }
      let index: Int
      if let present = members.firstIndex(where: { $0.key == step }) {
        index = present
        members[index].keyPlace = rest.isEmpty ? position : members[index].keyPlace
      } else {
        members.append(JSONMember(key: step, keyPlace: position, value: JSONNode(.object([]), at: position)))
        index = members.count - 1
      }
      try set(value, at: rest, in: &members[index].value, origin: origin, appends: appends)
    case .array(var items):
      // Any other key of a missing item is more likely a miscounted position.
      if appends, Int(step) == items.count, [[], ["name"], ["what"]].contains(rest) {
        items.append(JSONNode(.null, at: position))
      }
      guard let index = Int(step), items.indices.contains(index) else {
        let range = items.isEmpty ? "the array is empty" : "its items are 0 to \(items.count - 1)"
        throw InputError(
          position, "\(here ?? "the text") has no item '\(step.shortened(to: 40))': \(range)",
          suggestion: appends ? "to add one, set \(joined(here, "\(items.count)")) to the whole item" : nil)
      }
      node.content = .null
      defer { node.content = .array(items) }
      try set(value, at: rest, in: &items[index], origin: origin, appends: appends)
    case .flag, .number, .text:
      throw InputError(
        position,
        "'\(step.shortened(to: 40))' cannot be set: \(here ?? "the text") is \(node.kindPhrase), not an object")
    }
  }
}

extension JSONNode {
  var isContainer: Bool {
    switch content {
    case .array, .object: true
    case .null, .flag, .number, .text: false
    }
  }

  /// Puts another value, with places of its own, where a path of keys leads; nothing happens where it leads nowhere.
  package mutating func replace(_ keys: [String], with node: JSONNode) {
    guard let key = keys.first else {
      self = node
      return
    }
    guard case .object(var members) = content, let index = members.firstIndex(where: { $0.key == key }) else { return }
    members[index].value.replace(Array(keys.dropFirst()), with: node)
    content = .object(members)
  }

  /// The same value as if it stood at a place of its own, paths beginning with `prefix`: for values that did not come
  /// from the file but from an option.
  func relocated(to place: InputPlace, under prefix: String) -> JSONNode {
    func move(_ old: InputPlace) -> InputPlace {
      let tail = old.path ?? ""
      let joint = tail.isEmpty || tail.hasPrefix("[") ? "" : "."
      return InputPlace(source: place.source, path: prefix + joint + tail)
    }
    var copy = self
    copy.place = move(self.place)
    switch content {
    case .array(let items): copy.content = .array(items.map { $0.relocated(to: place, under: prefix) })
    case .object(let members):
      copy.content = .object(
        members.map {
          JSONMember(
            key: $0.key, keyPlace: move($0.keyPlace), value: $0.value.relocated(to: place, under: prefix))
        })
    case .null, .flag, .number, .text: break
    }
    return copy
  }
}
