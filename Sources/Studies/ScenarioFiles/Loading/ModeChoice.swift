import Platform
import Scenarios
import TextFormats

/// The mode and the sampling rates that the budget of work gives to all runs of a command.
///
/// An omitted `fidelity` becomes the most exact way that fits: exact mode, fast mode with everyone played, or a sample.
/// A stated shortcut stays, unless it is known to fail for the scenario and a more exact way fits.
package struct ModeChoice {
  /// For every run of the command; empty if the scenarios are simulated as they are written.
  package private(set) var overrides: [ScenarioOverride] = []

  private var runs: [(scenario: Scenario, catalog: Catalog)]
  private let files: [ScenarioFile]
  /// The work that one replication of all runs may take.
  private let budget: Double

  /// Fast mode is chosen only if it saves a fifth of the work; a few live viewers take as long in both modes.
  private static let worthwhileShare = 0.8
  /// The rates that are tried for a policy that sampling distorts.
  private static let cacheRates = [1, 3, 7, 13, 31, 61, 127, 251, 499]
  /// A denser sample of the segments may take this share of the budget, which leaves room for a study's extra runs.
  private static let cacheShare = 1.0 / 3

  /// - Parameters:
  ///   - files: the designs of the command.
  ///   - onlyForTrouble: whether the runs only measure what players see, for which any sample holds outside trouble.
  package init(
    for files: [ScenarioFile], replications: Int, budget: Double = Work.budget, onlyForTrouble: Bool = false
  ) {
    self.files = files.filter { $0.scenario.kind == .platform }
    self.budget = budget / Double(replications)
    runs = self.files.map { ($0.scenario, $0.catalog) }
    guard !runs.isEmpty else { return }
    if !runs.contains(where: \.scenario.runsCachesOnly), !isVaried("fidelity") {
      if self.files.contains(where: { $0.states("fidelity") }) {
        replaceFastMode()
        if overrides.isEmpty, !onlyForTrouble { replaceSample() }
      } else {
        chooseMode()
      }
    }
    if !onlyForTrouble { chooseCacheRate() }
  }

  package func applied(to file: ScenarioFile) throws -> ScenarioFile {
    overrides.isEmpty || file.scenario.kind != .platform ? file : try file.with(overrides)
  }

  private func isVaried(_ key: String) -> Bool { files.contains { $0.varied.contains { $0.path == key } } }

  private func work(with change: (inout Scenario) -> Void = { _ in }) -> Double {
    runs.reduce(0) { sum, run in
      var scenario = run.scenario
      change(&scenario)
      return sum + Work.of(scenario, catalog: run.catalog)
    }
  }

  private mutating func set(_ path: String, _ value: String, note: String?, change: (inout Scenario) -> Void) {
    var override = ScenarioOverride(path: path, value: value, origin: "the compute budget", cause: .chosen(note: note))
    override.isDefault = true
    overrides.append(override)
    for index in runs.indices { change(&runs[index].scenario) }
  }

  private mutating func chooseMode() {
    let exact = work()
    guard exact > budget else { return }
    let samples = work { $0.mode = .fast } > budget && !files.contains { $0.has("viewers.sample_rate") }
    func change(_ scenario: inout Scenario) {
      scenario.mode = .fast
      if samples { scenario.viewers.chosenSampleRate = .name("auto") }
    }
    guard work(with: change) <= Self.worthwhileShare * exact else { return }
    set(
      "fidelity", "fast", note: "fast, because exact mode would take too long (--exact insists on it)", change: change)
    if samples { set("viewers.sample_rate", "auto", note: nil, change: change) }
  }

  private mutating func replaceFastMode() {
    let settings = runs.filter(\.scenario.runsFast).compactMap(\.scenario.settingThatFastModeMisjudges)
    guard let setting = settings.first, work(with: { $0.mode = .exact }) <= budget else { return }
    set("fidelity", "exact", note: "exact, because fast mode mispredicts \(setting)") { $0.mode = .exact }
  }

  private mutating func replaceSample() {
    func playEveryone(_ scenario: inout Scenario) { scenario.viewers.chosenSampleRate = .number(1) }
    guard files.contains(where: { $0.viewerSampleRate > 1 && $0.scenario.hasSlowMisses(pattern: $0.pattern) }),
      !isVaried("viewers.sample_rate"), work(with: playEveryone) <= budget
    else { return }
    set("viewers.sample_rate", "1", note: "all players are simulated, because misses are slow", change: playEveryone)
  }

  private mutating func chooseCacheRate() {
    guard runs.contains(where: { $0.scenario.samplesCaches && $0.scenario.hasPolicyThatSamplingDistorts }),
      !files.contains(where: { $0.states("cdn.sample_rate") })
    else { return }
    let usual = runs.map { SegmentSample.rate(scenario: $0.scenario, catalog: $0.catalog) }.min() ?? 1
    let limit = min(budget, work() + Self.cacheShare * budget)
    guard
      let rate = Self.cacheRates.prefix(while: { $0 < usual }).first(where: { rate in
        work { $0.cdn.chosenSampleRate = rate } <= limit
      })
    else { return }
    set("cdn.sample_rate", "\(rate)", note: nil) { $0.cdn.chosenSampleRate = rate }
  }
}

extension ScenarioFile {
  fileprivate func has(_ key: String) -> Bool { document.place(of: key) != nil }

  /// Whether the user has given a mode or a sampling rate, and has not left it to simrun.
  package func states(_ key: String) -> Bool {
    if case .chosen? = overrides.last(where: { $0.path == key })?.cause { return false }
    return switch key {
    case "viewers.sample_rate": has(key) && scenario.viewers.sampleRate != nil
    case "cdn.sample_rate": scenario.cdn.sampleRate != nil
    default: has(key)
    }
  }

  /// Why the budget of work has chosen its mode, for the summary.
  package var modeNotes: [String] {
    overrides.compactMap { if case .chosen(let note) = $0.cause { note } else { nil } }
  }
}
