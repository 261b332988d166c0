import TestTiers
import Testing

@testable import QuantEval
@testable import QuantKernels

@Suite("Methods that recover accuracy")
struct RecoveryTests {
  private let network: Network
  private let train: DataRows
  private let heldBack: DataRows
  private let unseen: DataRows

  init() throws {
    network = try ReferenceFiles.model("cnn")
    train = try ReferenceFiles.digits("train", for: network)
    heldBack = try ReferenceFiles.digits("calib", for: network)
    unseen = try ReferenceFiles.digits("test", for: network)
  }

  private func score(_ name: String, calibration: Tensor) throws -> ModelScore {
    let configuration = EvaluationConfiguration(
      weightBits: 4, inputBits: 4, granularity: .perChannel, method: try #require(ActivationMethod(name: name)),
      methodName: name)
    return try EvaluationStudy(network, rows: unseen, calibrationRows: calibration).outcome(configuration).score
  }

  @Test("at 4 bits, default QAT and guarded EasyQuant beat min-max on unseen rows", .long)
  func slowTierBeatsMinMax() throws {
    let minMax = try score("minmax", calibration: heldBack.inputs)
    let guarded = try score("easyquant:guarded", calibration: heldBack.inputs)
    #expect(guarded.correct > minMax.correct && guarded.logits.signalToNoise_dB > minMax.logits.signalToNoise_dB + 1)
    var settings = QuantizationAwareTraining.Settings()
    settings.weightBits = 4
    settings.inputBits = 4
    // The mean of three seeds, because one run varies by a few rows.
    let runs = try (1...3 as ClosedRange<UInt64>).map { seed in
      settings.seed = seed
      var training = try QuantizationAwareTraining(network, settings: settings)
      let result = try training.run(train: train, calibration: heldBack.inputs, test: heldBack)
      return HeldBackRows(unseen, original: network).score(result.network, plan: result.plan)
    }
    #expect(runs.map(\.correct).reduce(0, +) > 3 * minMax.correct)
    #expect(runs.map(\.sqnr_dB).reduce(0, +) / 3 > minMax.logits.signalToNoise_dB + 1)
  }

  @Test("guarded EasyQuant keeps min-max if the searched scale clips the held-back rows")
  func guardRejects() throws {
    let layer = try Network.multilayer("layer", widths: [64, 10], seed: 1)
    let searched = Tensor(shape: [8, 64], values: heldBack.inputs.rows(0..<8).values)
    var all = searched
    for index in all.values.indices where index / 64 % 2 == 1 { all.values[index] *= 20 }
    let calibration = try Calibration(layer, rows: all)
    let scales = [searched, all].map { rows in
      EasyQuant(alpha: 1, beta: 20, steps: 2).guardedPlan(
        layer, rows: rows, calibration: calibration, bits: 32, inputBits: 6, granularity: .perChannel)[0]?.input?.scale
    }
    #expect(scales == [Float(1.0 / 31), Float(20.0 / 31)])
  }

  @Test("training at a ruinous rate returns the model that it started from", arguments: [0, 1])
  func ruinousRate(floatEpochs: Int) throws {
    var settings = QuantizationAwareTraining.Settings()
    settings.rate = 1
    settings.epochs = 1
    settings.floatEpochs = floatEpochs
    var training = try QuantizationAwareTraining(network, settings: settings)
    let result = try training.run(train: heldBack, calibration: heldBack.inputs, test: unseen)
    let layer = network.quantizableNodes[0]
    #expect(result.network.weight(of: layer) == network.weight(of: layer))
    #expect(result.epochs.filter(\.isKept).map(\.number) == [0])
  }

  @Test("the scored rows have no say in the epoch that is kept")
  func scoredRowsDecideNothing() throws {
    let network = try ReferenceFiles.model("mlp")
    let rows = try ReferenceFiles.digits("calib", for: network)
    var settings = QuantizationAwareTraining.Settings()
    (settings.weightBits, settings.inputBits, settings.epochs) = (2, 3, 4)
    func train(scoring test: DataRows) throws -> [QuantizationAwareTraining.Epoch] {
      var training = try QuantizationAwareTraining(network, settings: settings)
      return try training.run(train: rows, calibration: rows.inputs, test: test).epochs
    }
    var test = try ReferenceFiles.digits("test", for: network)
    let honest = try train(scoring: test)
    // With its own answers as labels, the untrained model is perfect on the scored rows.
    let plan = QuantizationPlan(
      network, calibration: try Calibration(network, rows: rows.inputs), weightBits: 2, granularity: .perChannel,
      inputBits: 3, method: .minMax)
    test.labels = SimulatedNetwork(network, plan: plan).outputs(test.inputs).rowMaxima
    let flattering = try train(scoring: test)
    let kept = try #require(flattering.first { $0.isKept })
    #expect(flattering.map(\.isKept) == honest.map(\.isKept) && kept.correct < flattering[1].correct)
  }

