// A grid of configurations over one model: what each costs on the task.

internal import TextFormats

/// How the ranges of inputs are chosen in a configuration.
public enum ActivationMethod: Sendable, Hashable {
  /// A rule that looks at one tensor.
  case range(RangeMethod)
  /// The search layer by layer, which chooses the weights' scales too.
  case easyQuant
  /// Each row has a range of its own, found as it comes.
  case dynamic

  /// Names as the command line has them, without parameters.
  package static let names = RangeMethod.names + ["easyquant", guardedEasyQuantName, "dynamic"]
  /// As the ``EvaluationConfiguration/methodName`` of ``easyQuant``, this selects the guarded variant.
  static let guardedEasyQuantName = "easyquant:guarded"

  /// The method of a name; `nil` for an unknown one.
  package init?(name: String) {
    if name == "easyquant" || name == Self.guardedEasyQuantName {
      self = .easyQuant
    } else if name == "dynamic" {
      self = .dynamic
    } else if let method = RangeMethod(name: name) {
      self = .range(method)
    } else {
      return nil
    }
  }
}

/// One configuration of a grid.
public struct EvaluationConfiguration: Sendable {
  /// Bits of the weights; 32 is float.
  package var weightBits: Int
  /// Bits of the inputs; 32 is float.
  package var inputBits: Int
  /// How finely weights are scaled.
  package var granularity: Granularity
  /// How the ranges of inputs are chosen.
  package var method: ActivationMethod
  /// The method's name as it was given.
  package var methodName: String
  /// Bits of weight and input of each layer, in execution order; empty where all have the same.
  package var layerBits: [Int] = []
  /// If set, only the weights of dense layers are quantized, in blocks of this size.
  package var blockSize: Int?

  /// A configuration.
  public init(
    weightBits: Int, inputBits: Int, granularity: Granularity, method: ActivationMethod, methodName: String,
    layerBits: [Int] = []
  ) {
    self.weightBits = weightBits
    self.inputBits = inputBits
    self.granularity = granularity
    self.method = method
    self.methodName = methodName
    self.layerBits = layerBits
  }

  var isGuardedEasyQuant: Bool { method == .easyQuant && methodName == ActivationMethod.guardedEasyQuantName }

  /// The scales of the weights, as `--weights` names them.
  package var weightsName: String { blockSize.map { "per-block:\($0)" } ?? granularity.rawValue }

  /// The precision in short: `w8a8`, or `8-4-6` layer by layer.
  public var precision: String {
    layerBits.isEmpty ? "w\(weightBits)a\(inputBits)" : layerBits.map(String.init).joined(separator: "-")
  }
}

/// A model, its rows, and what to do to it before and after quantization.
public struct EvaluationStudy: Sendable {
  /// The model as it was read.
  package let original: Network
  /// The model that is quantized: batch normalisations folded, equalised if that was asked for.
  package let network: Network
  /// The rows that are scored.
  package internal(set) var rows: DataRows
  /// The rows that ranges come from.
  package let calibrationRows: Tensor
  /// What calibration found.
  let calibration: Calibration
  /// Whether it also covers the tensors that only exports quantize.
  private let calibratesExports: Bool
  /// The float model's outputs.
  package internal(set) var reference: ReferenceOutputs
  /// Its selected or first output.
  package var logits: Tensor { reference.outputs[0].values }
  /// Whether biases are corrected after quantization.
  public var correctsBias = false
  /// The settings of EasyQuant's search.
  package var easyQuant = EasyQuant()
  /// Names of layers that stay in float.
  public var floatLayers: Set<String> = []
  /// What the selected or first output means.
  package var outputKind: OutputKind {
    get { reference.outputs[0].kind }
    set { reference.outputs[0].kind = newValue }
  }

  /// Prepares a study: float outputs and calibration.
  /// - Throws: `InputError` for empty rows.
  public init(
    _ network: Network, rows: DataRows, calibrationRows: Tensor, equalizes: Bool = false,
    methods: [ActivationMethod] = []
  ) throws {
    try self.init(
      network, rows: rows, calibrationRows: calibrationRows, equalizes: equalizes, methods: methods,
      calibratesExports: false)
  }

