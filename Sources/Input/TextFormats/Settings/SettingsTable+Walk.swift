// Walks over all keys of a table, for tests and random scenarios that must not miss one.

extension SettingsTable {
  /// The paths of all keys that hold no further keys, such as `cdn.providers[].name` or `failures[origin].ramp`.
  package var leafPaths: [String] { description.keys.flatMap { $0.shape.leafPaths(at: $0.name) } }

  /// Each key that a group has, with other values for it as JSON: the ends of its range, its middle, or all choices.
  ///
  /// A group that is left out can only be added, so its keys appear in the next call.
  package func alternatives(in group: Group) -> [(path: String, values: [String])] {
    let (description, value) = (description, resolved(group))
    return SettingsShape.group { description }.alternatives(to: value, at: "").filter { !$0.values.isEmpty }
  }
}

extension SettingsShape {
  fileprivate func leafPaths(at path: String) -> [String] {
    func paths(in group: SettingsDescription, at path: String) -> [String] {
      group.keys.flatMap { $0.shape.leafPaths(at: "\(path).\($0.name)") }
    }
    switch self {
    case .group(let description), .groupOrValue(_, let description): return paths(in: description(), at: path)
    case .optional(let shape, _): return shape.leafPaths(at: path)
    case .countOrTable(_, let list?): return [path] + list.leafPaths(at: path)
    case .list(let item, _, _):
      if let kinds = item.innerKinds?.kinds { return kinds.flatMap { $0.shape.leafPaths(at: "\(path)[\($0.name)]") } }
      return item.innerGroup == nil ? [path] : item.leafPaths(at: path + "[]")
    default: return [path]
    }
  }

  fileprivate func alternatives(to value: JSONValue, at path: String) -> [(path: String, values: [String])] {
    switch (self, value) {
    case (.group(let description), .object), (.groupOrValue(_, let description), .object):
      return description().keys.flatMap { key in
        key.shape.alternatives(to: value[key.name] ?? .null, at: path.isEmpty ? key.name : "\(path).\(key.name)")
      }
    case (.optional(let shape, let given), .null): return [(path, ([given] + shape.samples).map { $0.text() })]
    case (.optional(let shape, _), _), (.groupOrValue(let shape, _), _), (.namedList(_, let shape), _):
      return shape.alternatives(to: value, at: path)
    case (.countOrTable(_, let list?), .array): return list.alternatives(to: value, at: path)
    case (.list(let shape, _, let first), .array(let items)):
      guard !items.isEmpty else { return [(path, [JSONValue.array([first]).text()])] }
      return items.prefix(3).enumerated().flatMap { shape.alternatives(to: $1, at: "\(path)[\($0)]") }
    case (.variant(_, let tag?, let variants), _):
      return variants().forms.first { value[tag] == .text($0.name) }?.shape.alternatives(to: value, at: path) ?? []
    default: return [(path, samples.map { $0.text() })]
    }
  }

  /// The lowest value first, then the geometric middle, then the highest.
  private var samples: [JSONValue] {
    func spread(_ low: Double, _ high: Double) -> [Double] {
      let high = min(high, 1e18)
      return [low, min(high, (max(low, high < 2 ? 0.25 : 1) * high).squareRoot()), high]
    }
    func spread(_ range: ClosedRange<Int64>) -> [Int64] {
      let middle = Int64(spread(Double(range.lowerBound), Double(range.upperBound))[1])
      return [range.lowerBound, middle, range.upperBound]
    }
    switch self {
    case .integer(let range), .countOrTable(let range, _), .numberOrName(let range):
      return spread(range).map { .integer($0) }
    case .number(let range), .fraction(let range): return spread(range.lowerBound, range.upperBound).map { .number($0) }
    case .quantity(let kind, let range): return spread(range).map { .text(Quantity.text(baseUnits: $0, kind)) }
    case .rate(let range):
      return spread(range.lowerBound, range.upperBound).map { .text(Quantity.text(number: $0, .rate)) }
    case .flag: return [false, true]
    case .choice(let names): return names.map { .text($0) }
    default: return []
    }
  }
}
