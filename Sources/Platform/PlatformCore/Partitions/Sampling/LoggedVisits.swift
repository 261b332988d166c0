import CDNModel
import SimEngine

/// What the visits at a place have requested in one window.
struct LoggedVisits: Sendable {
  /// Without its runs.
  private(set) var batch: VisitBatch
  /// The sampled requests, in no order.
  private(set) var entries: [LoggedRequest] = []
  /// The sampled requests that the origin fails, each followed by its cancellation.
  private(set) var refused: [LoggedRequest] = []
  private(set) var premieres = VisitRequests()
  private(set) var totals = VisitTotals()
  private(set) var deliveredSegments: Int64 = 0
  private(set) var liveDelivered = Transfers()
  private(set) var codecBytes: [Int64]
  /// The live objects that no visit had requested here before.
  private(set) var newLiveObjects: [SegmentKey] = []

  init(
    _ batch: VisitBatch, in window: Range<SimTime>, for predictor: CachePredictor, live: LiveVisits?,
    fetched: inout SegmentRanges
  ) {
    var log = VisitLog(from: window.lowerBound, ends: [window.upperBound], predictor.sample, withSessions: false)
    if predictor.prefetchDepth > 0 { log.prefetch = (predictor.prefetchDepth, predictor.catalog) }
    let (firstPremiere, firstLiveTitle) = (predictor.firstPremiere, predictor.catalog.firstLiveTitle)
    var newObjects: [SegmentKey] = []
    var liveDelivered = Transfers()
    var refused: [LoggedRequest] = []
    let steady = batch.steady.transfers
    var totals = VisitTotals(all: steady, regularBytes: steady.bytes, deliveredBytes: steady.bytes)
    var (titles, premieres, delivered) = (batch.titles, VisitRequests(), Int(steady.segments))
    var bytesByCodec = batch.steady.codecBytes
    titles.add(batch.steady.titles)
    batch.runs.withUnsafeBufferPointer { runs in
      for index in runs.indices {
        var run: VisitRun { runs[index] }
        if run.next.title >= firstLiveTitle, let live {
          totals.add(Int64(run.count), ofLive: run, live)
          if !run.isAbandoned {
            liveDelivered.add(Transfers(segments: Int64(run.count) * Int64(run.weight), bytes: run.bytes))
          }
          live.forEachStretch(of: run) { first, count in
            fetched.request(count, from: first) { newObjects += (0..<$1).map($0.advanced) }
          }
        } else if run.isRefused {
          if predictor.sample.contains(run.next) {
            refused += [.awaitedDemand, .cancellation].map {
              LoggedRequest(run.next, $0, at: run.download.at, isVisit: true, vendor: run.vendor)
            }
          }
          totals.add(Int64(run.count), of: run, isRegular: run.next.title < firstPremiere)
        } else {
          if run.entersFile || run.next.segment + run.count > run.nextSample { log.logSamples(run.count, of: run) }
          if run.next.title >= firstPremiere { premieres.add(premiere: run) }
          totals.add(Int64(run.count), of: run, isRegular: run.next.title < firstPremiere)
        }
        titles.count(bytes: run.bytes, of: run.next.title)
        bytesByCodec[Int(run.codec)] += run.bytes
        if !run.isAbandoned { delivered += run.count * Int(run.weight) }
      }
    }
    self.batch = batch
    self.batch.runs = []
    self.batch.titles = titles
    self.totals = totals
    self.premieres = premieres
    entries = log.entries
    self.refused = refused
    self.liveDelivered = liveDelivered
    newLiveObjects = newObjects.sorted()
    deliveredSegments = Int64(delivered)
    codecBytes = predictor.catalog.codecRates.indices.map { bytesByCodec[$0] }
  }

  /// Drops the requests that would be fetched from an origin that is down, such as prefetches.
  mutating func dropRequests(cutOffOn route: FetchRoute) { entries.removeAll(where: route.isCutOff) }

  /// Gives back the spare capacity of its arrays, before it is kept for long.
  mutating func compact() {
    entries = entries.withUnsafeBufferPointer { [LoggedRequest]($0) }
    batch.sessionStarts = batch.sessionStarts.withUnsafeBufferPointer { [LoggedRequest]($0) }
  }
}
