import Findings
import Reporting
import SimEngine
import TextFormats

/// A decision in sentences: the winner, what it saves, what it does to viewers, and how sure that is.
struct Recommendation {
  let decision: Decision
  /// The row of each compared candidate in the table.
  let rows: [Int]

  /// With fewer replications, Student's intervals are too wide to say that a difference is small.
  private static let fewReplications = 5

  private var results: ComparisonResults { decision.candidates }
  private var ranking: Ranking { decision.firstRanking }
  private var reference: Int { decision.reference }
  private var referenceName: String {
    let label = decision.settings.label(reference)
    if decision.settings.paths.contains("") { return label }
    return (decision.isAgainstScenario ? "the scenario's own configuration" : "the baseline") + " (\(label))"
  }

  var hasWinner: Bool { decision.winner != nil && !ranking.isSame }
  var assumptionWords: String { SettingWords.list(VariedSettings.settings(decision.assumption)) }

  /// Whether the winner is in doubt, and more replications are the obvious remedy.
  var lacksReplications: Bool {
    hasWinner && !decision.isRepeated && !results.usesSubsamples && !results.hasUnlikeSites
      && results.replications < Self.fewReplications
      && (!ranking.hasIntervals || decision.rivals.count > decision.twins.count)
  }

  /// Whether the runs do not show that the winner is better than the reference.
  var isTentative: Bool {
    lacksReplications || results.hasUnlikeSites || decision.rivals.contains(reference) && !hasClearGain
  }

  private var hasClearGain: Bool {
    decision.winner.flatMap { decision.change(ranking.metric, to: $0) }?.difference.interval?.contains(0) == false
  }

  /// The opening lines for a terminal; none where nothing is ranked.
  var sentences: [String] {
    if decision.objections.count == decision.runs.count {
      let kinds = Objection.kinds(of: decision.objections.values)
      return ["No recommendation: every configuration is \(kinds); the table gives the reasons."]
    }
    guard let best = decision.winner else { return [] }
    if ranking.isSame { return ["No recommendation: \(ranking.name) is the same in all configurations."] }
    return [choice(best)] + caveats(.terminal)
  }

  /// What to know besides the winner and its saving.
  func caveats(_ style: MetricSummary.Style) -> [String] {
    guard let best = decision.winner else { return [] }
    var lines = [
      [effectOnViewers(best), certainty(style)].compactMap(\.self).joined(separator: "; ").capitalisedFirst + "."
    ]
    if let end = endOfRange(best, style) { lines.append(end) }
    if best != reference, decision.saving(of: best)?.halfWidth != nil { lines.append(coverage) }
    if let recorded = decision.recordedSaving { lines += [recorded.rangeSentence, recorded.audienceSentence] }
    if let objection = decision.objections[reference] {
      lines.append("The reference, \(decision.words(reference)), is not eligible: \(objection.text).")
    }
    if !decision.isAgainstScenario { lines.append("The unchanged scenario was not run, and may be better.") }
    if decision.isRepeated, ranking.gaps[best].map({ $0.deficit.mean > 1e-9 * $0.best }) == true {
      lines.append("The ranking shows the first run only; the repetitions with other catalogs have changed the winner.")
    }
    return lines
  }

  private func choice(_ best: Int) -> String {
    var text = isTentative ? "Best so far: " : "Recommendation: "
    text += (best == results.own && !isTentative ? "keep " : "") + decision.settings.label(best)
    if !decision.isByCost { text += ", by \(ranking.name)" }
    guard let change = decision.change(Metrics.monthlyCost.total, to: best), let saving = decision.saving(of: best)
    else { return text + "." }
    let bills = decision.recordedSaving?.bills
    text += ", at \(Money.text(bills?.0.total ?? change.alternativeMean)) a month"
    guard best != reference else {
      return text + (best < rows.count ? "." : "; no configuration of the table is better.")
    }
    if abs(saving.mean) <= 1e-8 * change.baselineMean { return text + ", the same as \(referenceName)." }
    var size = Money.text(abs(saving.mean)) + " a year"
    if let half = saving.halfWidth { size += " (+- \(Money.text(half, digits: 2)))" }
    if let share = bills.map({ saving.mean / 12 / $1.total }) ?? change.relativeDifference {
      size += ", or \(Self.percent(abs(share))),"
    }
    return text + ", which \(saving.mean > 0 ? "saves \(size) against" : "costs \(size) more than") \(referenceName)."
  }

