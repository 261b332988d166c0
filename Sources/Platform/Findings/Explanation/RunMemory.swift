import CDNModel
package import PlatformCore
import PlatformRunners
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
  /// What a site takes besides its cache and its viewers: its tables and queues, and each snapshot with its rows.
  private static let bytesPerFastSite = (fixed: 1e6, snapshot: 4e3)
  /// The runs of a visit that is under way.
  private static let bytesPerVisit = 250.0
  /// The program with its libraries and its page, and the queues, counters and result rows of a site without viewers.
  private static let fixedBytes = (program: 60e6, site: 0.3e6)
  /// A factor for spare capacity, huge pages and the results; with it, no shipped scenario takes more than its estimate.
  private static let margin = (fastMode: 1.8, otherwise: 1.25)

  private static func gigabytes(_ bytes: Double, of scenario: Scenario) -> Double {
    let factor = scenario.runsFast ? margin.fastMode : margin.otherwise
    return (fixedBytes.program + Double(scenario.simulatedEdgeSites) * fixedBytes.site + factor * bytes) / 1e9
  }

  package init(scenario: Scenario, pattern: SegmentPattern, sample: ViewerSample) {
    if scenario.runsCachesOnly {
      self.init(CacheRunCost(scenario: scenario, pattern: pattern), of: scenario)
    } else {
      self.init(scenario: scenario, demand: MediaDemand.shared(scenario: scenario, pattern: pattern), sample: sample)
    }
  }

  init(_ cost: CacheRunCost, of scenario: Scenario) {
    gigabytes = Self.gigabytes(cost.bytes, of: scenario)
    row = ExplanationRow(
      "run_memory", "GB", gigabytes,
      "the catalog + the samples of one regional cache and its sites + the windows of all sites, with a margin",
      caution: "full disks are assumed")
  }

  init(scenario: Scenario, demand: MediaDemand, sample: ViewerSample) {
    var whole = scenario
    whole.warmup = .zero
    let (audience, scale) = (Audience(scenario: whole), PlatformScale(scenario: scenario))
    let stored = Self.storedSegments(scenario: scenario, demand: demand, audience: audience, scale: scale)
    let (sessionBytes, onDemand) = (MemoryLayout<Viewer>.stride, audience.concurrency * scale.keptShare)
    let live = scenario.live.map { Double($0.audience.viewers) * scale.keptShare }
    let concurrent = live.reduce(onDemand, +)
    let visits = zip(live, scenario.visitWeights).reduce(onDemand) { $0 + $1.0 / Double($1.1) }
    let (rate, cdn) = (SegmentSample.rate(scenario: scenario, catalog: demand.catalog), scenario.cdn)
    let history = HistoryWork(scenario: scenario).bufferBytes(sampleRate: rate)
    if scenario.runsFast {
      let perSample = cdn.edge.cache.bytesPerStoredSample
      let caches = stored.edge * perSample + stored.above * (cdn.regional?.tier.cache.bytesPerStoredSample ?? 0)
      let played = sample.playedShare(of: scenario)
      // The peak is about a third above the mean.
      let viewers = 1.3 * (concurrent * played * Double(sessionBytes) + visits * (1 - played) * Self.bytesPerVisit)
      let perSite =
        Self.bytesPerFastSite.fixed + Self.bytesPerFastSite.snapshot * (scenario.duration / scenario.output.interval)
        + Double(demand.catalog.titleCount) * cdn.edge.cache.bytesPerCountedTitle
      gigabytes = Self.gigabytes(
        history + caches / Double(rate) + viewers + Double(scale.keptSites) * perSite, of: scenario)
      row = ExplanationRow(
        "run_memory", "GB", gigabytes,
        "segments stored / \(rate) x \(Int(perSample)) bytes + simulated players x \(sessionBytes) bytes + "
          + "request-only sessions x \(Int(Self.bytesPerVisit)) bytes + sites x \(Int((perSite / 1e6).rounded())) MB + "
          + "pre-warming, with a margin",
        caution: "full disks are assumed")
    } else {
      gigabytes =
        Self.gigabytes(
          history + (stored.edge + stored.above) * Self.bytesPerSegment + concurrent * Double(sessionBytes),
          of: scenario)
      row = ExplanationRow(
        "run_memory", "GB", gigabytes,
        "segments stored x \(Int(Self.bytesPerSegment)) bytes + sessions x \(sessionBytes) bytes + pre-warming, at the "
          + "simulated sites",
        caution: "tables grow by doubling, and full disks are assumed")
    }
  }

  /// The most segments that the caches of all tiers come to hold.
  private static func storedSegments(
    scenario: Scenario, demand: MediaDemand, audience: Audience, scale: PlatformScale
  ) -> (edge: Double, above: Double) {
    let (cdn, pieces, durationS) = (scenario.cdn, demand.pieces, scenario.duration.seconds)
    let segmentBytes = pieces.meanSegmentBytes(of: pieces.filling(Double(cdn.edge.typicalDiskBytes), skipping: 0))
    let catalogBytes = pieces.bytes.reduce(0, +)
    func segments(_ diskBytes: Int64?) -> Double { min(Double(diskBytes ?? 0), catalogBytes) / segmentBytes }
    let above =
      Double(RegionalMap(scenario: scenario).kept) * segments(cdn.regional?.tier.cache.diskBytes)
      + segments(cdn.shield?.cache.diskBytes)
    let edge = Double(scale.keptSites) * segments(cdn.edge.typicalDiskBytes)
    guard cdn.edge.cache.prefill == .empty else { return (edge, above) }
    // Days have fewer viewers than the hours that are worth a run.
    let requests = demand.segmentRequests(of: audience) * (durationS + cdn.history.seconds / 2) * scale.keptShare
    return (min(edge, requests), above)
  }
}
