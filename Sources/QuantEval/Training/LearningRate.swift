/// Chooses Adam's learning rate for a model that is already trained.
///
/// Adam's first steps move every weight by about the rate, which changes a large model's output far more than a small
/// one's. A trial step measures this. The rate is then set so that a step changes the output by a fraction of the error
/// that training has to repair.
enum LearningRate {
  private static let trialRate: Float = 1e-6
  private static let trialRows = 16
  /// The change of one step, as a share of the error.
  private static let stepShare = 0.25
  /// The limits of the relative error that is assumed.
  private static let errors = 0.01...0.5

  /// - Parameters:
  ///   - plan: The quantization of `network` in training.
  ///   - original: The model before it was quantized or pruned.
  static func choose(
    for network: Network, plan: QuantizationPlan = [:], original: Network, inputs: Tensor,
    objective: TrainingObjective
  ) -> Float {
    let sample = inputs.rows(sampleRows(inputs))
    let damage = SignalComparison(
      Forward(original).outputs(sample), SimulatedNetwork(network, plan: plan).outputs(sample))
    let error = min(errors.upperBound, max(errors.lowerBound, damage.noiseShare.squareRoot()))
    return largest(
      upTo: 1e-3, changing: network, plan: plan, by: stepShare * error, inputs: inputs, objective: objective)
  }

  /// The largest rate at which one step changes the output by no more than a given share of its magnitude.
  static func largest(
    upTo limit: Float, changing network: Network, plan: QuantizationPlan = [:], by change: Double, inputs: Tensor,
    objective: TrainingObjective
  ) -> Float {
    let rows = sampleRows(inputs)
    let gradients = network.gradients(rows: rows, of: inputs, objective: objective) { index, _ in
      GradientTape.LayerChange(weight: plan[index]?.weight, input: plan[index]?.input)
    }
    var moved = network
    var optimizer = Optimizer(.adam(rate: trialRate))
    optimizer.step(&moved, gradients.parameters)
    let sample = inputs.rows(rows)
    let effect = SignalComparison(Forward(network).outputs(sample), Forward(moved).outputs(sample)).noiseShare
    return effect > 0 && effect.isFinite ? min(limit, trialRate * Float(change / effect.squareRoot())) : limit
  }

  private static func sampleRows(_ inputs: Tensor) -> [Int] {
    let count = min(trialRows, inputs.shape[0])
    return (0..<count).map { $0 * inputs.shape[0] / count }
  }
}
