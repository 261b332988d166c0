import Findings
import Runs

/// What is known of one design against today's (docs/reference/ranking.md).
///
/// `compare` ranks assessments, and `what-if` prints one.
struct Assessment {
  typealias Sides<Value> = (today: Value, design: Value)

  /// All designs; today's is the baseline.
  let results: ComparisonResults
  let design: Int
  /// What each side has to buy, if it is over a limit.
  let upgrades: Sides<Upgrade?>
  /// Where the design is worse than today's in a way that money does not cure, the most serious first.
  let harms: [(harm: Harm, text: String)]
  /// Why the results of the design cannot be had in practice.
  let doubts: [(kind: Objection.Kind, text: String)]
  /// `nil` unless the design was compared in cache runs, and then played.
  let played: PlayedCheck?

  /// One for each design, today's included.
  ///
  /// - Parameter runs: the first runs of each design, and its repetitions.
  static func all(of results: ComparisonResults, runs: [[Replication]], by criterion: Decision.Criterion)
    -> [Assessment]
  {
    let today = results.baseline
    let upgrades = upgrades(of: results, runs: runs, by: criterion.metric)
    let harms = results.harms(guardsViewers: criterion.guardsViewers)
    // Where every design has an oracle, it is not what is being chosen.
    let choosesOracle = !runs.indices.allSatisfy(results.isOracle)
    let choosesStart = !results.configurations.allSatisfy(\.neverStarts)
    return runs.indices.map { design in
      let doubts: [(Objection.Kind, String?)] = [
        (.oracle, choosesOracle && results.isOracle(design) ? "oracle" : nil),
        (.viewers, choosesStart && results.configurations[design].neverStarts ? "a player that never starts" : nil),
        (.work, Objection.unfinishedReshard(in: runs[design])),
      ]
      let played = PlayedCheck(of: results.configurations[design].name, in: results.extra)
      let own = design == today ? [] : harms.compactMap { harm in harm.excess(design, today).map { (harm, $0) } }
      return Assessment(
        results: results, design: design, upgrades: (upgrades[today], upgrades[design]),
        harms: (played?.harms ?? []) + own,
        doubts: doubts.compactMap { kind, text in text.map { (kind, $0) } }, played: played)
    }
  }

  /// That of the second of two designs.
  static func of(_ sides: [ResultFiles.Configuration]) -> Assessment {
    var results = ComparisonResults(configurations: sides, baseline: 0)
    results.own = 0
    return all(of: results, runs: sides.map(\.replications), by: .cost)[1]
  }

  private static func upgrades(of results: ComparisonResults, runs: [[Replication]], by metric: Metric) -> [Upgrade?] {
    // An overload in a failure is not what is being chosen, where no design stays within all limits.
    let toleratesFailures = runs.allSatisfy { Upgrade(for: $0) != nil }
    // A monthly price cannot be added to a part of the bill, or to the cost of another period.
    let hasPrices = metric == Metrics.monthlyCost.total || !metric.unit.hasPrefix("$")
    func upgrade(_ runs: [Replication]) -> Upgrade? {
      Upgrade(for: runs, toleratesFailures: toleratesFailures, hasPrices: hasPrices)
    }
    // The largest plan grows with the number of runs, so it is taken from those that every design has.
    return zip(runs, results.configurations).map { all, first in upgrade(all).map { upgrade(first.replications) ?? $0 }
    }
  }

  /// The first runs.
  var runs: Sides<[Replication]> {
    (results.configurations[results.baseline].replications, results.configurations[design].replications)
  }

  var bills: Sides<PricedBill> {
    (PricedBill(runs.today[...], with: upgrades.today), PricedBill(runs.design[...], with: upgrades.design))
  }

  func isHarmed(in metric: Metric) -> Bool { harms.contains { $0.harm.metric == metric } }

  /// The resources that the design overloads: first those that are busier than today, and then by their load.
  var overloads: [(load: ResourceLoad, isWorse: Bool)] {
    let before = MetricSummary(runs.today).loads.filter(\.isOverloaded)
    let all = MetricSummary(runs.design).loads.filter(\.isOverloaded).map { load in
      let old = before.first { $0.metric == load.metric && $0.entity == load.entity }?.use ?? 0
      return (load: load, isWorse: load.use - old > Tolerance.load.amount(at: old))
    }
    return all.filter(\.isWorse) + all.filter { !$0.isWorse }
  }

  /// 0 where a side lacks the metric.
  func means(_ metric: Metric) -> Sides<Double> { (runs.today.mean(metric), runs.design.mean(metric)) }
}

extension [Replication] {
  /// A run without the metric counts as 0.
  func mean(_ metric: Metric) -> Double {
    compactMap { $0.value(metric) }.filter(\.isFinite).reduce(0, +) / Double(count)
  }
}
