import TextFormats
import ViewingData

/// Segments of a file that a cache was found to hold, or not to hold, when somebody first asked for them
/// (`cdn.edge.content`).
///
/// The first answers of a log tell what the cache held when the log began.
package struct ListedContent: Sendable, Equatable {
  /// Number of the site.
  package var site: Int
  /// Number of the title.
  package var title: Int
  /// Number of the rendition, lowest first.
  package var rung: Int
  /// Where in the title the segments begin, in seconds.
  package var fromS: Double
  /// Where they end.
  package var toS: Double
  /// When they were first asked for, in seconds after the start.
  package var askedS: Double
  /// The disk of the cache that was asked, in bytes.
  package var diskBytes: Int64
  /// Whether it had them.
  package var isHeld: Bool
  /// Whether the segments are audio; `rung` is then the number of the language.
  package var isAudio = false

  /// Reads `site,title,rung,from_s,to_s,asked_s,disk,held`, and `audio` where it is there.
  ///
  /// - Throws: `InputError` with line and column.
  package static func table(
    _ bytes: [UInt8], source: String, sites: [String], titles: [String]
  ) throws -> [ListedContent] {
    let names = ["site", "title", "rung", "from_s", "to_s", "asked_s", "disk", "held"]
    var hints = TableLayout.Hints(columns: names)
    hints.units.append(("disk", .bytes))
    let reader = try TableReader(TextInput(bytes: bytes, source: source), hints)
    let (columns, more) = try reader.header.find(names, optional: ["audio"])
    let siteNumbers = Dictionary(uniqueKeysWithValues: zip(sites, sites.indices))
    let titleNumbers = Dictionary(uniqueKeysWithValues: zip(titles, titles.indices))
    var rows: [ListedContent] = []
    while let row = try reader.next() {
      guard let site = siteNumbers[row[columns[0]]] else {
        throw SessionTable.unknown("site", row, columns[0], among: sites)
      }
      guard let title = titleNumbers[row[columns[1]]] else {
        throw SessionTable.unknown("title", row, columns[1], among: titles)
      }
      let disk: Int64
      let size = try row.quantity(columns[6])
      let stated =
        row.stated(columns[6], in: .bytes)
        ?? reader.layout.conversions[columns[6]].flatMap { _ in try? row.double(columns[6]) }
      do throws(QuantityError) { disk = try Quantity.bytes(stated.map { "\($0)B" } ?? size) } catch {
        throw InputError([error.diagnostic(at: row.place(columns[6]))])
      }
      let from = try row.double(columns[3], in: 0...1e6)
      rows.append(
        ListedContent(
          site: site, title: title, rung: Int(try row.double(columns[2], in: 0...100)), fromS: from,
          toS: try row.double(columns[4], in: from...1e6), askedS: try row.double(columns[5], in: 0...1e9),
          diskBytes: disk, isHeld: try row.double(columns[7], in: 0...1) > 0))
      if let column = more[0] { rows[rows.count - 1].isAudio = try row.double(column, in: 0...1) > 0 }
    }
    return rows
  }
}
