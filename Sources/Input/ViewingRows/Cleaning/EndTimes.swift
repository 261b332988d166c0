/// Finds out whether the times of sessions are their ends.
package enum EndTimes {
  /// A viewer watches one title at a time, so the views of one viewer overlap under the wrong reading.
  package static func areShown(by rows: RowStore) -> Bool {
    let rate = UInt32(1 + rows.count / 200_000)
    var views: [ExportRow] = []
    rows.forEach { row in
      if row.viewer != 0, row.viewer.isMultiple(of: rate), row.watchedS > 0, views.count < 400_000 { views.append(row) }
    }
    views.sort { $0.viewer == $1.viewer ? ExportRow.precedes($0, $1) : $0.viewer < $1.viewer }
    var overlaps = (asStarts: 0, asEnds: 0)
    for (earlier, later) in zip(views, views.dropFirst()) where earlier.viewer == later.viewer {
      if earlier.watchedS > later.time - earlier.time + 60 { overlaps.asStarts += 1 }
      if later.watchedS > later.time - earlier.time + 60 { overlaps.asEnds += 1 }
    }
    return overlaps.asStarts >= 20 + 4 * overlaps.asEnds
  }
}
