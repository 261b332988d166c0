package import TextFormats

extension TableWriter {
  /// A writer that wraps an aligned table to the terminal that shows it.
  package init(_ columns: [Table.Column], as format: TableFormat, to output: any ByteOutput) {
    let terminalWidth = format == .table && output is StandardOutput ? Screen.terminalWidth() : nil
    self.init(columns, as: format, to: output, terminalWidth: terminalWidth)
  }
}

extension OutputDirectory {
  /// Writes a whole table of the folder as CSV.
  package func write(_ table: Table, to name: String) throws(FileError) {
    let file = try file(name)
    try file.write(table)
    try file.commit()
  }
}
