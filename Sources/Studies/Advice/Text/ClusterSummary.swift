import Findings
import Reporting
package import Runs

/// What a run says about the session cluster: the reshard, the redirections, the time unavailable and the lost writes.
package struct ClusterSummary {
  let figures: MetricSummary

  package init(figures: MetricSummary) { self.figures = figures }

  private var metrics: MetricList<ClusterMetrics> { Metrics.cluster }

  /// Whether the cluster is all that was simulated.
  var isAlone: Bool { figures.mean(metrics.lostWrites) != nil && figures.mean(Metrics.arrivals.sessions) == nil }

  /// One line beside a platform, and one for each topic without; none if the run has no cluster.
  package var topics: [(String, String?)] {
    guard let lost = phrase("{} acknowledged write{s} lost", metrics.lostWrites) else { return [] }
    let failovers = positive("{} failover{s}", metrics.elections).map { text in
      text + (positive(" ({} false)", metrics.falseFailovers) ?? "")
    }
    guard isAlone else {
      let slots = reshard.map { "the reshard \($0)" } ?? positive("{} slots migrated", metrics.movedSlots)
      let unavailable = openOutage ?? positive("unavailable slots for {}", metrics.unavailable)
      return [
        ("Cluster", list(slots, failovers, unavailable, redirections, lost)), ("Stops", stops), ("Outage", outageCause),
      ]
    }
    let commands = figures.mean(metrics.commands).map(DisplayNumber.count) ?? ""
    let gossip = phrase("gossip of {} per node", metrics.gossipPerNode)
    return [
      ("Reshard", reshard), ("Stops", stops),
      (
        "Clients", list(availability, phrase("{} of \(commands) commands failed", metrics.failedCommands), redirections)
      ),
      ("Outage", outageCause),
      ("Writes", list(lost, phrase("p99 latency {}", metrics.writeLatest))),
      ("Cluster", list(phrase("{} nodes", metrics.nodes), failovers ?? "no failover", gossip)),
    ]
  }

  /// The answer for the top of a page; `nil` beside a platform.
  package var clause: String? { isAlone ? list(reshard.map { "the reshard \($0)" }, availability) : nil }

  private var availability: String {
    openOutage ?? positive("slots were unavailable for {}", metrics.unavailable) ?? "no slot was unavailable"
  }

  private var openOutage: String? {
    let outages = figures.values(metrics.openOutage, "all")
    let count = outages.count { $0 > 0 }
    guard count > 0 else { return nil }
    let runs = count == outages.count ? "the run" : "\(count) of \(outages.count) runs"
    return phrase("slots were still unavailable at the end of \(runs) ({} so far)", metrics.unavailable)
  }

  private var outageCause: String? {
    guard openOutage != nil, let share = figures.values(metrics.irreplaceableMasters, "all").max() else { return nil }
    guard share > 0 else { return "did not end: a fault or its failover outlasts the run" }
    return share >= 0.5
      ? "did not end: at least half of the masters are dead, so no majority can elect a replica"
      : "did not end: a dead master has no replica that can take over"
  }

  private var reshard: String? {
    guard let unfinished = figures.mean(metrics.unfinishedReshards) else { return nil }
    let slots = phrase("{} slots migrated", metrics.movedSlots)
    guard unfinished > 0 else { return list(phrase("took {}", metrics.reshardTime), slots) }
    guard let others = phrase("took {} in the others", metrics.reshardTime) else {
      return "did not finish" + (progress ?? slots.map { " (\($0) by the end of the run)" } ?? "")
    }
    return "did not finish in some replications\(progress ?? ""), and \(others)"
  }

  private var progress: String? {
    guard let done = phrase("{}", metrics.reshardedSlots), let all = phrase("{}", metrics.plannedSlots) else {
      return nil
    }
    // A later reshard waits for this one.
    let bound = figures.mean(metrics.unfinishedReshards) ?? 0 > 1 || stops != nil ? "at least" : "about"
    return phrase(
      " (\(done) of \(all) slots migrated; it would end \(bound) {} after the run)", metrics.reshardTimeLeft)
  }

  private var stops: String? {
    positive(
      "redis-cli stopped {} time{s} and was restarted, because a drained master becomes a replica and refuses SETSLOT; "
        + "cluster-allow-replica-migration no avoids that (cluster.replica_migration=false)", metrics.drainStops)
  }

  /// The results of earlier releases have only rates.
  private var redirections: String? {
    let counts = list(
      positive("{} MOVED", metrics.movedReplies) ?? positive("{} MOVED/s", metrics.moved),
      positive("{} ASK", metrics.askReplies) ?? positive("{} ASK/s", metrics.asked))
    guard let scale = figures.mean(Metrics.engine.backEndScale), scale > 1 else { return counts }
    return counts.map { "\($0) (in a sample of \(DisplayNumber.percent(1 / scale, digits: 2)))" }
  }

  private func phrase(_ words: String, _ metric: Metric) -> String? {
    figures.phrase(words, metric, hasSamplingError: false)
  }

  private func positive(_ words: String, _ metric: Metric) -> String? {
    figures.mean(metric) ?? 0 > 0 ? phrase(words, metric) : nil
  }

  private func list(_ parts: String?...) -> String? {
    let known = parts.compactMap(\.self)
    return known.isEmpty ? nil : known.joined(separator: ", ")
  }
}
