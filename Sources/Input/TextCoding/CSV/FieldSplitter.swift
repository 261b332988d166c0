internal import Glibc

/// The cells of one row, valid until the next row is read.
package typealias RowCells = UnsafeBufferPointer<UnsafeRawBufferPointer>

/// Splits one row into cells with the quoting of RFC 4180.
///
/// Cells point into the row, so nothing is allocated for a row. A quote in the middle of a cell is an ordinary character.
package struct FieldSplitter: ~Copyable {
  /// What is wrong with a row.
  package enum Fault {
    case openQuote
    case textAfterQuote
    case tooManyCells
  }

  /// A blank stands for any run of blanks and tabs.
  package let delimiter: UInt8
  /// Whether blanks around cells are dropped.
  private let trims: Bool
  private var storage = UnsafeMutableBufferPointer<UnsafeRawBufferPointer>.allocate(capacity: 128)
  private var count = 0
  /// Holds the cells whose doubled quotes were undone.
  private var scratch = UnsafeMutableRawBufferPointer(start: nil, count: 0)
  private var scratchCount = 0

  /// A splitter for a delimiter.
  package init(delimiter: UInt8, trims: Bool = true) {
    self.delimiter = delimiter
    self.trims = trims
  }

  deinit {
    storage.deallocate()
    scratch.deallocate()
  }

  /// The cells of the last row; after a fault, those before it.
  package var cells: RowCells { RowCells(start: storage.baseAddress, count: count) }

  /// Splits a row.
  ///
  /// - Parameter isInsideQuotes: whether the text continues a quoted cell.
  package mutating func split(_ row: UnsafeRawBufferPointer, isInsideQuotes: Bool = false) -> Fault? {
    if !isInsideQuotes && splitPlain(row) { return nil }
    (count, scratchCount) = (0, 0)
    let delimiter = self.delimiter
    // Ends a cell as the delimiter does.
    let alias: UInt8 = delimiter == 0x20 ? 0x09 : delimiter
    let padding: (UInt8, UInt8) = (0x20, delimiter == 0x09 ? 0x20 : 0x09)
    let skipsBlanks = trims || delimiter == 0x20
    func isBlank(_ byte: UInt8) -> Bool { byte <= 0x20 && skipsBlanks && (byte == padding.0 || byte == padding.1) }
    var position = 0
    var isQuoted = isInsideQuotes
    while true {
      if !isQuoted {
        while position < row.count && isBlank(row[position]) { position &+= 1 }
        if delimiter == 0x20 && position == row.count && count > 0 { return nil }
        isQuoted = position < row.count && row[position] == UInt8(ascii: "\"")
        if isQuoted { position &+= 1 }
      }
      var cell: UnsafeRawBufferPointer
      if isQuoted {
        guard let quoted = quotedCell(row, &position) else { return .openQuote }
        cell = quoted
        while position < row.count && row[position] != delimiter && row[position] != alias {
          guard isBlank(row[position]) else { return .textAfterQuote }
          position &+= 1
        }
        isQuoted = false
      } else {
        let start = position
        let near = alias == delimiter ? min(row.count, position &+ 16) : row.count
        while position < near && row[position] != delimiter && row[position] != alias { position &+= 1 }
        if position == near && near < row.count, let base = row.baseAddress {
          position =
            memchr(base + near, Int32(delimiter), row.count &- near).map { UnsafeRawPointer($0) - base } ?? row.count
        }
        var end = position
        while end > start && isBlank(row[end &- 1]) { end &-= 1 }
        cell = UnsafeRawBufferPointer(start: row.baseAddress?.advanced(by: start), count: end &- start)
      }
      if count == storage.count && !grow() { return .tooManyCells }
      storage.initializeElement(at: count, to: cell)
      count &+= 1
      if position == row.count { return nil }
      position &+= 1
    }
  }

  /// Splits a short row that has neither quotes nor padding, as those of traces are; false for any other.
  @inline(__always)
  private mutating func splitPlain(_ row: UnsafeRawBufferPointer) -> Bool {
    guard row.count < 128, let base = row.baseAddress, let cells = storage.baseAddress else { return false }
    let delimiter = self.delimiter
    var (start, found) = (0, 0)
    for position in 0..<row.count {
      let byte = row[position]
      if byte == delimiter && position > start {
        cells[found] = UnsafeRawBufferPointer(start: base + start, count: position &- start)
        (start, found) = (position &+ 1, found &+ 1)
      } else if byte <= UInt8(ascii: "\"") || byte == delimiter {
        return false
      }
    }
    if start == row.count { return false }
    cells[found] = UnsafeRawBufferPointer(start: base + start, count: row.count &- start)
    count = found &+ 1
    return true
  }

  /// The cell that begins at a position inside quotes, which moves behind the closing quote; `nil` if there is none.
  private mutating func quotedCell(_ row: UnsafeRawBufferPointer, _ position: inout Int) -> UnsafeRawBufferPointer? {
    let quote = UInt8(ascii: "\"")
    let start = position
    var hasDoubled = false
    while true {
      guard let found = row[position...].firstIndex(of: quote) else { return nil }
      position = found + 1
      guard position < row.count, row[position] == quote else { break }
      hasDoubled = true
      position += 1
    }
    if !hasDoubled { return UnsafeRawBufferPointer(rebasing: row[start..<position - 1]) }
    if scratch.count < row.count {
      scratch.deallocate()
      scratch = .allocate(byteCount: 2 * row.count, alignment: 1)
    }
    let first = scratchCount
    var index = start
    while index < position - 1 {
      scratch[scratchCount] = row[index]
      scratchCount += 1
      index += row[index] == quote ? 2 : 1
    }
    return UnsafeRawBufferPointer(rebasing: scratch[first..<scratchCount])
  }

  @inline(never)
  private mutating func grow() -> Bool {
    if count >= InputLimits.columns { return false }
    let larger = UnsafeMutableBufferPointer<UnsafeRawBufferPointer>.allocate(capacity: 2 * count)
    _ = larger.moveInitialize(fromContentsOf: storage)
    storage.deallocate()
    storage = larger
    return true
  }
}
