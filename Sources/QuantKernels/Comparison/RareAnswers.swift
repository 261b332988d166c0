internal import SimEngine

/// What becomes of the answers outside a dominant class, such as the detections of a detector.
///
/// Accuracy and agreement hide their loss, because they mostly count the background.
package struct RareAnswers: Sendable, Equatable {
  /// A class dominates if the original gives it more than this share of its answers.
  package static let dominance = 0.8
  /// A loss that is less likely than this does not count as chance.
  private static let significance = 0.01

  /// Rare answers of the original that stay the same.
  package var kept = 0
  /// Those that change, also to another rare class.
  package var lost = 0
  /// Answers that leave the dominant class.
  package var new = 0

  /// The rare answers of the original.
  package var total: Int { kept + lost }
  package var lostShare: Double { Double(lost) / Double(max(1, total)) }

  /// Whether significantly more than a share is lost, by a one-sided binomial test.
  package func losesMore(than share: Double) -> Bool {
    guard lostShare > share else { return false }
    guard share > 0 else { return true }
    // The first probabilities of a long sum underflow, so each is derived from the logarithm of the one before.
    var logarithm = Double(total) * DeterministicMath.log(1 - share)
    var fewer = 0.0
    for count in 0..<lost {
      fewer += DeterministicMath.exp(logarithm)
      let ways = Double(total - count) / Double(count + 1)
      logarithm += DeterministicMath.log(ways * share / (1 - share))
    }
    return 1 - fewer < Self.significance
  }
}

extension RareAnswers {
  /// The sum of some counts; `nil` without any.
  init?(sumOf counts: [RareAnswers]) {
    guard !counts.isEmpty else { return nil }
    self = counts.reduce(RareAnswers()) {
      RareAnswers(kept: $0.kept + $1.kept, lost: $0.lost + $1.lost, new: $0.new + $1.new)
    }
  }

  /// The rare answers of each independent label that has a dominant answer, so that a frequent label does not hide them.
  init?(_ answers: [Int], original: [Int?], labels: (count: Int, stride: Int)) {
    var parts = [(answers: [Int], original: [Int?])](repeating: ([], []), count: labels.count)
    for index in answers.indices {
      parts[index / labels.stride % labels.count].answers.append(answers[index])
      parts[index / labels.stride % labels.count].original.append(original[index])
    }
    self.init(sumOf: parts.compactMap { RareAnswers($0.answers, original: $0.original) })
  }

  /// `nil` unless one class dominates.
  ///
  /// - Parameters:
  ///   - answers: Negative where a score is NaN.
  ///   - original: `nil` for padding.
  init?(_ answers: [Int], original: [Int?]) {
    let given = original.compactMap { $0 }
    var counts = [Int](repeating: 0, count: (given.max() ?? 0) + 1)
    for answer in given { counts[answer] += 1 }
    guard let dominant = counts.firstIndex(where: { Double($0) / Double(given.count) > Self.dominance }) else {
      return nil
    }
    self.init()
    for case (let answer, let expected?) in zip(answers, original) {
      if expected == dominant {
        if answer != dominant, answer >= 0 { new += 1 }
      } else if answer == expected {
        kept += 1
      } else {
        lost += 1
      }
    }
  }
}
