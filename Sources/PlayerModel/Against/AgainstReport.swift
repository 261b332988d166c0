// `simrun play --against LOG`: a preset beside the real player, decision by decision and as a whole session.

internal import SimEngine
package import TextFormats

/// How well a preset foretells a real player.
package struct AgainstReport: Sendable {
  /// Names of the columns of `row` that there are for every session.
  static let columns = [
    "abr", "decisions", "decisions_right", "segments", "same_rung", "startup_s", "real_startup_s", "mean_kbps",
    "real_mean_kbps", "switches", "real_switches", "stalls", "real_stalls", "received_bytes", "real_received_bytes",
  ]
  /// Names of the columns of `requests`.
  package static let requestColumns = [
    "segment", "rung", "request_s", "buffer_s", "outcome", "foretold_rung", "estimate_kbps", "session_rung",
  ]

  /// Names of the columns that a live session has on top.
  static let liveColumns =
    LivePlaces.columns + ["real_latency_start_s", "real_latency_median_s", "real_latency_end_s"]

  /// Names of the columns of `row`.
  package let columns: [String]
  /// The comparison.
  package let row: [String]
  /// A row a request of the real player: what the rules ask for in its place, and the quality that the segment has in the
  /// simulated session; empty where there was nothing to decide, or no network is given.
  package let requests: [[String]]

  /// Compares a preset with a log.
  ///
  /// - Parameter network: the network that the real player had; without it only the decisions are judged.
  /// - Throws: `InputError` where title, log and options do not fit together.
  package init(
    _ log: PlayerLog, title: PlayTitle, network: RecordedNetwork?, options: PlayOptions
  ) throws(InputError) {
    try options.check(title: title)
    guard options.profile == .platform else {
      throw InputError(InputPlace(source: "--profile"), "only the platform profile is compared with real players")
    }
    try Self.check(log, title, isLive: options.live != nil)
    let title = options.allowedPart(of: title)
    if let request = log.requests.first(where: { $0.quality >= title.bitratesKbps.count }) {
      throw InputError(
        InputPlace(source: log.source, path: "segment \(request.segment + 1)"),
        "rung \(request.quality) is above the max_rate of --abr")
    }
    var options = options
    let replay: DecisionReplay
    if let told = log.stream, let live = options.live?.filled(from: told, of: log) {
      options.live = live
      let stream = try live.stream(of: title, for: options.abr.name)
      let settings = live.player(options.playerSettings(for: title), on: stream, of: title)
      replay = LiveSizes(title, stream).withViews(stream, audioKbps: options.audioKbps) { title, _ in
        DecisionReplay(log, settings: settings, title: title.view, chunksPerSegment: stream.chunksPerSegment)
      }
    } else {
      replay = title.withView { DecisionReplay(log, settings: options.playerSettings(for: title), title: $0) }
    }
    var session: PlayedSession?
    if let network { session = try PlayedSession(playing: title, over: network.trace, options) }
    let places = log.stream.map { Self.places(log, $0, session) }
    columns = Self.columns + (places == nil ? [] : Self.liveColumns)
    row = Self.row(log, title, replay, session) + (places ?? [])
    requests = Self.rows(log, replay, session)
  }

  /// Where the simulated viewer of a live stream was, and the real one.
  private static func places(_ log: PlayerLog, _ stream: PlayerLog.Stream, _ session: PlayedSession?) -> [String] {
    let real = log.latencies(stream)
    let last = (real.last?.time ?? 0) - 20
    func text(_ values: some Collection<Double>) -> String {
      let sorted = values.sorted()
      return sorted.isEmpty ? "" : NumberText.shortest((sorted[sorted.count / 2] * 1000).rounded() / 1000)
    }
    return (session?.live?.fields ?? LivePlaces.columns.map { _ in "" }) + [
      text(real.prefix(1).map(\.latency)), text(real.map(\.latency)),
      text(real.filter { $0.time >= last }.map(\.latency)),
    ]
  }

  private static func check(_ log: PlayerLog, _ title: PlayTitle, isLive: Bool) throws(InputError) {
    guard isLive == (log.stream != nil) else {
      throw InputError(
        InputPlace(source: log.source),
        isLive
          ? "the log has no segment availability times, which a live log needs"
          : "the log is that of a live stream",
        suggestion: isLive ? "columns seconds and made_before_request_s" : "--live")
    }
    for request in log.requests {
      let place = InputPlace(source: log.source, path: "segment \(request.segment + 1)")
      guard request.quality < title.bitratesKbps.count else {
        throw InputError(place, "rung \(request.quality) is not among the title's \(title.bitratesKbps.count)")
      }
      guard isLive || request.segment < title.segmentCount else {
        throw InputError(place, "the title has only \(title.segmentCount) segments")
      }
    }
  }

  private static func row(
    _ log: PlayerLog, _ title: PlayTitle, _ replay: DecisionReplay, _ session: PlayedSession?
  ) -> [String] {
    let number = NumberText.shortest
    let real = log.summary
    func meanKbps(_ qualities: [Int]) -> Double {
      qualities.reduce(0) { $0 + title.bitratesKbps[$1] } / Double(max(1, qualities.count))
    }
    var fields = [replay.label, "\(replay.decisions.count)", "\(replay.rightCount)"]
    guard let session else { return fields + Array(repeating: "", count: columns.count - fields.count) }
    let simulated = session.log.summary
    let playback = log.playback(segmentSeconds: log.stream?.segmentSeconds ?? title.segmentMs / 1000)
    let ours = session.log.lastQualities
    fields += ["\(real.qualities.count)", "\(log.lastQualities.count { ours[$0.key] == $0.value })"]
    // Where in its first segment a live viewer began stands in no log, and so not how long that took.
    let realStartup = log.stream == nil ? playback.startupSeconds : nil
    fields += [number(session.qoe.startup?.seconds ?? 0), realStartup.map { number($0) } ?? ""]
    fields += [number(meanKbps(simulated.qualities)), number(meanKbps(real.qualities))]
    fields += [
      "\(simulated.switches)", "\(real.switches)", "\(session.qoe.stallCount)", playback.stalls.map { "\($0)" } ?? "",
    ]
    return fields + ["\(simulated.receivedBytes)", "\(real.receivedBytes)"]
  }

  private static func rows(_ log: PlayerLog, _ replay: DecisionReplay, _ session: PlayedSession?) -> [[String]] {
    let number = NumberText.shortest
    var decisions = replay.decisions[...]
    let played = session?.log.lastQualities ?? [:]
    return log.requests.enumerated().map { index, request in
      let decision = decisions.first?.request == index ? decisions.popFirst() : nil
      return [
        "\(request.segment)", "\(request.quality)", number(request.sentSeconds), number(request.levelSeconds),
        request.outcome.rawValue, decision.map { "\($0.foretold)" } ?? "",
        decision?.estimateKbps.map { number($0) } ?? "",
        played[request.segment].map { "\($0)" } ?? "",
      ]
    }
  }
}
