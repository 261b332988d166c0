/// The alternatives that may be the best, as far as the replications tell.
///
/// An alternative stays in the subset unless it is worse than the best mean by more than t S / sqrt(n), with S the
/// deviation of the paired differences and t Student's quantile for 1 - alpha / (2 (k - 1)) of k alternatives. The true
/// best is then in the subset with probability 1 - alpha at least, by Bonferroni's inequality, whatever common random
/// numbers do. One side would do for that; with two an alternative drops out only if its two-sided interval leaves out
/// zero, so that no other comparison of the two at the same level can contradict. Screening after Nelson, Swann, Goldsman and Song, "Simple procedures for selecting the best simulated system when
/// the number of alternatives is large", Operations Research 49 (2001).
package struct BestSubset: Sendable {
  /// One alternative beside the best.
  package struct Member: Hashable, Sendable {
    /// Its number in the input.
    package var alternative: Int
    /// By how much it is worse than the best mean, with the half-width t S / sqrt(n) that decides; `nil` for the best.
    package var deficit: Estimate?
    /// Whether it may be the best: its deficit is no larger than the half-width.
    package var isContender: Bool
  }

  /// All alternatives that have a value in every replication, the best mean first; equal means as in the input.
  package let ranked: [Member]

  /// Ranks alternatives.
  ///
  /// - Parameters:
  ///   - values: for each alternative its value in each replication, as many for all; what is not finite has no rank.
  ///   - wantsLess: whether smaller values are better.
  ///   - confidence: the probability that the true best is among the contenders.
  package init(_ values: [[Double]], wantsLess: Bool, confidence: Double = 0.95) {
    let known = values.enumerated().filter { !$1.isEmpty && $1.allSatisfy(\.isFinite) }.map { alternative, values in
      let mean = Estimate(replications: values).mean
      return (alternative: alternative, rank: wantsLess ? mean : -mean)
    }
    let order = known.sorted { ($0.rank, $0.alternative) < ($1.rank, $1.alternative) }.map(\.alternative)
    ranked = order.map { alternative in
      guard alternative != order[0] else { return Member(alternative: alternative, deficit: nil, isContender: true) }
      let deficit = Deficit(
        of: values[alternative], against: values[order[0]], wantsLess: wantsLess, among: known.count,
        confidence: confidence)
      return Member(alternative: alternative, deficit: deficit.estimate, isContender: !deficit.isMeasurable)
    }
  }

  /// The alternatives that may be the best, the best mean first.
  package var contenders: [Int] { ranked.filter(\.isContender).map(\.alternative) }
}

/// By how much one of several alternatives is worse than another one.
struct Deficit {
  /// The mean of the paired differences, positive where the alternative is worse, and the half-width that decides.
  let estimate: Estimate
  /// Whether the alternative is worse beyond the half-width.
  let isMeasurable: Bool

  /// Differences below this share of the values are the rounding of sums.
  private static let rounding = 1e-9

  /// - Parameter count: how many alternatives there are: the half-width is corrected for the comparisons of one of them
  ///   with all others.
  init(of values: [Double], against other: [Double], wantsLess: Bool, among count: Int, confidence: Double) {
    precondition(values.count == other.count, "paired comparisons need the same replications on both sides")
    let level = 1 - (1 - confidence) / Double(max(1, count - 1))
    let deficit = Estimate(replications: zip(values, other).map { wantsLess ? $0 - $1 : $1 - $0 }, confidence: level)
    let size = zip(values, other).reduce(0) { max($0, $1.0.magnitude, $1.1.magnitude) }
    estimate = deficit
    isMeasurable = deficit.halfWidth.map { deficit.mean > max($0, Self.rounding * size) } ?? false
  }
}
