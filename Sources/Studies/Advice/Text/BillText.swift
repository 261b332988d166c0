import Findings
package import Reporting
package import Runs
import SimEngine
import TextFormats

/// The monthly bill in words.
package enum BillText {
  private static var parts: [(name: String, metric: Metric)] {
    CostPart.allCases.compactMap { part in MonthlyCostMetrics.metric(of: part).map { (part.words, $0) } }
  }

  /// A run's monthly cost with its basis; `nil` without a bill.
  package static func month(_ figures: MetricSummary) -> String? {
    guard let total = figures.text(Metrics.monthlyCost.total), let basis = basis(figures) else { return nil }
    return "\(total) per month for the whole platform, \(basis)"
  }

  /// What the monthly cost rests on.
  static func basis(_ figures: MetricSummary) -> String? {
    let metrics = Metrics.monthlyCost
    guard let share = figures.mean(metrics.simulatedShare) else { return nil }
    let isPart = share < 0.9999
    let isRough = figures.mean(metrics.isExtrapolated) == 1
    // The results of earlier releases do not have this metric.
    let days = Int(figures.mean(metrics.simulatedDays) ?? 0)
    var text = isRough && days == 0 ? "a rough estimate from " : isPart ? "estimated from " : "measured over "
    if figures.mean(metrics.usesOtherDays) == 1 {
      text = "estimated from \(days) simulated day\(days == 1 ? "" : "s")"
    } else {
      text += days > 0 ? "\(days) d" : figures.placed("{period}", metrics.total)
    }
    if isPart { text += " of \(DisplayNumber.percent(share)) of the viewers" }
    if isRough {
      text += days == 0 ? " and the daily curve" : "; live channels are a rough estimate from the daily curve"
    }
    if figures.mean(metrics.repeatsEvents) != nil {
      text += "; the run's events last throughout, so they count every day"
    }
    return text
  }

  /// A smaller share of the bill does not change what is said about its prices.
  private static let leastPriceShare = 0.05

  /// Whose prices the monthly cost has, as words that follow it; empty for a bill of nothing, or without its prices.
  package static func prices(_ figures: MetricSummary) -> String {
    let prices = PriceShares(figures).prices.filter { $0.share > 0 }
    guard !prices.isEmpty else { return "" }
    let listed = prices.filter(\.isDefault).reduce(0) { $0 + $1.share }
    if listed > 1 - leastPriceShare { return " at a cloud's list prices" }
    if listed > leastPriceShare {
      return ", \(DisplayNumber.percent(listed, decimals: 0)) of it at a cloud's list prices"
    }
    return prices.contains { $0.isAssumed && !$0.isDefault } ? " at assumed prices" : " at the stated prices"
  }

  /// Says that a live event was played for the bill; `nil` if none was.
  package static func playedEvent(_ figures: MetricSummary) -> String? {
    let peak = Metrics.monthlyCost.playedProviderPeak
    let held = figures.mean(Metrics.unserved.throttledShare) ?? 0
    let throttled = held >= 0.01 ? "; full links hold back \(DisplayNumber.percent(held, digits: 2)) of it" : ""
    return figures.mean(peak).map { gbps in
      // Only the results of earlier releases have a lower peak in the line of the vendors.
      let isHigher = gbps > 1.001 * (figures.mean(Metrics.providers.peakTraffic) ?? 0)
      let vendors = isHigher ? ", and vendors then peak at \(figures.text(peak) ?? "")" : " for the peaks too"
      return "the live event had simulated players" + vendors + throttled
    }
  }

  /// What could make the monthly cost wrong, in sentences; `nil` if nothing.
  package static func doubts(_ figures: MetricSummary) -> String? {
    let metrics = Metrics.monthlyCost
    guard figures.mean(metrics.isExtrapolated) == 1 || figures.mean(metrics.repeatsEvents) != nil else { return nil }
    return basis(figures).map { "The monthly cost is \($0)." }
  }

  /// The lines of a configuration's bill, as means over its replications; `nil` for results without them.
  package static func table(in folder: ResultFolder, of configuration: String) throws -> MarkedTable? {
    let rows = try folder.records(PlatformResults.billTableName + ".csv").filter {
      $0["configuration"] == configuration
    }
    guard !rows.isEmpty else { return nil }
    let currency = Currency(of: folder.figures)
    let runs = Double(folder.runs(of: configuration).count)
    func mean(_ rows: [TableRecord], _ column: String) -> Double { rows.mean(column) * Double(rows.count) / runs }
    var table = MarkedTable([
      .init("a month of the whole platform", .text), .init("quantity"), .init("price", .text), .init("cost"),
    ])
    for same in rows.grouped(by: "item", "price_key", "write_off_months") {
      let line = same[0]
      let tier = line.number("tier_above_gb").map { ", from \(Equipment.bytes($0 * 1e9))" } ?? ""
      let price =
        currency.text(line.number("price") ?? 0, digits: 6) + line["price_unit"].drop { $0 != " " }
        + (line.number("write_off_months").map { ", over \(Recommendation.months($0))" } ?? "")
        + (line["price_source"] == "default" ? " (default)" : "")
      let quantity = mean(same, "quantity")
      let texts = [
        vendorWords(line["item"]) + tier, Self.quantity(quantity, pricedIn: line["price_unit"]),
        line["price_source"] == "missing" ? "none per GB" : price, currency.text(mean(same, "cost_per_month")),
      ]
      table.append(texts.map { .init($0) })
    }
    table.append(["total", "", "", currency.text(mean(rows, "cost_per_month"))].map { .init($0, isMarked: true) })
    return table
  }

  /// The name of some unpriced traffic, for which the CSV files keep the word provider.
  static func vendorWords(_ traffic: String) -> String {
    traffic.replacing(#/^delivery by provider /#, with: "delivery by ")
  }

  /// A quantity of the bill, with the unit that its price is for: `$ per TB` makes 2,300 `2.3 PB`.
  private static func quantity(_ amount: Double, pricedIn priceUnit: String) -> String {
    let words = priceUnit.split(separator: " ")
    guard words.count > 2, words[1] == "per" else { return DisplayNumber.amount(amount, "") }
    return words[2] == "million"
      ? DisplayNumber.count(amount * 1e6) : DisplayNumber.amount(amount, words[2] == "hour" ? "hours" : "\(words[2])")
  }

  /// The share of each part, the largest first; `nil` without a bill.
  package static func split(_ figures: MetricSummary, limit: Int = .max) -> String? {
    guard let total = figures.mean(Metrics.monthlyCost.total), total > 0 else { return nil }
    let shares: [(share: Double, name: String)] = parts.map {
      (share: 100 * (figures.mean($0.metric) ?? 0) / total, name: $0.name)
    }.sorted(by: >)
    return shares.filter { $0.share >= (limit == .max ? 0.05 : 0.5) }.prefix(limit).map {
      "\($0.name) \(DisplayNumber.fixed($0.share, decimals: limit == .max ? 1 : 0)) %"
    }
    .joined(separator: ", ")
  }
}
