import Testing

@testable import QuantEval
@testable import QuantKernels

@Suite("Weights in blocks")
struct WeightBlockTests {
  @Test("the weights equal those that onnxruntime quantized, also in a partial block", arguments: [2, 4])
  func onnxruntime(bits: Int) throws {
    let original = try FormatFixtures.model("text")
    let theirs = try FormatFixtures.model("text-blocks-\(bits)")
    let ours = SimulatedNetwork(original, plan: QuantizationPlan(original, weightBits: bits, blockSize: 16)).forward
      .network
    try #require(theirs.quantizableNodes.count == 2)
    #expect(
      ours.quantizableNodes.map { ours.weight(of: $0).values }
        == theirs.quantizableNodes.map { theirs.weight(of: $0).values })
  }

  @Test("a constant block keeps its value", arguments: [0, -15, 30] as [Float])
  func constant(value: Float) {
    let weight = Tensor(shape: [2, 20], repeating: value)
    #expect(WeightBlocks(weight, size: 16, bits: 4).dequantized.values == weight.values)
  }
}
