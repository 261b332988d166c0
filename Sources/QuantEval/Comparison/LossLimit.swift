/// The loss that a model may have in each of its outputs, and in their rare answers.
package struct LossLimit: Sendable {
  package static let standard = LossLimit(maximum: 0.01)
  /// 1 - 0.99 is slightly above 0.01.
  private static let roundingError = 1e-12

  package let maximum: Double

  package init(maximum: Double) { self.maximum = maximum }

  /// A lost part of an output exceeds every limit.
  package func allows(_ score: ModelScore) -> Bool {
    score.outputs.allSatisfy { $0.parts.lost.isEmpty && allows(loss: $0.loss) && !losesRareAnswers($0) }
  }

  package func allows(loss: Double) -> Bool { loss <= maximum + Self.roundingError }

  package func losesRareAnswers(_ output: ModelScore) -> Bool { output.rare?.losesMore(than: maximum) == true }

  /// The largest loss of an output, or of its rare answers where chance does not explain it.
  func largestLoss(_ score: ModelScore) -> Double {
    score.outputs.map { losesRareAnswers($0) ? max($0.loss, $0.rare?.lostShare ?? 0) : $0.loss }.max() ?? 0
  }

  /// The output that the verdict is about.
  package func worstOutput(_ score: ModelScore) -> ModelScore {
    func harm(_ output: ModelScore) -> (Int, Double, Double) {
      (allows(output) ? 0 : 1, largestLoss(output), -output.logits.signalToNoise_dB)
    }
    return score.outputs.max { harm($0) < harm($1) } ?? score
  }

  /// Lower for a more accurate model; with labels, the loss counts before lost parts.
  package func rank(_ score: ModelScore) -> (labelled: Double, lostParts: Int, loss: Double, noise: Double) {
    let loss = largestLoss(score)
    let noise = score.outputs.map { -$0.logits.signalToNoise_dB }.max() ?? 0
    return (score.total > 0 ? loss : 0, score.lostParts, loss, noise)
  }
}
