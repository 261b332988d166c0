import QuantEval
import Reporting

/// The loss that `--max-drop` allows, in the metric that suits the model's output.
struct LossLimit {
  static let standard = 0.01

  let maximum: Double
  let original: ModelScore

  /// Completes "within ...".
  var words: String {
    if original.total > 0 {
      return "\(DisplayNumber.significant(100 * maximum)) point\(maximum == 0.01 ? "" : "s") of accuracy"
    }
    if original.embedding != nil { return "a cosine loss of \(DisplayNumber.significant(maximum))" }
    return DisplayNumber.percent(maximum) + (original.agreement.isNaN ? " of noise power" : " of changed answers")
  }

  /// Infinite if the output overflows.
  func loss(_ score: ModelScore) -> Double {
    guard score.logits.isFinite else { return .infinity }
    if original.total > 0 { return Double(original.correct - score.correct) / Double(original.total) }
    if let embedding = score.embedding { return 1 - embedding.pooledCosine }
    return score.agreement.isNaN ? score.logits.noiseShare : 1 - score.agreement
  }

  /// A lost part of the output exceeds every limit.
  func allows(_ score: ModelScore) -> Bool {
    // 1 - 0.99 is slightly above 0.01.
    let roundingError = 1e-12
    return score.parts.lost.isEmpty && loss(score) <= maximum + roundingError
  }

  /// Lower for a more accurate model.
  func rank(_ score: ModelScore) -> (Int, Int, Double, Double) {
    (-score.correct, score.parts.lost.count, loss(score), -score.logits.signalToNoise_dB)
  }
}
