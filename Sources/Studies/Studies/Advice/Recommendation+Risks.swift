import Findings
import Reporting
import SimEngine
import TextFormats

// What the recommendation costs, and when it would be wrong.

extension Recommendation {
  /// The lines below the table of a terminal.
  var details: [String] {
    guard hasWinner else { return [] }
    let changes = decision.contributions.map { "\($0.words) (\(Self.percent($0.share, digits: 2)))" }
    let shares = changes.count > 1 ? "Shares of the saving: \(changes.joined(separator: ", then "))." : nil
    let limits = breakEvens.isEmpty ? nil : "Break-even: \(breakEvens.joined(separator: "; "))."
    return [investment, shares, limits, unpriced, oracle].compactMap(\.self)
  }

  static func percent(_ share: Double, digits: Int = 3) -> String {
    "\(DisplayNumber.significant(100 * share, digits: digits)) %"
  }

  static func months(_ count: Double) -> String {
    let text = DisplayNumber.significant(count, digits: 2)
    return count < 1 ? "under a month" : text == "1" ? "a month" : "\(text) months"
  }

  private var investment: String? {
    guard let winner = decision.winner, winner != decision.reference else { return nil }
    let (new, old) = decision.bills(winner, decision.reference)
    let perGB = [new, old].map { $0.mean(Metrics.investment.perGB) }
    guard perGB.allSatisfy(\.isFinite) else { return nil }
    let cost = "A GB costs \(Money.text(perGB[0])) instead of \(Money.text(perGB[1]))."
    guard new.investment(from: old) > 0 else { return cost }
    let payback = new.paybackMonths(from: old).map { "paid back in \(Self.months($0))" } ?? "never paid back"
    return
      "Investment: \(Money.text(new.investment(from: old))), \(payback); the monthly cost includes its write-off. \(cost)"
  }

  /// Clauses on the nearest prices at which other candidates win, one for each of these.
  var breakEvens: [String] {
    let ranges = BreakEven.all(of: decision)
    var named: Set<Int> = []
    let nearest = BreakEven.nearest(in: ranges, within: 10)
    guard !nearest.isEmpty else {
      return ranges.isEmpty ? [] : ["no single price changes the winner, from a tenth to ten times its value"]
    }
    let firsts = nearest.indices.filter { named.insert(nearest[$0].limit.winner).inserted }
    return (firsts + nearest.indices).withoutRepeats.prefix(3).sorted().map { index in
      let (price, limit) = nearest[index]
      return "if \(price.words.subject) costs \(limit.factor > 1 ? "more" : "less") than "
        + "\(Money.text(price.value * limit.factor)) \(price.words.unit) (now \(Money.text(price.value, digits: 6))), "
        + "\(decision.words(limit.winner)) wins"
    }
  }

  /// Costs that the choice affects, and that the scenario takes to be zero.
  var unpriced: String? {
    let keys = decision.runs.flatMap { PricedBill($0.prefix(1)).prices.map(\.key) }
    guard !keys.isEmpty else { return nil }
    func lacks(_ words: String...) -> Bool { !keys.contains { key in words.contains { key.contains($0) } } }
    func varies(_ prefix: String) -> Bool { decision.settings.paths.contains { $0.hasPrefix(prefix) } }
    var missing: [String] = []
    if varies("catalog.codecs"), lacks("encoding") { missing.append("encoding (encoding_per_hour)") }
    if varies("catalog.codecs") || varies("catalog.rungs"), lacks("origin_storage") {
      missing.append("origin storage (origin_storage_per_gb_month)")
    }
    if decision.candidates.contains(Metrics.regional.byteHitRatio), lacks("backbone", "midgress") {
      missing.append("traffic between the tiers (backbone)")
    }
    if decision.settings.paths.contains("") || varies("cdn.overflow"), lacks("fixed_month") {
      missing.append("staff and other fixed costs (fixed_month)")
    }
    return missing.isEmpty
      ? nil : "Counted as free, without a price in cdn.prices.owned: \(missing.joined(separator: "; "))."
  }

  var oracle: String? {
    guard decision.candidates.isOracle(decision.reference) else { return nil }
    return "The reference places files by an oracle, so its cost is a bound that cannot be built. "
      + "For the nightly forecast, add --set cdn.edge.forecaster=nightly."
  }

  /// What the interval of the saving covers.
  var coverage: String {
    let results = decision.candidates
    let isRecorded = MetricSummary(Array(decision.runs[decision.reference].prefix(1))).line(.demand) != nil
    let count = decision.runs[decision.reference].count
    if results.hasUnlikeSites { return "The interval leaves out the sites that were not simulated." }
    if count == 1 {
      return "The interval covers only the sampling; it leaves out other sessions, titles and releases."
    }
    if isRecorded {
      return "The interval covers \(count) runs on the same record; it leaves out the demand of other days."
    }
    return decision.isRepeated || results.redrawsTitles
      ? "The interval covers other sessions, titles, releases and samples, from \(count) runs."
      : "The interval covers other sessions; it leaves out other titles and releases (--set catalog.redrawn=true adds them)."
  }

  /// Whether the warnings of the candidates concern the winner; `nil` if there are none.
  var concern: String? {
    guard hasWinner, let winner = decision.winner else { return nil }
    let codes = decision.candidates.configurations.map { $0.warnings.map(\.code).joined(separator: ", ") }
    guard !decision.candidates.hasUnlikeSites else { return "The warning of unlike sites concerns the winner." }
    guard codes.contains(where: { !$0.isEmpty }) else { return nil }
    let ofReference = winner == decision.reference ? "" : codes[decision.reference]
    return
      (codes[winner].isEmpty
      ? "The warnings of single configurations do not concern the winner."
      : "Warnings that concern the winner: \(codes[winner]).")
      + (ofReference.isEmpty ? "" : " Warnings that concern the reference, and so the saving: \(ofReference).")
  }

  /// The stress test in one sentence; `nil` without one.
  var stress: String? {
    let outcomes = StressOutcome.all(of: decision)
    guard !outcomes.isEmpty else { return nil }
    var clauses = ["wins in \(outcomes.count { $0.result == .wins }) of \(outcomes.count)"]
    let savings = outcomes.compactMap(\.saving?.mean)
    if decision.winner != decision.reference, let low = savings.min(), let high = savings.max() {
      let ends = [low, high].map { Money.text($0, digits: 2) }.withoutRepeats
      clauses.append("saves \(ends.joined(separator: " to ")) a year")
    }
    let cases: [(String, [Stress])] = [
      ("ties if", outcomes.filter { $0.result == .ties }.map(\.stress)),
      ("loses if", outcomes.filter { $0.result == .loses && $0.objection?.limit == nil }.map(\.stress)),
      ("exceeds a limit if", outcomes.filter { $0.objection?.limit != nil }.map(\.stress)),
    ]
    for (verb, stresses) in cases where !stresses.isEmpty {
      clauses.append("\(verb) \(stresses.map(\.words.condition).joined(separator: " or "))")
    }
    if let regret = outcomes.filter({ $0.result != .wins }).compactMap(\.regret).max(), regret > 0 {
      clauses.append("costs at most \(Money.text(regret, digits: 2)) a year more than the best finalist")
    }
    let skipped = Stress.allCases.filter { !outcomes.map(\.stress).contains($0) }.map(\.rawValue)
    if !skipped.isEmpty { clauses.append("not tested for this demand: \(skipped.joined(separator: ", "))") }
    return "Under other assumptions, the recommendation \(clauses.joined(separator: "; "))."
  }
}
