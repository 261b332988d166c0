/// The names of a table's columns, found in any letter case and with any punctuation.
package struct TableHeader {
  /// The names as they are written.
  package let names: [String]
  /// Where the header stands.
  package let place: InputPlace
  /// Whether the first rows have anything in a column.
  package let hasValues: (Int) -> Bool

  init(names: [String], place: InputPlace, hasValues: @escaping (Int) -> Bool = { _ in true }) {
    self.names = names
    self.place = place
    self.hasValues = hasValues
  }

  /// The index of a column; an exact match comes before one in another spelling.
  package func column(_ name: String) -> Int? {
    if let exact = names.firstIndex(of: name) { return exact }
    let key = TableLayout.key(name)
    return key.isEmpty ? nil : names.firstIndex { TableLayout.key($0) == key }
  }

  /// Where the name of a column stands.
  package func place(_ column: Int) -> InputPlace {
    InputPlace(source: place.source, line: place.line, path: "column \(column + 1)")
  }
}
