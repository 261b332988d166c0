// Tables on their way out: rows are printed as they come, so memory does not grow with them.

import Glibc
package import TextFormats

/// Where text goes piece by piece: a file, or the standard output.
package protocol ByteOutput {
  /// Appends bytes.
  func write(_ bytes: [UInt8]) throws(FileError)
}

extension AtomicFile: ByteOutput {}

/// The standard output, in order with what `print` writes.
package struct StandardOutput: ByteOutput {
  package init() {}

  /// Appends bytes.
  /// - Throws: `FileError` when they cannot be written, for example because the disk is full.
  package func write(_ bytes: [UInt8]) throws(FileError) {
    let bytes = isatty(STDOUT_FILENO) == 1 ? Array(String(decoding: bytes, as: UTF8.self).safeForTerminal.utf8) : bytes
    // What `print` still holds comes first.
    var isWritten = fflush(nil) == 0
    var written = 0
    while isWritten, written < bytes.count {
      let count = bytes.withUnsafeBytes {
        Glibc.write(STDOUT_FILENO, $0.baseAddress?.advanced(by: written), $0.count - written)
      }
      if count >= 0 { written += count } else { isWritten = errno == EINTR }
    }
    guard !isWritten else { return }
    throw FileError(.write, path: "the standard output", reason: String(cString: strerror(errno)))
  }
}

extension TableFormat {
  /// Aligned on a terminal, CSV in a pipe.
  package static var forStandardOutput: TableFormat { isatty(STDOUT_FILENO) == 1 ? .table : .csv }
}

/// Writes one table: whole tables, or row after row.
///
/// ```swift
/// var writer = TableWriter([.init("session"), .init("startup_ms")], as: .csv, to: StandardOutput())
/// try writer.row { $0.append(7); $0.append(231.5) }
/// try writer.end()
/// ```
package struct TableWriter {
  private let output: any ByteOutput
  private var printer: TableText
  /// Rows that wait until printing them pays.
  private var waiting: Table
  private var text: [UInt8] = []
  /// The width of the terminal that shows an aligned table, and whether a part has been wrapped to it.
  private let terminalWidth: Int?
  private var hasWrapped = false
  private static let enoughBytes = 1 << 16

  /// Nothing is written yet.
  /// - Parameter terminalWidth: the width to which an aligned table is wrapped; `nil` unless a terminal shows it.
  package init(_ columns: [Table.Column], as format: TableFormat, to output: any ByteOutput, terminalWidth: Int?) {
    self.output = output
    printer = TableText(columns, format)
    waiting = Table(columns)
    self.terminalWidth = terminalWidth
  }

  /// Writes a row.
  /// - Parameter fill: appends one field a column.
  package mutating func row(_ fill: (inout Table) -> Void) throws(FileError) {
    fill(&waiting)
    waiting.endRow()
    if waiting.fields.bytes.count >= Self.enoughBytes { try flush() }
  }

  /// Writes all rows of a table.
  /// - Parameter leading: what every row begins with; its cells and the columns of the table fill the columns.
  package mutating func rows(of table: Table, after leading: [Table.Cell] = []) throws(FileError) {
    try flush()
    append(table, after: leading)
    try writeText()
  }

  /// Writes what is left; a file still has to be committed.
  package mutating func end() throws(FileError) {
    try flush()
    if printer.rowCount == 0, !hasWrapped, terminalWidth != nil { append(waiting) }
    if !hasWrapped { printer.end(&text) }
    try writeText()
  }

  private mutating func append(_ rows: Table, after leading: [Table.Cell] = []) {
    guard leading.isEmpty, let wrapped = terminalWidth.flatMap({ WrappedTable(rows, width: $0) }) else {
      return printer.append(rows, after: leading, to: &text)
    }
    text += ((hasWrapped ? "\n" : "") + wrapped.text).utf8
    hasWrapped = true
  }

  private mutating func flush() throws(FileError) {
    guard !waiting.isEmpty else { return }
    append(waiting)
    waiting.removeRows()
    try writeText()
  }

  private mutating func writeText() throws(FileError) {
    try output.write(text)
    text.removeAll(keepingCapacity: true)
  }
}

extension AtomicFile {
  /// Appends a whole table as CSV.
  package func write(_ table: Table) throws(FileError) {
    var writer = TableWriter(table.columns, as: .csv, to: self, terminalWidth: nil)
    try writer.rows(of: table)
    try writer.end()
  }
}
