package import SimEngine

/// What a player does about a segment request that gets no response.
package struct RequestRetries: Sendable, Equatable {
  /// Time until the player gives an attempt up.
  package var timeout = SimDuration.seconds(10)
  /// Retries before a fatal error; `nil` for as many as the viewer has patience for.
  package var limit: Int?
  /// The delay before the first retry, and how much longer each further one is.
  var delay = SimDuration.zero
  var delayStep = SimDuration.zero

  private static let longestDelay = SimDuration.seconds(5)

  /// The delay before the retry that follows so many failed attempts.
  package func delay(afterFailures failures: Int) -> SimDuration {
    min(Self.longestDelay, delay + delayStep * Int64(failures - 1))
  }

  /// dash.js: `fragmentRequestTimeout`, `retryAttempts` and `retryIntervals` in core/Settings.js.
  static let dashJs = RequestRetries(timeout: .seconds(20), limit: 3, delay: .seconds(1))
  /// hls.js: `maxTimeToFirstByteMs` and `timeoutRetry` of `fragLoadPolicy` in config.ts.
  static let hlsJs = RequestRetries(timeout: .seconds(10), limit: 4)
  /// Shaka Player: `connectionTimeout`, `maxAttempts` and `baseDelay` in net/backoff.js.
  static let shaka = RequestRetries(timeout: .seconds(10), limit: 1, delay: .seconds(1))
  /// Media3: the timeouts of DefaultHttpDataSource, and DefaultLoadErrorHandlingPolicy.
  static let media3 = RequestRetries(timeout: .seconds(8), limit: 3, delayStep: .seconds(1))
}
