/// Finds where views began if the export does not say.
enum StartPositions {
  /// Clips are watched again, not resumed.
  private static let shortestTitleS = 300.0
  private static let longestPauseS = 30 * 86_400.0

  /// The end position less the watch time; NaN if either is unknown.
  static func fromEnd(of row: ExportRow, lengthS: Double) -> Float {
    guard row.endPosition > 0, row.watch > 0 else { return .nan }
    let start = min(Float(lengthS), row.endPosition) - row.watch
    // The two are not measured at quite the same moment.
    return start > 5 ? start : 0
  }

  /// Lets a view without a position go on where the viewer last left the title, if it fits into the rest.
  static func fromEarlierViews(_ played: PlayedRows, lengths: TitleLengths, ledger: inout RowLedger) throws -> RowStore
  {
    let groups = try RowGroups(played.store) { row in
      row.viewer == 0 || row.omission != nil ? nil : RowGroups.key(UInt64(row.viewer), UInt64(row.title))
    }
    return try groups.rewritten { views in
      let title = Int(views[0].title)
      let lengthS = lengths.seconds[title]
      guard lengthS >= shortestTitleS else { return }
      var left = (time: -Double.infinity, position: 0.0)
      for (index, view) in views.enumerated() where view.watch > 0 && view.watch < lengths.stuckFromS[title] {
        var start = Double(view.position >= 0 ? view.position : fromEnd(of: view, lengthS: lengthS))
        if start.isNaN {
          let resumes =
            view.time - left.time <= longestPauseS && 30..<0.95 * lengthS ~= left.position
            && left.position + view.watchedS <= 1.02 * lengthS + 5
          start = resumes ? min(left.position, max(0, lengthS - view.watchedS)) : 0
          views[index].position = Float(start)
          if start > 0, played.period.contains(view.time) { ledger.add(.startFromEarlierView, view) }
        }
        left = (view.time, start + view.watchedS)
      }
    }
  }
}
