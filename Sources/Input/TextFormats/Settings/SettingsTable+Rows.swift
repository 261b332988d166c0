// A CSV table whose columns are the keys of a group stands for a list of such groups, a row an item. It becomes the JSON
// that one could have written instead, with its places in the table, so that both are read and checked by the same rules.

extension SettingsTable where Group: SettingsGroup {
  /// Reads a CSV table as an array of objects with the keys of this table.
  ///
  /// Columns may stand in any order, and all that are not required may be missing; an empty field is a key that was left
  /// out. Items of a list stand in one field, with semicolons between them.
  /// - Throws: `InputError` for columns that are missing or misspelled, with what was meant.
  package func list(fromTable bytes: [UInt8], source: String) throws -> JSONNode {
    var hints = TableLayout.Hints(columns: entries.map(\.key))
    hints.units = entries.compactMap { entry in entry.shape.unit.map { (entry.key, $0) } }
    let reader = try TableReader(TextInput(bytes: bytes, source: source), hints)
    let required = entries.filter(\.isRequired)
    let optional = entries.filter { !$0.isRequired }
    let columns = try reader.header.find(required.map(\.key), optional: optional.map(\.key), others: .refuseMisspelled)
    let known = zip(required + optional, columns.required + columns.optional).compactMap { entry, column in
      column.map { (entry: entry, column: $0) }
    }.sorted { $0.column < $1.column }
    var items: [JSONNode] = []
    while let row = try reader.next() {
      let members = try known.compactMap { entry, column -> JSONMember? in
        var text = entry.shape.isNumeric ? try row.quantity(column) : row[column]
        if text.isEmpty { return nil }
        if let unit = entry.shape.unit {
          // Other values stay as they are, so that messages quote them.
          let isConverted =
            Double(text) != nil
            ? reader.layout.conversions[column] != nil : (try? Quantity.baseUnits(text, unit.kind)) == nil
          if isConverted, let number = row.stated(column, in: unit) ?? (try? row.double(column)) {
            text = NumberText.shortest(number) + unit.symbol
          }
        }
        let place = row.place(column)
        return JSONMember(key: entry.key, keyPlace: place, value: JSONNode(entry.shape.content(text, place), at: place))
      }
      items.append(JSONNode(.object(members), at: InputPlace(source: source, line: row.line)))
    }
    return JSONNode(.array(items), at: InputPlace(source: source))
  }
}

extension SettingsShape {
  /// Whether a value is a number, with or without a unit.
  fileprivate var isNumeric: Bool {
    switch self {
    case .integer, .number, .fraction, .quantity, .rate: true
    case .optional(let shape, _): shape.isNumeric
    default: false
    }
  }

  /// A unit in which a quantity can be written.
  fileprivate var unit: StatedUnit? {
    switch self {
    case .quantity(let kind, _): [StatedUnit.seconds, .bytes, .kilobits].first { $0.kind == kind }
    case .optional(let shape, _): shape.unit
    default: nil
    }
  }

  /// A field of a table as the JSON that one would write for it.
  fileprivate func content(_ text: String, _ place: InputPlace) -> JSONNode.Content {
    switch self {
    case .integer, .number, .fraction, .numberOrName, .countOrTable: JSONNumber(text).map { .number($0) } ?? .text(text)
    case .flag: Bool(text.lowercased()).map { .flag($0) } ?? .text(text)
    case .choice(let names): .text(names.first { $0 == text } ?? names.first { $0 == text.lowercased() } ?? text)
    case .optional(let shape, _): shape.content(text, place)
    case .list(let shape, _, _):
      .array(
        text.split(separator: ";").map { JSONNode(shape.content($0.trimmed, place), at: place) })
    default: .text(text)
    }
  }
}

extension Substring {
  /// Without spaces around it.
  fileprivate var trimmed: String {
    let rest = drop { $0 == " " }
    return String(rest.prefix(rest.count - rest.reversed().prefix { $0 == " " }.count))
  }
}
