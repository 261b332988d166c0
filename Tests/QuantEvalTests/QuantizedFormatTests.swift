import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

/// The tiny models that onnxruntime quantized.
enum FormatFixtures {
  static let folder = ReferenceFiles.fixtures + "formats/"

  static func model(_ name: String) throws -> Network { try ReferenceFiles.model("formats/" + name) }

  static func rows(_ name: String) throws -> DataRows {
    try DataRows(NumpyArray.members("\(folder)\(name).npz"), for: model(name), source: name)
  }
}

@Suite("Quantized formats")
struct QuantizedFormatTests {
  typealias Step = OnnxText.Step

  @Test(
    "a quantized file computes what onnxruntime does, and all its layers are matched",
    arguments: [
      ("image-qdq", "QDQ 8 8"), ("image-qoperator", "QOperator 8 8"), ("image-dynamic", "dynamic 8 8"),
      ("lstm-dynamic", "dynamic 8 8"), ("text-qdq", "QDQ 8 8"), ("text-qoperator", "QOperator 8 8"),
      ("text-dynamic", "dynamic 8 8"), ("text-float16", "float16 16 16"), ("text-blocks-2", "MatMulNBits 2 32"),
      ("text-blocks-4", "GatherBlockQuantized+MatMulNBits 4 32"), ("text-blocks-8", "MatMulNBits 8 8"),
      ("text-blocks-qdq", "QDQ 4 32"),
    ])
  func formats(name: String, description: String) throws {
    let base = String(name.prefix { $0 != "-" })
    let original = try FormatFixtures.model(base)
    let other = try FormatFixtures.model(name)
    let format = other.storedFormat
    #expect("\(format.name) \(format.weightBits) \(format.activationBits)" == description)
    #expect(format.isQuantized && !original.storedFormat.isQuantized)
    #expect(try format.fileBytes == InputFile.bytes("\(FormatFixtures.folder)\(name).onnx").count)
    let rows = try FormatFixtures.rows(base).inputs
    let expected = try NumpyArray.read("\(FormatFixtures.folder)onnxruntime.npz:\(name)").tensor
    let pair = try ModelPair(original: original, other: other, rows: 8, source: name)
    if format.activationBits == 8, format.name != "MatMulNBits" {
      #expect(pair.other.integerLayers.count == other.quantizableNodes.count)
    }
    let loss = SignalComparison(Forward(original).outputs(rows), expected).signalToNoise_dB
    let found = pair.otherOutputs(pair.original.network.scoredLayouts, of: rows)[0]
    #expect(SignalComparison(expected, found).signalToNoise_dB > loss + 15)
    for layer in pair.layerErrors(rows) where layer.hasWeights {
      #expect(layer.match?.isByName == true, "\(layer.layer)")
      #expect(layer.layerwise.signalToNoise_dB > (format.weightBits < 8 ? 5 : 25), "\(layer.layer)")
    }
  }

  @Test(
    "a linear Resize of bytes has the results of onnxruntime 1.32, with the channels first or last",
    arguments: [
      (false, [77, 77, 77, 77], [77, 77, 77, 77, 76, 76, 77, 77, 77, 77, 77, 77, 77, 77, 77]),
      (true, [77, 77, 77, 77], [77, 77, 77, 77, 77, 77, 77, 77, 77, 77, 77, 77, 77, 77, 77]),
      (false, [0, 255, 100, 13], [0, 127, 255, 10, 120, 230, 50, 92, 134, 90, 63, 37, 100, 56, 13]),
      (true, [0, 255, 100, 13], [0, 127, 255, 9, 120, 230, 50, 92, 134, 89, 63, 37, 100, 56, 13]),
    ] as [(Bool, [Float], [Float])])
  func integerResize(hasChannelsLast: Bool, pixels: [Float], expected: [Float]) throws {
    let shape = hasChannelsLast ? [1, 2, 2, 1] : [1, 1, 2, 2]
    let model = OnnxText(
      opset: 21, input: shape.map { Int64($0) },
      steps: [
        Step("QuantizeLinear", ["x", "one"], "q"), Step("Resize", ["q", "", "s"], "r", [("mode", .text("linear"))]),
        Step("DequantizeLinear", ["r", "one"], "y"),
      ], floats: [("one", [], [1]), ("s", [4], hasChannelsLast ? [1, 2.5, 1.5, 1] : [1, 1, 2.5, 1.5])])
    #expect(try model.output(Tensor(shape: shape, values: pixels)).values == expected)
  }

