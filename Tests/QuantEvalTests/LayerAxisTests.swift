import SimEngine
import Testing

@testable import QuantEval
@testable import QuantKernels

/// Methods that change weights must know along which axis a layer has its channels.
@Suite("Transposed convolutions, and layers with channels on different axes")
struct LayerAxisTests {
  private func drawn(_ shape: [Int], _ name: String) -> Tensor {
    var random = RandomStream(StreamKey(seed: 5, replication: 0, entity: name, purpose: "values"))
    return Tensor(shape: shape, values: (0..<shape.reduce(1, *)).map { _ in Float(random.uniform(from: -1, to: 1)) })
  }

  private func difference(_ one: Tensor, _ other: Tensor) -> Float {
    one.shape == other.shape ? zip(one.values, other.values).map { abs($0 - $1) }.max() ?? 0 : .infinity
  }

  /// A chain of operations, each with the shapes of its parameters; those of one axis are positive.
  private func chain(_ input: [Int], _ steps: [(Operation, [[Int]])]) throws -> Network {
    var parameters = ParameterTable()
    let nodes = steps.enumerated().map { index, step in
      let names = step.1.indices.map { "p\(index).\($0)" }
      for (name, shape) in zip(names, step.1) {
        var tensor = drawn(shape, name)
        if shape.count == 1 { tensor.values = tensor.values.map { abs($0) + 0.1 } }
        parameters[name] = tensor
      }
      return Node(
        name: "n\(index)", operation: step.0, inputs: ["t\(index)"], output: "t\(index + 1)", parameters: names)
    }
    return try Network(
      name: "chain", inputName: "t0", inputShape: input, outputName: "t\(steps.count)", nodes: nodes,
      parameters: parameters, source: "chain")
  }

  private func plan(_ network: Network, _ rows: Tensor, _ granularity: Granularity = .perChannel) throws
    -> QuantizationPlan
  {
    QuantizationPlan(
      network, calibration: try Calibration(network, rows: rows), weightBits: 8, granularity: granularity, inputBits: 8,
      method: .minMax)
  }

  private func upsampling(group: Int, pad: Int = 1) -> (Operation, [[Int]]) {
    var window = Window(kernel: 3, stride: 2, pad: pad)
    window.kernelWidth = 2
    return (Operation(TransposedConvolution(window: window, group: group, extraRows: 1)), [[8, 4 / group, 3, 2], [8]])
  }

  @Test(
    "a transposed convolution is quantized, and integers and exported files agree with the simulation",
    arguments: [1, 2, 4], [0, 2])
  func transposed(group: Int, pad: Int) throws {
    let network = try chain([4, 3, 5], [upsampling(group: group, pad: pad)])
    let rows = drawn([6, 4, 3, 5], "x")
    let float = Forward(network).outputs(rows)
    func reread(_ bytes: [UInt8]) throws -> Tensor {
      Forward(try OnnxReader.network(bytes: bytes, source: "m")).outputs(rows)
    }
    #expect(try reread(OnnxWriter.bytes(network)) == float)
    for granularity in Granularity.allCases {
      let plan = try plan(network, rows, granularity)
      let simulated = SimulatedNetwork(network, plan: plan).outputs(rows)
      #expect((1e-4...0.05).contains(difference(simulated, float)))
      #expect(try difference(reread(OnnxWriter.bytes(network, plan: plan)), simulated) < 1e-5)
      let dynamic = DeployedNetwork(
        dynamically: network,
        plan: QuantizationPlan(network, weightBits: 8, granularity: granularity, dynamicInputBits: 8))
      #expect(try difference(reread(OnnxWriter.bytes(dynamic)), dynamic.outputs(rows)) < 1e-5)
    }
    let search = EasyQuant().search(network, rows: rows, bits: 4, granularity: .perChannel).layers[0]
    #expect(search.weightScales.count == 8 && search.cosine.after > search.cosine.before)
  }

