import CommandSupport
import Glibc
import QuantEval
import Reporting
import TextFormats

/// `simrun quant qat MODEL`: training that knows it will be quantized.
enum QuantQatVerb {
  static let verb = Verb(
    "qat", "Run quantization-aware training (QAT).",
    discussion: """
      A terminal gets the loss and the size of the model that is kept, and what training gained. A pipe or another \
      --format gets one row per epoch: the float model, the model quantized without training (ptq), and after each \
      epoch of training (qat). Rows are scored on --test-rows of the CSV, or on --test and --test-labels; without them \
      every fifth row is kept from training and scored. A fifth of the training rows is set aside for validation. The \
      model that does best on those is kept, even if that is the untrained one; the column kept marks it. \
      Training distils the float model, mixed with the labels; without \
      labels it is judged by sqnr_db. Embedding tables stay frozen. Only the selected or first output is trained, but \
      all outputs and their rare answers count in the choice of the model.
      """,
    operands: [QuantData.model],
    options: QuantData.options + QuantData.calibration + [
      .value("bits", "W,A", standard: "8,8", "Bits of weights and inputs, 2 to 8 or 32; one number for both."),
      .value("epochs", "N", standard: "5", "Training epochs."),
      .value("float-epochs", "N", standard: "0", "Float epochs before them."),
      .value("seed", "S", standard: "1", "Seed of the validation rows and the row order."),
      .value("ema", "BETA", standard: "0.99", "Momentum of the moving range."),
      .value("rate", "R", "Adam learning rate; by default chosen for the model by a trial step, at most 0.001."),
      .value("batch", "N", standard: "32", "Batch size."),
      .choice(
        "activations", ["minmax", "minmax-asym"], standard: "minmax",
        "Inputs with symmetric ranges, or with a zero point."),
      .choice("weights", Granularity.allCases.map(\.rawValue), standard: "per-channel", "Scales of weights."),
      .value("test", "X", completion: .file, "Rows that are scored."),
      .value("test-labels", "Y", completion: .file, "Their labels."),
      .value("test-rows", "VALUE", "Rows of the CSV that are scored, by their value in the column 'split'."),
      .value(
        "checkpoint", "FILE", completion: .file,
        "Checkpoint written after each epoch; training resumes from it if it exists."),
      ForceOption.file,
      .value("export-qdq", "OUT", completion: .file, "Write the best model as ONNX with QuantizeLinear pairs."),
      QuantExport.signedOption, QuantData.outputKindOption, TerminalSummary.formatOption,
    ],
    examples: [
      Example(
        "simrun quant qat cnn.onnx --data digits.csv --features p0:p63 --label label --scale 1/16 --rows train "
          + "--calibration-rows calib --test-rows test --bits 3,3 --epochs 5 --seed 1", "Three bits.")
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let encoding = try QuantExport.encoding(invocation, packsInt4: false)
    let network = try QuantData.network(invocation, isWritten: true)
    if let warning = network.floatLayerWarning { complain("warning: \(warning)") }
    QuantData.endAtOnce()
    let (train, test) = try rows(invocation, network)
    let calibration = try QuantData.calibrationRows(
      invocation, for: network, standard: train, named: "the training rows")
    let settings = try settings(invocation)
    var training = try QuantizationAwareTraining(network, settings: settings)
    training.outputKind = try QuantData.outputKind(invocation, network, hasLabels: !test.labels.isEmpty)
    if train.labels.isEmpty { complain("simrun: no labels: the float model's outputs are the training targets") }
    let export = invocation.text("export-qdq")
    try QuantData.checkOutput(export)
    let checkpoint = invocation.text("checkpoint")
    if let checkpoint, access(checkpoint, F_OK) == 0 {
      try training.restore(OpenedFiles.ignoring { try JSONText(readingFile: checkpoint) })
    }
    let epochs = max(0, settings.epochs - training.passes) + (training.passes > 0 ? 0 : settings.floatEpochs)
    QuantTime.announce(
      "qat", network,
      inferences: QuantTime.inferences(epochs: epochs, trainingRows: train.count, scoredRows: test.count)
        + Double(calibration.shape[0]) * QuantTime.Cost.minMaxCalibration)
    let hasVerdict = TerminalSummary.isWanted(invocation)
    let start = ContinuousClock.now
    // A verdict comes first, unless training takes long enough to need progress.
    func report(_ epoch: QuantizationAwareTraining.Epoch) {
      if !hasVerdict || ContinuousClock.now - start > .seconds(10) { complain(describe(epoch)) }
    }
    let result = try training.train(
      train, calibration: calibration, test: test, progress: report,
      save: { state in if let checkpoint { try AtomicFile.write(state.checkpoint.text(), to: checkpoint) } })
    let file = OnnxWriter.bytes(result.network, plan: result.plan, encoding: encoding)
    if let export {
      try QuantData.write(result.network, file, to: export)
      if encoding.isSigned, let warning = QuantExport.saturationWarning(file, of: network, path: export) {
        complain("warning: \(warning)")
      }
    }
    guard test.count > 0 else {
      try showEpochs(result.epochs, of: training, invocation)
      return .success
    }
    let reference = ReferenceOutputs(network, rows: test, kind: training.outputKind)
    let score = reference.score(SimulatedNetwork(result.network, plan: result.plan), rows: test.inputs)
    let name = "w\(settings.weightBits)a\(settings.inputBits) \(settings.granularity.rawValue)"
    var summary = QuantSummary(
      original: .init(network.storedFormat.name, reference.ownScore, bytes: network.fileBytes),
      rows: [.init(name, score, bytes: file.count)], best: 0)
    if hasVerdict {
      summary.facts = [gain(result.epochs)] + (export.map { [Fact("Exported", $0)] } ?? [])
      summary.footer = "Validation rows chose the epoch, and these rows did not. --format table prints every epoch."
      TerminalSummary.show(summary.screen)
    } else {
      try showEpochs(result.epochs, of: training, invocation)
      if score.canHideLoss { complain("simrun: \(summary.headline)") }
    }
    for warning in reference.warnings { complain("warning: \(warning)") }
    if let warning = summary.limit.warning(score, of: name) { complain("warning: \(warning)") }
    return .success
  }

  private static func showEpochs(
    _ epochs: [QuantizationAwareTraining.Epoch], of training: QuantizationAwareTraining, _ invocation: Invocation
  ) throws {
    try OutputFormat.show(table(epochs), invocation)
    guard let kept = epochs.first(where: \.isKept), training.passes > 0 || epochs.count > 2 else { return }
    let rate = "learning rate \(DisplayNumber.significant(Double(training.rate), digits: 2))"
    complain(
      kept.number == 0
        ? "warning: training (\(rate)) was worse or no better on the validation rows; the untrained model (ptq 0) is kept"
        : "simrun: \(rate); kept the best model on the validation rows, \(describe(kept))")
  }

  private static func gain(_ epochs: [QuantizationAwareTraining.Epoch]) -> Fact {
    guard let kept = epochs.first(where: \.isKept), kept.number > 0,
      let untrained = epochs.first(where: { $0.stage == "ptq" })
    else { return Fact("Training", "no epoch beats the untrained model on the validation rows, so that is kept") }
    return Fact("Training", "epoch \(kept.number) is kept, with \(score(kept)); without training, \(score(untrained))")
  }

  private static func describe(_ epoch: QuantizationAwareTraining.Epoch) -> String {
    "\(epoch.stage) \(epoch.number): \(score(epoch))"
  }

  private static func score(_ epoch: QuantizationAwareTraining.Epoch) -> String {
    epoch.total > 0
      ? "\(epoch.correct) of \(epoch.total) correct" : "\(DisplayNumber.fixed(epoch.sqnr_dB, decimals: 1)) dB SQNR"
  }

  private static func table(_ epochs: [QuantizationAwareTraining.Epoch]) -> Table {
    var table = Table(
      ["epoch", "stage", "loss", "correct", "total", "accuracy", "sqnr_db", "kept"], text: ["stage", "kept"])
    for epoch in epochs {
      table.append([
        .integer(Int64(epoch.number)), .text(epoch.stage), .metric(epoch.loss),
        epoch.total == 0 ? .empty : .integer(Int64(epoch.correct)), .integer(Int64(epoch.total)),
        .metric(Double(epoch.correct) / Double(epoch.total)), .number(epoch.sqnr_dB), epoch.isKept ? "yes" : "no",
      ])
    }
    return table
  }

  private static func settings(_ invocation: Invocation) throws -> QuantizationAwareTraining.Settings {
    var settings = QuantizationAwareTraining.Settings()
    var bits = invocation.list("bits").compactMap { Int($0) }
    if bits.count == 1, invocation.list("bits").count == 1 { bits.append(bits[0]) }
    guard bits.count == 2, bits.allSatisfy({ (2...8).contains($0) || $0 == 32 }) else {
      throw invocation.error("bits", "bits of weights and inputs are required", suggestion: "--bits 4,4")
    }
    (settings.weightBits, settings.inputBits) = (bits[0], bits[1])
    settings.granularity = invocation.text("weights").flatMap(Granularity.init(rawValue:)) ?? .perChannel
    settings.isAsymmetric = invocation.text("activations") == "minmax-asym"
    settings.epochs = Int(try invocation.integer("epochs", in: 0...100_000) ?? 5)
    settings.floatEpochs = Int(try invocation.integer("float-epochs", in: 0...100_000) ?? 0)
    settings.batch = Int(try invocation.integer("batch", in: 1...65_536) ?? 32)
    settings.seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    settings.rangeDecay = try invocation.number("ema", in: 0...1) ?? 0.99
    if let rate = try invocation.number("rate", in: 0...10) { settings.rate = Float(rate) }
    return settings
  }

  /// Rows to train on, and others to score.
  private static func rows(
    _ invocation: Invocation, _ network: Network
  ) throws -> (training: DataRows, test: DataRows) {
    let all = try QuantData.rows(invocation, for: network, apartFrom: invocation.text("test-rows"))
    if let split = invocation.text("test-rows") {
      return (all, try QuantData.rows(invocation, for: network, split: split))
    }
    if let path = invocation.text("test") {
      return (all, try QuantData.rows(path, labels: invocation.text("test-labels"), invocation, network))
    }
    guard all.count >= 10 else { throw invocation.missing("test-rows") }
    complain("simrun: no --test-rows: every fifth row is scored, the others are trained on")
    return all.parted
  }
}
