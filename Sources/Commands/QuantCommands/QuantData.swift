import CommandSupport
import Glibc
import QuantEval
import Reporting
import TextFormats

/// Models and rows from the options that the verbs of `quant` share.
enum QuantData {
  static let model = Operand("MODEL", "An ONNX model, or a model.json with weights.f32 beside it.", completion: .file)

  static let options: [Option] =
    [
      .value("data", "X", completion: .file, "Rows of inputs: FILE.npy, FILE.npz:NAME, or a CSV with --features."),
      .value(
        "labels", "Y", completion: .file, "The class of each row: FILE.npy or FILE.npz:NAME; of a CSV see --label."),
      .value("features", "FIRST:LAST", "First and last feature column of a CSV."),
      .value("label", "COLUMN", "The column of a CSV that holds the class."),
      .value("scale", "S", standard: "1", "Features of a CSV are multiplied by this; 1/16 divides by sixteen."),
      .value("rows", "VALUE", "Take the rows of a CSV that have this value in the column 'split'."),
      .choice(
        "layout", DataRows.Layout.allCases.map(\.rawValue), standard: "model",
        "channels-last transposes [height, width, channels] images for a channels-first model."),
    ] + modelOptions

  /// What a file leaves open about its model.
  static let modelOptions: [Option] = [
    .value("input-shape", "C,H,W", "Shape of an input row, for a model.json, which does not say it."),
    .value(
      "shape", "[INPUT=]NxCxHxW,...",
      "Values of the model's dynamic dimensions; N stays the batch. By default taken from the data."),
    .value("set", "INPUT=NUMBER,...", "Fix inputs to a number, such as a sampling rate that chooses a branch."),
    .value("output", "NAME", "Score only this output. By default all are scored, and labels belong to the first."),
  ]

  static let calibration: [Option] = [
    .value("calibration", "C", completion: .file, "Calibration inputs; the rows of --data by default."),
    .value("calibration-rows", "VALUE", "Rows of a CSV to calibrate with, by their value in the column 'split'."),
  ]

  static let outputKindOption = Option.choice(
    "output-kind", OutputKind.allCases.map(\.rawValue),
    "What the selected or first output holds, which decides its metrics; by default inferred from the model.")

  /// The kind of output that the user names, or else the inferred one.
  static func outputKind(_ invocation: Invocation, _ network: Network, hasLabels: Bool) throws -> OutputKind {
    guard let kind = invocation.text("output-kind").flatMap(OutputKind.init(rawValue:)) else {
      return network.outputKind(hasLabels: hasLabels)
    }
    guard kind == .classes || !hasLabels else { throw invocation.error("output-kind", "labels need 'classes'") }
    return kind
  }

  /// From now on a signal ends the process at once: only whole files are written here, and there is no place to poll.
  static func endAtOnce() {
    signal(SIGINT, SIG_DFL)
    signal(SIGTERM, SIG_DFL)
  }

  /// The network of the operand.
  /// - Parameters:
  ///   - isWritten: Whether something of it is written as ONNX.
  ///   - runsAsStored: False for commands that transform a float model; they warn of one that is already quantized.
  static func network(_ invocation: Invocation, isWritten: Bool = false, runsAsStored: Bool = false) throws -> Network {
    let path = invocation.required("MODEL")
    guard path.hasSuffix(".json") else {
      var settings = try settings(invocation)
      settings.findsFreeExtents = isWritten
      settings.roundsActivations = runsAsStored
      let network = try OnnxReader.network(file: path, settings: settings)
      if !runsAsStored, let warning = quantizedWarning(network, path: path) { complain("warning: \(warning)") }
      if runsAsStored, let warning = saturationWarning(network.storedFormat, path: path) {
        complain("warning: \(warning)")
      }
      return network
    }
    let shape = invocation.list("input-shape").compactMap { Int($0) }
    guard !shape.isEmpty, shape.allSatisfy({ $0 > 0 }) else {
      throw invocation.error(
        "input-shape", "a model.json needs the shape of its input", suggestion: "--input-shape 1,8,8")
    }
    return try ModelJSON.network(file: path, inputShape: shape)
  }

