// What settings look like, without the Swift types behind them: the common source of messages, schema and
// documentation.

/// What the value of a setting looks like in JSON.
package indirect enum SettingsShape: Sendable {
  case integer(ClosedRange<Int64>)
  case number(ClosedRange<Double>)
  /// A number of things, the name of a table that lists them, or such a list.
  case countOrTable(ClosedRange<Int64>, list: SettingsShape?)
  /// One text, or a list of them.
  case textOrList(SettingsShape)
  /// A list, or the name of a predefined one.
  case namedList([(name: String, items: JSONValue)], SettingsShape)
  /// One of several things.
  case numberOrName(ClosedRange<Int64>)
  case quantity(QuantityKind, ClosedRange<Int64>)
  case rate(ClosedRange<Double>)
  case fraction(ClosedRange<Double>)
  case flag
  case text
  case choice([String])
  case group(@Sendable () -> SettingsDescription)
  /// A group, or the value of its most important key alone.
  case groupOrValue(SettingsShape, @Sendable () -> SettingsDescription)
  case optional(SettingsShape, whenGiven: JSONValue)
  case list(SettingsShape, ClosedRange<Int>, item: JSONValue)
  /// One of several forms: named by the only key, or by the value of the key `tag` among those of the form.
  case variant(name: String, tag: String?, @Sendable () -> Variants)

  /// The forms of a variant value.
  package struct Variants: Sendable {
    package var summary: String
    package var forms: [Form]

    /// The forms that a value may take.
    package init(summary: String, forms: [Form]) {
      self.summary = summary
      self.forms = forms
    }

    package struct Form: Sendable {
      package var name: String
      package var summary: String
      package var shape: SettingsShape
      package var initial: JSONValue

      /// One form of a value.
      package init(name: String, summary: String, shape: SettingsShape, initial: JSONValue) {
        self.name = name
        self.summary = summary
        self.shape = shape
        self.initial = initial
      }
    }
  }

  /// The group inside an optional or a list; `nil` for plain values.
  package var innerGroup: SettingsDescription? {
    switch self {
    case .group(let description), .groupOrValue(_, let description): description()
    case .optional(let shape, _), .list(let shape, _, _): shape.innerGroup
    case .countOrTable(_, let list): list?.innerGroup
    default: nil
    }
  }

  /// The kinds of a value inside an optional or a list whose key `tag` names its kind.
  package var innerKinds: (tag: String, kinds: [Variants.Form])? {
    switch self {
    case .variant(_, let tag, let variants): tag.map { ($0, variants().forms) }
    case .optional(let shape, _), .list(let shape, _, _): shape.innerKinds
    default: nil
    }
  }
}

/// The keys of a group without the Swift type behind them.
package struct SettingsDescription: Sendable {
  package var summary: String
  package var keys: [Key]

  package struct Key: Sendable {
    package var name: String
    package var summary: String
    package var shape: SettingsShape
    package var isRequired: Bool
    package var traits: [SettingsTrait] = []
  }

  /// Paths of all keys, outer ones first; keys of items of lists without an index.
  package var paths: [String] {
    var paths = keys.map(\.name)
    for key in keys {
      var groups = key.shape.innerKinds?.kinds.compactMap(\.shape.innerGroup) ?? []
      if let group = key.shape.innerGroup { groups.append(group) }
      for group in groups { paths += group.paths.map { "\(key.name).\($0)" } }
    }
    return paths
  }
}
