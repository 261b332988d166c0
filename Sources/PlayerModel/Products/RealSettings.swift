// The parameters of presets under the names that the real players have for them.

internal import SimEngine
internal import TextFormats

extension AbrName {
  /// The parameters that the real player has a setting for; none for a plain algorithm.
  package var parameterNames: [PlayerParameters.Name] {
    switch self {
    case .media3: PlayerParameters.Name.allCases
    case .dashJs, .shaka: [.firstEstimate, .safetyFactor, .buffer, .startupBuffer, .maxRate]
    case .hlsJs: [.firstEstimate, .safetyFactor, .buffer, .maxRate]
    // Stagefright has only compiled-in constants.
    default: []
    }
  }
}

extension PlayerParameters {
  /// The settings that make a real player behave so, as `name=value` in its own units.
  ///
  /// They include those without which a setting would not take effect. What the player has no setting for is left out.
  package func realSettings(of player: AbrName) -> [String] {
    let settings: [(name: String, value: String?)] =
      switch player {
      case .dashJs: ofDashJs
      case .hlsJs: ofHlsJs
      case .shaka: ofShaka
      case .media3: ofMedia3
      default: []
      }
    return settings.compactMap { name, value in value.map { "\(name)=\($0)" } }
  }

  private func number(_ value: Double?) -> String? { value.map(NumberText.shortest) }
  private func bits(_ kbps: Double?) -> String? { kbps.map { "\(Int64(($0 * 1000).rounded()))" } }
  private func milliseconds(_ time: SimDuration?) -> String? { time.map { "\(Int64($0.milliseconds.rounded()))" } }

  /// The safety factor, if it is below the player's own share for switching up, which must then follow it.
  private func safetyFactor(below share: Double) -> String? { number(safetyFactor.flatMap { $0 < share ? $0 : nil }) }

  private var ofDashJs: [(name: String, value: String?)] {
    [
      ("streaming.abr.initialBitrate.video", number(firstEstimateKbps)),
      ("streaming.abr.throughput.bandwidthSafetyFactor", number(safetyFactor)),
      ("streaming.buffer.bufferTimeDefault", number(buffer?.seconds)),
      ("streaming.buffer.bufferTimeAtTopQuality", number(buffer?.seconds)),
      ("streaming.buffer.bufferTimeAtTopQualityLongForm", number(buffer?.seconds)),
      ("streaming.buffer.initialBufferLevel", number(startupBuffer?.seconds)),
      ("streaming.abr.maxBitrate.video", number(maxRateKbps)),
    ]
  }

  private var ofHlsJs: [(name: String, value: String?)] {
    [
      ("abrEwmaDefaultEstimate", bits(firstEstimateKbps)),
      ("abrBandWidthFactor", number(safetyFactor)),
      ("abrBandWidthUpFactor", safetyFactor(below: HlsJs.raiseShare)),
      ("maxBufferLength", number(buffer?.seconds)),
      ("maxMaxBufferLength", number(buffer?.seconds)),
      ("autoLevelCapping", bits(maxRateKbps).map { "the index of the last level up to \($0) bit/s" }),
    ]
  }

  private var ofShaka: [(name: String, value: String?)] {
    [
      ("abr.defaultBandwidthEstimate", bits(firstEstimateKbps)),
      ("abr.useNetworkInformation", firstEstimateKbps.map { _ in "false" }),
      ("abr.bandwidthDowngradeTarget", number(safetyFactor)),
      ("abr.bandwidthUpgradeTarget", safetyFactor(below: Shaka.upgradeShare)),
      ("streaming.bufferingGoal", number(buffer?.seconds)),
      ("streaming.rebufferingGoal", number(startupBuffer?.seconds)),
      ("abr.restrictions.maxBandwidth", bits(maxRateKbps)),
    ]
  }

  private var ofMedia3: [(name: String, value: String?)] {
    // The byte limit of `DefaultLoadControl` is made for the default buffer.
    let outgrowsByteLimit = buffer ?? .zero > PlayerSettings.standard(for: .media3).bufferCapacity
    return [
      ("initialBitrateEstimate", bits(firstEstimateKbps)),
      ("bandwidthFraction", number(safetyFactor)),
      ("minBufferMs", milliseconds(refillBelow ?? buffer)),
      ("maxBufferMs", milliseconds(buffer)),
      ("prioritizeTimeOverSizeThresholds", outgrowsByteLimit ? "true" : nil),
      ("bufferForPlaybackMs", milliseconds(startupBuffer)),
      ("maxVideoBitrate", bits(maxRateKbps)),
    ]
  }
}
