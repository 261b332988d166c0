package import SimEngine

/// How much of a component is left over the course of one failure.
///
///     1 ---.                         .---
///           \                       /
///            '----- remaining -----'
///        |ramp |                 |ramp |
///      start                    end
///
/// Ramps go in ten steps, so that a link changes its capacity a few times instead of all the time.
package struct FaultCourse: Sendable {
  package let start: SimTime
  package let end: SimTime
  package let ramp: SimDuration
  package let remaining: Double
  /// The periods in which it has no effect, because the part is down anyway.
  var pauses: [Range<SimTime>] = []
  private static let steps: Int64 = 10

  package init(_ loss: CapacityLoss, from start: SimTime, for duration: SimDuration) {
    self.start = start
    end = start + duration
    ramp = loss.ramp
    remaining = loss.remaining
  }

  /// From its start to the end of the ramp that follows it.
  package var period: Range<SimTime> { start..<end + ramp }

  /// Share of the capacity that is left at a time: 1 when nothing is wrong.
  package func factor(at time: SimTime) -> Double {
    guard time >= start, time < end + ramp, !pauses.contains(where: { $0.contains(time) }) else { return 1 }
    let stepNs = max(1, ramp.nanoseconds / Self.steps)
    let since = time < end ? (time - start).nanoseconds : (time - end).nanoseconds
    let done = ramp > .zero ? min(1, Double(since / stepNs + 1) / Double(Self.steps)) : 1
    return time < end ? 1 - (1 - remaining) * done : remaining + (1 - remaining) * done
  }

  /// The time in which nothing is left; `nil` if something always is.
  package var totalLoss: Range<SimTime>? {
    let from =
      start + SimDuration(nanoseconds: ramp > .zero ? max(1, ramp.nanoseconds / Self.steps) * (Self.steps - 1) : 0)
    return remaining == 0 && from < end ? from..<end : nil
  }

  /// The next moment after `time` at which the factor changes; `nil` if there is none.
  package func nextChange(after time: SimTime) -> SimTime? {
    if time < start { return start }
    if time >= end + ramp { return nil }
    guard ramp > .zero else { return time < end ? end : nil }
    let stepNs = max(1, ramp.nanoseconds / Self.steps)
    let base = time < end ? start : end
    let step = (time - base).nanoseconds / stepNs + 1
    if step < Self.steps {
      return min(base + SimDuration(nanoseconds: step * stepNs), base == start ? end : end + ramp)
    }
    return base == start ? end : (step == Self.steps && time < end + ramp ? end + ramp : nil)
  }
}
