// Training that knows it will be quantized.

internal import SimEngine
import TextFormats

/// Quantization-aware training in eight steps.
///
/// (1) The training graph: batch normalisations folded, every convolution and dense layer with room for a quantizer of its
/// weight and of its input. (2) Perhaps some epochs in float. (3) The ranges of the inputs are collected on calibration
/// rows. (4) Scale, zero point, minimum and maximum of each quantizer are set from them. (5) Forward with weights and
/// inputs quantized and brought back. (6) The input's range follows v = beta v + (1 - beta) theta, theta being the largest
/// magnitude of the batch, or its extremes where inputs have a zero point. (7) Backward, straight through the rounding, and a step of Adam. (8) And again.
/// (Jacob et al., CVPR 2018, section 3; Krishnamoorthi 2018.)
package struct QuantizationAwareTraining: Sendable {
  /// What to train for.
  package struct Settings: Sendable {
    /// Bits of the weights.
    package var weightBits = 8
    /// Bits of the inputs.
    package var inputBits = 8
    /// How finely weights are scaled.
    package var granularity = Granularity.perChannel
    /// Whether inputs have a zero point, their range being that of their values instead of their magnitudes.
    package var isAsymmetric = false
    /// Passes over the training rows with quantization.
    package var epochs = 5
    /// Passes in float before.
    package var floatEpochs = 0
    /// Rows of a step.
    package var batch = 32
    /// The rate of Adam.
    ///
    /// Unless it is set, training lowers it as far as the model needs.
    package var rate: Float = 1e-3 { didSet { choosesRate = false } }
    fileprivate var choosesRate = true
    /// beta of the moving ranges.
    package var rangeDecay = 0.99
    /// Decides the validation rows, and the order of the others.
    package var seed: UInt64 = 1

    /// The standard settings.
    package init() {}
  }

  /// What stood after a pass.
  package struct Epoch: Sendable {
    /// Which pass; 0 is before training.
    package let number: Int
    /// `float`, `ptq` (quantized without training), `restored` or `qat`.
    package let stage: String
    /// Mean training loss of the pass; NaN before training.
    package let loss: Double
    /// Test rows that are right.
    package let correct: Int
    /// Test rows.
    package let total: Int
    /// SQNR of the test rows' outputs against those of the float model.
    package let sqnr_dB: Double
    /// Whether this is the model that training returns.
    package fileprivate(set) var isKept = false
  }

  /// The trained network.
  var network: Network
  /// Range of each quantized layer's input.
  private(set) var ranges: [Int: MovingRange] = [:]
  /// Passes with quantization so far.
  package internal(set) var passes = 0
  /// The learning rate of the last run.
  package var rate: Float { settings.rate * optimizer.share }
  /// What the selected or first output means; `nil` infers it.
  package var outputKind: OutputKind?
  private let settings: Settings
  /// The network before any training.
  private let original: Network
  var optimizer: Optimizer

  /// Prepares training.
  /// - Throws: `InputError` naming an operation that has no derivative here.
  package init(_ network: Network, settings: Settings) throws {
    self.network = network.foldingBatchNormalization()
    original = self.network
    self.settings = settings
    optimizer = Optimizer(.adam(rate: settings.rate))
    try GradientTape.check(self.network)
  }

  /// Trains, and keeps the network that does best on validation rows, which are split off the training rows.
  ///
  /// That may be the calibrated, untrained one.
  /// - Parameters:
  ///   - train: Rows with labels. Without them, the outputs of the float model are the targets.
  ///   - calibration: Rows that set the first ranges.
  ///   - test: Rows that are scored after each pass; they decide nothing.
  ///   - progress: Told of each pass.
  ///   - checkpoint: Given the state after each pass with quantization; see ``restore(_:)``.
  /// - Returns: The best network, its plan, and all passes.
  mutating func run(
    train: DataRows, calibration: Tensor, test: DataRows, progress: (Epoch) -> Void = { _ in },
    checkpoint save: (JSONValue) throws -> Void = { _ in }
  ) throws -> (network: Network, plan: QuantizationPlan, epochs: [Epoch]) {
    try self.train(train, calibration: calibration, test: test, progress: progress) { try save($0.checkpoint) }
  }

  /// As ``run(train:calibration:test:progress:checkpoint:)``, but leaves it to `save` to build the large checkpoint.
  package mutating func train(
    _ rows: DataRows, calibration: Tensor, test: DataRows, progress: (Epoch) -> Void, save: (Self) throws -> Void
  ) throws -> (network: Network, plan: QuantizationPlan, epochs: [Epoch]) {
    let classes = Forward(network).outputs(test.inputs.rows(0..<min(1, test.count))).classCount
    try rows.checkLabels(classes: classes, source: "training labels")
    try test.checkLabels(classes: classes, source: "test labels")
    guard [0, rows.count].contains(rows.labels.count), rows.count > 0 else {
      throw InputError(
        InputPlace(source: "training rows"), "there are \(rows.labels.count) labels for \(rows.count) rows")
    }
    let (train, validation) = rows.splittingOffValidation(seed: settings.seed)
    // Float epochs are meant to move the model away from the original, which then is no teacher.
    let learnsLabels = settings.floatEpochs > 0 && !train.labels.isEmpty
    let objective =
      learnsLabels
      ? TrainingObjective(labelsOf: train, for: original) : TrainingObjective(train, teacher: original, temperature: 3)
    let scored = HeldBackRows(test, original: original, kind: outputKind)
    var heldBack = HeldBackRows(validation, original: original, kind: outputKind)
    if learnsLabels { heldBack.limit = nil }
    var epochs: [Epoch] = []
    func note(_ number: Int, _ stage: String, _ loss: Double, _ score: HeldBackScore) {
      epochs.append(
        Epoch(
          number: number, stage: stage, loss: loss, correct: score.correct, total: test.labels.count,
          sqnr_dB: score.sqnr_dB))
      progress(epochs[epochs.count - 1])
    }
    note(0, "float", .nan, scored.score(original))
    var start = self
    start.network = original
    try start.calibrate(calibration)
    var best = (network: original, plan: start.plan, score: heldBack.score(original, plan: start.plan), row: 1)
    note(0, "ptq", .nan, scored.score(original, plan: start.plan))
    func check(_ number: Int, _ stage: String, _ loss: Double) {
      let score = heldBack.score(network, plan: plan)
      if score.isBetter(than: best.score) { best = (network, plan, score, epochs.count) }
      note(number, stage, loss, scored.score(network, plan: plan))
    }
    if settings.choosesRate {
      let rate = LearningRate.choose(
        for: original, plan: best.plan, original: original, inputs: train.inputs, objective: objective)
      optimizer.share = rate / settings.rate
    }
    if passes > 0 {
      check(passes, "restored", .nan)
    } else if settings.floatEpochs > 0 {
      for epoch in 0..<settings.floatEpochs {
        let loss = pass(train.inputs, objective, isQuantized: false, number: epoch)
        note(epoch + 1, "float", loss, scored.score(network))
      }
      try calibrate(calibration)
      check(settings.floatEpochs, "ptq", .nan)
    } else {
      ranges = start.ranges
    }
    while passes < settings.epochs {
      let loss = pass(train.inputs, objective, isQuantized: true, number: passes)
      passes += 1
      check(passes, "qat", loss)
      try save(self)
    }
    epochs[best.row].isKept = true
    return (best.network, best.plan, epochs)
  }

  /// Sets the ranges of all inputs by min-max.
  private mutating func calibrate(_ rows: Tensor) throws {
    let inputs = Set(network.quantizableNodes.map { network.nodes[$0].inputs[0] })
    let collected = try Calibration(network, rows: rows, tensors: inputs, binnings: [], keepsMagnitudes: false)
    for index in network.quantizableNodes {
      guard let statistics = collected[network.nodes[index].inputs[0]]?.statistics else { continue }
      let range = range(statistics.minimum, statistics.maximum)
      setRange(index, range.minimum, range.maximum)
    }
  }

  /// Sets the range of a layer's input.
  mutating func setRange(_ layer: Int, _ minimum: Double, _ maximum: Double) {
    ranges[layer] = MovingRange(constant: 1 - settings.rangeDecay, minimum: minimum, maximum: maximum)
  }

  /// What a batch says about a range: the extremes, or nothing and the largest magnitude.
  private func range(_ low: Float, _ high: Float) -> (minimum: Double, maximum: Double) {
    settings.isAsymmetric ? (Double(low), Double(high)) : (0, Double(max(-low, high)))
  }

  /// The quantizers as they stand.
  var plan: QuantizationPlan {
    var plan: QuantizationPlan = [:]
    for index in network.quantizableNodes { plan[index] = quantization(index) }
    return plan
  }

  private func quantization(_ index: Int) -> LayerQuantization {
    let weight = QuantizationPlan.weight(network, index, bits: settings.weightBits, settings.granularity)
    guard settings.inputBits <= 8 else { return LayerQuantization(weight: weight, input: nil) }
    let (low, high) = (ranges[index]?.minimum ?? 0, ranges[index]?.maximum ?? 0)
    let input: AffineQuantizer =
      settings.isAsymmetric
      ? .asymmetric(minimum: Float(low), maximum: Float(high), bits: settings.inputBits)
      : .symmetric(threshold: high, bits: settings.inputBits)
    return LayerQuantization(weight: weight, input: input)
  }

  /// One pass over the rows in a random order; the mean loss.
  private mutating func pass(_ inputs: Tensor, _ objective: TrainingObjective, isQuantized: Bool, number: Int)
    -> Double
  {
    var random = RandomStream(
      StreamKey(
        seed: settings.seed, replication: UInt64(number), entity: "training",
        purpose: isQuantized ? "order of rows" : "order of rows in float"))
    let order = random.order(ofRows: inputs.shape[0])
    var sum = 0.0
    for start in stride(from: 0, to: order.count, by: settings.batch) {
      let batch = Array(order[start..<min(order.count, start + settings.batch)])
      let gradients = network.gradients(rows: batch, of: inputs, objective: objective) { index, input in
        guard isQuantized else { return GradientTape.LayerChange() }
        let extremes = input.extremes
        let range = range(extremes.minimum, extremes.maximum)
        ranges[index]?.update(minimum: range.minimum, maximum: range.maximum)
        let quantization = quantization(index)
        return GradientTape.LayerChange(weight: quantization.weight, input: quantization.input, gates: nil)
      }
      sum += gradients.loss * Double(batch.count)
      optimizer.step(&network, gradients.parameters)
    }
    return sum / Double(max(1, order.count))
  }
}
