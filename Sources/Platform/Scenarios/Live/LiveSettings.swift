import CDNModel
package import PlayerModel
package import SimEngine
package import TextFormats

/// A live channel, or an event that is streamed while it happens; a property a key of the file.
///
/// Times of day that may be left out are held in nanoseconds since midnight.
package struct LiveChannelSettings: SettingsGroup, Equatable {
  /// Whether the segment under production can be had as well.
  enum Delivery: String, CaseIterable, Sendable {
    /// If the target is shorter than three segments.
    case auto
    /// Whole segments only.
    case segments
    /// Chunk by chunk.
    case chunks
  }

  /// The streaming protocol.
  package enum StreamProtocol: String, CaseIterable, Sendable {
    /// HLS for hls.js, and DASH for all other players.
    case auto
    case hls, dash

    /// `nil` where it is left to the player.
    package var format: CMCD.Format? { self == .auto ? nil : self == .hls ? .hls : .dash }
  }

  /// What the parts are that HLS players ask for at low latency.
  package enum Parts: String, CaseIterable, Sendable {
    /// Objects with addresses of their own, beside the whole segment.
    case objects
    /// Byte ranges of the segment, which caches fetch once.
    case ranges
  }

  /// What the origin does with a request for what does not exist yet.
  package enum EarlyRequests: String, CaseIterable, Sendable {
    /// It answers as soon as there is something.
    case held
    /// It answers that there is nothing (404).
    case refused
  }

  /// What tables call it.
  package var name = ""
  /// When the first picture is taken; `nil` for a channel that has been on for long when the run starts.
  package var start: Int64?
  package var day: NumberOrName?
  /// How long it lasts, in nanoseconds; `nil` for longer than the run.
  package var length: Int64?
  /// The time between the occurrences of an event, in nanoseconds; `nil` for once a month.
  package var every: Int64?
  /// Playing time of a segment.
  package var segment = SimDuration.seconds(2)
  /// Playing time of a chunk, where chunks can be had.
  var chunk = SimDuration.milliseconds(500)
  /// From the last picture of a chunk or segment to its being ready at the origin.
  package var delay = SimDuration.seconds(1)
  /// For how long segments can still be had.
  package var window = SimDuration.seconds(60)
  /// How far behind the pictures players try to be.
  package var latency = SimDuration.seconds(6)
  /// How the newest media is handed out.
  var delivery = Delivery.auto
  package var streamProtocol = StreamProtocol.auto
  /// What parts are.
  package var parts = Parts.objects
  /// How far the clocks of players are from the origin's: the standard deviation.
  package var clockError = SimDuration.zero
  /// What becomes of requests that come too early.
  package var tooEarly = EarlyRequests.held
  /// Size of a manifest or playlist with its header.
  package var manifestBytes: Int64 = 1_500
  /// How often players that go by the clock load the manifest again.
  package var manifestUpdate = SimDuration.seconds(60)
  /// Films that take the channel's place in breaks; `nil` without any.
  package var advertising: LiveAdvertisingSettings?
  /// Who watches.
  package var audience = LiveAudienceSettings()

  /// A channel that nobody watches.
  package init() {}

  /// The table of an element of `live`.
  package static var settings: SettingsTable<LiveChannelSettings> {
    SettingsTable<LiveChannelSettings>("A live channel or event.")
      .text("name", \.name, "Name in the results.")
      .value(
        "start", \.start, .optional(.quantity(.clockTime, 0...86_399_999_999_999), initial: 0),
        "Time of day of the first frame; if omitted, a channel is already on air, and an event begins with its table."
      )
      .marked(.assumption)
      .eventDay(\.day)
      .marked(.assumption)
      .value(
        "length", \.length,
        .optional(.quantity(.duration, 1_000_000_000...2_592_000_000_000_000), initial: 7_200_000_000_000),
        "Duration of an event; if omitted, the channel is on air and watched all month."
      )
      .marked(.assumption)
      .value(
        "every", \.every,
        .optional(.quantity(.duration, 86_400_000_000_000...2_592_000_000_000_000), initial: 604_800_000_000_000),
        "Time between the occurrences of an event, such as 7d. A run has the first. The monthly bill and the limits have "
          + "all of 30 days, each on its own weekday; if omitted, the event happens once."
      )
      .marked(.assumption)
      .duration("segment", \.segment.nanoseconds, 100_000_000...60_000_000_000, "Segment duration.")
      .duration(
        "chunk", \.chunk.nanoseconds, 10_000_000...60_000_000_000,
        "Chunk duration for low-latency delivery; a segment is a whole number of chunks."
      )
      .duration(
        "delay", \.delay.nanoseconds, 0...600_000_000_000,
        "Encoder and packager delay, from the last frame of a chunk or segment until it is available at the origin."
      )
      .duration(
        "window", \.window.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Time-shift (DVR) window."
      )
      .duration(
        "latency", \.latency.nanoseconds, 100_000_000...3_600_000_000_000,
        "Target glass-to-glass latency of the players."
      )
      .choice(
        "protocol", \.streamProtocol,
        """
        hls: every player reloads playlists; dash: every player finds segments by the clock; auto: HLS for hls.js, and \
        DASH for the others. A player that lacks the protocol is refused.
        """
      )
      .choice(
        "delivery", \.delivery,
        "segments: complete segments only; chunks: low-latency chunked delivery; auto: chunks if the target latency "
          + "is under three segments."
      )
      .choice(
        "parts", \.parts,
        """
        Addressing of low-latency HLS parts: objects (own URLs, cached separately from the segment) or ranges (byte \
        ranges of the segment, fetched once). Only the last three segments have parts, and hit ratios count parts.
        """
      )
      .duration(
        "clock_error", \.clockError.nanoseconds, 0...60_000_000_000,
        "Standard deviation of the players' clock offset from the origin; a fast clock makes requests too early."
      )
      .marked(.assumption)
      .choice(
        "too_early", \.tooEarly,
        "Origin response to a request that is too early: held (blocks until available) or refused (404, and the "
          + "player retries)."
      )
      .bytes(
        "manifest_bytes", \.manifestBytes, 0...10_000_000, "Size of a manifest or playlist, including response headers."
      )
      .duration(
        "manifest_update", \.manifestUpdate.nanoseconds, 100_000_000...86_400_000_000_000,
        "Manifest reload interval of clock-based (DASH) players; HLS players reload for every segment or part."
      )
      .optionalGroup("advertising", \.advertising, "Server-side ad insertion.")
      .group("audience", \.audience, "Arrivals and departures of the audience.")
      .marked(.assumption)
      .required("name")
      .check { channel, places in channel.contradictions(places) }
  }

  /// Whether the segment under production can be had, chunk by chunk.
  package var isLowLatency: Bool {
    switch delivery {
    case .auto: latency < segment * 3 && chunk < segment
    case .segments: false
    case .chunks: true
    }
  }

  /// Playing time of what is handed out at once.
  package var piece: SimDuration { isLowLatency ? chunk : segment }

  private func contradictions(_ places: SettingsPlaces) -> [InputDiagnostic] {
    var findings: [InputDiagnostic] = []
    if let every, every < length ?? .max {
      findings.append(
        places.finding(
          "every", isEvent ? "is shorter than the event" : "only an event can recur", suggestion: "set 'length'"))
    }
    if audience.kickOff != nil, start == nil || !isEvent {
      findings.append(places.finding("audience.kick_off", "only an event with a 'start' and a 'length' has a kick-off"))
    }
    if delivery != .segments, chunk > segment || segment.nanoseconds % chunk.nanoseconds != 0 {
      findings.append(places.finding("chunk", "a segment of \(segment) is not a whole number of chunks of \(chunk)"))
    }
    if piece.nanoseconds > 0, segment.nanoseconds / piece.nanoseconds > 250 {
      findings.append(places.finding("chunk", "a segment has 250 chunks at most"))
    }
    if latency <= delay + piece {
      findings.append(
        places.finding(
          "latency",
          "is too short: \(isLowLatency ? "a chunk" : "a segment") of \(piece) and a delay of \(delay) come first",
          suggestion: isLowLatency ? "a longer latency" : "\"delivery\": \"chunks\""))
    }
    if window < latency + segment {
      findings.append(
        places.finding(
          "window", "a latency of \(latency) needs a window at least one segment longer", suggestion: "a longer window")
      )
    } else if let rewinds = audience.rewinds, window < latency + rewinds.distance {
      findings.append(
        places.finding(
          "window", "a viewer \(latency) behind cannot rewind by \(rewinds.distance)", suggestion: "a longer window"))
    }
    return findings
  }
}

