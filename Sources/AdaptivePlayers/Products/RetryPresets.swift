// The timeouts, retries and pathway changes of each product, from these sources:
//
//   dash.js 5.1.1   core/Settings.js, net/HTTPLoader.js, net/FetchLoader.js, FragmentController.js, ContentSteeringSelector.js
//   hls.js 1.6.15   config.ts, error-controller.ts, base-stream-controller.ts, content-steering-controller.ts
//   Shaka 5.2.4     net/backoff.js, net/networking_engine.js, streaming_engine.js, content_steering_manager.js, player.js
//   Media3 1.11     DefaultHttpDataSource, Loader, DefaultLoadErrorHandlingPolicy, HlsChunkSource

package import SimEngine

extension RequestRetries {
  /// When the time-shift window of a live stream cancels a request that has had no response.
  package enum WindowCut: Sendable {
    /// When it passes the playhead. The seek that follows does not end, so the next request is not cancelled.
    case once
    /// Whenever the segment leaves it.
    case always
  }

  /// Stands for the time after which a browser gives up a request that has no timeout of its own.
  private static let browserTimeout = SimDuration.seconds(300)

  /// The time for which the player waits for a first byte.
  package func timeout(of request: RequestKind) -> SimDuration {
    switch (product, request) {
    case (.dashJs, .manifest), (.hlsJs, .playlist), (.shaka, .manifest), (.shaka, .playlist): .seconds(10)
    case (.hlsJs, .manifest): .seconds(20)
    // FetchLoader.js, which loads at low latency, has no timeout.
    case (.dashJs, _): stream == .lowLatency ? Self.browserTimeout : statedTimeout ?? .seconds(20)
    case (.media3, _): statedTimeout ?? .seconds(8)
    case (.hlsJs, _), (.shaka, _), (.plain, _): statedTimeout ?? .seconds(10)
    }
  }

  /// The longest time from the request of a segment to its last byte; `nil` for any.
  package var wholeTimeout: SimDuration? {
    switch product {
    case .dashJs: timeout(of: .segment)
    case .hlsJs: max(.seconds(120), timeout(of: .segment))
    case .shaka: max(.seconds(30), timeout(of: .segment))
    case .media3, .plain: nil
    }
  }

  /// The time for which the player waits for the rest of a response that has stopped; `nil` for its usual timeout.
  package var stallTimeout: SimDuration? { product == .shaka ? .seconds(5) : nil }

  /// Whether only `wholeTimeout` and the ABR algorithm end a response that has stopped.
  package var awaitsWholeTimeout: Bool { product == .hlsJs }

  /// Whether a retry has the URL of the first attempt, even if the steering manifest has changed.
  package var repeatsURL: Bool { product == .dashJs || product == .media3 }

  /// Whether the failures of all renditions, and of separate audio, use up the same retries.
  var addsUpFailures: Bool { product == .hlsJs }

  package var windowCut: WindowCut? {
    guard stream != .onDemand else { return nil }
    return product == .dashJs ? .once : product == .shaka ? .always : nil
  }

  /// How long the player avoids a CDN that it has left by itself; `nil` for the rest of the session.
  ///
  /// - Parameter timeToLive: that of the steering manifest.
  package func ban(with pathways: Pathways, timeToLive: SimDuration) -> SimDuration? {
    switch (product, pathways) {
    case (.dashJs, .list), (.hlsJs, .list): nil
    case (.dashJs, .steering): timeToLive
    case (.hlsJs, .steering), (.media3, _): .seconds(300)
    case (.shaka, .list): .zero
    case (.shaka, .steering), (.plain, _): .seconds(60)
    }
  }

  /// Whether the player notices the end of a ban only with its next steering manifest.
  package var returnsWithSteeringManifest: Bool { product == .hlsJs }

  package func rule(for attempt: Attempt) -> RetryRule {
    switch product {
    case .dashJs: ofDashJs(attempt.request)
    case .hlsJs: ofHlsJs(attempt.request, attempt.failure)
    case .shaka: ofShaka(attempt.request, attempt.failure)
    case .media3: ofMedia3(attempt)
    case .plain:
      RetryRule(
        retries: statedRetries, backoff: .constant(attempt.failure == .timeout ? .zero : .seconds(1)),
        pathwayChange: attempt.failure == .error ? .never : .atOnce)
    }
  }

  private func ofDashJs(_ request: RequestKind) -> RetryRule {
    guard request == .segment else { return RetryRule(retries: 3, backoff: .constant(.milliseconds(500))) }
    var rule = RetryRule(retries: statedRetries ?? 3, backoff: .constant(.seconds(1)), pathwayChange: .atLast)
    // On a live stream it reports the error, but seeks and plays on once the window has passed its position.
    if stream != .onDemand { rule.lastResort = .awaitWindow }
    if stream == .lowLatency {
      // FetchLoader.js of 5.1.1 ends a failed request twice, so retries multiply and do not run out.
      if rule.retries != 0 { rule.retries = nil }
      rule.backoff = .constant(.milliseconds(100))
    }
    return rule
  }

  private func ofHlsJs(_ request: RequestKind, _ failure: RequestFailure) -> RetryRule {
    var rule = RetryRule()
    switch (request, failure) {
    case (_, .refusal): rule.retries = 0
    case (.manifest, .error): rule.retries = 1
    case (.manifest, .timeout), (.playlist, _): rule.retries = 2
    case (.segment, .timeout): rule.retries = statedRetries ?? 4
    case (.segment, .error): rule.retries = statedRetries ?? 6
    }
    if failure == .error { rule.backoff = .exponential(limit: .seconds(8)) }
    guard request != .manifest else { return rule }
    // Its ABR controller never returns to a rendition that has failed.
    rule.exclusion = RetryRule.Exclusion()
    rule.pathwayChange = .atLast
    if request == .segment, stream != .onDemand { rule.lastResort = .skipSegment }
    return rule
  }

  private func ofShaka(_ request: RequestKind, _ failure: RequestFailure) -> RetryRule {
    guard request != .manifest else { return RetryRule(retries: 1, backoff: .constant(.seconds(1))) }
    let baseDelay: SimDuration = stream == .lowLatency ? .milliseconds(100) : .seconds(1)
    var rule = RetryRule(retries: 1, backoff: .constant(baseDelay), reportDelay: baseDelay, pathwayChange: .withRetry)
    if stream != .onDemand {
      rule.lastResort = .retry
      rule.roundDelay = failure == .timeout ? .milliseconds(100) : baseDelay
    }
    guard request == .segment else { return rule }
    rule.retries = statedRetries ?? 1
    // `maxDisabledTime`; a timeout disables no stream.
    if failure != .timeout { rule.exclusion = .init(duration: stream == .lowLatency ? .seconds(1) : .seconds(30)) }
    return rule
  }

  /// Its number of retries is a minimum.
  ///
  /// It has content steering only for HLS, and a list of CDNs is taken to be DASH.
  private func ofMedia3(_ attempt: Attempt) -> RetryRule {
    var rule = RetryRule(retries: statedRetries ?? 3, backoff: .linear(limit: .seconds(5)), lastResort: .failIfStarved)
    guard attempt.failure == .error, attempt.request != .manifest else { return rule }
    rule.exclusion = RetryRule.Exclusion(duration: .seconds(60), isImmediate: true)
    rule.pathwayChange = attempt.pathways == .list ? .atOnce : .atLast
    return rule
  }
}
