import CommandSupport
import Runs
import ScenarioFiles
import TextFormats

/// `simrun init [NAME]`: start from an example scenario.
enum InitVerb {
  static let verb = Verb(
    "init", "Copy an example scenario with its media into the current folder.",
    discussion: """
      Without a name, lists the starters and then the examples by topic. No file is overwritten: if a different file \
      has the name of one that the example needs, nothing is written and the exit status is 74. \
      A scenario names a hidden JSON Schema beside it, with which editors complete its keys.
      """,
    operands: [Operand("NAME", "The example to copy.", count: 0...1)],
    options: [OutputFormat.option],
    examples: [
      Example("simrun init service", "Write service.json, a commented starter for your own service."),
      Example("simrun init", "List the examples."), Example("simrun init peak", "Write peak.json and clip/."),
      Example("simrun init quant", "Write models and data for simrun quant."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let examples = ExampleScenarios(near: SourceRevision.executablePath)
    guard let given = invocation.operand("NAME") else {
      let list = try ExampleList(examples)
      if TerminalSummary.isWanted(invocation) {
        TerminalSummary.show(list.screen)
      } else {
        try OutputFormat.show(list.table(), invocation)
      }
      return .success
    }
    guard let name = examples.names.first(where: { given == $0 || given == "\($0).json" }) else {
      guard examples.installedFolder != nil else {
        throw FileError(
          .find, path: examples.expectedFolder,
          reason:
            "the examples are not installed; only 'simrun init service', 'broadcaster' and 'buyer' work without them")
      }
      throw invocation.error(
        "there is no example '\(given)'",
        suggestion: NameSuggestion.phrase(for: given, in: examples.names)
          ?? "the examples are \(examples.names.joined(separator: ", "))")
    }
    let count = try examples.copy(name, to: ".", version: Simrun.version.number).count
    let record = [ExampleScenarios.export, ExampleScenarios.log].first { $0.name == name }
    let isModel = name == ExampleScenarios.models.name
    let file = record?.file ?? (isModel ? ExampleScenarios.models.files[0] : "\(name).json")
    printText("\(file): \(count) file\(count == 1 ? "" : "s") written")
    if record != nil {
      printText("  fit a scenario:     simrun fit \(file) -o mine/service.json")
    } else if isModel {
      printText("  Quantize it to 8 and 4 bits:")
      printText("  simrun quant eval \(file) --data digits.csv --features p0:p63 --label label --scale 1/16 \\")
      printText("    --rows test --calibration-rows calib --bits 8,4")
    } else if name == StarterScenario.name {
      printText("  Put your own numbers into it, and then ask:")
      printText("  the cost?     simrun \(file)")
      printText("  what to add?  simrun headroom \(file)")
      printText("  which disks?  simrun compare \(file) --vary cdn.edge.disk_factor=1,2,4")
      printText("  If it states today's figures, calibrate it first, and use matched.json instead:")
      printText("                simrun fit \(file) -o matched.json")
    } else if let starter = StarterScenario.all.first(where: { $0.name == name }) {
      printText("  Put your own numbers into it, and then ask:")
      for question in starter.text.matches(of: /simrun what-if .*/) { printText("  \(question.output)") }
    } else {
      printText("  estimate its size:  simrun explain \(file)")
      printText("  run it:             simrun \(file)")
    }
    if !StarterScenario.all.contains(where: { $0.name == name }) { printText("  other examples:     simrun init") }
    return .success
  }
}
