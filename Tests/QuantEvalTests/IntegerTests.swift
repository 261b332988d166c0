import SimEngine
import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

@Suite("Integer inference")
struct IntegerTests {
  @Test(
    "int8 inputs, weights, biases and accumulators equal the reference bit for bit",
    arguments: ThresholdTests.models)
  func exactVectors(modelName: String) throws {
    let bench = try Bench(modelName)
    let plan = bench.plan(8, .perChannel, 8, .minMax)
    let model = SimulatedNetwork(bench.network, plan: plan)
    var run = PartialRun(Forward(bench.network), rows: bench.test.inputs.rows(0..<2))
    var outputs: [Int: Tensor] = [:]
    for index in bench.network.quantizableNodes {
      let name = bench.network.nodes[index].name
      func expected(_ part: String) throws -> [Double] {
        try ReferenceFiles.array("\(modelName)_int8_exact.npz:\(name).\(part)").values
      }
      run.advance(to: index) { outputs[$0] ?? $1 }
      let (x, input) = (run.layerInput, try #require(plan[index]?.input))
      let weight = QuantizedWeight(bench.network.weight(of: index), quantizers: try #require(plan[index]?.weight))
      let bias = bench.network.bias(of: index)
      let levels = weight.accumulatorBias(bias, input: input).map { Double($0) }
      #expect(x.values.map { Double(input.level($0)) } == (try expected("xq")), "\(name).xq")
      #expect(weight.integers.map { Double($0) } == (try expected("wq")), "\(name).wq")
      #expect(levels == (try expected("bq")), "\(name).bq")
      var output = try #require(model.integerLayers[index]).output(x)
      var isSame = true
      for (place, accumulator) in try expected("acc").enumerated() {
        let channel = place / (output.rowCount / bias.count) % bias.count
        let scale = input.scale * weight.quantizer(of: channel).scale
        isSame = isSame && output.values[place] == Float(accumulator - levels[channel]) * scale + bias[channel]
        // The reference continues with its bias in the accumulator.
        output.values[place] = Float(accumulator) * scale
      }
      #expect(isSame, "\(name).acc")
      outputs[index] = output
    }
  }

  @Test("integer inference gets as many rows right as the reference", arguments: [(8, 492, 1), (4, 483, 4)])
  func network(bits: Int, correct: Int, tolerance: Int) throws {
    let bench = try Bench("cnn")
    let plan = bench.plan(bits, .perChannel, bits, .minMax)
    let found = SimulatedNetwork(bench.network, plan: plan).outputs(bench.test.inputs).rowMaxima
    let right = zip(found, bench.test.labels).count { $0 == $1 }
    #expect(abs(right - correct) <= tolerance, "\(right)")
  }

  @Test("limits of a Clip and of a quantizer behind it stay apart in an export", arguments: [3, 8])
  func exportedLimits(bits: Int) throws {
    var random = RandomStream(StreamKey(seed: 3, replication: 0, entity: "export", purpose: "limits"))
    var table = ParameterTable()
    for name in ["v", "w"] {
      table[name] = Tensor(shape: [6, 6], values: (0..<36).map { _ in Float(random.normal()) })
    }
    let network = try Network(
      name: "clipped", inputName: "x", inputShape: [6], outputName: "z",
      nodes: [
        Node(name: "h", operation: .dense(isGemm: true), inputs: ["x"], output: "h", parameters: ["v"]),
        Node(name: "y", operation: .clip(minimum: 0, maximum: 6), inputs: ["h"], output: "y"),
        Node(name: "z", operation: .dense(isGemm: true), inputs: ["y"], output: "z", parameters: ["w"]),
      ], parameters: table, source: "test")
    let rows = Tensor(shape: [40, 6], values: (0..<240).map { _ in Float(random.normal()) })
    let calibration = try Calibration(network, rows: rows)
    let plan = QuantizationPlan(
      network, calibration: calibration, weightBits: bits, granularity: .perTensor, inputBits: bits,
      method: .percentile(90))
    let read = try OnnxReader.network(bytes: OnnxWriter.bytes(network, plan: plan), source: "export")
    let (found, expected) = (Forward(read).outputs(rows), SimulatedNetwork(network, plan: plan).outputs(rows))
    #expect(SignalComparison(expected, found).signalToNoise_dB > 80)
  }

  @Test("an exported model reads back with the same top classes", arguments: [8, 4])
  func export(bits: Int) throws {
    let bench = try Bench("cnn")
    let plan = bench.plan(bits, .perChannel, bits, .minMaxAsymmetric)
    let bytes = OnnxWriter.bytes(bench.network, plan: plan)
    let read = try OnnxReader.network(bytes: bytes, source: "export")
    let found = Forward(read).outputs(bench.test.inputs)
    let expected = SimulatedNetwork(bench.network, plan: plan).outputs(bench.test.inputs)
    #expect(zip(found.rowMaxima, expected.rowMaxima).count { $0 == $1 } >= 499)
    // onnxruntime would round the bias of a layer to the coarse scale of its accumulator.
    let layers =
      try OnnxModel(bytes, source: "export").graph?.nodes.filter { ["Conv", "Gemm"].contains($0.type) } ?? []
    #expect(layers.map(\.inputs.count) == Array(repeating: bits < 8 ? 2 : 3, count: plan.count))
    let float = try OnnxReader.network(bytes: OnnxWriter.bytes(bench.network), source: "export")
    #expect(Forward(float).outputs(bench.test.inputs) == bench.logits)
  }

  @Test("a deployed network reads back as what it was scored as, and loses next to nothing", arguments: ["mlp", "cnn"])
  func deployed(name: String) throws {
    let bench = try Bench(name)
    let plan = bench.plan(8, .perChannel, 8, .minMax)
    let deployed = try DeployedNetwork(bench.network, plan: plan, method: .minMax, rows: bench.calibrationRows)
    let expected = deployed.outputs(bench.test.inputs)
    let score = ModelScore(expected, float: bench.logits, labels: bench.test.labels)
    #expect(score.correct >= (name == "mlp" ? 477 : 490) && score.logits.signalToNoise_dB > 32)
    let read = try OnnxReader.network(bytes: OnnxWriter.bytes(deployed), source: "deployed")
    #expect(SignalComparison(expected, Forward(read).outputs(bench.test.inputs)).signalToNoise_dB > 60)
    // Nothing but layers and what has integer kernels lies between the pairs.
    let kinds = Set(read.nodes.map(\.operation.name))
    #expect(
      kinds.isSubset(of: [
        "QuantizeLinear", "DequantizeLinear", "Conv", "Gemm", "Add", "MaxPool", "AveragePool", "Flatten",
      ]))
  }

  @Test(
    "no default export can saturate, and signed weights give the same outputs",
    arguments: ["static", "dynamic", "layers"], Granularity.allCases)
  func encodings(kind: String, granularity: Granularity) throws {
    let bench = try Bench("cnn")
    let plan = bench.plan(8, granularity, 8, .minMax)
    let deployed: DeployedNetwork? =
      switch kind {
      case "static": try DeployedNetwork(bench.network, plan: plan, method: .minMax, rows: bench.calibrationRows)
      case "dynamic":
        DeployedNetwork(
          dynamically: bench.network,
          plan: QuantizationPlan(bench.network, weightBits: 8, granularity: granularity, dynamicInputBits: 8))
      default: nil
      }
    let files = try [WeightEncoding(), WeightEncoding(isSigned: true)].map { encoding in
      let bytes =
        deployed.map { OnnxWriter.bytes($0, encoding: encoding) }
        ?? OnnxWriter.bytes(bench.network, plan: plan, encoding: encoding)
      return try OnnxReader.network(bytes: bytes, source: kind)
    }
    #expect(files[0].storedFormat.saturatingLayers == 0 && files[1].storedFormat.saturatingLayers > 0)
    let runs = files.map { Forward($0) }
    #expect(runs.allSatisfy { $0.integerLayers.count == plan.count })
    #expect(runs[0].outputs(bench.test.inputs) == runs[1].outputs(bench.test.inputs))
  }

  @Test("an export is the same with the study's calibration as with its own", arguments: ["minmax", "percentile:99"])
  func sharedCalibration(name: String) throws {
    let bench = try Bench("cnn")
    let method = try #require(ActivationMethod(name: name))
    let configuration = EvaluationConfiguration(
      weightBits: 8, inputBits: 8, granularity: .perChannel, method: method, methodName: name)
    for floatLayers in [[], [bench.network.nodes[bench.network.quantizableNodes[1]].name]] as [Set<String>] {
      let files = try [false, true].map { isShared in
        var study = try EvaluationStudy(
          bench.network, rows: bench.test.rows([0, 1]), calibrationRows: bench.calibrationRows.rows(0..<20),
          equalizes: false, methods: [method], calibratesExports: isShared)
        study.floatLayers = floatLayers
        return OnnxWriter.bytes(try #require(try study.deployed(study.outcome(configuration))).network)
      }
      #expect(files[0] == files[1])
    }
  }

  @Test("levels found for each row are those of the standard's example")
  func dynamicLevels() {
    // https://onnx.ai/onnx/operators/onnx__DynamicQuantizeLinear.html
    let row: [Float] = [0, 2, -3, -2.5, 1.34, 0.5]
    let quantizer = DynamicRange(bits: 8, rowSize: 6).quantizer(of: row, row.indices)
    #expect(quantizer.zeroPoint == 153 && abs(quantizer.scale - 0.0196078438) < 1e-9)
    #expect(row.map { quantizer.level($0) } == [153, 255, 0, 26, 221, 179])
  }

  @Test("a network with ranges for each row reads back as what it was scored as", arguments: ["mlp", "cnn"])
  func dynamic(name: String) throws {
    let bench = try Bench(name)
    let plan = QuantizationPlan(bench.network, weightBits: 8, granularity: .perChannel, dynamicInputBits: 8)
    let deployed = DeployedNetwork(dynamically: bench.network, plan: plan)
    let expected = deployed.outputs(bench.test.inputs)
    // A row alone has the levels that it has among others.
    #expect(deployed.outputs(bench.test.inputs.rows(7..<8)).values == expected.rows(7..<8).values)
    let fixed = SimulatedNetwork(bench.network, plan: bench.plan(8, .perChannel, 8, .minMax)).outputs(bench.test.inputs)
    func noise(_ found: Tensor) -> Double { SignalComparison(bench.logits, found).signalToNoise_dB }
    #expect(noise(expected) > noise(fixed) + 3)
    let read = try OnnxReader.network(bytes: OnnxWriter.bytes(deployed), source: "dynamic")
    #expect(SignalComparison(expected, Forward(read).outputs(bench.test.inputs)).signalToNoise_dB > 60)
  }

  @Test("of attention a runtime gets the dense layers in integers, masks and sums stay out of every range")
  func attention() throws {
    typealias Step = OnnxText.Step
    var random = RandomStream(StreamKey(seed: 3, replication: 0, entity: "export", purpose: "attention"))
    func normal(_ shape: [Int64], _ scale: Float) -> [Float] {
      (0..<shape.reduce(1, *)).map { _ in Float(random.normal()) * scale }
    }
    var model = OnnxText(
      opset: 17, input: [0, 6],
      steps: [
        Step("Cast", ["ids"], "whole", [("to", .integer(7))]), Step("Gather", ["table", "whole"], "words"),
        Step("MatMul", ["words", "q"], "query"), Step("MatMul", ["words", "k"], "key"),
        Step("Transpose", ["key"], "turned", [("perm", .integers([0, 2, 1]))]),
        Step("MatMul", ["query", "turned"], "scores"), Step("Sub", ["one", "x"], "hidden"),
        Step("Mul", ["hidden", "lowest"], "low"), Step("Unsqueeze", ["low", "middle"], "mask"),
        Step("Add", ["scores", "mask"], "masked"), Step("Softmax", ["masked"], "shares"),
        Step("MatMul", ["shares", "words"], "seen"), Step("MatMul", ["seen", "v"], "value"),
        Step("Add", ["value", "words"], "sum"),
        Step("LayerNormalization", ["sum", "gain"], "normal"), Step("MatMul", ["normal", "up"], "wide"),
        Step("Relu", ["wide"], "cut"), Step("MatMul", ["cut", "down"], "narrow"),
        Step("Add", ["narrow", "normal"], "y"),
      ])
    model.otherInputs = [("ids", [0, 6], 7)]
    model.integers = [("middle", [1])]
    model.floats = [
      ("table", [50, 16], normal([50, 16], 1)), ("one", [], [1]), ("lowest", [], [-.greatestFiniteMagnitude]),
      ("gain", [16], [Float](repeating: 1, count: 16)),
    ]
    for (name, shape) in [("q", [16, 16]), ("k", [16, 16]), ("v", [16, 16]), ("up", [16, 32]), ("down", [32, 16])]
      as [(String, [Int64])]
    {
      model.floats.append((name, shape, normal(shape, 0.25)))
    }
    let network = try OnnxReader.network(bytes: model.bytes, source: "attention")
    var rows = Tensor(shape: [40, 12])
    for row in 0..<40 {
      for place in 0..<6 {
        rows.values[row * 12 + place] = place < 3 + row % 4 ? 1 : 0
        rows.values[row * 12 + 6 + place] = Float((row * 6 + place) * 7 % 50)
      }
    }
    let inputs = Set(network.quantizableNodes.map { network.nodes[$0].inputs[0] })
    let calibration = try Calibration(network, rows: rows, tensors: inputs)
    let plan = QuantizationPlan(
      network, calibration: calibration, weightBits: 8, granularity: .perChannel, inputBits: 8, method: .minMax)
    let deployed = try DeployedNetwork(network, plan: plan, method: .minMax, rows: rows)
    // The rectifier between two layers disappears.
    #expect(Set(deployed.tensors.keys) == ["table", "seen", "cut"])
    // Tensors that also continue in float are quantized only for the dense layers.
    #expect(Set(deployed.layerInputs.keys.map { deployed.network.nodes[$0].inputs[0] }) == ["words", "normal"])
    #expect(deployed.absorbed == ["wide": "cut"])
    let expected = deployed.outputs(rows)
    #expect(SignalComparison(Forward(network).outputs(rows), expected).signalToNoise_dB > 30)
    let written = OnnxWriter.bytes(deployed)
    let read = try OnnxReader.network(bytes: written, source: "deployed")
    #expect(SignalComparison(expected, Forward(read).outputs(rows)).signalToNoise_dB > 60)
    // The table is stored in bytes.
    let constants = try OnnxModel(written, source: "deployed").graph?.initializers ?? []
    #expect(constants.first { $0.name == "table/quantized" }?.type == .uint8)
    #expect(!constants.contains { $0.name == "table" })
    let dynamic = DeployedNetwork(
      dynamically: network,
      plan: QuantizationPlan(network, weightBits: 8, granularity: .perChannel, dynamicInputBits: 8))
    #expect(dynamic.tensors.keys.sorted() == ["table"])
    let again = try OnnxReader.network(bytes: OnnxWriter.bytes(dynamic), source: "dynamic")
    #expect(SignalComparison(dynamic.outputs(rows), Forward(again).outputs(rows)).signalToNoise_dB > 60)
  }
}
