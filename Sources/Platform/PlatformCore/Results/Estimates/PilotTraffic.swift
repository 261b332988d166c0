import CDNModel
import NetModel
package import Scenarios
import SimEngine
import TextFormats

/// What the viewers of the whole platform request in the measured period, if nothing fails and no link is full.
///
/// It comes from a sample of visits with the playback templates of the run. No cache is simulated.
package struct PilotTraffic {
  /// Mean rates without headers, in bit/s.
  package let onDemand: Double
  package let live: Double
  /// What headers multiply them by.
  package let wireFactor: Double
  /// The mean bit rate of the video; 0 if nobody watches.
  package let videoRate: Double
  /// What a live viewer receives, without headers; `nil` if the period has none.
  package let ratePerLiveViewer: Double?

  /// So many sessions keep the noise at about 1 %.
  private static let sessions = 40_000.0
  /// With more sites than this, one stands for its region.
  private static let mostPilots = 16

  /// What the visits have requested in the measured period.
  private final class Requests {
    private let catalog: Catalog
    /// What a visit stands for; 0 in the warm-up.
    var weight = 0.0
    var bits = 0.0, videoBits = 0.0, seconds = 0.0
    var liveBits = 0.0, liveSeconds = 0.0

    init(catalog: Catalog) { self.catalog = catalog }

    func add(_ count: Int, of run: VisitRun) {
      guard weight > 0 else { return }
      let title = run.next.title
      let sent = Double(run.segmentBytes) * 8 * Double(count) * weight
      let time = catalog.mediaTime(segments: count, ofTitle: title).seconds * weight
      let rates = catalog.ratesByRepresentation(rungs: catalog.encode(ofTitle: title).nominalRates)
      bits += sent
      seconds += time
      videoBits += time * rates[run.next.representation] * catalog.complexity(ofTitle: title)
      if title >= catalog.firstLiveTitle { (liveBits, liveSeconds) = (liveBits + sent, liveSeconds + time) }
    }
  }

  @_optimize(none)
  package init(scenario given: Scenario, pattern: SegmentPattern) {
    let scenario = given.runsCachesOnly ? given.withoutOmissions : given
    let identity = RunIdentity(seed: UInt64(scenario.seed))
    let plan = WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: pattern, identity: identity), pattern: pattern,
      identity: identity)
    let regular = ViewerSample.expectedSessions(scenario) * (1 + scenario.viewers.earlier / scenario.duration)
    let expected = regular + ViewerSample.expectedLive(scenario).sessions
    // A small audience is drawn several times over, unless a table lists it.
    let sampled = min(plan.recorded == nil ? 1_000 : 1, Self.sessions / max(1, expected))
    let isPooled = plan.recorded == nil && plan.directory.sites.count > Self.mostPilots
    let pools = Dictionary(grouping: plan.directory.sites) { isPooled ? scenario.regionNumber(ofSite: $0) : $0 }
    let requests = Requests(catalog: plan.catalog)
    var sink = PilotSink(onRequest: requests.add)
    for sites in pools.values.sortedOutOfLine(by: { $0[0] < $1[0] }) {
      let share = sites.reduce(0) { $0 + plan.share(ofSite: $1) } * sampled
      let stream = VisitStream(plan.sessions(ofSite: sites[0], share: share), model: plan.visits)
      requests.weight = 0
      if var earlier = plan.earlierViewers(ofSite: sites[0], share: share) {
        while let visit = earlier.next() { stream.add(underway: visit, &sink) }
      }
      stream.advance(to: .zero + scenario.warmup, &sink)
      requests.weight = 1 / (sampled * plan.scale.keptShare)
      stream.advance(to: .zero + scenario.duration, &sink)
    }
    let measuredS = (scenario.duration - scenario.warmup).seconds
    onDemand = (requests.bits - requests.liveBits) / measuredS
    live = requests.liveBits / measuredS
    wireFactor = plan.topology.wireFactor
    videoRate = requests.seconds > 0 ? requests.videoBits / requests.seconds : 0
    ratePerLiveViewer = requests.liveSeconds > 0 ? requests.liveBits / requests.liveSeconds : nil
  }
}
