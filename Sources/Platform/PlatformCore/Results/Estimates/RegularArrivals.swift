package import Scenarios
package import SimEngine

/// The regular viewers of one site, those who came before the run among them.
package struct RegularArrivals {
  private let during: PiecewiseLinearRate
  private let before: PiecewiseLinearRate?
  private let earlierS: Double

  /// - Parameter earlier: how long before the run the first ones came.
  package init(scenario: Scenario, since earlier: SimDuration) {
    during = ArrivalRates(scenario: scenario).regular
    before = earlier > .zero ? ArrivalRates(scenario: scenario.before(earlier)).regular : nil
    earlierS = earlier.seconds
  }

  /// How many are expected from the start of the run to a time in seconds; negative before the start.
  package func expected(until time: Double) -> Double {
    guard time < 0 else { return during.expectedArrivals(until: time) }
    guard let before else { return 0 }
    return before.expectedArrivals(until: max(0, earlierS + time)) - before.expectedArrivals(until: earlierS)
  }
}
