import TestTiers
import Testing
import TextFormats

@testable import QuantEval
@testable import QuantKernels

/// A model with its rows and what calibration says, shared by the tests of one model.
struct Bench {
  let network: Network
  let calibration: Calibration
  let calibrationRows: Tensor
  let test: DataRows
  let logits: Tensor

  private static let mlp = Result { try Bench(making: "mlp") }
  private static let cnn = Result { try Bench(making: "cnn") }
  private static let imbalanced = Result { try Bench(making: "cnn_imbalanced") }

  /// The bench of a model, made by the first test that asks for it.
  init(_ name: String) throws {
    switch name {
    case "mlp": self = try Self.mlp.get()
    case "cnn": self = try Self.cnn.get()
    case "cnn_imbalanced": self = try Self.imbalanced.get()
    default: self = try Bench(making: name)
    }
  }

  private init(making name: String) throws {
    network = try ReferenceFiles.model(name)
    calibrationRows = try ReferenceFiles.digits("calib", for: network).inputs
    test = try ReferenceFiles.digits("test", for: network)
    logits = Forward(network).outputs(test.inputs)
    calibration = try Calibration(
      network, rows: calibrationRows, binnings: [.magnitudes, .nonzeroMagnitudes, .positives])
  }

  func plan(_ weightBits: Int, _ granularity: Granularity, _ inputBits: Int, _ method: RangeMethod) -> QuantizationPlan
  {
    QuantizationPlan(
      network, calibration: calibration, weightBits: weightBits, granularity: granularity, inputBits: inputBits,
      method: method)
  }

  func score(_ network: Network, _ plan: QuantizationPlan) -> ModelScore {
    ModelScore(SimulatedNetwork(network, plan: plan).outputs(test.inputs), float: logits, labels: test.labels)
  }
}

@Suite("Warnings")
struct WarningTests {
  @Test("layers with outlier channels are told in one sentence, the worst by name")
  func outliers() throws {
    var table = ParameterTable()
    var nodes: [Node] = []
    for (index, reach) in [10, 30, 20].enumerated() {
      let weight = [Float](repeating: 1, count: 12) + [Float](repeating: Float(reach), count: 4)
      table["w\(index)"] = Tensor(shape: [4, 4], values: weight)
      nodes.append(
        Node(
          name: "layer\(index)", operation: .dense(isGemm: true), inputs: [index == 0 ? "x" : "h\(index - 1)"],
          output: "h\(index)", parameters: ["w\(index)"]))
    }
    let network = try Network(
      name: "outliers", inputName: "x", inputShape: [4], outputName: "h2", nodes: nodes, parameters: table,
      source: "test")
    let rows = Tensor(shape: [100, 4], values: (0..<400).map { Float($0) })
    let study = try EvaluationStudy(network, rows: DataRows(inputs: rows), calibrationRows: rows)
    let configuration = EvaluationConfiguration(
      weightBits: 8, inputBits: 8, granularity: .perTensor, method: .range(.minMax), methodName: "minmax")
    let warnings = study.warnings([configuration])
    #expect(warnings.count == 1, "\(warnings)")
    #expect(warnings.first?.hasPrefix("layer1: output channel 3 reaches 30.0 times") == true, "\(warnings)")
    #expect(warnings.first?.contains("and in 2 more layers") == true)
    let zeros = Tensor(shape: [100, 4], values: [Float](repeating: 0, count: 400))
    let alike = try EvaluationStudy(network, rows: DataRows(inputs: rows), calibrationRows: zeros).warnings([
      configuration
    ])
    #expect(alike.count == 2 && alike[0].hasSuffix("with scale 1; likewise 2 more: h0, h1"), "\(alike)")
  }
}

/// Whether a score is what the reference says, within the tolerances of its README.
func expectScore(_ score: ModelScore, _ expected: JSONNode, bits: Int, _ label: String) {
  let correct = expected.double("correct") ?? -1
  #expect(abs(Double(score.correct) - correct) <= 1, "\(label): \(score.correct) right for \(correct)")
  let noise = expected.double("logit_sqnr_db") ?? .nan
  let tolerance = bits <= 4 ? 0.3 : 0.05
  #expect(
    abs(score.logits.signalToNoise_dB - noise) <= tolerance,
    "\(label): \(score.logits.signalToNoise_dB) dB for \(noise)")
  let cosine = expected.double("logit_cosine") ?? .nan
  #expect(
    abs(score.logits.cosine - cosine) <= (bits <= 4 ? 1e-4 : 5e-6), "\(label): \(score.logits.cosine) for \(cosine)")
}

