/// Rows that training never sees, on which it checks each epoch.
struct HeldBackRows {
  private let rows: DataRows
  private let reference: Tensor

  /// - Parameter original: The model before it was quantized, pruned or trained.
  init(_ rows: DataRows, original: Network) {
    self.rows = rows
    reference = Forward(original).outputs(rows.inputs)
  }

  func score(_ network: Network, plan: QuantizationPlan = [:]) -> HeldBackScore {
    let outputs = SimulatedNetwork(network, plan: plan).outputs(rows.inputs)
    let signal = SignalComparison(reference, outputs)
    guard signal.isFinite else { return HeldBackScore(correct: 0, loss: .infinity, sqnr_dB: -.infinity) }
    return HeldBackScore(
      correct: zip(outputs.rowMaxima, rows.labels).count { $0 == $1 },
      loss: rows.labels.isEmpty ? signal.meanSquaredError : Loss.crossEntropy(labels: rows.labels).value(outputs).loss,
      sqnr_dB: signal.signalToNoise_dB)
  }
}

/// How a model does on held-back rows.
struct HeldBackScore {
  let correct: Int
  /// The cross-entropy or, without labels, the squared error against the original.
  let loss: Double
  let sqnr_dB: Double

  func isBetter(than other: HeldBackScore) -> Bool { (correct, -loss) > (other.correct, -other.loss) }
}
