package import Scenarios
package import SimEngine

/// The windows in which a replay of visits is observed; they do not depend on `output.interval`.
///
/// What is measured or billed has windows of five minutes, and the rest of a warm-up has hours. A record's warm-up has
/// five minutes too, because it may hold the peak, unless that takes too much memory. Only a few numbers are kept
/// of each. All counters are kept at the *snapshots*: the end of each day, of the warm-up and of the run.
package struct CacheRunWindows: Sendable {
  let start: SimTime
  /// The start of what is measured or billed.
  let detailedFrom: SimTime
  /// The start of the accounts.
  let accountsFrom: SimTime
  /// The time from which the requests of all visits are added up; before it, only the sample is counted.
  private(set) var totalsFrom: SimTime
  /// The end of each window.
  package private(set) var ends: [SimTime] = []
  /// The numbers of the windows that end with a snapshot.
  private(set) var snapshots: [Int] = []

  /// The most windows of five minutes in a record's warm-up, of all sites together.
  private static let mostRecordWindows = 500_000.0

  /// Those of a cache run.
  package init(_ scenario: Scenario, until end: SimTime) {
    let cut = SimTime.zero + scenario.warmup
    let detailedFrom = min(cut, scenario.firstEvent)
    let accountsFrom = scenario.viewers.recording == nil ? detailedFrom : .zero
    let count = scenario.warmup / TrafficAccounts.interval * Double(scenario.simulatedEdgeSites)
    self.init(
      .zero..<end, cut: cut, detailedFrom: detailedFrom, accountsFrom: accountsFrom,
      hoursUntil: count > Self.mostRecordWindows ? detailedFrom : accountsFrom)
  }

  /// Those of the last days of a history.
  package init(lastDays days: Int) {
    let start = SimTime.zero - .day * Int64(days)
    self.init(start..<SimTime.zero, cut: start, detailedFrom: start, accountsFrom: start, hoursUntil: start)
  }

  private init(
    _ period: Range<SimTime>, cut: SimTime, detailedFrom: SimTime, accountsFrom: SimTime, hoursUntil: SimTime
  ) {
    self.detailedFrom = detailedFrom
    self.accountsFrom = accountsFrom
    start = period.lowerBound
    // Visits of the history that last into the observed days get their sizes at their start.
    totalsFrom = start - .seconds(6 * 3_600)
    var time = start
    while time < period.upperBound {
      let snapshot = min(period.upperBound, time.next(.day), time < cut ? cut : period.upperBound)
      let hour = time.next(.seconds(3_600))
      time = min(snapshot, hour <= hoursUntil ? hour : time.next(TrafficAccounts.interval))
      if time == snapshot { snapshots.append(ends.count) }
      ends.append(time)
    }
  }

  /// Leaves out the totals of the warm-up, which only the time series shows.
  ///
  /// Its last whole day keeps them, because `MissCurve` smooths the first measured windows with those before them.
  package mutating func skipWarmupTotals() {
    totalsFrom = snapshotTimes.last { $0 + .day <= accountsFrom } ?? totalsFrom
  }

  /// The number of the last snapshot without totals; `nil` if all windows have them.
  var lastSkippedSnapshot: Int? { snapshotTimes.lastIndex { $0 <= totalsFrom } }

  subscript(window: Int) -> Range<SimTime> { (window == 0 ? start : ends[window - 1])..<ends[window] }

  /// The number of the window that contains a time.
  func index(at time: SimTime) -> Int? {
    let index = ends.partitioningIndex { $0 > time }
    return time >= start && index < ends.count ? index : nil
  }

  var snapshotTimes: [SimTime] { snapshots.map { ends[$0] } }

  /// The windows from each snapshot to the next.
  package var spans: [Range<Int>] { zip([-1] + snapshots, snapshots).map { $0 + 1..<$1 + 1 } }

  /// The bytes that a link can carry in each window.
  func possibleBytes(of course: CapacitySchedule) -> [Double] {
    var course = course
    return ends.indices.map { course.possibleBytes(in: self[$0]) }
  }
}