  private func effectOnViewers(_ best: Int) -> String? {
    guard best != reference, results.contains(Metrics.edge.byteHitRatio) else { return nil }
    let metrics = [Metrics.playback.rebufferRatio, Metrics.startupDelays.mean, Metrics.playback.pictureQuality]
    let changes = metrics.compactMap { metric in decision.change(metric, to: best).map { (metric: metric, change: $0) }
    }
    guard !changes.isEmpty else { return "its effect on viewers was not simulated" }
    // Without intervals, a change of under a per cent counts as none.
    let notable = changes.compactMap { metric, change -> String? in
      guard let share = change.relativeDifference, abs(share) >= (change.difference.halfWidth == nil ? 0.01 : 0.001),
        abs(change.difference.mean) > change.difference.halfWidth ?? 0
      else { return nil }
      let name = metric == Metrics.playback.pictureQuality ? "video quality" : metric.phrase
      return "\(name) \(share < 0 ? "falls" : "rises") by \(Self.percent(abs(share), digits: 2))"
    }
    guard changes.count > 1 else {
      return (notable.first ?? "video quality stays the same")
        + ", but rebuffering and start-up time were not simulated"
    }
    return notable.isEmpty
      ? "viewers see no significant change in rebuffering, start-up time or video quality"
      : "for viewers, " + notable.joined(separator: ", ")
  }

  private func certainty(_ style: MetricSummary.Style) -> String {
    if results.hasUnlikeSites {
      return "the simulated sites are unlike the others, so the platform may have another winner"
    }
    if lacksReplications {
      let count = results.replications
      let needed = max(10, (ranking.hasIntervals ? ranking.replicationsToSettle : nil) ?? 0)
      return "\(count == 1 ? "one replication is" : "\(count) replications are") too few to tell the configurations "
        + "apart, so repeat with --replications \(needed)"
    }
    guard ranking.hasIntervals || decision.isRepeated else {
      return "\(ranking.name) has no confidence intervals in this comparison"
    }
    let kinds = Objection.kinds(of: decision.objections.values)
    if decision.objections.count + decision.twins.count == decision.runs.count - 1 {
      return "every other configuration is \(kinds)" + (decision.twins.isEmpty ? "" : ", or gives the same result")
    }
    let rivals = decision.rivals.filter { $0 != reference || !hasClearGain }
    guard !rivals.isEmpty else {
      return "its lead in \(ranking.name)\(kinds.isEmpty ? "" : " among those not \(kinds)") is significant at 95 %"
    }
    let listed = rivals.filter { $0 < rows.count && (style == .terminal || rivals.count > 2) }
    var names = rivals.filter { !listed.contains($0) }.map(decision.words)
    if !listed.isEmpty {
      names.append(
        "\(listed.count == 1 ? "row" : "rows") \(RankedChoices.list(listed.map { rows[$0] })) of the ranking")
    }
    return names.joined(separator: " or ") + " may be as good"
  }

  /// Numbers and quantities of which the winner has the lowest or the highest value that was tried.
  private func endOfRange(_ best: Int, _ style: MetricSummary.Style) -> String? {
    let settings = decision.settings
    let ends = settings.paths.indices.compactMap { key -> String? in
      let texts = settings.values.map { $0[key] }.enumerated()
        .filter { $0 < rows.count || $1.first?.isNumber == true }.map(\.element)
      let isWholeShare =
        settings.values[best][key] == "1" && ["share", "titles"].contains(where: settings.paths[key].hasSuffix)
      let readers: [(String) -> Double?] =
        [{ Double($0) }]
        + [QuantityKind.byteSize, .bitRate, .duration].map { kind in
          { (try? Quantity.baseUnits($0, kind)).map(Double.init) }
        }
      guard best < texts.count, !isWholeShare,
        let numbers = readers.lazy.map({ texts.compactMap($0) }).first(where: { $0.count == texts.count }),
        numbers.min() != numbers.max(), numbers[best] == numbers.max() || numbers[best] == numbers.min(),
        numbers[best] != 0
      else { return nil }
      let value = style == .page ? SettingWords.value(texts[best]) : texts[best]
      let name = style == .page ? SettingWords.key(settings.paths[key]) : settings.keys[key]
      return "\(value) is the \(numbers[best] == numbers.max() ? "largest" : "smallest") \(name)"
    }
    return ends.isEmpty ? nil : "\(ends.joined(separator: " and ")) that was tested, so the optimum may lie beyond it."
  }
}
