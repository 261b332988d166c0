import Findings
import Reporting
import SimEngine

/// The parts of a bill in words.
enum BillText {
  private static var parts: [(name: String, metric: Metric)] {
    let cost = Metrics.cost
    return [
      ("egress", cost.egress), ("peering", cost.peering), ("midgress", cost.midgress), ("backbone", cost.backbone),
      ("origin transit", cost.originTransit), ("fill", cost.fill), ("servers", cost.servers), ("disks", cost.storage),
      ("disk wear", cost.diskWrites), ("shared links", cost.transit), ("other CDNs", cost.overflow),
    ]
  }

  private static func number(_ value: Double) -> String { DisplayNumber.significant(value, digits: 3) }

  /// A run's total and the share of each part, the largest first; `nil` without a bill.
  static func split(_ figures: RunFigures) -> String? {
    guard let total = figures.mean(Metrics.cost.total), total > 0, let text = figures.text(Metrics.cost.total) else {
      return nil
    }
    let shares: [(share: Double, name: String)] = parts.map {
      (share: 100 * (figures.mean($0.metric) ?? 0) / total, name: $0.name)
    }.sorted(by: >)
    return figures.placed("\(text) for {period}: ", Metrics.cost.total)
      + shares.filter { $0.share >= 0.05 }.map { "\($0.name) \(DisplayNumber.fixed($0.share, decimals: 1)) %" }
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
    return "The bill differs in "
      + differing.map { "\($0.name) (\(number($0.low)) to \(number($0.low + $0.spread)) $)" }.joined(separator: ", ")
      + (common > 0 ? "; the other \(number(common)) $ hardly change." : ".")
  }
}
