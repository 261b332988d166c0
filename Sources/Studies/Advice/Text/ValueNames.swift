import Reporting
import Runs
import ScenarioFiles
import TextFormats

/// Short names for the groups and lists that a comparison gives one key: `oak, elm`, or `commitment 2400TB`.
enum ValueNames {
  /// A number, text or flag within a value.
  private struct Leaf: Equatable {
    let path: String
    /// Its key, behind the name of its item if that has one; empty in a plain list.
    let label: String
    let text: String

    var words: String { label.isEmpty ? text : "\(label) \(text)" }
  }

  /// A name shows at most so many keys.
  private static let mostKeys = 2

  /// A name for each value: the names of its items if these tell the values apart, or else the keys that do.
  ///
  /// Any other value than a group or a list is its own name.
  static func names(of texts: [String]) -> [String] {
    let groups = texts.withoutRepeats.compactMap { text in parsed(text).map { (text: text, json: $0) } }
    var names = groups.map { itemNames($0.json) }
    if names.contains("") || Set(names).count < names.count {
      let all = groups.map { leaves(of: $0.json) }
      names = zip(groups, all).map { describe($0.json, by: distinctive($1, among: all)) }
    }
    return texts.map { text in
      guard let index = groups.firstIndex(where: { $0.text == text }) else { return text }
      let isShared = names.count { $0 == names[index] } > 1
      return isShared ? "\(names[index]) (\(index + 1))" : names[index]
    }
  }

  /// The same without other values to tell it from, so it has all keys.
  static func name(of text: String) -> String {
    parsed(text).map { describe($0, by: leaves(of: $0)) } ?? text
  }

  private static func parsed(_ text: String) -> JSONValue? {
    text.contains(#/^\s*[\[{]/#) ? try? JSONText(parsing: text, source: "").root.value : nil
  }

  private static func itemNames(_ json: JSONValue) -> String {
    json == [] ? "none" : (json.listItems + [json]).compactMap { $0["name"]?.plainText }.joined(separator: ", ")
  }

  private static func describe(_ json: JSONValue, by leaves: [Leaf]) -> String {
    guard leaves.isEmpty else { return leaves.map(\.words).joined(separator: ", ") }
    return itemNames(json).isEmpty ? "with defaults" : itemNames(json)
  }

  /// Those that the fewest values share; a plain list is kept whole.
  private static func distinctive(_ own: [Leaf], among all: [[Leaf]]) -> [Leaf] {
    guard own.contains(where: { !$0.label.isEmpty }) else { return own }
    let shared = own.map { leaf in all.count { $0.contains(leaf) } }
    let differing = own.indices.filter { shared[$0] < all.count }
    let ranked = (differing.isEmpty ? Array(own.indices) : differing).sorted { (shared[$0], $0) < (shared[$1], $1) }
    return ranked.prefix(mostKeys).sorted().map { own[$0] }
  }

  private static func leaves(of json: JSONValue, path: String = "", key: String = "", item: String = "") -> [Leaf] {
    switch json {
    case .array(let items):
      return items.enumerated().flatMap { leaves(of: $1, path: "\(path).\($0)", key: key, item: item) }
    case .object(let members):
      let name = json["name"]?.plainText ?? item
      return members.filter { $0.key != "name" }.flatMap {
        leaves(of: $0.value, path: "\(path).\($0.key)", key: $0.key, item: name)
      }
    default:
      let label = [item, key].filter { !$0.isEmpty }.joined(separator: " ")
      return [Leaf(path: path, label: label, text: json == .null ? "none" : json.plainText)]
    }
  }
}
