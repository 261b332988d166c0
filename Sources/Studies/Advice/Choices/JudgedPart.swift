import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine

/// A part of the platform whose settings hardly change the bill, and which is therefore judged by its own results.
struct JudgedPart {
  /// The groups of keys that set it.
  let keys: [String]
  /// What ranks its designs.
  let time: Metric
  let others: [Metric]

  /// A service comes before the back end that includes it.
  static let all = [
    JudgedPart(
      keys: ["ingest"], time: Metrics.publication.publishLate,
      others: [Metrics.ingest.published, Metrics.publication.missed, Metrics.ingest.turnedAway]),
    JudgedPart(keys: ["services.search"], time: Metrics.searchLatency.late, others: [Metrics.searchCalls.failedShare]),
    JudgedPart(
      keys: ["services.relational"], time: Metrics.relationalCalls.latency,
      others: [Metrics.relationalCalls.failedShare]),
    JudgedPart(
      keys: ["services.history"], time: Metrics.historyCalls.latency, others: [Metrics.historyCalls.failedShare]),
    JudgedPart(
      keys: ["services.object_store"], time: Metrics.objectStore.firstByteLate,
      others: [Metrics.objectStore.throttled, Metrics.objectStore.objectsLost]),
    JudgedPart(
      keys: ["services", "viewers.services"], time: Metrics.gatewayLatency.late,
      others: [Metrics.gatewayCalls.failedShare, Metrics.serviceUse.lost]),
  ]

  func isSet(by path: String) -> Bool { keys.contains { path == $0 || path.hasPrefix("\($0).") } }

  /// What stands above a metric of a part; `nil` for other metrics.
  static func heading(_ metric: Metric) -> String? { headings[metric] }

  private static let headings: [Metric: String] = [
    Metrics.publication.publishLate: "p95 time to publish", Metrics.ingest.published: "published",
    Metrics.publication.missed: "missed deadlines", Metrics.ingest.turnedAway: "rejected",
    Metrics.searchLatency.late: "p95 search latency", Metrics.searchCalls.failedShare: "search errors",
    Metrics.relationalCalls.latency: "SQL latency", Metrics.relationalCalls.failedShare: "SQL errors",
    Metrics.historyCalls.latency: "history latency", Metrics.historyCalls.failedShare: "history errors",
    Metrics.objectStore.firstByteLate: "p95 store latency", Metrics.objectStore.throttled: "throttled",
    Metrics.objectStore.objectsLost: "objects lost", Metrics.gatewayLatency.late: "p95 latency",
    Metrics.gatewayCalls.failedShare: "errors", Metrics.serviceUse.lost: "sessions lost",
  ]
}

extension ComparisonResults {
  private var variedPaths: [String] { VariedSettings(configurations.map(\.settings)).paths }

  /// The parts that a varied key sets.
  private var variedParts: [JudgedPart] {
    let paths = variedPaths
    return JudgedPart.all.filter { paths.contains(where: $0.isSet) && contains($0.time) }
  }

  /// The columns of the ranking unless others are asked for; the first decides.
  ///
  /// A part comes first if all choices are its settings, and otherwise follows the cost.
  var defaultColumns: [Metric] {
    let (paths, parts, usual) = (variedPaths, variedParts, rankedMetrics)
    let choices = KeyRoles(configurations.map(\.settings)).part(.choice, of: paths.map { (path: $0, value: "") })
    let deciding = choices.isEmpty ? paths : choices.map(\.path)
    let judge = parts.first { deciding.allSatisfy($0.isSet) && isKnownForAll($0.time) }
    let own = parts.flatMap { [$0.time] + $0.others }.filter(contains)
    let first = judge.map { [$0.time] } ?? Array(usual.prefix(1))
    return (first + own + usual).withoutRepeats
  }

  /// The configurations whose varied part leaves more work undone than that of another one, each with the reason.
  ///
  /// Only finished work has a time, so these would otherwise look fast. Each metric compares those that the earlier ones
  /// have left, so that one always remains.
  var undoneWork: [Int: String] {
    let (missed, published) = (Metrics.publication.missed, Metrics.ingest.published)
    let shown = variedParts.flatMap(\.others)
    let guarded =
      [missed, published].filter(shown.contains) + shown.filter { $0.name == Metrics.gatewayCalls.failedShare.name }
    let titles = Ranking(published, of: self).means.filter(\.isFinite).max() ?? 0
    var reasons: [Int: String] = [:]
    for metric in guarded {
      let ranking = Ranking(metric, of: self, excluding: Set(reasons.keys))
      guard let best = ranking.subset?.ranked.first?.alternative else { continue }
      for index in configurations.indices where reasons[index] == nil {
        let pair: ViewerHarm.Pair = (ranking.values[best], ranking.values[index])
        if metric == missed || metric == published {
          let words = metric == missed ? "more deadlines missed" : "fewer titles published"
          reasons[index] = ViewerHarm.gap(in: pair, ofTitles: titles).map { "\(DisplayNumber.count($0)) \(words)" }
        } else if ViewerHarm.isHigher(pair, byMoreThan: 0.001) {
          reasons[index] = "\(DisplayNumber.percent(ranking.means[index], digits: 2)) of requests failed"
        }
      }
    }
    return reasons
  }
}