  /// Says that a model is not the float model that a command expects; `nil` if it is.
  static func quantizedWarning(_ network: Network, path: String) -> String? {
    guard network.storedFormat.isQuantized else { return nil }
    return "\(path) is already quantized (\(network.storedFormat.name)). These results take it as the reference "
      + "and do not show its own loss. To measure that, run: simrun quant compare ORIGINAL.onnx "
      + ArgumentLine.text([path]) + " --data ..."
  }

  /// Says that a stored model may do worse in onnxruntime than here; `nil` if its sums cannot saturate.
  static func saturationWarning(
    _ format: StoredFormat, path: String,
    cure: String = "quantize with reduce_range=True (7-bit weights) or with uint8 weights"
  ) -> String? {
    let count = format.saturatingLayers
    guard count > 0 else { return nil }
    return "\(path) has \(count) layer\(count == 1 ? "" : "s") with 8-bit inputs and 8-bit signed weights, whose sums "
      + "saturate in onnxruntime on x86 processors without VNNI. These results do not show that loss. To avoid it, "
      + cure
  }

  static func settings(_ invocation: Invocation) throws -> ModelSettings {
    var settings = ModelSettings()
    settings.findsFreeExtents = false
    for text in invocation.list("shape") {
      let split = text.lastIndex(of: "=")
      let name = split.map { String(text[..<$0]) } ?? ""
      let extents = text[(split.map { text.index(after: $0) } ?? text.startIndex)...].split(separator: "x")
      let numbers = extents.map { Int($0) }
      guard !extents.isEmpty, zip(extents, numbers).allSatisfy({ $1.map { $0 > 0 } ?? ["N", "?"].contains($0) }) else {
        throw invocation.error("shape", "'\(text)' is not a shape", suggestion: "--shape Nx3x224x224")
      }
      settings.shapes[name] = numbers
    }
    for text in invocation.list("set") {
      guard let split = text.lastIndex(of: "="), let value = Float(text[text.index(after: split)...]) else {
        throw invocation.error("set", "'\(text)' sets nothing", suggestion: "--set sr=16000")
      }
      settings.values[String(text[..<split])] = value
    }
    settings.output = invocation.text("output")
    if let path = invocation.text("data"), !isTable(path, invocation) {
      settings.dataShapes = try NumpyArray.shapes(path)
    }
    return settings
  }

  /// The rows of `--data`, without `--labels` and without a check of a CSV's labels.
  /// - Parameter other: The split of a CSV that has another use, and is left out unless `--rows` selects it.
  static func uncheckedRows(
    _ invocation: Invocation, for network: Network, split: String? = nil, apartFrom other: String? = nil
  ) throws -> DataRows {
    guard let path = invocation.text("data") else {
      throw invocation.error("data", "is required", suggestion: "--data digits.csv --features p0:p63")
    }
    let split = split ?? invocation.text("rows")
    return try read(path, invocation, network, split: split, excluding: split == nil ? other : nil)
  }

  /// Refuses the options of CSV files for arrays, and the reverse.
  static func refuseOtherFormatOptions(_ invocation: Invocation) throws {
    guard let path = invocation.text("data") else { return }
    let isTable = isTable(path, invocation)
    try refuse(invocation, ["features", "label", "scale", "rows"], unless: isTable, "unless --data is a CSV")
    try refuse(invocation, ["layout"], unless: !isTable, "on a CSV")
    try refuse(invocation, ["label"], unless: !invocation.isGiven("labels"), "with --labels")
  }

  /// The rows of `--data` with their labels.
  static func rows(
    _ invocation: Invocation, for network: Network, split: String? = nil, apartFrom other: String? = nil
  ) throws -> DataRows {
    var rows = try uncheckedRows(invocation, for: network, split: split, apartFrom: other)
    if let labels = invocation.text("labels") {
      try rows.setLabels(NumpyArray.read(labels), source: labels)
    }
    if !rows.labels.isEmpty {
      let classes = Forward(network).outputs(rows.inputs.rows(0..<1)).classCount
      try rows.checkLabels(classes: classes, source: invocation.text("labels") ?? invocation.required(option: "data"))
    }
    return rows
  }

