import CommandSupport
import ScenarioFiles
import Scenarios
import Reporting
import SimEngine
import Synchronization
import TextFormats

/// The options that every verb with a scenario takes, and the scenario that they lead to.
enum ScenarioOptions {
  /// Every viewer by turns.
  static let exact = Option.flag("exact", "Run in exact mode, regardless of the scenario's fidelity.")

  static let days = Option.value(
    "days", "N",
    "Run N days in cache-only mode, in place of the scenario's pre-warming and duration. The last week is measured, "
      + "or the last half if that is shorter. The run is extended if its events need more.")

  static let options: [Option] = [
    .value("seed", "N", "Root seed, in place of the scenario's."),
    .repeated(
      "set", "PATH=VALUE",
      "Override one scenario key, for example cdn.edge.policy=lru, or cdn.edge.sites.paris.link=80Gbit/s for an item of a list by its name."
    ),
    .value("until", "DURATION", "Stop after this much simulated time."),
    days,
    exact,
    .value("jobs", "N", short: "j", "Threads; all processors by default. Results do not depend on it."),
  ]

  /// Those of the verbs that plan capacity; they stand for the keys of `cdn.capacity`.
  static let capacity: [Option] = [
    .value("target", "SHARE", "Utilisation that added capacity is sized for, in place of cdn.capacity.target (0.8)."),
    .value(
      "port-sizes", "GBPS,...",
      "Ports that can be bought, in Gbit/s, in place of cdn.capacity.port_sizes (1,10,100,400)."),
  ]

  static func capacityOverrides(_ invocation: Invocation) throws -> [ScenarioOverride] {
    let sizes = try invocation.numbers("port-sizes", in: 0.001...1e6).map { "\"\(Int64(($0 * 1e9).rounded()))bit/s\"" }
    let values = [
      ("target", "target", try invocation.number("target", in: 0.01...1).map { "\($0)" }),
      ("port-sizes", "port_sizes", sizes.isEmpty ? nil : "[\(sizes.joined(separator: ","))]"),
    ]
    return values.compactMap { option, key, value in
      value.map { ScenarioOverride(path: "cdn.capacity.\(key)", value: $0, origin: "--\(option)") }
    }
  }

  /// The arguments that lead another process to the same scenario.
  static func arguments(_ invocation: Invocation) -> [String] {
    var arguments = [invocation.required("SCENARIO")]
    for text in invocation.texts("set") { arguments += ["--set", text] }
    for name in ["seed", "until", "days"] {
      if let text = invocation.text(name) { arguments += ["--\(name)", text] }
    }
    if invocation.flag("exact") { arguments.append("--exact") }
    return arguments
  }

  /// The scenario with the overrides of the command line.
  ///
  /// - Parameters:
  ///   - path: for verbs that take several scenarios.
  ///   - isExact: for verbs that have no `--exact`.
  ///   - isVaried: whether configurations are made from it, which decide whether an override has an effect.
  ///   - variations: those of `--vary`, whose values the scenario may need in order to be valid.
  ///   - extra: the overrides that the verb's own options stand for.
  ///   - runs: how often the command simulates the scenario, for the choice of its mode; `nil` if it varies it.
  static func file(
    _ invocation: Invocation, path: String? = nil, isExact: Bool? = nil, isVaried: Bool = false,
    varying variations: [ExperimentDesign.Variation] = [], with extra: [ScenarioOverride] = [],
    runs: (ScenarioFile) throws -> Int? = { $0.scenario.replications }
  ) throws -> ScenarioFile {
    let isExact = isExact ?? invocation.flag("exact")
    var overrides = try invocation.assignments("set").map {
      ScenarioOverride(path: $0.path, value: $0.value, origin: "--set \($0.path)=\($0.value)")
    }
    overrides = try overridesOfDays(invocation, isExact: isExact, besides: overrides) + overrides + extra
    if let seed = try invocation.integer("seed", in: 0...Int64.max) {
      overrides.append(ScenarioOverride(path: "seed", value: "\(seed)", origin: "--seed \(seed)"))
    }
    if isExact {
      overrides.append(ScenarioOverride(path: "fidelity", value: "exact", origin: "--exact"))
    }
    var file = try read(path ?? invocation.required("SCENARIO"), overrides, varying: variations)
    for note in file.notes { complain(SummaryOption.wrapped("simrun: \(note)")) }
    let shortened = try shortened(file, invocation, varying: variations)
    guard !isVaried, let count = try runs(file) else { return shortened }
    let choice = ModeChoice(for: [shortened], replications: count)
    file = try choice.applied(to: file)
    if file.scenario.vary.isEmpty { warnOfUnusedOverrides(in: [file]) }
    return try choice.applied(to: shortened)
  }