  /// - Parameter calibratesExports: Whether one pass finds the ranges for the exports of all `methods` too.
  package init(
    _ network: Network, rows: DataRows, calibrationRows: Tensor, equalizes: Bool, methods: [ActivationMethod],
    calibratesExports: Bool
  ) throws {
    guard rows.count > 0 else { throw InputError(InputPlace(source: "data"), "there are no rows") }
    original = network
    var prepared = network.foldingBatchNormalization()
    if equalizes { prepared = CrossLayerEqualization.equalized(prepared).network }
    self.network = prepared
    self.rows = rows
    self.calibrationRows = calibrationRows
    let inputs = Set(prepared.quantizableNodes.map { prepared.nodes[$0].inputs[0] })
    var binnings: [Histogram.Binning] = []
    for case .range(let method) in methods {
      for binning in method.binnings where !binnings.contains(binning) { binnings.append(binning) }
    }
    let keeps = methods.contains { if case .range(.percentile) = $0 { true } else { false } }
    func calibrate(_ tensors: Set<String>) throws -> Calibration {
      try Calibration(prepared, rows: calibrationRows, tensors: tensors, binnings: binnings, keepsMagnitudes: keeps)
    }
    // A tensor that overflows and that no layer reads fails only the export.
    let shared = calibratesExports ? try? calibrate(inputs.union(DeployedNetwork.calibratedTensors(of: prepared))) : nil
    calibration = try shared ?? calibrate(inputs)
    self.calibratesExports = shared != nil
    reference = ReferenceOutputs(network, rows: rows)
    if let index = logits.firstNonFinite {
      throw InputError(
        InputPlace(source: "data", path: "row \(index / max(1, logits.rowCount))"),
        "the float model's output for it is \(logits.values[index])")
    }
    try rows.checkLabels(classes: logits.classCount, source: "labels")
  }

  /// A quantized model.
  public struct Outcome: Sendable {
    /// What was asked for.
    public let configuration: EvaluationConfiguration
    /// The network, with corrected biases if that was asked for.
    package let network: Network
    /// Its layers' quantizers.
    package let plan: QuantizationPlan
    /// How it does.
    public let score: ModelScore
  }

  /// Quantizes the model and scores it.
  public func outcome(_ configuration: EvaluationConfiguration) -> Outcome {
    let plan = plan(configuration).filter { !floatLayers.contains(network.nodes[$0.key].name) }
    var quantized = network
    if correctsBias {
      quantized = BiasCorrection.corrected(network, plan: plan, rows: calibrationRows).network
    }
    return Outcome(
      configuration: configuration, network: quantized, plan: plan,
      score: reference.score(SimulatedNetwork(quantized, plan: plan), rows: rows.inputs))
  }

  private func plan(_ configuration: EvaluationConfiguration) -> QuantizationPlan {
    guard configuration.layerBits.isEmpty else {
      // Every layer as in a network that has its bits throughout.
      var (mixed, plans): (QuantizationPlan, [Int: QuantizationPlan]) = ([:], [:])
      for (layer, bits) in zip(network.quantizableNodes, configuration.layerBits) {
        var uniform = configuration
        (uniform.layerBits, uniform.weightBits, uniform.inputBits) = ([], bits, bits)
        let known = plans[bits] ?? plan(uniform)
        plans[bits] = known
        mixed[layer] = known[layer]
      }
      return mixed
    }
    if let size = configuration.blockSize {
      return QuantizationPlan(network, weightBits: configuration.weightBits, blockSize: size)
    }
    switch configuration.method {
    case .range(let method):
      return QuantizationPlan(
        network, calibration: calibration, weightBits: configuration.weightBits,
        granularity: configuration.granularity, inputBits: configuration.inputBits, method: method)
    case .dynamic:
      return QuantizationPlan(
        network, weightBits: configuration.weightBits, granularity: configuration.granularity,
        dynamicInputBits: configuration.inputBits)
    case .easyQuant where configuration.isGuardedEasyQuant:
      return easyQuant.guardedPlan(
        network, rows: calibrationRows, calibration: calibration, bits: configuration.weightBits,
        inputBits: configuration.inputBits, granularity: configuration.granularity)
    case .easyQuant:
      return easyQuant.search(
        network, rows: calibrationRows, bits: configuration.weightBits, inputBits: configuration.inputBits,
        granularity: configuration.granularity
      ).plan
    }
  }

  /// A quantized model with all that runtimes run in integers, and how it does; `nil` where a layer's input has fewer than
  /// 8 bits, for which they have no kernels.
  /// - Throws: `InputError` for a tensor that overflows.
  package func deployed(_ outcome: Outcome) throws -> (network: DeployedNetwork, score: ModelScore)? {
    let deployed: DeployedNetwork
    if outcome.configuration.method == .dynamic || outcome.configuration.blockSize != nil {
      guard outcome.plan.values.contains(where: { $0.dynamic != nil || $0.blocks != nil }) else { return nil }
      deployed = DeployedNetwork(dynamically: outcome.network, plan: outcome.plan)
    } else {
      let bits = outcome.plan.values.compactMap { $0.input?.levelCount }
      guard !bits.isEmpty, bits.allSatisfy({ $0 > 128 }) else { return nil }
      var method = RangeMethod.minMax
      if case .range(let own) = outcome.configuration.method { method = own }
      deployed = try DeployedNetwork(
        outcome.network, plan: outcome.plan, method: method, rows: calibrationRows,
        known: calibratesExports && !correctsBias ? calibration : nil)
    }
    return (deployed, reference.score(deployed.outputs(reference.layouts, of: rows.inputs)))
  }

