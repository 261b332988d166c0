// A live session as a row and a log: the columns of any session, and where the viewer was.

internal import SimEngine
internal import TextFormats

/// Where the viewer of a live session was.
struct LivePlaces {
  /// How far behind the live edge the first picture was, the middle of the session, and that of its last 20 s; in seconds.
  let start, median, end: Double?
  /// Jumps that the player made by itself.
  let jumps: Int
  /// The highest playback rate.
  let fastest: Double
  /// Latency in seconds and playback rate at each request.
  let atRequests: [(latency: Double, rate: Double)]
  /// The time-shift window of the stream.
  let window: SimDuration

  static let columns = ["latency_start_s", "latency_median_s", "latency_end_s", "jumps", "rate_max"]
  static let requestColumns = ["latency_s", "rate"]

  var fields: [String] {
    let number = NumberText.shortest
    func text(_ value: Double?) -> String { value.map { number(($0 * 1000).rounded() / 1000) } ?? "" }
    return [text(start), text(median), text(end), "\(jumps)", number(fastest)]
  }

  func requestFields(_ index: Int) -> [String] {
    let number = NumberText.shortest
    return [number(atRequests[index].latency), number(atRequests[index].rate)]
  }
}

extension PlayedSession {
  /// Plays a title on demand, or as a live stream if the options say so.
  /// - Throws: `InputError` naming the option that a live stream cannot follow.
  init(playing title: PlayTitle, over trace: NetworkTrace, _ options: PlayOptions) throws(InputError) {
    if let live = options.live {
      self.init(
        stream: try live.stream(of: title, for: options.abr.name), live: live, title: title, trace: trace, options)
    } else {
      self.init(title: title, trace: trace, options: options)
    }
  }

  /// Follows a stream.
  init(stream: LiveStream, live options: LiveOptions, title: PlayTitle, trace: NetworkTrace, _ play: PlayOptions) {
    let settings = options.player(play.playerSettings(for: title), on: stream, of: title)
    let sizes = LiveSizes(title, stream)
    self = sizes.withViews(stream, audioKbps: play.audioKbps) { title, chunkSizes in
      var session = LiveSession(
        network: play.network(trace), settings: settings, title: title, chunkSizes: chunkSizes, entry: options.entry,
        abandons: play.abandons, end: .zero + options.duration)
      let (player, follower, log) = session.run()
      let samples = session.latencies
      return PlayedSession(
        abr: settings.label, qoe: SessionQoE(folding: log, lowestKbps: sizes.segments.lowestKbps),
        requests: session.requests.map(\.request), receivedBytes: player.statistics.receivedBytes,
        end: log.last?.time ?? .zero,
        live: LivePlaces(
          start: samples.seconds.first, median: samples.median(), end: samples.median(last: .seconds(20)),
          jumps: Int(follower.jumps), fastest: samples.fastest,
          atRequests: session.requests.map { ($0.latency.seconds, $0.rate) }, window: stream.window),
        events: log, levels: session.levels)
    }
  }
}
