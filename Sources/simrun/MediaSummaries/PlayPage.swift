import Findings
import PageLayout
import PlayerModel
import Reporting
import Runs
import SimEngine
import Studies
import TextFormats

/// The files that `simrun play --out` leaves: the page of the session, its picture, and the data of that.
enum PlayPage {
  static let tables = DataPackage([schema])

  private static let schema = TableSchema(
    TableSchema.sessionTrace.name, "the session over time", fields: TableSchema.ofTrace)

  static func write(
    _ timeline: PlayedTimeline, failure: String?, title: PlayTitle, network: NetworkTrace, options: PlayOptions,
    to folder: OutputDirectory
  ) throws {
    let trace = trace(timeline, title: title, network: network.scaled(by: options.networkMultiplier))
    let player = options.abr.label
    let note = failure.map { "It ended with a fatal error: \($0)." } ?? ""
    let pictures = SessionPicture(trace)?.pictures(named: "session", subject: "The session", note: note) ?? []
    let page = ReportPage(
      title: "One session with \(player)", subtitle: "\(title.source) over \(network.source)",
      sections: [
        .init("", pictures.map(ReportPage.Item.picture)),
        .init("Files", [.links(tables.links { _ in true })], isFolded: true),
      ])
    let table = Replication.rows(ComponentTable(name: schema.name, columns: schema.names, rows: trace.rows))
    try folder.store(.play) { stage in
      try stage.write(table, to: schema.fileName)
      try tables.write(to: stage)
      try ReportFiles.write(page, pictures.map(ReportFiles.NamedChart.init), to: stage)
    }
  }

  private static func trace(_ timeline: PlayedTimeline, title: PlayTitle, network: NetworkTrace) -> SessionTrace {
    typealias Item = SessionTrace.Item
    var (playback, marks, levels) = ([Item](), [Item](), timeline.levels)
    var (state, since, kbps) = (SessionTrace.Kind.startup, 0.0, 0.0)
    for record in timeline.events {
      let time = max(since, record.time.seconds)
      playback.extend(by: Item(state, since, time, value: state == .playing ? kbps : nil))
      since = time
      switch record.event {
      case .firstFrame, .stallEnded, .seekEnded, .resumed: state = .playing
      case .segmentStarted(let next): kbps = next
      case .stallBegan:
        state = .stall
        levels.append((record.time, .zero))
      case .seekBegan:
        state = .seek
        marks.append(Item(.seek, time, time))
      case .paused: state = .pause
      case .playRequested, .failed, .left, .ended: break
      }
    }
    let requests = timeline.requests.map { request in
      var item = Item(
        .request, request.sentAt.seconds, request.endedAt.seconds, value: title.bitratesKbps[request.quality])
      (item.outcome, item.firstByte) = (request.isAborted ? .aborted : .completed, request.firstByteAt.seconds)
      (item.bytes, item.isReplacement) = (request.isAborted ? nil : request.receivedBytes, request.isReplacement)
      return item
    }
    let latencies = timeline.requests.compactMap { request in
      request.latencySeconds.map { Item(.latency, request.sentAt.seconds, request.sentAt.seconds, value: $0) }
    }
    let buffer = levels.sorted { $0.at < $1.at }.map {
      Item(.buffer, $0.at.seconds, $0.at.seconds, value: $0.level.seconds)
    }
    let line = line(network, during: SessionTrace(playback).focus)
    return SessionTrace(playback + marks + requests + buffer + latencies + line)
  }

  /// Shorter periods of a trace are averaged; some traces have one for every packet.
  private static let shortestPeriod = 0.5

  /// The rates of a trace, which repeats, in the time that the picture shows.
  private static func line(_ network: NetworkTrace, during shown: ClosedRange<Double>) -> [SessionTrace.Item] {
    let cycle = network.periods.reduce(0) { $0 + $1.durationMs } / 1e3
    guard cycle >= shortestPeriod else {
      let kbps = network.periods.reduce(0) { $0 + $1.durationMs * $1.bandwidthKbps } / 1e3 / cycle
      return [.init(.line, shown.lowerBound, shown.upperBound, value: kbps.rounded())]
    }
    var items: [SessionTrace.Item] = []
    var start = (shown.lowerBound / cycle).rounded(.down) * cycle
    var (end, kbit, index) = (start, 0.0, 0)
    while start < shown.upperBound {
      let period = network.periods[index % network.periods.count]
      (end, kbit, index) = (
        end + period.durationMs / 1e3, kbit + period.durationMs / 1e3 * period.bandwidthKbps, index + 1
      )
      guard end - start >= shortestPeriod else { continue }
      let part = (start...end).clamped(to: shown)
      items.extend(by: .init(.line, part.lowerBound, part.upperBound, value: (kbit / (end - start)).rounded()))
      (start, kbit) = (end, 0)
    }
    return items
  }
}
