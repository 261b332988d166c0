import CDNModel
import SimEngine

/// What the live players of one place, or of all, did in an exact window; the live visits do the same.
///
/// A seat is a viewer who watches, or one who has given up and is not replaced yet.
struct LiveCensus {
  /// The requests of live viewers, and what they got.
  struct Traffic {
    var requested = Transfers()
    var delivered = Transfers()
    /// The misses whose fetch has not arrived, and all requests that got an error.
    var unfetched = Transfers()
    var failedRequests: Int64 = 0

    static func - (later: Traffic, earlier: Traffic) -> Traffic {
      Traffic(
        requested: later.requested - earlier.requested, delivered: later.delivered - earlier.delivered,
        unfetched: later.unfetched - earlier.unfetched, failedRequests: later.failedRequests - earlier.failedRequests)
    }

    fileprivate var values: SIMD8<Double> {
      SIMD8<Double>(
        SIMD8(
          requested.segments, requested.bytes, delivered.segments, delivered.bytes, unfetched.segments, unfetched.bytes,
          failedRequests, 0))
    }

    /// The failed misses of visits with this traffic, which is scaled up from that of the players.
    ///
    /// A failed request is a miss unless it joins a fetch in flight. The odds of joining grow with the number of viewers.
    func failedMisses(playedOneIn rate: Double) -> Transfers {
      let misses = Double(min(unfetched.segments, failedRequests))
      guard misses > 0, rate > 1 else { return Transfers() }
      let joins = Double(failedRequests) - misses
      let all = rate * Double(failedRequests) * misses / (misses + rate * joins)
      return unfetched * ((all - misses) / (rate - 1) / Double(unfetched.segments))
    }
  }

  /// The requests for one file of a channel.
  struct Requests: BitwiseCopyable {
    var count = 0.0
    /// Those that were the first for their segment at a place, and their time since its creation.
    fileprivate var first = (count: 0, lag: SimDuration.zero)

    fileprivate var meanLag: SimDuration? { first.count > 0 ? first.lag / Int64(first.count) : nil }

    /// - Parameter lag: the time since the segment's creation, if no player at this place has requested it yet.
    mutating func add(firstAfter lag: SimDuration?) {
      count += 1
      if let lag { first = (first.count + 1, first.lag + lag) }
    }

    /// Adds those of another place; the place that asks sooner gives the lag.
    fileprivate mutating func add(_ other: Requests, times weight: Double) {
      count += other.count * weight
      if let lag = other.meanLag, meanLag.map({ lag < $0 }) ?? true { first = other.first }
    }
  }

  private(set) var seats = 0.0
  private var traffic = SIMD8<Double>.zero

  private var requests = SegmentTable<Requests>()
  /// A place with so many players counts as much for its own visits as all places together.
  private static let evenlyWeightedSeats = 20.0

  init() {}

  init(seats: Int, _ traffic: Traffic, requests: SegmentTable<Requests>) {
    self.requests = requests
    self.seats = Double(seats)
    self.traffic = traffic.values
  }

  mutating func add(_ other: LiveCensus, times weight: Double) {
    seats += other.seats * weight
    traffic += other.traffic * weight
    other.requests.forEachEntry { file, own in
      var sum = requests[file] ?? Requests()
      sum.add(own, times: weight)
      requests.set(sum, for: file)
    }
  }

  /// The estimate for a place, which rests the more on all places the fewer players it has.
  ///
  /// - Precondition: `all` has seats.
  func pooled(with all: LiveCensus) -> LiveCensus {
    var pooled = self
    pooled.add(all, times: Self.evenlyWeightedSeats / all.seats)
    return pooled
  }

  /// The requests of a seat for a file of a channel, and for the higher renditions in its codec.
  func requestsPerSeat(from file: SegmentKey, _ catalog: Catalog) -> Double {
    let end = (file.representation / catalog.renditionCount + 1) * catalog.renditionCount
    return (file.representation..<end).reduce(0) { $0 + (requests[file.inFile(UInt8($1))]?.count ?? 0) } / seats
  }

  /// How soon after their creation the segments of a file were first requested; `nil` if no new one was.
  func lag(in file: SegmentKey) -> SimDuration? { requests[file]?.meanLag }

  /// The traffic of so many seats.
  func traffic(ofSeats count: Int) -> Traffic {
    let values = (traffic * (Double(count) / seats)).rounded(.toNearestOrEven)
    return Traffic(
      requested: Transfers(segments: Int64(values[0]), bytes: Int64(values[1])),
      delivered: Transfers(segments: Int64(values[2]), bytes: Int64(values[3])),
      unfetched: Transfers(segments: Int64(values[4]), bytes: max(0, Int64(values[5]))),
      failedRequests: Int64(values[6]))
  }
}

extension EdgeSiteState {
  /// The running totals of the live players.
  var liveTraffic: LiveCensus.Traffic {
    let live = audience.observer.totals.live
    return LiveCensus.Traffic(
      requested: Transfers(segments: liveTally.requests, bytes: liveTally.requestedBytes),
      delivered: Transfers(segments: live.segments, bytes: live.segmentBytes),
      unfetched: Transfers(
        segments: liveTally[.fetches] - liveTally[.fetched],
        bytes: liveTally.requestedBytes - liveTally.hitBytes - liveTally[.fetchedBytes]),
      failedRequests: audience.live?.failedRequests ?? 0)
  }

  /// The live players at the end of a window, with their traffic since some totals.
  ///
  /// - Parameter waiting: those who gave up here, and have not begun their next attempt.
  func liveCensus(since earlier: LiveCensus.Traffic, waiting: Int) -> LiveCensus {
    LiveCensus(
      seats: audience.viewers.present.count { audience.isLive($0) } + waiting, liveTraffic - earlier,
      requests: audience.live?.playedRequests ?? SegmentTable())
  }
}
