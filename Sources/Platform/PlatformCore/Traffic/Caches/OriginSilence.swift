import Scenarios
import SimEngine

/// The periods in which the origin's link is dead, which a cache notices only by its timeout.
package struct OriginSilence {
  private var periods: [Range<SimTime>] = []
  /// How long a cache waits for a response.
  private(set) var timeout = SimDuration.zero

  /// The origin is never silent.
  package init() {}

  init(_ scenario: Scenario) {
    periods = scenario.health(of: .origin).outages
    timeout = scenario.cdn.origin.timeout
  }

  /// The time until the link returns; zero if it is up.
  func remaining(at now: SimTime) -> SimDuration {
    periods.first { $0.contains(now) }.map { $0.upperBound - now } ?? .zero
  }

  /// How long a request that is sent now waits for its response or its timeout.
  func wait(at now: SimTime) -> SimDuration { min(timeout, remaining(at: now)) }
}
