package import SimEngine

/// When the health checks of steering leave a site or a vendor out.
///
///     it fails the check ---detection---> dropped ... it passes ---detection---> listed again
///     with `hold`:       ---detection---> dropped ------hold------> listed again, and checked anew
///
/// The times follow from the place's `Health`, so they are known before the run. Faults above the place and lost capacity
/// fail no check.
package struct HealthChecks: Sendable {
  /// The periods in which a place is dropped, each list in time order.
  package struct Drops: Sendable {
    /// Those that only follow its outages: its viewers move when their requests fail.
    package var ofOutages: [Range<SimTime>] = []
    /// Those in which it may well respond, so that it is drained as by the operator.
    package var drains: [Range<SimTime>] = []

    package init() {}
  }

  private let settings: SteeringSettings
  /// Exactly `max_errors` passes, however the shares round.
  private static let rounding = 1e-9

  package init(_ settings: SteeringSettings) { self.settings = settings }

  /// - Parameter end: the time from which on a repeated drop no longer matters.
  package func drops(of health: Health, before end: SimTime) -> Drops {
    var drops = Drops()
    guard settings.by != .list, !health.faults.isEmpty else { return drops }
    let brownouts = failedBrownouts(of: health)
    let detection = settings.detection
    var listedFrom = SimTime(nanoseconds: .min)
    for failing in Health.merged(health.outages + brownouts) {
      if let hold = settings.hold.map(SimDuration.nanoseconds) {
        while case let start = max(listedFrom, failing.lowerBound) + detection, start < min(failing.upperBound, end) {
          listedFrom = start + hold
          drops.drains.append(start..<listedFrom)
        }
      } else if failing.upperBound - failing.lowerBound > detection {
        let period = failing.lowerBound + detection..<failing.upperBound + detection
        if brownouts.contains(where: failing.overlaps) {
          drops.drains.append(period)
        } else {
          drops.ofOutages.append(period)
        }
      }
    }
    return drops
  }

  /// Whether a place with that delay and share of errors fails the check.
  package func fails(delay: SimDuration, errors: Double) -> Bool {
    let isSlow = settings.maxDelay.map { delay.nanoseconds > $0 } ?? false
    return settings.by != .list && (isSlow || errors > settings.maxErrors + Self.rounding)
  }

  /// When the place responds, but is too slow or fails too many requests.
  private func failedBrownouts(of health: Health) -> [Range<SimTime>] {
    let courses = health.brownouts.faults.map(\.course)
    let changes = courses.flatMap { course in sequence(first: course.start, next: course.nextChange) }
    let times = (changes + health.outages.flatMap { [$0.lowerBound, $0.upperBound] }).sorted()
    return zip(times, times.dropFirst()).map { $0..<$1 }.filter { period in
      let start = period.lowerBound
      return !period.isEmpty && fails(delay: health.delay(at: start), errors: 1 - health.servedShare(at: start))
    }
  }
}
