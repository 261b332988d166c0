import Findings
import SimEngine

/// The choice among the configurations that share their assumptions.
struct Decision {
  /// What decides.
  struct Criterion {
    let metric: Metric
    /// Whether a configuration that is worse for viewers is excluded.
    let guardsViewers: Bool
  }

  /// The varied assumptions, as in the names of the configurations; empty if there are none.
  let assumption: String
  /// The first runs of the candidates; their baseline is the reference, which comes last unless it was among those compared.
  let candidates: ComparisonResults
  /// The place of each compared candidate in the whole comparison.
  let members: [Int]
  let settings: VariedSettings
  let criterion: Criterion
  /// The first runs of each candidate, and then its repetitions with other catalogs.
  let runs: [[Replication]]
  /// Why a candidate is not eligible.
  let objections: [Int: Objection]
  /// Whether the repetitions decide, among the candidates that have them.
  let isRepeated: Bool
  /// The eligible candidates by their first runs.
  let firstRanking: Ranking
  /// `nil` if no candidate is eligible.
  private(set) var winner: Int?
  /// The candidates that are not significantly worse than the winner.
  private(set) var rivals: [Int] = []
  /// The rivals with exactly the winner's result, which no further run would tell apart.
  private(set) var twins: [Int] = []

  var reference: Int { candidates.baseline }
  /// Whether the reference is the unchanged scenario, and not merely the baseline.
  var isAgainstScenario: Bool { candidates.own != nil }
  var isByCost: Bool { criterion.metric == Metrics.monthlyCost.total }
  var eligible: [Int] { firstRanking.subset?.ranked.map(\.alternative) ?? [] }

  func name(_ candidate: Int) -> String { candidates.configurations[candidate].name }

  func keys(thatDiffer one: Int, _ other: Int) -> [Int] {
    settings.paths.indices.filter { settings.values[one][$0] != settings.values[other][$0] }
  }

  /// One decision for each combination of the varied assumptions.
  static func all(of results: ComparisonResults, by criterion: Criterion) -> [Decision] {
    let names = results.configurations.map(\.name)
    let assumptions = names.map(KeyRole.assumption.part)
    let groups = Dictionary(grouping: names.indices) { assumptions[$0] }
    let unchanged = Dictionary(grouping: results.unchanged, by: KeyRole.assumption.part)
    let baseline = KeyRole.choice.part(of: names[results.baseline])
    return assumptions.withoutRepeats.map { assumption in
      let members = groups[assumption] ?? []
      var configurations = members.map { results.configurations[$0] }
      var own = members.firstIndex { $0 == results.own }
      if own == nil, let name = unchanged[assumption]?.first {
        let runs = Array(results.extra.replications(of: name).prefix(results.replications))
        if !members.contains(where: { names[$0] == name }), runs.count == results.replications {
          configurations.append(.init(name: name, replications: runs))
        }
        own = configurations.firstIndex { $0.name == name }
      }
      var candidates = ComparisonResults(
        configurations: configurations,
        baseline: own ?? members.firstIndex { KeyRole.choice.part(of: names[$0]) == baseline } ?? 0)
      candidates.own = own
      candidates.extra = results.extra
      candidates.redrawsTitles = results.redrawsTitles
      candidates.hasUnlikeSites = results.hasUnlikeSites
      return Decision(candidates, members: members, assumption: assumption, by: criterion)
    }
  }

