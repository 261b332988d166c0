internal import SimEngine
internal import TextFormats

/// How popular the titles of a catalog are, from how often each was watched for a while, unseen ones included.
///
/// Counts of one evening mislead: chance makes some titles look popular, and those that nobody watched are missing. So
/// the counts are taken for Poisson draws around a Zipf-Mandelbrot law over an unknown number of titles, the law that
/// makes them likeliest is found, and every title gets the rate that one with its count has on average.
package struct PopularityEstimate: Sendable {
  /// Titles that the catalog has, those that were never watched included.
  let titleCount: Int
  /// The numbers of titles that explain the counts nearly as well: 95 % confidence, by the ratio of likelihoods.
  let titleCounts: ClosedRange<Int>
  /// Exponent of the law.
  package let exponent: Double
  /// The same for the exponent.
  package let exponents: ClosedRange<Double>
  /// Shift of the ranks.
  package let shift: Double
  /// Expected views by title of the counts, as many again.
  package let expectedViews: [Double]
  /// Expected views of each title that was not seen.
  package let unseenViews: Double
  /// Titles that were not seen.
  package var unseenCount: Int { titleCount - expectedViews.count }
  /// The same for the numbers of `titleCounts`.
  package var unseenCounts: ClosedRange<Int> {
    (titleCounts.lowerBound - expectedViews.count)...(titleCounts.upperBound - expectedViews.count)
  }

  /// Estimates from the views of each title that was watched at least once.
  ///
  /// - Precondition: there is a count, and all are positive.
  /// - Complexity: some hundred sums over the catalog for each different count.
  package init(views: [Int]) {
    precondition(!views.isEmpty && views.allSatisfy { $0 > 0 }, "only titles that were watched have a count")
    let total = Double(views.reduce(0, +))
    var frequencies: [Int: Int] = [:]
    for count in views { frequencies[count, default: 0] += 1 }
    let observed = frequencies.sortedOutOfLine { $0.key < $1.key }.map { (count: $0.key, titles: Double($0.value)) }
    var best = (likelihood: -Double.infinity, titles: views.count, exponent: 0.0, shift: 0.0)
    var tried = [best]
    func consider(_ titles: Int, _ exponent: Double, _ shift: Double) {
      let rates = Self.rates(titles, exponent, shift, total)
      let likelihood = Self.likelihood(rates, observed)
      tried.append((likelihood, titles, exponent, shift))
      if likelihood > best.likelihood { best = (likelihood, titles, exponent, shift) }
    }
    for growth in [1, 1.05, 1.15, 1.3, 1.6, 2, 3, 5] {
      for exponent in stride(from: 0.4, through: 1.6, by: 0.2) {
        for shift in [0.0, 2, 8, 32] { consider(Int(Double(views.count) * growth), exponent, shift) }
      }
    }
    // Smaller steps around the best of the grid.
    for step in [0.5, 0.25, 0.125] {
      let centre = best
      for growth in [1 / (1 + 0.3 * step), 1, 1 + 0.3 * step] {
        for exponent in [-0.2, 0, 0.2] {
          for shift in [-1.0, 0, 1] {
            consider(
              max(views.count, Int(Double(centre.titles) * growth)), max(0, centre.exponent + exponent * step),
              max(0, centre.shift + shift * step * max(2, centre.shift)))
          }
        }
      }
    }
    // Twice the difference in log likelihood follows chi-squared with one degree of freedom (Wilks 1938): 3.84 at 95 %.
    let likely = tried.filter { $0.likelihood >= best.likelihood - 1.92 }
    titleCounts = likely.reduce(best.titles...best.titles) {
      min($0.lowerBound, $1.titles)...max($0.upperBound, $1.titles)
    }
    exponents = likely.reduce(best.exponent...best.exponent) {
      min($0.lowerBound, $1.exponent)...max($0.upperBound, $1.exponent)
    }
    titleCount = best.titles
    exponent = best.exponent
    shift = best.shift
    let rates = Self.rates(best.titles, best.exponent, best.shift, total)
    var expected: [Int: Double] = [:]
    for count in frequencies.keys {  // determinism: each for itself
      expected[count] = Self.expectedRate(rates, count)
    }
    expectedViews = views.map { expected[$0] ?? 0 }
    unseenViews = Self.expectedRate(rates, 0)
  }

  /// Titles with nearly the same rate.
  private struct Group {
    var rate: Double
    var logRate: Double
    var titles: Double
  }

  /// Expected views by rank; from the thirtieth rank on, neighbours within 3 % are one group.
  private static func rates(_ titles: Int, _ exponent: Double, _ shift: Double, _ total: Double) -> [Group] {
    let probabilities = ZipfMandelbrot(count: titles, exponent: exponent, shift: shift).probabilities
    var groups: [Group] = []
    var start = 0
    while start < titles {
      let end = min(titles, start + 1 + start / 30)
      let rate = probabilities[start..<end].reduce(0, +) * total / Double(end - start)
      groups.append(Group(rate: rate, logRate: DeterministicMath.log(rate), titles: Double(end - start)))
      start = end
    }
    return groups
  }

  /// Probability that a title of a rate is watched so often.
  private static func probability(_ count: Int, _ group: Group, _ logFactorial: Double) -> Double {
    DeterministicMath.exp(Double(count) * group.logRate - group.rate - logFactorial)
  }

  /// Logarithm of the probability of the counts, given that each was positive.
  private static func likelihood(_ groups: [Group], _ observed: [(count: Int, titles: Double)]) -> Double {
    var sum = 0.0
    for (count, titles) in observed {
      let logFactorial = DeterministicMath.logFactorial(Double(count))
      let expected = groups.reduce(0) { $0 + $1.titles * probability(count, $1, logFactorial) }
      sum += titles * DeterministicMath.log(max(expected, 1e-300))
    }
    return sum - groups.reduce(0) { $0 + $1.titles * (1 - DeterministicMath.exp(-$1.rate)) }
  }

  /// Mean rate of the titles that are watched so often.
  private static func expectedRate(_ groups: [Group], _ count: Int) -> Double {
    let logFactorial = DeterministicMath.logFactorial(Double(count))
    var weight = 0.0
    var sum = 0.0
    for group in groups {
      let probability = group.titles * probability(count, group, logFactorial)
      weight += probability
      sum += probability * group.rate
    }
    // Counts far beyond the law are what they are.
    return weight > 1e-12 ? sum / weight : Double(count)
  }
}
