package import SimEngine

/// The parameters that are stated after the name of a preset, as in `media3:buffer=30s,refill_below=15s`.
package struct PlayerParameters: Sendable, Equatable {

  /// The throughput that is assumed until one has been measured.
  package var firstEstimateKbps: Double?
  /// The rendition of the first segment, counted from the lowest as 0.
  package var firstRendition: Int?
  /// The share of the estimate that a rendition may use.
  package var safetyFactor: Double?
  package var buffer: SimDuration?
  /// Once the buffer is full, loading pauses until it has fallen to this level.
  package var refillBelow: SimDuration?
  package var startupBuffer: SimDuration?
  /// The highest declared bit rate that the player requests.
  package var maxRateKbps: Double?

  package init() {}

  package var isEmpty: Bool { self == PlayerParameters() }

  /// Whether they decide the first rendition, which then replaces that of a table of sessions or of a master playlist.
  package var decideFirstRendition: Bool { firstEstimateKbps != nil || firstRendition != nil }

}

// MARK: - Effect

extension PlayerSettings {
  /// Applies the parameters of a preset, which override any other setting.
  package mutating func apply(_ stated: PlayerParameters) {
    parameters = stated
    options.presetSafetyFactor = stated.safetyFactor
    options.firstRendition = stated.firstRendition
    if let kbps = stated.firstEstimateKbps { initialThroughputKbps = kbps }
    if let buffer = stated.buffer { state(buffer: buffer) }
    if let level = stated.startupBuffer { state(startupBuffer: level) }
  }

  /// How many of the lowest renditions the player's `max_rate` allows.
  package func allowedQualities(of ladder: LadderView) -> Int {
    guard let limitKbps = parameters.maxRateKbps else { return ladder.count }
    // These two limit the rate of a variant, which includes its audio.
    let videoKbps = limitKbps - (abr == .shaka || abr == .hlsJs ? ladder.audioKbps : 0)
    let highest = ladder.highestQuality(atMostKbps: videoKbps)
    // dash.js ignores a limit that no rendition meets (`AbrController._filterByPossibleBitrate`).
    return abr == .dashJs && ladder.bitrateKbps(highest) > videoKbps ? ladder.count : highest + 1
  }
}
