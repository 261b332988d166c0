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
  /// Its own time and failures.
  let time: Metric
  let others: [Metric]
  /// What its settings are for, besides speed.
  var purposes: [Metric] = []

  /// A service comes before the back end that includes it.
  static let all = [
    JudgedPart(
      keys: ["ingest"], time: Metrics.publication.publishLate,
      others: [Metrics.ingest.published, Metrics.publication.missed, Metrics.ingest.turnedAway],
      purposes: [Metrics.ingest.failed]),
    JudgedPart(
      keys: ["services.search"], time: Metrics.searchLatency.late, others: [Metrics.searchCalls.failedShare],
      purposes: [Metrics.search.partialAnswers, Metrics.searchIndex.behind]),
    JudgedPart(
      keys: ["services.relational"], time: Metrics.relationalCalls.latency,
      others: [Metrics.relationalCalls.failedShare], purposes: [Metrics.relational.lostCommits]),
    JudgedPart(
      keys: ["services.history"], time: Metrics.historyCalls.latency, others: [Metrics.historyCalls.failedShare],
      purposes: [Metrics.history.storage, Metrics.gateway.positionsLost, Metrics.gateway.positionsMissed]),
    JudgedPart(
      keys: ["services.object_store"], time: Metrics.objectStore.firstByteLate,
      others: [Metrics.objectStore.throttled, Metrics.objectStore.objectsLost],
      purposes: [Metrics.objectStore.objectsLost]),
    JudgedPart(
      keys: ["services", "viewers.services"], time: Metrics.gatewayLatency.late,
      others: [Metrics.gatewayCalls.failedShare, Metrics.serviceUse.lost]),
  ]

  /// The start of a session as viewers see it.
  static let viewerMetrics = [Metrics.serviceUse.lostViewers, Metrics.serviceUse.failedStarts, Metrics.serviceUse.wait]
  /// These cover only the gateway's own queue, or a part of the lost viewers, so only the files have them.
  static let gatewayMetrics = [Metrics.gatewayLatency.late, Metrics.gatewayCalls.failedShare, Metrics.serviceUse.lost]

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
    Metrics.serviceUse.wait: "mean wait", Metrics.serviceUse.failedStarts: "failed starts",
    Metrics.serviceUse.lostViewers: "lost viewers", Metrics.relational.lostCommits: "lost commits",
    Metrics.history.storage: "stored bytes", Metrics.gateway.positionsLost: "lost positions",
    Metrics.gateway.positionsMissed: "missed resumes", Metrics.search.partialAnswers: "partial results",
    Metrics.searchIndex.behind: "not yet searchable", Metrics.ingest.failed: "failed titles",
    Metrics.people.hoursToEnd: "viewing hours",
  ]
}

extension ComparisonResults {
  var variedPaths: [String] { VariedSettings(configurations.map(\.settings)).paths }

  /// The parts that a varied key sets.
  var variedParts: [JudgedPart] {
    let paths = variedPaths
    return JudgedPart.all.filter { paths.contains(where: $0.isSet) && contains($0.time) }
  }

  var variesServices: Bool { variedParts.contains { $0.time == Metrics.gatewayLatency.late } }

  /// The varied choices, or the assumptions if there are none.
  private var decidingPaths: [String] {
    let paths = variedPaths
    let choices = KeyRoles(configurations.map(\.settings)).part(.choice, of: paths.map { (path: $0, value: "") })
    return choices.isEmpty ? paths : choices.map(\.path)
  }

  /// The part that all choices are settings of.
  private var judgedPart: JudgedPart? {
    let paths = decidingPaths
    return variedParts.first { paths.allSatisfy($0.isSet) && isKnownForAll($0.time) }
  }

  /// The metrics that have their place in ranking.csv, unless others are asked for.
  ///
  /// A part comes first if all choices are its settings, and otherwise follows the cost.
  var defaultColumns: [Metric] {
    let usual = rankedMetrics
    let own = variedParts.flatMap { [$0.time] + $0.others }.filter(contains)
    let first = judgedPart.map { [$0.time] } ?? Array(usual.prefix(1))
    return (first + own + usual).withoutRepeats
  }

  /// The results of the cluster of a platform, if its settings are varied.
  private var clusterOutcomes: [Metric] {
    guard contains(Metrics.arrivals.sessions), variedPaths.contains(where: { $0.hasPrefix("cluster.") }) else {
      return []
    }
    let cluster = Metrics.cluster
    return [cluster.unavailable, cluster.lostWrites, cluster.failedCommands, cluster.reshardTime]
  }

