// The released view of a format. It shows the fields that `LogField` can name.

extension LineFormat {
  /// One field and the text that ends it.
  public struct Piece: Sendable, Equatable {
    /// What it tells.
    public var field: LogField
    /// The text after it, empty at the end of the line.
    public var end: [UInt8]
  }

  /// The two ways of writing a line.
  public enum Shape: Sendable {
    /// Fields in an order, each ended by a text. `quotes` says whether fields may stand in quotes of their own, as in CSV.
    case sequence(start: [UInt8], pieces: [Piece], quotes: Bool)
    /// A JSON object.
    case keyed([(key: [UInt8], field: LogField)])
  }

  /// How lines are written.
  public var shape: Shape {
    get {
      switch syntax {
      case .pattern(let start):
        .sequence(start: start, pieces: sources.map { Piece(field: $0.role.field, end: $0.end) }, quotes: false)
      case .delimited(let delimiter):
        .sequence(
          start: [],
          pieces: sources.enumerated().map {
            Piece(field: $1.role.field, end: $0 + 1 < sources.count ? [delimiter] : [])
          },
          quotes: true)
      case .json, .labelled:
        .keyed(sources.filter { $0.role.field != .ignored }.map { (Array($0.name.utf8), $0.role.field) })
      }
    }
    set {
      switch newValue {
      case .sequence(let start, let pieces, let quotes):
        syntax = quotes ? .delimited(pieces.first?.end.first ?? UInt8(ascii: ",")) : .pattern(start: start)
        sources = pieces.map { FieldSource(FieldRole($0.field), end: $0.end) }
      case .keyed(let keys):
        syntax = .json
        sources = keys.map { FieldSource(FieldRole($0.field), path: [String(decoding: $0.key, as: UTF8.self)]) }
      }
    }
  }

  /// The fields that lines of this format have.
  public var fields: [LogField] { sources.map(\.role.field).filter { $0 != .ignored } }
}
