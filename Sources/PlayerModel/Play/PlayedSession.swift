// The platform profile: the simulator's own player on a recorded network.

internal import SimEngine
internal import TextFormats

/// A session that the simulator's own player has played over a recorded network.
struct PlayedSession {
  /// The algorithm or preset, with its parameters.
  let abr: String
  /// The figures of what the viewer saw.
  let qoe: SessionQoE
  /// Every request.
  let requests: [TraceRequest]
  /// Number of the requests before a seek that emptied the buffer; later ones replace none of them.
  let requestsBeforeSeek: Int
  /// Bytes that were received, kept or not.
  let receivedBytes: Int64
  /// When the last frame was over.
  let end: SimTime
  /// Where the viewer was in a live stream; `nil` for a title on demand.
  let live: LivePlaces?
  /// What the viewer will think of it (P.1203); `nil` if less than a second was seen.
  let opinion: P1203Result?
  /// The estimated VMAF of what was seen; `nil` likewise.
  let pictureQuality: Double?
  /// What the viewer saw, and the buffer before and after each change.
  let events: [SessionRecord]
  let levels: [PlayedTimeline.Level]

  /// Plays a title.
  init(title: PlayTitle, trace: NetworkTrace, options: PlayOptions) {
    let settings = options.playerSettings(for: title)
    let segments = options.movieSeconds.map(title.segmentCount(reaching:))
    let network = options.network(trace)
    abr = settings.label
    live = nil
    let seen: P1203Session
    (qoe, requests, requestsBeforeSeek, receivedBytes, end, events, levels, seen) = title.withView(
      segments: segments, audioKbps: options.audioKbps
    ) {
      view in
      var session = TraceSession(
        network: network, settings: settings, title: view, abandons: options.abandons, seek: options.seek)
      session.setUp()
      let (player, end) = session.run()
      return (
        SessionQoE(folding: session.log, lowestKbps: title.lowestKbps), session.requests,
        session.requestsBeforeSeek ?? 0,
        player.statistics.receivedBytes, end, session.log, session.levels,
        P1203Session(
          session.log, pixels: { title.pixels(kbps: $0) }, audioKbps: options.audioKbps ?? title.audioKbps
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
  var outcomes: [PlayerLog.Outcome] {
    var outcomes = [PlayerLog.Outcome](repeating: .abandoned, count: requests.count)
    for part in parts {
      var fetchedLater = Set<Int>(minimumCapacity: part.count)
      for index in part.reversed() where requests[index].abandonTo == nil {
        outcomes[index] = fetchedLater.insert(requests[index].segment).inserted ? .played : .replaced
      }
    }
    return outcomes
  }

  /// The session as a log of its requests.
  var log: PlayerLog {
    PlayerLog(
      source: abr,
      requests: zip(requests, outcomes).map { request, outcome in
        PlayerLog.Request(
          segment: request.segment, quality: request.quality, bytes: request.receivedBytes,
          sentSeconds: request.sentAt.seconds, firstByteSeconds: request.firstByteAt.seconds,
          endSeconds: request.endedAt.seconds, levelSeconds: request.level.seconds, outcome: outcome)
      })
  }
}

extension PlayOptions {
  /// What the player sees of a recorded network.
  func network(_ trace: NetworkTrace) -> SlowStartNetwork {
    let factor = networkMultiplier * networkRate.payloadShare
    return SlowStartNetwork(TraceNetwork(factor == 1 ? trace : trace.scaled(by: factor)))
  }

  /// The player that these options describe, in the simulator's own semantics.
  func playerSettings(for title: PlayTitle) -> PlayerSettings {
    var settings = PlayerSettings.standard(for: abr.name)
    apply(to: &settings.options)
    if let seconds = bufferSeconds { settings.state(buffer: .seconds(seconds)) }
    switch estimator {
    case .ewma(let halfLives): settings.estimator = .dualEwma(fastSeconds: halfLives[0], slowSeconds: halfLives[1])
    case .sliding(let windows): settings.estimator = .recent(.mean, window: windows[0])
    case nil: break
    }
    settings.apply(abr.parameters)
    return settings.startingWith(firstVariantKbps: title.firstVariantKbps)
  }

  /// The renditions of a title that the player's `max_rate` allows; warns if that is all of them.
  func allowedPart(of title: PlayTitle) -> PlayTitle {
    guard abr.parameters.maxRateKbps != nil else { return title }
    let settings = playerSettings(for: title)
    let count = title.withView(audioKbps: audioKbps) { settings.allowedQualities(of: $0.ladder) }
    if count == title.bitratesKbps.count { InputWarnings.post(InputPlace(source: "--abr"), settings.idleMaxRate) }
    return title.keeping(Array(0..<count))
  }

  /// Refuses a start-up buffer that the real player never reaches, and warns of a buffer that its limit in bytes cuts short.
  func checkBuffer(in title: PlayTitle) throws(InputError) {
    let place = InputPlace(source: abr.parameters.buffer == nil && bufferSeconds != nil ? "--buffer" : "--abr")
    let settings = playerSettings(for: title)
    let reason: String?
    if let live {
      let stream = try live.stream(of: title, for: abr.name)
      reason = LiveSizes(title, stream).withViews(stream, audioKbps: audioKbps) { liveTitle, _ in
        live.player(settings, on: stream, of: title).reasonNeverToStart(in: liveTitle.view)
      }
    } else {
      reason = title.withView(segments: movieSeconds.map(title.segmentCount(reaching:)), audioKbps: audioKbps) {
        if let warning = settings.warningOfShortenedBuffer(in: $0) { InputWarnings.post(place, warning) }
        return settings.reasonNeverToStart(in: $0)
      }
    }
    if let reason { throw InputError(place, reason, suggestion: PlayerSettings.cureOfNeverStarting) }
  }
}

// MARK: - As tables

extension PlayedSession {
  static let columns = [
    "abr", "segments", "requests", "abandoned", "replaced", "startup_s", "play_s", "rebuffer_s", "rebuffer_ratio",
    "rebuffer_count", "seek_wait_s", "mean_bitrate_kbps", "switches", "received_bytes", "end_s", "qoe_lin", "qoe_log",
    "qoe_hd", "engagement_loss", "mos", "picture_quality", "outcome", "qualities",
  ]

  var fields: [String] {
    let outcomes = outcomes
    let qualities = parts.flatMap { part in
      // Segment and quality in one number, which sorts fast.
      part.filter { outcomes[$0] == .played }.map { requests[$0].segment << 8 | requests[$0].quality }.sortedOutOfLine()
        .map {
          $0 & 255
        }
    }
    let startup = qoe.startup?.seconds ?? 0
    let loss = EngagementLoss().totalLoss(startupSeconds: startup, rebufferRatio: qoe.rebufferRatio)
    func count(_ outcome: PlayerLog.Outcome) -> String { "\(outcomes.count { $0 == outcome })" }
    let number = NumberText.shortest
    return [
      abr, "\(qualities.count)", "\(requests.count)", count(.abandoned), count(.replaced), number(startup),
      number(qoe.playTime.seconds), number(qoe.stallTime.seconds), number(qoe.rebufferRatio), "\(qoe.stallCount)",
      number(qoe.seekTime.seconds), number(qoe.meanBitrateKbps), "\(qoe.switches)", "\(receivedBytes)",
      number(end.seconds), number(qoe.score(.linear)), number(qoe.score(.logarithmic)), number(qoe.score(.hd)),
      number(loss), opinion.map { number(min(max($0.scoreWithoutForest, 1), 5)) } ?? "",
      pictureQuality.map(number) ?? "",
      qoe.outcome.rawValue, QualityDigits.text(qualities.map { UInt8($0) }),
    ]
  }
}

extension TraceRequest {
  static let columns = [
    "segment", "quality", "request_s", "first_byte_s", "end_s", "buffer_s", "size_bytes", "received_bytes",
    "abandon_to", "cmcd",
  ]

  var fields: [String] {
    let number = NumberText.shortest
    return [
      "\(segment)", "\(quality)", number(sentAt.seconds), number(firstByteAt.seconds), number(endedAt.seconds),
      number(level.seconds), "\(sizeBytes)", "\(receivedBytes)", abandonTo.map { "\($0)" } ?? "", cmcd.text,
    ]
  }
}
