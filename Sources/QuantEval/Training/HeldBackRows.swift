/// Rows that training never sees, on which it checks each epoch.
struct HeldBackRows {
  private let rows: DataRows
  private let reference: ReferenceOutputs
  /// The limit for rare answers; `nil` if the model is meant to move away from the original.
  var limit: LossLimit? = .standard

  /// - Parameter original: The model before it was quantized, pruned or trained.
  init(_ rows: DataRows, original: Network, kind: OutputKind? = nil) {
    self.rows = rows
    reference = ReferenceOutputs(original, rows: rows, kind: kind)
  }

  func score(_ network: Network, plan: QuantizationPlan = [:]) -> HeldBackScore {
    guard rows.count > 0 else { return HeldBackScore(largestLoss: 0, correct: 0, loss: 0, sqnr_dB: .infinity) }
    let outputs = SimulatedNetwork(network, plan: plan).outputs(reference.layouts, of: rows.inputs)
    let score = reference.score(outputs)
    let signal = score.logits
    guard signal.isFinite else {
      return HeldBackScore(largestLoss: .infinity, correct: 0, loss: .infinity, sqnr_dB: -.infinity)
    }
    let logits = reference.binary?.logits(outputs[0]) ?? outputs[0]
    return HeldBackScore(
      largestLoss: score.canHideLoss ? limit?.largestLoss(score) ?? 0 : 0, correct: score.correct,
      loss: rows.labels.isEmpty ? signal.meanSquaredError : Loss.crossEntropy(labels: rows.labels).value(logits).loss,
      sqnr_dB: signal.signalToNoise_dB)
  }
}

/// How a model does on held-back rows.
struct HeldBackScore {
  /// The loss of the worst output or of the rare answers; 0 for a model with one output and no dominant class.
  let largestLoss: Double
  let correct: Int
  /// The cross-entropy or, without labels, the squared error against the original.
  let loss: Double
  let sqnr_dB: Double

  func isBetter(than other: HeldBackScore) -> Bool {
    (-largestLoss, correct, -loss) > (-other.largestLoss, other.correct, -other.loss)
  }
}
