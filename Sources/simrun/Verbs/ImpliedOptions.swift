import Scenarios
import SimEngine
import Studies
import TextFormats

/// The options that `simrun compare SCENARIO` stands for without `--vary`.
struct ImpliedOptions {
  /// The command line with them, and its scenario.
  private(set) var invocation: Invocation
  private(set) var file: ScenarioFile
  let variations: [ExperimentDesign.Variation]
  private var added: [String] = []
  private var hasOneCatalog = false

  /// - Parameter read: loads the scenario of a command line.
  init(_ given: Invocation, read: (Invocation) throws -> ScenarioFile) throws {
    (invocation, file) = (given, try read(given))
    let scenario = file.scenario
    guard scenario.vary.isEmpty else {
      variations = scenario.vary.map { ($0.path, $0.values) }
      return
    }
    guard let comparison = PolicyComparison(file) else {
      let examples = PolicyComparison.alternatives(for: file).map { "--vary \($0)" }
      throw given.error(
        "there are no cache policies to compare, because this scenario has no caches of its own for on-demand titles",
        suggestion: "vary something else: \(examples.joined(separator: ", or "))")
    }
    variations = comparison.variations
    let keys = try given.assignments("set").map(\.path)
    if !scenario.runsCachesOnly, !given.flag("exact"), !given.flag("shadow"), !keys.contains("fidelity") {
      let keepsPeriod = scenario.cdn.history > .zero || given.isGiven("until") || keys.contains("duration")
      if keepsPeriod { add("set", "fidelity=caches") } else { add("days", "\(PolicyComparison.days(for: file))") }
    }
    for setting in comparison.settings { add("set", setting) }
    if !added.isEmpty { file = try read(invocation) }
    // A policy that --set gives is today's.
    file = file.allowingVariation(of: variations.map(\.path))
    hasOneCatalog = !given.isGiven("replications") && PolicyComparison.isLarge(file)
    if hasOneCatalog { add("replications", "1") }
  }

  private mutating func add(_ option: String, _ value: String) {
    invocation = invocation.adding(option, value)
    added += ["--\(option)", value]
  }

  /// What the result says about them.
  var remarks: [String] {
    let varied = variations.flatMap { ["--vary", "\($0.path)=\($0.values.joined(separator: ","))"] }
    let note = "A platform this large gets one catalog; --replications 4 --set catalog.redrawn=true tries four."
    return (hasOneCatalog ? [note] : []) + ["Options: \(ArgumentLine.text(varied + added))"]
  }
}
