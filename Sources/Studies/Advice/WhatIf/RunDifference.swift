package import Findings
package import PageLayout
import Reporting
package import Runs
import ScenarioFiles
package import TextFormats

/// The metrics of today's run beside those of a run with a change.
package struct RunDifference {
  let assessment: Assessment
  private let runs: [Replication]
  let today: MetricSummary
  let changed: MetricSummary

  package static let schema = TableSchema(
    "difference", "today beside a change", notes: "Written by what-if. A cost that one side lacks is 0.",
    fields: [
      .text("metric", "Its name in summary.csv, which has its unit."),
      .text("entity", "A site, vendor or price, or all."), .number("today", "The value without the change."),
      .number("changed", "The value with it."), .number("difference", "The second value minus the first."),
    ])
  package static let playedSchema = TableSchema(
    "played", "what viewers see of a change",
    notes: "Written by what-if, for the minutes that have simulated players.", fields: schema.fields)

  /// - Parameter sides: today and the change, with one run each.
  package init(_ sides: [ResultFiles.Configuration]) {
    assessment = .of(sides)
    runs = sides.map(\.replications[0])
    today = MetricSummary([runs[0]]).ofMonth
    changed = MetricSummary([runs[1]]).ofMonth
  }

  /// All metrics of a cache run, or those of the viewers of a played one.
  package var table: Table {
    let isPlayed = today.mean(Metrics.cacheRuns.cachesOnly) == nil
    let leftOut = (Metrics.today.all + (isPlayed ? Metrics.usage.all + Metrics.unserved.all : [])).map(\.name)
    let rows = runs.map { run in
      run.summary.filter {
        !leftOut.contains($0.metric) && (!isPlayed || ["viewers", "player", "live"].contains($0.component))
      }
    }
    let values = rows.map { Dictionary($0.map { ([$0.metric, $0.entity], $0.value) }) { first, _ in first } }
    var table = Table(fields: Self.schema.fields)
    for key in rows.joined().map({ [$0.metric, $0.entity] }).withoutRepeats {
      let pair = zip(values, runs).map { $0[key] ?? $1.absentValue(of: key[0]) }
      table.append([.text(key[0]), .text(key[1]), .known(pair[0]), .known(pair[1]), .known(pair[1] - pair[0])])
    }
    return table
  }

  /// The prices that cost anything on either side, the largest line first.
  package var priceSheet: PriceSheet {
    let (old, new) = assessment.bills
    let billed = runs.map { PricedBill([$0]) }
    let lines = (old.prices + new.prices).withoutRepeats.map { price -> PriceSheet.Line in
      let costs = billed.map { $0.monthly(price) }
      let upgrades: Double = (new.monthly(price) - costs[1]) - (old.monthly(price) - costs[0])
      return (price.words.subject, price.words.unit, price.value, costs[0], costs[1], upgrades)
    }
    let paid = lines.filter { $0.price > 0 && ($0.today + $0.changed > 0 || $0.upgrades != 0) }
    return PriceSheet(
      paid.sorted { $0.today + $0.changed > $1.today + $1.changed }, in: today.currency,
      negligibleShare: Tolerance.bill.bounds.relative)
  }
}
