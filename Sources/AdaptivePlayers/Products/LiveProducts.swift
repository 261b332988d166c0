// How products follow a live stream as their makers ship them. The numbers stand in the file of each product.

public import SimEngine

extension PlayerSettings {
  /// This player for viewers of a live stream.
  ///
  /// hls.js reads playlists, and parts where the stream has low latency; it neither speeds up nor jumps. All others find
  /// segments by the clock and the manifest, as dash.js does, which speeds up and jumps on low-latency streams only. Media3
  /// and Shaka Player change their speed on a low-latency stream with a target, and never jump. Stagefright keeps normal speed.
  ///
  /// - Parameters:
  ///   - target: distance to the live edge that the stream asks for; `nil` for what the player takes by itself: four segments,
  ///     with playlists three, with parts three of these. Media3 takes 30 s where it goes by the clock.
  ///   - playlistLife: how old a playlist may be that the player gets.
  ///   - manifestInterval: how often the manifest is loaded again by players that go by the clock.
  ///   - refusesEarly: whether the server says at once that there is no such segment, and does not wait until there is.
  public func following(
    _ stream: LiveStream, target: SimDuration? = nil, playlistLife: SimDuration = .zero,
    manifestInterval: SimDuration = .seconds(60), refusesEarly: Bool = false
  ) -> PlayerSettings {
    following(
      stream, format: nil, target: target, playlistLife: playlistLife, manifestInterval: manifestInterval,
      refusesEarly: refusesEarly)
  }

  /// The same for a stream that may state its protocol; on HLS every player reads playlists.
  ///
  /// - Parameter isTargetStated: whether the manifest has a `Latency@target` or a hold-back; by default, a low-latency
  ///   stream with a target has.
  package func following(
    _ stream: LiveStream, format: CMCD.Format?, target: SimDuration?, isTargetStated: Bool? = nil,
    playlistLife: SimDuration = .zero,
    manifestInterval: SimDuration = .seconds(60), refusesEarly: Bool = false
  ) -> PlayerSettings {
    var settings = self
    var live = readsPlaylists(on: format) ? Self.byPlaylist(stream, target) : byClock(stream, target)
    addCatchUp(
      to: &live, isLowLatency: stream.isLowLatency,
      isTargetStated: isTargetStated ?? (stream.isLowLatency && target != nil))
    live.format = format
    live.playlistLife = playlistLife
    live.manifestInterval = manifestInterval
    live.asksInVain = refusesEarly && !live.readsPlaylists
    if abr == .media3, live.readsPlaylists {
      // A target duration is a whole number of seconds (RFC 8216, 4.3.3.1).
      live.stuckAfter = .seconds(Media3.stuckTargetDurations * max(1, stream.segmentDuration.seconds.rounded()))
    }
    // Shaka 5.2 counts a suggested delay from the end of the newest whole segment (media/presentation_timeline.js).
    if abr == .shaka, !live.readsPlaylists, !stream.isLowLatency { live.target += stream.segmentDuration }
    settings.live = live
    settings.retries.stream = stream.isLowLatency ? .lowLatency : .live
    settings.options.live = live.delivery
    settings.options.liveTarget = live.target
    // A new rendition needs its playlist, which the preset of hls.js counts already.
    if live.readsPlaylists, abr != .hlsJs { settings.openingRequests += 1 }
    // Media3 waits for at most half its target latency (1.11, DefaultLoadControl.java, `shouldStartPlayback`).
    if abr == .media3 {
      settings.startThreshold = min(startThreshold, live.target / 2)
      settings.resumeThreshold = min(resumeThreshold, live.target / 2)
    }
    return settings
  }

  /// Whether the player reloads playlists on a live stream of a protocol; `nil` for a stream that states none.
  package func readsPlaylists(on format: CMCD.Format?) -> Bool { format == .hls || abr == .hlsJs }

  /// Whether the player loads a playlist for each rendition, on demand or live.
  package var loadsPlaylists: Bool { live?.readsPlaylists ?? (abr == .hlsJs) }

  /// Whether it waits for an initialisation segment before the first segment of a rendition.
  package var awaitsInitialisation: Bool { openingRequests > (loadsPlaylists ? 1 : 0) }

  /// The protocol that the player reports; `nil` if neither the stream nor the player determines it.
  package var format: CMCD.Format? { live?.format ?? abr.onlyFormat }

  /// This live player behind a cache that takes time to get manifests.
  package func fetchingManifests(_ fetch: ManifestFetch) -> PlayerSettings {
    var settings = self
    settings.live?.manifests = fetch
    return settings
  }

  private static func byPlaylist(_ stream: LiveStream, _ target: SimDuration?) -> LiveSettings {
    stream.isLowLatency
      ? LiveSettings(
        delivery: .parts, target: target ?? stream.chunkDuration * HlsJs.delayParts, discovery: .blockingPlaylist)
      : LiveSettings(
        delivery: .segments, target: target ?? stream.segmentDuration * HlsJs.delaySegments, discovery: .playlist)
  }

  private func byClock(_ stream: LiveStream, _ target: SimDuration?) -> LiveSettings {
    let usual =
      abr == .media3 ? Media3.fallbackDelay(window: stream.window) : stream.segmentDuration * DashJs.delaySegments
    var live = LiveSettings(
      delivery: stream.isLowLatency ? .chunks : .segments,
      target: target ?? usual,
      discovery: .clock(every: stream.isLowLatency ? .zero : DashJs.fullBufferInterval))
    live.joinLead = DashJs.joinLead
    return live
  }

  private func addCatchUp(to live: inout LiveSettings, isLowLatency: Bool, isTargetStated: Bool) {
    switch abr {
    case .hlsJs, .stagefright: break
    // Media3 1.11: `updateLiveConfiguration` in DashMediaSource.java and HlsMediaSource.java.
    case .media3: if isTargetStated { live.catchUp = .proportional }
    // Shaka 5.2 follows a service description, which only DASH has (player.js, `onTimeUpdate_`).
    case .shaka: if isTargetStated, !live.readsPlaylists { live.catchUp = .band }
    default:
      guard isLowLatency else { return }
      live.catchUp = abr == .lolPlus ? .curveWithBuffer(range: DashJs.catchUpRange) : .curve(range: DashJs.catchUpRange)
      live.jumpsBeyond = DashJs.jumpsBeyond
    }
  }
}
