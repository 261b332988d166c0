// What all sessions of one kind of player have in common. Shared by the sessions, so it costs them nothing.

public import SimEngine

/// How a player estimates its network.
package enum EstimatorSettings: Sendable, Equatable {
  /// A fast and a slow exponential average with half lives in seconds of transfer.
  case dualEwma(fastSeconds: Double, slowSeconds: Double)
  /// The same over whole requests, the wait for the first byte included.
  case wholeRequests(fastSeconds: Double, slowSeconds: Double)
  /// A summary of the last transfers, at most five.
  case recent(RecentSamples.Summary, window: Int)
  /// As dash.js 5.1 does.
  case dashJs
  /// As hls.js 1.6 does.
  case hlsJs

  /// An estimator without samples.
  func makeEstimator() -> ThroughputEstimator {
    switch self {
    case .dualEwma(let fast, let slow):
      .dualEwma(DualEwma(fastHalfLifeSeconds: fast, slowHalfLifeSeconds: slow))
    case .wholeRequests(let fast, let slow):
      .wholeRequests(DualEwma(fastHalfLifeSeconds: fast, slowHalfLifeSeconds: slow))
    case .recent(let summary, let window): .recent(RecentSamples(summary, window: window))
    case .dashJs: .dashJs(DashJsThroughput())
    case .hlsJs: .hlsJs(HlsJsThroughput())
    }
  }
}

/// What a player measures its throughput over.
package enum ThroughputSpan: String, CaseIterable, Sendable {
  /// First byte to last byte: what a cache answers at once looks like a fast network.
  case transfer
  /// Request to last byte, without the round trip: waiting for a cache to fetch counts as a slow network.
  case request
}

/// When a buffer takes more than its usual capacity.
package enum BufferGrowth: Sendable, Equatable {
  /// Never.
  case none
  /// At the highest quality, and more so of a title of at least `long`.
  case atTop(SimDuration, ofLongTitle: SimDuration, long: SimDuration)
  /// While it holds fewer bytes than that at the bitrate of the last quality, and never beyond `most`.
  case bytes(Int64, most: SimDuration)
}

/// The parameters of a player: rule, estimator, buffer marks.
public struct PlayerSettings: Sendable, Equatable {
  /// The bitrate rule.
  public var abr = AbrName.bola
  /// Options of the rule.
  package var options = RuleOptions()
  /// How the network is estimated.
  package var estimator = EstimatorSettings.dualEwma(fastSeconds: 3, slowSeconds: 8)
  /// What throughput is measured over.
  package var throughputOver = ThroughputSpan.transfer
  /// What is believed of the network before the first transfer, in kbit/s.
  public var initialThroughputKbps = 1000.0
  /// Bytes that must have arrived before the estimator is believed.
  var trustedAfterBytes: Int64 = 0
  /// Total transfer time after which the estimate is trusted even without `trustedAfterBytes`, in milliseconds.
  package var trustedAfterTransferMs = Float.infinity
  /// Most media the buffer takes, unless `bufferGrowth` says more.
  public var bufferCapacity = SimDuration.seconds(25)
  /// When the buffer takes more.
  package var bufferGrowth = BufferGrowth.none
  /// Whether the user has stated `bufferCapacity`.
  package private(set) var isBufferStated = false
  /// The most bytes that the buffer holds; `nil` for any number.
  var byteLimit: ByteLimit?
  /// Whether a segment is fetched as long as the buffer has any room, not only if it fits.
  var takesAnyRoom = false
  /// How often a full buffer is looked at; at once where there is room again if it is zero.
  var fullBufferInterval = SimDuration.zero
  /// Time that the page and the player's own code take until the first picture, beside what the network takes.
  package var pageTime = SimDuration.zero
  /// Round trips from play to the first segment request: connection, manifest, playlist, initialisation segment.
  package var setupRoundTrips = 4.0
  /// Small files that the first use of a quality needs, a round trip each: initialisation segment, playlist.
  package var openingRequests = 0
  /// The player's processing time before each request but the first.
  package var requestDelay = SimDuration.zero
  /// Replaces `requestDelay` when the quality changes.
  package var switchDelay = SimDuration.zero
  /// Buffered media that starts playback; the first segment starts it if this is zero.
  public var startThreshold = SimDuration.zero
  /// Buffered media that ends a stall or a jump; the first segment ends it if this is zero.
  public var resumeThreshold = SimDuration.zero
  /// Below this level of the buffer a running download is watched, and given up for a lower quality if the rule says so.
  package var watchedLevel = SimDuration.seconds(10)
  /// What it does about requests that fail.
  package var retries = RequestRetries()
  /// The stated parameters of a preset, which `apply` has worked into the other settings.
  package internal(set) var parameters = PlayerParameters()
  /// How the player keeps its place in a live stream; `nil` for a title on demand.
  package var live: LiveSettings?

