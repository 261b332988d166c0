internal import SimEngine

/// The loss that training minimizes, for any batch of its rows.
package struct TrainingObjective {
  private let targets: NetworkTraining.Targets
  /// A teacher's outputs, and their weight against the labels.
  package var teacher: (outputs: Tensor, weight: Float)?
  package var temperature: Float = 1
  /// Present if the output is a single number that stands for two classes.
  package var binary: BinaryScore?

  package init(_ targets: NetworkTraining.Targets) { self.targets = targets }

  /// The mean loss of the outputs for some rows, and its gradient.
  func value(_ outputs: Tensor, rows: [Int]) -> (loss: Double, gradient: Tensor) {
    guard let binary else { return loss(outputs, rows: rows) }
    let result = loss(binary.logits(outputs), rows: rows)
    return (result.loss, binary.gradient(result.gradient, at: outputs))
  }

  private func loss(_ outputs: Tensor, rows: [Int]) -> (loss: Double, gradient: Tensor) {
    switch targets {
    case .values(let values): return Loss.squaredError(targets: values.rows(rows)).value(outputs)
    case .costs(let costs, let smoothing):
      return Loss.expectedCost(costs.rows(rows), smoothing: smoothing).value(outputs)
    case .classes(let labels):
      let hard = Loss.crossEntropy(labels: rows.map { labels[$0] }).value(outputs)
      guard let teacher else { return hard }
      let soft = divergence(outputs, from: teacher.outputs.rows(rows))
      let weight = teacher.weight
      return (
        Double(weight) * soft.loss + Double(1 - weight) * hard.loss,
        ElementwiseKernel.combine(soft.gradient, hard.gradient) { weight * $0 + (1 - weight) * $1 }
      )
    }
  }

  /// The mean KL divergence of softened scores, times the squared temperature, and its gradient.
  private func divergence(_ outputs: Tensor, from teacher: Tensor) -> (loss: Double, gradient: Tensor) {
    let rows = outputs.shape[0]
    func softened(_ scores: Tensor) -> Tensor {
      let scaled = ElementwiseKernel.map(scores) { $0 / temperature }
      return ElementwiseKernel.softmax(scaled, outer: rows, extent: scores.rowCount, inner: 1)
    }
    let expected = softened(teacher)
    let found = softened(outputs)
    var sum = 0.0
    for (target, share) in zip(expected.values, found.values) where target > 0 {
      sum += Double(target) * DeterministicMath.log(Double(target) / Double(max(share, .leastNonzeroMagnitude)))
    }
    let factor = temperature / Float(rows)
    return (sum * Double(temperature * factor), ElementwiseKernel.combine(found, expected) { ($0 - $1) * factor })
  }
}
