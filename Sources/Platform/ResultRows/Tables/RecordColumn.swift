package import TextFormats

/// A column of a table with the value that a record puts there, so that names, meanings and values stay together.
package struct RecordColumn<Record> {
  /// Usually one.
  package let fields: [TableSchema.Field]
  fileprivate let append: (Record, inout Table) -> Void

  /// A column of texts.
  package static func text(_ name: String, _ meaning: String, _ value: @escaping (Record) -> String) -> Self {
    Self(fields: [.text(name, meaning)]) { $1.append(value($0)) }
  }

  /// Columns whose cells are found together.
  package static func cells(_ fields: [TableSchema.Field], _ values: @escaping (Record) -> [Table.Cell]) -> Self {
    Self(fields: fields) { record, table in
      for cell in values(record) {
        switch cell {
        case .empty: table.appendEmpty()
        case .text(let text): table.append(text)
        case .integer(let integer): table.append(integer)
        case .number(let number): table.append(known: number)
        }
      }
    }
  }

  /// A column of whole numbers.
  package static func count<Number: BinaryInteger>(
    _ name: String, _ meaning: String, unit: String? = nil, _ value: @escaping (Record) -> Number
  ) -> Self {
    Self(fields: [.integer(name, meaning, unit: unit)]) { $1.append(value($0)) }
  }

  /// A column of whole numbers, empty where nothing is known.
  package static func optionalCount(_ name: String, _ meaning: String, _ value: @escaping (Record) -> Int64?) -> Self {
    Self(fields: [.integer(name, meaning)]) { record, table in
      if let count = value(record) { table.append(count) } else { table.appendEmpty() }
    }
  }

  /// A column of numbers, empty where nothing is known.
  package static func number(
    _ name: String, _ meaning: String, unit: String? = nil, _ value: @escaping (Record) -> Double?
  )
    -> Self
  {
    Self(fields: [.number(name, meaning, unit: unit)]) { $1.append(known: value($0)) }
  }
}

extension Table {
  /// A row a record.
  package init<Record>(_ records: [Record], _ columns: [RecordColumn<Record>]) {
    self.init(fields: columns.flatMap(\.fields))
    for record in records {
      for column in columns { column.append(record, &self) }
      endRow()
    }
  }
}

extension Table.Cell {
  /// A number, or nothing where nothing is known.
  package static func known(_ value: Double?) -> Table.Cell {
    if let value, value.isFinite { .number(value) } else { .empty }
  }
}
