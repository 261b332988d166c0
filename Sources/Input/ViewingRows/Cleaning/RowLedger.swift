package import TextFormats

/// The rows that were dropped or changed, by reason.
package struct RowLedger {
  /// In the order in which they are listed.
  package enum Reason: UInt8, CaseIterable, BitwiseCopyable {
    case repeated, overlap, repeatedCount, total, firstTotal, otherEvent, neverPlayed, otherMedia, live, noTitle,
      noTime, noCount, strayDate,
      outsidePeriod
    case impossibleWatch, stuckWatch, longerThanTitle, wrongLength, startFromEnd, startFromEarlierView
    case roundedID, roundedTitle

    package var dropsRow: Bool { rawValue <= Self.outsidePeriod.rawValue }
  }

  package struct Entry {
    package fileprivate(set) var rows = 0
    package fileprivate(set) var plays = 0.0
    /// In whole seconds for each row, so that their order is irrelevant.
    package fileprivate(set) var watchedS = 0.0
    /// The file, line and title of the first row.
    fileprivate var first = (file: UInt16.max, line: UInt32.max, title: Int32(0))

    package var firstFile: Int { Int(first.file) }
    package var firstTitle: Int { Int(first.title) }
  }

  /// The names of the files.
  package var sources: [String] = []
  private var entries = Reason.allCases.map { _ in Entry() }

  package subscript(reason: Reason) -> Entry { entries[Int(reason.rawValue)] }

  /// The first row that was dropped or changed for a reason.
  package func firstPlace(_ reason: Reason) -> InputPlace? {
    let entry = self[reason]
    return entry.rows == 0 ? nil : InputPlace(source: sources[Int(entry.first.file)], line: Int(entry.first.line))
  }

  mutating func add(_ reason: Reason, _ row: ExportRow) {
    let index = Int(reason.rawValue)
    entries[index].rows += 1
    entries[index].plays += row.plays
    entries[index].watchedS += row.watchedS.rounded()
    if (row.file, row.line) < (entries[index].first.file, entries[index].first.line) {
      entries[index].first = (row.file, row.line, row.title)
    }
  }
}
