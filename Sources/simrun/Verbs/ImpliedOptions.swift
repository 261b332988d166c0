import CommandSupport
import Reporting
import ScenarioFiles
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
  /// The designs beside the grid of `variations`.
  private(set) var rows: [[ExperimentDesign.Setting]] = []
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
    rows = comparison.rows
    if let option = try Self.cacheRunOption(for: file, given) { add(option.name, option.value) }
    for setting in comparison.settings { add("set", setting) }
    if !added.isEmpty { file = try read(invocation) }
    // A policy that --set gives is today's.
    file = file.allowingVariation(of: variations.map(\.path))
    hasOneCatalog = !given.isGiven("replications") && PolicyComparison.isLarge(file)
    if hasOneCatalog { add("replications", "1") }
  }

  /// The option that makes a played scenario a cache run, unless the command line chooses the mode.
  static func cacheRunOption(for file: ScenarioFile, _ given: Invocation) throws -> (name: String, value: String)? {
    let keys = try given.assignments("set").map(\.path)
    guard !file.scenario.runsCachesOnly, given.givenFlags.isDisjoint(with: ["exact", "shadow"]),
      !keys.contains("fidelity")
    else {
      return nil
    }
    let keepsPeriod =
      file.scenario.cdn.statedHistory ?? .zero > .zero || given.isGiven("until") || keys.contains("duration")
    return keepsPeriod ? ("set", "fidelity=caches") : ("days", "\(PolicyComparison.days(for: file))")
  }

  private mutating func add(_ option: String, _ value: String) {
    invocation = invocation.adding(option, value)
    added.append(ArgumentLine.text(["--\(option)", value]))
  }

  /// The lines that the result has about them; a shell takes the options as they are printed.
  var remarks: [String] {
    var lines = [rows.isEmpty ? "Options:" : "Options for the policies:"]
    func append(_ text: String, isNewWord: Bool) {
      let (last, gap) = (lines.removeLast(), isNewWord ? " " : "")
      let fits = last.count + gap.count + text.count + 2 <= Screen.width()
      lines += fits ? [last + gap + text] : [last + gap + "\\", gap + gap + text]
    }
    for option in added { append(option, isNewWord: true) }
    for (path, values) in variations {
      let pieces = values.enumerated().map {
        ArgumentLine.text([($0 == 0 ? "\(path)=" : "") + $1 + ($0 + 1 < values.count ? "," : "")])
      }
      let whole = "--vary " + pieces.joined()
      let parts =
        whole.count + (variations.count > 1 ? 4 : 2) <= Screen.width()
        ? [whole] : ["--vary " + pieces[0]] + pieces.dropFirst()
      for (index, part) in parts.enumerated() { append(part, isNewWord: index == 0) }
    }
    return (hasOneCatalog ? ["A platform this large gets one catalog, so the intervals leave out other titles."] : [])
      + lines
  }
}
