package import SimEngine

/// The periods of a fast run in which all sites and tiers run exactly, together.
///
/// When an upstream link is full, fetches delay each other, and with them the viewers of different sites. That shows only
/// after the sites have committed the window, so the run restarts, and knows then when to run exactly. Failures that
/// divert fetches are known beforehand.
package struct ExactPeriods {
  /// The first window in which an earlier attempt found a full link.
  private let firstFull: SimTime
  private let planned: [Range<SimTime>]
  /// Moments that are window boundaries in any case.
  private let boundaries: [SimTime]

  /// Restarts after which the run is exact from the first full link to its end.
  private static let mostRestarts = 3
  /// Before a link is full, for the fetches that are in flight then.
  private static let lead = SimDuration.seconds(30)
  /// Before a failure, for the fetches that it breaks off, and after it, until no cache bypasses its parent any more.
  private static let margin = Upstream.bypassTime + .seconds(1)

  /// The more often a run has restarted, the longer its exact periods are.
  ///
  /// - Parameters:
  ///   - fullLinks: the starts of the windows in which links were full.
  ///   - detours: when failures divert fetches, or live channels are in trouble.
  package init(fullLinks: [SimTime], detours: [Range<SimTime>] = []) {
    firstFull = fullLinks.min() ?? .distantFuture
    let full = fullLinks.map { start in
      let count = fullLinks.count
      return start - Self.lead..<(count < Self.mostRestarts ? start + .seconds(60) * Int64(1 << count) : .distantFuture)
    }
    planned = full + detours.map { $0.lowerBound - Self.margin..<$0.upperBound + Self.margin }
    boundaries = (planned + detours).flatMap { [$0.lowerBound, $0.upperBound] }
  }

  /// The time that runs exactly in any case, in a run that ends at `end`.
  package func plannedTime(before end: SimTime) -> SimDuration {
    var (time, sum) = (SimTime.zero, SimDuration.zero)
    while time < end {
      let next = min(end, nextBoundary(after: time))
      if planned.contains(where: { $0.contains(time) }) { sum += next - time }
      time = next
    }
    return sum
  }

  func nextBoundary(after time: SimTime) -> SimTime { boundaries.filter { $0 > time }.min() ?? .distantFuture }

  /// The mode of the window that begins at `start`.
  ///
  /// After the first full link, a busy one is reason enough for an exact window, which saves a restart.
  ///
  /// - Parameter isBusy: whether an upstream link had little headroom in the last window.
  func mode(at start: SimTime, after last: WindowMode, isBusy: Bool) -> WindowMode {
    planned.contains { $0.contains(start) } || isBusy && (last == .exact || firstFull < start) ? .exact : .predicted
  }
}
