package import SimEngine

/// What a player does about a segment request that gets no response; `errors` has its handling of HTTP errors.
package struct RequestRetries: Sendable, Equatable {
  /// What follows the last retry.
  package enum Exhaustion: Sendable {
    case fails
    /// The player goes on retrying, and fails when its buffer is empty.
    case failsWhenStarved
    /// The player tries each of its other renditions once.
    case triesOtherRenditions
    /// The player begins a new round of attempts.
    case startsOver
  }

  /// When a player with content steering leaves a silent pathway by itself.
  package enum PathwayChange: Sendable {
    case afterTimeout, afterLastAttempt, never
  }

  /// Time until the player gives an attempt up.
  package private(set) var timeout = SimDuration.seconds(10)
  /// The same for a download that had begun, where the player watches its progress.
  package private(set) var stallTimeout: SimDuration?
  /// The longest time from a request to its last byte, where `timeout` ends with the first byte.
  package private(set) var loadTimeout: SimDuration?
  /// The longest time from a request to its last byte; `nil` for any.
  package private(set) var wholeTimeout: SimDuration?
  /// Whether timeouts and errors use up the same attempts.
  package private(set) var sharesAttempts = false
  /// Retries of one request; `nil` for as many as the viewer has patience for.
  private(set) var limit: Int?
  /// The delay before the first retry, and how much longer each further one is.
  var delay = SimDuration.zero
  var delayStep = SimDuration.zero
  package private(set) var exhaustion = Exhaustion.fails
  package private(set) var pathwayChange = PathwayChange.afterTimeout
  /// Whether a retry has the URL of the first attempt, even if the steering manifest has changed.
  package private(set) var repeatsURL = false
  /// How long the player avoids a pathway that it has left by itself.
  package private(set) var pathwayPenalty = SimDuration.zero
  /// Whether the scenario has set the limit.
  private(set) var isLimitFixed = false
  package private(set) var errors = HTTPErrorPolicy()
  /// Replaces `errors` if the playlist of a rendition fails before its segment, for a player that loads playlists.
  package private(set) var playlistErrors: HTTPErrorPolicy?

  private static let longestDelay = SimDuration.seconds(5)
  /// Shaka Player waits `baseDelay` before it reports the failure (streaming_engine.js), and 0.1 s more until it retries.
  private static let delayOfNewRound = SimDuration.milliseconds(1_100)

  /// Replaces all timeouts.
  package mutating func fix(timeout: SimDuration) {
    wholeTimeout = wholeTimeout == self.timeout ? timeout : nil
    self.timeout = timeout
    stallTimeout = nil
    loadTimeout = nil
  }

  /// Makes the player give up after exactly so many retries, on any stream.
  package mutating func fix(limit: Int) {
    self.limit = limit
    exhaustion = .fails
    isLimitFixed = true
    errors = HTTPErrorPolicy(retries: limit, backoff: errors.backoff)
    playlistErrors = nil
  }

  /// Whether so many failures in a row have used up the player's attempts.
  package func isExhausted(afterFailures failures: Int, renditions: Int) -> Bool {
    guard let limit, exhaustion != .startsOver else { return false }
    return failures > limit + (exhaustion == .triesOtherRenditions ? renditions - 1 : 0)
  }

  /// The delay before whatever follows so many failed attempts.
  package func delay(afterFailures failures: Int) -> SimDuration {
    if let limit {
      if exhaustion == .fails, failures > limit { return .zero }
      if exhaustion == .startsOver, failures.isMultiple(of: limit + 1) { return Self.delayOfNewRound }
    }
    return min(Self.longestDelay, delay + delayStep * Int64(failures - 1))
  }

  /// Decides on an attempt that has ended with an HTTP error, and counts that error.
  ///
  /// - Parameters:
  ///   - failed: the request that the error is for, in the rendition of the video.
  ///   - audioErrors: consecutive errors of the separate audio, including this attempt.
  package func react(
    to failed: HTTPErrorCounts.Request, audioErrors: Int, rendition: Int, counts: inout HTTPErrorCounts,
    excluded: inout ExcludedRenditions, at now: SimTime
  ) -> HTTPErrorPolicy.Reaction {
    if failed == .playlist, let playlistErrors {
      let count = Int(counts.playlist) + 1
      let reaction = playlistErrors.react(toErrors: count, rendition: rendition, excluded: &excluded, at: now)
      counts.playlist = reaction.resetsRetries ? 0 : UInt8(clamping: count)
      return reaction
    }
    let count = failed == .audioOnly ? 0 : Int(counts.video) + 1
    let reaction = errors.react(
      videoErrors: count, audioErrors: audioErrors, rendition: rendition, excluded: &excluded, at: now)
    counts.video = reaction.resetsRetries ? 0 : UInt8(clamping: count)
    return reaction
  }

  /// The behaviour of a player on a live stream.
  func live(for abr: AbrName, isLowLatency: Bool) -> RequestRetries {
    var live = self
    // Shaka Player: `defaultStreamingFailureCallback_` in player.js.
    if abr == .shaka, !isLimitFixed {
      live.exhaustion = .startsOver
      live.errors.lastResort = .retry
    }
    // hls.js: `onFragmentOrKeyLoadError` in base-stream-controller.ts treats the segment as a gap.
    if abr == .hlsJs, !isLimitFixed { live.errors.lastResort = .skipSegment }
    guard [.dashJs, .lolPlus, .l2a].contains(abr) else { return live }
    // dash.js reports the error, but seeks and plays on once the window has passed its position.
    if !isLimitFixed { live.errors.lastResort = .awaitWindow }
    // dash.js: `lowLatencyMultiplyFactor` and `lowLatencyReductionFactor` in core/Settings.js.
    if isLowLatency {
      if !isLimitFixed { live.limit = limit.map { $0 * 5 } }
      live.delay = SimDuration(nanoseconds: delay.nanoseconds / 10)
      live.errors.retries = live.limit
      live.errors.backoff = .constant(live.delay)
    }
    return live
  }

  /// dash.js: `fragmentRequestTimeout`, `retryAttempts` and `retryIntervals` in core/Settings.js, and net/HTTPLoader.js.
  static let dashJs = RequestRetries(
    timeout: .seconds(20), wholeTimeout: .seconds(20), sharesAttempts: true, limit: 3, delay: .seconds(1),
    pathwayChange: .afterLastAttempt, repeatsURL: true,
    errors: .dashJs)
  /// hls.js: `fragLoadPolicy` in config.ts, error-controller.ts and content-steering-controller.ts.
  static let hlsJs = RequestRetries(
    timeout: .seconds(10), loadTimeout: .seconds(120), wholeTimeout: .seconds(120), limit: 4,
    exhaustion: .triesOtherRenditions,
    pathwayChange: .afterLastAttempt, pathwayPenalty: .seconds(300), errors: .hlsJs, playlistErrors: .hlsJsPlaylists)
  /// Shaka Player: `timeout`, `connectionTimeout`, `stallTimeout`, `maxAttempts` and `baseDelay` in net/backoff.js.
  static let shaka = RequestRetries(
    timeout: .seconds(10), stallTimeout: .seconds(5), wholeTimeout: .seconds(30), limit: 1, delay: .seconds(1),
    errors: .shaka)
  /// Media3: the timeouts of DefaultHttpDataSource, Loader, and DefaultLoadErrorHandlingPolicy.
  static let media3 = RequestRetries(
    timeout: .seconds(8), limit: 3, delayStep: .seconds(1), exhaustion: .failsWhenStarved, pathwayChange: .never,
    repeatsURL: true, errors: .media3)
}
