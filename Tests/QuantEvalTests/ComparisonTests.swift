import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Comparison of models")
struct ComparisonTests {
  typealias Step = OnnxText.Step

  @Test("agreement counts unmasked tokens, and is undefined without classes")
  func agreement() {
    let expected = Tensor(shape: [1, 4, 2], values: [90, 1, 1, 2, 2, 1, 0, 0])
    let found = Tensor(shape: [1, 4, 2], values: [90, 1, 2, 1, .nan, 1, 0, 0])
    #expect(ModelScore(found, float: expected, labels: []).agreement == 1.0 / 3)
    #expect(ModelScore(expected, float: expected, labels: [], kind: .embeddings).agreement.isNaN)
    let single = Tensor(shape: [2, 1], values: [1, 2])
    #expect(ModelScore(single, float: single, labels: []).agreement.isNaN)
  }

  @Test("the kind of output follows from the graph")
  func kinds() throws {
    let kinds = try ["image", "text", "lstm"].map { try FormatFixtures.model($0).outputKind(hasLabels: false) }
    #expect(kinds == [.classes, .embeddings, .values])
  }

  @Test("rotating all embeddings keeps their neighbours, and moving one changes two")
  func embeddings() {
    let reference = Tensor(shape: [4, 2], values: [1, 0, 1, 0.1, 0, 1, 0.1, 1])
    let rotated = EmbeddingScore(Tensor(shape: [4, 2], values: [0, 1, -0.1, 1, -1, 0, -1, 0.1]), reference: reference)
    #expect(abs(rotated.pooledCosine) < 1e-6 && rotated.neighbourOverlap == 1)
    let moved = EmbeddingScore(Tensor(shape: [4, 2], values: [-1, 0, 1, 0.1, 0, 1, 0.1, 1]), reference: reference)
    #expect(abs(moved.pooledCosine - 0.5) < 1e-6 && moved.neighbourOverlap == 0.5)
  }

  @Test("the interval of the accuracy loss is paired, and wider if the errors cluster in rows")
  func interval() {
    func loss(shape: [Int]) -> AccuracyLoss {
      func scores(wrong: Range<Int>) -> Tensor {
        Tensor(shape: shape, values: (0..<100).flatMap { wrong.contains($0) ? [0, 1] : [1, 0] as [Float] })
      }
      return AccuracyLoss(
        scores(wrong: 0..<40), reference: scores(wrong: 10..<42), labels: Array(repeating: 0, count: 100))
    }
    // Ten answers are lost and two gained: 8/102 +- 1.96 sqrt((14/102 - (8/102)^2) / 102).
    let rows = loss(shape: [100, 2])
    #expect(rows.loss == 0.08 && rows.correct == 60)
    #expect(abs(rows.interval.lowerBound - 0.00816) < 1e-4 && abs(rows.interval.upperBound - 0.14870) < 1e-4)
    #expect(loss(shape: [10, 10, 2]).interval.upperBound > 0.25)
  }

  @Test("only the changed layer has an error of its own, even if all tensors are renamed", arguments: [false, true])
  func attribution(isRenamed: Bool) throws {
    let original = try ReferenceFiles.model("cnn")
    let layer = original.quantizableNodes[1]
    let weight = QuantizationPlan.weight(original, layer, bits: 5, .perTensor)
    var other = SimulatedNetwork(original, plan: [layer: LayerQuantization(weight: weight, input: nil)]).forward.network
    func renamed(_ name: String) -> String {
      isRenamed && original.producer(of: name) != nil && name != original.outputName ? "other.\(name)" : name
    }
    for index in other.nodes.indices {
      other.nodes[index].inputs = other.nodes[index].inputs.map(renamed)
      other.nodes[index].output = renamed(other.nodes[index].output)
    }
    let rows = try ReferenceFiles.digits("calib", for: original).inputs
    let errors = try ModelPair(original: original, other: other, rows: 200, source: "other").layerErrors(rows)
    #expect(errors.filter { $0.layerwise.noiseShare > 0 }.map(\.layer) == [original.nodes[layer].name])
    #expect(
      errors.allSatisfy { !$0.hasWeights || $0.match != nil } && errors[errors.count - 1].graphwise.noiseShare > 0)
  }

  @Test("inputs are matched by name, and any other difference of inputs or outputs is an error")
  func interfaces() throws {
    let base = OnnxText(
      opset: 17, input: [0, 1], otherInputs: [("a", [0, 1], 1), ("b", [0, 1], 1)],
      steps: [Step("Sub", ["a", "b"], "y")])
    func pair(_ change: (inout OnnxText) -> Void) throws -> ModelPair {
      var other = base
      change(&other)
      return try ModelPair(
        original: OnnxReader.network(bytes: base.bytes, source: "base"),
        other: OnnxReader.network(bytes: other.bytes, source: "other"), rows: 2, source: "other")
    }
    let reordered = try pair {
      $0.input = [3, 1]
      $0.otherInputs = [("b", [3, 1], 10), ("a", [3, 1], 10)]
    }
    let rows = Tensor(shape: [2, 3], values: [0, 5, 2, 0, 2049, 2048])
    #expect(reordered.otherOutputs(reordered.original.network.scoredLayouts, of: rows)[0].values == [3, 0])
    let changes: [(String, (inout OnnxText) -> Void)] = [
      ("its inputs are", { $0.otherInputs.append(("c", [0, 1], 1)) }), ("its shape is", { $0.input = [0, 2] }),
      ("its outputs are", { $0.steps[0].output = "z" }), ("its type is int64", { $0.otherInputs[1].2 = 7 }),
      ("output 'y'", { $0.steps = [Step("Concat", ["a", "b"], "y", [("axis", .integer(1))])] }),
    ]
    for (message, change) in changes {
      let error = #expect(throws: InputError.self) { try pair(change) }
      #expect(error.map { "\($0)".contains(message) } == true, "\(message)")
    }
  }
}
