import CommandSupport
import QuantEval
import Reporting
import TextFormats

/// `simrun quant compare ORIGINAL OTHER...`: the loss of models that are already quantized.
enum QuantCompareVerb {
  static let verb = Verb(
    "compare", "Measure already quantized models against their original.",
    discussion: """
      Runs all files on the same rows and prints one row for each other file: its kind of quantization, its size with \
      external data, and the SQNR and cosine of its output. Class scores also get their top-1 agreement, by row, \
      unmasked token, pixel or independent label. Embeddings get the cosine of the pooled vectors and the overlap of nearest neighbours. With \
      labels, one for each row or token, the accuracy loss is given with a paired 95 % interval. The SQNR of \
      the output's worst channel is given too, and a warning names the channels whose loss the overall SQNR hides.

      The row describes the first output, but every output is scored, and the verdict is that of the worst. Where one \
      class has over 80 % of the answers, the other, rare answers are counted as kept, lost and new.

      A terminal gets a summary with the layer that loses most; --format table prints all columns.

      QDQ, QOperator, dynamic, MatMulNBits and float16 files are read. They must have the inputs and outputs of the \
      original.

      With --out the folder gets compare.csv, layers.csv (the error at each layer) and report.html; with several \
      outputs, also outputs.csv.
      """,
    operands: [
      Operand("ORIGINAL", "The ONNX model before quantization."),
      Operand("OTHER", "Quantized versions of it.", count: 1...Int.max),
    ],
    options: QuantData.options.filter { $0.name != "input-shape" } + [
      QuantData.outputKindOption,
      .value("out", "DIR", short: "o", completion: .folder, "Also write the errors by layer and a page."),
      ForceOption.folder,
      .value("deep-rows", "N", "Rows used for the errors by layer; by default as many as take about half a minute."),
      .repeated("fail-if", "EXPR", "Exit with status 3 if any output of a model meets COLUMN < > <= >= NUMBER."),
      OutputFormat.option,
    ],
    examples: [
      Example(
        "simrun quant compare model.onnx model_quantized.onnx --data sentences.npz --out reports/minilm",
        "Measure the loss and find the layers that cause it."),
      Example(
        "simrun quant compare cnn.onnx int8.onnx --data x.npy --labels y.npy --fail-if 'accuracy_loss > 0.01'",
        "Fail if more than one point of accuracy is lost."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let conditions = try QuantCondition.all(invocation, columns: CompareTables.numericColumns)
    try QuantData.refuse(invocation, ["deep-rows"], unless: invocation.isGiven("out"), "without --out")
    try QuantData.refuseOtherFormatOptions(invocation)
    let deepRows = try invocation.integer("deep-rows", in: 1...Int64(Int32.max)).map { Int($0) }
    QuantData.endAtOnce()
    let path = invocation.required("ORIGINAL")
    var settings = try QuantData.settings(invocation)
    // Quantizers fold batch normalization, so only the folded layers have counterparts.
    let original = try OnnxReader.network(file: path, settings: settings).foldingBatchNormalization()
    let rows = try QuantData.uncheckedRows(invocation, for: original)
    let isSummary = TerminalSummary.isWanted(invocation)
    let affordable =
      invocation.isGiven("out")
      ? original.comparableRows : isSummary ? QuantSummary.affordableRows(original, runs: 8) : 0
    let layerRows = min(rows.count, deepRows ?? affordable)
    let perModel =
      Double(rows.count) * QuantTime.Cost.quantizedInference + Double(layerRows) * QuantTime.Cost.layerErrors
    QuantTime.announce(
      "compare", original, inferences: Double(rows.count) + Double(invocation.operands("OTHER").count) * perModel)
    let reference = try reference(original, rows, invocation)
    let baseline = ComparedModel(path, original, score: reference.ownScore, original: original)
    func byOutput(_ models: [ComparedModel]) -> OutputTables {
      OutputTables(reference) { CompareTables.summary([baseline] + models, output: $0) }
    }
    for condition in conditions { try condition.checkApplies(to: byOutput([]), invocation) }
    settings.originalInputs = original.inputs.map(\.name)
    let models = try invocation.operands("OTHER").map { path in
      let other = try OnnxReader.network(file: path, settings: settings).foldingBatchNormalization()
      let pair = try ModelPair(original: original, other: other, rows: rows.count, source: path)
      var model = ComparedModel(path, other, score: reference.score(pair, rows: rows.inputs), original: original)
      if invocation.isGiven("out") || isSummary {
        model.layerRows = layerRows
        model.layers = pair.layerErrors(rows.inputs.rows(0..<model.layerRows))
      }
      return model
    }
    let summary = CompareTables.summary(models)
    if isSummary {
      TerminalSummary.show(QuantSummary(original: baseline, models).screen)
    } else {
      try OutputFormat.show(summary, invocation)
    }
    let warnings = reference.warnings + warnings(baseline, models)
    for warning in warnings { complain("warning: \(warning)") }
    let failures = conditions.flatMap { $0.failures(in: byOutput(models), names: models.map(\.path)) }
    if let folder = invocation.text("out") {
      let page = ComparePage(original: baseline, models: models, reference: reference, warnings: warnings + failures)
      try OutputDirectory(folder).store(.quantCompare, page.write)
      if models[0].layerRows < rows.count {
        complain(
          "simrun: layers.csv uses the first \(models[0].layerRows) of \(rows.count) rows; --deep-rows sets more")
      }
    }
    for failure in failures { complain("simrun: \(failure)") }
    return failures.isEmpty ? .success : .thresholdNotMet
  }

  private static func reference(_ original: Network, _ rows: DataRows, _ invocation: Invocation) throws
    -> ReferenceOutputs
  {
    let hasLabels = invocation.isGiven("labels") || !rows.labels.isEmpty
    var reference = try ReferenceOutputs(
      original, rows: rows, kind: QuantData.outputKind(invocation, original, hasLabels: hasLabels))
    try reference.checkValues(source: invocation.required("ORIGINAL"))
    guard hasLabels else { return reference }
    let labels = try invocation.text("labels").map { try NumpyArray.read($0).values } ?? rows.labels.map(Double.init)
    try reference.setLabels(labels, source: invocation.text("labels") ?? invocation.required(option: "data"))
    return reference
  }

  private static func warnings(_ original: ComparedModel, _ models: [ComparedModel]) -> [String] {
    var warnings = AlikeWarnings()
    if original.format.isQuantized {
      warnings.add("the original, \(original.path), is itself quantized (\(original.format.name))")
    }
    for model in models {
      let path = model.path
      warnings.add(PartColumns.warning(model.score, of: path), about: path, kind: "parts")
      warnings.add(LossLimit.standard.warning(model.score, of: path), about: path)
      warnings.add(QuantData.saturationWarning(model.format, path: path), about: path, kind: "saturation")
      let overflow = model.layers.first { !$0.graphwise.isFinite }
      let nonFinite = model.score.outputs.reduce(0) { $0 + $1.nonFinite }
      if nonFinite > 0 {
        warnings.add(
          "\(path) overflows: \(nonFinite) output values are infinite or NaN"
            + (model.layers.isEmpty ? "; --out shows where" : ""), about: path)
      }
      warnings.add(overflow.map { "\(path) first overflows at \($0.layer) (\($0.operation))" }, about: path)
    }
    return warnings.texts
  }
}