  /// The values of each scored output of a quantized model.
  package func outputs(of outcome: Outcome) -> [Tensor] {
    SimulatedNetwork(outcome.network, plan: outcome.plan).outputs(reference.layouts, of: rows.inputs)
  }

  /// What each layer of a quantized model does to one output, by default the first.
  package func layerReports(_ outcome: Outcome, output name: String?) -> [LayerReport] {
    let output = reference.outputs.first { $0.name == name } ?? reference.outputs[0]
    return LayerReport.reports(
      outcome.network.selecting(output.layout), plan: outcome.plan, rows: DataRows(inputs: rows.inputs),
      logits: output.values)
  }

  /// The float model's own score.
  public var floatScore: ModelScore { reference.ownScore }

  /// What to be careful of: layers that stay in float, few-valued and all-zero inputs, depthwise layers with one scale,
  /// outlier channels.
  func warnings(_ configurations: [EvaluationConfiguration]) -> [String] {
    warnings(configurations, quantizesTables: false)
  }

  /// - Parameter quantizesTables: Whether the export stores embedding tables in bytes.
  package func warnings(_ configurations: [EvaluationConfiguration], quantizesTables: Bool) -> [String] {
    var warnings = AlikeWarnings()
    warnings.add(network.floatLayerWarning(quantizesTables: quantizesTables))
    let hasConvolutions = network.quantizableNodes.contains { !network.nodes[$0].operation.isDense }
    if hasConvolutions, configurations.contains(where: { $0.blockSize != nil }) {
      warnings.add("per-block quantizes only dense layers; convolutions stay in floating point")
    }
    for configuration in configurations where configuration.method == .easyQuant {
      if configuration.isGuardedEasyQuant {
        guard calibration.rowCount < EasyQuant.minimumGuardedRows else { continue }
        warnings.add(
          "easyquant:guarded needs \(EasyQuant.minimumGuardedRows) calibration rows to hold some back; it keeps min-max"
        )
      } else if configuration.granularity == .perChannel, network.nodes.contains(where: \.operation.isDense) {
        warnings.add(
          "easyquant gives each dense layer one scale, even with per-channel weights; easyquant:guarded does not")
      }
    }
    for configuration in configurations {
      guard case .range(let method) = configuration.method, configuration.inputBits <= 8 else { continue }
      for index in network.quantizableNodes {
        guard let tensor = calibration[network.nodes[index].inputs[0]],
          let warning = method.choice(for: tensor, bits: configuration.inputBits).warning
        else { continue }
        let kind = String(warning.trimmingPrefix(tensor.name).filter { !$0.isNumber })
        warnings.add("\(configuration.methodName): \(warning)", about: tensor.name, kind: kind)
      }
    }
    guard configurations.contains(where: { $0.granularity == .perTensor && $0.weightBits <= 8 }) else {
      return warnings.texts
    }
    var outliers: [(layer: String, channel: Int, reach: Float)] = []
    for index in network.quantizableNodes {
      let name = network.nodes[index].name
      let ranges = QuantizedWeight.thresholds(network.weight(of: index), .perChannel)
      let sorted = ranges.filter { $0 > 0 }.sortedOutOfLine()
      guard let largest = sorted.last else {
        warnings.add("every weight of \(name) is zero", about: name, kind: "zero weights")
        continue
      }
      let median = sorted[sorted.count / 2]
      if largest > 8 * median, let channel = ranges.firstIndex(of: largest) {
        outliers.append((name, channel, Float(largest / median)))
      }
      if network.nodes[index].operation.isGroupedConvolution, largest > 4 * sorted[0] {
        warnings.add(
          "\(name) is depthwise: its channels have ranges of their own, one scale for all of them "
            + "is the usual reason of a collapse; use per-channel weights or equalisation", about: name)
      }
    }
    if let worst = outliers.max(by: { $0.reach < $1.reach }) {
      let others = outliers.count > 1 ? " (and in \(outliers.count - 1) more layers one more than 8 times)" : ""
      warnings.add(
        "\(worst.layer): output channel \(worst.channel) reaches \((10 * worst.reach).rounded() / 10) times as far as the "
          + "median channel\(others); one scale for all leaves the others few levels: use per-channel weights or "
          + "equalisation")
    }
    return warnings.texts
  }
}
