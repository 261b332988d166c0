package import AccessLogs

extension ViewingLog.Content {
  /// No segment lasts this long, in microseconds, or has this many bytes.
  private static let (longestSegment, largestSegment): (Int64, Int64) = (30_000_000, 100_000_000)

  /// Whether most of the bytes are progressive downloads.
  ///
  /// Numbered files such as `lesson-01.mp4` look like segments, but have no manifest, and are too long or too large.
  package func hasMostlyWholeFiles(in found: ViewingSessions) -> Bool {
    let several = found.sessions.filter { $0.fetchedSegments > 1 }
    let areLong =
      several.count { $0.lastNewSegment - $0.begin > Int64($0.fetchedSegments - 1) * Self.longestSegment } * 2
      > several.count
    let areFew = several.count { $0.fetchedSegments > 4 } * 10 <= found.sessions.count
    let streamed = Set(addresses.entries.lazy.filter { $0.kind == .manifest }.map(\.title))
    var (files, all) = (0.0, 0.0)
    for request in requests.prefix(100_000) where request.isViewer {
      all += Double(request.bytes)
      let (object, entry) = (Int(request.object), addresses.entries[Int(request.object)])
      let isNumberedFile =
        entry.segment >= 0 && !streamed.contains(entry.title) && (areLong || request.bytes > Self.largestSegment)
      let isWhole =
        isNumberedFile || areFew && (entry.segment < 0 || objects.starts[object] >= 0 || request.bytes > 20_000_000)
      if isWhole, request.bytes > 2_000_000, objects.isPlayableFile(object) { files += Double(request.bytes) }
    }
    return files > all / 2
  }
}
