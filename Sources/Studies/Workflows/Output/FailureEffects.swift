import Findings
import Reporting
import Runs
import TextFormats

/// The failures of a run: the worst one in detail, and the others in short.
struct FailureEffects {
  /// By time.
  let failures: [FailureOutcome]
  private let leftOut: [String]
  private let hasSites: Bool
  private let checks: CheckLog
  private let checkSpans: [LineChart.Span]

  /// - Parameter table: the rows of one configuration in a table, by the table's name.
  init(_ timeline: ScenarioTimeline, figures: MetricSummary, table: (String) throws -> [TableRecord]) rethrows {
    let incidents = try table(PlatformResults.incidentTableName)
    let harms = Incident.all(in: try table(TableSchema.causes.name))
    leftOut = timeline.failuresLeftOut.map(\.name)
    hasSites = figures.mean(Metrics.edgeLinks.use) != nil
    checks = CheckLog(try table(TableSchema.healthChecks.name))
    checkSpans = checks.spans(until: timeline.end)
    failures = try table(PlatformResults.effectTableName).grouped(by: "failure")
      .map { rows in
        FailureOutcome(
          rows, incidents: incidents, harm: harms.first { $0.failure == rows[0]["failure"] }, timeline, figures: figures
        )
      }
      .sorted { $0.period.lowerBound < $1.period.lowerBound }
  }

  /// The failures with an effect, the worst first.
  private var ranked: [FailureOutcome] {
    func size(_ failure: FailureOutcome) -> (Int, Double, Double, Double, Double) {
      let unserved = (failure.unserved?.traffic.observed ?? 0) * (failure.period.upperBound - failure.period.lowerBound)
      let kind = failure.isNoticed ? 2 : failure.lateTitles == nil ? 0 : 1
      return (kind, failure.gaveUp, unserved, failure.affected ?? 0, -failure.period.lowerBound)
    }
    return failures.filter(\.hasEffect).sorted { size($0) > size($1) }
  }

  /// `nil` if no failure had an effect.
  var worst: FailureOutcome? { ranked.first }
  var isNoticed: Bool { failures.contains(where: \.isNoticed) }

  /// When and what, and what it meant for titles and viewers.
  func headline(of failure: FailureOutcome) -> String {
    let scope = failure.isScaled && failure.gaveUp >= 0.5 ? "on the whole platform, " : ""
    let size = failure.size.map { scope + $0 } ?? (failure.isUnnoticed ? "viewers did not notice" : nil)
    let clauses = [failure.lateTitles, size].compactMap(\.self).joined(separator: "; ")
    // `otherChecks` has the drains of the other failures.
    let isWorst = failure.period == worst?.period && failure.event == worst?.event
    let drains = checks.drains(beginningIn: isWorst ? failure.period : nil)
    let reaction = drains.words.map { ", and health checks \($0)" } ?? ""
    return "At \(failure.start), \(failure.event)\(reaction)" + (clauses.isEmpty ? "" : ": \(clauses)")
  }

  /// What the health checks did, apart from what the headline of the worst failure says.
  var otherChecks: Fact? {
    checks.drains(beginningIn: worst?.period, isInverted: true).words.map { Fact("Checks", $0) }
  }

  /// What would have lessened a failure; a sentence each.
  func advice(on failure: FailureOutcome) -> [String] {
    failure.advice(drained: checks.drains(beginningIn: failure.period).names)
  }

  /// Sentences on all failures but the worst.
  ///
  /// - Parameters:
  ///   - limit: the failures with an effect that get a sentence; the rest are counted.
  ///   - isBrief: whether each list of failures without an effect names only its first.
  func others(limit: Int = .max, isBrief: Bool = false) -> [String] {
    let effective = ranked.dropFirst()
    let shown = effective.prefix(limit).sorted { $0.period.lowerBound < $1.period.lowerBound }
    var sentences = shown.map { failure in
      let changes = failure.changes.filter { limit == .max || $0.measure.concernsViewers == failure.isNoticed }
      let words = changes.prefix(limit == .max ? .max : 1).map(\.words).joined(separator: ", ")
      // Where nobody was lost, what got worse says more than how many it concerned.
      if failure.isNoticed, failure.gaveUp < 0.5, failure.unserved == nil, failure.lateTitles == nil,
        !words.isEmpty,
        !failure.effects.contains(where: \.measure.isCount)
      {
        return "At \(failure.start), \(failure.event): \(words)"
      }
      return headline(of: failure) + (words.isEmpty || failure.isNoticed && limit < .max ? "" : " (\(words))")
    }
    if case let more = effective.count - shown.count, more > 0 {
      sentences.append("\(more) more \(more == 1 ? "failure" : "failures") had a smaller effect")
    }
    func list(_ names: [String]) -> String {
      let shown = names.prefix(isBrief ? 1 : max(3, limit))
      return shown.joined(separator: ", ") + (shown.count < names.count ? " and \(names.count - shown.count) more" : "")
    }
    for obstacle in [nil] + FailureOutcome.Obstacle.allCases.map(Optional.some) {
      let names = failures.filter { !$0.hasEffect && $0.obstacle == obstacle }.map(\.name)
      let verdict = obstacle.map { "Effect unknown, because \($0.rawValue)" } ?? "No effect beyond noise"
      if !names.isEmpty { sentences.append("\(verdict): \(list(names))") }
    }
    let cause = hasSites ? "because of scale.fraction" : "because there are no own sites"
    if !leftOut.isEmpty { sentences.append("Not simulated, \(cause): \(list(leftOut))") }
    return sentences.map { $0 + "." }
  }

  /// That viewers noticed nothing, as a clause; `nil` without failures, and unless the run shows that.
  var harmlessClause: String? {
    guard !failures.isEmpty, failures.allSatisfy(\.isUnnoticed) else { return nil }
    return failures.count == 1
      ? "viewers did not notice the failure" : "viewers noticed none of the \(failures.count) failures"
  }

  /// The events of a timeline with the drains of the checks, in which failures stand out unless viewers did not notice them.
  func marking(_ spans: [LineChart.Span]) -> [LineChart.Span] {
    (spans + checkSpans).map { span in
      var marked = span
      if span.kind == .failure {
        let same = failures.filter { abs($0.period.lowerBound - span.range.lowerBound) < 1 }
        if same.count == 1, same[0].kind == "edge-site" { marked.name = "\(same[0].name) down" }
        if !same.isEmpty, same.allSatisfy(\.isUnnoticed) { marked.kind = .harmless }
      }
      return marked
    }
  }
}
