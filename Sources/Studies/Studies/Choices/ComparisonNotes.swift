import Platform
package import TextFormats

extension ComparisonResults {
  /// Whether some configurations are shadow replays.
  package var hasShadows: Bool { contains(Metrics.engine.shadow) }

  /// Whether a configuration places files by the true demand.
  func isOracle(_ configuration: Int) -> Bool { values(of: Metrics.engine.oracle)[configuration].contains { $0 > 0 } }

  /// What the monthly cost rests on; `nil` without a bill.
  var basisNote: String? {
    BillText.basis(MetricSummary(configurations[baseline].replications)).map {
      "The monthly cost is for the whole platform, \($0)."
    }
  }

  /// What a reader of the comparison has to know about how it was simulated, a sentence or two each.
  package var notes: [String] {
    func names(where metric: Metric) -> [String] {
      zip(configurations, values(of: metric)).filter { $1.contains { $0 > 0 } }.map(\.0.name)
    }
    var notes = [boundNote, basisNote, BillText.differences(self)].compactMap(\.self)
    if hasShadows {
      notes.append(
        "Viewers were simulated for \(configurations[baseline].name) only. The other configurations replay its requests, "
          + "so their effect on viewers is not known.")
    }
    let figures = MetricSummary(Array(configurations[baseline].replications.prefix(1)))
    if let demand = figures.line(.demand) { notes.append("Demand: \(demand).") }
    if let played = figures.line(.played) { notes.append("Played: \(played).") }
    if let omitted = figures.line(.notModelled) {
      notes.append("This is a cache run. Not modelled: \(omitted).")
    }
    if case let oracles = names(where: Metrics.engine.oracle), !oracles.isEmpty {
      notes.append("Placement is an oracle in \(Self.list(oracles)), and so only a bound: \(EngineMetrics.oracleNote).")
    }
    if !names(where: Metrics.engine.loadsEstimated).isEmpty {
      notes.append("Fast mode applies load_factor to estimated server loads.")
    }
    return notes
  }

  /// The warnings that follow from the results.
  package var warnings: [RunWarning] {
    let fullLink = RunWarning(
      "shadow-link-full",
      "a link was full, so the requests depend on the caches and the replays may be off. Compare without --shadow")
    return failures + (hasShadows && wasLinkFull ? [fullLink] : []) + configurations.flatMap(\.warnings)
  }

  static func list(_ names: [String]) -> String {
    names.count > 3 ? "\(names.count) configurations" : names.joined(separator: " and ")
  }

  private var wasLinkFull: Bool {
    configurations[baseline].replications.lazy.flatMap(\.summary).contains { row in
      row.metric.hasSuffix("_full_s") && row.metric != "forecast_full_s" && row.value > 0
        || row.component == "engine" && ["turns_from_s", "full_link_found_s"].contains(row.metric) && !row.value.isNaN
    }
  }
}