/// Who watches a live channel or event: they come at kick-off, and some leave at half-time; a property a key of the file.
package struct LiveAudienceSettings: SettingsGroup, Equatable {
  /// Viewers of the whole platform who come at kick-off, or the peak of the curve.
  package var viewers: Int {
    get { size.viewers }
    set { size.stated = newValue }
  }
  /// The simultaneous viewers over the day; if empty, the audience is one wave.
  package var curve: [AudiencePoint] {
    get { size.curve }
    set { size.curve = newValue }
  }
  var size = AudienceSize()
  /// The curve of a table of more than a day.
  package var days: AudienceDays? {
    get { size.days }
    set { size.days = newValue }
  }
  package var hasCurve: Bool { !curve.isEmpty || days != nil }
  /// A table with the curve, and how it is read; they are empty again once a table of up to a day has become `curve`.
  package var table = ""
  var column = ""
  var channel = ""
  var timeZone = ""
  /// The time of day of the curve that is moved to the start of the event, in nanoseconds.
  var kickOff: Int64?
  /// Whether a table has been read, and whether `fit` has written it.
  package var hasTable = false
  package var isFitted = false
  /// Whether `viewers.record.audience` scales it.
  package var followsRecord: Bool { isFitted && size.stated == nil }
  package static let adviceOnMissedEvent =
    "set audience.time_zone for a table in UTC, audience.kick_off for the curve of another match, or another 'start'"
  /// The mean time for which a viewer of a curve stays while it does not fall, in nanoseconds; `nil` for ever.
  package var stay: Int64?
  /// When the first of them comes; `nil` for the start of the stream, or of the run.
  package var at: Int64?
  /// From the first arrivals to the highest rate, and from there to the last arrival, in nanoseconds.
  var rise: Int64?
  var fall: Int64?
  static let defaultRise = SimDuration.seconds(120)
  static let defaultFall = SimDuration.seconds(180)
  /// Share of them who leave before the end, at any time.
  package var dropOut = 0.1
  /// A break in which some leave; `nil` without one.
  package var halfTime: HalfTimeSettings?
  /// Share of the viewers who begin at the beginning, or as far back as the window goes.
  package var fromBeginning = 0.0
  /// How viewers go back to what they have missed, or want to see again; `nil` where nobody does.
  package var rewinds: RewindSettings?

  /// Nobody.
  package init() {}

  /// The table of `live[].audience`.
  package static var settings: SettingsTable<LiveAudienceSettings> {
    SettingsTable<LiveAudienceSettings>("Arrivals and departures of the audience.")
      .integer(
        "viewers", \.viewers, 0...1_000_000_000,
        "Viewers of the whole platform who arrive at the start. With a curve, it is the peak to which the curve is scaled."
      )
      .list(
        "curve", \.curve, 0...AudiencePoint.mostPoints,
        """
        Simultaneous viewers by time of day, in order and within 24 hours; it replaces the single wave. Without a \
        'length', it repeats every day. Viewers who are there when it or the run begins arrive within 4 s, or half of \
        the warm-up, up to two minutes.
        """
      )
      .text(
        "table", \.table,
        "CSV file with the curve, relative to the scenario file: times and simultaneous viewers, for up to a year."
      )
      .text("column", \.column, "Name or number of the table's column of viewers; if omitted, it is detected.")
      .text("channel", \.channel, "The channel to read, if the table has rows for several.")
      .text(
        "time_zone", \.timeZone,
        "Time zone of the scenario's clock, such as Europe/Berlin or +02:00, into which the table's times are "
          + "converted. If omitted, they count as written, and Unix times are UTC."
      )
      .value(
        "kick_off", \.kickOff, .optional(.quantity(.clockTime, 0...86_399_999_999_999), initial: 0),
        "Time of day of the curve or table that is moved to the event's 'start', to reuse the curve of another match."
      )
      .value(
        "stay", \.stay,
        .optional(.quantity(.duration, 10_000_000_000...2_592_000_000_000_000), initial: 1_800_000_000_000),
        "With a curve, the mean time after which a viewer leaves and another arrives; if omitted, viewers leave only "
          + "when the curve falls."
      )
      .value(
        "at", \.at, .optional(.quantity(.clockTime, 0...86_399_999_999_999), initial: 0),
        "Time of day of the first arrival; if omitted, the start of the stream or of the run."
      )
      .value(
        "rise", \.rise,
        .optional(.quantity(.duration, 1_000_000_000...86_400_000_000_000), initial: defaultRise.nanoseconds),
        "Time from the first arrival to the peak arrival rate; 2 min if omitted. A channel that is already on air "
          + "starts with its audience, unless at, rise or fall is given."
      )
      .value(
        "fall", \.fall,
        .optional(.quantity(.duration, 1_000_000_000...86_400_000_000_000), initial: defaultFall.nanoseconds),
        "Time from the peak arrival rate to zero; 3 min if omitted."
      )
      .fraction(
        "drop_out", \.dropOut,
        "Share of them who leave before the end of an event, at any time. A continuous channel ignores it."
      )
      .optionalGroup("half_time", \.halfTime, "A break in which some viewers leave; optional.")
      .fraction(
        "from_beginning", \.fromBeginning,
        "Share of viewers who start over from the beginning of the window, and stay time-shifted."
      )
      .optionalGroup(
        "rewinds", \.rewinds, "Rewinds within the time-shift window; if omitted, there are none."
      )
      .check { audience, places in
        guard let late = audience.curve.offsets.firstIndex(where: { $0 >= .day }) else { return [] }
        return [
          places.finding(
            "curve[\(late)].at", "is not after the point before it, or is a day or more after the first point",
            suggestion: "list the points of one day in order")
        ]
      }
  }
}

