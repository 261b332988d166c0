import CommandSupport
import Glibc
import QuantEval
import Reporting
import TextFormats

/// The file that `quant eval --export-qdq` writes: the chosen configuration as a runtime runs it.
struct QuantExport {
  let path: String
  /// Time a row takes in onnxruntime on one thread; `nil` where it is not installed.
  let milliseconds: Double?
  /// The same of the float network.
  let floatMilliseconds: Double?

  /// What may go wrong where the file runs.
  private(set) var warnings: [String] = []

  var fact: Fact {
    let time = milliseconds.map { ", which needs \(DisplayNumber.amount($0, "ms")) a row in onnxruntime" }
    return Fact("Exported", path + (time ?? ""))
  }

  static let signedOption = Option.flag(
    "signed-weights",
    "Export 8-bit weights as int8, as some runtimes require. onnxruntime's sums then saturate on x86 without VNNI.")

  /// - Throws: A usage error for `--signed-weights` without an export.
  static func encoding(_ invocation: Invocation, packsInt4: Bool) throws -> WeightEncoding {
    try QuantData.refuse(
      invocation, ["signed-weights"], unless: invocation.isGiven("export-qdq"), "without --export-qdq")
    return WeightEncoding(packsInt4: packsInt4, isSigned: invocation.flag("signed-weights"))
  }

  /// Reads an export with signed weights back, and counts the layers whose sums can saturate; `nil` if there are none.
  static func saturationWarning(_ file: [UInt8], of network: Network, path: String) -> String? {
    var settings = ModelSettings()
    settings.findsFreeExtents = false
    for input in network.inputs {
      settings.shapes[input.name] = input.rowShape
      if let axis = input.batchAxis { settings.shapes[input.name]?.insert(nil, at: axis) }
    }
    do {
      let format = try OnnxReader.network(bytes: file, source: path, settings: settings).storedFormat
      return QuantData.saturationWarning(
        format, path: path, cure: "export without --signed-weights, or with 7-bit weights")
    } catch {
      return "\(path) could not be tested for sums that saturate without VNNI: \(error)"
    }
  }

  /// Writes the file; `nil` if none is asked for.
  init?(_ study: EvaluationStudy, _ choice: QuantChoice, _ invocation: Invocation) throws {
    guard let path = invocation.text("export-qdq") else { return nil }
    if let failure = choice.chosen.failure { throw failure }
    try QuantData.write(study.network, choice.file, to: path)
    self.path = path
    if choice.encoding.isSigned, let warning = Self.saturationWarning(choice.file, of: study.network, path: path) {
      warnings.append(warning)
    }
    milliseconds = RuntimeClock.milliseconds(path, study.network)
    guard milliseconds != nil else {
      floatMilliseconds = nil
      return
    }
    // The float model is only timed, so it stays under its temporary name.
    let float = try AtomicFile(path)
    defer { float.discard() }
    try float.write(OnnxWriter.bytes(study.network))
    try float.flush()
    floatMilliseconds = RuntimeClock.milliseconds(float.temporaryPath, study.network)
  }
}

/// How long onnxruntime takes for a model, if python3 has it.
enum RuntimeClock {
  /// Asks for the least of some runs of one row on one thread.
  private static let program = """
    import sys, time
    import numpy as np, onnxruntime as ort
    options = ort.SessionOptions()
    options.intra_op_num_threads = 1
    options.log_severity_level = 3
    session = ort.InferenceSession(sys.argv[1], options)
    kinds = {'tensor(float)': np.float32, 'tensor(int32)': np.int32, 'tensor(int64)': np.int64}
    shapes = [[int(e) for e in shape.split('x') if e] for shape in sys.argv[2:]]
    feed = {i.name: np.ones(shape, kinds[i.type]) for i, shape in zip(session.get_inputs(), shapes)}
    times, end = [], time.perf_counter() + 2
    while len(times) < 3 or len(times) < 100 and time.perf_counter() < end:
        start = time.process_time(); session.run(None, feed); times.append(time.process_time() - start)
    print(min(times) * 1e3)
    """

  /// CPU milliseconds a row of the extents that a network was read for.
  static func milliseconds(_ path: String, _ network: Network) -> Double? {
    let shapes = network.inputs.map { input in
      var shape = input.rowShape
      if let axis = input.batchAxis { shape.insert(network.fixedBatch ?? 1, at: axis) }
      return quoted(shape.map(String.init).joined(separator: "x"))
    }
    func quoted(_ text: String) -> String {
      "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "'\\''") + "'"
    }
    guard
      let pipe = popen(
        "python3 -c \(quoted(program)) \(quoted(path)) \(shapes.joined(separator: " ")) 2>/dev/null", "r")
    else { return nil }
    var bytes = [UInt8](repeating: 0, count: 64)
    let count = fread(&bytes, 1, bytes.count, pipe)
    guard pclose(pipe) == 0 else { return nil }
    return Double(String(decoding: bytes[..<count], as: UTF8.self).filter { !$0.isWhitespace })
  }
}
