import Findings

/// The people of a played run, from its metrics `people_*`.
package struct People {
  package let returned: Double
  package let lost: Double
  private let neverPlayed: Double
  private let arrived: Double
  /// Those who were already watching when the measurement began.
  private let earlier: Double

  /// The results of earlier releases have only the counts of the simulated sites, and most of them only attempts.
  ///
  /// - Returns: `nil` if nobody was played, or nobody arrived.
  package init?(_ figures: MetricSummary) {
    let (people, viewers) = (Metrics.people, Metrics.viewers)
    func first(_ metrics: Metric...) -> Double? { metrics.lazy.compactMap { figures.mean($0) }.first }
    guard let neverPlayed = first(people.neverPlayed, viewers.leftAtStartupForGood, viewers.leftAtStartup) else {
      return nil
    }
    self.neverPlayed = neverPlayed
    returned = first(people.returned, viewers.returnedViewers) ?? 0
    lost =
      first(people.lost, viewers.leftForGood)
      ?? neverPlayed + (first(viewers.leftInStall) ?? 0) + (first(viewers.leftAfterJump) ?? 0)
    arrived = first(people.arrived) ?? (first(Metrics.arrivals.sessions) ?? 0) - (first(viewers.returns) ?? 0)
    let share = first(people.arrived) == nil ? 1 : first(Metrics.monthlyCost.simulatedShare) ?? 1
    earlier = (first(viewers.earlierSessions) ?? 0) / share
    guard arrived > 0 else { return nil }
  }

  /// Some who never play may have arrived in the warm-up.
  package var neverPlayedShare: Double { neverPlayed / max(neverPlayed, arrived) }
  /// Those who were lost after they had seen a frame, among all.
  package var leftShare: Double { (lost - neverPlayed) / max(lost, arrived + earlier) }
}
