import Findings
package import Reporting
package import TextFormats

extension MetricSummary {
  /// The warnings that follow from metrics, by code; their texts are the metrics' lines of the summary.
  static let warningKinds: [(code: String, metrics: [Metric])] = [
    ("overloaded-link", [Metrics.cacheRuns.overloadedLinks, Metrics.cacheRuns.overload]),
    ("sampled-link-full", [Metrics.viewerSample.exceededLinks]),
    ("sampled-steering", [Metrics.viewerSample.steered]),
    ("viewers-would-leave", [Metrics.visitLimits.lostViewers]),
    ("instant-overflow", [Metrics.visitLimits.overflowSwing]),
    ("shadow-origin-outage", [Metrics.visitLimits.shadowOutage]),
    ("unscalable-policy", [Metrics.engine.unscalablePolicy]),
    ("mispredicted", [Metrics.engine.hastyEvictions, Metrics.engine.misjudgedShare]),
    ("assumed-popularity", [Metrics.record.assumedChanges]),
    ("nothing-placed-yet", [Metrics.record.unplaced]),
    (RunWarning.coldCache, Metrics.coldCaches.all),
  ]

  func warnings(of configuration: String) -> [RunWarning] {
    Self.warningKinds.compactMap { code, metrics in
      let affected = ofRuns(showing: metrics)
      return (affected.line(.warning, of: metrics) ?? affected.line(.coldCache, of: metrics)).map {
        RunWarning(code, configuration: configuration, $0)
      }
    }
  }
}

extension ResultFiles.Configuration {
  var warnings: [RunWarning] { MetricSummary(replications).warnings(of: name) }
}

extension Replication {
  /// The warnings that the metrics of this run show.
  package var warnings: [RunWarning] { MetricSummary([self]).warnings(of: ResultFiles.baseName) }
}

extension ResultFolder {
  /// The warnings in run.json; for the results of earlier releases, those that the metrics show.
  package var warnings: [RunWarning] {
    RunWarning.list(manifest?["warnings"]) ?? (try? ComparisonResults.stored(in: self))?.results.warnings
      ?? configurations.flatMap { MetricSummary(folder: self, runs: runs(of: $0)).warnings(of: $0) }
  }
}

extension RunWarning {
  package static let coldCache = "cold-cache"
  package static let failedPlugin = "plugin-failed"
}

extension [RunWarning] {
  /// The warnings as sentences for a terminal; configurations with the same text share one.
  package var sentences: [String] { sentences(mostTexts: 4) { "see \($0) in run.json" } }

  /// - Parameters:
  ///   - mostTexts: the different texts of one code that are spelled out.
  ///   - reference: where to find the other texts of a code.
  private func sentences(mostTexts: Int, reference: (String) -> String) -> [String] {
    let byCode = Dictionary(grouping: self, by: \.code)
    return map(\.code).withoutRepeats.flatMap { code in
      let warnings = byCode[code] ?? []
      let texts = warnings.map(\.text).withoutRepeats
      let limit = warnings[0].configuration == nil ? texts.count : mostTexts
      let shown = texts.prefix(limit).map { text in Self.sentence(text, for: warnings.filter { $0.text == text }) }
      let rest = warnings.filter { !texts.prefix(limit).contains($0.text) }
      return shown + (rest.isEmpty ? [] : [Self.sentence("likewise; \(reference(code))", for: rest)])
    }
  }

  private static func sentence(_ text: String, for warnings: [RunWarning]) -> String {
    let names = warnings.compactMap(\.configuration).filter { $0 != ResultFiles.baseName }
    return "Warning\(names.isEmpty ? "" : " for " + ComparisonResults.list(names)): \(text)."
  }

  /// The sentences, and the whole list where they abbreviate it.
  var pageItems: [ReportPage.Item] {
    let paragraphs = sentences(mostTexts: 1) { _ in "see the list below" }.map { ReportPage.Item.paragraph($0) }
    guard count(where: { $0.configuration != nil }) > 1 else { return paragraphs }
    let columns = ["code", "configuration", "text"]
    let table = Table(columns, texts: map { [$0.code, $0.configuration ?? "all", $0.text] }, named: columns)
    return paragraphs + [.foldedTable("All \(count) warnings", table)]
  }
}
