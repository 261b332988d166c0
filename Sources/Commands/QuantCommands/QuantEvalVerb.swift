import CommandSupport
import QuantEval
import Reporting
import TextFormats

/// `simrun quant eval MODEL`: what each configuration costs on the task, and which layers are to blame.
enum QuantEvalVerb {
  static let verb = Verb(
    "eval", "Score quantized configurations of a model against the float model.",
    discussion: """
      A terminal gets the smallest exported file that loses at most --max-drop, with its loss, its saving and the layer \
      that loses most. --export-qdq writes that file, or the most accurate one if all lose more. It runs in integers: \
      embedding tables, sums, pooled and joined tensors and the output are quantized too, as runtimes require. The limit holds \
      for every output. Where one class has over 80 % of the answers, it also holds for the other, rare answers.

      A pipe or --format gets one row per configuration, the float model first, with the same scores. \
      The row of a written file comes last ("exported"), with milliseconds per row where python3 has onnxruntime. \
      By default, a transformer is also tried with dynamic ranges, and at 4 bits with blocks. Divergence rules \
      (kl-...) leave tensors with few distinct values on min-max and say so; kl-...:unguarded applies them as the \
      tools do. easyquant:guarded keeps min-max where EasyQuant's search does not help on held-back calibration rows. \
      A warning names the channels of the output whose loss the overall SQNR hides. For a file that is already \
      quantized, use quant compare.

      With --task abr or popularity and --scenario the network is evaluated in the simulator, against the float model \
      on the same sessions, with 95 % intervals of the paired differences; --sparsity prunes it too.

      With --out the folder gets report.html, which opens with accuracy against size and the layers of the chosen \
      file. Beside it are the tables of the exports, the layers, mixed precision, calibration and remedies.
      """,
    operands: [QuantData.model],
    options: QuantData.options + QuantData.calibration + QuantEffect.options + [
      .value(
        "bits", "B,...", standard: "8",
        "Precisions: 8 for weights and inputs, 4:8 for each, 8/4/6 layer by layer (the column bits of mixed.csv)."),
      QuantData.outputKindOption,
      .value("keep-float", "LAYER,...", "Layers that are not quantized."),
      .value(
        "weights", "G,...", standard: "per-tensor,per-channel",
        "Scales of weights: per-tensor, per-channel, or per-block[:SIZE] as in onnxruntime's int4, with float inputs."),
      .value(
        "max-drop", "D", standard: "\(LossLimit.standard.maximum)",
        "Largest acceptable loss of accuracy; without labels, of agreement or cosine, or the share of noise power."),
      .value(
        "activations", "M,...", standard: "minmax",
        "Ranges of inputs: \(ActivationMethod.names.joined(separator: ", "))."),
      .value("alpha", "A", standard: "0.5", "EasyQuant: lower end of the searched scales."),
      .value("beta", "B", standard: "2", "EasyQuant: upper end of the searched scales."),
      .value("steps", "N", standard: "100", "EasyQuant: points of the grid."),
      .value("rounds", "N", standard: "1", "EasyQuant: how often a layer alternates between weight and input."),
      .flag("bias-correction", "Move the mean error of each channel into the bias."),
      .flag("equalize", "Equalise the channels of neighbouring layers first."),
      .value("out", "DIR", short: "o", completion: .folder, "Also write tables by layer and a page."),
      ForceOption.folder,
      .value("deep-rows", "N", "Input rows used for the per-layer tables; by default as many as take about a minute."),
      .value(
        "export-qdq", "OUT", completion: .file,
        "Write the chosen configuration as ONNX, to run in integers."),
      .flag(
        "layers-only", "Quantize only the weights and inputs of layers in the export; all else stays in float."),
      .value("outputs", "DIR", completion: .folder, "Write the outputs of each configuration as .npy."),
      .flag("int4", "Store exported weights of at most 4 bits as int4, two in a byte (opset 21)."),
      QuantExport.signedOption,
      .repeated(
        "fail-if", "EXPR", "Exit with status 3 if any output of a configuration meets COLUMN < > <= >= NUMBER."),
      TerminalSummary.formatOption, .flag("quiet", short: "q", "No progress, and no warnings about layers."),
    ],
    examples: [
      Example(
        "simrun quant eval cnn.onnx --data digits.csv --features p0:p63 --label label --scale 1/16 --rows test "
          + "--calibration-rows calib --bits 8,4 --activations minmax,kl-ncnn",
        "A grid over the files of simrun init quant.")
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let asked = try QuantGrid.configurations(invocation)
    let maxDrop = try invocation.number("max-drop", in: 0...1) ?? LossLimit.standard.maximum
    let conditions = try QuantCondition.all(invocation, columns: QuantTables.testedColumns)
    try refuseIgnored(invocation)
    try checkDynamic(asked, invocation)
    let encoding = try QuantExport.encoding(invocation, packsInt4: invocation.flag("int4"))
    QuantData.endAtOnce()
    if let task = invocation.text("task") {
      return try QuantEffect.run(invocation, task: task, asked)
    }
    let network = try QuantData.network(invocation, isWritten: true)
    let configurations = try QuantGrid.completed(asked, for: network, invocation)
    let rows = try QuantData.rows(invocation, for: network)
    let calibrationRows = try QuantData.calibrationRows(invocation, for: network, standard: rows)
    let deepRows = try invocation.integer("deep-rows", in: 2...Int64(Int32.max)).map { Int($0) }
    if !invocation.flag("quiet") {
      let grid = QuantTime.inferences(
        evaluating: configurations, of: network, rows: rows.count, calibrationRows: calibrationRows.shape[0],
        correctsBias: invocation.flag("bias-correction"))
      let page = invocation.isGiven("out") ? StudyDepth(network, rows: rows.count, wanted: deepRows).inferences : 0
      QuantTime.announce(
        "eval", network, inferences: grid + page * QuantTime.Cost.quantizedInference,
        perWeight: Double(configurations.count) * QuantTime.Fixed.quantizingOneWeight)
    }
    let hasStaticExports =
      !invocation.flag("layers-only") && configurations.contains { $0.inputBits == 8 && $0.method != .dynamic }
    var study = try EvaluationStudy(
      network, rows: rows, calibrationRows: calibrationRows, equalizes: invocation.flag("equalize"),
      methods: configurations.map(\.method), calibratesExports: hasStaticExports && !invocation.flag("bias-correction"))
    study.correctsBias = invocation.flag("bias-correction")
    study.floatLayers = try floatLayers(invocation, study.network)
    try checkLayerBits(configurations, study.network, invocation)
    study.easyQuant = EasyQuant(
      alpha: try invocation.number("alpha", in: 0.001...1) ?? 0.5,
      beta: try invocation.number("beta", in: 1...100) ?? 2,
      steps: Int(try invocation.integer("steps", in: 1...10_000) ?? 100),
      rounds: Int(try invocation.integer("rounds", in: 1...100) ?? 1))
    if !invocation.flag("quiet") { study.easyQuant.observer = EasyQuantProgress().report }
    study.outputKind = try QuantData.outputKind(invocation, network, hasLabels: !rows.labels.isEmpty)
    for condition in conditions {
      try condition.checkApplies(
        to: OutputTables(study.reference) { QuantTables.grid(study, nil, output: $0) }, invocation)
    }
    let outcomes = configurations.map { study.outcome($0) }
    let choice = try QuantChoice(study, outcomes, maxDrop: maxDrop, encoding: encoding, invocation)
    let warnings = study.warnings(configurations, quantizesTables: choice.chosen.deployedScore != nil)
    let export = try QuantExport(study, choice, invocation)
    let grid = QuantTables.grid(study, choice, export: export)
    var summary = QuantSummary(study, choice, hasPage: invocation.isGiven("out"))
    if TerminalSummary.isWanted(invocation) || invocation.isGiven("out") { summary.findWorstLayers(study, choice) }
    if let export { summary.facts.append(export.fact) }
    if TerminalSummary.isWanted(invocation) {
      TerminalSummary.show(summary.screen)
    } else {
      try OutputFormat.show(grid, invocation)
      if let export, !choice.isWithinLimit {
        complain("warning: \(export.path) is not within \(choice.limitWords) (--max-drop), nor is any other variant")
      }
    }
    var scored = choice.variants.map { (name: $0.outcome.configuration.name, score: $0.score) }
    if export != nil, let score = choice.chosen.deployedScore {
      scored.append(("\(choice.chosen.outcome.configuration.name) (exported)", score))
    }
    var lostParts = AlikeWarnings()
    // The warning gives the details of the export, or else of the first variant.
    for (name, score) in scored.dropFirst(outcomes.count) + scored.prefix(outcomes.count) {
      lostParts.add(PartColumns.warning(score, of: name), about: name, kind: "parts")
    }
    let losses = lostParts.texts + choice.warnings + study.reference.warnings
    let byOutput = OutputTables(study.reference) { QuantTables.grid(study, choice, export: export, output: $0) }
    let failures = conditions.flatMap { $0.failures(in: byOutput, names: scored.map(\.name)) }
    for warning in losses { complain("warning: \(warning)") }
    if !invocation.flag("quiet") {
      for warning in warnings + (export?.warnings ?? []) { complain("warning: \(warning)") }
    }
    if let folder = invocation.text("outputs") { try writeOutputs(study, outcomes, OutputDirectory(folder)) }
    if let folder = invocation.text("out") {
      let model = invocation.required("MODEL").split(separator: "/").last.map(String.init) ?? study.original.name
      let stored = QuantData.quantizedWarning(network, path: model).map { [$0] } ?? []
      try QuantPage.write(
        study, choice, summary, model: model, warnings: losses + failures + stored + warnings, deepRows: deepRows,
        isQuiet: invocation.flag("quiet"), to: OutputDirectory(folder))
      if TerminalSummary.isWanted(invocation) {
        var screen = Screen()
        screen.location(folder, hasPage: true)
        TerminalSummary.show(screen)
      }
    }
    for failure in failures { complain("simrun: \(failure)") }
    return failures.isEmpty ? .success : .thresholdNotMet
  }

  private static func refuseIgnored(_ invocation: Invocation) throws {
    let hasTask = invocation.isGiven("task")
    try QuantData.refuse(invocation, ["scenario", "sparsity", "sessions"], unless: hasTask, "without --task")
    try QuantData.refuse(
      invocation,
      [
        "data", "labels", "out", "export-qdq", "outputs", "keep-float", "calibration", "calibration-rows",
        "bias-correction", "equalize", "output-kind", "fail-if", "max-drop", "int4", "layers-only",
      ], unless: !hasTask, "with --task")
    try QuantData.refuse(
      invocation, ["alpha", "beta", "steps", "rounds"],
      unless: invocation.list("activations").contains { ActivationMethod(name: $0) == .easyQuant },
      "without --activations easyquant")
    try QuantData.refuse(invocation, ["deep-rows"], unless: invocation.isGiven("out"), "without --out")
  }

  /// Ranges that are found as rows come need runtimes that find them.
  private static func checkDynamic(_ configurations: [EvaluationConfiguration], _ invocation: Invocation) throws {
    let dynamic = configurations.filter { $0.method == .dynamic }
    if invocation.isGiven("task"), !dynamic.isEmpty {
      throw invocation.error("activations", "'dynamic' cannot be tried inside the simulator")
    }
    if invocation.isGiven("export-qdq"), let odd = dynamic.first(where: { ![8, 32].contains($0.inputBits) }) {
      throw invocation.error(
        "activations", "runtimes find ranges for inputs of 8 bits only, not of \(odd.inputBits)",
        suggestion: "--bits \(odd.weightBits):8")
    }
  }

  private static func floatLayers(_ invocation: Invocation, _ network: Network) throws -> Set<String> {
    let layers = network.quantizableNodes.map { network.nodes[$0].name }
    for name in invocation.list("keep-float") where !layers.contains(name) {
      throw invocation.error(
        "keep-float", "there is no layer '\(name)'", suggestion: NameSuggestion.phrase(for: name, in: layers))
    }
    return Set(invocation.list("keep-float"))
  }

  private static func checkLayerBits(
    _ configurations: [EvaluationConfiguration], _ network: Network, _ invocation: Invocation
  ) throws {
    let count = network.quantizableNodes.count
    for configuration in configurations where ![0, count].contains(configuration.layerBits.count) {
      throw invocation.error(
        "bits", "there are bits for \(configuration.layerBits.count) layers, the model has \(count)")
    }
  }

  /// The float outputs and those of each configuration, row by row.
  private static func writeOutputs(
    _ study: EvaluationStudy, _ outcomes: [EvaluationStudy.Outcome], _ folder: OutputDirectory
  ) throws {
    let outputs = study.reference.outputs
    try QuantRunVerb.write(outputs.map { ($0.name, $0.values) }, to: folder, prefix: "float.")
    for outcome in outcomes {
      let found = zip(outputs, study.outputs(of: outcome)).map { ($0.name, $1) }
      let configuration = outcome.configuration
      let label =
        "\(configuration.precision).\(configuration.weightsName.replacing(":", with: "-")).\(configuration.methodName)."
      try QuantRunVerb.write(found, to: folder, prefix: label)
    }
  }
}
