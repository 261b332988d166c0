package import TextFormats

/// A title of a table (`catalog.titles`), in place of a drawn one.
package struct ListedTitle: Sendable, Equatable {
  /// Its name in other tables.
  package var name: String
  /// Its length, in seconds.
  package var lengthS: Double
  /// Length of its segments, in seconds; `nil` for that of the ladder.
  package var segmentS: Double?
  /// How often it is chosen, relative to the others.
  package var weight: Double
  /// Its bit rates relative to the ladder's.
  package var rate = 1.0
  /// Its own manifest, relative to the table, and the cell that names it.
  package var manifest = ""
  package var manifestPlace: InputPlace?
  /// The number of its own encode, once the manifests have been read.
  package var encode: Int?
  /// Its video renditions and then its audio languages, as a log shows them; empty without a log.
  package var files: [ListedFile?] = []

  /// Most titles of a catalog.
  static let limit = 2_000_000

  /// Reads `name,length_s,weight` and, where they are there, `segment_s`, `rate`, `manifest` and `paths`; `kind` is for people.
  ///
  /// The titles come out as a catalog wants them: the most popular first. A length that is left to the manifest is 0.
  ///
  /// - Throws: `InputError` with line and column.
  package static func table(_ bytes: [UInt8], source: String) throws -> [ListedTitle] {
    let required = ["name", "length_s", "weight"]
    let optional = ["segment_s", "rate", "manifest", "kind", "paths"]
    let reader = try TableReader(TextInput(bytes: bytes, source: source), columns: required + optional)
    let (columns, more) = try reader.header.find(required, optional: optional)
    var titles: [ListedTitle] = []
    var names: Set<String> = []
    while let row = try reader.next() {
      guard titles.count < limit else {
        throw InputError(row.place(columns[0]), "more than \(limit) titles, which is the limit")
      }
      let manifest = more[2].map { row[$0] } ?? ""
      let isMeasured = !manifest.isEmpty && row[columns[1]].isEmpty
      var title = ListedTitle(
        name: row[columns[0]], lengthS: isMeasured ? 0 : try row.double(columns[1], in: 0.1...1e6),
        weight: try row.double(columns[2], in: 0...1e15))
      guard names.insert(title.name).inserted else {
        throw InputError(row.place(columns[0]), "the title '\(title.name)' appears twice")
      }
      if let column = more[0], !row[column].isEmpty { title.segmentS = try row.double(column, in: 0.1...60) }
      if let column = more[1], !row[column].isEmpty { title.rate = try row.double(column, in: 0.001...1000) }
      if let column = more[4], !row[column].isEmpty { title.files = ListedFile.list(row[column]) }
      title.manifest = manifest
      if !manifest.isEmpty { title.manifestPlace = more[2].map { row.place($0) } }
      titles.append(title)
    }
    guard titles.contains(where: { $0.weight > 0 }) else {
      throw InputError(InputPlace(source: source), "the table has no title with a weight above 0")
    }
    let order = titles.indices.sorted { (titles[$1].weight, $0) < (titles[$0].weight, $1) }
    return order.map { titles[$0] }
  }
}

extension ListedTitle {
  /// A packaged title, whose length is left to its encode.
  package init(name: String, weight: Double, encode: Int) {
    self.init(name: name, lengthS: 0, weight: weight)
    self.encode = encode
  }
}
