package import Findings
package import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

/// The tables of a comparison's decisions.
package enum AdviceFiles {
  static let recommendation = recommendationSchema.fileName
  package static let breakEven = TableSchema.breakEven.fileName
  package static let stress = TableSchema.stress.fileName

  package static let recommendationSchema = TableSchema(
    "recommendation", "the winner, its saving and its investment",
    notes: "It covers the same runs as ranking.csv: the first ones, and the extra runs of the finalists.",
    fields: recommendationColumns.flatMap(\.fields))

  /// A row for each decision.
  static func recommendations(_ decisions: [Decision]) -> Table { Table(decisions, recommendationColumns) }

  private static var recommendationColumns: [RecordColumn<Decision>] {
    func ofBills(
      _ name: String, _ meaning: String, unit: String? = nil, _ value: @escaping (PricedBill, PricedBill) -> Double?
    ) -> RecordColumn<Decision> {
      .number(name, meaning, unit: unit) { decision in
        decision.winner.map { decision.bills($0, decision.reference) }.flatMap(value)
      }
    }
    let (yearly, perGB) = ("$ a year", "$ per GB")
    return [
      .cells([TableSchema.assumption]) { [.text($0.assumption)] },
      .text("configuration", "The recommended design; empty if none is eligible.") { $0.winner.map($0.name) ?? "" },
      .text("reference", "The design that savings are measured against.") { $0.name($0.reference) },
      .number("saving_per_year", "The winner's saving, after the upgrades of both designs.") {
        $0.winner.flatMap($0.saving)?.mean
      },
      .number("half_width_95", "Half the width of its 95 % interval; empty where it has a range.", unit: yearly) {
        $0.winner.flatMap($0.saving)?.halfWidth
      },
      .count("replications", "The number of the winner's runs.") { $0.runs[$0.winner ?? $0.reference].count },
      .count("reference_is_scenario", "1 if the reference is today's design.") { $0.isAgainstScenario ? 1 : 0 },
      ofBills("cost_per_month", "The winner's bill.") { new, _ in new.billed },
      ofBills("reference_cost_per_month", "The reference's bill.") { $1.billed },
      ofBills("cost_per_gb", "The winner's bill over its delivered traffic.", unit: perGB) { new, _ in
        new.mean(Metrics.investment.perGB)
      },
      ofBills("reference_cost_per_gb", "The same for the reference.", unit: perGB) {
        $1.mean(Metrics.investment.perGB)
      },
      ofBills("investment", "The price of the equipment that the winner adds.", unit: "$") {
        $0.prices.isEmpty ? nil : $0.investment(from: $1)
      },
      ofBills("payback_months", "The time until the savings have paid for it.") { $0.paybackMonths(from: $1) },
      .number(
        "saving_low",
        "The lower end of the saving in other weeks of recorded demand, or with other shapes of calibrated popularity. "
          + "This range is no confidence interval.", unit: yearly
      ) { $0.savingRange?.lowerBound },
      .number("saving_high", "Its upper end.", unit: yearly) { $0.savingRange?.upperBound },
      .number("plays_per_day", "With recorded demand, the audience that the saving assumes.") {
        $0.recordedSaving?.playsPerDay
      },
      .number("no_saving_at_audience", "The factor on that audience at which the saving vanishes, if there is one.") {
        $0.recordedSaving?.breakEvenAudience
      },
      ofBills("ranked_cost_per_month", "The winner's bill plus its upgrade.") { new, _ in new.total },
      ofBills("reference_ranked_cost_per_month", "The same for the reference.") { $1.total },
    ]
  }

  static func breakEvens(_ decisions: [Decision]) -> Table {
    var table = Table(fields: TableSchema.breakEven.fields)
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
        table.append("\(decision.candidates.currency.symbol) \(price.words.unit)")
        table.append(Int64(price.isAssumed ? 1 : 0))
        table.append(known: [range.lower, range.upper].compactMap(\.?.replications).min().map { Double($0) })
        table.endRow()
      }
    }
    return table
  }

  static func stresses(_ decisions: [Decision]) -> Table {
    var table = Table(fields: TableSchema.stress.fields)
    for decision in decisions {
      for outcome in StressOutcome.all(of: decision) {
        let texts = [
          decision.assumption, outcome.stress.rawValue, decision.winner.map(decision.name) ?? "",
          decision.name(decision.reference), outcome.result.rawValue, decision.name(outcome.best),
          outcome.objection ?? "",
        ]
        let numbers = [
          outcome.saving?.mean, outcome.saving?.halfWidth, outcome.regret, outcome.upgrade?.purchase?.monthly,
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
    if let savings = Savings(self) { try folder.write(savings.table, to: Savings.schema.fileName) }
    try folder.write(AdviceFiles.recommendations(decisions), to: AdviceFiles.recommendation)
    try folder.write(AdviceFiles.breakEvens(decisions), to: AdviceFiles.breakEven)
    let stresses = AdviceFiles.stresses(decisions)
    if !stresses.isEmpty { try folder.write(stresses, to: AdviceFiles.stress) }
  }
}
