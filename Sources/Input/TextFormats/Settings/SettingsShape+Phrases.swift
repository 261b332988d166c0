extension SettingsShape {
  /// For messages: `a bit rate`.
  var phrase: String {
    switch self {
    case .integer: "a whole number"
    case .countOrTable(_, nil): "a whole number, or the name of a table in quotes"
    case .countOrTable: "a whole number, a list, or the name of a table in quotes"
    case .textOrList: "a text in quotes, or a list of them"
    case .namedList: "a name in quotes, or an array"
    case .numberOrName: "a number, or a name in quotes"
    case .number: "a number"
    case .quantity(let kind, _): "\(kind.phrase) in quotes"
    case .rate: "a rate in quotes"
    case .fraction: "a fraction"
    case .flag: "true or false"
    case .text: "text in quotes"
    case .choice: "one of a set of names"
    case .group: "an object"
    case .groupOrValue(let value, _): "\(value.phrase), or an object"
    case .optional(let shape, _): "\(shape.phrase) or null"
    case .list: "an array"
    case .variant(_, let tag, _): tag.map { "an object whose '\($0)' names its kind" } ?? "an object with one key"
    }
  }

  /// A value that is right, as JSON.
  var example: String {
    switch self {
    case .integer(let range): "\(range.contains(1) ? 1 : range.lowerBound)"
    case .countOrTable: "3 or \"table.csv\""
    case .textOrList(let list): list.example
    case .namedList(let lists, _): "\"\(lists[0].name)\""
    case .numberOrName: "0 or \"paris\""
    case .number(let range): NumberText.shortest(range.contains(1) ? 1 : range.lowerBound)
    case .quantity(let kind, _): "\"\(kind.examples.first ?? "")\""
    case .rate: "\"\(QuantityKind.rate.examples.first ?? "")\""
    case .fraction: "0.2 or \"20%\""
    case .flag: "true"
    case .text: "\"name\""
    case .choice(let names): "\"\(names.first ?? "")\""
    case .group: "{ ... }"
    case .groupOrValue(let value, _): value.example
    case .optional(let shape, _): shape.example
    case .list(.group(let description), _, _):
      description().keys.first(where: \.isRequired).map { "[{ \"\($0.name)\": \($0.shape.example), ... }]" }
        ?? "[{ ... }]"
    case .list(let shape, _, _): "[\(shape.example)]"
    case .variant(_, let tag, let variants):
      tag.map { "{\"\($0)\": \"\(variants().forms.first?.name ?? "")\", ...}" }
        ?? "{\"\(variants().forms.first?.name ?? "")\": ...}"
    }
  }

  /// What is allowed, for messages and documentation: `1 to 100`, `at least 1ns`, `one of lru, sieve`; empty where
  /// there is no bound.
  var allowed: String {
    switch self {
    case .integer(let range), .countOrTable(let range, _), .numberOrName(let range):
      Self.bounds(range, lowest: Int64.min, highest: Int64.max) { "\($0)" }
    case .number(let range):
      Self.bounds(range, lowest: -Double.greatestFiniteMagnitude, highest: .greatestFiniteMagnitude) {
        NumberText.shortest($0)
      }
    case .quantity(let kind, let range):
      Self.bounds(range, lowest: 0, highest: kind == .clockTime ? 86_399_999_999_999 : .max) {
        Quantity.text(baseUnits: $0, kind)
      }
    case .rate(let range):
      Self.bounds(range, lowest: 0, highest: .greatestFiniteMagnitude) { Quantity.text(number: $0, .rate) }
    case .fraction(let range):
      Self.bounds(range, lowest: 0, highest: .greatestFiniteMagnitude) { NumberText.shortest($0) }
    case .choice(let names): "one of \(names.joined(separator: ", "))"
    case .textOrList: ""
    case .namedList(let lists, let list): "\(lists.map(\.name).joined(separator: ", ")), or \(list.allowed)"
    case .optional(let shape, _), .groupOrValue(let shape, _): shape.allowed
    case .list(let shape, let count, _):
      [Self.countPhrase(count), shape.allowed].filter { !$0.isEmpty }.joined(separator: ", each ")
    case .variant(_, _, let variants): "one of \(variants().forms.map(\.name).joined(separator: ", "))"
    case .flag, .text, .group: ""
    }
  }

  private static func bounds<Bound: Comparable>(
    _ range: ClosedRange<Bound>, lowest: Bound, highest: Bound, _ text: (Bound) -> String
  ) -> String {
    switch (range.lowerBound <= lowest, range.upperBound >= highest) {
    case (true, true): ""
    case (false, true): "at least \(text(range.lowerBound))"
    case (true, false): "at most \(text(range.upperBound))"
    case (false, false): "\(text(range.lowerBound)) to \(text(range.upperBound))"
    }
  }

  /// `24 items`, `1 to 8 items`, `at most 8 items`.
  static func countPhrase(_ count: ClosedRange<Int>) -> String {
    let bound =
      count.lowerBound == count.upperBound
      ? "\(count.lowerBound)" : bounds(count, lowest: 0, highest: .max) { "\($0)" }
    return bound.isEmpty ? "" : "\(bound) items"
  }

  /// Whether a group has this key.
  func hasKey(_ key: String) -> Bool { innerGroup?.keys.contains { $0.name == key } ?? false }
}
