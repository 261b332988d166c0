package import TextFormats

/// Parses the rows of exports into a temporary file.
package struct RowCollector {
  /// What turns the values of a file into seconds and kbit/s.
  package typealias Factors = (watch: Double, position: Double, endPosition: Double, length: Double, bitrate: Double)

  package private(set) var parser: RowParser
  package var ledger = RowLedger()
  package private(set) var rowCount = 0
  private var rows = RowStore()

  package init(dateOrder: DateOrder?) { parser = RowParser(dateOrder: dateOrder) }

  /// Reads the rows of one file.
  ///
  /// - Parameters:
  ///   - site: replaces the file's own sites.
  ///   - values: gets the values of the rows that are plays.
  ///   - progress: is given the stored bytes that have been read.
  package mutating func read(
    _ table: any ExportRows, of input: TextInput, layout: RowLayout, file: UInt16, site: String?,
    values: inout ValueHistograms, progress: (Int64) throws -> Void
  ) throws {
    let hasPlainNumbers = table.marks.isPlain
    while let cells = try table.next() {
      let cells = ExportCells(cells: cells, rows: table, hasPlainNumbers: hasPlainNumbers, source: input.source)
      var row = try parser.row(cells, layout, site: site)
      row.file = file
      row.line = UInt32(clamping: table.line)
      rowCount += 1
      if rowCount.isMultiple(of: 16_384) { try progress(input.stream.readBytes) }
      if row.time.isNaN {
        ledger.add(row.omission ?? .noTime, row)
        continue
      }
      if row.hasRoundedID { ledger.add(.roundedID, row) }
      if parser.roundedTitles[Int(row.title)] { ledger.add(.roundedTitle, row) }
      if row.omission == nil { values.add(row) }
      try rows.append(row)
    }
  }

  /// Hands over the rows, converted by the factors of their files.
  package mutating func takeRows(factors: [Factors], isMonthFirst: Bool, sumsWatchTime: Bool) throws -> RowStore {
    defer { rows = RowStore() }
    return try rows.changed { row in
      let factor = factors[Int(row.file)]
      if isMonthFirst { row.time += Double(row.daysIfMonthFirst) * 86_400 }
      if sumsWatchTime { row.plays = (row.plays * factor.watch).rounded() }
      if !sumsWatchTime { row.watch = Float(Double(row.watch) * factor.watch) }
      row.position = Float(Double(row.position) * factor.position)
      row.endPosition = Float(Double(row.endPosition) * factor.endPosition)
      row.length = Float(Double(row.length) * factor.length)
      row.bitrate = Float(Double(row.bitrate) * factor.bitrate)
    }
  }
}
