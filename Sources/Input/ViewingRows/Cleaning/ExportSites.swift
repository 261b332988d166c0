import TextFormats

/// The sites of an export, of which small countries may share one.
package struct ExportSites {
  /// Some may have no plays.
  package private(set) var names: [String]
  /// For each site that was read, the one that gets its plays.
  private(set) var numbers: [Int32]
  /// How many countries share the site `other`.
  package private(set) var merged = 0

  package static let otherName = "other"

  init(names: [String]) {
    self.names = names
    numbers = names.indices.map { Int32($0) }
  }

  /// Of more than 12 countries, keeps the 8 largest, and up to 24 that have a hundredth of the plays.
  mutating func mergeSmall(plays: [Double], keeping kept: [String]) {
    let total = plays.reduce(0, +)
    let ranked = names.indices.filter { plays[$0] > 0 }.sortedOutOfLine {
      (plays[$1], names[$0]) < (plays[$0], names[$1])
    }
    let small = ranked.enumerated().filter { rank, site in
      rank >= 8 && (rank >= 24 || plays[site] < 0.01 * total) && !kept.contains(names[site])
    }
    guard ranked.count > 12, small.count > 1 else { return }
    let other = names.firstIndex { $0.lowercased() == Self.otherName } ?? names.count
    if other == names.count { names.append(Self.otherName) }
    for (_, site) in small { numbers[site] = Int32(other) }
    merged = small.count
  }
}
