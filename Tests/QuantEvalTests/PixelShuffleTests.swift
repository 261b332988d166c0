import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("DepthToSpace and SpaceToDepth")
struct PixelShuffleTests {
  private func array(_ name: String) throws -> Tensor {
    try NumpyArray.read("\(ReferenceFiles.fixtures)shuffle/onnxruntime.npz:\(name)").tensor
  }

  @Test("each equals onnxruntime, also after it was written and read again", arguments: ["dcr", "crd", "inverse"])
  func exact(name: String) throws {
    let network = try ReferenceFiles.model("shuffle/\(name)")
    let read = try OnnxReader.network(bytes: OnnxWriter.bytes(network), source: name)
    let (rows, expected) = (try array("x"), try array(name))
    #expect(Forward(network).outputs(rows) == expected && Forward(read).outputs(rows) == expected)
  }

  @Test("an upscaler equals onnxruntime in float, and keeps its shuffles in an integer export")
  func upscaler() throws {
    let network = try ReferenceFiles.model("shuffle/upscaler")
    let (rows, expected) = (try array("x"), try array("upscaler"))
    #expect(SignalComparison(expected, Forward(network).outputs(rows)).signalToNoise_dB > 100)
    let inputs = Set(network.quantizableNodes.map { network.nodes[$0].inputs[0] })
    let plan = QuantizationPlan(
      network, calibration: try Calibration(network, rows: rows, tensors: inputs), weightBits: 8,
      granularity: .perChannel, inputBits: 8, method: .minMax)
    let deployed = try DeployedNetwork(network, plan: plan, method: .minMax, rows: rows)
    #expect(SignalComparison(expected, deployed.outputs(rows)).signalToNoise_dB > 30)
    let read = try OnnxReader.network(bytes: OnnxWriter.bytes(deployed), source: "deployed")
    #expect(SignalComparison(deployed.outputs(rows), Forward(read).outputs(rows)).signalToNoise_dB > 60)
  }

  @Test(
    "a block that does not fit the shape is refused", arguments: ["DepthToSpace", "SpaceToDepth"],
    [0, -2, 3, Int64.max])
  func misfit(type: String, block: Int64) {
    let step = OnnxText.Step(type, ["x"], "y", [("blocksize", .integer(block))])
    #expect(throws: InputError.self) { try OnnxText(opset: 13, input: [0, 4, 2, 2], steps: [step]).output() }
  }
}
