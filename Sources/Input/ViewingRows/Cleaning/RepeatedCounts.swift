import TextFormats

/// Counts the rows of daily plays once that a file has twice, as when overlapping downloads were joined.
///
/// A table that lacks one of its dimensions also has several rows for a title and a date, but their counts mostly differ.
/// Rows are therefore copies only if their counts are equal far more often than those of consecutive dates.
package enum RepeatedCounts {
  package static func merged(_ rows: RowStore, ledger: inout RowLedger) throws -> RowStore {
    let groups = try RowGroups(rows) { row in series(of: row).map { RowGroups.key($0, row.time.bitPattern) } }
    var pairs = 0
    var equal = 0
    var firstEqual: ExportRow?
    var timesWithDifferences: Set<Double> = []
    groups.forEach { group in
      for (earlier, later) in zip(group, group.dropFirst()) {
        pairs += 1
        guard areEqual(earlier, later) else {
          timesWithDifferences.insert(later.time)
          continue
        }
        equal += 1
        if later.plays > 1, (later.file, later.line) < (firstEqual?.file ?? .max, firstEqual?.line ?? .max) {
          firstEqual = later
        }
      }
    }
    guard equal > 0 else { return rows }
    let (chance, times) = try chanceOfEqualCounts(rows)
    let excess = Double(equal) - chance * Double(pairs)
    let isSignificant = excess >= 3 * (Double(pairs) * chance * (1 - chance)).squareRoot()
    let share = excess / (Double(pairs) * (1 - chance))
    // The counts of a download's last days may still grow. Differences on most days come from a missing dimension.
    if isSignificant, share >= 0.8 || share >= 0.3 && timesWithDifferences.count <= max(1, times / 2) {
      return try groups.rewritten { group in
        guard let kept = group.indices.max(by: { group[$0].plays < group[$1].plays }) else { return }
        for index in group.indices where index != kept { ledger.add(.repeatedCount, group[index]) }
        group = [group[kept]]
      }
    }
    if let row = firstEqual, isSignificant && share >= 0.15 || equal * 10 >= pairs * 9 {
      InputWarnings.post(
        InputPlace(source: ledger.sources[Int(row.file)], line: Int(row.line)),
        "equal rows for one title and time are added up, but \(equal) of them may be repeats",
        suggestion: "give overlapping downloads as separate files, or export the column that identifies each row")
    }
    return rows
  }

  /// A hash of everything that names a row, except for its time.
  private static func series(of row: ExportRow) -> UInt64? {
    guard row.plays > 0 else { return nil }
    let labels = RowGroups.key(row.identity, UInt64(row.otherIDs[0]), UInt64(row.viewer))
    return RowGroups.key(labels, UInt64(row.title) << 32 | UInt64(row.site), UInt64(row.file))
  }

  private static func areEqual(_ left: ExportRow, _ right: ExportRow) -> Bool {
    left.plays == right.plays && left.watchedS == right.watchedS
  }

  /// The probability that a series has the same count at two consecutive times, and the number of different times.
  private static func chanceOfEqualCounts(_ rows: RowStore) throws -> (chance: Double, times: Int) {
    // Laplace's rule of succession keeps it away from 0 and 1.
    var equal = 1.0
    var pairs = 2.0
    var times: Set<Double> = []
    try RowGroups(rows, by: series).forEach { group in
      for row in group { times.insert(row.time) }
      let runs = group.indices.filter { $0 == 0 || group[$0 - 1].time < group[$0].time }
      for (earlier, later) in zip(runs, runs.dropFirst()) {
        pairs += 1
        if areEqual(group[earlier], group[later]) { equal += 1 }
      }
    }
    return (equal / pairs, times.count)
  }
}
