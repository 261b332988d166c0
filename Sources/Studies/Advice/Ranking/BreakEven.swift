import ScenarioFiles

/// The range of one price in which the winner stays the cheapest eligible candidate.
///
/// A bill is linear in each price. At `f` times the price, a candidate costs `total + (f - 1) * part`, so it meets the winner
/// at `f = 1 + (its total - the winner's) / (the winner's part - its part)`.
package struct BreakEven {
  /// An end of the range.
  package struct Limit {
    /// Relative to the present price.
    package let factor: Double
    /// The candidate that wins beyond it.
    package let winner: Int
    package let replications: Int

    var distance: Double { max(factor, 1 / factor) }
  }

  package let price: Price
  package private(set) var lower: Limit?
  package private(set) var upper: Limit?
  /// The factor at which the winner costs as much as the reference.
  package private(set) var noSaving: Double?

  /// The prices that the winner and some other candidate pay different amounts for; none unless cost decides.
  package static func all(of decision: Decision) -> [BreakEven] {
    guard decision.isByCost, let winner = decision.winner else { return [] }
    var ranges: [Price: BreakEven] = [:]
    for other in (decision.eligible + [decision.reference]).withoutRepeats where other != winner {
      let (best, bill) = decision.bills(winner, other)
      let rounding = 1e-9 * best.total
      var gap = bill.total - best.total
      // A candidate that already saves a little wins once that saving is worth a change.
      if gap < -rounding, decision.twins.contains(other) { gap += decision.negligibleSaving }
      for price in (best.prices + bill.prices).withoutRepeats {
        let slope = best.monthly(price) - bill.monthly(price)
        guard abs(slope) > rounding else { continue }
        var range = ranges[price] ?? BreakEven(price: price)
        defer { ranges[price] = range }
        let limit = Limit(
          factor: 1 + gap / slope, winner: other,
          replications: min(decision.runs[winner].count, decision.runs[other].count))
        guard limit.factor > 1e-6 else { continue }
        if other == decision.reference { range.noSaving = limit.factor }
        guard decision.objections[other] == nil, gap >= 0 else { continue }
        if slope > 0, limit.factor < range.upper?.factor ?? .infinity { range.upper = limit }
        if slope < 0, limit.factor > range.lower?.factor ?? 0 { range.lower = limit }
      }
    }
    return ranges.values.sorted { ($0.price.name, $0.price.value) < ($1.price.name, $1.price.value) }
  }

  /// The limits within a factor of the present prices, the nearest first.
  static func nearest(in all: [BreakEven], within factor: Double) -> [(price: Price, limit: Limit)] {
    let limits = all.flatMap { range in
      let ends = [range.lower, range.upper].compactMap(\.self)
      return ends.map { (price: range.price, limit: $0) }
    }
    let near = limits.filter { $0.limit.distance <= factor }
    return near.sorted { $0.limit.distance < $1.limit.distance }
  }
}
