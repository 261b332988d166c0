import Advice
import Findings
import Glibc
import Platform
package import Reporting
package import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun fit SCENARIO`: writes a copy of a scenario that meets the figures of its `today`.
package struct TodayFit {
  private let targets: TodayTargets
  private let output: String
  let before: TodayRun
  let matched: TodaySearch.Candidate
  /// Empty unless the exponent was matched; a shape that cannot give the hit ratio is `nil`.
  private var shapes: [MatchedShape?] = []
  private(set) var runCount = 0
  private let isUnchanged: Bool
  private let earlyWarnings: [RunWarning]

  /// The announced number of runs; the search decides the real one.
  private static let typicalRuns = 9
  /// The warnings that something other than the disk evicts.
  private static let codesOfOtherEvictions = ["nginx-inactive", "nginx-keys-zone"]

  /// What makes a played scenario the cache run of a `compare` without options.
  private static func comparedDays(of file: ScenarioFile) -> [ScenarioOverride] {
    guard PolicyComparison(file) != nil else { return [.shadow] }
    guard file.scenario.cdn.statedHistory ?? .zero > .zero else {
      return ScenarioOverride.cacheRun(days: PolicyComparison.days(for: file))
    }
    return [ScenarioOverride(path: "fidelity", value: "caches", origin: "--set fidelity=caches")]
  }

  /// The same run with a coarser sample of its caches; `nil` if the user has chosen the rate, or none is coarser.
  private static func coarse(_ file: ScenarioFile) -> ScenarioFile? {
    let rate = SegmentSample.rateOfSearch(file.scenario, catalog: file.catalog)
    guard let usual = file.automaticSampleRate, rate > usual else { return nil }
    return file.changed { $0.cdn.chosenSampleRate = rate }
  }

  /// Whether a file is meant as a scenario, even a faulty one, and not as a log or an export.
  package static func isScenario(_ path: String) -> Bool {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_size <= InputLimits.scenarioBytes,
      let bytes = OpenedFiles.ignoring({ try? InputFile.text(path, limit: InputLimits.scenarioBytes) }),
      JSONText.begins(bytes, with: "{`")
    else { return false }
    let head = String(decoding: bytes.prefix(1 << 14) + bytes.suffix(1 << 14), as: UTF8.self)
    return head.contains(#/"(?:today|viewers)"\s*:\s*\{/#) && !head.contains(#/\}\s*\{/#)
      || head.contains(#/"(?:memberships|warmup)"\s*:/#)
  }

  /// - Parameter warn: receives the warnings of the first run that would make the search worthless.
  /// - Throws: `InputError` for figures that cannot hold together; nothing is written then.
  package init(path: String, writing output: String, on scheduler: RunScheduler, warn: (String) -> Void) throws {
    let inputs = InputCache()
    let file = try ScenarioFile(ScenarioFile.document(at: path), overrides: [], inputs: inputs)
    let original = ScenarioText(bytes: try InputFile.text(path, limit: InputLimits.scenarioBytes))
    try OpenedFiles.checkWritable(output)
    let targets = try TodayTargets(file)
    var count = 0
    func run(_ file: ScenarioFile, onDaysOf other: ScenarioFile? = nil, isCoarse: Bool = false) throws -> TodayRun {
      defer { count += 1 }
      let cacheRun = file.scenario.runsCachesOnly ? file : try file.with(Self.comparedDays(of: other ?? file))
      if count == 0 { try scheduler.announce(cacheRun, runs: Self.typicalRuns) }
      let coarse = isCoarse ? Self.coarse(cacheRun) : nil
      let results = try scheduler.results(of: coarse ?? cacheRun, title: "calibrating, run \(count + 1)")
      return TodayRun(file, results: results, isCoarse: coarse != nil)
    }
    (self.targets, self.output, before) = (targets, output, try run(file))
    earlyWarnings = before.replication.warnings.filter { Self.codesOfOtherEvictions.contains($0.code) }
    for line in earlyWarnings.lines() {
      warn(
        line
          + (targets.ofExponent == nil
            ? "" : "; unless your server does the same, the fitted popularity will be too steep"))
    }
    var search = TodaySearch(from: .init(text: original, run: before), to: targets)
    matched = try search.solve {
      try run(ScenarioFile(JSONText(lenient: $0.bytes, source: path), overrides: [], inputs: inputs), isCoarse: $1)
    }
    var text = matched.text
    for shape in PopularityShape.allCases where targets.ofExponent != nil {
      let base = matched.run
      let solved = try shape.solve(like: base) { try run($0, onDaysOf: base.file, isCoarse: $1) }
      shapes.append(solved)
      guard solved != shape.stored(in: file.scenario) else { continue }
      text.set("today.\(shape.rawValue)", to: solved.map(MatchedShape.settings.resolved) ?? .null)
    }
    (isUnchanged, runCount) = (text == original, count)
    _ = try OutputDirectory(ScenarioFile.path(of: ".", beside: output))
    text.move(file, to: output)
    try OutputFile.write(text.bytes, to: output)
  }

  /// Each figure as stated, before and after, with the setting that it has changed.
  package func screen(width: Int = Screen.width()) -> Screen {
    var screen = Screen(width: width)
    let (check, scenario) = (TodayCheck([matched.run.replication]), matched.run.file.scenario)
    let verdict = check.facts(subject: output).first?.text ?? "\(output) has none of the stated figures"
    let met = check.stated.count { check.meets($0.kind) }
    let partly =
      "\(output) matches \(met) of \(check.stated.count) stated figures, and differs in \(check.verdict.differences)"
    screen.paragraph(
      (check.verdict.hasDifferences && met > 0 ? partly : verdict) + (isUnchanged ? "; nothing was changed" : ""),
      hanging: 2)
    screen.gap()
    var table = MarkedTable([
      .init("", .text), .init("stated"), .init("before"), .init("after"), .init("setting", .text),
    ])
    for figure in check.stated {
      let kind = figure.kind
      let checked = "only checked" + (targets.reasonForChecking(kind).map { ": \($0)" } ?? "")
      let changes = targets.solved.contains(kind) ? matched.changes[kind] ?? [] : [checked]
      let values = [figure.value, before[kind], matched.run[kind]].map { kind.text($0, in: targets.currency) }
      table.append(([kind.name] + values + [changes.first ?? "unchanged"]).map { .init($0) })
      for change in changes.dropFirst() { table.append(["", "", "", "", .init(change)]) }
    }
    screen.table(table, continues: true)
    screen.gap()
    for remark in remarks(check) { screen.paragraph(remark, hanging: 2) }
    if !scenario.runsCachesOnly {
      let days = Self.comparedDays(of: matched.run.file).first { $0.cause == .days }
      let period = days.map { "with \($0.origin), as in compare" } ?? "of the scenario's period"
      screen.paragraph("These are cache-only runs \(period); simulated players may differ a little.")
    }
    let warnings = ResultFiles.Configuration(matched.run.file, replications: [matched.run.replication]).warnings
    let said = earlyWarnings.map(\.code)
    for line in warnings.filter({ !said.contains($0.code) }).lines() { screen.paragraph(line, hanging: 2) }
    screen.paragraph("Made \(runCount) run\(runCount == 1 ? "" : "s"). Next: simrun \(output)")
    return screen
  }

  private func remarks(_ check: TodayCheck) -> [String] {
    let parts = BillText.split(MetricSummary([matched.run.replication]), limit: 3).map {
      " The simulated one is \($0)."
    }
    let remarks: [(Bool, String)] = [
      (check.verdict.differs(.bill), "Check the prices, and what your bill includes." + (parts ?? "")),
      (
        check.verdict.differs(.peakViewers) && check.meets(.peakTraffic),
        "Your viewers have another bit rate at the peak than on average, or are counted in another way."
      ),
      (
        !shapes.isEmpty && !shapes.contains(nil),
        "Two other shapes of popularity with this hit ratio are stored in today; they give savings a range."
      ),
      (
        shapes.contains(nil),
        "The other shapes of popularity cannot both give this hit ratio, so savings will have no range."
      ),
    ]
    return remarks.filter(\.0).map(\.1)
  }
}
