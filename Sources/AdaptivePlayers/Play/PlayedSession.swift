// The platform profile: the simulator's own player on a recorded network.

package import SimEngine
internal import TextFormats

/// A session that the simulator's own player has played over a recorded network.
package struct PlayedSession: Sendable {
  /// What became of a request.
  package enum Outcome: String, CaseIterable, Sendable {
    /// The segment was kept.
    case played
    /// The segment was fetched, and later once more.
    case replaced
    /// The player gave the request up.
    case abandoned

    /// How many of `outcomes` are this one.
    package func count(in outcomes: [Outcome]) -> Int { outcomes.count { $0 == self } }
  }

  /// The algorithm or preset, with its parameters.
  package let abr: String
  /// The figures of what the viewer saw.
  package let qoe: SessionQoE
  /// Every request.
  package let requests: [TraceRequest]
  /// Number of the requests before a seek that emptied the buffer; later ones replace none of them.
  let requestsBeforeSeek: Int
  /// Bytes that were received, kept or not.
  package let receivedBytes: Int64
  /// When the last frame was over.
  package let end: SimTime
  /// Where the viewer was in a live stream; `nil` for a title on demand.
  package let live: LivePlaces?
  /// What the viewer will think of it (P.1203); `nil` if less than a second was seen.
  package let opinion: P1203Result?
  /// The estimated VMAF of what was seen; `nil` likewise.
  package let pictureQuality: Double?
  /// What the viewer saw, and the buffer before and after each change.
  package let events: [SessionRecord]
  let levels: [PlayedTimeline.Level]

  /// Plays a title.
  ///
  /// - Parameters:
  ///   - label: the name of the player in tables.
  ///   - segments: how many are played; nil for those of the title.
  package init(
    _ label: String, settings: PlayerSettings, title: PlayTitle, network: SlowStartNetwork, segments: Int?,
    audioKbps: Double?, abandons: Bool, seek: SabreOptions.Seek?
  ) {
    abr = label
    live = nil
    let seen: P1203Session
    (qoe, requests, requestsBeforeSeek, receivedBytes, end, events, levels, seen) = title.withView(
      segments: segments, audioKbps: audioKbps
    ) {
      view in
      var session = TraceSession(
        network: network, settings: settings, title: view, abandons: abandons, seek: seek)
      session.setUp()
      let (player, end) = session.run()
      return (
        SessionQoE(folding: session.log, lowestKbps: title.lowestKbps), session.requests,
        session.requestsBeforeSeek ?? 0,
        player.statistics.receivedBytes, end, session.log, session.levels,
        P1203Session(
          session.log, pixels: { title.pixels(kbps: $0) }, audioKbps: audioKbps ?? title.audioKbps
        )
      )
    }
    opinion = seen.scored()
    pictureQuality = opinion == nil ? nil : title.pictureQuality(of: seen.video)
  }

  /// A session that has been played.
  init(
    abr: String, qoe: SessionQoE, requests: [TraceRequest], receivedBytes: Int64, end: SimTime, live: LivePlaces?,
    events: [SessionRecord], levels: [PlayedTimeline.Level]
  ) {
    self.abr = abr
    self.qoe = qoe
    self.requests = requests
    requestsBeforeSeek = 0
    self.receivedBytes = receivedBytes
    self.end = end
    self.live = live
    self.events = events
    self.levels = levels
    opinion = nil
    pictureQuality = nil
  }

  /// Positions of the requests before and after the seek.
  private var parts: [Range<Int>] { [0..<requestsBeforeSeek, requestsBeforeSeek..<requests.count] }

  /// What became of each request.
  package var outcomes: [Outcome] {
    var outcomes = [Outcome](repeating: .abandoned, count: requests.count)
    for part in parts {
      var fetchedLater = Set<Int>(minimumCapacity: part.count)
      for index in part.reversed() where requests[index].abandonTo == nil {
        outcomes[index] = fetchedLater.insert(requests[index].segment).inserted ? .played : .replaced
      }
    }
    return outcomes
  }

  /// The qualities of the played segments, in the order of playback.
  package func playedQualities(_ outcomes: [Outcome]) -> [UInt8] {
    let qualities = parts.flatMap { part in
      // Segment and quality in one number, which sorts fast.
      part.filter { outcomes[$0] == .played }.map { requests[$0].segment << 8 | requests[$0].quality }.sortedOutOfLine()
        .map {
          $0 & 255
        }
    }
    return qualities.map { UInt8($0) }
  }

  /// The measured bit rate of the played segments over their declared one; nil if none was played.
  package func measuredShare(of title: PlayTitle) -> Double? {
    let played = zip(requests, outcomes).filter { $1 == .played }.map(\.0.quality)
    let measuredKbps = title.measuredKbps
    let measured = played.reduce(0.0) { $0 + measuredKbps[$1] }
    let declared = played.reduce(0.0) { $0 + title.bitratesKbps[$1] }
    return played.isEmpty ? nil : measured / declared
  }
}
