import AccessLogs
import FitMeasures
import TextFormats

/// Warns where the sessions or the ladder of a log are implausible, because its addresses or clients were misread.
enum ViewingChecks {
  private static let mostRungs = 20
  /// Fewer sessions say nothing.
  private static let leastSessions = 10
  /// Titles times renditions beyond which the ladder is not fitted.
  private static let mostTracks = 20_000_000
  private static let urlAdvice = "give the URL pattern: --url '/vod/{title}/{rendition}/seg-{segment}.m4s'"

  /// Refuses logs of which no sessions can be made.
  static func refuseUnusable(_ log: ViewingLog.Content, source: InputPlace) throws(InputError) {
    if log.report.lacksRanges {
      throw InputError(
        source,
        "the log has parts of files (status 206) without their byte ranges, so it does not show what was watched",
        suggestion: "add $http_range to the log's format")
    }
    let addresses = log.addresses
    if addresses.renditions.count > 1000 || addresses.titles.count * addresses.renditions.count > mostTracks {
      throw InputError(
        source, "the addresses would have \(addresses.renditions.count) renditions of \(addresses.titles.count) titles",
        suggestion: urlAdvice)
    }
  }

  /// Refuses a log of progressive downloads, in which a play is one response, or one for each seek.
  static func refuseWholeFiles(_ log: ViewingLog.Content, _ found: ViewingSessions, source: InputPlace)
    throws(InputError)
  {
    guard log.hasMostlyWholeFiles(in: found) else { return }
    throw InputError(
      source,
      "the log has downloads of whole MP4 files, not HLS or DASH segments, so it does not show what was watched",
      suggestion: "size a cache with simrun cache, or fit a session export of your player")
  }

  static func warn(_ log: ViewingLog.Content, _ found: ViewingSessions, _ catalog: FittedCatalog, source: InputPlace) {
    SessionChecks(log, found).warn(source: source)
    let patterns = log.addresses.patternTexts.joined(separator: ", ").shortened(to: 200)
    if catalog.ladder.count > mostRungs {
      InputWarnings.post(
        source,
        "the ladder would have \(catalog.ladder.count) rungs, so {rendition} in \(patterns) probably matches too much",
        suggestion: "\(urlAdvice), with {} for parts to ignore")
    }
    let segments = found.sessions.map(\.fetchedSegments).sorted()
    guard segments.count >= leastSessions else { return }
    if segments[segments.count * 3 / 4] <= 2 {
      InputWarnings.post(
        source,
        "most sessions would last only one or two segments, so the client field or \(patterns) is probably wrong",
        suggestion: "name the viewer's address with --columns client=COLUMN, or \(urlAdvice)")
    }
    let clients = log.viewerCount
    if segments.count > 100 * clients {
      InputWarnings.post(
        source, "\(segments.count) sessions would come from \(clients) clients, which may be proxies",
        suggestion: "name the viewer's address with --columns client=COLUMN")
    }
  }
}
