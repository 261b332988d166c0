package import Scenarios
import SimEngine

extension PopularitySettings {
  private struct Ranking: Equatable {
    let settings: PopularitySettings
    let ranks: Int
  }

  /// Every design of a study needs the same weights, for its warm-up and for its catalog.
  ///
  /// The second entry is for the catalog of one title that estimates use.
  private static let recentWeights = RecentValues<Ranking, [Double]>(maxCount: 2)

  /// The share of the sessions that each rank has.
  package func weights(ranks: Int) -> [Double] {
    Self.recentWeights.value(for: Ranking(settings: self, ranks: ranks)) { computeWeights(ranks: ranks) }
  }

  private func computeWeights(ranks: Int) -> [Double] {
    guard !curve.isEmpty else { return ZipfMandelbrot(count: ranks, exponent: exponent, shift: shift).probabilities }
    let points = curve.filter { $0.top < 1 }.map { (top: $0.top, share: $0.share) } + [(top: 1, share: 1)]
    let exponents = zip(points, points.dropFirst()).map {
      DeterministicMath.log($1.share / $0.share) / DeterministicMath.log($1.top / $0.top)
    }
    var (next, before) = (0, 0.0)
    return (1...ranks).map { rank in
      let top = Double(rank) / Double(ranks)
      while points[next].top < top { next += 1 }
      // Titles above the first point are equally popular.
      let share =
        points[next].share * DeterministicMath.pow(top / points[next].top, next == 0 ? 1 : exponents[next - 1])
      defer { before = share }
      return max(0, share - before)
    }
  }
}