  /// Rows of an array, with labels from another.
  static func rows(
    _ path: String, labels: String?, _ invocation: Invocation, _ network: Network
  ) throws -> DataRows {
    var rows = try read(path, invocation, network, split: nil)
    if let labels {
      try rows.setLabels(NumpyArray.read(labels), source: labels)
      let classes = Forward(network).outputs(rows.inputs.rows(0..<1)).classCount
      try rows.checkLabels(classes: classes, source: labels)
    }
    return rows
  }

  /// - Throws: A usage error for an option that is given where it would do nothing.
  static func refuse(_ invocation: Invocation, _ names: [String], unless works: Bool, _ reason: String) throws {
    guard !works, let name = names.first(where: invocation.isGiven) else { return }
    throw invocation.error(name, "has no effect \(reason)")
  }

  /// The calibration inputs.
  static func calibrationRows(
    _ invocation: Invocation, for network: Network, standard rows: DataRows,
    named name: String = "the rows that are scored"
  ) throws -> Tensor {
    let split = invocation.text("calibration-rows")
    guard let path = invocation.text("calibration") ?? (split == nil ? nil : invocation.text("data")) else {
      complain("simrun: no --calibration: ranges are taken from \(name)")
      return rows.inputs
    }
    return try read(path, invocation, network, split: split).inputs
  }

  /// Whether data is a table: by its name, or, for a pipe and other names, by the option that only tables have.
  private static func isTable(_ path: String, _ invocation: Invocation) -> Bool {
    let name = path.lowercased()
    if name.hasSuffix(".npy") || name.hasSuffix(".npz") || name.contains(".npz:") { return false }
    return name.hasSuffix(".csv") || name.hasSuffix(".tsv") || invocation.isGiven("features")
  }

  private static func read(
    _ path: String, _ invocation: Invocation, _ network: Network, split: String?, excluding other: String? = nil
  ) throws -> DataRows {
    guard isTable(path, invocation) else {
      if path.hasSuffix(".npz"), network.inputs.count > 1 {
        return try DataRows(NumpyArray.members(path), for: network, source: path)
      }
      let layout = invocation.text("layout").flatMap(DataRows.Layout.init(rawValue:)) ?? .model
      return try DataRows(NumpyArray.read(path), rowShape: network.inputShape, layout: layout, source: path)
    }
    guard let features = invocation.text("features")?.split(separator: ":"), features.count == 2 else {
      throw invocation.error(
        "features", "the first and last feature columns are required", suggestion: "--features p0:p63")
    }
    var columns = DataRows.Columns(
      features: (String(features[0]), String(features[1])), label: invocation.text("label"),
      scale: try scale(invocation), split: split)
    columns.excludedSplit = other
    return try DataRows(csv: path, columns, rowShape: network.inputShape)
  }

  /// A number or a fraction.
  private static func scale(_ invocation: Invocation) throws -> Double {
    let parts = (invocation.text("scale") ?? "1").split(separator: "/", omittingEmptySubsequences: false)
    let numbers = parts.compactMap { Double($0) }
    guard numbers.count == parts.count, parts.count <= 2, numbers.allSatisfy({ $0.isFinite && $0 != 0 }) else {
      throw invocation.error("scale", "'\(invocation.text("scale") ?? "")' is not a number", suggestion: "--scale 1/16")
    }
    return numbers.count == 2 ? numbers[0] / numbers[1] : numbers[0]
  }

  /// Writes a network as bytes that were made of it, and tells which free extents of its model it no longer has free.
  static func write(_ network: Network, _ bytes: [UInt8], to path: String) throws {
    for bound in network.freeExtents.fixed {
      let name = bound.name.isEmpty ? "" : " ('\(bound.name)')"
      complain(
        "simrun: axis \(bound.axis)\(name) of '\(bound.input)' is free in the model and \(bound.value) in \(path): "
          + "its steps, as they are written, depend on it")
    }
    try write(bytes, to: path)
  }

  /// Fails now if a model could not be written to this path, so that no training is lost.
  static func checkOutput(_ path: String?) throws {
    if let path { _ = try OutputFile(path) }
  }

  /// Writes a model.
  static func write(_ bytes: [UInt8], to path: String) throws { try OutputFile.write(bytes, to: path) }
}
