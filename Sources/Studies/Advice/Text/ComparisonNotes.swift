import Platform
package import Reporting
import Runs
import ScenarioFiles
import Scenarios
package import TextFormats

extension ResultFiles.Configuration {
  /// Whether it places files by the true demand.
  var isOracle: Bool { replications.contains { $0.value(Metrics.engine.oracle) ?? 0 > 0 } }
}

extension ComparisonResults {
  /// Whether only the baseline was played, with `--shadow`.
  package var hasShadows: Bool { contains(Metrics.engine.shadow) }

  func isOracle(_ configuration: Int) -> Bool { configurations[configuration].isOracle }

  /// The warnings that follow from the results.
  package var warnings: [RunWarning] {
    let fullLink = RunWarning(
      "shadow-link-full",
      "a link was full, so viewers would request less than in the cache-only runs that rank the designs. Compare "
        + "without --shadow")
    return failures + notPlayed + (hasShadows && wasLinkFull ? [fullLink] : []) + (backTest?.warnings ?? [])
      + configurations.flatMap(\.warnings)
  }

  private var wasLinkFull: Bool {
    configurations[baseline].replications.lazy.flatMap(\.summary).contains { row in
      row.metric.hasSuffix("_full_s") && row.metric != "forecast_full_s" && row.value > 0
        || row.component == "engine" && ["turns_from_s", "full_link_found_s"].contains(row.metric) && !row.value.isNaN
    }
  }
}

extension RankedChoices {
  private var baselineFigures: MetricSummary { MetricSummary(results.configurations[results.baseline].replications) }

  /// What could make the answer wrong, a short sentence each.
  package var doubts: [String] {
    let figures = baselineFigures
    let all = recommendations
    let doubts: [String?] = [
      figures.line(.demand).map { "Demand: \($0)." }, showsBill ? BillText.doubts(figures) : nil,
      results.hasShadows ? "The effect on viewers was not simulated (--shadow)." : nil,
      figures.line(.notModelled).map { "Not modelled: \($0)." }, capacityDoubt,
      all.contains { !$0.decision.isAgainstScenario } ? "Today's design was not run, and may be better." : nil,
    ]
    return (doubts + all.map(\.oracle)).compactMap(\.self).withoutRepeats
  }

  /// The line `Today`, and `Assumed` if any default matters to this comparison.
  package func assumed(isBrief: Bool = false) -> [Fact] {
    guard showsBill else { return [] }
    let today = self.today
    let check = designs.contains(where: \.isChanged) ? nil : today?.facts(subject: "today's design")
    var assumptions = Assumptions.ofChoice(among: rows.map { designs[$0.design] }, subject: subject)
    assumptions.today = today
    return (check ?? []) + assumptions.facts(isBrief: isBrief)
  }

  /// The peaks of a part of the viewers are higher by chance, and so is the capacity that they seem to need.
  private var capacityDoubt: String? {
    let share = baselineFigures.mean(Metrics.monthlyCost.simulatedShare) ?? 1
    let shown = rows.filter { $0.upgrade != nil || $0.number == 1 }
    guard showsBill, share < 0.9999, shown.contains(where: { Purchase(for: designs[$0.design].replications) != nil })
    else {
      return nil
    }
    return "The capacity to add is scaled up from the peaks of \(DisplayNumber.percent(share)) of the viewers."
  }

  /// How the comparison was simulated, a sentence or two each.
  package var notes: [String] {
    let figures = baselineFigures
    let oracles = designs.filter(\.isOracle).map(\.name)
    let notes: [String?] = [
      method, results.boundNote,
      showsBill ? BillText.basis(figures).map { "The monthly cost is for the whole platform, \($0)." } : nil,
      results.hasShadows
        ? "All designs are ranked in cache-only mode, and only \(settings.label(results.baseline)) had players." : nil,
      figures.line(.played).map { "Simulated players: \($0)." },
      oracles.isEmpty ? nil : "Placement is an oracle in \(subject(oracles)): \(EngineMetrics.oracleNote).",
      results.values(of: Metrics.engine.loadsEstimated).joined().contains { $0 > 0 }
        ? "Fast mode applies load_factor to estimated server loads." : nil,
    ]
    return notes.compactMap(\.self)
  }

  private var method: String {
    // A cluster without a platform has no viewers.
    let common = results.rankedMetrics.allSatisfy { $0.component == "cluster" } ? "load" : "viewers"
    let finalists = decisions.filter(\.isRepeated).flatMap { decision in
      decision.runs.indices.filter { decision.runs[$0].count > results.replications }.map(decision.name)
    }
    let catalogs = decisions.flatMap(\.runs).map(\.count).max() ?? 0
    if decisions.contains(where: { $0.shapes != nil }) {
      return "The finalists also ran with a sharp and a flat head of popularity, which both give today's hit ratio."
    }
    if !finalists.isEmpty, results.storedBills.isEmpty,
      decisions.contains(where: { $0.isFromFirstRun($0.criterion.metric) })
    {
      return "The bills are those of the first catalog. For the intervals, \(subject(finalists)) ran with "
        + "\(catalogs) catalogs. Significance is at 95 %."
    }
    if !finalists.isEmpty {
      if subject(finalists) == "all designs" {
        return "Each design ran with \(catalogs) catalogs. Significance is at 95 %."
      }
      return "Each design ran once, and \(subject(finalists)) ran with \(catalogs) catalogs. The "
        + "figures of the other designs are scaled, so that they keep their distance from these. Significance is at 95 %."
    }
    if results.replications > 1 {
      return "\(results.replications) replications with the same \(common). Significance is at 95 %."
    }
    return results.usesSubsamples
      ? "One replication, with paired 95 % intervals from its subsamples." : "One replication: no confidence intervals."
  }
}

extension ResultFolder {
  /// The warnings in run.json; for the results of earlier releases, those that the metrics show.
  package var warnings: [RunWarning] {
    RunWarning.list(manifest?["warnings"]) ?? (try? ComparisonResults.stored(in: self))?.results.warnings
      ?? configurations.flatMap { MetricSummary(folder: self, runs: runs(of: $0)).warnings(of: $0) }
  }
}
