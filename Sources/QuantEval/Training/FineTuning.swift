package import TextFormats

/// Trains a pruned model without reviving its zeros, and keeps the epoch that does best on validation rows.
///
/// These are a part of the given rows, and are not trained on.
package struct FineTuning {
  /// Adam's learning rate; `nil` chooses it for each model.
  package var rate: Float?
  private var training = NetworkTraining()
  private let original: Network
  private let inputs: Tensor
  private let objective: TrainingObjective
  private var heldBack: HeldBackRows

  /// Rows without labels are trained towards the outputs of the original.
  /// - Throws: `InputError` for an operator without a derivative.
  package init(
    original: Network, rows: DataRows, epochs: Int, seed: UInt64, kind: OutputKind? = nil,
    limit: LossLimit = .standard
  ) throws(InputError) {
    try GradientTape.check(original)
    self.original = original
    let (train, validation) = rows.splittingOffValidation(seed: seed)
    heldBack = HeldBackRows(validation, original: original, kind: kind)
    heldBack.limit = limit
    inputs = train.inputs
    objective = TrainingObjective(train, teacher: original)
    training.epochs = epochs
    training.seed = seed
    training.keepsZeros = true
  }

  /// Returns the best model, its epoch and the rate that was used.
  ///
  /// Epoch 0 is the model as it was given.
  package func tuned(_ pruned: Network) -> (network: Network, epoch: Int, rate: Float) {
    var training = training
    training.rate = rate ?? LearningRate.choose(for: pruned, original: original, inputs: inputs, objective: objective)
    var best = (network: pruned, epoch: 0, score: heldBack.score(pruned))
    _ = training.train(pruned, inputs: inputs, objective: objective) { epoch, _, network in
      let score = heldBack.score(network)
      if score.isBetter(than: best.score) { best = (network, epoch, score) }
    }
    return (best.network, best.epoch, training.rate)
  }
}
