import CDNModel
import NetModel
import SimEngine

/// The visits of a site at which one viewer in `rate` is played, and what they have counted.
///
/// Visits request through the site's predictor, as its players do. Such a site never rolls back, so this is a class.
final class SiteVisits {
  /// Running totals of the visits.
  struct Totals {
    var arrivals: Int64 = 0
    var alreadyThere: Int64 = 0
    var deviceArrivals: [Int64]
    var sessionNs = 0.0
    var active = 0
    var requests: Int64 = 0
    var codecBytes: [Int64]
    /// The segments that were downloaded whole, and their bytes.
    var segments: Int64 = 0
    var segmentBytes: Int64 = 0
  }

  private struct Sink: VisitSink {
    let sessionSetup: SessionSetup
    let window: Range<SimTime>
    var predictor: CachePredictor
    var totals: Totals
    var departures: [SimTime]
    var titles: RankedPlays
    var answers: SampleAnswers

    mutating func admission(of plan: SessionPlan, at now: SimTime, _ stream: inout RandomStream) -> SessionStart {
      sessionSetup.admission(of: plan, at: now, &stream)
    }

    mutating func session(_ plan: SessionPlan, from start: SimTime, to end: SimTime, firstRun: VisitRun?) {
      if start < .zero {
        totals.alreadyThere += 1
      } else {
        totals.arrivals += 1
        titles.countPlay(of: plan.title, side: nil)
        totals.deviceArrivals[plan.device] += 1
      }
      totals.sessionNs += Double((max(.zero, end) - max(.zero, start)).nanoseconds)
      departures.append(end)
      if let run = firstRun { predictor.sessionStarts(with: run.next, at: max(start, window.lowerBound)) }
    }

    mutating func prepare(for runs: UnsafeBufferPointer<VisitRun>, before end: SimTime) {
      predictor.preload(for: runs, before: end, answers)
    }

    @inline(__always)
    mutating func request(_ count: Int, of run: inout VisitRun) {
      totals.requests += Int64(count)
      let bytes = Int64(run.segmentBytes) * Int64(count)
      titles.count(bytes: bytes, of: run.next.title)
      predictor.request(count, of: &run, &answers)
      totals.codecBytes[Int(run.codec)] += bytes
      if !run.isAbandoned {
        (totals.segments, totals.segmentBytes) = (totals.segments + Int64(count), totals.segmentBytes + bytes)
      }
    }
  }

  let rate: Int
  private let stream: VisitStream
  private let profile: PlayerProfile
  /// Its `sessionNs` includes the time that the present visits have yet to stay.
  private var totals: Totals
  private var departures: [SimTime] = []
  /// The totals at each snapshot of the site.
  private var snapshots: [Totals] = []
  /// What visits and players together had requested at the last window boundary, in bytes on the wire.
  private var lastWireBytes: Int64 = 0
  /// Whether the site's traffic has reached the capacity of its link in some window.
  private(set) var exceededLink = false

  /// A link is full from this mean utilisation of a window on, as in the reports.
  private static let fullFrom = 0.95

  init(_ demand: [SiteDemand], playedOneIn rate: Int, isPrefetched: Bool, model: VisitModel) {
    (self.rate, profile, stream) = (
      rate, model.profile, VisitStream(demand, playedOneIn: rate, isPrefetched: isPrefetched, model: model)
    )
    totals = Totals(
      deviceArrivals: profile.devices.map { _ in 0 }, codecBytes: profile.catalog.codecRates.map { _ in 0 })
  }

  /// Bytes that the visits have put on the edge link.
  var wireBytes: Int64 { profile.tcp.wireBytes(payload: totals.segmentBytes) }

  /// Lets in viewers who came before the run.
  func letIn(_ visits: [EarlierViewers.Visit], pausing: [SessionSequence.Session], at site: inout EdgeSiteState) {
    withSink(in: .zero..<(.zero), at: &site) { sink in for visit in visits { stream.add(underway: visit, &sink) } }
    pausing.forEach(stream.add)
  }

  /// Makes the requests of a window.
  func request(in window: Range<SimTime>, at site: inout EdgeSiteState) {
    withSink(in: window, at: &site) { stream.advance(to: window.upperBound, &$0) }
    departures.removeAll { $0 < window.upperBound }
    site.requests.predictor?.sendUpstreamHits(in: window)
  }

  private func withSink(in window: Range<SimTime>, at site: inout EdgeSiteState, _ body: (inout Sink) -> Void) {
    guard let predictor = site.requests.predictor.take() else { preconditionFailure("only fast mode has visits") }
    var sink = Sink(
      sessionSetup: site.sessionSetup, window: window, predictor: predictor,
      totals: totals, departures: departures, titles: site.audience.observer.titles,
      answers: predictor.makeSampleAnswers())
    departures = []
    body(&sink)
    site.audience.observer.titles = sink.titles
    (site.requests.predictor, totals, departures) = (sink.predictor, sink.totals, sink.departures)
  }

  /// Compares the traffic of a window with the link's capacity, in bit/s.
  func checkLink(in window: Range<SimTime>, playedBytes: Int64, capacity: Double) {
    let (bytes, seconds) = (wireBytes + playedBytes, (window.upperBound - window.lowerBound).seconds)
    // The requests of a few seconds say little about the mean.
    if seconds >= 1, Double(bytes - lastWireBytes) * 8 > Self.fullFrom * capacity * seconds { exceededLink = true }
    lastWireBytes = bytes
  }

  // MARK: - Results

  func snapshot(at now: SimTime) {
    var seen = totals
    for end in departures where end >= now {
      (seen.active, seen.sessionNs) = (seen.active + 1, seen.sessionNs - Double((end - now).nanoseconds))
    }
    snapshots.append(seen)
  }

  /// The snapshots of all viewers, from those of the played ones.
  ///
  /// Sessions, requests and bytes are the sums of players and visits. What only players know counts `rate` times.
  func merged(into played: [SiteSnapshot]) -> [SiteSnapshot] {
    zip(played, snapshots).map { snapshot, visits in
      let own = snapshot.totals
      var all = own.times(rate)
      all.lateServiceAnswers = own.lateServiceAnswers
      (all.possibleBytes, all.siteFailures, all.serverFailures) = (
        own.possibleBytes, own.siteFailures, own.serverFailures
      )
      (all.steeredAway, all.steeredHere) = (own.steeredAway, own.steeredHere)
      (all.returnedAway, all.returnedHere) = (own.returnedAway, own.returnedHere)
      (all.arrivals, all.alreadyThere) = (own.arrivals + visits.arrivals, own.alreadyThere + visits.alreadyThere)
      (all.sessionNs, all.requests) = (own.sessionNs + visits.sessionNs, own.requests + visits.requests)
      (all.segments, all.segmentBytes) = (own.segments + visits.segments, own.segmentBytes + visits.segmentBytes)
      // Only players know how much of an abandoned download has arrived.
      let unplayedBytes = visits.segmentBytes + all.abandonedBytes - own.abandonedBytes
      all.carriedBytes = own.carriedBytes + profile.tcp.wireBytes(payload: unplayedBytes)
      all.codecBytes = zip(own.codecBytes, visits.codecBytes).map(+)
      for device in own.devices.indices {
        all.devices[device].arrivals = own.devices[device].arrivals + visits.deviceArrivals[device]
      }
      let active = snapshot.active + visits.active
      return SiteSnapshot(at: snapshot.at, totals: all, active: active, activePeak: active, residentBytes: 0)
    }
  }
}
