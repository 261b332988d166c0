import Advice
import Findings
import Platform
package import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// A finished run on a terminal: its main figures, what happened, and what to doubt.
package struct EndSummary: Sendable {
  let scenario: Scenario
  let media: MediaDescription?
  let defaults: [AssumedDefault]
  let replications: [Replication]
  let precision: PrecisionTarget.Report?
  let backTest: RecordBackTest?
  let warnings: [RunWarning]
  let interruption: String?
  let machine: ProcessMeasure
  /// Whether options have changed the service, so that its stated figures no longer apply.
  var isChanged = false
  /// Why simrun has chosen the mode.
  var modeNotes: [String] = []

  /// How much is said about failures: the rows of the table, the other failures with a sentence, and the advice.
  private typealias Detail = (rows: Int, others: Int, hasAdvice: Bool)

  /// One screen takes the first of these that leaves room for the warnings.
  ///
  /// The two lines about a failover of the cluster take the place of two rows, so that the advice stays.
  private static func failureDetails(hasFailover: Bool) -> [Detail] {
    [(6, 2, true), (5, 1, true), (4, 0, true)] + (hasFailover ? [(2, 0, true)] : []) + [
      (4, 0, false), (2, 0, false), (0, 0, false),
    ]
  }

  /// - Parameter isVerbose: whether everything is shown that one screen leaves out.
  package func screen(isVerbose: Bool = false, width: Int = Screen.width()) -> Screen {
    let whole = screen(isVerbose: isVerbose, isBrief: false, width: width)
    return isVerbose || whole.room >= 0 ? whole : screen(isVerbose: false, isBrief: true, width: width)
  }

  /// - Parameter isBrief: whether more is left to the page, because the usual summary does not fit one screen.
  private func screen(isVerbose: Bool, isBrief: Bool, width: Int) -> Screen {
    var screen = Screen(width: width)
    let figures = MetricSummary(replications).ofMonth
    let edge = scenario.cdn.edge
    var summary = RunSummary(figures: figures, backTest: backTest, media: media)
    if edge.placesFiles, edge.forecasterKind == .nightly {
      summary.policy = isBrief ? "placement" : "nightly hot-title placement"
    }
    let timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(scenario))
    screen.paragraph(heading(summary, timeline), hanging: 2)
    screen.gap()
    let effects = FailureEffects(timeline, figures: figures) { name in
      replications.flatMap(\.tables).filter { $0.name == name }.flatMap(\.rows.records)
    }
    let harmless = effects.worst == nil ? effects.others(limit: isVerbose ? .max : 0).joined(separator: " ") : ""
    // A failure that viewers noticed already says how many of them were lost.
    let limit = PlatformLimit(figures, namesLosses: isVerbose || !effects.isNoticed, defaults: defaults).summary
    // A brief summary leaves the times of a failover to the page.
    let log = ClusterLog(replications[0], timeline: timeline)
    let failover = (isBrief ? log?.lostMajority : log?.sentence).map {
      (replications.count > 1 ? "In the first run: " : "") + $0
    }
    let facts = [Fact("Failover", failover ?? ""), Fact("Failures", harmless), Fact("Limit", limit ?? "")]
      .filter { !$0.text.isEmpty }
    let today =
      interruption != nil || isChanged ? [] : TodayCheck(figures).facts()
    let assumed = Assumptions.ofRun(figures, defaults: defaults).facts(isBrief: !isVerbose)
    let omitted = isVerbose ? [] : isBrief ? ["Media", "Steering"] : ["Media"]
    let checks = [effects.otherChecks].compactMap(\.self)
    screen.facts(summary.topics.filter { !omitted.contains($0.label) } + today + facts + checks + assumed)
    screen.gap()

    var end = Screen(width: width)
    if isVerbose {
      end.facts(summary.details + details, indent: 2)
      if figures.hasSamplingErrors { end.paragraph("Intervals are 95 % sampling errors.") }
      end.gap()
    }
    end.paragraph((summary.doubts + method(figures, isVerbose: isVerbose)).joined(separator: " "))
    for line in warnings.lines() { end.paragraph(line, hanging: 2) }

    let room = screen.room - end.lineCount
    let choices = (isVerbose ? [(.max, .max, true)] : Self.failureDetails(hasFailover: failover != nil)).map {
      Self.screen(effects, $0, width: width)
    }
    screen.append(choices.first { $0.lineCount <= room } ?? choices[choices.count - 1])
    screen.append(end)
    return screen
  }

  /// The worst failure with its table, and then the others; empty if none had an effect.
  private static func screen(_ effects: FailureEffects, _ detail: Detail, width: Int) -> Screen {
    var screen = Screen(width: width)
    guard let worst = effects.worst else { return screen }
    screen.paragraph(effects.headline(of: worst), hanging: 2)
    if !worst.changes.isEmpty, detail.rows > 0 { screen.table(worst.table(limit: detail.rows, indent: "  ")) }
    let others = effects.others(limit: detail.others, isBrief: detail.rows == 0)
    for sentences in [detail.hasAdvice ? effects.advice(on: worst) : [], others] where !sentences.isEmpty {
      screen.paragraph(sentences.joined(separator: " "))
    }
    if detail.hasAdvice { screen.gap() }
    return screen
  }

  private func heading(_ summary: RunSummary, _ timeline: ScenarioTimeline) -> String {
    let reached = replications[0].reached.seconds
    var period = DisplayNumber.duration(reached)
    if case .clock = timeline.axis.scale, reached < 86_400 {
      period = "\(timeline.text(0)) to \(timeline.text(reached))"
    }
    if scenario.runsCachesOnly { period = "cache-only run of " + DisplayNumber.duration(reached) }
    let scale = PlatformScale(scenario: scenario)
    let hasSites = scenario.kind == .platform && scenario.cdn.edge.ownsSites
    let parts = [period, hasSites ? "\(scale.keptSites) of \(scale.allSites) edge sites" : nil, summary.audience]
    return scenario.name + (interruption.map { " (INCOMPLETE: \($0))" } ?? "") + ": "
      + parts.compactMap(\.self).joined(separator: ", ")
  }

  /// How the figures were obtained, a short sentence each.
  private func method(_ figures: MetricSummary, isVerbose: Bool) -> [String] {
    let count = replications.count
    let reused = replications.count(where: \.isReused)
    let fallbacks = Metrics.engine.all.filter { $0.name.hasSuffix("_found_s") || $0.name == "turns_from_s" }
    let sentences: [String?] = [
      count > 1 ? "Means of \(count) replications, +- their 95 % half-widths" : nil,
      precision.map { "Precision: \($0.text)" },
      reused > 0 ? "Reused \(reused) of \(count) replications from the output folder" : nil,
      scenario.settingThatNeedsExactMode.map { "Mode: exact, because fast mode does not support \($0)" },
      modeNotes.first.map { "Mode: \($0)" },
      isVerbose ? figures.line(.playedForBill).map { "Players were simulated for the bill: \($0)" } : nil,
      figures.line(.fidelity, of: fallbacks).map { "Mode: \($0)" },
      (isVerbose ? played(figures) : sample(figures)).map { "Simulated players: \($0)" },
      "The run took \(DisplayNumber.duration(machine.wallSeconds))",
    ]
    return sentences.compactMap { $0.map { $0 + "." } }
  }

  /// The sampling rate, unless everyone was played.
  private func sample(_ figures: MetricSummary) -> String? {
    let metrics = Metrics.viewerSample
    return figures.mean(metrics.sampledSites) ?? 0 > 0 ? figures.line(.played, of: [metrics.rate]) : nil
  }

  /// Who was played; the sites of a platform that owns none only stand for its viewers.
  private func played(_ figures: MetricSummary) -> String? {
    let line = figures.line(.played)
    return scenario.cdn.edge.ownsSites ? line : line?.replacing(#/,? at [0-9,]+ sites?| \(first [^)]*\)/#, with: "")
  }

  private var details: [Fact] {
    let events = DisplayNumber.scaled(replications.reduce(0) { $0 + Double($1.events) })
    // A run of the caches has no events.
    let work = (scenario.runsCachesOnly ? "" : "\(events) events, ") + "\(machine.peakMemoryBytes / 1_000_000) MB"
    return [Fact("run", work), Fact("digest", RunManifest.text(digest: ResultFiles.digest(of: replications)))]
  }
}
