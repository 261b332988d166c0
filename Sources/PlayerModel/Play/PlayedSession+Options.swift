internal import SimEngine
internal import TextFormats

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

  /// Plays a title.
  init(title: PlayTitle, trace: NetworkTrace, options: PlayOptions) {
    let settings = options.playerSettings(for: title)
    let segments = options.movieSeconds.map(title.segmentCount(reaching:))
    self.init(
      settings.label, settings: settings, title: title, network: options.network(trace), segments: segments,
      audioKbps: options.audioKbps, abandons: options.abandons, seek: options.seek)
  }

  /// Follows a stream.
  init(stream: LiveStream, live options: LiveOptions, title: PlayTitle, trace: NetworkTrace, _ play: PlayOptions) {
    let settings = options.player(play.playerSettings(for: title), on: stream, of: title)
    self.init(
      settings.label, settings: settings, stream: stream, title: title, network: play.network(trace),
      entry: options.entry, duration: options.duration, audioKbps: play.audioKbps, abandons: play.abandons)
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