  @Test("validation rows are not trained on, and have every class of labels that repeat in a cycle")
  func validationRows() {
    let rows = DataRows(
      inputs: Tensor(shape: [500, 1], values: (0..<500).map { Float($0) }), labels: (0..<500).map { $0 % 5 })
    let (training, validation) = rows.splittingOffValidation(seed: 1)
    #expect(
      validation.count == 100 && (training.inputs.values + validation.inputs.values).sorted() == rows.inputs.values)
    #expect(Set(training.labels).count == 5 && Set(validation.labels).count == 5)
    #expect(rows.rows([0, 1]).splittingOffValidation(seed: 1).training.count == 2)
  }

  @Test("labels that a model already predicts do not move it, and labels that it misses are learned")
  func distillation() {
    let outputs = Forward(network).outputs(heldBack.inputs)
    let objective = TrainingObjective(
      DataRows(inputs: heldBack.inputs, labels: outputs.rowMaxima), teacher: network, temperature: 3)
    #expect(objective.value(outputs.rows([7, 3]), rows: [7, 3]).gradient.absoluteMaximum < 1e-6)
    var other = outputs.rows([0, 1])
    let before = objective.value(other, rows: [7, 3])
    let index = outputs.rowMaxima[7]
    other.values[index] += 0.01
    let slope = (objective.value(other, rows: [7, 3]).loss - before.loss) / 0.01
    #expect(abs(slope - Double(before.gradient.values[index])) < 2e-3)
    let labels = outputs.rowMaxima.map { 9 - $0 }
    let relabelled = TrainingObjective(DataRows(inputs: heldBack.inputs, labels: labels), teacher: network)
    let expected = Loss.crossEntropy(labels: labels).value(outputs).gradient
    #expect(relabelled.value(outputs, rows: Array(labels.indices)).gradient == expected)
  }

  @Test("fine-tuning recovers a pruned model, or else leaves it unchanged")
  func fineTuning() throws {
    let pruned = MagnitudePruning.pruned(network, rate: 0.5, scope: .layer)
    var tuning = try FineTuning(original: network, rows: train, epochs: 1, seed: 1)
    let judge = HeldBackRows(unseen, original: network)
    #expect(judge.score(tuning.tuned(pruned).network).correct > judge.score(pruned).correct)
    tuning.rate = 10
    #expect(tuning.tuned(pruned).epoch == 0)
  }

  @Test("a layer with tiny weights lowers the learning rate, and is named when global pruning empties it")
  func tinyWeights() throws {
    var scaled = try ReferenceFiles.model("mlp")
    let rows = try ReferenceFiles.digits("calib", for: scaled)
    func rate() -> Float {
      LearningRate.choose(
        for: scaled, original: scaled, inputs: rows.inputs, objective: TrainingObjective(.classes(rows.labels)))
    }
    let before = rate()
    let last = try #require(scaled.quantizableNodes.last)
    for name in scaled.nodes[last].parameters {
      scaled.parameters[name] = scaled.parameters[name].map { ElementwiseKernel.map($0) { $0 / 1000 } }
    }
    #expect(rate() < before / 30)
    let emptied = [MagnitudePruning.Scope.global, .layer].map {
      MagnitudePruning.nearlyEmptyLayers(MagnitudePruning.pruned(scaled, rate: 0.5, scope: $0)).map(\.layer)
    }
    #expect(emptied == [[last], []])
  }

  @Test("gradients through a transformer block match finite differences, also with a fixed batch", arguments: [nil, 3])
  func transformerGradients(batch: Int?) throws {
    var text = try FormatFixtures.model("text")
    text.fixedBatch = batch
    try GradientTape.check(text)
    let inputs = try FormatFixtures.rows("text").inputs
    let targets = Forward(text).outputs(inputs).rows(Array((0..<8).reversed()))
    let gradients = text.gradients(rows: Array(0..<8), of: inputs, objective: TrainingObjective(.values(targets)))
      .parameters
    #expect(gradients.keys.sorted() == ["v", "w"])
    for name in ["v", "w"] {
      for index in stride(from: 0, to: 576, by: 37) {
        func loss(_ step: Float) -> Double {
          var moved = text
          moved.parameters[name]?.values[index] += step
          return Loss.squaredError(targets: targets).value(Forward(moved).outputs(inputs)).loss
        }
        #expect(abs((loss(0.01) - loss(-0.01)) / 0.02 - Double(gradients[name]?[index] ?? .nan)) < 1e-5)
      }
    }
  }

  @Test("the search scores a candidate alike in integers and in floats", arguments: IntegerPath.available)
  func integerScorer(path: IntegerPath) {
    var run = PartialRun(Forward(network), rows: heldBack.inputs.rows(0..<3))
    for node in network.quantizableNodes where network.nodes[node].operation.convolution?.group ?? 1 == 1 {
      run.advance(to: node)
      let input = run.layerInput
      let sample = LayerSample(
        network, node: node, input: input, floatInput: input, rows: 3, weightBits: 4, inputBits: 8)
      let scorers: [any CandidateScorer] = [FloatScorer(sample), IntegerScorer(sample, path: path)]
      let sums = scorers.map { scorer in
        var scorer = scorer
        scorer.setWeightScales(QuantizedWeight.thresholds(sample.weight, .perChannel).map { 9 / $0 })
        scorer.setInputScale(150 / Double(input.absoluteMaximum))
        return scorer.sums().products + scorer.sums().squares
      }
      #expect(sums[0].elementsEqual(sums[1]) { abs($0 - $1) <= 1e-5 * max(1, abs($0)) })
    }
  }
}
