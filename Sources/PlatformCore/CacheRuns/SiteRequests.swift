import CDNCore
import Scenarios
import SimEngine

/// The visits of one site in a run of the caches: their request log, and their exact totals in each window.
///
/// Used by one thread at a time.
final class SiteRequests: @unchecked Sendable {
  /// What the visits have requested in one window.
  struct Totals {
    var arrivals: Int64 = 0
    var all = Transfers()
    /// Without premieres, which a cache misses only once however many viewers they have.
    var regularBytes: Int64 = 0
    /// Without abandoned downloads.
    var deliveredBytes: Int64 = 0
  }

  private struct Sink: VisitSink {
    let sample: SegmentSample
    let firstPremiere: Int
    let measured: Range<SimTime>
    let logsSessionStarts: Bool
    /// Nobody is served while the site is lost.
    var isLost = false
    var log: [LoggedRequest] = []
    var starts: [LoggedRequest] = []
    var totals = Totals()
    var measuredNs: Int128 = 0

    mutating func session(_ plan: SessionPlan, from start: SimTime, to end: SimTime, firstRun: VisitRun?) {
      if start >= .zero { totals.arrivals += 1 }
      guard let firstRun, !isLost else { return }
      measuredNs += Int128(max(0, (min(end, measured.upperBound) - max(start, measured.lowerBound)).nanoseconds))
      if logsSessionStarts { starts.append(LoggedRequest(firstRun.next, .sessionStart, at: max(.zero, start))) }
    }

    @inline(__always)
    mutating func request(_ count: Int, of run: inout VisitRun) {
      defer { run.advance(by: count) }
      guard !isLost else { return }
      let bytes = Int64(run.segmentBytes) * Int64(count)
      totals.all.add(Transfers(segments: Int64(count), bytes: bytes))
      if run.next.title < firstPremiere { totals.regularBytes += bytes }
      if !run.isAbandoned { totals.deliveredBytes += bytes }
      sample.forEach(from: run.next, count: count, entersFile: false) { key, position in
        log.append(LoggedRequest(key, at: run.time(ofSegment: position)))
      }
    }
  }

  let site: Int
  private(set) var windows: [Totals] = []
  private let stream: VisitStream
  private let outages: [Outage]
  @exclusivity(unchecked) private var sink: Sink
  private var reached = SimTime.zero

  /// The time that the site's viewers have watched in the measured period.
  var measuredNs: Int128 { sink.measuredNs }

  /// - Parameter logsSessionStarts: for forecasters and policies that count them.
  init(site: Int, world: WorldPlan, plan: CachePlan, logsSessionStarts: Bool) {
    let (scenario, share) = (world.scenario, world.share(ofSite: site))
    (self.site, outages) = (site, scenario.outages(of: EdgeSiteFailure.self, at: site))
    stream = VisitStream(world.demand.sessions(ofSite: site, share: share), model: world.visits)
    sink = Sink(
      sample: plan.sample, firstPremiere: world.catalog.regularCount,
      measured: SimTime.zero + scenario.warmup..<SimTime.zero + scenario.duration, logsSessionStarts: logsSessionStarts)
    guard var earlier = world.earlierViewers(ofSite: site, share: share) else { return }
    while let visit = earlier.next() { stream.add(underway: visit, &sink) }
    earlier.pausing.forEach(stream.add)
  }

  /// The sampled requests from the last call up to `end`, in time order; the site must not fail or return in between.
  func log(until end: SimTime) -> [LoggedRequest] {
    sink.isLost = outages.contains { $0.start <= reached && reached < $0.end }
    stream.advance(to: end, &sink)
    reached = end
    var log = sink.log.takeAll()
    log.sortByTime(adding: sink.starts.takeAll())
    return log
  }

  func endWindow() {
    windows.append(sink.totals)
    sink.totals = Totals()
  }
}
