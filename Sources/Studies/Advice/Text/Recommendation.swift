import Findings
package import Reporting
import Runs
import Scenarios
import SimEngine
import TextFormats

/// A decision in words: the winner, what it saves, what it does to viewers, and how sure that is.
///
/// The terminal and the page both show these texts.
package struct Recommendation {
  package let decision: Decision
  package var currency: Currency { decision.candidates.currency }

  /// With fewer replications, Student's intervals are too wide to say that a difference is small.
  private static let fewReplications = 5

  static let notPlayedText = "its players were not simulated, so check it with 'simrun what-if --play'"

  private var results: ComparisonResults { decision.candidates }
  private var ranking: Ranking { decision.firstRanking }
  private var reference: Int { decision.reference }

  /// `nil` where nothing is recommended.
  package var winner: Int? {
    let isSame = ranking.isSame && decidingFigure == nil
    return isSame && (decision.upgrades.isEmpty || !decision.showsBill) ? nil : decision.winner
  }

  /// The first figure in which the best remedy is clearly better than the reference, or else than another one.
  private var decidingFigure: RemedyJudge.Criterion? {
    guard let judge = decision.remedyJudge, let best = decision.winner else { return nil }
    return ([reference] + judge.order).lazy.compactMap { judge.gains(of: best, over: $0).first }.first
  }
  package var assumptionWords: String {
    SettingWords.list(decision.assumptions.map { (decision.candidates.configurations[0].named($0.path), $0.value) })
  }

  /// Whether the winner is in doubt, and more replications are the obvious remedy.
  package var lacksReplications: Bool {
    winner != nil && !decision.isRepeated && decision.shapes == nil && !results.usesSubsamples
      && !results.hasUnlikeSites
      && results.replications < Self.fewReplications
      && (!ranking.hasIntervals || decision.hasOpenRivals)
  }

  /// Whether the runs do not show that the winner is better than the reference.
  var isTentative: Bool {
    lacksReplications || decision.lacksPlayers || results.hasUnlikeSites || decision.rivals.contains(reference)
  }

  package var headline: String {
    guard let winner else {
      if decision.objections.count == decision.runs.count {
        return "No recommendation: every design is \(Objection.kinds(of: decision.objections.values))"
      }
      return "No recommendation: \(ranking.name) "
        + (ranking.isSame ? "is the same in all designs" : "was not measured")
    }
    // The change that saves most comes first.
    let steps = decision.contributions.map(\.words)
    var action = steps.isEmpty ? decision.steps(from: reference, to: winner) : steps.joined(separator: ", ")
    if winner == reference { action = "keep \(decision.words(winner))" }
    if decision.remedyJudge != nil {
      action += decidingFigure.map { ", by \($0.words)" } ?? ", but by no clear difference"
    } else if !decision.isByCost, decision.eligible.count > 1 {
      action += ", by \(ranking.name)"
    }
    if let upgrade = decision.upgrades[winner] {
      action += ", and add \(decision.showsBill ? upgrade.order : upgrade.items)"
    }
    if let harm = decision.objections[reference]?.harm {
      action += "; \(decision.isAgainstScenario ? "today's design" : "the baseline") has \(harm)"
    }
    return (isTentative ? "Best so far: " : "Recommended: ") + action
  }

  /// What the winner saves or costs, and its investment.
  var money: [Fact] {
    guard decision.showsBill, let winner, let saving = decision.saving(of: winner) else { return [] }
    let (new, old) = decision.bills(winner, reference)
    guard winner != reference else {
      return [Fact("Costs", "\(currency.text(new.total)) a month" + (new.upgradeCost > 0 ? ", with that upgrade" : ""))]
        + savingAgainstLRU
    }
    guard abs(saving.mean) > 1e-8 * old.total else { return [Fact("Costs", "the same")] }
    var size = currency.text(abs(saving.mean)) + (saving.mean > 0 ? " a year" : " a year more")
    if let half = saving.halfWidth, half >= 0.01 {
      size += " +- \(currency.text(half, digits: 2))" + (decision.runs[winner].count == 1 ? " (sampling only)" : "")
    }
    size += decision.shapes?.text(isCost: saving.mean < 0) ?? ""
    if old.total > 0 { size += ", or \(DisplayNumber.percent(abs(saving.mean) / 12 / old.total)) of the bill" }
    let investment = new.investment(from: old)
    let payback = new.paybackMonths(from: old).map { "paid back in \(Self.months($0))" } ?? "never paid back"
    return [Fact(saving.mean > 0 ? "Saves" : "Costs", size)]
      + (investment > 0 ? [Fact("Investment", "\(currency.text(investment)), \(payback)")] : [])
  }

  /// What today's cache policy is worth, if the same design was also compared with LRU.
  private var savingAgainstLRU: [Fact] {
    let (settings, costs) = (decision.settings, decision.rankedCosts)
    let ofPolicy = [".policy", ".admission", ".replica_share", ".spread", ".forecaster"]
    let lru = costs.indices.first { design in
      let changed = decision.keys(thatDiffer: reference, design)
      return changed.contains { settings.values[design][$0] == "lru" }
        && changed.allSatisfy { ofPolicy.contains(where: settings.paths[$0].hasSuffix) }
    }
    guard decision.isByCost, decision.isAgainstScenario, let lru, costs[lru] > costs[reference] else { return [] }
    let monthly = costs[lru] - costs[reference]
    let doubt = decision.hasIntervals && decision.rivals.contains(lru) ? " (not significant)" : ""
    let share = DisplayNumber.percent(monthly / costs[lru])
    return [Fact("Against LRU", "it saves \(currency.text(12 * monthly)) a year, or \(share) of that bill\(doubt)")]
  }

  /// What else could change the decision.
  package var facts: [Fact] {
    guard let winner else { return [] }
    let facts: [(String, String?)] = [
      ("Popularity", popularity), ("Quality", quality(winner)), ("Simpler", simpler), ("Marginal", marginal(winner)),
      ("Viewers", effectOnViewers(winner)),
      ("Trade-off", timeoutCosts(winner) ?? playerCosts(winner)), ("Certainty", certainty),
      ("Limit", limits(winner)),
      ("Capacity", capacity(winner)), ("Break-even", priceRanges), ("Range", endOfRange(winner)),
    ]
    return (decision.recordedSaving?.facts ?? []) + facts.compactMap { label, text in text.map { Fact(label, $0) } }
      + stress
  }

  /// The limits that the upgrades of the winner and the reference remove.
  private func limits(_ best: Int) -> String? {
    var clauses = [decision.upgrades[best]?.limit].compactMap(\.self)
    if decision.showsBill, best != reference, let upgrade = decision.upgrades[reference] {
      let subject = decision.isAgainstScenario ? "today's design" : "the baseline"
      let cause = clauses.isEmpty && upgrade.purchase != nil ? "has \(upgrade.limit), and " : ""
      let isSame = upgrade.order == decision.upgrades[best]?.order
      clauses.append("\(subject) \(cause)needs \(isSame ? "the same upgrade" : upgrade.order)")
    }
    return clauses.isEmpty ? nil : clauses.joined(separator: "; ")
  }

  /// What a winner within its limits lacks to meet the target, and the cheaper design whose upgrade has no price.
  private func capacity(_ best: Int) -> String? {
    guard decision.showsBill else { return nil }
    var clauses: [String] = []
    if decision.upgrades[best] == nil, let own = Purchase(for: decision.runs[best]) {
      let isFull = decision.runs[best].contains { run in
        [Metrics.edgeLinks.fullTime, Metrics.providers.fullTime].contains { run.value($0) ?? 0 > 0 }
      }
      clauses.append("to stay within \(DisplayNumber.percent(own.target)), add \(isFull ? "at least " : "")\(own.text)")
    }
    let costs = decision.rankedCosts
    let unpriced = costs.indices.filter { decision.objections[$0]?.isOnly(.limit) == true }
    if decision.isByCost, let rival = unpriced.min(by: { costs[$0] < costs[$1] }),
      costs[rival] < costs[best] - decision.negligibleSaving,
      let upgrade = decision.upgrades[rival]
    {
      let budget = currency.text(costs[best] - costs[rival] + upgrade.monthly)
      clauses.append("\(decision.words(rival)) wins if adding \(upgrade.items) costs under \(budget) a month")
    }
    return clauses.isEmpty ? nil : clauses.joined(separator: "; ")
  }

  private func marginal(_ best: Int) -> String? {
    let costs = decision.rankedCosts
    return decision.marginal.map {
      "\(decision.words($0)) would save \(currency.text(12 * (costs[best] - costs[$0]))) a year, \(RunWarning.negligible)"
    }
  }

  /// The design with fewer changes, and whether it is as good.
  private var simpler: String? {
    guard let other = decision.simpler else { return nil }
    let verdict = !decision.hasIntervals ? nil : decision.rivals.contains(other) ? "not significantly" : "significantly"
    guard other != reference else {
      return verdict.map { "\(decision.words(other)) is \(decision.twins.contains(other) ? "no" : $0) worse" }
    }
    let words = decision.words(other, against: reference) + " alone"
    let costs = decision.rankedCosts
    guard decision.isByCost, costs[other] < costs[reference] else { return verdict.map { "\(words) is \($0) worse" } }
    return "\(words) saves \(currency.text(12 * (costs[reference] - costs[other])))"
      + (verdict.map { ", which is \($0) less" } ?? "")
  }

  /// The winner's video quality, or what a cheaper design that is ruled out for it would save and lose.
  private func quality(_ best: Int) -> String? {
    let (points, costs) = (
      decision.figures(of: Metrics.playback.pictureQuality), decision.rankedCosts
    )
    func change(_ index: Int) -> String {
      let (new, old) = (points[index], points[reference])
      return "\(DisplayNumber.fixed(abs(new - old), decimals: 1)) points \(new < old ? "lower" : "higher") "
        + "(\(DisplayNumber.fixed(new, decimals: 1)) of 100)"
    }
    let tolerated = results.toleratedQualityLoss
    let cheaper = costs.indices.filter {
      decision.isByCost && costs[$0] < costs[best] && points[$0] < points[reference] - tolerated
        && decision.objections[$0]?.harm != nil
    }
    let clauses = [
      ViewerHarm.differ([points[best], points[reference]]) ? "estimated video quality is \(change(best))" : nil,
      cheaper.min { costs[$0] < costs[$1] }.map {
        "\(decision.words($0)) would save \(currency.text(12 * (costs[best] - costs[$0]))) a year more, "
          + "but is an estimated \(change($0)), "
          + "and viewers.tolerated_quality_loss is \(DisplayNumber.significant(tolerated))"
      },
    ].compactMap(\.self)
    return clauses.isEmpty ? nil : clauses.joined(separator: "; ")
  }

  private func effectOnViewers(_ best: Int) -> String? {
    guard decision.showsBill, best != reference,
      results.contains(Metrics.edge.byteHitRatio) || results.contains(Metrics.providers.bytes)
    else { return nil }
    let played = decision.assessments[best].played
    let notable = (played?.changes ?? decision.assessments[best].viewerChanges).map {
      "\($0.metric.phrase) \($0.verb)"
        + ($0.today > 0 ? " by \(DisplayNumber.percent(abs($0.design / $0.today - 1), digits: 2))" : "")
    }
    if !notable.isEmpty { return notable.joined(separator: ", ") }
    // The doubts of the comparison say where viewers were not simulated.
    guard played != nil || decision.change(Metrics.playback.rebufferRatio, to: best) != nil else { return nil }
    let points = decision.figures(of: Metrics.playback.pictureQuality)
    return "no significant change in rebuffering"
      + (ViewerHarm.differ([points[best], points[reference]])
        ? " or start-up time" : ", start-up time or video quality")
  }

  /// `nil` where the marks of the table say it all.
  private var certainty: String? {
    if decision.lacksPlayers { return Self.notPlayedText }
    if results.hasUnlikeSites { return "the simulated sites are unlike the others, so another design may win" }
    if lacksReplications {
      let count = results.replications
      let needed = max(10, (ranking.hasIntervals ? ranking.replicationsToSettle : nil) ?? 0)
      return "\(count == 1 ? "one replication is" : "\(count) replications are") too few to tell the designs apart; "
        + "use --replications \(needed)"
    }
    guard decision.hasIntervals else { return "\(ranking.name) has no confidence intervals in this comparison" }
    guard !decision.objections.isEmpty, decision.objections.count + decision.twins.count == decision.runs.count - 1
    else { return nil }
    return "every other design is \(Objection.kinds(of: decision.objections.values))"
      + (decision.twins.isEmpty ? "" : ", or gives the same result")
  }

  /// Numbers and quantities of which the winner has the lowest or the highest value that was tried, unless
  /// the key accepts none beyond it.
  private func endOfRange(_ best: Int) -> String? {
    let (settings, scores) = (decision.settings, decision.scores)
    // If a better design was ruled out, a limit has decided, and not the range.
    let sign = decision.criterion.metric.better == .less ? 1.0 : -1
    if decision.objections.keys.contains(where: { sign * scores[$0] < sign * scores[best] }) { return nil }
    let ends = settings.paths.indices.compactMap { key -> String? in
      let texts = settings.values.map { $0[key] }.enumerated()
        .filter { $0 < decision.members.count || $1.first?.isNumber == true }.map(\.element)
      let readers: [(String) -> Double?] =
        [{ Double($0) }]
        + [QuantityKind.byteSize, .bitRate, .duration].map { kind in
          { (try? Quantity.baseUnits($0, kind)).map(Double.init) }
        }
      guard best < texts.count,
        let numbers = readers.lazy.map({ texts.compactMap($0) }).first(where: { $0.count == texts.count }),
        numbers.min() != numbers.max(), numbers[best] == numbers.max() || numbers[best] == numbers.min(),
        numbers[best] != 0, !ScenarioKey(settings.paths[key]).isLimit(numbers[best])
      else { return nil }
      return "\(SettingWords.value(texts[best])) is the \(numbers[best] == numbers.max() ? "largest" : "smallest") "
        + ScenarioKey(decision.namedPath(key)).words
    }
    return ends.isEmpty ? nil : "\(ends.joined(separator: " and ")) tested, so the optimum may lie beyond it"
  }
}