/// How viewers of a live channel go back in its time-shift window; a property a key of the file.
package struct RewindSettings: SettingsGroup, Equatable {
  /// How often, in an hour of viewing.
  package var perHour = 1.0
  /// Mean distance.
  package var distance = SimDuration.seconds(30)
  /// Share of them who go to the beginning instead, or as far back as the window goes.
  package var toBeginning = 0.1
  /// Share of them who go on at the live edge once they have seen what they went back for.
  package var comeBack = 0.8

  /// Once an hour, to see a scene again.
  package init() {}

  /// The table of `live[].audience.rewinds`.
  package static var settings: SettingsTable<RewindSettings> {
    SettingsTable<RewindSettings>("Rewinds within the time-shift window of a live channel.")
      .number("per_hour", \.perHour, 0.001...10_000, "Rewinds per viewing hour (Poisson).")
      .duration(
        "distance", \.distance.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Mean distance (exponential), limited by the window."
      )
      .fraction(
        "to_beginning", \.toBeginning,
        "Share of rewinds that go to the beginning of the stream or window."
      )
      .fraction(
        "come_back", \.comeBack,
        "Share of viewers who return to the live edge after replaying; the others stay time-shifted.")
  }
}

/// A break of an event; a property a key of the file.
package struct HalfTimeSettings: SettingsGroup, Equatable {
  /// Time of day at which it begins.
  package var at = SimDuration.zero
  /// How long it lasts.
  package var length = SimDuration.seconds(900)
  /// Share of the viewers who leave within two minutes.
  package var leave = 0.25
  /// Share of these who come back when it ends.
  package var comeBack = 0.8

  /// A quarter of an hour.
  package init() {}

  /// The table of `live[].audience.half_time`.
  package static var settings: SettingsTable<HalfTimeSettings> {
    SettingsTable<HalfTimeSettings>("A break of an event.")
      .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
      .duration("length", \.length.nanoseconds, 60_000_000_000...86_400_000_000_000, "Duration.")
      .fraction("leave", \.leave, "Share of the viewers who leave within two minutes.")
      .fraction("come_back", \.comeBack, "Share of those who return within three minutes of its end.")
      .required("at")
  }
}

