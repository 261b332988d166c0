package import Findings
package import PageLayout
import Reporting
import ScenarioFiles
package import TextFormats

extension MetricSummary {
  /// The warnings that follow from metrics, by code; their texts are the metrics' lines of the summary.
  package static let warningKinds: [(code: String, metrics: [Metric])] = [
    ("overloaded-link", [Metrics.cacheRuns.overloadedLinks, Metrics.cacheRuns.overload]),
    ("shield-bypassed", [Metrics.providers.bypassedBytes]),
    (RunWarning.unusedCapacity, [Metrics.unused.monthly]),
    ("few-players", [Metrics.viewerSample.fewPlayers]),
    (RunWarning.notPlayed, Metrics.shortcuts.all.filter { $0.name.hasPrefix("not_played_") }),
    ("slow-live-origin", [Metrics.shortcuts.slowLiveOrigin]),
    ("shadow-origin-outage", [Metrics.shortcuts.shadowOutage]),
    ("unscalable-policy", [Metrics.engine.unscalablePolicy]),
    ("mispredicted", [Metrics.engine.hastyEvictions, Metrics.engine.misjudgedShare]),
    ("assumed-popularity", [Metrics.record.assumedChanges]),
    ("nothing-placed-yet", [Metrics.record.unplaced]),
    ("nginx-inactive", [Metrics.nginx.inactive]), ("nginx-keys-zone", [Metrics.nginx.zone]),
    ("unknown-logged-cache", [Metrics.loggedCache.mismatch]),
    (RunWarning.failedFailover, [Metrics.failedFailovers.count]),
    (RunWarning.coldCache, Metrics.coldCaches.all),
  ]

  /// The consequence and the cure, for the kinds whose metrics give only figures.
  private static let advice = [
    "overloaded-link": "viewers get lower bit rates (simrun headroom sizes the links)",
    RunWarning.coldCache: "hit ratios may be too low (lengthen --days or cdn.history)",
  ]

  /// The warnings about a shortcut that the user has set, with that key, and what to call the shortcut's limit otherwise.
  private static let ofSettings: [String: (key: String, limit: String)] = [
    "few-players": ("viewers.sample_rate", "nearly full links with few viewers"),
    "slow-live-origin": ("viewers.sample_rate", "a slow origin for live viewers"),
    "unscalable-policy": ("cdn.sample_rate", "a cache policy that sampling distorts"),
    "mispredicted": ("fidelity", "coalesced requests and quick evictions"),
  ]
  package static let shortcutKeys = ["fidelity", "viewers.sample_rate", "cdn.sample_rate"]

  /// - Parameter chosenKeys: those of `shortcutKeys` that simrun has chosen; `not-played` stands for their warnings.
  package func warnings(of configuration: String, chosenKeys: [String] = []) -> [RunWarning] {
    var unplayed: [String] = []
    let warnings = Self.warningKinds.compactMap { code, metrics -> RunWarning? in
      if code == RunWarning.unusedCapacity {
        let stake = parts(Metrics.unused.monthly).map(\.value).reduce(0, +)
        return unused.map { RunWarning(code, configuration: configuration, $0) }?
          .weighed(stake: stake, bill: mean(Metrics.monthlyCost.total) ?? 0)
      }
      if code == RunWarning.failedFailover {
        return failedFailovers.map { RunWarning(code, configuration: configuration, $0) }
      }
      let affected = ofRuns(showing: metrics)
      guard var text = affected.line(.warning, of: metrics) ?? affected.line(.coldCache, of: metrics) else {
        return nil
      }
      let chosen = Self.ofSettings[code].flatMap { chosenKeys.contains($0.key) ? $0.limit : nil }
      if code == RunWarning.notPlayed || chosen != nil {
        unplayed.append(chosen ?? text)
        return nil
      }
      if metrics.contains(Metrics.cacheRuns.overload), mean(Metrics.monthlyCost.playedProviderPeak) != nil {
        text.replace(", up to", with: ", with a demand of up to", maxReplacements: 1)
      }
      return RunWarning(code, configuration: configuration, text + (Self.advice[code].map { "; \($0)" } ?? ""))
    }
    guard !unplayed.isEmpty else { return warnings }
    let text =
      "too large to simulate in full, and only approximated: \(unplayed.joined(separator: ", ")) "
      + "(check a few sites with --exact)"
    return warnings + [RunWarning(RunWarning.notPlayed, configuration: configuration, text)]
  }

  /// The first reasons why manual failovers did nothing.
  private var failedFailovers: String? {
    let reasons = parts(Metrics.failedFailovers.count).map(\.entity)
    guard !reasons.isEmpty else { return nil }
    return "a failover event did nothing: " + reasons.prefix(2).joined(separator: "; ")
      + (reasons.count > 2 ? "; cluster_events.csv has the other reasons" : "")
  }

