// The rules of Media3 and Stagefright: a share of the measured throughput, and conditions on the buffer.

/// A throughput rule with different headroom for keeping and for raising the quality.
///
/// The two players differ only in their numbers, which are named presets here:
/// * candidate for a rise: highest quality with `b <= raiseShare * throughput`;
/// * kept: the last quality while `b <= keepShare * throughput`;
/// * a rise needs `raiseBuffer` of media, a fall happens only below `fallBuffer`.
///
/// `b` includes the audio. State: 16 bytes; the presets are shared.
package struct HeadroomRule: AdaptationRule {
  /// A player's numbers.
  enum Preset: UInt8, BitwiseCopyable, Sendable, CaseIterable {
    /// Media3: 0.7 for both; rises from 10 s on, or from less near a live edge; falls below 25 s.
    case media3
    /// Stagefright HLS: 0.7 for the choice, bandwidth 1.2 times the current to rise; marks at 7/4 and 9/4 of a segment.
    case stagefright
  }

  /// What a preset says, in shares of the throughput and milliseconds.
  struct Numbers {
    var keepShare: Double
    var raiseShare: Double
    /// Throughput over current bitrate that a rise needs.
    var raiseHeadroom = 0.0
    var raiseBufferMs: Double
    var fallBufferMs: Double
  }

  /// The share of the throughput that a new quality may use.
  private let share: Double
  private let preset: Preset
  private var lastQuality: Int16 = -1
  /// Media from the playhead to the live edge, in milliseconds; infinite on demand.
  var liveEdgeMs = Float.infinity

  /// A rule with a player's numbers.
  init(_ preset: Preset) { self.init(preset, share: nil) }

  init(_ preset: Preset, share: Double?) {
    self.preset = preset
    self.share = share ?? 0.7
  }

  private func numbers(segmentMs: Double) -> Numbers {
    switch preset {
    case .media3:
      // AdaptiveTrackSelection.minDurationForQualityIncreaseUs: no buffer can reach beyond the live edge.
      Numbers(
        keepShare: share, raiseShare: share, raiseBufferMs: min(10_000, 0.75 * (Double(liveEdgeMs) - segmentMs)),
        fallBufferMs: Media3.fallBufferMs)
    case .stagefright:
      Numbers(
        keepShare: 1, raiseShare: share, raiseHeadroom: 1.2, raiseBufferMs: min(15_000, 1.75 * segmentMs),
        fallBufferMs: min(20_000, 2.25 * segmentMs))
    }
  }

  /// The next quality by the equations above.
  mutating func choose(_ context: DecisionContext) -> Decision {
    let ladder = context.ladder
    let numbers = numbers(segmentMs: ladder.segmentMs)
    let throughput = context.throughputKbps
    let last = Int(lastQuality)
    var quality = ladder.highestQuality(atMostKbps: numbers.raiseShare * throughput - ladder.audioKbps)
    if last >= 0 {
      let lastKbps = ladder.bitrateKbps(last) + ladder.audioKbps
      if quality > last {
        let mayRise =
          context.levelMs >= numbers.raiseBufferMs && throughput >= numbers.raiseHeadroom * lastKbps
        if !mayRise { quality = last }
      } else if quality < last {
        let mayFall =
          lastKbps > numbers.keepShare * throughput && context.levelMs < numbers.fallBufferMs
        if !mayFall { quality = last }
      }
    }
    lastQuality = Int16(quality)
    return Decision(quality: quality)
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    lastQuality = Int16(clamping: outcome.quality)
  }
}
