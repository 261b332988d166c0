import Scenarios
import SimEngine

/// The windows in which a run of the caches is observed.
///
/// The measured period has those of the time series, and the warm-up has hours. Only a few numbers are kept of each. All
/// counters are kept at the *snapshots*: the end of each day, of the warm-up and of the run.
struct CacheRunWindows {
  /// The end of each window.
  let ends: [SimTime]
  /// The numbers of the windows that end with a snapshot.
  let snapshots: [Int]

  init(_ scenario: Scenario, until end: SimTime) {
    let (cut, length) = (SimTime.zero + scenario.warmup, scenario.windowLength)
    func next(_ step: SimDuration, after time: SimTime) -> SimTime {
      .zero + step * (time.nanoseconds / step.nanoseconds + 1)
    }
    var (ends, snapshots, time) = ([SimTime](), [Int](), SimTime.zero)
    while time < end {
      let snapshot = min(end, next(.day, after: time), time < cut ? cut : end)
      time = min(snapshot, next(time < cut ? max(length, .seconds(3_600)) : length, after: time))
      if time == snapshot { snapshots.append(ends.count) }
      ends.append(time)
    }
    (self.ends, self.snapshots) = (ends, snapshots)
  }

  subscript(window: Int) -> Range<SimTime> { (window == 0 ? .zero : ends[window - 1])..<ends[window] }

  /// The windows from each snapshot to the next.
  var spans: [Range<Int>] { zip([-1] + snapshots, snapshots).map { $0 + 1..<$1 + 1 } }

  /// The bytes that a link can carry in each window.
  func possibleBytes(of course: LinkCourse) -> [Double] {
    var course = course
    return ends.indices.map { course.possibleBytes(in: self[$0]) }
  }
}
