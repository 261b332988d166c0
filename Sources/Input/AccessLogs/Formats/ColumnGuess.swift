internal import TextFormats

/// Finds the fields of lines that nobody described: separated by blanks, in quotes or brackets where they hold blanks,
/// and perhaps named like `rt=0.1`.
enum ColumnGuess {
  /// A pattern of the fields that most lines have, without roles.
  static func pattern(of lines: [[UInt8]]) -> LineFormat? {
    let all = stride(from: 0, to: lines.count, by: max(1, lines.count / 100)).map { LineCell.all(in: lines[$0]) }
    var counts: [Int: Int] = [:]
    for cells in all { counts[cells.count, default: 0] += 1 }
    let width = counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? 0
    let rows = all.filter { $0.count == width }
    guard width >= 3 else { return nil }
    // A name or a quote belongs to the format where nearly all lines have it.
    let shapes = (0..<width).map { column -> (opening: [UInt8], closing: [UInt8]) in
      let cell = rows[rows.count / 2][column]
      let isUsual = rows.count { $0[column].opening == cell.opening } * 10 >= rows.count * 8
      return isUsual ? (Array(cell.opening), cell.closing) : ([], [])
    }
    let sources = (0..<width).map { column in
      let name = shapes[column].opening.prefix { $0 != UInt8(ascii: "=") && $0 != 0x22 && $0 != 0x5B }
      return FieldSource(
        .ignored, name: String(decoding: name, as: UTF8.self),
        end: shapes[column].closing + (column + 1 < width ? [0x20] + shapes[column + 1].opening : []),
        column: column + 1)
    }
    var format = LineFormat(
      name: "columns", syntax: .pattern(start: shapes[0].opening), sources: sources, stampsEnd: true)
    format.isStampGuessed = true
    format.isPadded = lines.contains { $0.has("  ") }
    joinDates(&format, lines)
    return format
  }

  /// Makes one field of `2026-12-11 20:05:01 +0100` and of `11/Dec/2026:20:05:01 +0100`.
  private static func joinDates(_ format: inout LineFormat, _ lines: [[UInt8]]) {
    let rows = format.rows(in: lines.prefix(5))
    for first in format.sources.indices {
      let last = (first + 1..<min(first + 5, format.sources.count)).last { last in
        format.sources[first..<last].allSatisfy { $0.end == [0x20] }
          && rows.allSatisfy { row in
            row[first...last].allSatisfy { !$0.isEmpty }
              && row[first...last].joined(separator: " ").withBytes { DateText.read($0) != .invalid }
              && !(row[first..<last].joined().contains("+"))
          }
      }
      guard let last, !rows.isEmpty else { continue }
      for index in (first + 1)...last { format.sources[index].role = .continuation }
      return
    }
  }
}
