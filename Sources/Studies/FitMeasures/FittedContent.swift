package import AccessLogs
import Scenarios

/// What the first answers of a log tell of its caches: whether they held a segment when somebody first asked for it.
package struct FittedContent: Sendable {
  /// Neighbouring segments with the same answer.
  package struct Row: Sendable {
    package var site: Int
    package var title: Int
    package var rung: Int
    package var fromS: Double
    package var toS: Double
    package var askedS: Double
    package var isHeld: Bool
    /// If so, `rung` is the language.
    package var isAudio: Bool
  }

  package private(set) var rows: [Row] = []

  /// Segments that were first asked for within this time of each other share a row.
  private static let sameTimeS = 600.0

  package init(_ log: ViewingLog.Content, _ catalog: FittedCatalog, from start: Int64) {
    var rungs = [Int](repeating: -1, count: max(1, log.addresses.renditions.count))
    for (position, rung) in catalog.ladder.enumerated() { rungs[rung.rendition] = position }
    var isKnown = [Set<Int32>](repeating: [], count: log.sites.count)
    var segments: [Row] = []
    // Site, title and kind; rung and segment; the place in `segments`.
    var keys: [(Int, Int, Int)] = []
    for request in log.requests where request.answer != .unknown && request.variant.bits == 0 {
      let entry = log.addresses.entries[Int(request.object)]
      let isAudio = entry.kind == .audio
      guard entry.kind == .video || isAudio, entry.segment >= catalog.firstSegment, entry.title >= 0,
        isKnown[Int(request.site)].insert(request.object).inserted
      else { continue }
      let rung = isAudio ? catalog.audio?.language(of: entry) ?? -1 : rungs[Int(max(0, entry.rendition))]
      let length = catalog.titles[Int(entry.title)].segmentS * (isAudio ? catalog.audio?.relativeLength ?? 1 : 1)
      let from = Double(entry.segment - catalog.firstSegment) * length
      if rung < 0 { continue }
      let title = Int(request.site) << 32 + Int(entry.title) << 1 + (isAudio ? 1 : 0)
      keys.append((title, rung << 32 + Int(entry.segment), segments.count))
      segments.append(
        Row(
          site: Int(request.site), title: Int(entry.title), rung: rung, fromS: from, toS: from + length,
          askedS: max(0, Double(request.begin - start) / 1e6), isHeld: request.answer == .hit, isAudio: isAudio))
    }
    keys.sort { $0 < $1 }
    for (_, _, place) in keys {
      let row = segments[place]
      if let last = rows.last, last.site == row.site, last.title == row.title, last.rung == row.rung,
        last.isAudio == row.isAudio,
        abs(last.toS - row.fromS) < 0.001, last.isHeld == row.isHeld, abs(last.askedS - row.askedS) < Self.sameTimeS
      {
        rows[rows.count - 1].toS = row.toS
      } else {
        rows.append(row)
      }
    }
  }
}
