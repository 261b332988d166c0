import CDNModel
package import PlatformCore
package import Scenarios
import SimEngine

/// The memory that a run of a scenario takes.
///
/// Every run and every configuration of a comparison asks for it, so it assumes full disks and computes no hit ratio.
package struct RunMemory {
  package let gigabytes: Double
  let row: ExplanationRow

  /// Bytes of memory for a stored segment: its record in the cache's slab and its place in the index.
  private static let bytesPerSegment = 30.0
  /// What a site takes in fast mode besides its cache and its viewers: snapshots, histograms and the logs of a window.
  private static let bytesPerFastSite = 3e6

  package init(scenario: Scenario, pattern: SegmentPattern) {
    self.init(scenario: scenario, demand: MediaDemand(scenario: scenario, pattern: pattern))
  }

  init(scenario: Scenario, demand: MediaDemand) {
    var whole = scenario
    whole.warmup = .zero
    let (audience, scale) = (Audience(scenario: whole), PlatformScale(scenario: scenario))
    let stored = Self.storedSegments(scenario: scenario, demand: demand, audience: audience, scale: scale)
    let sessionBytes = MemoryLayout<Viewer>.stride
    let watching = audience.concurrency * scale.keptShare * Double(sessionBytes)
    if scenario.runsFast {
      let rate = SegmentSample.rate(scenario: scenario, catalog: demand.catalog)
      let caches = stored / Double(rate) * ShadowReplay.bytesPerSample + Double(scale.keptSites) * Self.bytesPerFastSite
      gigabytes = (caches + watching) / 1e9
      row = ExplanationRow(
        "run_memory", "GB", gigabytes,
        "segments stored / \(rate) x \(Int(ShadowReplay.bytesPerSample)) bytes + viewers x \(sessionBytes) bytes"
          + " + sites x 3 MB", caution: "full disks are assumed")
    } else {
      gigabytes = (stored * Self.bytesPerSegment + watching) / 1e9
      row = ExplanationRow(
        "run_memory", "GB", gigabytes,
        "segments stored x \(Int(Self.bytesPerSegment)) bytes + sessions x \(sessionBytes) bytes, in the slice",
        caution: "tables grow by doubling, and full disks are assumed")
    }
  }

  /// The most segments that the caches of all tiers come to hold.
  private static func storedSegments(
    scenario: Scenario, demand: MediaDemand, audience: Audience, scale: PlatformScale
  ) -> Double {
    let (cdn, pieces, durationS) = (scenario.cdn, demand.pieces, scenario.duration.seconds)
    let segmentBytes = pieces.meanSegmentBytes(of: pieces.filling(Double(cdn.edge.typicalDiskBytes), skipping: 0))
    let catalogBytes = pieces.bytes.reduce(0, +)
    func segments(_ diskBytes: Int64?) -> Double { min(Double(diskBytes ?? 0), catalogBytes) / segmentBytes }
    let above =
      Double(RegionalMap(scenario: scenario).kept) * segments(cdn.regional?.tier.cache.diskBytes)
      + segments(cdn.shield?.cache.diskBytes)
    let edge = Double(scale.keptSites) * segments(cdn.edge.typicalDiskBytes)
    guard cdn.edge.cache.prefill == .empty else { return edge + above }
    // Days have fewer viewers than the hours that are worth a run.
    let requests = demand.segmentRequests(of: audience) * (durationS + cdn.history.seconds / 2) * scale.keptShare
    return min(edge, requests) + above
  }
}