  /// BOLA with a 25 s buffer, playing as soon as a segment is there.
  package init() {}

  /// Gives the buffer one target for all qualities.
  package mutating func state(buffer: SimDuration) {
    (bufferCapacity, bufferGrowth, isBufferStated) = (buffer, .none, true)
    // dash.js 5.1.1 gives requests up below its target (streaming/rules/abr/AbandonRequestsRule.js).
    if abr == .dashJs { watchedLevel = buffer }
  }

  /// Sets the level at which playback starts.
  package mutating func state(startupBuffer: SimDuration) {
    startThreshold = startupBuffer
    // Shaka 5.2 has one `rebufferingGoal` for both (player.js).
    if abr == .shaka { resumeThreshold = startupBuffer }
  }

  /// How far a full buffer falls before loading resumes; zero unless the player loads in bursts.
  package var refillSwing: SimDuration { parameters.refillBelow.map { bufferCapacity - $0 } ?? .zero }

  /// Whether Media3 makes over a fifth of its requests at levels from which it switches down, even on a fast network.
  package var oftenLoadsAtLowBuffer: Bool {
    abr == .media3 && (bufferCapacity - refillSwing + refillSwing / 5).milliseconds < Media3.fallBufferMs
  }

  /// A random playing time of a few bursts and pauses, to add where a session is rebuilt from its recent past.
  ///
  /// With equally long pasts, all rebuilt sessions would pause and load at the same times.
  package func extraHistory(draw: UInt64) -> SimDuration {
    .nanoseconds(Int64(StreamKey.mixed(draw) % UInt64(max(1, refillSwing.nanoseconds * 4))))
  }

  /// The rule of a session that has requested nothing.
  package func makeRule(for title: TitleView) -> SessionRule {
    let segment = title.segmentDuration
    return SessionRule(
      abr, bufferMs: usableCapacity(segmentDuration: segment).milliseconds, ladder: title.ladder, options: options,
      dashJsBuffer: isBufferStated ? max(bufferCapacity, segment * 2) : bufferCapacity)
  }

  /// Capacity that is really usable: never below two segments, never beyond the live edge.
  ///
  /// A low-latency player cannot buffer what does not exist yet, which is what caps its rule.
  func usableCapacity(segmentDuration: SimDuration) -> SimDuration {
    max(segmentDuration * 2, min(bufferCapacity, live?.target ?? bufferCapacity))
  }

  /// The highest level that playback may wait for, because the buffer is sure to reach it.
  func highestThreshold(segmentDuration: SimDuration) -> SimDuration {
    let capacity = usableCapacity(segmentDuration: segmentDuration)
    return takesAnyRoom ? capacity : capacity - segmentDuration
  }

  /// An estimator without samples.
  package func makeEstimator() -> ThroughputEstimator {
    guard let factor = parameters.safetyFactor, estimator == .hlsJs else { return estimator.makeEstimator() }
    return .hlsJs(HlsJsThroughput(raiseShare: HlsJs.raiseShare(keeping: factor)))
  }

  /// Whether the estimate replaces `initialThroughputKbps` after this many bytes and this much transfer time.
  @inline(always)
  func trustsEstimate(bytes: Int64, transferMs: Float) -> Bool {
    bytes >= trustedAfterBytes || transferMs >= trustedAfterTransferMs
  }

  /// The same for other modules, which cannot inline it.
  package func trustsEstimate(afterBytes bytes: Int64, transferMs: Float) -> Bool {
    trustsEstimate(bytes: bytes, transferMs: transferMs)
  }

  /// The settings that keep a player at its place.
  /// - Precondition: they are those of a live player.
  var liveSettings: LiveSettings {
    guard let live else { preconditionFailure("a player follows a stream with the settings for it") }
    return live
  }

  /// Media that the buffer takes once segments of `quality` come.
  @inline(__always)
  package func bufferTarget(quality: Int, title: TitleView) -> SimDuration {
    // On a live stream the buffer is short because there is no more. Whoever has fallen behind may fill it.
    let capacity = bufferCapacity
    let usual = max(title.segmentDuration * 2, capacity) + (takesAnyRoom ? title.segmentDuration : .zero)
    let target: SimDuration
    switch bufferGrowth {
    case .none: return usual
    case .atTop(let more, let moreOfLongTitle, let long):
      guard quality == title.ladder.top else { return usual }
      target = title.duration >= long ? moreOfLongTitle : more
    case .bytes(let bytes, let most):
      let held = SimDuration.seconds(Double(bytes) * 8 / 1000 / title.ladder.bitrateKbps(max(0, quality)))
      target = min(most, held) + (takesAnyRoom ? title.segmentDuration : .zero)
    }
    return max(usual, target)
  }
}