  @Test(
    "scales in blocks, and scales of zero or less, have the results of onnxruntime 1.32", arguments: ["x", "w"],
    [(2, [0.5, 2, 1], [0, 1, 0, 510, 2]), (0, [0, 0, -2, 4, 1], [0, 0, -4, 700, 2])] as [(Int64, [Float], [Float])])
  func unusualScales(input: String, test: (blockSize: Int64, scales: [Float], expected: [Float])) throws {
    let values: [Float] = [0, 1.2, -3, 700, 2.5]
    let blocks: [(String, OnnxText.Attribute)] = [("block_size", .integer(test.blockSize))]
    let model = OnnxText(
      opset: 21, input: [1, 5],
      steps: [
        Step("QuantizeLinear", [input, "s"], "q", blocks), Step("DequantizeLinear", ["q", "s"], "d", blocks),
        Step("Sub", ["x", "x"], "zero"), Step("Add", ["zero", "d"], "y"),
      ], floats: [("w", [1, 5], values), ("s", test.blockSize > 0 ? [1, 3] : [5], test.scales)])
    #expect(try model.output(Tensor(shape: [1, 5], values: values)).values == test.expected)
  }

  @Test("a stored layer whose weights were changed is computed from the new ones")
  func changedWeights() throws {
    var network = try FormatFixtures.model("image-qdq")
    let name = try #require(network.nodes[network.quantizableNodes[0]].weight)
    network.parameters[name] = network.parameters[name].map { ElementwiseKernel.map($0) { $0 * 0.37 } }
    #expect(Forward(network).integerLayers.count == network.quantizableNodes.count - 1)
  }

  @Test("every float16 is kept, and every tie between two goes to the even one")
  func halfRounding() {
    let values = (0...0x7C00).map { OnnxTensor.half(UInt16($0)) }
    #expect(HalfPrecision.float16.rounded(Tensor(shape: [values.count], values: values)).values == values)
    let ties = Tensor(shape: [0x7BFF], values: (0..<0x7BFF).map { -(values[$0] + values[$0 + 1]) / 2 })
    #expect(HalfPrecision.float16.rounded(ties).values == (0..<0x7BFF).map { -values[$0 + $0 % 2] })
    #expect(HalfPrecision.float16.rounded(Tensor(shape: [2], values: [65_519, 65_520])).values == [65_504, .infinity])
    #expect(HalfPrecision.bfloat16.rounded(Tensor(shape: [2], values: [257, 259])).values == [256, 260])
  }

  @Test("float16 operators round and overflow until a cast returns to float32")
  func halfOperators() throws {
    let model = OnnxText(
      opset: 17, input: [0, 2],
      steps: [
        Step("Cast", ["x"], "h", [("to", .integer(10))]), Step("Mul", ["h", "h"], "square"),
        Step("Cast", ["square"], "f", [("to", .integer(1))]), Step("Add", ["f", "x"], "y"),
      ])
    #expect(try model.output(Tensor(shape: [1, 2], values: [47, 300])).values == [2208 + 47, .infinity])
  }

  @Test("a damaged quantized file is refused or runs", arguments: ["image-qoperator", "text-blocks-4", "lstm-dynamic"])
  func damage(name: String) throws {
    let bytes = try InputFile.bytes("\(FormatFixtures.folder)\(name).onnx")
    var refused = 0
    for position in stride(from: 0, to: bytes.count, by: 3) {
      var damaged = bytes
      damaged[position] ^= UInt8(1 << (position % 5))
      do {
        let network = try OnnxReader.network(bytes: damaged, source: name)
        _ = Forward(network).outputs(Tensor(shape: [1] + network.inputShape, repeating: 1))
      } catch is InputError { refused += 1 }
    }
    #expect(refused > 50)
  }

  @Test("an export quantizes the input of a dense layer, but not the residual path beside it")
  func residualExport() throws {
    let network = try FormatFixtures.model("text")
    let rows = try FormatFixtures.rows("text").inputs
    let plan = try QuantizationPlan(
      network, calibration: Calibration(network, rows: rows), weightBits: 8, granularity: .perChannel, inputBits: 8,
      method: .minMax)
    let deployed = try DeployedNetwork(network, plan: plan, method: .minMax, rows: rows)
    let written = try OnnxReader.network(bytes: OnnxWriter.bytes(deployed), source: "export")
    func sources(_ output: String) -> [String] {
      written.nodes.filter { $0.output == output }.flatMap(\.inputs).compactMap(written.producer)
        .map { written.nodes[$0].operation.name }
    }
    #expect(sources("a") == ["MatMul", "LayerNormalization"] && sources("q") == ["DequantizeLinear"])
    #expect(SignalComparison(deployed.outputs(rows), Forward(written).outputs(rows)).signalToNoise_dB > 80)
  }

