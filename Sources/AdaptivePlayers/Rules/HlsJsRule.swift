// How hls.js 1.6 chooses: the highest quality that the estimate carries and that arrives before the buffer runs dry.

/// The rules of hls.js 1.6 with its default settings, and when it gives a request up.
///
/// A quality passes if a share of the estimate carries its bitrate, a smaller share for qualities above the last one,
/// and if its segment, after its playlist where that is not there yet, arrives while the buffer lasts. Where none passes,
/// a stall of one segment, 4 s at most, is accepted. The numbers are those of `HlsJs`. State: 17 bytes.
///
/// The bitrate is the declared average if two segments are buffered and no stall is accepted, and otherwise the peak.
///
/// On a live stream it does not matter when the segment arrives. With parts the first rise fetches the segment on the screen
/// again.
package struct HlsJsRule: AdaptationRule {
  /// The share of the estimate that keeps a quality.
  private let keepShare: Double
  /// Qualities whose playlist is there, a bit each.
  private var playlists: UInt32 = 0
  /// The quality loaded last; -1 before the first segment.
  private var last: Int8 = -1
  /// Segments loaded, up to 2.
  private var loaded: UInt8 = 0
  private let delivery: LiveDelivery?
  /// The quality of the first segment, whatever the estimate (1.6.15, stream-controller.ts, `startLoad`).
  private let startLevel: Int8?

  /// A rule before the first request.
  ///
  /// - Parameter live: how a live stream comes; `nil` for a title on demand.
  init(live: LiveDelivery? = nil) { self.init(live: live, keepShare: nil) }

  init(live: LiveDelivery?, keepShare: Double?, startLevel: Int? = nil) {
    delivery = live
    self.startLevel = startLevel.map { Int8(clamping: $0) }
    self.keepShare = keepShare ?? HlsJs.keepShare
  }

  /// The next quality by the rule above.
  func choose(_ context: DecisionContext) -> Decision {
    let ladder = context.ladder
    guard last >= 0 else {
      let stated = startLevel.map { min(Int($0), ladder.top) }
      return Decision(quality: stated ?? ladder.highestQuality(atMostKbps: context.throughputKbps))
    }
    let smoothRates = context.levelMs >= HlsJs.segmentsForAverage * ladder.segmentMs ? ladder.averages : ladder
    let stallMs = min(ladder.segmentMs, HlsJs.mostStarvationMs)
    let smooth = context.levelMs > 0 ? highest(of: smoothRates, context, withinMs: context.levelMs) : nil
    let quality = smooth ?? highest(of: ladder, context, withinMs: context.levelMs + stallMs) ?? 0
    return Decision(quality: quality, replacesLower: delivery == .parts && loaded == 1 && quality > Int(last))
  }

  private func highest(of ladder: LadderView, _ context: DecisionContext, withinMs: Double) -> Int? {
    let raiseShare = HlsJs.raiseShare(keeping: keepShare)
    for quality in stride(from: ladder.top, through: 0, by: -1) {
      // The declared rate of a variant includes its audio.
      let kbps = ladder.bitrateKbps(quality) + ladder.audioKbps
      let usableKbps = context.throughputKbps * (quality > Int(last) ? raiseShare : keepShare)
      guard usableKbps >= kbps else { continue }
      if delivery != nil { return quality }
      let waits = playlists & 1 << UInt32(quality) == 0 ? 2.0 : 1.0
      if waits * context.latencyMs + kbps * ladder.segmentMs / usableKbps < withinMs { return quality }
    }
    return nil
  }

  /// The emergency switch: once half a segment has passed, a request that outlasts the buffer is given up for the highest
  /// lower quality that does not, at this request's own rate, or for the lowest.
  func considerAbandon(_ progress: DownloadProgress) -> Int? {
    let transferMs = progress.elapsedMs - progress.firstByteMs
    guard mayAbandon(progress), transferMs > 0, progress.receivedBits > 0 else { return nil }
    let kbps = progress.receivedBits / transferMs
    let leftMs = (progress.sizeBits - progress.receivedBits) / kbps
    return replacement(of: progress, leftMs: leftMs, kbps: kbps)?.quality
  }

  /// The same before the first byte, by the estimated rate; the player then falls to the lowest quality.
  func abandonsWait(_ progress: DownloadProgress) -> Bool {
    guard delivery != .parts, mayAbandon(progress), progress.elapsedMs > progress.latencyMs,
      let kbps = progress.kbpsAfterWait
    else { return false }
    let leftMs = progress.latencyMs + progress.sizeBits / kbps
    guard let lower = replacement(of: progress, leftMs: leftMs, kbps: kbps) else { return false }
    return leftMs > HlsJs.urgentFactor * lower.ms || leftMs - progress.levelMs > lower.ms
  }

  /// Before the first segment there is nothing on the screen to keep going.
  private func mayAbandon(_ progress: DownloadProgress) -> Bool {
    last >= 0 && progress.quality > 0 && progress.elapsedMs > progress.ladder.segmentMs / 2
  }

  /// The quality that replaces a request which outlasts the buffer, and the time that it takes.
  private func replacement(of progress: DownloadProgress, leftMs: Double, kbps: Double) -> (quality: Int, ms: Double)? {
    guard leftMs > progress.levelMs else { return nil }
    let ladder = progress.ladder
    let limitMs = min(progress.levelMs, ladder.segmentMs + progress.latencyMs)
    var target = progress.quality
    var targetMs = Double.infinity
    while target > 0, targetMs >= limitMs {
      target -= 1
      let waits = playlists & 1 << UInt32(target) == 0 ? 2.0 : 1.0
      targetMs = waits * progress.latencyMs + (ladder.bitrateKbps(target) + ladder.audioKbps) * ladder.segmentMs / kbps
    }
    return targetMs < leftMs && targetMs <= HlsJs.abandonMultiplier * ladder.segmentMs ? (target, targetMs) : nil
  }

  /// Takes in how a request ended.
  mutating func downloaded(_ outcome: DownloadOutcome) {
    switch outcome.ending {
    case .completed:
      loaded = min(loaded + 1, 2)
      last = Int8(clamping: outcome.quality)
      playlists |= 1 << UInt32(outcome.quality)
    case .abandoned(let target): playlists |= 1 << UInt32(target)
    case .replacementDropped: break
    }
  }
}
