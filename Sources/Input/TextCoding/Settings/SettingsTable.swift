// Settings described once. A table lists the keys of a group of settings, and from it come the decoder with its
// messages, the JSON Schema, the resolved scenario, and the table in the documentation.

/// A group of settings: a type whose table says which keys an object in the scenario may have.
///
/// ```swift
/// extension EdgeSettings: SettingsGroup {
///   static let settings = SettingsTable<EdgeSettings>("Edge sites: caches next to the viewers.")
///     .integer("sites", \.siteCount, 1...100_000, "Number of edge sites.")
///     .bytes("disk", \.diskBytes, 1...Int64.max, "Cache of one site.")
///     .choice("policy", \.policy, "What is evicted when a cache is full.")
/// }
/// ```
///
/// Values of `init()` are the defaults. Groups nest, but not into themselves.
public protocol SettingsGroup: Sendable {
  /// The group with every setting at its default.
  init()
  /// The keys of the group.
  static var settings: SettingsTable<Self> { get }
}

/// Where a group holds the value of a setting: a key path literal such as `\.siteCount`.
package typealias SettingsPath<Group, Value> = any WritableKeyPath<Group, Value> & Sendable

/// The keys of a group of settings, in the order in which documentation lists them.
public struct SettingsTable<Group: Sendable>: Sendable {
  /// What the group is, one sentence.
  package let summary: String
  package var entries: [Entry] = []
  var checks: [@Sendable (Group, SettingsPlaces) -> [InputDiagnostic]] = []

  /// One key: its description and how it is read into the group and printed from it.
  package struct Entry: Sendable {
    package var key: String
    package var summary: String
    package var shape: SettingsShape
    package var isRequired = false
    package var traits: [SettingsTrait] = []
    package var decode: @Sendable (JSONNode, inout Group, inout SettingsFindings) -> Void
    package var encode: @Sendable (Group) -> JSONValue
    package var copy: @Sendable (_ from: Group, _ to: inout Group) -> Void
  }

  /// An empty table.
  /// - Parameter summary: What the group is, one sentence.
  package init(_ summary: String) { self.summary = summary }

  /// Adds a key with a codec; the named methods (`integer`, `duration`, ...) are short forms of this.
  package func value<Value>(
    _ key: String, _ path: SettingsPath<Group, Value>, _ codec: SettingsCodec<Value>, _ summary: String
  ) -> SettingsTable {
    precondition(!entries.contains { $0.key == key }, "the key '\(key)' stands twice in a settings table")
    var table = self
    table.entries.append(
      Entry(
        key: key, summary: summary, shape: codec.shape,
        decode: { node, group, findings in
          if let value = codec.decode(node, group[keyPath: path], &findings) { group[keyPath: path] = value }
        },
        encode: { codec.encode($0[keyPath: path]) }, copy: { $1[keyPath: path] = $0[keyPath: path] }))
    return table
  }

  /// Adds the keys and rules of another group, which stand among those of this one instead of under a key of their own.
  ///
  /// What several groups have in common is described once this way, and each may give it defaults of its own.
  package func including<Part: SettingsGroup>(_ path: SettingsPath<Group, Part>) -> SettingsTable {
    var table = self
    let part = Part.settings
    for entry in part.entries {
      precondition(!entries.contains { $0.key == entry.key }, "the key '\(entry.key)' stands twice in a settings table")
      table.entries.append(
        Entry(
          key: entry.key, summary: entry.summary, shape: entry.shape, isRequired: entry.isRequired,
          traits: entry.traits,
          decode: { node, group, findings in entry.decode(node, &group[keyPath: path], &findings) },
          encode: { entry.encode($0[keyPath: path]) }, copy: { entry.copy($0[keyPath: path], &$1[keyPath: path]) }))
    }
    table.checks += part.checks.map { check in { group, places in check(group[keyPath: path], places) } }
    return table
  }

  /// Marks keys that a scenario must give; every other key has the default of `init()`.
  package func required(_ keys: String...) -> SettingsTable {
    var table = self
    for key in keys {
      guard let index = table.entries.firstIndex(where: { $0.key == key }) else {
        preconditionFailure("'\(key)' is marked as required before it is in the table")
      }
      table.entries[index].isRequired = true
    }
    return table
  }

  /// Adds a rule that concerns several keys.
  ///
  /// It runs once every key of the group has been read without a finding.
  package func check(
    _ rule: @escaping @Sendable (Group, SettingsPlaces) -> [InputDiagnostic]
  ) -> SettingsTable {
    var table = self
    table.checks.append(rule)
    return table
  }

  /// The keys without the Swift type behind them.
  package var description: SettingsDescription {
    SettingsDescription(
      summary: summary,
      keys: entries.map {
        SettingsDescription.Key(
          name: $0.key, summary: $0.summary, shape: $0.shape, isRequired: $0.isRequired, traits: $0.traits)
      })
  }

  /// All values of a group including defaults, with units.
  ///
  /// Decoding it gives the same group.
  package func resolved(_ group: Group) -> JSONValue {
    .object(entries.map { JSONValue.Member($0.key, $0.encode(group)) })
  }

  /// Reads an object into a group; keys that it leaves out keep the values that the group has, and keys that begin with
  /// `//` are comments.
  package func decode(
    _ node: JSONNode, into group: inout Group, _ findings: inout SettingsFindings, isRoot: Bool = false
  ) {
    guard case .object(let members) = node.content else {
      findings.report(node.place, "expected an object, found \(node.kindPhrase)", suggestion: "{ ... }: \(summary)")
      return
    }
    let before = findings.diagnostics.count
    for member in members {
      if let entry = entries.first(where: { $0.key == member.key }) {
        entry.decode(member.value, &group, &findings)
      } else if !(isRoot && member.key == "$schema"), !member.key.hasPrefix("//") {
        findings.reportUnknown(member, among: entries.map(\.key))
      }
    }
    for entry in entries where entry.isRequired && !members.contains(where: { $0.key == entry.key }) {
      findings.report(node.place, "the key '\(entry.key)' is missing", suggestion: entry.summary)
    }
    guard findings.diagnostics.count == before else { return }
    let places = SettingsPlaces(node: node)
    for check in checks { findings.diagnostics += check(group, places) }
  }
}

/// Where the keys of a group were written, for rules that concern several of them.
package struct SettingsPlaces: Sendable {
  package let node: JSONNode
}

/// What decoding has found wrong so far.
package struct SettingsFindings: Sendable {
  /// Every finding so far.
  package var diagnostics: [InputDiagnostic] = []
  private let suggest: @Sendable (JSONMember, [String]) -> String?

  /// No findings yet.
  /// - Parameter suggest: says what an unknown key probably means, given the known keys beside it.
  package init(suggest: @escaping @Sendable (JSONMember, [String]) -> String?) { self.suggest = suggest }

  /// Adds a finding.
  package mutating func report(_ place: InputPlace, _ message: String, suggestion: String? = nil) {
    diagnostics.append(InputDiagnostic(place: place, message: message, suggestion: suggestion))
  }

  package mutating func reportUnknown(_ member: JSONMember, among siblings: [String]) {
    let suggestion = suggest(member, siblings)
    report(member.keyPlace, "unknown key '\(member.key.shortened(to: 40))'", suggestion: suggestion)
  }
}