extension Scenario {
  /// What speaks against the live channels.
  func contradictionsOfLive(_ object: (String, String, String?) -> Void) {
    let names = live.map(\.name)
    let players = max(1, player.mix.count)
    if (live.count + 1) * players > 255 {
      object("live", "\(live.count) channels for \(players) players exceed the limit of a run", nil)
    }
    for (number, channel) in live.enumerated() {
      let key = "live[\(number)]"
      if names.firstIndex(of: channel.name) != number {
        object("\(key).name", "two channels are called '\(channel.name)'", nil)
      }
      // An event with a day of its own may lie beyond the run.
      let end = channel.day == nil ? SimTime.zero + duration : .distantFuture
      let (begins, ends) = timeOnAir(of: channel)
      let failures = health(of: .encoder, number).faults.count
      if failures > TimelineGaps.most {
        object(key, "its encoder fails \(failures) times; the limit is \(TimelineGaps.most)", nil)
      }
      if begins >= end {
        object("\(key).start", "is outside the run, which starts at 'start' and lasts 'duration'", nil)
      }
      contradictionsOfLength(of: channel) { object("\(key).\($0)", $1, $2) }
      contradictionsOfBreaks(of: channel, from: begins, to: min(end, ends)) { object("\(key).\($0)", $1, $2) }
      guard channel.audience.viewers > 0 else { continue }
      if let format = channel.streamProtocol.format,
        let unable = player.used(player.liveModels).first(where: { !$0.abr.plays(format) })
      {
        object(
          "\(key).protocol", "\(unable.abr.rawValue) cannot play \(channel.streamProtocol.rawValue.uppercased())",
          "choose another player, or \"auto\" for a channel that has both protocols")
      }
      if let curve = AudienceCurve(of: channel, in: self) {
        if curve.knots.allSatisfy({ $0.viewers == 0 }) {
          object(
            "\(key).audience.curve", "has no viewers while the channel is on air",
            LiveAudienceSettings.adviceOnMissedEvent)
        }
        continue
      }
      let kickOff = channel.audience.at.map { moment(SimDuration(nanoseconds: $0), of: channel) } ?? begins
      if kickOff >= min(end, ends) {
        object("\(key).audience.at", "is after the end of the run or the event", nil)
      } else if kickOff < begins {
        object("\(key).audience.at", "the channel is not on air yet", "set an earlier 'start', or none")
      }
      if let whistle = channel.audience.halfTime.map({ moment($0.at, of: channel) }),
        whistle < kickOff || whistle >= ends
      {
        object("\(key).audience.half_time.at", "no viewers are present at that time", nil)
      }
    }
  }

