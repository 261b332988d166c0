import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// The lines that end a run: the figures that a reader looks for first, with their intervals over the replications.
package struct EndSummary: Sendable {
  /// The text, a dozen lines.
  package let text: String

  init(
    scenario: Scenario, timeline: ScenarioTimeline, outcome: ReplicationStudy.Outcome, warnings: [RunWarning],
    interruption: String?,
    machine: ProcessMeasure, directory: String
  ) {
    let replications = outcome.replications
    guard let first = replications.first else {
      text = "nothing was run\n"
      return
    }
    let figures = MetricSummary(replications)
    let scale = PlatformScale(scenario: scenario)
    var lines: [(String, String)] = []
    lines.append(
      (
        "simulated",
        (scenario.kind == .platform ? "\(scale.keptSites) of \(scale.allSites) edge sites, " : "")
          + MetricSummary.duration(first.reached.seconds)
          + (replications.count > 1
            ? ", \(replications.count) replications (means +- 95 % half-widths)"
            : figures.hasSamplingErrors ? " (+- 95 % sampling errors)" : "")
      ))
    lines += Self.figures(figures)
    lines += warnings.map {
      $0.code == RunWarning.coldCache
        ? (SummaryLine.coldCache.rawValue, "warning: " + $0.text) : (SummaryLine.warning.rawValue, $0.text)
    }
    if let bill = BillText.month(figures) { lines.append(("cost", bill)) }
    if let parts = BillText.split(figures) { lines.append(("cost parts", parts)) }
    if let investment = figures.mean(Metrics.investment.total), investment > 0,
      let perGB = figures.mean(Metrics.investment.perGB)
    {
      lines.append(("investment", "\(Money.text(investment)); with its write-off, a GB costs \(Money.text(perGB))"))
    }
    if let text = Self.simplifications(of: scenario) { lines.append(("assumes", text)) }
    if let setting = scenario.settingThatNeedsExactMode {
      lines.append((SummaryLine.fidelity.rawValue, "exact: fast mode does not support \(setting)"))
    }
    let leaving = first.timeseries.filter {
      $0.entity == "all" && $0.metric == Metrics.viewers.leaving.name
        && $0.component == Metrics.viewers.leaving.component
    }
    let losses = FailureLosses(timeline, leaving: leaving.map { (endS: $0.timeS ?? 0, perSecond: $0.value) })
    if !leaving.isEmpty, let text = losses.text(figures, axis: timeline.axis) { lines.append(("failures", text)) }
    if let limit = PlatformLimit(figures).summary { lines.append(("limit", limit)) }
    if let precision = outcome.precision { lines.append(("precision", precision.text)) }
    if outcome.reused > 0 {
      lines.append(("reused", "\(outcome.reused) of \(replications.count) replications from the output folder"))
    }
    let events = replications.reduce(UInt64(0)) { $0 + $1.events }
    let rate = DisplayNumber.scaled(Double(events) / max(machine.wallSeconds, 1e-9))
    // A run of the caches has no events.
    let hasEvents = !scenario.runsCachesOnly
    lines.append(
      (
        "run",
        (hasEvents ? "\(DisplayNumber.scaled(Double(events))) events in " : "")
          + "\(DisplayNumber.significant(machine.wallSeconds, digits: 3)) s"
          + (hasEvents && outcome.reused == 0 ? ", \(rate) events/s" : "")
          + ", \(machine.peakMemoryBytes / 1_000_000) MB"
      ))
    lines.append(("digest", replications.map { RunManifest.text(digest: $0.digest) }.joined(separator: " ")))
    lines.append(("results", directory))
    let width = lines.map(\.0.count).max() ?? 0
    var text = scenario.name
    if let interruption { text += " (INCOMPLETE: \(interruption))" }
    text += "\n"
    for (label, line) in lines {
      text += "  " + label + String(repeating: " ", count: width - label.count + 2) + line + "\n"
    }
    self.text = text
  }

  /// What makes the viewers of a scenario luckier than real ones, with the keys that change it.
  private static func simplifications(of scenario: Scenario) -> String? {
    guard scenario.kind == .platform else { return nil }
    var found: [String] = []
    if scenario.viewers.access.allSatisfy({ $0.line == nil && $0.traces.isEmpty }) {
      found.append("access links of constant speed (see viewers.access[].line)")
    }
    if !scenario.catalog.isDynamic, scenario.viewers.recording == nil {
      found.append("fixed popularity (see catalog.releases)")
    }
    return found.isEmpty ? nil : found.joined(separator: ", ")
  }

  /// The lines that metrics are declared for, those of which the run has any.
  private static func figures(_ figures: MetricSummary) -> [(String, String)] {
    SummaryLine.allCases.filter { $0 != .warning && $0 != .coldCache }.compactMap { line in
      figures.line(line).map { (line.rawValue, $0) }
    }
  }
}