  /// What is paid for and carries nothing, with a clause for each cause.
  private var unused: String? {
    let items = parts(Metrics.unused.monthly).compactMap { entity, monthly in
      entity.wholeMatch(of: #/(?s)(.*): (.*)/#).map { (name: String($0.1), cause: String($0.2), monthly: monthly) }
    }
    let clauses = items.map(\.cause).withoutRepeats.map { cause -> String in
      let same = items.filter { $0.cause == cause }
      let names = same.count > 2 ? [same[0].name, "\(same.count - 1) more"] : same.map(\.name)
      let price = currency.text(same.reduce(0) { $0 + $1.monthly })
      return "\(price) a month for \(names.joined(separator: " and ")), because \(cause)"
    }
    return clauses.isEmpty ? nil : "paid for but unused: " + clauses.joined(separator: "; ")
  }
}

extension ResultFiles.Configuration {
  package var warnings: [RunWarning] { MetricSummary(replications).warnings(of: name, chosenKeys: chosenKeys) }
}

extension Replication {
  /// The warnings that the metrics of this run show.
  package var warnings: [RunWarning] { MetricSummary([self]).warnings(of: ResultFiles.baseName) }
}

extension RunWarning {
  /// Names some configurations.
  package static func list(_ names: [String]) -> String {
    names.count > 3 ? "\(names.count) configurations" : names.joined(separator: " and ")
  }

  /// The end of the text of a warning that only run.json has.
  package static let negligible = "under \(DisplayNumber.percent(Tolerance.bill.bounds.relative)) of the bill"

  package var isShown: Bool { !text.hasSuffix(Self.negligible) }

  /// The same warning, which says so if it is about a negligible amount of money.
  package func weighed(stake: Double?, bill: Double) -> RunWarning {
    guard let stake, stake < Tolerance.bill.amount(at: bill) else { return self }
    return RunWarning(code, configuration: configuration, "\(text); this concerns \(Self.negligible)")
  }

  static let failedFailover = "failover-failed"
  package static let unusedCapacity = "paid-but-unused"
  package static let coldCache = "cold-cache"
  package static let failedPlugin = "plugin-failed"
}

extension [RunWarning] {
  /// The first warning of each kind for each configuration.
  package var oneOfEachKind: [RunWarning] { firsts { [$0.code, $0.configuration ?? ""] } }

  /// The same without repeats.
  package var oneOfEachText: [RunWarning] { firsts { [$0.code, $0.configuration ?? "", $0.text] } }

  private func firsts(by key: (RunWarning) -> [String]) -> [RunWarning] {
    var seen: Set<[String]> = []
    return filter { seen.insert(key($0)).inserted }
  }

  /// One line for each kind of warning, with the configurations that it concerns.
  ///
  /// Warnings from metrics differ only in their figures, so the first one's text stands for its kind.
  /// - Parameters:
  ///   - isComplete: whether each different text gets a line.
  ///   - naming: what the line calls some configurations.
  package func lines(isComplete: Bool = false, naming: (([String]) -> String)? = nil) -> [String] {
    let ofMetrics = isComplete ? [] : MetricSummary.warningKinds.map(\.code)
    let keys = map { [$0.code, ofMetrics.contains($0.code) ? "" : $0.text] }
    let groups = Dictionary(grouping: indices.filter { self[$0].isShown }) { keys[$0] }
    return keys.withoutRepeats.compactMap { groups[$0]?.map { self[$0] } }.map { warnings in
      let name = naming ?? RunWarning.list
      let names = warnings.compactMap(\.configuration).filter { $0 != ResultFiles.baseName }
      guard let first = names.first else { return "warning: \(warnings[0].text)" }
      let isAlike = warnings.allSatisfy { $0.text == warnings[0].text }
      return "warning for \(name(names))\(isAlike ? "" : ", such as \(name([first]))"): \(warnings[0].text)"
    }
  }

  /// The lines, and the whole list where they abbreviate it.
  package func pageItems(naming: (([String]) -> String)? = nil) -> [ReportPage.Item] {
    let lines = lines(naming: naming)
    let paragraphs = lines.map { ReportPage.Item.warning($0.capitalisedFirst + ".") }
    let shown = filter(\.isShown)
    guard shown.count > lines.count else { return paragraphs }
    let columns = ["code", "configuration", "text"]
    let table = Table(columns, texts: shown.map { [$0.code, $0.configuration ?? "all", $0.text] }, named: columns)
    return paragraphs + [.foldedTable("All \(shown.count) warnings", table)]
  }
}
