import SimEngine

/// A viewer's live latency between two observations.
///
/// A stall ends only at an event, where the viewer is observed. A rise is therefore a stall at the end of the period, and
/// splitting the period changes no result. A fall is gradual catch-up, and counts with its mean.
struct LatencyCourse {
  /// The time between two samples of the distribution.
  private static let sampleInterval = SimDuration.milliseconds(250)

  private let start: SimTime
  private let stallStart: SimTime
  private let end: SimTime
  /// The latency before the stall.
  private let level: SimDuration

  init(from first: SimDuration, at start: SimTime, to last: SimDuration, at end: SimTime) {
    let stall = min(max(.zero, last - first), end - start)
    (self.start, stallStart, self.end) = (start, end - stall, end)
    level = last > first ? last - stall : (first + last) / 2
  }

  var seconds: Double { (end - start).seconds }

  /// The latency integrated over the period, in square seconds.
  var integral: Double {
    let stall = (end - stallStart).seconds
    return level.seconds * seconds + stall * stall / 2
  }

  /// For how long the latency was within a limit.
  func seconds(atMost limit: SimDuration) -> Double {
    level > limit ? 0 : (min(end, stallStart + (limit - level)) - start).seconds
  }

  /// Adds the latency at each multiple of the sample interval.
  func addSamples(to histogram: inout LogLinearHistogram) {
    let step = Self.sampleInterval.nanoseconds
    let (first, stalled, last) = (start.nanoseconds / step, stallStart.nanoseconds / step, end.nanoseconds / step)
    histogram.add(max(0, level.seconds), times: UInt64(stalled - first))
    for tick in stalled..<last {
      histogram.add(max(0, (level + (SimTime(nanoseconds: (tick + 1) * step) - stallStart)).seconds), times: 1)
    }
  }
}
