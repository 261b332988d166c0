internal import SimEngine

/// What training makes small, with its derivative.
package enum Loss: Sendable {
  /// Mean over the rows of -log softmax(logits)[label].
  case crossEntropy(labels: [Int])
  /// Mean over all elements of (output - target)^2.
  case squaredError(targets: Tensor)
  /// Mean over the rows of the sum of softmax(outputs)[k] * costs[k]: what a choice costs that is drawn by the outputs.
  ///
  /// A choice of infinite cost does not exist and takes no part. One that has become unlikely would hardly be learned any
  /// more, whatever it costs; `smoothing` times the cross-entropy to equal weights keeps all of them within reach.
  case expectedCost(Tensor, smoothing: Float)

  /// The loss of outputs and its derivative with respect to them.
  package func value(_ outputs: Tensor) -> (loss: Double, gradient: Tensor) {
    switch self {
    case .crossEntropy(let labels):
      let (rows, classes) = (outputs.shape[0], outputs.rowCount)
      var gradient = ElementwiseKernel.softmax(outputs, outer: rows, extent: classes, inner: 1)
      var loss = 0.0
      for row in 0..<rows {
        let logits = outputs.values[row * classes..<(row + 1) * classes]
        let largest = logits.max() ?? 0
        let sum = logits.reduce(0.0) { $0 + DeterministicMath.exp(Double($1 - largest)) }
        loss += DeterministicMath.log(sum) - Double(logits[logits.startIndex + labels[row]] - largest)
        gradient.values[row * classes + labels[row]] -= 1
      }
      gradient.values = gradient.values.map { $0 / Float(rows) }
      return (loss / Double(rows), gradient)
    case .squaredError(let targets):
      let scale = 2 / Float(outputs.count)
      let gradient = ElementwiseKernel.combine(outputs, targets) { ($0 - $1) * scale }
      let sum = zip(outputs.values, targets.values).reduce(0.0) { $0 + Double(($1.0 - $1.1) * ($1.0 - $1.1)) }
      return (sum / Double(outputs.count), gradient)
    case .expectedCost(let costs, let smoothing):
      let (rows, choices) = (outputs.shape[0], outputs.rowCount)
      var gradient = Tensor(shape: outputs.shape)
      var loss = 0.0
      for row in 0..<rows {
        let open = (row * choices..<(row + 1) * choices).filter { costs.values[$0].isFinite }
        let largest = open.map { outputs.values[$0] }.max() ?? 0
        let weights = open.map { DeterministicMath.exp(Double(outputs.values[$0] - largest)) }
        let (sum, equal) = (weights.reduce(0, +), 1 / Double(max(1, open.count)))
        let expected = zip(open, weights).reduce(0.0) { $0 + $1.1 / sum * Double(costs.values[$1.0]) }
        loss += expected
        for (index, weight) in zip(open, weights) {
          let share = weight / sum
          let slope = share * (Double(costs.values[index]) - expected) + Double(smoothing) * (share - equal)
          gradient.values[index] = Float(slope / Double(rows))
          loss -= Double(smoothing) * equal * (Double(outputs.values[index] - largest) - DeterministicMath.log(sum))
        }
      }
      return (loss / Double(max(1, rows)), gradient)
    }
  }
}
