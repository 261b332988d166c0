import SimEngine

/// Finds out whether the rows are samples of views, such as a row for each minute, although no column is known as their id.
///
/// Between two samples of a view, playback advances about as much as the clock. Separate views seldom line up like that.
package enum ViewSamples {
  /// What ties the samples of a view together.
  package enum Key: Equatable {
    /// An index into `ExportRow.otherIDs`.
    case otherID(Int)
    case viewer

    fileprivate func hash(of row: ExportRow) -> UInt64? {
      let id =
        switch self {
        case .otherID(let index): row.otherIDs[index]
        case .viewer: row.viewer
        }
      return id == 0 || row.omission == .otherEvent ? nil : RowGroups.key(UInt64(id), UInt64(row.title))
    }
  }

  /// The longest interval between two samples that have no id of their own, or that show no progress.
  private static let longestIntervalS = 300.0

  /// The rows with the identity of their view, by the first key that shows samples; `nil` if none does.
  package static func identified(_ rows: RowStore, by keys: [Key]) throws -> (rows: RowStore, key: Key)? {
    guard let key = try keys.first(where: { try showsSamples(rows, by: $0) }) else { return nil }
    return (try rows.changed { $0.identity = key.hash(of: $0) ?? $0.identity }, key)
  }

  private static func showsSamples(_ rows: RowStore, by key: Key) throws -> Bool {
    var pairs = 0
    var continued = 0
    // Some 200,000 rows decide as well as all of them.
    let rate = 1 + rows.count / 200_000
    let groups = try RowGroups(rows) { row in
      key.hash(of: row).flatMap { Int($0 >> 16 & 0xFFFF) % rate == 0 ? $0 : nil }
    }
    groups.forEach { group in
      var lastGap = Double.nan
      for (earlier, later) in zip(group, group.dropFirst()) where later.time > earlier.time && later.watch != 0 {
        let gap = later.time - earlier.time
        defer { lastGap = gap }
        guard gap <= max(earlier.watchedS, later.watchedS) + longestIntervalS else { continue }
        pairs += 1
        // A viewer may also play a clip again as soon as it ends.
        if key == .viewer, gap > longestIntervalS || later.watch >= 0.9 * later.length { continue }
        let advances = [
          later.watch, earlier.watch, later.watch - earlier.watch, later.position - earlier.position,
          later.endPosition - earlier.endPosition,
        ]
        let steps = key != .viewer && advances.allSatisfy(\.isNaN) ? [lastGap] : advances.map(Double.init)
        if steps.contains(where: { 0.8...1.25 ~= gap / $0 }) { continued += 1 }
      }
    }
    return continued >= max(10, rows.count / rate / 10) && continued * 10 >= pairs * 6
  }
}
