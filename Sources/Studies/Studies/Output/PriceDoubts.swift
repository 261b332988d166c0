import Findings
import SimEngine

/// The traffic that costs nothing in some designs, and the default prices that weigh in their bills.
struct PriceDoubts {
  let designs: [(name: String, figures: MetricSummary)]
  /// What the designs with some names are called; `nil` where there is only one.
  var subject: (([String]) -> String)?

  /// A default price is named if it makes more than this share of a bill.
  private static let notableShare = 0.1

  var sentences: [String] {
    let free = clauses(of: { $0.parts(Metrics.unpriced.bytes) }) { words, bytes, _ in
      let amounts = [bytes.min(), bytes.max()].map { Equipment.bytes($0 ?? 0) }.withoutRepeats
      return "\(words) (\(amounts.joined(separator: " to ")) a month)"
    }
    let defaults = clauses(of: Self.defaults) { key, shares, figures in
      let percents = [shares.min(), shares.max()].map { Recommendation.percent($0 ?? 0, digits: 2) }.withoutRepeats
      let price = Money.text(figures.mean(Metrics.prices.price, entity: key) ?? 0)
      return "The default \(key) of \(price) makes \(percents.joined(separator: " to ")) of the bill"
    }
    return (free.isEmpty ? [] : ["No price applies to \(free.joined(separator: "; "))."]) + defaults.map { $0 + "." }
  }

  /// The default prices that weigh in a bill, with their shares of it.
  static func defaults(in figures: MetricSummary) -> [(entity: String, value: Double)] {
    guard let total = figures.mean(Metrics.monthlyCost.total), total > 0 else { return [] }
    return figures.parts(Metrics.prices.monthly).map { ($0.entity, $0.value / total) }.filter {
      $1 > notableShare && figures.mean(Metrics.prices.isDefault, entity: $0) != nil
    }
  }

  /// A clause for each finding, with the designs that have it.
  private func clauses(
    of findings: (MetricSummary) -> [(entity: String, value: Double)], text: (String, [Double], MetricSummary) -> String
  ) -> [String] {
    let all = designs.flatMap { design in findings(design.figures).map { (design: design, finding: $0) } }
    return all.map(\.finding.entity).withoutRepeats.map { entity in
      let own = all.filter { $0.finding.entity == entity }
      return text(entity, own.map(\.finding.value), own[0].design.figures)
        + (subject.map { " in \($0(own.map(\.design.name)))" } ?? "")
    }
  }
}
