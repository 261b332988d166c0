/// Merges the rows that have the same view id and title.
///
/// Rows with the same start are versions of one view, and the longest is the last. Rows with different times are either
/// snapshots, whose watch time only grows, or parts, whose watch times add up; all views together decide which.
package enum RepeatedViews {
  /// An id that returns after a longer pause belongs to a visit or to another file's numbering, and starts a new view.
  private static let longestPauseS = 1_800.0

  package static func merged(_ rows: RowStore, ledger: inout RowLedger) throws -> RowStore {
    let groups = try RowGroups(rows) {
      $0.identity == 0 || $0.omission == .otherEvent ? nil : RowGroups.key($0.identity, UInt64($0.title))
    }
    let areParts = areParts(groups)
    return try groups.rewritten { group in
      guard group.count > 1 else { return }
      var views: [ExportRow] = []
      var last = group[0]
      for (index, row) in group.enumerated() {
        if index + 1 < group.count, group[index + 1].time == row.time {
          ledger.add(.repeated, row)
          continue
        }
        defer { last = row }
        guard let view = views.last, continues(last, with: row) else {
          views.append(row)
          continue
        }
        ledger.add(.repeated, row)
        views[views.count - 1] = joined(view, row, areParts: areParts)
      }
      group = views
    }
  }

  private static func continues(_ earlier: ExportRow, with later: ExportRow) -> Bool {
    later.time - earlier.time <= max(earlier.watchedS, later.watchedS) + longestPauseS
  }

  private static func joined(_ view: ExportRow, _ later: ExportRow, areParts: Bool) -> ExportRow {
    var joined = later.watchedS >= view.watchedS ? later : view
    if areParts, view.watchedS + later.watchedS > 0 { joined.watch = Float(view.watchedS + later.watchedS) }
    if areParts, view.bitrate > 0, later.bitrate > 0, joined.watchedS > 0 {
      let kbit = Double(view.bitrate) * view.watchedS + Double(later.bitrate) * later.watchedS
      joined.bitrate = Float(kbit / joined.watchedS)
    }
    joined.time = view.time
    joined.position = view.position
    if later.endPosition > 0 { joined.endPosition = later.endPosition }
    return joined
  }

  /// Whether watch times often fall within a view, or stay equal to the time between its rows.
  private static func areParts(_ groups: RowGroups) -> Bool {
    var steps = 0
    var parts = 0
    groups.forEach { group in
      for (earlier, later) in zip(group, group.dropFirst())
      where later.time > earlier.time && later.watchedS > 0 && continues(earlier, with: later) {
        steps += 1
        let isInterval = 0.8...1.25 ~= (later.time - earlier.time) / later.watchedS
        if later.watchedS < earlier.watchedS || later.watchedS == earlier.watchedS && isInterval { parts += 1 }
      }
    }
    return parts * 10 > steps
  }
}
