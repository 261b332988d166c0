import Findings
import Runs

/// The rule that decides which designs compete, and at what price (docs/reference/ranking.md).
///
/// What money cures is a price: a design over a limit competes with its upgrade. What money does not cure is harm: a design
/// with more harm than the reference never wins. The rule is the same for the CDN, the back end, ingest and the cluster.
struct RankingRule {
  /// What each candidate over a limit has to buy.
  private(set) var upgrades: [Int: Upgrade] = [:]
  /// Why a candidate does not compete.
  private(set) var objections: [Int: Objection] = [:]
  private let candidates: ComparisonResults

  private var all: Range<Int> { candidates.configurations.indices }
  private var remaining: [Int] { all.filter { objections[$0] == nil } }
  private var reference: Int { candidates.baseline }

  /// - Parameter runs: the first runs of each candidate, and its repetitions.
  init(_ candidates: ComparisonResults, runs: [[Replication]], by criterion: Decision.Criterion) {
    self.candidates = candidates
    findUpgrades(in: runs, by: criterion)
    // Where every candidate has an oracle, it is not what is being chosen.
    let choosesOracle = !all.allSatisfy(candidates.isOracle)
    for index in all {
      if choosesOracle, candidates.isOracle(index) { exclude(index, .oracle, "oracle") }
      if let reason = Objection.unfinishedReshard(in: runs[index]) { exclude(index, .work, reason) }
    }
    for index in PrefillCheck.dependents(among: runs) { exclude(index, .prefill, "lives on its prefill") }
    excludeHarm(candidates.harms(guardsViewers: criterion.guardsViewers))
    excludeUnpricedUpgrades()
  }

  private mutating func exclude(_ index: Int, _ kind: Objection.Kind, _ reason: String) {
    objections[index, default: Objection()].add(kind, reason)
  }

  private mutating func findUpgrades(in runs: [[Replication]], by criterion: Decision.Criterion) {
    // An overload in a failure is not what is being chosen, where no candidate stays within all limits.
    let toleratesFailures = runs.allSatisfy { Upgrade(for: $0) != nil }
    // A monthly price cannot be added to a part of the bill, or to the cost of another period.
    let hasPrices = criterion.metric == Metrics.monthlyCost.total || !criterion.metric.unit.hasPrefix("$")
    func upgrade(_ runs: [Replication]) -> Upgrade? {
      Upgrade(for: runs, toleratesFailures: toleratesFailures, hasPrices: hasPrices)
    }
    for index in all {
      guard let ofAllRuns = upgrade(runs[index]) else { continue }
      // The largest plan grows with the number of runs, so it is taken from those that every candidate has.
      upgrades[index] = upgrade(candidates.configurations[index].replications) ?? ofAllRuns
    }
  }

  /// Compares each candidate with the reference, and then with the least harmful of those that are left.
  ///
  /// A standard never excludes itself, so one candidate remains.
  private mutating func excludeHarm(_ harms: [Harm]) {
    let isBound = objections[reference]?.has(.oracle) == true
    for harm in harms where !isBound || harm.standard(remaining) == nil {
      exclude(Array(all), withMore: harm, than: reference)
    }
    for harm in harms {
      if let standard = harm.standard(remaining) { exclude(remaining, withMore: harm, than: standard) }
    }
  }

  private mutating func exclude(_ indices: [Int], withMore harm: Harm, than standard: Int) {
    for index in indices where index != standard {
      if let reason = harm.excess(index, standard) { exclude(index, harm.kind, reason) }
    }
  }

  /// An upgrade without a price cannot be weighed, unless the reference needs it too or there is no other choice.
  private mutating func excludeUnpricedUpgrades() {
    let unpriced = all.filter { upgrades[$0]?.needsMoreUnpriced(than: upgrades[reference]) == true }
    let hasAlternative = remaining.contains { !unpriced.contains($0) }
    // A design that is excluded anyway also names its limit.
    for index in all where objections[index] != nil || hasAlternative && unpriced.contains(index) {
      if let upgrade = upgrades[index] { exclude(index, .limit, upgrade.text) }
    }
  }
}
