package import Findings
package import Runs
import ScenarioFiles
import Scenarios
package import SimEngine
import TextFormats

/// The choice among the configurations that share their assumptions.
package struct Decision {
  /// What decides.
  struct Criterion {
    let metric: Metric
    /// Whether a configuration that is worse for viewers is excluded.
    var guardsViewers: Bool
    /// `false` where only parts without a price are chosen, so that bills differ by chance alone.
    var showsBill = true

    static let cost = Criterion(metric: Metrics.monthlyCost.total, guardsViewers: true)
  }

  /// The varied assumptions; empty if there are none.
  let assumptions: [ExperimentDesign.Setting]
  /// The first runs of the candidates; their baseline is the reference, which comes last unless it was among those compared.
  package let candidates: ComparisonResults
  /// The place of each compared candidate in the whole comparison.
  package let members: [Int]
  package let settings: VariedSettings
  let criterion: Criterion
  /// The first runs of each candidate, and then its repetitions with other catalogs.
  package let runs: [[Replication]]
  let assessments: [Assessment]
  /// Why a candidate is not eligible.
  let objections: [Int: Objection]
  /// What each candidate over a limit has to buy.
  package let upgrades: [Int: Upgrade]
  /// Whether the repetitions decide, among the candidates that have them.
  package let isRepeated: Bool
  /// The eligible candidates by their first runs.
  package let firstRanking: Ranking
  /// `nil` unless the candidates differ only in the operator's actions, and no criterion was asked for.
  let remedyJudge: RemedyJudge?
  /// `nil` if no candidate is eligible.
  package private(set) var winner: Int?
  /// The candidates that are not significantly worse than the winner.
  private(set) var rivals: [Int] = []
  /// The rivals that have the winner's result or save next to nothing more, so that further runs would decide nothing.
  private(set) var twins: [Int] = []
  /// The cheapest candidate, if its further changes save too little to be recommended.
  private(set) var marginal: Int?

  /// The winner's saving, where the demand is recorded.
  package private(set) var recordedSaving: RecordedSaving?
  /// The same where popularity is matched to today's hit ratio.
  package private(set) var shapes: ShapeOutcomes?

  package var assumption: String { ExperimentDesign.name(assumptions) }
  var hasIntervals: Bool { firstRanking.hasIntervals || (isRepeated || shapes != nil) && !candidates.hasUnlikeSites }
  package var reference: Int { candidates.baseline }
  /// Whether the reference is the unchanged scenario, and not merely the baseline.
  package var isAgainstScenario: Bool { candidates.own != nil }
  package var isByCost: Bool { criterion.metric == Metrics.monthlyCost.total }
  package var showsBill: Bool { criterion.showsBill }
  var eligible: [Int] { firstRanking.subset?.ranked.map(\.alternative) ?? [] }

  package func name(_ candidate: Int) -> String { candidates.configurations[candidate].name }

  package func keys(thatDiffer one: Int, _ other: Int) -> [Int] {
    settings.paths.indices.filter { settings.values[one][$0] != settings.values[other][$0] }
  }

  /// One decision for each combination of the varied assumptions.
  static func all(of results: ComparisonResults, by criterion: Criterion) -> [Decision] {
    let all = results.configurations
    let roles = KeyRoles(all.map(\.settings))
    let assumptions = all.map { roles.name(.assumption, of: $0.settings) }
    let groups = Dictionary(grouping: all.indices) { assumptions[$0] }
    let unchanged = Dictionary(grouping: results.unchanged) { roles.name(.assumption, of: $0.settings) }
    let baseline = roles.name(.choice, of: all[results.baseline].settings)
    return assumptions.withoutRepeats.map { assumption in
      let members = groups[assumption] ?? []
      var configurations = members.map { all[$0] }
      var own = members.firstIndex { $0 == results.own }
      if own == nil, var today = unchanged[assumption]?.first {
        today.replications = Array(results.extra.replications(of: today.name).prefix(results.replications))
        if !configurations.contains(where: { $0.name == today.name }), today.replications.count == results.replications
        {
          configurations.append(today)
        }
        own = configurations.firstIndex { $0.name == today.name }
      }
      var candidates = ComparisonResults(
        configurations: configurations,
        baseline: own ?? configurations.firstIndex { roles.name(.choice, of: $0.settings) == baseline } ?? 0)
      candidates.own = own
      candidates.extra = results.extra
      candidates.redrawsTitles = results.redrawsTitles
      candidates.hasUnlikeSites = results.hasUnlikeSites
      candidates.hasEarlierRanking = results.hasEarlierRanking
      candidates.ignoresViewingHours = results.ignoresViewingHours
      candidates.notPlayed = results.notPlayed
      candidates.storedBills = results.storedBills
      let assumed = roles.part(.assumption, of: configurations[0].settings)
      return Decision(candidates, members: members, assumptions: assumed, by: criterion)
    }
  }

  init(
    _ candidates: ComparisonResults, members: [Int], assumptions: [ExperimentDesign.Setting], by criterion: Criterion
  ) {
    self.candidates = candidates
    self.members = members
    self.assumptions = assumptions
    settings = VariedSettings(candidates.configurations.map(\.settings))
    let runs = candidates.configurations.map { configuration in
      configuration.replications
        + candidates.extra.replications(of: configuration.name).filter { $0.number >= candidates.replications }
    }
    let ranksRemedies =
      criterion.guardsViewers && criterion.metric == Metrics.people.hoursToEnd && candidates.variesRemediesOnly
    remedyJudge = ranksRemedies ? RemedyJudge(of: candidates, runs: runs) : nil
    // That judge weighs the harms against each other, so none rules a candidate out.
    var criterion = criterion
    if ranksRemedies { criterion.guardsViewers = false }
    self.criterion = criterion
    assessments = Assessment.all(of: candidates, runs: runs, by: criterion)
    let rule = RankingRule(assessments, guardsViewers: criterion.guardsViewers)
    let repeated = runs.indices.filter { runs[$0].count > candidates.replications }
    objections = ranksRemedies ? [:] : rule.objections
    upgrades = assessments.reduce(into: [:]) { $0[$1.design] = $1.upgrades.design }
    isRepeated =
      repeated.contains(candidates.baseline) && repeated.contains { ranksRemedies || rule.objections[$0] == nil }
    self.runs = runs
    firstRanking = Ranking(criterion.metric, of: candidates, excluding: Set(objections.keys), upgrades: upgrades)
    pickWinner()
  }

  private mutating func pickWinner() {
    if let remedyJudge {
      let order = remedyJudge.order
      winner = order.first
      rivals = order.dropFirst().filter { !remedyJudge.differClearly($0, order[0]) }
      return
    }
    let values = values(of: criterion.metric).enumerated().map { objections[$0] == nil ? $1 : [] }
    let subset = BestSubset(values, wantsLess: criterion.metric.better == .less)
    guard criterion.metric.better != nil, let first = subset.ranked.first?.alternative else { return }
    // A change that gains nothing is not worth making, unless it stays within the limits.
    var equals = subset.ranked.filter { $0.deficit?.mean ?? 0 <= 1e-9 * abs(values[first][0]) }.map(\.alternative)
    func effort(_ index: Int) -> (Int, Int) {
      (upgrades[index] == nil ? 0 : 1, keys(thatDiffer: reference, index).count)
    }
    let leader = equals.min { effort($0) < effort($1) } ?? first
    let simpler = nearlyCheapest(in: subset).filter {
      effort($0).0 <= effort(leader).0 && effort($0).1 < effort(leader).1
    }
    let best = simpler.min { effort($0).1 < effort($1).1 } ?? leader
    if best != leader {
      marginal = leader
      equals = subset.ranked.map(\.alternative).prefix { $0 != best }
    }
    // A candidate that was not repeated is taken to be as uncertain as the runner-up.
    let margin = subset.ranked.dropFirst().first?.deficit?.halfWidth ?? 0
    let unrepeated = (firstRanking.subset?.ranked ?? [])
      .filter { firstRanking.hasIntervals && $0.isContender || $0.deficit?.mean ?? 0 < margin }
      .map(\.alternative).filter { values[$0].isEmpty }
    winner = best
    twins = equals.filter { $0 != best }
    // The interval of the saving decides about the reference, so that the two never disagree.
    var beatsReference = change(criterion.metric, to: best)?.difference.interval?.contains(0) == false
    var contenders = subset.contenders + twins + unrepeated
    recordedSaving = RecordedSaving(self)
    shapes = ShapeOutcomes(self)
    if let shapes {
      // Without intervals every candidate is a contender, so the shapes alone decide then.
      contenders = (firstRanking.hasIntervals ? contenders : twins) + shapes.winners.map(\.candidate)
      beatsReference = beatsReference && !shapes.winners.contains { $0.candidate == reference }
    }
    if isByCost, let range = savingRange, objections[reference] == nil {
      beatsReference = range.lowerBound > 0
      contenders.append(reference)
    }
    rivals = contenders.withoutRepeats.filter { $0 != best && !($0 == reference && beatsReference) }
  }

  /// Whether the winner's players were needed, and could not be simulated.
  var lacksPlayers: Bool { candidates.notPlayed.contains { $0.configuration == winner.map(name) } }

  /// The name of a winner whose viewers have yet to be checked; a user who chooses the criterion weighs their harm.
  package var unplayedWinner: String? {
    guard let winner, winner != reference, !firstRanking.isSame, assessments[winner].played == nil, !lacksPlayers,
      criterion.guardsViewers || criterion.metric == candidates.playerCriterion
    else { return nil }
    return name(winner)
  }

  /// The monthly saving up to which no change is recommended.
  var negligibleSaving: Double {
    Tolerance.bill.amount(at: candidates.configurations[reference].replications.mean(Metrics.monthlyCost.total))
  }

  /// The candidates that cost next to nothing more than the cheapest, without changes that save as little themselves.
  private func nearlyCheapest(in subset: BestSubset) -> [Int] {
    guard isByCost, !candidates.hasEarlierRanking else { return [] }
    let least = negligibleSaving
    let today = subset.ranked.first { $0.alternative == reference }?.deficit?.mean ?? .infinity
    return subset.ranked.filter {
      let deficit = $0.deficit?.mean ?? 0
      return deficit < least && ($0.alternative == reference || today - deficit >= least)
    }.map(\.alternative)
  }

  /// Whether further runs could change the winner; a noisy rival that trails a beaten reference does not count.
  var hasOpenRivals: Bool {
    let open = rivals.filter { !twins.contains($0) }
    guard winner != reference, objections[reference] == nil, !rivals.contains(reference) else { return !open.isEmpty }
    return eligible.prefix { $0 != reference }.contains(where: open.contains)
  }

  /// The eligible candidates with fewer changes than the winner, the best first.
  private var lesser: [Int] {
    guard let winner else { return [] }
    let (changes, figures) = (keys(thatDiffer: reference, winner).count, scores)
    let sign = criterion.metric.better == .less ? 1.0 : -1
    return eligible.filter { keys(thatDiffer: reference, $0).count < changes }
      .sorted { (sign * figures[$0], $0) < (sign * figures[$1], $1) }
  }

  /// The simplest candidate that is not significantly worse than the winner; else the best one with fewer changes.
  var simpler: Int? {
    let lesser = lesser
    let asGood = hasIntervals ? lesser.filter(rivals.contains) : []
    return asGood.min { keys(thatDiffer: reference, $0).count < keys(thatDiffer: reference, $1).count }
      ?? lesser.first { $0 != reference }
  }

  /// Whether a metric is taken from the first run, so that the repetitions give only its interval.
  ///
  /// That holds for the bill, because other catalogs have other traffic, which nobody has matched to the service.
  func isFromFirstRun(_ metric: Metric) -> Bool {
    isRepeated && !candidates.hasEarlierRanking && metric.name.hasPrefix(Metrics.monthlyCost.total.name)
  }

  private func firstValue(_ metric: Metric, of candidate: Int) -> Double {
    let stored = metric == Metrics.monthlyCost.total ? candidates.storedBills[name(candidate)] : nil
    return stored ?? runs[candidate][0].value(metric) ?? runs[candidate][0].absentValue(of: metric.name)
  }

  /// The one figure of each candidate that is shown everywhere; NaN where a run lacks the metric.
  ///
  /// A criterion other than the bill is the mean over the repetitions, and on recorded demand the cost is that of the whole
  /// record. A candidate without these runs keeps its place between those that have them.
  package func figures(of metric: Metric) -> [Double] {
    func mean(_ runs: [Replication]) -> Double {
      let values = runs.map { $0.value(metric) ?? $0.absentValue(of: metric.name) }
      return values.allSatisfy(\.isFinite) ? Estimate(known: values).mean : .nan
    }
    let isCost = metric == Metrics.monthlyCost.total
    var figures = candidates.configurations.map { mean($0.replications) }
    if isFromFirstRun(metric) {
      figures = runs.indices.map { firstValue(metric, of: $0) }
    } else if isRepeated, isCost || metric == criterion.metric {
      figures = Self.placed(figures, among: runs.map { $0.count == runs[reference].count ? mean($0) : .nan })
    }
    guard isCost, let (new, old) = recordedSaving?.bills else { return figures }
    return Self.placed(
      figures, among: runs.indices.map { $0 == winner ? new.billed : $0 == reference ? old.billed : .nan })
  }

  /// The monthly price of a candidate's upgrade.
  package func upgradeCost(of candidate: Int) -> Double { upgrades[candidate]?.monthly ?? 0 }

  /// The monthly bill of each candidate plus its upgrade; every saving is a difference between these.
  package var rankedCosts: [Double] {
    figures(of: Metrics.monthlyCost.total).enumerated().map { $1 + upgradeCost(of: $0) }
  }

  /// The figures that decide on the order.
  var scores: [Double] { isByCost ? rankedCosts : figures(of: criterion.metric) }

  /// Whether the repetitions include the best candidate; they may have shown that the finalists need upgrades.
  private var isSettled: Bool {
    isRepeated && eligible.prefix(1).allSatisfy { runs[$0].count == runs[reference].count }
  }

  /// The better figures, with those that are NaN interpolated from the order and distances of the first ones.
  private static func placed(_ first: [Double], among repeated: [Double]) -> [Double] {
    let anchors = zip(first, repeated).filter { $0.isFinite && $1.isFinite }.sorted(by: <)
    return zip(first, repeated).map { value, mean in
      let (below, above) = (anchors.last { $0.0 <= value }, anchors.first { $0.0 > value })
      guard !mean.isFinite, let nearest = below ?? above else { return mean }
      guard let below, let above else { return nearest.0 == 0 ? value : value * nearest.1 / nearest.0 }
      return below.1 + (above.1 - below.1) * (value - below.0) / (above.0 - below.0)
    }
  }

  /// The values that intervals rest on; none for a candidate that was not repeated, if others were.
  ///
  /// The monthly cost includes the upgrade.
  package func values(of metric: Metric) -> [[Double]] {
    var values = candidates.values(of: metric)
    if isRepeated {
      values = runs.map {
        $0.count == runs[reference].count ? $0.map { $0.value(metric) ?? $0.absentValue(of: metric.name) } : []
      }
    }
    for (candidate, own) in values.enumerated() where isFromFirstRun(metric) && !own.isEmpty {
      let offset = firstValue(metric, of: candidate) - Estimate(known: own).mean
      values[candidate] = own.map { $0 + offset }
    }
    guard metric == Metrics.monthlyCost.total else { return values }
    return values.enumerated().map { index, bills in upgrades[index]?.added(to: bills, of: runs[index]) ?? bills }
  }

  /// The paired difference between a candidate and the reference.
  package func change(_ metric: Metric, to candidate: Int) -> PairedComparison? {
    let values = values(of: metric)
    return PairedComparison(known: values[reference], alternative: values[candidate])
  }

  /// Dollars a year that a candidate costs less than the reference.
  package func saving(of candidate: Int) -> Estimate? {
    if candidate == winner, let recorded = recordedSaving {
      return Estimate(count: candidates.replications, mean: recorded.perYear, halfWidth: nil)
    }
    return change(Metrics.monthlyCost.total, to: candidate).map(\.difference).map { monthly in
      // If only fixed costs differ, the replications differ by rounding errors alone.
      let halfWidth = monthly.halfWidth.map { $0 > 1e-9 * abs(monthly.mean) ? 12 * $0 : 0 }
      return Estimate(count: monthly.count, mean: 0 - 12 * monthly.mean, halfWidth: shapes == nil ? halfWidth : nil)
    }
  }

  /// The bills of two candidates, as the ranking has them.
  package func bills(_ one: Int, _ other: Int) -> (PricedBill, PricedBill) {
    if one == winner, other == reference, let recorded = recordedSaving { return recorded.bills }
    guard runs[one].count == runs[other].count, !isFromFirstRun(Metrics.monthlyCost.total) else {
      var bills = (assessments[one].bills.design, assessments[other].bills.design)
      if isRepeated {
        (bills.0.stored, bills.1.stored) = (candidates.storedBills[name(one)], candidates.storedBills[name(other)])
      }
      return bills
    }
    return (PricedBill(runs[one][...], with: upgrades[one]), PricedBill(runs[other][...], with: upgrades[other]))
  }

  /// The candidates that are worth further runs: the reference, the best two, the best with fewer changes, those
  /// that win beyond the nearest break-even prices, and further rivals.
  package var finalists: [Int] { finalists(with: rivals) }

  private func finalists(with rivals: [Int]) -> [Int] {
    guard let winner else { return [] }
    let successors = BreakEven.nearest(in: BreakEven.all(of: self), within: .infinity).map(\.limit.winner)
    let wanted: [[Int]] = [
      [reference, winner], Array(eligible.prefix(2)), Array(lesser.prefix(1)), successors, rivals,
    ]
    return wanted.joined().withoutRepeats.prefix(Self.mostFinalists).sorted()
  }

  /// The finalists that need other catalogs next; further rivals need them only once an interval shows them to be close.
  package var finalistsToRepeat: [Int] {
    guard isRepeated else { return finalists(with: firstRanking.hasIntervals ? rivals : twins) }
    return isSettled ? finalists.filter(rivals.contains) : finalists
  }

  /// Whether the repetitions leave no rival, and give the winner's gain precisely enough.
  package var isClear: Bool {
    guard let winner, !hasOpenRivals else { return false }
    guard winner != reference else { return true }
    guard let gain = change(criterion.metric, to: winner)?.difference, let error = gain.halfWidth else { return false }
    return error <= Self.clearError * abs(gain.mean)
  }

  private static let clearError = 0.2
  package static let mostFinalists = 5
  /// The replications of each finalist, with the first run: those of a clear decision, and those of any other.
  package static let finalistReplications = (least: 3, most: 4)
}
