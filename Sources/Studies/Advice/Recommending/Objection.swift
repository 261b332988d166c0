import Findings
import Runs
import SimEngine

/// Why a configuration cannot be recommended.
package struct Objection {
  package let limit: String?
  /// What would bring a configuration that is over a limit within the target.
  let cure: Purchase?
  let harm: String?
  let isOracle: Bool

  /// `nil` if nothing speaks against it.
  ///
  /// - Parameters:
  ///   - runs: those in which limits are checked.
  ///   - toleratesFailures: whether links may be overloaded by the scenario's failures.
  init?(runs: [Replication], harm: String?, isOracle: Bool, toleratesFailures: Bool = false) {
    let limit = Self.exceededLimit(in: runs, toleratesFailures: toleratesFailures) ?? Self.unfinishedReshard(in: runs)
    guard limit != nil || harm != nil || isOracle else { return nil }
    self.limit = limit
    cure = limit == nil ? nil : Purchase(for: runs)
    self.harm = harm
    self.isOracle = isOracle
  }

  package var text: String {
    [limit, harm, isOracle ? "oracle" : nil].compactMap(\.self).joined(separator: ", ")
      + (cure.map { "; add \($0.text)" } ?? "")
  }

  /// Its kinds, and the price of the cure.
  package var brief: String { Self.kinds(of: [self], separator: ", ") + (cure?.price.map { "; upgrade \($0)" } ?? "") }

  /// What some objections are about: `over a limit or worse for viewers`.
  static func kinds(of objections: some Collection<Objection>, separator: String = " or ") -> String {
    let kinds = [
      (objections.contains { $0.limit != nil }, "over a limit"),
      (objections.contains { $0.harm != nil }, "worse for viewers"),
      (objections.contains(where: \.isOracle), "an oracle"),
    ]
    return kinds.filter(\.0).map(\.1).joined(separator: separator)
  }

  /// The limits of hardware and links that a configuration exceeds; `nil` if there are none.
  static func exceededLimit(in runs: [Replication], toleratesFailures: Bool = false) -> String? {
    let sparesLinks = toleratesFailures && runs.allSatisfy { $0.value(Metrics.cacheRuns.normallyOverloadedLinks) == 0 }
    let metrics =
      [Metrics.hardware.serverUse, Metrics.hardware.writeUse] + (sparesLinks ? [] : [Metrics.cacheRuns.overload])
    guard metrics.contains(where: { metric in Estimate(known: runs.compactMap { $0.value(metric) }).mean > 1 }) else {
      return nil
    }
    let figures = MetricSummary(runs)
    let link = figures.text(Metrics.cacheRuns.overload).map {
      figures.placed("link at \($0) of its capacity ({where})", Metrics.cacheRuns.overload)
    }
    return (PlatformLimit.exceededRatings(figures) + [link].compactMap(\.self)).joined(separator: ", ")
  }
}
