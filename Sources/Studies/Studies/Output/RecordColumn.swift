import TextFormats

/// A column of a table beside what a record puts there, so that names and values cannot part.
struct RecordColumn<Record> {
  /// Names, mostly one.
  let names: [String]
  fileprivate let append: (Record, inout Table) -> Void

  /// A column of texts.
  static func text(_ name: String, _ value: @escaping (Record) -> String) -> Self {
    Self(names: [name]) { $1.append(value($0)) }
  }

  /// Columns of texts that are found together, one a name.
  static func texts(_ names: [String], _ values: @escaping (Record) -> [String]) -> Self {
    Self(names: names) { for value in values($0) { $1.append(value) } }
  }

  /// A column of whole numbers.
  static func count<Number: BinaryInteger>(_ name: String, _ value: @escaping (Record) -> Number) -> Self {
    Self(names: [name]) { $1.append(value($0)) }
  }

  /// A column of numbers, empty where nothing is known.
  static func number(_ name: String, _ value: @escaping (Record) -> Double?) -> Self {
    Self(names: [name]) { $1.append(known: value($0)) }
  }
}

extension Table {
  /// A row a record.
  init<Record>(_ records: [Record], _ columns: [RecordColumn<Record>]) {
    self.init(columns.flatMap(\.names))
    for record in records {
      for column in columns { column.append(record, &self) }
      endRow()
    }
  }
}
