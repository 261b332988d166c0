import Platform

extension ComparisonResults {
  /// Whether some configurations are shadow replays.
  package var hasShadows: Bool { contains(Metrics.engine.shadow) }

  /// Whether a configuration places files by the true demand.
  func isOracle(_ configuration: Int) -> Bool { values(of: Metrics.engine.oracle)[configuration].contains { $0 > 0 } }

  /// What a reader of the comparison has to know about how it was simulated, a sentence or two each.
  package var notes: [String] {
    func names(where metric: Metric) -> [String] {
      zip(configurations, values(of: metric)).filter { $1.contains { $0 > 0 } }.map(\.0.name)
    }
    let basis = BillText.basis(RunFigures(configurations[baseline].replications))
    var notes = failures.map { "Left out: \($0)." }
    notes += [
      boundNote, basis.map { "The monthly cost is for the whole platform, \($0)." }, BillText.differences(self),
    ]
    .compactMap(\.self)
    if hasShadows {
      notes.append(
        "Viewers were simulated for \(configurations[baseline].name) only. The other configurations replay its requests, "
          + "so their effect on viewers is not known.")
      if wasLinkFull {
        notes.append(
          "Warning: a link was full, so the requests depend on the caches and the replays may be off. Compare without "
            + "--shadow.")
      }
    }
    let figures = RunFigures(Array(configurations[baseline].replications.prefix(1)))
    if let played = figures.line(.played) { notes.append("Played: \(played).") }
    for metric in [Metrics.viewerSample.exceededLinks, Metrics.viewerSample.steered] {
      guard case let warned = names(where: metric), !warned.isEmpty else { continue }
      notes.append(
        "Warning for \(warned.joined(separator: " and ")): there were \(metric.phrase), and \(ViewerSampleMetrics.remedy)."
      )
    }
    if let omitted = figures.line(.notModelled) {
      notes.append("Only the caches were simulated. Not modelled: \(omitted).")
    }
    if case let oracles = names(where: Metrics.engine.oracle), !oracles.isEmpty {
      notes.append("Placement is an oracle in \(Self.list(oracles)): \(EngineMetrics.oracleNote).")
    }
    // Each warning is spelled out for the configuration that has the greatest value.
    for (metric, line) in [
      (Metrics.cacheRuns.overload, SummaryLine.warning), (Metrics.coldCaches.neededDays, .coldCache),
    ] {
      let (warned, worst) = (names(where: metric), values(of: metric).map { $0.filter(\.isFinite).max() ?? 0 })
      guard !warned.isEmpty, let index = worst.indices.max(by: { worst[$0] < worst[$1] }),
        let text = RunFigures(configurations[index].replications).line(line)
      else { continue }
      let example = warned.count > 1 ? "with \(configurations[index].name), " : ""
      notes.append("Warning for \(Self.list(warned)): \(example)\(text.trimmingPrefix("warning: ")).")
    }
    let unscalable = names(where: Metrics.engine.unscalablePolicy)
    if !unscalable.isEmpty {
      notes.append("Warning for \(unscalable.joined(separator: " and ")): \(EngineMetrics.unscalableWarning).")
    }
    if !names(where: Metrics.engine.loadsEstimated).isEmpty {
      notes.append("Fast mode applies load_factor to estimated server loads.")
    }
    return notes
  }

  private static func list(_ names: [String]) -> String {
    names.count > 3 ? "\(names.count) configurations" : names.joined(separator: " and ")
  }

  private var wasLinkFull: Bool {
    configurations[baseline].replications.lazy.flatMap(\.summary).contains { row in
      row.metric.hasSuffix("_full_s") && row.metric != "forecast_full_s" && row.value > 0
        || row.component == "engine" && ["turns_from_s", "full_link_found_s"].contains(row.metric) && !row.value.isNaN
    }
  }
}
