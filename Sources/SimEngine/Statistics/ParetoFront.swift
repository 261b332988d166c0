/// The alternatives that are not beaten in two respects at once.
package struct ParetoFront: Sendable {
  /// Values of the alternatives in one respect, one a replication.
  package typealias Respect = (values: [[Double]], wantsLess: Bool)

  /// Those that no other one beats: measurably better in one respect, and measurably worse in none.
  ///
  /// With one replication, where nothing is measurable, the means decide.
  package let members: [Int]
  /// Those that no other one beats by the means alone, the best in the first respect first; all are members.
  package let edge: [Int]

  /// Finds the front among alternatives that have a value in every replication in both respects.
  package init(_ first: Respect, _ second: Respect, confidence: Double = 0.95) {
    let respects = [first, second]
    let known = first.values.indices.filter { index in
      respects.allSatisfy { !$0.values[index].isEmpty && $0.values[index].allSatisfy(\.isFinite) }
    }
    /// Means of an alternative, the smaller the better.
    let means = respects.map { respect in
      respect.values.map { (respect.wantsLess ? 1 : -1) * Estimate(replications: $0).mean }
    }
    func isBeaten(_ one: Int, by other: Int) -> Bool {
      means.allSatisfy { $0[other] <= $0[one] } && means.contains { $0[other] < $0[one] }
    }
    func isWorse(_ one: Int, than other: Int, in respect: Respect) -> Bool {
      Deficit(
        of: respect.values[one], against: respect.values[other], wantsLess: respect.wantsLess, among: known.count,
        confidence: confidence
      ).isMeasurable
    }
    func isMeasurablyBeaten(_ one: Int, by other: Int) -> Bool {
      respects.contains { isWorse(one, than: other, in: $0) }
        && !respects.contains { isWorse(other, than: one, in: $0) }
    }
    let edge = known.filter { one in !known.contains { isBeaten(one, by: $0) } }
    let hasReplications = known.contains { first.values[$0].count > 1 }
    let unbeaten = hasReplications ? known.filter { one in !known.contains { isMeasurablyBeaten(one, by: $0) } } : edge
    // Three could beat one another in a circle.
    let members = unbeaten.isEmpty ? edge : unbeaten
    self.members = members
    self.edge = edge.filter(members.contains).sorted { (means[0][$0], $0) < (means[0][$1], $1) }
  }
}
