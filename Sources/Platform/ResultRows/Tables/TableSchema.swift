package import TextFormats

/// The declaration of a CSV file: its columns with their types, units and meanings.
///
/// Its writer takes the header from here, and so do datapackage.json, the pages and the reference.
package struct TableSchema: Sendable {
  /// A column.
  package struct Field: Sendable {
    /// The names are those of Frictionless Data's Table Schema.
    package enum Kind: String, Sendable {
      case string, integer, number, time
    }

    package let name: String
    package let kind: Kind
    /// Empty for texts, counts and ratios; `$` stands for the scenario's currency.
    package let unit: String
    package let meaning: String

    private static let unitsBySuffix = [
      "s": "s", "ms": "ms", "bytes": "bytes", "kbps": "kbit/s", "gbps": "Gbit/s", "gb": "GB", "db": "dB", "days": "d",
      "months": "months", "month": "$ a month", "year": "$ a year",
    ]

    /// - Parameter unit: by default the one that the end of the name gives, as in `startup_s`.
    @inline(never)
    package init(_ name: String, _ kind: Kind, _ meaning: String, unit: String? = nil) {
      (self.name, self.kind, self.meaning) = (name, kind, meaning)
      let suffix = name.split(separator: "_").dropFirst().last.map { String($0) } ?? ""
      self.unit = unit ?? (kind == .string ? nil : Self.unitsBySuffix[suffix]) ?? ""
    }

    package static func text(_ name: String, _ meaning: String) -> Field { Field(name, .string, meaning) }

    package static func integer(_ name: String, _ meaning: String, unit: String? = nil) -> Field {
      Field(name, .integer, meaning, unit: unit)
    }

    package static func number(_ name: String, _ meaning: String, unit: String? = nil) -> Field {
      Field(name, .number, meaning, unit: unit)
    }

    /// The column of a table that has only a sample of the sessions.
    package static let weight = number("weight", "The number of sessions that this session stands for.")
  }

  /// The name of the file without `.csv`.
  package let name: String
  /// What the file has, in a few words.
  package let title: String
  /// When it is written, and what else a reader must know.
  package let notes: String
  package var fields: [Field]

  package init(_ name: String, _ title: String, notes: String = "", fields: [Field]) {
    (self.name, self.title, self.notes, self.fields) = (name, title, notes, fields)
  }

  package var fileName: String { name + ".csv" }
  package var names: [String] { fields.map(\.name) }
}

extension Table {
  /// A table without rows.
  package init(fields: [TableSchema.Field]) {
    self.init(fields.map { Column($0.name, $0.kind == .string || $0.kind == .time ? .text : .number) })
  }
}