  @Test(
    "an axis that keeps its extent is resampled as in onnxruntime 1.32, unless the whole shape stays",
    arguments: [
      ("linear", 1, [0, 1, 4, 9]), ("linear", 2, [0, 0.864, 3.318, 7.409]), ("nearest", 2, [0, 0, 1, 4]),
    ] as [(String, Float, [Float])])
  func resizeToSameExtent(mode: String, heightScale: Float, expected: [Float]) throws {
    let model = OnnxText(
      opset: 21, input: [1, 1, 1, 9],
      steps: [Step("Resize", ["x", "", "s"], "y", [("mode", .text(mode)), ("nearest_mode", .text("floor"))])],
      floats: [("s", [4], [1, 1, heightScale, 1.1])])
    let output = try model.output(Tensor(shape: [1, 1, 1, 9], values: (0..<9).map { Float($0 * $0) })).values
    #expect(output.count == 9 * Int(heightScale) && zip(output, expected).allSatisfy { abs($0 - $1) < 1e-3 })
  }

  @Test(
    "every output_dtype has the results of onnxruntime 1.32, or is refused", arguments: Int64(1)...26,
    [0, 2] as [Int64])
  func outputTypes(type: Int64, blockSize: Int64) throws {
    let expected: [Int64: [Float]] = [
      2: [0, 0, 0.5, 127.5], 3: [-64, -1.5, 0.5, 63.5], 4: [0, 0, 0.5, 700], 5: [-300, -1.5, 0.5, 700],
      21: [0, 0, 0.5, 7.5], 22: [-4, -1.5, 0.5, 3.5],
    ]
    func output(quantized: Int64, dequantized: Int64) -> [Float]? {
      let blocks: (String, OnnxText.Attribute) = ("block_size", .integer(blockSize))
      let model = OnnxText(
        opset: 23, input: [1, 4],
        steps: [
          Step("QuantizeLinear", ["x", "s"], "q", [blocks, ("output_dtype", .integer(quantized))]),
          Step("DequantizeLinear", ["q", "s"], "y", [blocks, ("output_dtype", .integer(dequantized))]),
        ], floats: [blockSize > 0 ? ("s", [1, 2], [0.5, 0.5]) : ("s", [], [0.5])])
      return try? model.output(Tensor(shape: [1, 4], values: [-300, -1.3, 0.26, 700])).values
    }
    #expect(output(quantized: type, dequantized: 0) == expected[type])
    #expect(output(quantized: 3, dequantized: type) == ([1, 10, 16].contains(type) ? expected[3] : nil))
  }

  /// onnxruntime 1.32 saturated only in the first case, on a processor with AVX2; type 2 is uint8, and 3 is int8.
  @Test(
    "only integer kernels with uint8 inputs and int8 weights beyond 64 may saturate",
    arguments: [(2, 3, 65, 1), (2, 3, 64, 0), (2, 2, 255, 0), (3, 3, 127, 0)] as [(Int64, Int64, Float, Int)])
  func saturation(inputType: Int64, weightType: Int64, weight: Float, layers: Int) throws {
    let model = OnnxText(
      opset: 21, input: [1, 2],
      steps: [
        Step("QuantizeLinear", ["x", "one"], "q", [("output_dtype", .integer(inputType))]),
        Step("QuantizeLinear", ["w", "one"], "qw", [("output_dtype", .integer(weightType))]),
        Step("MatMulInteger", ["q", "qw"], "sums"), Step("Cast", ["sums"], "y", [("to", .integer(1))]),
      ], floats: [("one", [], [1]), ("w", [2, 1], [weight, weight])])
    #expect(try OnnxReader.network(bytes: model.bytes, source: "model").storedFormat.saturatingLayers == layers)
    #expect(try FormatFixtures.model("image-qoperator").storedFormat.saturatingLayers == 0)
  }

  /// onnxruntime 1.32 fuses these layers, and with AVX2 it saturates with either type of input.
  @Test(
    "QDQ convolutions may saturate, unless they are depthwise with one filter for each channel",
    arguments: [(2, 1, 2, 65, 1), (3, 1, 2, 127, 1), (2, 1, 2, 64, 0), (2, 2, 2, 127, 0), (2, 2, 4, 127, 1)]
      as [(Int64, Int64, Int64, Float, Int)])
  func fusedSaturation(inputType: Int64, groups: Int64, outputs: Int64, weight: Float, layers: Int) throws {
    let weights = Array(repeating: weight, count: Int(outputs * 2 / groups))
    let model = OnnxText(
      opset: 21, input: [1, 2, 1, 1],
      steps: [
        Step("QuantizeLinear", ["x", "one"], "q", [("output_dtype", .integer(inputType))]),
        Step("QuantizeLinear", ["w", "one"], "qw", [("output_dtype", .integer(3))]),
        Step("DequantizeLinear", ["q", "one"], "d"), Step("DequantizeLinear", ["qw", "one"], "dw"),
        Step("Conv", ["d", "dw"], "y", [("group", .integer(groups))]),
      ],
      floats: [("one", [], [1]), ("w", [outputs, 2 / groups, 1, 1], weights)])
    #expect(try OnnxReader.network(bytes: model.bytes, source: "model").storedFormat.saturatingLayers == layers)
  }
}
