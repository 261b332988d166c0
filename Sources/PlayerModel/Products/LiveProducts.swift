// How products follow a live stream as their makers ship them. The numbers stand in DashJs.swift and HlsJs.swift.

public import SimEngine

extension PlayerSettings {
  /// This player for viewers of a live stream.
  ///
  /// hls.js reads playlists, and parts where the stream has low latency; it neither speeds up nor jumps. All others find
  /// segments by the clock and the manifest, as dash.js does, which speeds up and jumps on low-latency streams only. Media3,
  /// Stagefright and Shaka Player keep normal speed.
  ///
  /// - Parameters:
  ///   - target: distance to the live edge that the stream asks for; `nil` for what the player takes by itself: four segments,
  ///     with playlists three, with parts three of these.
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
  package func following(
    _ stream: LiveStream, format: CMCD.Format?, target: SimDuration?, playlistLife: SimDuration = .zero,
    manifestInterval: SimDuration = .seconds(60), refusesEarly: Bool = false
  ) -> PlayerSettings {
    var settings = self
    var live = readsPlaylists(on: format) ? Self.byPlaylist(stream, target) : Self.byClock(stream, target)
    if stream.isLowLatency { addCatchUp(to: &live) }
    live.format = format
    live.playlistLife = playlistLife
    live.manifestInterval = manifestInterval
    live.asksInVain = refusesEarly && !live.readsPlaylists
    settings.live = live
    settings.retries = retries.live(for: abr, isLowLatency: stream.isLowLatency)
    settings.options.live = live.delivery
    settings.options.liveTarget = live.target
    // A new rendition needs its playlist, which the preset of hls.js counts already.
    if live.readsPlaylists, abr != .hlsJs { settings.openingRequests += 1 }
    // Media3 waits for at most half its target latency (`DefaultLoadControl.shouldStartPlayback`).
    if abr == .media3, let level = parameters.startupBuffer { settings.startThreshold = min(level, live.target / 2) }
    return settings
  }

  /// Whether the player reloads playlists on a live stream of a protocol; `nil` for a stream that states none.
  package func readsPlaylists(on format: CMCD.Format?) -> Bool { format == .hls || abr == .hlsJs }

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

  private static func byClock(_ stream: LiveStream, _ target: SimDuration?) -> LiveSettings {
    var live = LiveSettings(
      delivery: stream.isLowLatency ? .chunks : .segments,
      target: target ?? stream.segmentDuration * DashJs.delaySegments,
      discovery: .clock(every: stream.isLowLatency ? .zero : DashJs.fullBufferInterval))
    live.joinLead = DashJs.joinLead
    return live
  }

  private func addCatchUp(to live: inout LiveSettings) {
    switch abr {
    case .hlsJs, .media3, .stagefright, .shaka: return
    case .lolPlus: live.catchUp = .curveWithBuffer(range: DashJs.catchUpRange)
    default: live.catchUp = .curve(range: DashJs.catchUpRange)
    }
    live.jumpsBeyond = DashJs.jumpsBeyond
  }
}
