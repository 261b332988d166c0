import CDNModel
import SimEngine

/// What visits add to the counters of a site or a provider, as running totals.
struct VisitCounters: RunningTotals {
  static let counters = CounterLayout(VisitCounters())

  /// Without further attempts, which only the players count.
  var arrivals: Int64 = 0
  var alreadyThere: Int64 = 0
  var deviceArrivals: [Int64] = []
  var playerArrivals: [Int64] = []
  var sessionNs = 0.0
  var steeredAway: Int64 = 0
  var steeredHere: Int64 = 0
  var returnedAway: Int64 = 0
  var returnedHere: Int64 = 0
}

/// The visits at a site or a provider in one window.
struct VisitAudience {
  /// Those who were there at some time, and the sum of their `PlayerProfile.weight`.
  var present = 0
  var weight = 0.0
  /// Those among them who watch live.
  var live = 0
  /// The live viewers at the end, with those who have given up and are not replaced yet.
  var liveSeats = 0
  /// Those who are still there at the end.
  var active = 0
  /// Of the viewers on demand: the same, those who gave up as they would on an ample link, and those who watch elsewhere
  /// because the place does not respond.
  var activeOnDemand = 0
  var gaveUp = 0
  var displaced = 0
  /// The bytes that they would get on an ample link.
  var wantedBytes: Int64 = 0

  var liveShare: Double { Double(live) / Double(max(1, present)) }

  mutating func add(_ other: VisitAudience) {
    present += other.present
    weight += other.weight
    live += other.live
    liveSeats += other.liveSeats
    gaveUp += other.gaveUp
    active += other.active
    activeOnDemand += other.activeOnDemand
    displaced += other.displaced
    wantedBytes += other.wantedBytes
  }
}

/// The visits that gave up in the last window, which the players showed only at its end.
struct DepartedVisits {
  private(set) var viewers = 0
  /// The time for which they were still counted.
  private(set) var sessionNs = 0.0

  mutating func add(_ count: Int, absentFor time: SimDuration) {
    add(DepartedVisits(viewers: count, sessionNs: Double(count) * Double(time.nanoseconds)))
  }

  mutating func add(_ other: DepartedVisits) {
    viewers += other.viewers
    sessionNs += other.sessionNs
  }
}

/// What the visits of one site ask of one place in a window.
struct VisitBatch {
  /// The number of the site or the provider.
  let place: Int
  /// Each has the segments that are due in the window.
  var runs: [VisitRun] = []
  /// What the place's own visits request besides.
  var steady = SteadyRequests()
  var sessionStarts: [LoggedRequest] = []
  var counters = VisitCounters()
  var audience = VisitAudience()
  var departed = DepartedVisits()
  var titles = RankedPlays()
  /// `audience.wantedBytes` by the home of the visits.
  var wanted = HomeBytes()

  /// The part of the wanted bytes that is for the last titles of the catalog.
  func wantedBytes(ofTitlesFrom first: Int) -> Int64 {
    runs.reduce(0) { $0 + ($1.next.title >= first && !$1.isAbandoned ? $1.bytes : 0) }
  }

  /// Adds the batch of another site for the same place.
  mutating func add(_ other: VisitBatch) {
    runs += other.runs
    sessionStarts += other.sessionStarts
    counters.add(other.counters)
    audience.add(other.audience)
    departed.add(other.departed)
    titles.add(other.titles)
    wanted.add(other.wanted, times: 1)
  }
}

/// What the visits of all sites know of a site or a provider in a window.
struct PlaceState {
  var isLost = false
  /// Whether its link is far from full, and no other place can suddenly send viewers.
  var isCalm = false
  /// The share of its visits on demand that gives up now, because its players did in the last window.
  var leavingShare = 0.0
  /// The share of its live visits that is missing, because that of the players is; they count also after a failover.
  var missingLiveShare = 0.0
  /// The share of its viewers whose players have left it because of a brownout.
  var escapedShare = 0.0
  /// Whether the operator may be moving its viewers.
  var followsActions = false
  /// The steering plan that was just made, if it moves viewers who watch.
  var course: SteeringPlan.Course?

  /// Whether any of its viewers may have to move or give up.
  var disturbsViewers: Bool {
    isLost || leavingShare > 0 || missingLiveShare > 0 || escapedShare > 0 || followsActions || course != nil
  }
}
