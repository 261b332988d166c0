import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Further outputs, rare answers and single numbers")
struct HiddenLossTests {
  typealias Step = OnnxText.Step

  private let rows = DataRows(inputs: Tensor(shape: [4, 2], values: [1, 2, 4, 3, 5, 5.25, 7.25, 7]))

  private func network(
    _ steps: [Step], outputs: [String] = [], weight: [Float] = [1, -1], batch: Int64 = 0, selected: String? = nil
  ) throws -> Network {
    let text = OnnxText(
      opset: 17, input: [batch, 2], outputs: outputs, steps: steps,
      floats: [("w", [2, Int64(weight.count / 2)], weight)],
      integers: [("column", [-1, 1])])
    var settings = ModelSettings()
    settings.output = selected
    return try OnnxReader.network(bytes: text.bytes, source: "test", settings: settings)
  }

  private func score(_ other: Network, against reference: ReferenceOutputs) -> ModelScore {
    reference.score(SimulatedNetwork(other, plan: [:]), rows: rows.inputs)
  }

  @Test("a lost second output is the worst, unless the first is selected", arguments: [0, 1, 3] as [Int64])
  func secondOutput(batch: Int64) throws {
    func model(_ scale: Float, selected: String? = nil) throws -> Network {
      try network(
        [Step("Softmax", ["x"], "scores"), Step("MatMul", ["x", "w"], "boxes")], outputs: ["scores", "boxes"],
        weight: [scale, 0, 0, scale], batch: batch, selected: selected)
    }
    let labelled = DataRows(inputs: rows.inputs, labels: [1, 0, 1, 1])
    let both = try score(model(0.5), against: ReferenceOutputs(model(1), rows: labelled))
    #expect(both.outputs.map(\.loss) == [0, 0.25] && both.outputs.map(\.correct) == [3, 0])
    #expect(!LossLimit.standard.allows(both) && LossLimit.standard.worstOutput(both).name == "boxes")
    let first = try score(model(0.5), against: ReferenceOutputs(model(1, selected: "scores"), rows: labelled))
    #expect(LossLimit.standard.allows(first))
  }

  @Test(
    "labels behind a sigmoid are answers of their own, and a frequent one does not hide a rare one",
    arguments: [-1, 1] as [Float])
  func independentLabels(second: Float) throws {
    let inputs = Tensor(
      shape: [10, 2], values: (0..<10).flatMap { [$0 == 0 ? 1 : -1, $0 < 5 ? second : -1] as [Float] })
    let steps = [Step("MatMul", ["x", "w"], "z"), Step("Sigmoid", ["z"], "y")]
    let reference = try ReferenceOutputs(network(steps, weight: [1, 0, 0, 1]), rows: DataRows(inputs: inputs))
    let other = try SimulatedNetwork(network(steps, weight: [0, 0, 0, 1]), plan: [:])
    let score = reference.score(other, rows: inputs)
    #expect(score.agreement == 0.95 && score.rare == RareAnswers(kept: 0, lost: 1, new: 0))
  }

  @Test("the classes of a picture lie on the axis of its Softmax or of its channels", arguments: [0, 1, 2])
  func pixels(ending: Int) throws {
    let steps = [
      Step("Conv", ["x", "w"], "z"), Step("Softmax", ["z"], "p", [("axis", .integer(1))]),
      Step("Transpose", ["p"], "y", [("perm", .integers([0, 2, 3, 1]))]),
    ]
    func model(_ gain: Float) throws -> Network {
      let text = OnnxText(
        opset: 17, input: [0, 2, 3, 4], steps: Array(steps[...ending]), floats: [("w", [2, 2, 1, 1], [1, 0, 0, gain])])
      return try OnnxReader.network(bytes: text.bytes, source: "test")
    }
    // Class 1 has two of the twelve pixels, and keeps one at half its gain.
    let values: [Float] = Array(repeating: 1, count: 12) + [3, 1.5] + Array(repeating: 0, count: 10)
    let inputs = Tensor(shape: [1, 2, 3, 4], values: values)
    let reference = try ReferenceOutputs(model(1), rows: DataRows(inputs: inputs), kind: ending == 1 ? nil : .classes)
    let score = try reference.score(SimulatedNetwork(model(0.5), plan: [:]), rows: inputs)
    #expect(score.agreement == 11.0 / 12 && score.rare == RareAnswers(kept: 1, lost: 1, new: 0))
  }