  /// Whether all choices are settings of the player.
  var variesPlayersOnly: Bool {
    let paths = decidingPaths
    return !paths.isEmpty && paths.allSatisfy { $0 == "player" || $0.hasPrefix("player.") }
  }

  /// Whether all choices are settings of live channels.
  private var variesChannelsOnly: Bool {
    let paths = decidingPaths
    return !paths.isEmpty && paths.allSatisfy { $0.hasPrefix("live.") && ScenarioKey($0).role == .choice }
  }

  /// Whether a key says what the operator or the health checks do about a failure.
  private static func isRemedy(_ path: String) -> Bool {
    path.hasPrefix("actions")
      || ["max_delay", "max_errors", "hold", "detection"].contains { path == "cdn.steering.\($0)" }
  }

  /// Whether all choices are such keys, which `RemedyJudge` ranks.
  var variesRemediesOnly: Bool {
    let paths = decidingPaths
    return !paths.isEmpty && paths.allSatisfy(Self.isRemedy) && isKnownForAll(Metrics.people.hoursToEnd)
  }

  /// What viewers see, if all choices are actions, or settings of the player or of live channels.
  var playerOutcomes: [Metric] {
    if variesRemediesOnly {
      return [Metrics.people.gaveUp, Metrics.playback.rebufferRatio, Metrics.playback.meanBitrate].filter(contains)
    }
    if variesChannelsOnly { return [Metrics.live.median, Metrics.playback.rebufferRatio].filter(isKnownForAll) }
    guard variesPlayersOnly else { return [] }
    return [Metrics.playback.opinion, Metrics.playback.rebufferRatio, Metrics.startupDelays.mean].filter(contains)
  }

  /// What the varied parts are for, and what viewers see of them.
  var outcomeColumns: [Metric] {
    let ofViewers = variesServices ? JudgedPart.viewerMetrics : []
    return (variedParts.flatMap(\.purposes) + clusterOutcomes + ofViewers).filter(contains)
  }

  /// What ranks designs that differ only in parts without a price, or in live settings of equal cost; `nil` for other designs.
  ///
  /// It is the first result in which they differ. A design that loses data does not win by its speed.
  var partCriterion: Metric? {
    // What the operator does in a failure hardly changes the bill.
    if !decidingPaths.isEmpty, decidingPaths.allSatisfy({ Self.isRemedy($0) || $0.hasPrefix("failures") }),
      isKnownForAll(Metrics.playback.hoursPlayed), isKnownForAll(Metrics.playback.rebufferRatio)
    {
      // The results of earlier releases have only the hours within the run.
      return isKnownForAll(Metrics.people.hoursToEnd) ? Metrics.people.hoursToEnd : Metrics.playback.hoursPlayed
    }
    if variesChannelsOnly, isKnownForAll(Metrics.live.median),
      !differs(in: Metrics.monthlyCost.total, by: Tolerance.bill.bounds.relative)
    {
      return Metrics.live.median
    }
    let parts = variedParts
    let arePartsOnly = decidingPaths.allSatisfy { path in
      path.hasPrefix("cluster.") || parts.contains { $0.isSet(by: path) }
    }
    guard arePartsOnly else { return nil }
    let shown = outcomeColumns
    let losses = [Metrics.relational.lostCommits, Metrics.objectStore.objectsLost].filter { metric in
      shown.contains(metric) && values(of: metric)[own ?? baseline].contains { $0 > 0 }
    }
    let outcomes = [Metrics.serviceUse.wait, Metrics.history.storage].filter(shown.contains)
    let times = parts.map(\.time).filter { !JudgedPart.gatewayMetrics.contains($0) }
    // The results of earlier releases have no wait.
    let usual = (clusterOutcomes + outcomes + times).filter(contains)
    return (losses + usual).first { differs(in: $0, by: 0.01) } ?? usual.first(where: isKnownForAll) ?? judgedPart?.time
  }

  /// Whether the means of the designs differ by more than a share of the highest, or only some have one.
  func differs(in metric: Metric, by share: Double) -> Bool {
    let means = values(of: metric).map { Estimate(known: $0).mean }
    let known = means.filter(\.isFinite)
    guard let least = known.min(), let most = known.max() else { return false }
    return known.count < means.count || most - least > share * most
  }
}

extension Decision {
  /// Whether the winner's services lose more viewers than those of the reference.
  var winnerLosesViewers: Bool {
    guard let winner, candidates.variesServices else { return false }
    let lost = figures(of: Metrics.serviceUse.lostViewers)
    let sessions = figures(of: Metrics.arrivals.sessions)[reference]
    return lost[winner] - lost[reference] > Tolerance.lostSessions.amount(at: sessions)
  }
}
