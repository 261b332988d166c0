// The two rules that dash.js 5.1 has for low-latency streams, both off unless asked for: LoL+ and L2A-LL.

/// LoL+: the quality nearest to the throughput on a self-organising map, as long as the buffer does not suffer.
///
/// Bentaleb et al., "Catching the Moment with LoL+ in Twitch-Like Low-Latency Live Streaming Platforms" (2021), in the form
/// of `rules/abr/lolp` of dash.js 5.1. Of the weights that its search tries, the same always win there. The map's learning
/// (rate 0.01) is left out: on the history of the real player it changes none of 91 decisions. State: 1 byte.
package struct LolPlusRule: AdaptationRule {
  /// Share of the estimate that counts (`bandwidthSafetyFactor`).
  private static let safetyFactor = DashJs.safetyFactor
  /// Media that has to be left once a segment is there, in milliseconds (`DWS_BUFFER_MIN`).
  private static let leastBufferMs = 300.0
  /// A quality needs so much less than the throughput, in kbit/s.
  private static let marginKbps = 10.0
  /// Weights of the distance in throughput, and of one that should not be chosen.
  private static let weights = (usual: 0.2, shunned: 100.0)

  /// The quality requested last; -1 before the first request.
  private var current: Int8 = -1

  /// The next quality by the rule above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    let quality = current < 0 ? context.ladder.highestQuality(atMostKbps: context.throughputKbps) : next(context)
    current = Int8(clamping: quality)
    return Decision(quality: quality)
  }

  private func next(_ context: DecisionContext) -> Int {
    let ladder = context.ladder
    let last = min(Int(current), ladder.top)
    let kbps = Self.safetyFactor * context.throughputKbps
    func downloadMs(_ quality: Int) -> Double { ladder.bitrateKbps(quality) * ladder.segmentMs / kbps }
    if context.levelMs - downloadMs(last) < Self.leastBufferMs {
      let lower = (0..<last).last { ladder.bitrateKbps($0) < kbps }
      return lower ?? last
    }
    // The map's units are shares of the ladder's length as a vector; more than 1 counts as the highest quality.
    let length = (0..<ladder.count).reduce(0) { $0 + ladder.bitrateKbps($1) * ladder.bitrateKbps($1) }.squareRoot()
    let wanted = kbps > length ? ladder.bitrateKbps(ladder.top) : kbps
    var best = (quality: 0, distance: Double.infinity)
    for quality in 0..<ladder.count {
      let ms = downloadMs(quality)
      let levelMs = context.levelMs + (ms > ladder.segmentMs ? -ladder.segmentMs : ladder.segmentMs - ms)
      let isShunned = levelMs < Self.leastBufferMs || ladder.bitrateKbps(quality) > kbps - Self.marginKbps
      let off = ladder.bitrateKbps(quality) - wanted
      let distance = (isShunned && quality > 0 ? Self.weights.shunned : Self.weights.usual) * off * off
      if distance < best.distance { best = (quality, distance) }
    }
    return best.quality
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) { current = Int8(clamping: outcome.quality) }
}

/// L2A-LL: the highest quality that the last transfer's throughput carries at the present playback rate.
///
/// Karagkioules et al., "Online Learning for Low-Latency Adaptive Streaming" (MMSys 2020), in the form of `L2ARule.js` of
/// dash.js 5.1. There the multiplier of the online gradient step counts bit/s against kbit/s, so that every step ends at one
/// quality with all the probability: the one that this rule takes. Until 1.5 s are buffered it is what the safe estimate
/// carries. State: 8 bytes.
package struct L2ARule: AdaptationRule {
  /// Level of the buffer from which on the rule learns, in milliseconds (`B_target`).
  private static let steadyLevelMs = 1500.0

  private var lastKbps: Float = 0
  private var isSteady = false

  /// The next quality by the rule above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    let ladder = context.ladder
    guard lastKbps > 0 else { return Decision(quality: ladder.highestQuality(atMostKbps: context.throughputKbps)) }
    guard isSteady else {
      isSteady = context.levelMs >= Self.steadyLevelMs
      return Decision(quality: ladder.highestQuality(atMostKbps: DashJs.safetyFactor * context.throughputKbps))
    }
    return Decision(quality: ladder.highestQuality(atMostKbps: Double(lastKbps) / context.playbackRate))
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) { lastKbps = Float(max(1, outcome.throughputKbps)) }

  /// Takes in a jump of the viewer.
  mutating func sought(segment: Int) { isSteady = false }
}
