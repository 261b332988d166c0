// Layouts as Redis and `cluster plan create` write them.

import ClusterModel
import TextFormats

extension LayoutReader {
  private static let columns = ["node", "first_slot", "last_slot"]

  /// Reads the JSON of `cluster plan create`: an object for each range.
  mutating func read(rows: [JSONNode]) {
    for row in rows where members(of: row, known: Self.columns) {
      let fields = Self.columns.map { column -> String in
        switch row[column]?.content {
        case .text(let text)?: text
        case .number(let number)?: number.text
        default: ""
        }
      }
      readRow(fields, at: row.place)
    }
  }

  /// Reads the CSV or the table of `cluster plan create`, the reply to `CLUSTER NODES`, or nodes.conf.
  mutating func read(text: String, source: String) {
    var isTable: Bool?
    for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated()
    where !line.allSatisfy({ $0.isWhitespace || $0 == "-" }) {
      let place = InputPlace(source: source, line: index + 1)
      let cells = line.split { $0.isWhitespace || $0 == "," }.map(String.init)
      if isTable == true {
        readRow(cells, at: place)
      } else if isTable == nil, cells == Self.columns {
        isTable = true
      } else {
        isTable = false
        guard readNodeLine(line.split(whereSeparator: \.isWhitespace).map(String.init), at: place) else { return }
      }
    }
  }

  private mutating func readRow(_ fields: [String], at place: InputPlace) {
    guard fields.count == 3, !fields[0].isEmpty else {
      return find(place, "a row needs \(Self.columns.joined(separator: ", "))")
    }
    if !owners.contains(where: { $0.name == fields[0] }) { owners.append(SlotOwner(name: fields[0])) }
    readRange(fields[1], fields[2], of: owners.firstIndex { $0.name == fields[0] } ?? 0, at: place)
  }

  /// Returns whether the line is one of `CLUSTER NODES` or nodes.conf.
  private mutating func readNodeLine(_ fields: [String], at place: InputPlace) -> Bool {
    if fields.first == "vars" { return true }
    guard fields.count >= 8, fields[1].contains(":"), ["connected", "disconnected"].contains(fields[7]) else {
      find(
        place, "this line describes no node",
        "give the reply to CLUSTER NODES, nodes.conf, or the output of 'simrun cluster plan create'")
      return false
    }
    let flags = fields[2].split(separator: ",")
    // A slot in brackets is being migrated; its owner lists it as well.
    let ranges = fields[8...].filter { !$0.hasPrefix("[") }
    for field in fields[8...] where field.hasPrefix("[") {
      guard let slot = Int(field.dropFirst().prefix { $0 != "-" }), slot < HashSlot.count else {
        find(place, "'\(field)' is not an open slot", "slots are numbered from 0 to 16383")
        continue
      }
      openSlots.insert(slot)
    }
    let isUsable = !ranges.isEmpty || !flags.contains { ["fail", "handshake", "noaddr"].contains($0) }
    guard flags.contains("master"), isUsable else { return true }
    add(fields[0], at: place)
    addresses[fields[0]] = String(fields[1].prefix { $0 != "@" && $0 != "," })
    if flags.contains(where: { ["fail", "fail?", "noaddr"].contains($0) }) { failedMasters.append(fields[0]) }
    for range in ranges {
      let ends = range.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      readRange(ends[0], ends[ends.count - 1], of: owners.count - 1, at: place)
    }
    return true
  }

  private mutating func readRange(_ first: String, _ last: String, of owner: Int, at place: InputPlace) {
    let ends = [first, last].compactMap { Int($0) }.filter { (0..<HashSlot.count).contains($0) }
    guard ends.count == 2 else {
      return find(place, "'\(first)' to '\(last)' is not a range of slots", "slots are numbered from 0 to 16383")
    }
    take(from: ends[0], to: ends[1], for: owner, at: place)
  }
}
