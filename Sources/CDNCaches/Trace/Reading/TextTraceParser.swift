internal import AccessLogs
package import TextFormats

/// Turns the rows of a text trace into requests.
package struct TextTraceParser {
  /// The title, rendition and position of each object.
  package struct Videos {
    package fileprivate(set) var byKey: [UInt64: VideoSegment] = [:]
    fileprivate var (titles, renditions) = (NameNumbers(), NameNumbers())

    package init() {}
  }

  package let table: TableReader
  package let layout: TraceLayout

  package init(_ table: TableReader, layout: TraceLayout) {
    self.table = table
    self.layout = layout
  }

  /// Reads rows until the trace ends or the builder is full.
  ///
  /// - Parameter videos: is filled if the layout has such columns.
  package func read(into builder: inout TraceBuilder, videos: inout Videos, progress: (_ taken: Int) -> Void)
    throws
  {
    let (timeColumn, idColumn, sizeColumn) = (layout.columns.time ?? 0, layout.columns.id, layout.columns.size ?? 0)
    let videoColumns = layout.videoColumns
    let lastColumn = max(timeColumn, idColumn, sizeColumn, videoColumns.max() ?? 0)
    guard idColumn >= 1, min(timeColumn, sizeColumn) >= 0 else {
      throw InputError(InputPlace(source: table.source), "columns are counted from 1")
    }
    let unitsPerSecond = layout.unitsPerSecond
    let (hasRanges, isInBytes) = (layout.ranges != nil, layout.sizeUnits[sizeColumn - 1] == nil)
    var (rows, firstTime) = (0, 0.0)
    while !builder.isFull, let cells = try table.nextCells() {
      if cells.count < lastColumn {
        throw InputError(
          InputPlace(source: table.source, line: table.line), "column \(cells.count + 1) is missing",
          suggestion: "the columns are time=1,id=2,size=3 unless the header or --columns says otherwise")
      }
      var (time, size) = (0.0, Int64(1))
      if timeColumn > 0 {
        let cell = cells[timeColumn - 1]
        time = try DecimalDigits.unsigned(cell).map { Double($0) / unitsPerSecond } ?? seconds(cell, timeColumn - 1)
      }
      // Any text names an object: numbers stand for themselves, the rest for its hash.
      let id = cells[idColumn - 1]
      if id.isEmpty { throw InputError(table.place(of: id), "the object id is empty") }
      if sizeColumn > 0 {
        let cell = cells[sizeColumn - 1]
        size =
          try DecimalDigits.unsigned(cell).flatMap { isInBytes ? Int64(exactly: $0) : nil }
          ?? bytes(cell, sizeColumn - 1)
      }
      if hasRanges, let ranges = layout.ranges {
        // Meta's CDN traces write -1 where the size is not known.
        if size == -1 {
          builder.unknownSizes += 1
          continue
        }
        let header = ranges.header.flatMap { $0 <= cells.count ? cells[$0 - 1] : nil }
        let part = try ranges.part(size: max(0, size), header: header) {
          $0 <= cells.count ? try rangeNumber(cells[$0 - 1], $0 - 1) : nil
        }
        if let part, size > 0, part.size > 0 {
          builder.parts.append(RequestedPart(request: builder.taken, offset: part.offset, bytes: part.bytes))
          size = part.size
        }
      }
      let key = DecimalDigits.unsigned(id) ?? NameTable.hash(id)
      if let title = videoColumns.first, !cells[title - 1].isEmpty, videos.byKey[key] == nil {
        let (rendition, segment) = (videoColumns[1], videoColumns[2])
        videos.byKey[key] = VideoSegment(
          title: videos.titles.number(Self.hash(ofName: cells[title - 1])),
          rendition: rendition > 0 ? videos.renditions.number(Self.hash(ofName: cells[rendition - 1])) : -1,
          segment: segment > 0 ? try position(cells[segment - 1], segment - 1) : -1)
      }
      if let problem = builder.append(time: time, key: key, bytes: size) {
        let untimed = "--columns id=\(idColumn)" + (sizeColumn > 0 ? ",size=\(sizeColumn)" : "")
        throw InputError(
          InputPlace(source: table.source, line: table.line), problem,
          suggestion: time < builder.lastTime
            ? "sort the rows\(rows == 0 ? " of all files together" : ""), or replay them as they stand with \(untimed)"
            : nil)
      }
      if rows == 0 { firstTime = time }
      rows += 1
      if rows & 0xFFFF == 0 { progress(builder.taken) }
    }
    let years = (builder.lastTime - firstTime) / 31_557_600
    if years > 2 {
      InputWarnings.post(
        InputPlace(source: table.source),
        "the trace would last \(NumberText.shortest(years.rounded())) years, so column \(timeColumn) is probably not in seconds",
        suggestion: "give its unit with time_ms, time_us or time_ns in --columns")
    }
  }

  /// A time that is no whole number: a decimal in any spelling, or a date.
  @inline(never)
  private func seconds(_ cell: UnsafeRawBufferPointer, _ column: Int) throws(InputError) -> Double {
    let text = String(decoding: cell, as: UTF8.self)
    if table.layout.marks.isPlain, let value = Double(text), value.isFinite { return value / layout.unitsPerSecond }
    switch DateText.read(cell, order: layout.dateOrder) {
    case .time(let microseconds): return Double(microseconds) / 1e6
    case .ambiguous: throw DateText.ambiguity(text, at: table.place(of: cell))
    case .invalid: break
    }
    guard case .plain(let plain) = table.layout.marks.read(text, column: column) else {
      throw DecimalMarks.ambiguity(text, at: table.place(of: cell))
    }
    if let seconds = StatedUnit.seconds.amount(in: plain) { return seconds }
    guard let value = Double(plain), value.isFinite else { throw wrong("time", cell, expected: "seconds or a date") }
    return value / layout.unitsPerSecond
  }

  /// A size that is more than digits.
  @inline(never)
  private func bytes(_ cell: UnsafeRawBufferPointer, _ column: Int, called name: String = "size") throws(InputError)
    -> Int64
  {
    let (text, unit) = (String(decoding: cell, as: UTF8.self), layout.sizeUnits[column])
    let isWhole =
      unit == nil
      && (text.last?.isLetter == false || StatedUnit(String(text.drop { !$0.isLetter }), of: .byteSize) == .bytes)
    guard case .plain(let plain) = table.layout.marks.read(text, column: column, isWhole: isWhole) else {
      throw DecimalMarks.ambiguity(text, at: table.place(of: cell))
    }
    // -1 stands for an unknown size in any unit.
    var amount = Double(plain)
    if let unit, let number = amount, number > 0 { amount = (number * unit.size).rounded() }
    guard let value = (amount ?? StatedUnit.bytes.amount(in: plain)?.rounded()).flatMap({ Int64(exactly: $0) }) else {
      throw wrong(name, cell, expected: "whole numbers of bytes, or sizes like 1.5 MB")
    }
    return value
  }

  /// A cell of `RangeColumns`; `nil` if it has no digits, or is negative.
  private func rangeNumber(_ cell: UnsafeRawBufferPointer, _ column: Int) throws(InputError) -> Int64? {
    guard cell.first != UInt8(ascii: "-"), cell.contains(where: { (0x30...0x39).contains($0) }) else { return nil }
    if layout.sizeUnits[column] == nil, let number = DecimalDigits.unsigned(cell) {
      return min(Int64(clamping: number), ObjectWord.largestBytes)
    }
    let number = try bytes(cell, column, called: table.header.names[column].shortened(to: 30))
    return number < 0 ? nil : min(number, ObjectWord.largestBytes)
  }

  /// The hash of a title or rendition, in which a no-break space counts as a space.
  private static func hash(ofName cell: UnsafeRawBufferPointer) -> UInt64 {
    guard cell.contains(0xA0) else { return NameTable.hash(cell) }
    let words = Array(cell).replacing([0xC2, 0xA0], with: [0x20]).split(separator: 0x20)
    return Array(words.joined(separator: [0x20])).withUnsafeBytes { NameTable.hash($0) }
  }

  /// The number of a segment; -1 for a cell without digits, such as `init`.
  private func position(_ cell: UnsafeRawBufferPointer, _ column: Int) throws(InputError) -> Int32 {
    guard cell.contains(where: { (0x30...0x39).contains($0) }) else { return -1 }
    let text = String(decoding: cell, as: UTF8.self)
    guard case .plain(let plain) = table.layout.marks.read(text, column: column, isWhole: true),
      let value = Double(plain).flatMap({ Int32(exactly: $0) }), value >= -1
    else {
      throw InputError(
        table.place(of: cell), "segment '\(text.shortened(to: 40))' is not the number of a segment",
        suggestion: "rename the column if it holds something else")
    }
    return value
  }

  private func wrong(_ name: String, _ cell: UnsafeRawBufferPointer, expected: String) -> InputError {
    let written = String(decoding: cell.prefix(2_048), as: UTF8.self)
    // The wrong column may be that of the URL.
    let text = (written.contains("/") ? SecretParts.masked(written) : written).shortened(to: 40)
    return InputError(
      table.place(of: cell), "\(name) '\(text)' is not a number in range",
      suggestion: "expected \(expected); --columns says where time, id and size are, --log-format reads an access log")
  }
}
