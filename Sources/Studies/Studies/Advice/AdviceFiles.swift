import Findings
package import Reporting
import SimEngine
import TextFormats

/// The tables of a comparison's decisions.
enum AdviceFiles {
  static let recommendation = "recommendation.csv"
  static let breakEven = "break_even.csv"
  static let stress = "stress.csv"

  /// A row for each decision; its configuration is empty if none is eligible.
  static func recommendations(_ decisions: [Decision]) -> Table {
    typealias Column = RecordColumn<Decision>
    func ofBills(_ name: String, _ value: @escaping (PricedBill, PricedBill) -> Double?) -> Column {
      .number(name) { decision in decision.winner.map { decision.bills($0, decision.reference) }.flatMap(value) }
    }
    let columns: [Column] = [
      .text("assumption", \.assumption), .text("configuration") { $0.winner.map($0.name) ?? "" },
      .text("reference") { $0.name($0.reference) },
      .number("saving_per_year") { $0.winner.flatMap($0.saving)?.mean },
      .number("half_width_95") { $0.winner.flatMap($0.saving)?.halfWidth },
      .count("replications") { $0.runs[$0.winner ?? $0.reference].count },
      .count("reference_is_scenario") { $0.isAgainstScenario ? 1 : 0 },
      ofBills("cost_per_month") { new, _ in new.total }, ofBills("reference_cost_per_month") { $1.total },
      ofBills("cost_per_gb") { new, _ in new.mean(Metrics.investment.perGB) },
      ofBills("reference_cost_per_gb") { $1.mean(Metrics.investment.perGB) },
      ofBills("investment") { $0.prices.isEmpty ? nil : $0.investment(from: $1) },
      ofBills("payback_months") { $0.paybackMonths(from: $1) },
      .number("saving_low") { $0.savingRange?.lowerBound },
      .number("saving_high") { $0.savingRange?.upperBound },
      .number("plays_per_day") { $0.recordedSaving?.playsPerDay },
      .number("no_saving_at_audience") { $0.recordedSaving?.breakEvenAudience },
    ]
    return Table(decisions, columns)
  }

  static func breakEvens(_ decisions: [Decision]) -> Table {
    var table = Table([
      "assumption", "configuration", "price", "value", "low", "winner_below", "high", "winner_above", "no_saving_at",
      "unit", "is_assumed", "replications",
    ])
    for decision in decisions {
      for range in BreakEven.all(of: decision) {
        let price = range.price
        for text in [decision.assumption, decision.winner.map(decision.name) ?? "", price.key] { table.append(text) }
        table.append(price.value)
        for limit in [range.lower, range.upper] {
          table.append(known: limit.map { $0.factor * price.value })
          table.append(limit.map { decision.name($0.winner) } ?? "")
        }
        table.append(known: range.noSaving.map { $0 * price.value })
        table.append("\(Money.symbol) \(price.words.unit)")
        table.append(Int64(price.isAssumed ? 1 : 0))
        table.append(known: [range.lower, range.upper].compactMap(\.?.replications).min().map { Double($0) })
        table.endRow()
      }
    }
    return table
  }

  static func stresses(_ decisions: [Decision]) -> Table {
    var table = Table([
      "assumption", "stress", "configuration", "reference", "result", "winner", "objection", "saving_per_year",
      "half_width_95", "regret_per_year", "cure_per_month",
    ])
    for decision in decisions {
      for outcome in StressOutcome.all(of: decision) {
        let texts = [
          decision.assumption, outcome.stress.rawValue, decision.winner.map(decision.name) ?? "",
          decision.name(decision.reference), outcome.result.rawValue, decision.name(outcome.best),
          outcome.objection?.text ?? "",
        ]
        let numbers = [
          outcome.saving?.mean, outcome.saving?.halfWidth, outcome.regret, outcome.objection?.cure?.monthly,
        ]
        table.append(texts.map(Table.Cell.text) + numbers.map(Table.Cell.known))
      }
    }
    return table
  }
}

extension RankedChoices {
  /// Writes the ranking and the tables of the decisions.
  package func write(to folder: OutputDirectory) throws {
    try folder.write(file, to: Self.fileName)
    try folder.write(AdviceFiles.recommendations(decisions), to: AdviceFiles.recommendation)
    try folder.write(AdviceFiles.breakEvens(decisions), to: AdviceFiles.breakEven)
    let stresses = AdviceFiles.stresses(decisions)
    if !stresses.isEmpty { try folder.write(stresses, to: AdviceFiles.stress) }
  }
}
