package import SimEngine

/// What a player does when a request is answered with an HTTP error, such as 503.
///
/// It retries with a back-off, then excludes the rendition and tries another, and gives up when none is left.
package struct HTTPErrorPolicy: Sendable, Equatable {
  /// How the delay grows from one retry to the next.
  enum Backoff: Sendable, Equatable {
    case constant(SimDuration)
    /// No delay before the first retry, and a second more before each further one.
    case linear(limit: SimDuration)
    /// A second before the first retry, and twice as much before each further one.
    case exponential(limit: SimDuration)

    /// The delay after a number of consecutive errors, from 1.
    func delay(afterErrors errors: Int) -> SimDuration {
      switch self {
      case .constant(let delay): delay
      case .linear(let limit): min(limit, .seconds(Double(errors - 1)))
      case .exponential(let limit): min(limit, .seconds(Double(1 << min(errors - 1, 16))))
      }
    }
  }

  /// How a player avoids a rendition that has failed.
  struct Exclusion: Sendable, Equatable {
    /// `nil` for the rest of the session.
    var duration: SimDuration?
    /// Whether the first error excludes the rendition, so that only the last one is retried.
    var isImmediate = false
    /// Whether the next rendition has retries of its own.
    var resetsRetries = true
  }

  /// What the player does at the end of a delay.
  package enum Action: BitwiseCopyable, Sendable {
    case retry
    case fail
    /// It retries as long as its buffer is not empty.
    case failIfStarved
    /// It goes on with the next segment of a live stream.
    case skipSegment
    /// It loads nothing until the segment has left the time-shift window of a live stream.
    case awaitWindow
  }

  /// The reaction to one error.
  package struct Reaction: Sendable {
    package var action: Action
    package var delay: SimDuration
    /// Whether the next error counts as the first again.
    package var resetsRetries = false
  }

  /// Retries of one request; `nil` for as many as the viewer has patience for.
  var retries: Int?
  var backoff = Backoff.constant(.seconds(1))
  /// The delay between the last error of a request and the exclusion or `lastResort`.
  var reportDelay = SimDuration.zero
  var exclusion: Exclusion?
  /// What follows the last retry when no other rendition is left.
  var lastResort = Action.fail
  /// Whether the errors of video and of separate audio use up the same retries.
  var sharesRetries = false

  /// Decides on an error for a rendition, and adds that to `excluded` if the player leaves it.
  ///
  /// - Parameter errors: consecutive errors, including this one.
  package func react(
    toErrors errors: Int, rendition: Int, excluded: inout ExcludedRenditions, at now: SimTime
  ) -> Reaction {
    let delay = backoff.delay(afterErrors: errors)
    let isExhausted = retries.map { errors > $0 } ?? false
    let reportedAt = now + reportDelay
    if let exclusion, isExhausted || exclusion.isImmediate, excluded.hasAlternative(to: rendition, at: reportedAt) {
      excluded.exclude(rendition, until: exclusion.duration.map { reportedAt + $0 } ?? .distantFuture)
      return Reaction(action: .retry, delay: reportDelay, resetsRetries: exclusion.resetsRetries)
    }
    guard isExhausted else { return Reaction(action: .retry, delay: delay) }
    switch lastResort {
    case .retry: return Reaction(action: .retry, delay: reportDelay + delay, resetsRetries: true)
    case .failIfStarved: return Reaction(action: .failIfStarved, delay: delay)
    case .fail, .skipSegment: return Reaction(action: lastResort, delay: reportDelay)
    case .awaitWindow: return Reaction(action: .awaitWindow, delay: reportDelay, resetsRetries: true)
    }
  }

  /// Decides on an attempt in which the video, its separate audio or both have failed.
  ///
  /// The audio has no other rendition to turn to, and a video rendition is never excluded for it.
  ///
  /// - Parameters:
  ///   - videoErrors: consecutive errors of the video; 0 if it has arrived.
  ///   - audioErrors: the same for the audio.
  package func react(
    videoErrors: Int, audioErrors: Int, rendition: Int, excluded: inout ExcludedRenditions, at now: SimTime
  ) -> Reaction {
    guard audioErrors > 0 else {
      return react(toErrors: videoErrors, rendition: rendition, excluded: &excluded, at: now)
    }
    var single = ExcludedRenditions(renditions: 1)
    let audio = react(
      toErrors: audioErrors + (sharesRetries ? videoErrors : 0), rendition: 0, excluded: &single, at: now)
    guard videoErrors > 0, audio.action != .fail else { return audio }
    var both = react(toErrors: videoErrors, rendition: rendition, excluded: &excluded, at: now)
    if both.action == .retry { (both.action, both.delay) = (audio.action, max(both.delay, audio.delay)) }
    return both
  }

  /// dash.js: `retryAttempts` and `retryIntervals` in core/Settings.js.
  static let dashJs = HTTPErrorPolicy(retries: 3)
  /// hls.js: `fragLoadPolicy.errorRetry` in config.ts.
  ///
  /// The error controller adds up the errors of all levels and of audio, and the ABR controller never returns to a level
  /// that had one.
  static let hlsJs = HTTPErrorPolicy(
    retries: 6, backoff: .exponential(limit: .seconds(8)), exclusion: Exclusion(resetsRetries: false),
    sharesRetries: true)
  /// hls.js: `playlistLoadPolicy.errorRetry` in config.ts.
  static let hlsJsPlaylists = HTTPErrorPolicy(
    retries: 2, backoff: .exponential(limit: .seconds(8)), exclusion: Exclusion())
  /// Shaka Player: `maxAttempts` and `baseDelay` in net/backoff.js, and `handleStreamingError_` with `maxDisabledTime`.
  static let shaka = HTTPErrorPolicy(
    retries: 1, reportDelay: .seconds(1), exclusion: Exclusion(duration: .seconds(30)))
  /// Media3: DefaultLoadErrorHandlingPolicy.
  static let media3 = HTTPErrorPolicy(
    retries: 3, backoff: .linear(limit: .seconds(5)), exclusion: Exclusion(duration: .seconds(60), isImmediate: true),
    lastResort: .failIfStarved)
}
