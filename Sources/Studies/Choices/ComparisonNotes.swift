import Platform

extension ComparisonResults {
  /// Whether some configurations are shadow replays.
  package var hasShadows: Bool { contains(Metrics.engine.shadow) }

  /// What a reader of the comparison has to know about how it was simulated, a sentence or two each.
  package var notes: [String] {
    func names(where metric: Metric) -> [String] {
      zip(configurations, values(of: metric)).filter { $1.contains { $0 > 0 } }.map(\.0.name)
    }
    var notes = [BillText.differences(self)].compactMap(\.self)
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
    let unscalable = names(where: Metrics.engine.unscalablePolicy)
    if !unscalable.isEmpty {
      notes.append("Warning for \(unscalable.joined(separator: " and ")): \(EngineMetrics.unscalableWarning).")
    }
    if !names(where: Metrics.engine.loadsEstimated).isEmpty {
      notes.append("Fast mode applies load_factor to estimated server loads.")
    }
    return notes
  }

  private var wasLinkFull: Bool {
    configurations[baseline].replications.lazy.flatMap(\.summary).contains { row in
      row.metric.hasSuffix("_full_s") && row.metric != "forecast_full_s" && row.value > 0
        || row.component == "engine" && ["turns_from_s", "full_link_found_s"].contains(row.metric)
    }
  }
}
