import Findings
import Reporting
import TextFormats

/// What the failures of a run did, from effects.csv: only the effects that exceed their noise in most replications.
struct FailureEffects {
  private struct Failure {
    let start: String
    let name: String
    /// `cut to 25 % for 10 min`.
    let extent: String
    let effects: [String]
    let isNoticed: Bool
  }

  private let failures: [Failure]
  private let leftOut: [String]
  private let hasSites: Bool
  private let hasViewers: Bool

  /// - Parameter table: the rows of one configuration in a table, by the table's name.
  init(_ timeline: ScenarioTimeline, figures: MetricSummary, table: (String) throws -> [TableRecord]) rethrows {
    let incidents = try table(PlatformResults.incidentTableName)
    leftOut = timeline.failuresLeftOut.map(\.name)
    hasSites = figures.mean(Metrics.edgeLinks.use) != nil
    hasViewers = figures.mean(Metrics.cacheRuns.cachesOnly) == nil
    let groups = try table(PlatformResults.effectTableName).grouped(by: "failure")
    failures = groups.sorted { $0.mean("start_s") < $1.mean("start_s") }.map { rows in
      func sites(_ group: String, counted: String = "sites") -> String? {
        incidents.first { $0["failure"] == rows[0]["failure"] && $0["group"] == group }.map { row in
          row["names"] == "all"
            ? "all sites"
            : Int(row["sites"]) ?? 0 > 3 ? "\(row["sites"]) \(counted)" : row["names"].replacing(";", with: ", ")
        }
      }
      var significant = rows.grouped(by: "group", "phase", "metric").filter { $0.mean("is_significant") > 0.5 }
      if significant.contains(where: { $0[0]["metric"] == FailureMeasure.startup.name }) {
        significant.removeAll { $0[0]["metric"] == FailureMeasure.backEndWait.name }
      }
      var effects: [String] = []
      for (group, phase) in [("affected", "during"), ("receiving", "during"), ("affected", "after")] {
        let texts = significant.filter { $0[0]["group"] == group && $0[0]["phase"] == phase }.compactMap(Self.words)
        let receivers = sites(group, counted: "sites that took the viewers") ?? ""
        let place = phase == "after" ? "afterwards, " : group == "receiving" ? "at \(receivers), " : ""
        if !texts.isEmpty { effects.append(place + texts.joined(separator: ", ")) }
      }
      var isNoticed = significant.contains { Self.measure(of: $0)?.concernsViewers == true }
      // An outage of the workers loses viewers when a title is due, which may be long after its end.
      if rows[0]["what"] == "workers", let late = figures.mean(Metrics.earlyPlays.lost), late > 0 {
        effects.append("late publication lost \(DisplayNumber.count(late)) of the run's plays")
        isNoticed = true
      }
      let what = rows[0]["what"].replacing("-", with: " ")
      let declared = Int(rows[0]["failure"]).flatMap { timeline.declaredFailures[$0] }
      let place = what.hasPrefix("edge ") ? sites("affected") : nil
      let remaining = declared?.remaining.flatMap { $0 > 0 ? "cut to \(Recommendation.percent($0))" : nil }
      return Failure(
        start: timeline.text(rows.mean("start_s")),
        name: place.map { what == "edge site" ? $0 : "\(what) of \($0)" } ?? declared?.name ?? what,
        extent: "\(remaining ?? "down") for \(MetricSummary.duration(rows.mean("end_s") - rows.mean("start_s")))",
        effects: effects, isNoticed: isNoticed)
    }
  }

  private static func measure(of rows: [TableRecord]) -> FailureMeasure? {
    FailureMeasure.all.first { $0.name == rows[0]["metric"] }
  }

  /// `byte hits fell from 84 to 21 %`.
  private static func words(_ rows: [TableRecord]) -> String? {
    guard let measure = measure(of: rows) else { return nil }
    let (expected, observed) = (rows.mean("expected"), rows.mean("observed"))
    if measure.isCount { return "\(DisplayNumber.count(observed - expected)) more \(measure.words)" }
    let text = MetricText(measure.name, unit: measure.unit)
    let numbers = [expected, observed].map { abs($0 * text.factor) < 0.001 ? 0 : $0 * text.factor }
      .map { DisplayNumber.significant($0, digits: $0 < 100 && text.unit == "%" ? 2 : 3) }
    return "\(measure.words) \(observed > expected ? "rose" : "fell") from \(numbers[0]) to \(numbers[1]) \(text.unit)"
  }

  /// A fact for each failure with an effect, labelled with its time; those that viewers noticed have priority.
  func facts(limit: Int = .max) -> [Fact] {
    let effective = failures.indices.filter { !failures[$0].effects.isEmpty }
    let shown = (effective.filter { failures[$0].isNoticed } + effective).withoutRepeats.prefix(limit).sorted()
    var facts = shown.map { failures[$0] }.map { failure in
      Fact(
        failure.start,
        "\(failure.name) \(failure.extent): \(failure.effects.joined(separator: "; "))"
          + (hasViewers && !failure.isNoticed ? "; viewers did not notice" : ""))
    }
    if shown.count < effective.count { facts.append(Fact("", "\(effective.count - shown.count) more with an effect")) }
    func list(_ names: [String]) -> String {
      let shown = names.prefix(max(3, limit))
      return shown.joined(separator: ", ") + (shown.count < names.count ? " and \(names.count - shown.count) more" : "")
    }
    let quiet = failures.filter(\.effects.isEmpty).map(\.name)
    if !quiet.isEmpty { facts.append(Fact("", "no effect beyond noise: \(list(quiet))")) }
    let cause = hasSites ? "because of scale.fraction" : "because there are no own sites"
    if !leftOut.isEmpty { facts.append(Fact("", "not simulated, \(cause): \(list(leftOut))")) }
    return facts
  }

  var isNoticed: Bool { failures.contains(where: \.isNoticed) }

  /// Whether viewers noticed, as a clause; `nil` without failures or without viewers.
  var verdict: String? {
    guard hasViewers, !failures.isEmpty else { return nil }
    let noticed = failures.filter(\.isNoticed)
    guard let first = noticed.first else {
      return failures.count == 1
        ? "viewers did not notice the failure" : "viewers noticed none of the \(failures.count) failures"
    }
    return "viewers noticed the failure of \(first.name) at \(first.start)"
      + (noticed.count > 1 ? ", and \(noticed.count - 1) more" : "")
  }
}
