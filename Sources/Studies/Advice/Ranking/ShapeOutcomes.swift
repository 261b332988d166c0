import Findings
import Reporting
import Runs
import ScenarioFiles
import SimEngine

/// How the winner of a decision fares under the other shapes of popularity that give today's hit ratio.
package struct ShapeOutcomes {
  /// Its saving a year, over these shapes and the scenario's own.
  package let range: ClosedRange<Double>
  private let currency: Currency
  /// The finalists that beat it under a shape.
  private(set) var winners: [(shape: PopularityShape, candidate: Int)] = []

  /// A shape that misses the hit ratio by more is out of date; another seed or sample accounts for less.
  private static let toleratedError = 0.04

  /// `nil` unless the winner and the reference have run under both shapes.
  init?(_ decision: Decision) {
    guard let winner = decision.winner, decision.candidates.extra.runs.contains(where: { $0.stress == .flatHead })
    else { return nil }
    let (cost, criterion) = (Metrics.monthlyCost.total, decision.criterion.metric)
    var savings = [decision.saving(of: winner)?.mean].compactMap(\.self)
    for shape in PopularityShape.allCases {
      let figures = decision.runs.indices.map {
        MetricSummary(decision.candidates.extra.replications(of: decision.name($0), under: shape.stress))
      }
      guard let old = figures[decision.reference].mean(cost), let new = figures[winner].mean(cost),
        let hits = TodayCheck(figures[decision.reference]).verdict.row(.byteHitRatio),
        abs(hits.difference) <= Self.toleratedError
      else { return nil }
      savings.append(12 * (old + decision.upgradeCost(of: decision.reference) - new - decision.upgradeCost(of: winner)))
      let scores = figures.indices.map { index -> Double in
        guard let value = figures[index].mean(criterion) else { return .infinity }
        return criterion.better == .less ? value + (decision.isByCost ? decision.upgradeCost(of: index) : 0) : -value
      }
      if let best = decision.eligible.min(by: { scores[$0] < scores[$1] }),
        scores[best] < scores[winner] - (decision.isByCost ? decision.negligibleSaving : 1e-9 * abs(scores[winner]))
      {
        winners.append((shape, best))
      }
    }
    currency = decision.candidates.currency
    range = (savings.min() ?? 0)...(savings.max() ?? 0)
  }

  /// What follows an amount in place of its interval; empty if all shapes agree.
  ///
  /// - Parameter isCost: whether the amount is shown as an extra cost.
  package func text(isCost: Bool = false) -> String {
    let ends = isCost ? [-range.upperBound, -range.lowerBound] : [range.lowerBound, range.upperBound]
    let texts = ends.map { currency.text($0) }
    return texts[0] == texts[1] ? "" : " (range \(texts[0]) to \(texts[1]))"
  }
}

extension Decision {
  /// The first runs of the reference beside the stated figures.
  package var today: TodayCheck { TodayCheck(candidates.configurations[reference].replications) }

  /// What the winner may save in a year, where that replaces the interval.
  var savingRange: ClosedRange<Double>? { recordedSaving?.range ?? shapes?.range }
}

extension Recommendation {
  /// What the range of the saving covers, and whether the winner depends on the shape.
  package var popularity: String? {
    guard let shapes = decision.shapes else { return nil }
    var clauses = shapes.winners.map { "\(decision.words($0.candidate)) wins if \($0.shape.stress.words.condition)" }
    if !shapes.text().isEmpty {
      let subject = shapes.range.contains(0) ? "the range includes no saving at all; it" : "the range"
      clauses.insert("\(subject) covers three shapes with today's hit ratio", at: 0)
    }
    return clauses.isEmpty
      ? nil : (clauses + (shapes.text().isEmpty ? [] : ["recorded plays narrow it"])).joined(separator: "; ")
  }
}

extension RankedChoices {
  /// That of the unchanged scenario; `nil` if it was not run.
  package var today: TodayCheck? {
    results.own.map { TodayCheck(results.configurations[$0].replications) }
      ?? decisions.first { $0.isAgainstScenario && $0.assumptions.isEmpty }?.today
  }
}
