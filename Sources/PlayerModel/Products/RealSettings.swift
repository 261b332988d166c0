// The settings of presets under the names that the real players have for them.

package import SimEngine
internal import TextFormats

extension AbrName {
  /// The parameters that the real player has a setting for; none for a plain algorithm.
  package var parameterNames: [PlayerParameters.Name] {
    switch self {
    case .media3: [.firstEstimate, .safetyFactor, .buffer, .refillBelow, .startupBuffer, .maxRate]
    case .dashJs, .shaka: [.firstEstimate, .safetyFactor, .buffer, .startupBuffer, .maxRate]
    case .hlsJs: [.firstEstimate, .firstRendition, .safetyFactor, .buffer, .maxRate]
    // Stagefright has only compiled-in constants.
    default: []
    }
  }
}

/// What a user has stated about a preset: its parameters, and the keys of a scenario that are none.
package struct RealSettings {
  private typealias Table = [(name: String, value: String?)]

  private let stated: PlayerParameters
  package var resumeBuffer: SimDuration?
  package var requestTimeout: SimDuration?
  package var requestRetries: Int?
  package var throughputOver = ThroughputSpan.transfer

  package init(_ parameters: PlayerParameters) { stated = parameters }

  /// The settings that make a real player behave so, as `name=value` in its own units.
  ///
  /// They include those without which a setting would not take effect. What the player has no setting for is left out.
  package func list(for player: AbrName) -> [String] {
    let settings: Table =
      switch player {
      case .dashJs: ofDashJs
      case .hlsJs: ofHlsJs
      case .shaka: ofShaka
      case .media3: ofMedia3
      default: []
      }
    return settings.compactMap { name, value in value.map { "\(name)=\($0)" } }
  }

  /// Whether a real player can be given the level at which it resumes; Shaka has one level for starting and resuming.
  package func coversResumeBuffer(of player: AbrName) -> Bool {
    resumeBuffer == nil || player == .media3 || player == .shaka && resumeBuffer == stated.startupBuffer
  }

  private func number(_ value: Double?) -> String? { value.map(NumberText.shortest) }
  private func bits(_ kbps: Double?) -> String? { kbps.map { "\(Int64(($0 * 1000).rounded()))" } }
  private func milliseconds(_ time: SimDuration?) -> String? { time.map { "\(Int64($0.milliseconds.rounded()))" } }

  private func retries(of product: RequestRetries.Product) -> RequestRetries {
    var retries = RequestRetries(product)
    retries.statedTimeout = requestTimeout
    retries.statedRetries = requestRetries
    return retries
  }

  /// The safety factor, if it is below the player's own share for switching up, which must then follow it.
  private func safetyFactor(below share: Double) -> String? {
    number(stated.safetyFactor.flatMap { $0 < share ? $0 : nil })
  }

  /// dash.js 5.1.1: core/Settings.js, whose `mixinSettings` keeps the defaults of all other keys.
  private var ofDashJs: Table {
    [
      ("streaming.abr.initialBitrate.video", number(stated.firstEstimateKbps)),
      ("streaming.abr.throughput.bandwidthSafetyFactor", number(stated.safetyFactor)),
      ("streaming.abr.throughput.useDeadTimeLatency", throughputOver == .request ? "false" : nil),
      ("streaming.buffer.bufferTimeDefault", number(stated.buffer?.seconds)),
      ("streaming.buffer.bufferTimeAtTopQuality", number(stated.buffer?.seconds)),
      ("streaming.buffer.bufferTimeAtTopQualityLongForm", number(stated.buffer?.seconds)),
      ("streaming.buffer.initialBufferLevel", number(stated.startupBuffer?.seconds)),
      ("streaming.abr.maxBitrate.video", number(stated.maxRateKbps)),
      ("streaming.fragmentRequestTimeout", milliseconds(requestTimeout)),
      ("streaming.retryAttempts.MediaSegment", requestRetries.map(String.init)),
    ]
  }

  /// hls.js 1.6.15: config.ts, and hls.ts for the property `autoLevelCapping`, which `loadSource` resets.
  private var ofHlsJs: Table {
    [
      ("abrEwmaDefaultEstimate", bits(stated.firstEstimateKbps)),
      ("startLevel", stated.firstRendition.map(String.init)),
      ("abrBandWidthFactor", number(stated.safetyFactor)),
      ("abrBandWidthUpFactor", safetyFactor(below: HlsJs.raiseShare)),
      ("maxBufferLength", number(stated.buffer?.seconds)),
      ("maxMaxBufferLength", number(stated.buffer?.seconds)),
      ("fragLoadPolicy", hlsJsLoadPolicy),
      (
        "and on MANIFEST_PARSED the property hls.autoLevelCapping",
        bits(stated.maxRateKbps).map { "the index of the last level up to \($0) bit/s" }
      ),
    ]
  }

  /// The whole `fragLoadPolicy`, because `mergeConfig` replaces each top-level key and fills in no defaults below it.
  ///
  /// Without `maxLoadTimeMs`, every download times out at once.
  private var hlsJsLoadPolicy: String? {
    guard requestTimeout != nil || requestRetries != nil else { return nil }
    let rules = retries(of: .hlsJs)
    func count(after failure: RequestFailure) -> Int {
      rules.rule(for: RequestRetries.Attempt(failure, of: .segment, rendition: 0)).retries ?? 0
    }
    let members = [
      "maxTimeToFirstByteMs: \(milliseconds(rules.timeout(of: .segment)) ?? "")",
      "maxLoadTimeMs: \(milliseconds(rules.wholeTimeout) ?? "")",
      "timeoutRetry: {maxNumRetry: \(count(after: .timeout)), retryDelayMs: 0, maxRetryDelayMs: 0}",
      "errorRetry: {maxNumRetry: \(count(after: .error)), retryDelayMs: 1000, maxRetryDelayMs: 8000}",
    ]
    return "{default: {\(members.joined(separator: ", "))}}"
  }

  /// Shaka 5.2.4: util/player_configuration.js and net/backoff.js; `mergeConfigObjects` keeps all other defaults.
  private var ofShaka: Table {
    // The timeout of the whole request has to rise with a longer one for the first byte.
    let wholeTimeout = retries(of: .shaka).wholeTimeout
    let raisedTimeout = wholeTimeout == RequestRetries(.shaka).wholeTimeout ? nil : wholeTimeout
    return [
      ("abr.defaultBandwidthEstimate", bits(stated.firstEstimateKbps)),
      ("abr.useNetworkInformation", stated.firstEstimateKbps.map { _ in "false" }),
      ("abr.bandwidthDowngradeTarget", number(stated.safetyFactor)),
      ("abr.bandwidthUpgradeTarget", safetyFactor(below: Shaka.upgradeShare)),
      ("streaming.bufferingGoal", number(stated.buffer?.seconds)),
      ("streaming.rebufferingGoal", number(stated.startupBuffer?.seconds)),
      ("abr.restrictions.maxBandwidth", bits(stated.maxRateKbps)),
      ("streaming.retryParameters.connectionTimeout", milliseconds(requestTimeout)),
      ("streaming.retryParameters.timeout", milliseconds(raisedTimeout)),
      ("streaming.retryParameters.maxAttempts", requestRetries.map { "\($0 + 1)" }),
    ]
  }

  /// Media3 1.11: DefaultBandwidthMeter, AdaptiveTrackSelection, DefaultLoadControl, TrackSelectionParameters,
  /// DefaultHttpDataSource and DefaultLoadErrorHandlingPolicy.
  private var ofMedia3: Table {
    [
      ("initialBitrateEstimate", bits(stated.firstEstimateKbps)),
      ("bandwidthFraction", number(stated.safetyFactor)),
    ] + media3BufferDurations + [
      ("maxVideoBitrate", bits(stated.maxRateKbps)),
      ("connectTimeoutMs", milliseconds(requestTimeout)),
      ("readTimeoutMs", milliseconds(requestTimeout)),
      ("minimumLoadableRetryCount", requestRetries.map(String.init)),
    ]
  }

  /// All four durations if any is stated, because `setBufferDurationsMs` takes them together.
  private var media3BufferDurations: Table {
    let durations = [stated.refillBelow, stated.buffer, stated.startupBuffer, resumeBuffer]
    guard durations.contains(where: { $0 != nil }) else { return [] }
    let defaults = PlayerSettings.standard(for: .media3)
    let buffer = stated.buffer ?? defaults.bufferCapacity
    let refillLevel = stated.refillBelow ?? buffer
    // It refuses a level for starting or resuming above `minBufferMs`.
    return [
      ("minBufferMs", milliseconds(refillLevel)),
      ("maxBufferMs", milliseconds(buffer)),
      ("bufferForPlaybackMs", milliseconds(stated.startupBuffer ?? min(refillLevel, defaults.startThreshold))),
      ("bufferForPlaybackAfterRebufferMs", milliseconds(resumeBuffer ?? min(refillLevel, defaults.resumeThreshold))),
    ]
  }
}
