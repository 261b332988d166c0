// A live session: the figures of any session, and where the viewer was.

package import SimEngine
internal import TextFormats

/// Where the viewer of a live session was.
package struct LivePlaces: Sendable {
  /// How far behind the live edge the first picture was, the middle of the session, and that of its last 20 s; in seconds.
  package let start, median, end: Double?
  /// Jumps that the player made by itself.
  package let jumps: Int
  /// The highest playback rate.
  package let fastest: Double
  /// Latency in seconds and playback rate at each request.
  package let atRequests: [(latency: Double, rate: Double)]
  /// The time-shift window of the stream.
  package let window: SimDuration

}

extension PlayedSession {

  /// Follows a stream.
  ///
  /// - Parameter label: the name of the player in tables.
  package init(
    _ label: String, settings: PlayerSettings, stream: LiveStream, title: PlayTitle, network: SlowStartNetwork,
    entry: LiveFollower.Entry, duration: SimDuration, audioKbps: Double?, abandons: Bool
  ) {
    let sizes = LiveSizes(title, stream)
    self = sizes.withViews(stream, audioKbps: audioKbps) { title, chunkSizes in
      var session = LiveSession(
        network: network, settings: settings, title: title, chunkSizes: chunkSizes, entry: entry,
        abandons: abandons, end: .zero + duration)
      let (player, follower, log) = session.run()
      let samples = session.latencies
      return PlayedSession(
        abr: label, qoe: SessionQoE(folding: log, lowestKbps: sizes.segments.lowestKbps),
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
