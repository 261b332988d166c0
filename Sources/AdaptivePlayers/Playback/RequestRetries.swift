package import SimEngine

/// The timeouts, retries and pathway changes of a player.
///
/// Every driver of a player reports its failed requests to `react`. Products/RetryPresets.swift has the rules of each
/// product.
package struct RequestRetries: Sendable, Equatable {
  package enum Product: Sendable {
    case plain, dashJs, hlsJs, shaka, media3
  }

  package enum Stream: Sendable {
    case onDemand, live, lowLatency
  }

  /// How a player knows of other CDNs.
  package enum Pathways: Sendable {
    /// The manifest has backup URLs.
    case list
    /// Content steering.
    case steering
  }

  /// A request that has failed.
  package struct Attempt {
    package var request: RequestKind
    package var failure: RequestFailure
    package var rendition: Int
    /// Whether the video has arrived, so that only its separate audio has failed.
    package var hasVideo = false
    /// Consecutive errors of that audio, including this attempt.
    package var audioErrors = 0
    /// `nil` if the player has no other CDN to turn to.
    package var pathways: Pathways?

    package init(_ failure: RequestFailure, of request: RequestKind, rendition: Int) {
      self.request = request
      self.failure = failure
      self.rendition = rendition
    }
  }

  package struct Reaction: Sendable {
    package var action: RetryAction
    package var delay: SimDuration
  }

  package var product = Product.plain
  package internal(set) var stream = Stream.onDemand
  /// The values of the real settings that `RealSettings` prints; `nil` for the defaults.
  package var statedTimeout: SimDuration?
  package var statedRetries: Int?

  /// Manifests rarely list more than three CDNs, so a request fails at a third.
  private static let mostPathwayChanges = 2

  package init(_ product: Product = .plain) { self.product = product }

  /// Counts a failed attempt, adds its rendition to `excluded` if the player leaves it, and decides what follows.
  package func react(
    to attempt: Attempt, counts: inout RetryCounts, excluded: inout ExcludedRenditions, at now: SimTime
  ) -> Reaction {
    guard attempt.audioErrors > 0 else { return reactToTrack(attempt, counts: &counts, excluded: &excluded, at: now) }
    // The audio has no other rendition to turn to, and a video rendition is never excluded for it.
    var single = ExcludedRenditions(renditions: 1)
    var audioCounts = RetryCounts()
    let videoErrors = addsUpFailures && !attempt.hasVideo ? counts[.segment] + 1 : 0
    audioCounts[.segment] = attempt.audioErrors - 1 + videoErrors
    let ofAudio = Attempt(.error, of: .segment, rendition: 0)
    let audio = reactToTrack(ofAudio, counts: &audioCounts, excluded: &single, at: now)
    if attempt.hasVideo { counts.segmentArrives() }
    if attempt.hasVideo || audio.action == .fail && attempt.request == .segment { return audio }
    let video = reactToTrack(attempt, counts: &counts, excluded: &excluded, at: now)
    guard video.action == .retry, attempt.request == .segment else { return video }
    return Reaction(action: audio.action, delay: max(video.delay, audio.delay))
  }

  private func reactToTrack(
    _ attempt: Attempt, counts: inout RetryCounts, excluded: inout ExcludedRenditions, at now: SimTime
  ) -> Reaction {
    let rule = rule(for: attempt)
    counts[attempt.request] += 1
    let failures = counts[attempt.request]
    let delay = rule.backoff.delay(afterFailures: failures)
    let isExhausted = rule.retries.map { failures > $0 } ?? false
    let leavesRendition = isExhausted || rule.exclusion?.isImmediate == true
    let mayMove = attempt.pathways != nil && counts.pathwayChanges < Self.mostPathwayChanges
    if mayMove, rule.pathwayChange == .withRetry, !isExhausted {
      counts.pathwayChanges += 1
      return Reaction(action: .changePathway, delay: delay)
    }
    if mayMove, rule.pathwayChange == .atOnce { return changePathway(&counts) }
    let reportedAt = now + rule.reportDelay
    if let exclusion = rule.exclusion, leavesRendition, excluded.hasAlternative(to: attempt.rendition, at: reportedAt) {
      excluded.exclude(attempt.rendition, until: exclusion.duration.map { reportedAt + $0 } ?? .distantFuture)
      counts.excluded = addsUpFailures ? counts.segment : 0
      counts.segment = counts.excluded
      counts.smallFile = 0
      return Reaction(action: .retry, delay: rule.reportDelay)
    }
    if mayMove, rule.pathwayChange == .atLast, leavesRendition { return changePathway(&counts) }
    guard isExhausted else { return Reaction(action: .retry, delay: delay) }
    if rule.lastResort == .retry || rule.lastResort == .awaitWindow { counts = RetryCounts() }
    let lastDelay = rule.lastResort == .failIfStarved ? delay : rule.reportDelay + rule.roundDelay
    return Reaction(action: rule.lastResort, delay: lastDelay)
  }

  private func changePathway(_ counts: inout RetryCounts) -> Reaction {
    let changes = counts.pathwayChanges + 1
    counts = RetryCounts()
    counts.pathwayChanges = changes
    return Reaction(action: .changePathway, delay: .zero)
  }

  /// The ABR algorithm has given up a request; hls.js keeps the errors of its rendition, and therefore avoids it.
  package func abandons(rendition: Int, counts: inout RetryCounts, excluded: inout ExcludedRenditions) {
    guard addsUpFailures, counts.segment > counts.excluded else { return }
    excluded.exclude(rendition, until: .distantFuture)
    counts.excluded = counts.segment
  }

  /// An initialisation segment has arrived, so the segment after it has its own attempts.
  package func initialisationArrives(counts: inout RetryCounts) {
    if !addsUpFailures { counts.segment = 0 }
  }
}
