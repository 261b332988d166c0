import Findings
import Reporting
import SimEngine

/// The monthly bill in words.
enum BillText {
  private static var parts: [(name: String, metric: Metric)] {
    CostPart.allCases.compactMap { part in MonthlyCostMetrics.metric(of: part).map { (part.words, $0) } }
  }

  /// Dollars to three digits.
  static func dollars(_ value: Double, _ style: MetricSummary.Style) -> String {
    Money.text(value)
  }

  /// A run's monthly cost with its basis; `nil` without a bill.
  static func month(_ figures: MetricSummary) -> String? {
    guard let total = figures.text(Metrics.monthlyCost.total), let basis = basis(figures) else { return nil }
    return "\(total) per month for the whole platform, \(basis)"
  }

  /// What the monthly cost rests on.
  static func basis(_ figures: MetricSummary) -> String? {
    let metrics = Metrics.monthlyCost
    guard let share = figures.mean(metrics.simulatedShare) else { return nil }
    func percent(_ share: Double) -> String { "\(DisplayNumber.significant(100 * share, digits: 3)) %" }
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
    if isPart { text += " of \(percent(share)) of the viewers" }
    if isRough {
      text += days == 0 ? " and the daily curve" : "; live channels are a rough estimate from the daily curve"
    }
    if figures.mean(metrics.repeatsEvents) != nil {
      text += "; the run's events last throughout, so they count every day"
    }
    if let assumed = figures.mean(metrics.assumedShare), assumed >= 0.005 {
      text += assumed > 0.9995 ? "; prices are assumed" : "; \(percent(assumed)) of it has default prices"
    }
    return text
  }

  /// The share of each part, the largest first; `nil` without a bill.
  static func split(_ figures: MetricSummary) -> String? {
    guard let total = figures.mean(Metrics.monthlyCost.total), total > 0 else { return nil }
    let shares: [(share: Double, name: String)] = parts.map {
      (share: 100 * (figures.mean($0.metric) ?? 0) / total, name: $0.name)
    }.sorted(by: >)
    return shares.filter { $0.share >= 0.05 }.map { "\($0.name) \(DisplayNumber.fixed($0.share, decimals: 1)) %" }
      .joined(separator: ", ")
  }

  /// The parts of the bill that differ between configurations; `nil` if none does.
  static func differences(_ results: ComparisonResults) -> String? {
    let ranges: [(spread: Double, low: Double, name: String)] = parts.compactMap {
      part -> (spread: Double, low: Double, name: String)? in
      let means = results.values(of: part.metric).map { Estimate(known: $0).mean }.map { $0.isFinite ? $0 : 0 }
      guard let low = means.min(), let high = means.max() else { return nil }
      return (high - low, low, part.name)
    }.sorted(by: >)
    guard let largest = ranges.first?.spread, largest > 1e-9 else { return nil }
    let differing = ranges.filter { $0.spread > 0.01 * largest }
    let common = ranges.dropFirst(differing.count).reduce(0) { $0 + $1.low }
    return "The monthly bill differs in "
      + differing.map {
        "\($0.name) (\(Money.text($0.low)) to \(dollars($0.low + $0.spread, .terminal)))"
      }.joined(separator: ", ") + (common > 0 ? "; the other \(dollars(common, .terminal)) hardly change." : ".")
  }
}
