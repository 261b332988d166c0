import Findings
import Reporting
import SimEngine
import TextFormats

/// What a comparison opens with: the winner, what it saves, what it does to viewers, and how sure that is.
struct Recommendation {
  private let choices: RankedChoices
  private var results: ComparisonResults { choices.results }

  /// With fewer replications, Student's intervals are too wide to say that a difference is small.
  private static let fewReplications = 5

  init(_ choices: RankedChoices) { self.choices = choices }

  /// The scenario's own configuration, or else the baseline.
  private var reference: Int { results.own ?? results.baseline }
  private var referenceName: String {
    (results.own == nil ? "the baseline" : "the scenario's own configuration")
      + " (\(choices.settings.label(reference)))"
  }

  /// The configurations that are not significantly worse than the winner.
  private var rivals: [Int] { Array((choices.rankings.first?.subset?.contenders ?? []).dropFirst()) }

  /// Whether the winner is in doubt, and more replications are the obvious remedy.
  var lacksReplications: Bool {
    guard let ranking = choices.rankings.first, !ranking.isSame else { return false }
    return !results.usesSubsamples && choices.replications < Self.fewReplications
      && (!ranking.hasIntervals || !rivals.isEmpty)
  }

  /// Two or three sentences; none where nothing is ranked.
  func sentences(_ style: RunFigures.Style) -> [String] {
    guard let ranking = choices.rankings.first, let best = ranking.subset?.ranked.first?.alternative else { return [] }
    if choices.objections.count == results.configurations.count {
      return [
        "No recommendation: every configuration exceeds a limit or is worse for viewers; the table gives the reasons."
      ]
    }
    if ranking.isSame { return ["No recommendation: \(ranking.name) is the same in all configurations."] }
    let second = [effectOnViewers(best), certainty(ranking)].compactMap(\.self).joined(separator: "; ")
    return [choice(best, ranking, style), second.capitalisedFirst + ".", endOfRange(best)].compactMap(\.self)
  }

  private func change(_ metric: Metric, to configuration: Int) -> PairedComparison? {
    let values = results.values(of: metric)
    return PairedComparison(known: values[reference], alternative: values[configuration])
  }

  private func choice(_ best: Int, _ ranking: Ranking, _ style: RunFigures.Style) -> String {
    let cost = Metrics.monthlyCost.total
    var text = lacksReplications ? "Best so far: " : best == results.own ? "Recommendation: keep " : "Recommendation: "
    text += choices.settings.label(best) + (results.isOracle(best) ? " (an oracle)" : "")
    if ranking.metric != cost { text += ", by \(ranking.name)" }
    guard let change = change(cost, to: best) else { return text + "." }
    text += ", at \(BillText.dollars(change.alternativeMean, style)) a month"
    guard best != reference else { return text + "." }
    let (difference, half) = (change.difference.mean, change.difference.halfWidth)
    if abs(difference) <= 1e-9 * change.baselineMean { return text + ", the same as \(referenceName)." }
    var size = BillText.dollars(12 * abs(difference), style) + " a year"
    let details = [
      half.map { "\(style.plusMinus) \(BillText.dollars((12 * $0).rounded(toDigits: 2), style))" },
      change.relativeDifference.map { "\(DisplayNumber.significant(100 * abs($0), digits: 3)) %" },
    ].compactMap(\.self)
    if !details.isEmpty { size += " (\(details.joined(separator: ", ")))" }
    return text + ", which \(difference < 0 ? "saves \(size) against" : "costs \(size) more than") \(referenceName)."
  }

  private func effectOnViewers(_ best: Int) -> String? {
    guard best != reference, results.contains(Metrics.edge.byteHitRatio) else { return nil }
    let metrics = [Metrics.playback.rebufferRatio, Metrics.startupDelays.mean, Metrics.playback.meanBitrate]
    let changes = metrics.compactMap { metric in change(metric, to: best).map { (metric: metric, change: $0) } }
    guard !changes.isEmpty else { return "its effect on viewers was not simulated" }
    // Without intervals, a change of under a per cent counts as none.
    let notable = changes.compactMap { metric, change -> String? in
      guard let share = change.relativeDifference, abs(share) >= (change.difference.halfWidth == nil ? 0.01 : 0.001),
        abs(change.difference.mean) > change.difference.halfWidth ?? 0
      else { return nil }
      return
        "\(metric.phrase) \(share < 0 ? "falls" : "rises") by \(DisplayNumber.significant(100 * abs(share), digits: 2)) %"
    }
    return notable.isEmpty
      ? "viewers see no significant change in rebuffering, start-up time or bit rate"
      : "for viewers, " + notable.joined(separator: ", ")
  }

  private func certainty(_ ranking: Ranking) -> String {
    if lacksReplications {
      let count = choices.replications
      let needed = max(10, (ranking.hasIntervals ? ranking.replicationsToSettle : nil) ?? 0)
      return "\(count == 1 ? "one replication is" : "\(count) replications are") too few to tell the configurations "
        + "apart, so repeat with --replications \(needed)"
    }
    guard ranking.hasIntervals else { return "\(ranking.name) has no confidence intervals in this comparison" }
    if ranking.demoted.count == results.configurations.count - 1, !ranking.demoted.isEmpty {
      return "every other configuration is \(choices.objection)"
    }
    guard !rivals.isEmpty else {
      let among = ranking.demoted.isEmpty ? "" : " among those not \(choices.objection)"
      return "its lead in \(ranking.name)\(among) is significant at 95 %"
    }
    return
      "\(rivals.count == 1 ? "row" : "rows") \(RankedChoices.list(rivals.map(choices.number))) of the table may be as good"
  }

  /// Numbers and quantities of which the winner has the lowest or the highest value that was tried.
  private func endOfRange(_ best: Int) -> String? {
    let settings = choices.settings
    let ends = settings.keys.indices.compactMap { key -> String? in
      let texts = settings.values.map { $0[key] }
      let readers: [(String) -> Double?] =
        [{ Double($0) }]
        + [QuantityKind.byteSize, .bitRate, .duration].map { kind in
          { (try? Quantity.baseUnits($0, kind)).map(Double.init) }
        }
      guard settings.keys[key] != "seed",
        let numbers = readers.lazy.map({ texts.compactMap($0) }).first(where: { $0.count == texts.count }),
        numbers.min() != numbers.max(), numbers[best] == numbers.max() || numbers[best] == numbers.min(),
        numbers[best] != 0
      else { return nil }
      return "\(texts[best]) is the \(numbers[best] == numbers.max() ? "largest" : "smallest") \(settings.keys[key])"
    }
    return ends.isEmpty ? nil : "\(ends.joined(separator: " and ")) that was tested, so the optimum may lie beyond it."
  }
}
