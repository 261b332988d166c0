import Reporting
import SimEngine
import TextFormats

/// Runs the commands that the laws need for one platform and one seed, each only once, and collects the violations.
final class LawTrial {
  let platform: RandomPlatform
  /// What the current law has run, and found to be wrong.
  private(set) var commands: [String] = []
  private(set) var violations: [String] = []
  /// What the laws have left unchecked, and why.
  var remarks: [String] = []

  let seed: Int
  private let folder: OutputDirectory
  private let outputs: String
  private let execute: LawStudy.Execute
  private var files: [String: String] = [:]
  private var known: [[String]: CommandResults] = [:]

  /// - Parameters:
  ///   - folder: keeps the scenario files, so that the commands can be repeated.
  ///   - outputs: the folder for the results of the commands.
  init(
    _ platform: RandomPlatform, seed: Int, folder: OutputDirectory, outputs: String, execute: @escaping LawStudy.Execute
  ) {
    self.platform = platform
    self.seed = seed
    self.folder = folder
    self.outputs = outputs
    self.execute = execute
  }

  /// Reuses the files that another trial has written; one that this process has read cannot be written again.
  func adoptFiles(of other: LawTrial) { files.merge(other.files) { own, _ in own } }

  func check(_ law: Law) throws {
    (commands, violations) = ([], [])
    do { try law.check(self) } catch let failure as CommandResults.Failure { violations.append(failure.description) }
  }

  /// The path of a platform's scenario; its name depends only on its content.
  func file(_ platform: RandomPlatform) throws -> String {
    try file(platform.scenario.text(indented: true) + "\n", suffix: "json")
  }

  /// The path of a file with some text, beside the scenarios.
  func file(_ text: String, suffix: String) throws -> String {
    if let path = files[text] { return path }
    let hash = text.utf8.reduce(UInt32(2_166_136_261)) { ($0 ^ UInt32($1)) &* 16_777_619 }
    let name = "\(String(hash, radix: 16)).\(suffix)"
    try folder.write(text, to: name)
    files[text] = folder.path(of: name)
    return folder.path(of: name)
  }

  /// Fits an export or a scenario, and returns the path of the scenario and what was printed.
  func fit(_ input: String, suffix: String = "csv") throws -> (scenario: String, output: String) {
    let scenario = folder.path(of: suffix == "csv" ? "fitted/service.json" : "matched/\(seed).json")
    let arguments = try ["fit", file(input, suffix: suffix), "--no-html", "--force", "-o", scenario]
    commands.append(ArgumentLine.text(["simrun"] + arguments))
    let (text, status) = try execute(arguments)
    guard status == 0 else { throw CommandResults.Failure(description: "simrun fit fails: \(text.shortened(to: 300))") }
    return (scenario, text.split(whereSeparator: \.isWhitespace).joined(separator: " "))
  }

  /// Runs `simrun VERB` on a variant of the platform, or on the platform itself.
  ///
  /// - Parameters:
  ///   - days: the value of `--days`; `nil` for none.
  ///   - shared: the name of a results folder that several commands write to.
  func simrun(
    _ verb: String, _ variant: RandomPlatform? = nil, file path: String? = nil, days: Int? = 2,
    set settings: [String] = [], with options: [String] = [], into shared: String? = nil
  ) throws -> CommandResults {
    let arguments =
      try [verb, path ?? file(variant ?? platform), "--seed", "\(seed)"] + (days.map(Self.options) ?? [])
      + settings.flatMap { ["--set", $0] } + options
    if case let command = ArgumentLine.text(["simrun"] + arguments), !commands.contains(command) {
      commands.append(command)
    }
    if shared == nil, let results = known[arguments] { return results }
    let output = "\(outputs)/\(seed)-\(shared ?? "\(known.count)")"
    let jobs = options.contains("--jobs") ? [] : ["--jobs", "1"]
    let (text, status) = try execute(arguments + jobs + ["--no-html", "--force", "--out", output])
    try Interruption.check()
    guard status == 0 else {
      let message = text.split(separator: "\n").joined(separator: " ").shortened(to: 300)
      throw CommandResults.Failure(
        description: "simrun \(verb) exits with status \(status): \(message)")
    }
    let results = CommandResults(
      folder: output, output: text.split(whereSeparator: \.isWhitespace).joined(separator: " "))
    if shared == nil { known[arguments] = results }
    return results
  }

  /// A comparison would lengthen the warm-up, and so have other caches than the runs that a law checks it against.
  private static func options(days: Int) -> [String] { ["--days", "\(days)", "--set", "cdn.history=0s"] }

  func expect(_ holds: Bool, _ otherwise: @autoclosure () -> String) {
    if !holds { violations.append(otherwise()) }
  }

  /// Expects two values to differ by at most a share of the larger one, plus a margin.
  func expect(_ what: String, _ found: Double, equals wanted: Double, within share: Double, plus margin: Double = 0) {
    expect(
      abs(found - wanted) <= share * max(abs(found), abs(wanted)) + margin,
      "\(what) is \(Self.text(found)) instead of \(Self.text(wanted))")
  }

  func expect(_ what: String, _ found: Double, atMost limit: Double) {
    expect(found <= limit, "\(what) is \(Self.text(found)), above \(Self.text(limit))")
  }

  /// Hardware, delivery and upstream traffic are compared separately, because fixed costs would hide errors.
  func expectBill(_ what: String, _ found: CommandResults, equals wanted: CommandResults, delivery share: Double = 0.1)
    throws
  {
    let (one, other) = try (found.bill, wanted.bill)
    expect("the cost of hardware \(what)", one.hardware, equals: other.hardware, within: 0.001)
    // A line of the bill that is a small part of it may differ more, such as that of a rare overflow.
    let margin = 0.01 * (other.delivery + other.upstream)
    expect("the cost of delivery \(what)", one.delivery, equals: other.delivery, within: share, plus: margin)
    guard try (found.warnings + wanted.warnings).allSatisfy({ $0 != "cold-cache" && $0 != "fewer-viewers" }) else {
      return
    }
    expect("the cost of upstream traffic \(what)", one.upstream, equals: other.upstream, within: 0.4, plus: margin)
  }

  private static func text(_ number: Double) -> String { DisplayNumber.significant(number, digits: 4) }
}
