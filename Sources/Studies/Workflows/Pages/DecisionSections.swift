import Advice
import Findings
import PageLayout
import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// The top of a comparison's page: the decision in words, for a reader who has to approve it.
struct DecisionSections {
  private let advice: Recommendation
  private let decision: Decision
  private let winner: Int
  private let new: PricedBill
  private let old: PricedBill
  private var currency: Currency { advice.currency }

  /// `nil` where nothing is recommended.
  init?(_ advice: Recommendation) {
    guard let winner = advice.winner else { return nil }
    self.advice = advice
    self.winner = winner
    decision = advice.decision
    (new, old) = advice.decision.bills(winner, advice.decision.reference)
  }

  private var isChange: Bool { winner != decision.reference }

  /// The saving, the investment and the bill.
  var keyFigures: [ReportPage.Item] {
    guard decision.showsBill else { return [] }
    var figures: [(value: String, meaning: String)] = []
    if isChange, let saving = decision.saving(of: winner) {
      let error = saving.halfWidth.flatMap { $0 >= 0.01 ? " ± \(currency.text($0, digits: 2))" : nil }
      let interval = error ?? decision.shapes?.text(isCost: saving.mean < 0) ?? ""
      let share = old.total > 0 ? ", \(DisplayNumber.percent(abs(saving.mean) / 12 / old.total)) of the bill" : ""
      figures.append(
        (currency.text(abs(saving.mean)), (saving.mean < 0 ? "more" : "saved") + " a year" + interval + share))
      if case let dollars = new.investment(from: old), dollars > 0 {
        figures.append((currency.text(dollars), "to invest; the saving is net of its write-off"))
        figures.append((new.paybackMonths(from: old).map(Recommendation.months) ?? "never", "to pay it back"))
      }
    }
    let month = new.upgradeCost > 0 ? "a month with the upgrade" : "a month"
    for (now, before, unit) in [(new.total, old.total, month), (new.perGB, old.perGB, "per GB delivered")]
    where now.isFinite {
      figures.append((currency.text(now), unit + (isChange ? ", instead of \(currency.text(before))" : "")))
    }
    return figures.isEmpty ? [] : [.keyFigures(figures)]
  }

  /// What could change the decision, and what is bought.
  var terms: [ReportPage.Item] {
    guard decision.showsBill else { return [.facts(advice.facts)] }
    return [.sideBySide([.facts(advice.facts + (advice.coverage.map { [Fact("Interval", $0)] } ?? []))], purchase)]
  }

  /// The sites, disks and links of the winner where they differ from those of the reference, and the demand that they are for.
  private var purchase: [ReportPage.Item] {
    let designs = (isChange ? [decision.reference, winner] : [winner]).map { decision.candidates.configurations[$0] }
    let headings = ["what is bought"] + (isChange ? [decision.isAgainstScenario ? "today" : "baseline"] : [])
    var table = MarkedTable((headings + ["recommended"]).map { .init($0, .text) })
    let labels = designs.flatMap(\.equipment).map(\.label).withoutRepeats
    for label in labels where label != Equipment.members {
      let texts = designs.map { $0.equipment.first { $0.label == label }?.text ?? "none" }
      let isSame = Set(texts).count == 1
      if isChange, isSame { continue }
      table.append(
        [.init(label)] + texts.dropLast().map { .init($0) } + [.init(texts[texts.count - 1], isMarked: !isSame)])
    }
    let upgrades = (isChange ? [decision.reference, winner] : [winner]).map { decision.upgrades[$0]?.items }
    if upgrades.contains(where: { $0 != nil }) { table.append(["upgrade"] + upgrades.map { .init($0 ?? "none") }) }
    let hours = new.mean(Metrics.cost.hours)
    let sessions = new.mean(Metrics.arrivals.sessions) / new.mean(Metrics.monthlyCost.simulatedShare) * 24 / hours
    let bytes = new.total / new.perGB * 1e9
    let demand = [
      designs.last?.equipment.first { $0.label == Equipment.members }.map { "\($0.text) subscribers" },
      hours >= 24 && sessions.isFinite ? "\(DisplayNumber.count(sessions)) sessions a day" : nil,
      bytes.isFinite ? "\(Equipment.bytes(bytes)) delivered a month" : nil,
    ].compactMap(\.self)
    return (table.rows.isEmpty ? [] : [.markedTable(table)])
      + (demand.isEmpty ? [] : [.remark("For \(demand.joined(separator: ", ")).")])
  }

  /// - Parameter figure: adds the chart of the stress test to the page.
  func sections(figure: (BarChart) -> ReportPage.Item) -> [ReportPage.Section] {
    guard decision.showsBill else { return [] }
    return [
      .init("Where the difference comes from", sources), .init("What another price would change", prices),
      .init("What another audience or catalog would change", risks(figure: figure)),
    ].filter { !$0.items.isEmpty }
  }

