// A file that says which master serves which slots: the input of the planners.

package import ClusterModel
import TextFormats

/// Masters and their slots: `{"nodes": [{"id": "a", "slots": [[0, 5460]]}, ...]}` in configuration order.
package struct ClusterLayout: Sendable, Equatable {
  /// The masters in the order of the file.
  package var owners: [SlotOwner]

  /// A layout of some masters.
  init(owners: [SlotOwner]) { self.owners = owners }

  /// The layout of a new cluster, masters named 0, 1, ...
  /// - Throws: `PlanRefusal` below 3 masters.
  package init(masters: Int) throws(PlanRefusal) {
    owners = try SlotAllocation.ranges(masters: masters).enumerated().map { index, range in
      SlotOwner(name: "\(index)", slots: SlotSet([range]))
    }
  }

  /// Reads a layout; every slot must be served by exactly one master.
  /// - Throws: `InputError` with everything that is wrong: unknown keys, names given twice, ranges that overlap, run
  ///   backwards or leave 0 to 16383, slots that nobody serves.
  init(_ text: JSONText) throws(InputError) {
    var reader = LayoutReader()
    if case .array(let rows) = text.root.content, !rows.isEmpty {
      reader.read(rows: rows)
    } else {
      reader.read(text.root)
    }
    owners = try reader.finish(at: text.root["nodes"]?.place ?? text.root.place)
  }

  /// The position of a master by its name.
  package func index(of name: String) -> Int? { owners.firstIndex { $0.name == name } }
}

/// Walks a layout and collects what is wrong with it.
struct LayoutReader {
  var owners: [SlotOwner] = []
  var findings: [InputDiagnostic] = []
  var addresses: [String: String] = [:]
  var failedMasters: [String] = []
  var openSlots = SlotSet()
  /// The position of each slot's owner.
  private var ownerOfSlot = [Int?](repeating: nil, count: HashSlot.count)

  mutating func read(_ root: JSONNode) {
    guard members(of: root, known: ["nodes"]) else { return }
    guard let nodes = root["nodes"] else { return find(root.place, "the key 'nodes' is missing") }
    guard case .array(let items) = nodes.content else {
      return find(nodes.place, "'nodes' is \(nodes.kindPhrase), not an array of nodes")
    }
    for item in items { readNode(item) }
  }

  /// The masters, if nothing is wrong and they serve all slots.
  func finish(at place: InputPlace) throws(InputError) -> [SlotOwner] {
    guard findings.isEmpty else { throw InputError(findings) }
    var unserved = SlotSet()
    for slot in 0..<HashSlot.count where ownerOfSlot[slot] == nil { unserved.insert(slot) }
    guard let first = unserved.ranges.first else { return owners }
    throw InputError(
      place, "\(unserved.count) slots are unassigned, starting with \(first.lowerBound)-\(first.upperBound)",
      suggestion: "all of 0 to \(HashSlot.count - 1) must be served")
  }

  mutating func add(_ name: String, at place: InputPlace) {
    if owners.contains(where: { $0.name == name }) { find(place, "there is a node '\(name)' already") }
    owners.append(SlotOwner(name: name))
  }

  private mutating func readNode(_ node: JSONNode) {
    guard members(of: node, known: ["id", "slots"]) else { return }
    guard case .text(let name)? = node["id"]?.content, !name.isEmpty else {
      return find(node["id"]?.place ?? node.place, "a node needs an 'id' string")
    }
    add(name, at: node.place)
    guard let slots = node["slots"], case .array(let ranges) = slots.content else {
      return find(node["slots"]?.place ?? node.place, "a node needs 'slots': an array of pairs [first, last]")
    }
    for range in ranges {
      guard case .array(let ends) = range.content, ends.count == 2, let first = slot(ends[0]), let last = slot(ends[1])
      else {
        find(range.place, "\(range.kindPhrase) is not a range", "write [first, last] with slots from 0 to 16383")
        continue
      }
      take(from: first, to: last, for: owners.count - 1, at: range.place)
    }
  }

  mutating func take(from first: Int, to last: Int, for owner: Int, at place: InputPlace) {
    guard first <= last else { return find(place, "the range runs backwards, from \(first) to \(last)") }
    if let taken = (first...last).first(where: { ownerOfSlot[$0] != nil }), let other = ownerOfSlot[taken] {
      return find(place, "slot \(taken) is served twice: '\(owners[other].name)' has it already")
    }
    for slot in first...last {
      ownerOfSlot[slot] = owner
      owners[owner].slots.insert(slot)
    }
  }

  private func slot(_ node: JSONNode) -> Int? {
    guard case .number(let number) = node.content, let integer = number.integer,
      (0..<Int64(HashSlot.count)).contains(integer)
    else { return nil }
    return Int(integer)
  }

  mutating func members(of node: JSONNode, known: [String]) -> Bool {
    guard case .object(let members) = node.content else {
      find(node.place, "expected an object, found \(node.kindPhrase)")
      return false
    }
    for member in members where !known.contains(member.key) {
      find(
        member.keyPlace, "there is no key '\(member.key)' here", NameSuggestion.phrase(for: member.key, in: known))
    }
    return true
  }

  mutating func find(_ place: InputPlace, _ message: String, _ suggestion: String? = nil) {
    findings.append(InputDiagnostic(place: place, message: message, suggestion: suggestion))
  }
}