  /// - Parameter checksLimits: whether a candidate that exceeds a limit is excluded.
  init(
    _ candidates: ComparisonResults, members: [Int], assumption: String, by criterion: Criterion,
    checksLimits: Bool = true
  ) {
    self.candidates = candidates
    self.members = members
    self.assumption = assumption
    self.criterion = criterion
    settings = VariedSettings(candidates.configurations.map(\.name))
    let runs = candidates.configurations.map { configuration in
      configuration.replications
        + candidates.extra.replications(of: configuration.name).filter { $0.number >= candidates.replications }
    }
    let harm = criterion.guardsViewers ? candidates.harmToViewers : [:]
    // Where every candidate has an oracle, it is not what is being chosen.
    let choosesOracle = !runs.indices.allSatisfy(candidates.isOracle)
    var objections: [Int: Objection] = [:]
    for index in runs.indices {
      objections[index] = Objection(
        limit: checksLimits ? Objection.exceededLimit(in: runs[index]) : nil, harm: harm[index],
        isOracle: choosesOracle && candidates.isOracle(index))
    }
    let repeated = runs.indices.filter { runs[$0].count > candidates.replications }
    self.runs = runs
    self.objections = objections
    isRepeated = repeated.contains(candidates.baseline) && repeated.contains { objections[$0] == nil }
    firstRanking = Ranking(criterion.metric, of: candidates, demoting: Set(objections.keys))
    pickWinner()
  }

  private mutating func pickWinner() {
    let values = values(of: criterion.metric).enumerated().map { objections[$0] == nil ? $1 : [] }
    let subset = BestSubset(values, wantsLess: criterion.metric.better == .less)
    guard criterion.metric.better != nil, let first = subset.ranked.first?.alternative else { return }
    // A change that gains nothing is not worth making.
    let equals = subset.ranked.filter { $0.deficit?.mean ?? 0 <= 1e-9 * abs(values[first][0]) }.map(\.alternative)
    let best = equals.min { keys(thatDiffer: reference, $0).count < keys(thatDiffer: reference, $1).count } ?? first
    // A candidate that was not repeated is taken to be as uncertain as the runner-up.
    let margin = subset.ranked.dropFirst().first?.deficit?.halfWidth ?? 0
    let unrepeated = (firstRanking.subset?.ranked ?? []).filter { $0.isContender || $0.deficit?.mean ?? 0 < margin }
      .map(\.alternative).filter { values[$0].isEmpty }
    winner = best
    twins = equals.filter { $0 != best }
    rivals = (subset.contenders + unrepeated).filter { $0 != best }
  }

  /// The values that intervals rest on; none for a candidate that was not repeated, if others were.
  func values(of metric: Metric) -> [[Double]] {
    guard isRepeated else { return candidates.values(of: metric) }
    return runs.map { $0.count == runs[reference].count ? $0.map { $0.value(metric) ?? .nan } : [] }
  }

  /// The paired difference between a candidate and the reference.
  func change(_ metric: Metric, to candidate: Int) -> PairedComparison? {
    let values = values(of: metric)
    return PairedComparison(known: values[reference], alternative: values[candidate])
  }

  /// Dollars a year that a candidate costs less than the reference.
  func saving(of candidate: Int) -> Estimate? {
    if candidate == winner, let recorded = recordedSaving {
      return Estimate(count: candidates.replications, mean: recorded.perYear, halfWidth: nil)
    }
    return change(Metrics.monthlyCost.total, to: candidate).map(\.difference).map { monthly in
      Estimate(count: monthly.count, mean: 0 - 12 * monthly.mean, halfWidth: monthly.halfWidth.map { 12 * $0 })
    }
  }

  /// The bills of two candidates, over the replications that both have.
  func bills(_ one: Int, _ other: Int) -> (PricedBill, PricedBill) {
    if one == winner, other == reference, let recorded = recordedSaving { return recorded.bills }
    let count = min(runs[one].count, runs[other].count)
    return (PricedBill(runs[one].prefix(count)), PricedBill(runs[other].prefix(count)))
  }

  /// The candidates that are worth further runs: the reference, the best two, those that win beyond the nearest break-even
  /// prices, and further rivals.
  var finalists: [Int] {
    guard let winner else { return [] }
    let successors = BreakEven.nearest(in: BreakEven.all(of: self), within: .infinity).map(\.limit.winner)
    let wanted: [[Int]] = [[reference, winner], Array(eligible.prefix(2)), successors, rivals]
    return wanted.joined().withoutRepeats.prefix(Self.mostFinalists).sorted()
  }

  static let mostFinalists = 5
}