  private func risks(figure: (BarChart) -> ReportPage.Item) -> [ReportPage.Item] {
    let outcomes = StressOutcome.all(of: decision)
    guard !outcomes.isEmpty else {
      return new.total.isFinite ? [.paragraph("This was not tested; compare --stress does that.")] : []
    }
    var table = MarkedTable([
      .init("if", .text), .init("saving a year, whole platform"), .init("the recommendation", .text),
    ])
    for outcome in outcomes {
      var result = outcome.result.rawValue
      if outcome.result != .wins {
        result += " \(outcome.result == .ties ? "with" : "to") \(decision.words(outcome.best))"
        if let regret = outcome.regret, regret > 0 {
          result += ", which saves \(currency.text(regret, digits: 2)) more"
        }
      }
      if let objection = outcome.objection { result += "; \(objection)" }
      table.append([
        .init(outcome.stress.words.condition), .init(outcome.saving.map { currency.text($0.mean) } ?? ""),
        .init(result),
      ])
    }
    return [.sideBySide([.markedTable(table)], [figure(chart(outcomes))])]
  }

  private func chart(_ outcomes: [StressOutcome]) -> BarChart {
    let own = outcomes.map { $0.saving?.mean ?? .nan }
    let best = zip(own, outcomes).map { $0 + ($1.regret ?? .nan) }
    return BarChart(
      "Saving under other assumptions", x: "audience, catalog, and change of popularity",
      y: ChartAxis("saving a year", unit: currency.symbol), categories: outcomes.map(\.stress.words.label),
      series: [.init("recommendation", own.map { .init($0) }), .init("best design tested", best.map { .init($0) })])
  }

  private var sources: [ReportPage.Item] {
    guard isChange, let saving = decision.saving(of: winner) else { return [] }
    var bill = MarkedTable([
      .init("whole platform", .text), .init("a month, before"), .init("a month, after"), .init("saving a year"),
    ])
    let parts = CostPart.allCases.compactMap { part in MonthlyCostMetrics.metric(of: part).map { (part.words, $0) } }
    var lines = parts.map { name, metric in (name, [old.mean(metric), new.mean(metric)]) }
    lines += [("upgrade", [old.upgradeCost, new.upgradeCost]), ("total", [old.total, new.total])]
    for (name, amounts) in lines {
      let costs = amounts.map { $0.isFinite ? $0 : 0 }
      let saved = (1_200 * (costs[0] - costs[1])).rounded() / 100
      guard saved != 0 || name == "total" else { continue }
      let texts = [name] + (costs + [saved]).map { currency.text($0) }
      bill.append(texts.map { .init($0, isMarked: name == "total") })
    }
    let contributions = decision.contributions
    // A single part that differs is that of the pictures.
    guard contributions.count > 1 else { return bill.rows.count > 2 ? [.markedTable(bill)] : [] }
    var changes = MarkedTable([
      .init("step, after those above", .text), .init("saving a year, whole platform"), .init("share"),
    ])
    for (words, share) in contributions {
      let texts = [
        words.capitalisedFirst, currency.text(share * saving.mean), DisplayNumber.percent(share, decimals: 0),
      ]
      changes.append(texts.map { .init($0) })
    }
    return [.sideBySide([.markedTable(changes)], [.markedTable(bill)])]
  }

  private var prices: [ReportPage.Item] {
    let ranges = BreakEven.all(of: decision)
    let paid = (new.prices + old.prices).filter { new.monthly($0) > 0 || old.monthly($0) > 0 }
    let headings = ["for", "price", "source"] + (decision.isByCost ? ["what another price would change"] : [])
    var table = MarkedTable(headings.map { .init($0, .text) })
    var harmless: [String] = []
    for price in (paid + ranges.map(\.price)).withoutRepeats {
      let range = ranges.first { $0.price == price }
      var effects = [("below", range?.lower), ("above", range?.upper)].compactMap { side, limit in
        limit.map { "\(side) \(currency.text(price.value * $0.factor)), \(decision.words($0.winner)) wins" }
      }
      if let factor = range?.noSaving, factor != range?.lower?.factor, factor != range?.upper?.factor {
        effects.append("no saving at \(currency.text(price.value * factor))")
      }
      if decision.isByCost, effects.isEmpty {
        harmless.append(
          "\(price.words.subject) (\(currency.text(price.value, digits: 6)) \(price.words.unit)\(price.isAssumed ? ", assumed" : ""))"
        )
        continue
      }
      let cells: [MarkedTable.Cell] = [
        .init(price.words.subject), "\(currency.text(price.value, digits: 6)) \(price.words.unit)",
        .init(price.isAssumed ? "assumed" : "given", isMarked: price.isAssumed),
        .init(effects.joined(separator: "; ")),
      ]
      table.append(Array(cells.prefix(headings.count)))
    }
    return (table.rows.isEmpty ? [] : [.markedTable(table)])
      + (harmless.isEmpty
        ? [] : [.remark("The winner is the same at any price of \(harmless.joined(separator: ", ")).")])
  }

  /// A row for each combination of the varied assumptions.
  static func overview(_ recommendations: [Recommendation]) -> MarkedTable {
    var columns: [Table.Column] = [.init("with", .text), .init("decision", .text)]
    if recommendations.contains(where: \.decision.showsBill) { columns.append(.init("saving a year, whole platform")) }
    var table = MarkedTable(columns)
    for advice in recommendations {
      let saving = advice.decision.winner.flatMap(advice.decision.saving)
      let error = saving?.halfWidth.flatMap { $0 >= 0.01 ? " ± \(advice.currency.text($0, digits: 2))" : nil }
      let interval = error ?? advice.decision.shapes?.text() ?? ""
      let texts = [
        advice.assumptionWords, advice.headline, saving.map { advice.currency.text($0.mean) + interval } ?? "",
      ]
      table.append(texts.prefix(columns.count).map { .init($0) })
    }
    return table
  }
}
