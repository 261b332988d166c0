package import Findings
package import Reporting
package import Runs
import ScenarioFiles
package import TextFormats

/// The metrics of today's run beside those of a run with a change.
package struct RunDifference {
  let runs: [Replication]
  let today: MetricSummary
  let changed: MetricSummary

  package static let schema = TableSchema(
    "difference", "today beside a change", notes: "Written by what-if.",
    fields: [
      .text("metric", "Its name in summary.csv, which has its unit."),
      .text("entity", "A site, vendor or price, or all."), .number("today", "The value without the change."),
      .number("changed", "The value with it."), .number("difference", "The second value minus the first."),
    ])
  package static let playedSchema = TableSchema(
    "played", "what viewers see of an event or an outage",
    notes: "Written by what-if, for the minutes that have simulated players.", fields: schema.fields)

  package init(today: Replication, changed: Replication) {
    runs = [today, changed]
    self.today = MetricSummary([today])
    self.changed = MetricSummary([changed])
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
      let pair = values.map { $0[key] ?? .nan }
      table.append([.text(key[0]), .text(key[1]), .known(pair[0]), .known(pair[1]), .known(pair[1] - pair[0])])
    }
    return table
  }

  var bills: [PricedBill] { runs.map { PricedBill([$0]) } }

  /// The prices that cost anything on either side, the largest line first.
  package var priceSheet: PriceSheet {
    let bills = bills
    let lines = bills.flatMap(\.prices).withoutRepeats.map { price -> PriceSheet.Line in
      (price.words.subject, price.words.unit, price.value, bills[0].monthly(price), bills[1].monthly(price))
    }
    let paid = lines.filter { $0.price > 0 && $0.today + $0.changed > 0 }
    return PriceSheet(paid.sorted { $0.today + $0.changed > $1.today + $1.changed }, in: today.currency)
  }
}
