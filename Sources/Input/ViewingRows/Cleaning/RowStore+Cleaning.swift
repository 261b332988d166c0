// The steps of cleaning that take the rows one by one.
extension RowStore {
  /// Whether some row is a live view, and none is another play.
  package var hasOnlyLiveViews: Bool {
    var hasLive = false
    var hasOthers = false
    forEach { row in
      hasLive = hasLive || row.isLiveView
      hasOthers = hasOthers || row.omission == nil
    }
    return hasLive && !hasOthers
  }

  /// A copy in which live views count as plays.
  package func includingLiveViews() throws -> RowStore { try changed { if $0.isLiveView { $0.omission = nil } } }

  /// A copy with the starts of the sessions in place of their ends.
  package func movedToStarts() throws -> RowStore { try changed { $0.time -= min(4 * 3_600, $0.watchedS) } }

  /// A copy whose times are later by what the offset of a zone exceeds `zoneS`.
  package func shifted(by zone: (Double) -> Double, less zoneS: Double) throws -> RowStore {
    try changed { $0.time += zone($0.time) - zoneS }
  }

  /// Divides the watch time of each row among plays that watch its mean, or else the usual share of their title.
  package func estimatingPlays(givenLengthS: Double?) throws -> RowStore {
    try changed { row in
      guard row.plays > 0 else { return }
      let seconds = row.plays
      let lengthS = row.length > 0 ? Double(row.length) : givenLengthS ?? TitleLengths.usualS
      row.plays = max((seconds / lengthS).rounded(.up), (seconds / lengthS / TitleLengths.assumedShare).rounded())
      if row.watch > 0 { row.plays = max(1, (seconds / Double(row.watch)).rounded()) }
      row.watch = Float(seconds / row.plays)
    }
  }

  /// Enters the rows that are no plays into the ledger, and returns whether any play is left.
  package func tallyOmissions(keepsLive: Bool, ledger: inout RowLedger) -> Bool {
    var hasPlays = false
    forEach { row in
      if keepsLive, row.isLiveView { return }
      if let reason = row.omission { ledger.add(reason, row) } else if row.plays > 0 { hasPlays = true }
    }
    return hasPlays
  }
}
