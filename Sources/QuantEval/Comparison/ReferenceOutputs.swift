package import TextFormats

/// The outputs of an original model, against which other models are scored.
package struct ReferenceOutputs {
  /// The scored output of every row.
  package let outputs: Tensor
  /// What the outputs mean.
  package let kind: OutputKind
  /// One class for each row or token; empty without labels.
  package var labels: [Int] = []

  /// - Parameter source: The model's file.
  /// - Throws: `InputError` if the output is empty or not finite.
  package init(_ network: Network, rows: Tensor, kind: OutputKind, source: String) throws(InputError) {
    self.kind = kind
    outputs = Forward(network).outputs(rows)
    let place = InputPlace(source: source, path: "output '\(network.outputName)'")
    guard outputs.count > 0 else { throw InputError(place, "it is empty for these data") }
    if let index = outputs.values.firstIndex(where: { !$0.isFinite }) {
      throw InputError(place, "it is \(outputs.values[index]) for row \(index / outputs.rowCount)")
    }
  }

  /// Whether a row has several vectors.
  package var hasTokens: Bool { outputs.vectors.shape[0] != outputs.shape[0] }

  /// Scores another model's outputs, and counts those that are infinite or NaN.
  package func score(_ found: Tensor) -> (score: ModelScore, accuracy: AccuracyLoss?, nonFinite: Int) {
    (
      ModelScore(found, float: outputs, labels: [], kind: kind),
      labels.isEmpty ? nil : AccuracyLoss(found, reference: outputs, labels: labels),
      found.values.count { !$0.isFinite }
    )
  }
}