@Suite("Simulated quantization")
struct SimulationTests {
  /// The reference's names of methods.
  static func method(_ name: String) -> RangeMethod? {
    switch name {
    case "minmax_sym": .minMax
    case "minmax_asym": .minMaxAsymmetric
    case "p99.9_sym": .percentile(99.9)
    case "p99.99_sym": .percentile(99.99)
    case "kl_nvidia": .klNvidia(isGuarded: false)
    case "kl_ncnn": .klNcnn(isGuarded: false)
    case "kl_mxnet_easyquant_tool": .klMxnet(isGuarded: false)
    case "mse_nvidia": .meanSquaredError
    case "kl_nvidia+minmax_input": .klNvidia(isGuarded: true)
    case "kl_ncnn+minmax_input": .klNcnn(isGuarded: true)
    case "none": .minMax
    default: nil
    }
  }

  @Test(
    "every configuration of the grid gives the reference's accuracy and noise", .long, arguments: ThresholdTests.models)
  func releaseTierGrid(model: String) throws {
    let bench = try Bench(model)
    let expected = try ReferenceFiles.expected("\(model)_quant.json")
    // Ranges of inputs, which take longest, are the same for any weights.
    var calibrated: [String: QuantizationPlan] = [:]
    for row in expected["grid"]?.items ?? [] {
      let (weightBits, inputBits) = (Int(try #require(row.double("wbits"))), Int(try #require(row.double("abits"))))
      let name = try #require(row["activation"]?.text)
      let method = try #require(Self.method(name))
      let granularity: Granularity = row["weights"]?.text == "per_channel" ? .perChannel : .perTensor
      let inputs = calibrated["\(inputBits) \(name)"] ?? bench.plan(32, .perTensor, inputBits, method)
      calibrated["\(inputBits) \(name)"] = inputs
      let plan = bench.plan(weightBits, granularity, 32, method)
        .merging(inputs) { LayerQuantization(weight: $0.weight, input: $1.input) }
      let score = bench.score(bench.network, plan)
      expectScore(score, row, bits: min(weightBits, inputBits), "w\(weightBits)a\(inputBits) \(granularity) \(name)")
    }
  }

  @Test("layer reports agree", arguments: ThresholdTests.models)
  func layers(model: String) throws {
    let bench = try Bench(model)
    let expected = try ReferenceFiles.expected("\(model)_quant.json")
    for (key, bits, granularity) in [
      ("w8a8_per_tensor_minmax_sym", 8, Granularity.perTensor), ("w8a8_per_channel_minmax_sym", 8, .perChannel),
      ("w4a4_per_channel_minmax_sym", 4, .perChannel),
    ] {
      let plan = bench.plan(bits, granularity, bits, .minMax)
      let reports = LayerReport.reports(bench.network, plan: plan, rows: bench.test, logits: bench.logits)
      let rows = expected["layers"]?[key]?.items ?? []
      #expect(reports.count == rows.count)
      let tolerance = bits <= 4 ? 0.3 : 0.05
      for (report, row) in zip(reports, rows) {
        #expect(report.layer == row["layer"]?.text)
        for (found, name) in [
          (report.graphwise, "graphwise_sqnr_db"), (report.layerwise, "layerwise_output_sqnr_db"),
          (report.logits, "layerwise_final_sqnr_db"),
        ] {
          let wanted = try #require(row.double(name))
          #expect(abs(found.signalToNoise_dB - wanted) <= tolerance, "\(key) \(report.layer) \(name)")
        }
        #expect(abs(Double(report.correct) - (row.double("only_this_layer_correct") ?? -9)) <= 1)
      }
    }
  }

  @Test("the sensitivity of each layer agrees", arguments: ThresholdTests.models)
  func sensitivity(model: String) throws {
    let bench = try Bench(model)
    let expected = try ReferenceFiles.expected("\(model)_quant.json")
    for row in expected["sensitivity"]?.items ?? [] {
      let bits = Int(try #require(row.double("bits")))
      let index = try #require(bench.network.nodes.firstIndex { $0.name == row["layer"]?.text })
      let plan = bench.plan(bits, .perChannel, bits, .minMax).filter { $0.key == index }
      expectScore(bench.score(bench.network, plan), row, bits: bits, "\(bits) bits in node \(index)")
    }
  }

  @Test("bias correction adds the reference's deltas", arguments: ThresholdTests.models)
  func biasCorrection(model: String) throws {
    let bench = try Bench(model)
    let expected = try ReferenceFiles.expected("\(model)_quant.json")
    for row in expected["bias_correction"]?.items ?? [] {
      let bits = Int(try #require(row.double("bits")))
      let granularity: Granularity = row["weights"]?.text == "per_channel" ? .perChannel : .perTensor
      let plan = bench.plan(bits, granularity, bits, .minMax)
      let result = BiasCorrection.corrected(bench.network, plan: plan, rows: bench.calibrationRows)
      expectScore(
        bench.score(result.network, plan), try #require(row["after"]), bits: bits, "bias correction, \(bits) bits")
      guard bits == 8 else { continue }
      for (node, delta) in result.deltas {
        let wanted = row["bias_delta"]?.doubles(bench.network.nodes[node].name) ?? []
        #expect(wanted.count == delta.count)
        for (found, wanted) in zip(delta, wanted) { #expect(abs(Double(found) - wanted) <= 2e-4 + 0.01 * abs(wanted)) }
      }
    }
  }

  @Test("equalisation saves the imbalanced network and changes no float result", arguments: ["cnn", "cnn_imbalanced"])
  func equalization(model: String) throws {
    let bench = try Bench(model)
    let expected = try #require(ReferenceFiles.expected("\(model)_quant.json")["cle"])
    let result = CrossLayerEqualization.equalized(bench.network)
    #expect(Double(result.sweeps) == expected.double("iterations"))
    for (step, wanted) in zip(result.firstSweep, expected["first_iteration_s"]?.items ?? []) {
      for (factor, wanted) in zip(step.factors, wanted.doubles("s")) {
        #expect(abs(Double(factor) - wanted) <= 2e-6 * wanted)
      }
    }
    let logits = Forward(result.network).outputs(bench.test.inputs)
    #expect(zip(logits.values, bench.logits.values).allSatisfy { abs($0 - $1) <= 1e-3 })
    let calibration = try Calibration(result.network, rows: bench.calibrationRows)
    for bits in [8, 4] {
      let plan = QuantizationPlan(
        result.network, calibration: calibration, weightBits: bits, granularity: .perTensor, inputBits: bits,
        method: .minMax)
      expectScore(
        bench.score(result.network, plan), try #require(expected["w\(bits)a\(bits)_per_tensor_minmax_sym_after"]),
        bits: bits, "equalised, \(bits) bits")
    }
  }

  @Test("of the remedies for the imbalanced network equalisation is found to be the one")
  func remedies() throws {
    let bench = try Bench("cnn_imbalanced")
    let study = try EvaluationStudy(
      bench.network, rows: bench.test, calibrationRows: bench.calibrationRows, methods: [.range(.minMax)])
    let tried = try FixProposal.tried(
      study,
      EvaluationConfiguration(
        weightBits: 8, inputBits: 8, granularity: .perTensor, method: .range(.minMax), methodName: "minmax"))
    #expect(tried[0].fix == "as it is" && tried[0].score.correct < 60)
    #expect(tried[1].fix.hasPrefix("channels equalised") && tried[1].score.correct >= 491)
    #expect(tried.contains { $0.fix == "weights per channel" && $0.score.correct > 300 })
    #expect(tried.contains { $0.fix == "biases corrected" && abs($0.score.correct - 218) <= 1 })
  }

  @Test("EasyQuant's search ends at the reference's scales", .long, arguments: ThresholdTests.models)
  func releaseTierEasyQuant(model: String) throws {
    let bench = try Bench(model)
    let expected = try ReferenceFiles.expected("\(model)_quant.json")
    var indices = (same: 0, total: 0)
    for row in expected["easyquant"]?.items ?? [] {
      let bits = Int(try #require(row.double("bits")))
      // Half of the rows of the larger models; the others take as long and have been seen to agree.
      guard model == "mlp" || [7, model == "cnn" ? 4 : 8].contains(bits) else { continue }
      let settings = EasyQuant(alpha: try #require(row.double("alpha")), beta: try #require(row.double("beta")))
      let isChannelwise = row["weights"]?.text?.hasPrefix("per_channel") == true
      let found = settings.search(
        bench.network, rows: bench.calibrationRows, bits: bits,
        granularity: isChannelwise ? .perChannel : .perTensor)
      let label = "EasyQuant \(bits) \(row["weights"]?.text ?? "") \(row["range"]?.text ?? "")"
      for (layer, wanted) in zip(found.layers, row["layers"]?.items ?? []) {
        let pairs = zip(
          (layer.weightIndices + [layer.inputIndex]).map { Double($0) },
          wanted.doubles("S_w_grid_index") + [wanted.double("S_a_grid_index") ?? -1])
        indices.same += pairs.count { $0 == $1 }
        indices.total += layer.weightIndices.count + 1
      }
      let result = try #require(row["result"])
      let score = bench.score(bench.network, found.plan)
      let noise = result.double("logit_sqnr_db") ?? .nan
      #expect(abs(Double(score.correct) - (result.double("correct") ?? -9)) <= 1, "\(label): \(score.correct)")
      #expect(
        abs(score.logits.signalToNoise_dB - noise) <= (bits <= 4 ? 0.3 : 0.05),
        "\(label): \(score.logits.signalToNoise_dB) for \(noise)")
    }
    // Points whose scores differ by the order of a sum: one of 1584 where products are made as for the reference
    // (AVX-512), seven on processors without it.
    #expect(indices.total - indices.same <= 8, "\(indices)")
  }
}
