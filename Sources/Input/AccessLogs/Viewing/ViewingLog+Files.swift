package import TextFormats

// What is done once for each file, and the names of the sites.
extension ViewingLog {
  /// Reads a log.
  ///
  /// - Parameter site: Name of the site that wrote it; nil where the lines name it, or else its path.
  /// - Throws: as `AccessLogReader.read`; `InputError` for a log that was read already, perhaps packed.
  package mutating func read(_ path: String, site name: String?) throws {
    try read(TextInput(path: path), site: name)
  }

  /// Reads a log that is already open.
  package mutating func read(_ input: TextInput, site name: String?) throws {
    let (first, name) = (requests.count, name.map(SiteNames.usable))
    let number = name.map { name in sites.firstIndex(of: name) ?? sites.count }
    guard let reading = try reader.begin(input) else { return }
    let tally = try collect(reading, finder: FormatSearch(reading), site: number)
    try reader.end(reading, tally)
    guard requests.count > first else { return }
    if let name, number == sites.count { sites.append(name) }
    if let format = reader.format?.name, !formats.contains(format) { formats.append(format) }
    putInOrder(from: first, input.source)
    if number == nil {
      nameSites(from: first, input.source) { SiteNames.usable(SiteNames.place(ofServer: $0)) }
    }
    try beginnings.end(input.source)
  }

  /// Everything that was read, in order.
  ///
  /// - Parameters:
  ///   - patterns: Patterns of the addresses; empty to learn them.
  ///   - hasPublicPaths: Whether titles, renditions and paths keep the parts that look random.
  package mutating func finish(patterns: [AddressPattern] = [], hasPublicPaths: Bool = false) -> Content {
    let siteNames = SiteNames.names(of: unnamed.map(\.path)).map(SiteNames.usable)
    return finish(siteNames: siteNames, patterns: patterns, hasPublicPaths: hasPublicPaths)
  }
}