  @Test("outputs are scored wherever their rows lie, and one without finite values is named")
  func layouts() throws {
    let steps = [
      Step("MatMul", ["x", "w"], "y"), Step("Transpose", ["x"], "turned"), Step("Reshape", ["x", "column"], "joined"),
      Step("Log", ["y"], "undefined"),
    ]
    let reference = try ReferenceOutputs(network(steps, outputs: steps.map(\.output)), rows: rows)
    #expect(reference.outputs.dropFirst().map(\.values.values) == [rows.inputs.values, rows.inputs.values])
    #expect(reference.unscored == ["undefined"])
  }

  @Test(
    "a logit splits at 0 and a probability at 0.5, but only if classes are asked for",
    arguments: ["Identity", "Sigmoid"])
  func singleNumber(last: String) throws {
    let steps = [Step("MatMul", ["x", "w"], "z"), Step(last, ["z"], "y")]
    let (original, other) = try (network(steps), network(steps, weight: [1, -1.1]))
    #expect(score(other, against: ReferenceOutputs(original, rows: rows)).agreement.isNaN)
    var reference = ReferenceOutputs(original, rows: rows, kind: .classes)
    #expect(score(other, against: reference).agreement == 0.75)
    try reference.setLabels([0, 1, 0, 1], source: "labels")
    #expect(reference.ownScore.correct == 4 && score(other, against: reference).correct == 3)
    #expect(throws: InputError.self) { try reference.setLabels([0, 1, 0, 2], source: "labels") }

    // The derivative of the binary cross-entropy by the weights is the mean of (sigmoid(z) - label) x.
    let objective = TrainingObjective(labelsOf: DataRows(inputs: rows.inputs, labels: [0, 1, 0, 1]), for: original)
    let gradients = original.gradients(rows: [0], of: rows.inputs, objective: objective)
    let slopes = try #require(original.nodes[0].weight.flatMap { gradients.parameters[$0] })
    #expect(abs(slopes[0] - 0.26894) < 1e-4 && abs(slopes[1] - 0.53788) < 1e-4)
  }

  @Test("logits that happen to lie between 0 and 1 still split at 0")
  func smallLogits() throws {
    let model = try network([Step("MatMul", ["x", "w"], "y")], weight: [0.01, 0.01])
    #expect(ReferenceOutputs(model, rows: DataRows(inputs: rows.inputs, labels: [1, 1, 1, 1])).ownScore.correct == 4)
  }

  @Test("rare answers are counted only where one class has over 80 %, without padding")
  func counts() {
    func rare(background: Int) -> RareAnswers? {
      let rest = [Int](repeating: 2, count: background - 1)
      let original: [Int?] = [0, 0, 1, 1, nil, 2]
      return RareAnswers([0, 1, 2, -1, 0, 1] + rest, original: original + rest)
    }
    #expect(rare(background: 16) == nil)
    #expect(rare(background: 17) == RareAnswers(kept: 1, lost: 3, new: 1))
  }

  @Test(
    "chance allows up to the 99th percentile of the binomial distribution",
    arguments: [(5, 0.01, 1), (59, 0.01, 3), (612, 0.01, 12), (100, 0.5, 62), (10_000, 0.5, 5_116), (50, 0, 0)]
      as [(Int, Double, Int)])
  func chance(total: Int, limit: Double, allowed: Int) {
    #expect(!RareAnswers(kept: total - allowed, lost: allowed).losesMore(than: limit))
    #expect(RareAnswers(kept: total - allowed - 1, lost: allowed + 1).losesMore(than: limit))
  }

  @Test("training prefers an epoch that keeps the rare answers to one with more correct rows")
  func epochs() throws {
    let ratios: [Float] = (0..<200).map { $0 < 5 ? 1.1 : $0 < 15 ? 0.9 : 0.1 }
    let rows = DataRows(
      inputs: Tensor(shape: [200, 2], values: ratios.flatMap { [$0, 1] }), labels: ratios.map { $0 > 1 ? 1 : 0 })
    func model(_ threshold: Float) throws -> Network {
      try network([Step("MatMul", ["x", "w"], "y")], weight: [1, -threshold])
    }
    let judge = try HeldBackRows(rows, original: model(1))
    let (blind, eager) = try (judge.score(model(2)), judge.score(model(0.5)))
    #expect(blind.correct == 195 && eager.correct == 190 && eager.isBetter(than: blind))
  }
}