  /// Refuses a channel or a set of ads with more segments or parts than a title can have.
  private func contradictionsOfLength(of channel: LiveChannelSettings, _ object: (String, String, String?) -> Void) {
    let unit = channel.isLowLatency ? "parts" : "segments"
    let limit = SegmentKey.segmentLimit
    // A channel begins up to a window before the run, and its players may look two windows beyond it.
    let length = channel.length.map { SimDuration(nanoseconds: $0) } ?? duration
    if (max(length, duration) + channel.window * 3 + channel.segment * 12) / channel.piece >= Double(limit) {
      object(channel.isLowLatency ? "chunk" : "segment", "the channel would have more than \(limit) \(unit)", nil)
    }
    guard let ads = channel.advertising else { return }
    let each = max(1, (ads.film / channel.segment).rounded()) * (channel.segment / channel.piece)
    if each * Double(ads.films) >= Double(limit) {
      object(
        "advertising.films", "the ads would have more than \(limit) \(unit) together",
        "at most \(Int(Double(limit - 1) / each)) ads of this duration")
    }
  }

  /// The scenario without the channels that nobody watches, so that they change no result.
  package var withoutIdleChannels: Scenario {
    let watched = live.indices.filter { live[$0].audience.viewers > 0 }
    guard watched.count < live.count else { return self }
    var kept = self
    kept.live = watched.map { live[$0] }
    // A failure that now hits nothing stays, because results name the failures by their positions.
    kept.failures = failures.map { failure in
      guard var encoder = failure.kind as? EncoderFailure else { return failure }
      let hit = live.indices.filter { hits(encoder, number: $0) }
      let stillHit = hit.filter(watched.contains)
      encoder.which = (stillHit.isEmpty ? hit : stillHit).map { .name(live[$0].name) }
      return FailureSettings(encoder)
    }
    return kept
  }

  /// When a channel begins, or the run if it has been on before, and when it is over.
  package func timeOnAir(of channel: LiveChannelSettings) -> (begins: SimTime, ends: SimTime) {
    let begins = moment(channel.start.map { SimDuration(nanoseconds: $0) } ?? start, of: channel)
    if channel.start == nil, !channel.isEvent { return (.zero, .distantFuture) }
    return (begins, channel.length.map { begins + SimDuration(nanoseconds: $0) } ?? .distantFuture)
  }

  /// What speaks against the breaks of a channel that can be seen from `begins` to `ends`.
  private func contradictionsOfBreaks(
    of channel: LiveChannelSettings, from begins: SimTime, to ends: SimTime,
    _ object: (String, String, String?) -> Void
  ) {
    let breaks = (channel.advertising?.breaks ?? []).enumerated().map { number, pause in
      let from = moment(pause.at, of: channel)
      return (key: "advertising.breaks[\(number)].at", from: from, to: from + pause.length)
    }
    for (number, pause) in breaks.enumerated() {
      if pause.from < begins || pause.from >= ends {
        object(pause.key, "the channel is not on air at that time, or the run is over", nil)
      } else if let other = breaks.prefix(number).firstIndex(where: { $0.from < pause.to && pause.from < $0.to }) {
        object(pause.key, "overlaps break \(other)", nil)
      }
    }
  }
}
