package import AccessLogs
import FitMeasures
import TextFormats

/// Reads logs as a fit does, and describes how they were understood.
package enum LogInspection {
  /// Reading takes about this share of the time; finding the sessions takes the rest.
  private static let readingShare = 0.45

  /// The description, line by line; warnings go to `InputWarnings`.
  ///
  /// - Parameter progress: receives the share of the work that is done.
  /// - Throws: `FileError`; `InputError` for logs that cannot be read.
  package static func lines(
    of paths: [String], options: LogOptions, patterns: [AddressPattern],
    progress: (@Sendable (Double) -> Void)? = nil
  ) throws -> [String] {
    var reading = ViewingLog(options)
    let sizes = InputSizes(paths: paths)
    for (index, path) in paths.enumerated() {
      reading.progress = { read, _ in progress?(readingShare * sizes.share(inFile: index, read: read)) }
      try reading.read(path, site: nil)
    }
    // The size of a pipe is known only now.
    progress?(readingShare)
    let log = reading.finish(patterns: patterns)
    let source = InputPlace(source: paths.first ?? "")
    log.skipped.warnOfLargeShares(source: source.source)
    var lines = log.report.details
    let span = log.requests.first.flatMap { first in
      log.requests.last.map {
        ", from \(DateText.isoText(microseconds: first.begin)) to \(DateText.isoText(microseconds: $0.begin))"
      }
    }
    lines.append(
      ("lines", "\(log.lines), with \(log.requests.count) requests for \(log.objects.count) objects\(span ?? "")"))
    if !log.sites.isEmpty { lines.append(("sites", log.sites.joined(separator: ", ").shortened(to: 300))) }
    let learned = log.addresses.patternTexts.map { $0 + (patterns.isEmpty ? "  guess; --url overrides it" : "") }
    lines += labelled("addresses", learned.isEmpty ? ["no pattern was found; give one with --url"] : learned)
    lines += viewing(log, source: source)
    lines += labelled("skipped", log.leftOut.isEmpty ? ["no lines"] : log.leftOut)
    return lines.map { $0.label.padded(to: 12) + $0.text }
  }

  private static func labelled(_ label: String, _ texts: [String]) -> [(label: String, text: String)] {
    texts.enumerated().map { ($0 == 0 ? label : "", $1) }
  }

  private static func viewing(_ log: ViewingLog.Content, source: InputPlace) -> [(label: String, text: String)] {
    do { try ViewingChecks.refuseUnusable(log, source: source) } catch {
      return labelled("sessions", error.diagnostics.map { "none: \($0.message)" })
    }
    let found = ViewingSessions(log)
    if found.sessions.isEmpty { return [("sessions", "none")] }
    let catalog = FittedCatalog(log, found)
    ViewingChecks.warn(log, found, catalog, source: source)
    let length = NumberText.shortest(catalog.segmentS)
    return [
      ("ladder", catalog.ladderText.shortened(to: 1000)),
      ("sessions", "\(found.sessions.count), of \(catalog.seenCount) titles, mostly in segments of \(length) s"),
      ("", SessionChecks(log, found).evidence),
    ]
  }
}
