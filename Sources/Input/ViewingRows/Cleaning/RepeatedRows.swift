/// Counts equal sessions without an id once, as when overlapping downloads were joined into one file.
///
/// Two viewers may start a title in the same second, but they then mostly watch it for different times. Equal rows are
/// therefore copies only if they far outnumber such pairs.
package enum RepeatedRows {
  package static func merged(_ rows: RowStore, ledger: inout RowLedger) throws -> RowStore {
    let groups = try RowGroups(rows) { row in
      guard row.watch > 0 else { return nil }
      return RowGroups.key(row.time.bitPattern, UInt64(row.title), UInt64(row.site))
    }
    var different = 0
    var equal = 0
    // Many viewers of one title have the same time if they watch to its end.
    var equalTimes: Set<UInt64> = []
    groups.forEach { group in
      for (earlier, later) in zip(group, group.dropFirst()) {
        if earlier.watch == later.watch { equal += 1 } else { different += 1 }
        guard earlier.watch == later.watch, equalTimes.count < 100_000 else { continue }
        equalTimes.insert(UInt64(later.title) << 32 | UInt64(later.watch.bitPattern))
      }
    }
    guard equal >= 10 + 9 * different, equalTimes.count * 4 >= min(100_000, equal) else { return rows }
    return try groups.rewritten { group in
      var kept: [ExportRow] = []
      for row in group {
        if kept.last?.watch == row.watch { ledger.add(.repeated, row) } else { kept.append(row) }
      }
      group = kept
    }
  }
}
