// What each player makes of the delays that a live manifest states or omits.

internal import MediaFormats
internal import SimEngine

/// Where a player wants to be on the stream of a manifest; times in seconds.
struct LiveDelay {
  /// The distance to the live edge at which it joins; `nil` leaves that to `PlayerSettings.following`.
  var seconds: Double?
  /// How much further behind the latency lies that it steers to.
  var beyondSeconds = 0.0

  /// - Parameter format: the protocol of the manifest; `nil` unless that is live, and the player can play it.
  init(of abr: AbrName, _ hints: LiveHints, format: CMCD.Format?, segment: Double, chunk: Double) {
    let isLowLatency = chunk < segment
    seconds = hints.statedDelaySeconds(isLowLatency: isLowLatency)
    switch (abr, format) {
    case (.hlsJs, .hls), (.media3, .hls):
      // hls.js 1.6.15: latency-controller.ts, `targetLatency`. Media3 1.11: HlsMediaSource.java, `getTargetLiveOffsetUs`.
      let count = Double(HlsJs.delaySegments)
      let usual = hints.targetDurationSeconds.map { max(count * segment, min(count * $0, hints.windowSeconds ?? 0)) }
      seconds = Self.startDelay(of: abr, hints) ?? seconds ?? (isLowLatency ? nil : usual)
    case (.media3, .dash):
      // Media3 1.11: DashMediaSource.java, `updateLiveConfiguration`.
      let fallback = Media3.fallbackDelay(window: .seconds(hints.windowSeconds ?? LiveHints.delays.upperBound)).seconds
      seconds = max(seconds ?? fallback, hints.minBufferSeconds ?? 0)
    case (.shaka, .dash):
      // Shaka 5.2 takes no delay from a service description (dash/dash_parser.js), and counts its own from the newest
      // media that is complete (media/presentation_timeline.js, `getLiveEdge_`). `following` adds a whole segment.
      let usual = hints.minBufferSeconds.map { min(Shaka.delayPerMinBufferTime * $0, hints.windowSeconds ?? .infinity) }
      guard let presentationDelay = hints.suggestedDelaySeconds ?? usual else { return }
      seconds = presentationDelay + (isLowLatency ? chunk : 0)
      // It measures its latency from the end of its seek range, which lies that delay behind (player.js, `onTimeUpdate_`).
      beyondSeconds = hints.targetSeconds ?? 0
    case (.shaka, .hls): seconds = Self.startDelay(of: abr, hints) ?? seconds
    default: break
    }
  }

  /// The delay that `EXT-X-START` gives a player; `nil` if there is none, or the preset ignores it.
  ///
  /// hls.js 1.6.15 (base-stream-controller.ts, `setStartPosition`) and Shaka 5.2.4 (hls/hls_parser.js) prefer the tag of
  /// the master playlist. Media3 1.11 reads only that of the media playlist (HlsMediaSource.java).
  static func startDelay(of abr: AbrName, _ hints: LiveHints) -> Double? {
    guard [.hlsJs, .shaka, .media3].contains(abr), let window = hints.windowSeconds,
      let offset = (abr == .media3 ? nil : hints.masterStartSeconds) ?? hints.startSeconds
    else { return nil }
    return max(LiveHints.delays.lowerBound, offset < 0 ? min(-offset, window) : window - offset)
  }
}
