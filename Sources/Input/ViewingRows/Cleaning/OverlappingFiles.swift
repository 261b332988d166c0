import SimEngine
import TextFormats

/// Counts the rows once that several downloads of one export have in common.
///
/// Equal rows also occur by chance, in the files of different regions. A file therefore overlaps others only if many of its
/// rows from their period are equal to theirs.
package enum OverlappingFiles {
  package static func merged(_ rows: RowStore, hasCounts: Bool, ledger: inout RowLedger) throws -> RowStore {
    // A count may have grown between two downloads, so it is no part of the key.
    func key(_ row: ExportRow) -> UInt64? {
      guard hasCounts || row.identity == 0 else { return nil }
      let place = UInt64(row.title) << 32 | UInt64(row.site)
      let rest = hasCounts ? row.identity : UInt64(row.viewer) << 32 | UInt64(row.watch.bitPattern)
      return RowGroups.key(row.time.bitPattern, place, rest)
    }
    let shared = rowsInPeriodsOfOthers(rows, files: ledger.sources.count) { key($0) != nil }
    guard shared.contains(where: { $0 > 0 }) else { return rows }
    let groups = try RowGroups(rows, by: key)
    var equal = shared.map { _ in 0 }
    groups.forEach { group in
      let files = totals(of: group)
      for own in files where files.contains(where: { $0.file != own.file && $0.plays == own.plays }) {
        equal[own.file] += own.rows
      }
    }
    let overlaps = zip(equal, shared).map { $0 > 0 && $0 * (hasCounts ? 3 : 5) >= $1 }
    guard overlaps.contains(true) else { return rows }
    return try groups.rewritten { group in
      guard let kept = totals(of: group).filter({ overlaps[$0.file] }).max(by: { $0.plays < $1.plays }) else { return }
      group.removeAll { row in
        let isCopy = overlaps[Int(row.file)] && Int(row.file) != kept.file
        if isCopy { ledger.add(.overlap, row) }
        return isCopy
      }
    }
  }

  /// The rows and plays that each file has in a group, in the order of the files.
  private static func totals(of group: [ExportRow]) -> [(file: Int, rows: Int, plays: Double)] {
    var totals: [(file: Int, rows: Int, plays: Double)] = []
    for row in group.sortedOutOfLine(by: { $0.file < $1.file }) {
      if totals.last?.file != Int(row.file) { totals.append((Int(row.file), 0, 0)) }
      totals[totals.count - 1].rows += 1
      totals[totals.count - 1].plays += row.plays
    }
    return totals
  }

  /// By file: its rows that lie between the first and the last time of another file.
  private static func rowsInPeriodsOfOthers(_ rows: RowStore, files: Int, where counts: (ExportRow) -> Bool) -> [Int] {
    var firsts = [Double](repeating: .infinity, count: files)
    var lasts = [Double](repeating: -.infinity, count: files)
    rows.forEach { row in
      firsts[Int(row.file)] = min(firsts[Int(row.file)], row.time)
      lasts[Int(row.file)] = max(lasts[Int(row.file)], row.time)
    }
    firsts = firsts.filter(\.isFinite).sortedOutOfLine()
    lasts = lasts.filter(\.isFinite).sortedOutOfLine()
    var shared = [Int](repeating: 0, count: files)
    rows.forEach { row in
      guard counts(row) else { return }
      let open = firsts.partitioningIndex { $0 > row.time } - lasts.partitioningIndex { $0 >= row.time }
      if open > 1 { shared[Int(row.file)] += 1 }
    }
    return shared
  }
}