  /// The scenario as far as `--until` lets it run.
  private static func shortened(
    _ file: ScenarioFile, _ invocation: Invocation, varying variations: [ExperimentDesign.Variation]
  ) throws -> ScenarioFile {
    guard let until = try invocation.quantity("until", .duration, in: 1...Int64.max) else { return file }
    guard let shortened = file.ending(after: SimDuration(nanoseconds: until)) else {
      let warmup = DisplayNumber.significant(file.scenario.warmup.seconds)
      throw invocation.error("until", "nothing would be measured: the warm-up lasts \(warmup) s")
    }
    if until > file.scenario.duration.nanoseconds, !variations.contains(where: { $0.path == "duration" }) {
      throw invocation.error(
        "until", "the scenario ends after \(DisplayNumber.significant(file.scenario.duration.seconds / 60)) min",
        suggestion: "--set duration=... makes it longer")
    }
    return shortened
  }

  /// Shared by all scenarios of the command.
  private static let inputs = InputCache()
  /// A pipe can be read only once, and some verbs apply several sets of overrides to its text.
  private static let pipedDocuments = Mutex<[String: JSONText]>([:])

  private static func document(at path: String) throws -> JSONText {
    guard path == "-" || path.hasPrefix("/dev/") else { return try ScenarioFile.document(at: path) }
    return try pipedDocuments.withLock { documents in
      let document = try documents[path] ?? ScenarioFile.document(at: path)
      documents[path] = document
      return document
    }
  }

  private static func read(
    _ path: String, _ overrides: [ScenarioOverride], varying variations: [ExperimentDesign.Variation]
  )
    throws -> ScenarioFile
  {
    let document = try document(at: path)
    do {
      return try ScenarioFile(document, overrides: overrides, inputs: inputs)
    } catch {
      let first = variations.map { key, values in
        var override = ScenarioOverride(path: key, value: values[0], origin: "--vary \(key)=\(values[0])", cause: .vary)
        override.isDefault = true
        return override
      }
      guard !first.isEmpty, let file = try? ScenarioFile(document, overrides: overrides + first, inputs: inputs) else {
        throw error
      }
      return file
    }
  }

  /// - Parameter checksKeys: `false` if the study reports the unused keys itself, once it knows its runs.
  static func warnOfUnusedOverrides(
    in configurations: [ScenarioFile], except used: [String] = [], checksKeys: Bool = true
  ) {
    if let note = ScenarioFile.noteOfExtension(in: configurations) {
      complain(SummaryOption.wrapped("simrun: \(note)"))
    }
    if let note = configurations.first?.noteOfLaterEvents { complain(SummaryOption.wrapped("simrun: \(note)")) }
    for warning in ScenarioFile.warningsOfUnusedOverrides(in: checksKeys ? configurations : [])
    where !used.contains(where: { warning.hasPrefix($0 + " ") }) {
      WarningLog.post(RunWarning("unused-key", warning))
    }
    ScenarioFile.warningsOfShortcuts(in: configurations).forEach(WarningLog.post)
  }

  /// The overrides that `--days` stands for; `--set` may change its warm-up and its history.
  private static func overridesOfDays(_ invocation: Invocation, isExact: Bool, besides others: [ScenarioOverride])
    throws
    -> [ScenarioOverride]
  {
    guard let days = try invocation.integer("days", in: 1...365) else { return [] }
    let conflicts =
      (isExact ? ["--exact"] : []) + (invocation.isGiven("until") ? ["--until"] : [])
      + others.filter { ["fidelity", "duration"].contains($0.path) }.map(\.origin)
    if let conflict = conflicts.first { throw invocation.error("days", "cannot be combined with \(conflict)") }
    return ScenarioOverride.cacheRun(days: Int(days))
  }

  /// Threads to use: as many as asked for, or one a processor.
  static func jobs(_ invocation: Invocation) throws -> Int {
    try invocation.integer("jobs", in: 1...1_024).map(Int.init) ?? ReplicationPool.processors
  }

  /// Replications to run: as many as asked for, or as the scenario says.
  static func replications(_ invocation: Invocation, _ file: ScenarioFile? = nil) throws -> Int {
    try invocation.integer("replications", in: 1...1_000_000).map(Int.init) ?? file?.scenario.replications ?? 1
  }
}