  @Test("the gradients of a transposed convolution are those of its linear function")
  func transposedGradient() throws {
    var network = try chain([4, 3, 5], [upsampling(group: 2)])
    network.setBias(Array(repeating: 0, count: 8), of: 0)
    let x = drawn([2, 4, 3, 5], "x")
    let tape = GradientTape(network, x)
    let seed = drawn(tape.output.shape, "seed")
    func dot(_ a: [Float], _ b: [Float]) -> Float { zip(a, b).reduce(0) { $0 + $1.0 * $1.1 } }
    let (gradients, expected) = (tape.gradients(of: seed), dot(seed.values, tape.output.values))
    #expect(abs(dot(try #require(gradients.input).values, x.values) - expected) < 1e-3)
    #expect(abs(dot(try #require(gradients.parameters["p0.0"]), network.weight(of: 0).values) - expected) < 1e-3)
  }

  @Test("equalisation pairs only layers that share an axis, and keeps the function")
  func equalization() throws {
    let convolution = (Operation.convolution(Window(kernel: 1), group: 1), [[4, 4, 1, 1], [4]])
    let (dense, relu) = ((Operation.dense(isGemm: false), [[4, 4], [4]]), (Operation.relu, [[Int]]()))
    let network = try chain(
      [4, 4, 4], [dense, relu, convolution, relu, dense, relu, convolution, relu, upsampling(group: 2)])
    let result = CrossLayerEqualization.equalized(network)
    #expect(result.firstSweep.map { [$0.first, $0.second] } == [[6, 8]])
    let rows = drawn([3, 4, 4, 4], "x")
    #expect(difference(Forward(result.network).outputs(rows), Forward(network).outputs(rows)) < 1e-4)
  }

  @Test("batch normalisation is folded into a transposed convolution, and not into a dense layer along another axis")
  func folding() throws {
    let normalization = (Operation(ChannelNormalization(epsilon: 1e-5)), [[8], [8], [8], [8]])
    let network = try chain(
      [4, 3, 5], [upsampling(group: 2), normalization, (.dense(isGemm: false), [[8, 8], [8]]), normalization])
    let (folded, rows) = (network.foldingBatchNormalization(), drawn([3, 4, 3, 5], "x"))
    #expect(folded.nodes.map(\.name) == ["n0", "n2", "n3"])
    #expect(difference(Forward(folded).outputs(rows), Forward(network).outputs(rows)) < 1e-4)
  }

  @Test("bias correction removes the mean error along the last axis of a dense layer")
  func biasCorrection() throws {
    let network = try chain([4, 4], [(.dense(isGemm: false), [[4, 4], [4]])])
    var rows = drawn([50, 4, 4], "x")
    rows.values = rows.values.map { $0 + 2 }
    let plan = QuantizationPlan(network, weightBits: 2, granularity: .perTensor, dynamicInputBits: 32)
    let found = SimulatedNetwork(BiasCorrection.corrected(network, plan: plan, rows: rows).network, plan: plan).outputs(
      rows)
    let errors = zip(found.values, Forward(network).outputs(rows).values).map { $0 - $1 }
    for channel in 0..<4 { #expect(abs(stride(from: channel, to: 800, by: 4).reduce(0) { $0 + errors[$1] }) < 0.01) }
  }

  @Test("an export of layers alone widens the scale of a faded channel, so that its bias fits 32 bits")
  func fadedChannel() throws {
    var network = try chain([4], [(.dense(isGemm: true), [[2, 4], [2]])])
    network.parameters["p0.0"] = Tensor(shape: [2, 4], values: [1, 2, 3, 4, 1e-9, 2e-9, 0, 0])
    network.setBias([0.5, 1.5], of: 0)
    let plan = try plan(network, drawn([9, 4], "x"))
    let least = try 1.5 / #require(plan[0]?.input).scale / 0x1p30
    let scales = [try #require(plan[0]?.weight)[0].scale, least].withUnsafeBytes { Array($0) }
    #expect(OnnxWriter.bytes(network, plan: plan).contains(scales))
  }

  @Test("layers whose weights stay in floating point are named")
  func floatLayers() throws {
    var network = try chain([2, 3, 4], [(.dense(isGemm: false), [[4, 4]])])
    #expect(network.floatLayerWarning == nil)
    network.parameters["w"] = drawn([2, 4, 4], "w")
    network.nodes.append(Node(name: "heads", operation: .matrixProduct, inputs: ["t1", "w"], output: "t2"))
    network.nodes.append(Node(name: "scores", operation: .matrixProduct, inputs: ["t2", "t1"], output: "t3"))
    #expect(network.floatLayerWarning?.hasSuffix("floating point: heads (MatMul with batched weights)") == true)
  }
}
