/// The titles and the bit rate ladder of an export.
///
/// All sums are of whole numbers, so that the order of the rows cannot change them.
package struct ExportCatalog {
  package struct Title {
    package let name: String
    package fileprivate(set) var plays = 0.0
    package fileprivate(set) var lengthS = 0.0
    /// The furthest position that was watched, and the watch time of the plays that have one.
    fileprivate var reachS = 0.0
    fileprivate var watched = (seconds: 0.0, plays: 0.0)
  }

  /// In the order of their numbers in the reader; some may have no plays in the period.
  package private(set) var titles: [Title]
  package let ladder: ExportLadder
  /// The titles whose length is estimated from watch times, and those whose length is assumed.
  package private(set) var estimatedLengths = 0
  package private(set) var assumedLengths = 0
  package private(set) var assumedLengthS = 2_520.0

  /// The mean share of its title that a session is assumed to watch.
  static let assumedShare = 0.49
  private static let longestS = 86_400.0

  package init(_ reader: ExportReader, period: ExportPeriod) throws {
    var titles = reader.titles.names.map { Title(name: $0) }
    try reader.forEach { time, row in
      guard period.contains(time) else { return }
      let number = Int(row.title)
      titles[number].plays += Double(row.plays)
      if row.length > 0 { titles[number].lengthS = max(titles[number].lengthS, Double(row.length)) }
      if row.watch > 0 {
        titles[number].reachS = max(titles[number].reachS, Double(row.watch + (row.position > 0 ? row.position : 0)))
        titles[number].watched.seconds += row.weight
        titles[number].watched.plays += Double(row.plays)
      }
    }
    self.titles = titles
    ladder = try ExportLadder(reader, period: period)
    completeLengths(given: reader.options.lengthS, hasSessions: !reader.has(.plays))
  }

  private mutating func completeLengths(given: Double?, hasSessions: Bool) {
    let known = titles.map(\.lengthS).filter { $0 > 0 }.sorted()
    assumedLengthS = given ?? (known.isEmpty ? assumedLengthS : known[known.count / 2])
    // Titles with many sessions were watched to their end, and show which share of a title a session watches.
    let shares = titles.filter { hasSessions && $0.watched.plays >= 20 }
      .map { $0.watched.seconds / $0.watched.plays / $0.reachS }.sorted()
    let share = shares.isEmpty ? Self.assumedShare : shares[shares.count / 2]
    for (number, title) in titles.enumerated() where title.plays > 0 {
      var length = title.lengthS
      if length == 0, given == nil, title.watched.plays > 0 {
        let isSeenWhole = hasSessions && title.watched.plays >= 20
        length = max(title.reachS, isSeenWhole ? 0 : title.watched.seconds / title.watched.plays / share).rounded(.up)
        estimatedLengths += 1
      } else if length == 0 {
        length = assumedLengthS
        assumedLengths += 1
      }
      titles[number].lengthS = min(Self.longestS, max(1, (length * 10).rounded() / 10))
    }
  }
}
