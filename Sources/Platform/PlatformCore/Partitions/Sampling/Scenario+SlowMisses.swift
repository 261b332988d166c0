import NetModel
package import Scenarios
import SimEngine

extension Scenario {
  /// The share of a segment's duration that a miss may take before players request noticeably less.
  private static let slowMissShare = 0.1

  /// Whether viewers on demand wait so long for a miss that they switch down or leave, which templates do not.
  package func hasSlowMisses(pattern: SegmentPattern) -> Bool {
    guard kind == .platform, ViewerSample.expectedSessions(self) > 0 else { return false }
    let segmentS = pattern.segmentDuration.seconds
    let topSegmentBits = (pattern.meanRates(in: catalog).max() ?? 0) * segmentS
    // Caches pass a miss on as it arrives, so only the slowest hop counts.
    let transferS = topSegmentBits / originFetchRate.bitsPerSecond
    let diskS = cdn.tiers.reduce(0) { $0 + $1.cache.diskLatency.seconds }
    return edgeFirstByteS + transferS + diskS > Self.slowMissShare * segmentS
  }

  /// Whether the top rendition of some channel arrives more slowly than it plays, which visits do not notice.
  package func hasSlowLiveFetches(pattern: SegmentPattern) -> Bool {
    guard hasLiveViewers else { return false }
    let topRate = pattern.meanRates(in: catalog).max() ?? 0
    return live.contains { $0.audience.viewers > 0 && fetchSeconds(of: $0, rate: topRate) > $0.segment.seconds }
  }
}
