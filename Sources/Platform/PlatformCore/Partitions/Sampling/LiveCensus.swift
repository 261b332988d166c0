import CDNModel
import SimEngine

/// What the live players of one place, or of all, did in an exact window; the live visits do the same.
///
/// A seat is a viewer who watches, or one who has given up and is not replaced yet.
struct LiveCensus {
  /// Requests that got an error, and those of them that made a fetch of their own.
  struct Failures {
    var requests: Int64 = 0
    var misses: Int64 = 0

    mutating func add(isMiss: Bool) {
      requests += 1
      if isMiss { misses += 1 }
    }

    static func - (later: Failures, earlier: Failures) -> Failures {
      Failures(requests: later.requests - earlier.requests, misses: later.misses - earlier.misses)
    }

    /// The misses that each further audience of this size adds, if there are `rate` of them in all.
    ///
    /// A failed request is a miss unless it joins a fetch in flight. The odds of joining grow with the number of viewers.
    fileprivate func furtherMisses(at rate: Double) -> Double {
      let own = Double(min(misses, requests))
      guard own > 0 else { return 0 }
      let all = rate * Double(requests) * own / (own + rate * (Double(requests) - own))
      return (all - own) / (rate - 1)
    }
  }

  /// The requests of live viewers, and what they got.
  struct Traffic {
    var requested = Transfers()
    var delivered = Transfers()
    /// The misses whose fetch has not arrived, and all requests that got an error.
    var unfetched = Transfers()
    var failedRequests: Int64 = 0
    var failedStarts = Failures()

    static func - (later: Traffic, earlier: Traffic) -> Traffic {
      Traffic(
        requested: later.requested - earlier.requested, delivered: later.delivered - earlier.delivered,
        unfetched: later.unfetched - earlier.unfetched, failedRequests: later.failedRequests - earlier.failedRequests,
        failedStarts: later.failedStarts - earlier.failedStarts)
    }

    fileprivate var values: SIMD16<Double> {
      SIMD16<Double>(
        SIMD16(
          requested.segments, requested.bytes, delivered.segments, delivered.bytes, unfetched.segments, unfetched.bytes,
          failedRequests, failedStarts.requests, failedStarts.misses, 0, 0, 0, 0, 0, 0, 0))
    }

    /// The failed misses of visits with this traffic, which is scaled up from that of the players.
    ///
    /// Stalled viewers all want the same few segments. Those who press play want ever new ones, and rarely meet.
    func failedMisses(playedOneIn rate: Double) -> Transfers {
      guard unfetched.segments > 0, rate > 1 else { return Transfers() }
      let stalled = Failures(requests: failedRequests, misses: unfetched.segments) - failedStarts
      let misses = stalled.furtherMisses(at: rate) + failedStarts.furtherMisses(at: rate)
      return unfetched * (misses / Double(unfetched.segments))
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
  private var traffic = SIMD16<Double>.zero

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
      failedRequests: Int64(values[6]), failedStarts: Failures(requests: Int64(values[7]), misses: Int64(values[8])))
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
      failedRequests: audience.live?.failedRequests ?? 0,
      failedStarts: audience.live?.failedStarts ?? LiveCensus.Failures())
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
