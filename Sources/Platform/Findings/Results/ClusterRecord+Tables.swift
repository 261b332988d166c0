import ClusterModel
import PlatformCore
import Scenarios
import SimEngine

// What the cluster did, as rows of the tables.

extension ClusterRecord {
  /// Clusters larger than this have no time series of single nodes.
  private static let mostNodesListed = 64

  /// The numbers of two observations.
  private typealias Window = (start: Int, end: Int)

  func results(of scenario: Scenario, scale: BackEndScale) -> ComponentResults {
    // The first observation is that of the start.
    let grid = ObservationGrid(totals.dropFirst().map { .zero + $0.elapsed }, of: scenario)
    func window(_ span: ObservationGrid.Span) -> Window { ((span.start ?? -1) + 1, span.end + 1) }
    let series = grid.series.map(window)
    return ComponentResults(
      summary: summary(series, steps: grid.steps.map(window), of: scenario), timeseries: timeseries(series),
      tables: [eventTable(scale)] + historyTables(scale))
  }

  // MARK: Tables

  private func summary(_ series: [Window], steps: [Window], of scenario: Scenario) -> [MetricRow] {
    var span = ClusterSpan(totals[totals.count - 1] - totals[cut], nodes: nodes)
    span.readLatencies = readLatencies
    span.writeLatencies = writeLatencies
    for window in series where window.end > cut {
      span.busiestNode.add(
        busiestNode(in: window), seconds: (totals[window.end] - totals[window.start]).elapsed.seconds)
    }
    span.busiestNode.peak = steps.map(busiestNode).max() ?? .nan
    span.openOutage = openOutage
    (span.reshards, span.reshardProgress) = (reshards(of: scenario), reshardProgress)
    span.drainStops = events.count { $0.reason == CommandError.drainedMaster.description }
    let reasons = notes.filter { $0.kind == .failoverFailed }.map(\.reason)
    return Metrics.cluster.rows(of: span, in: .summary)
      + Set(reasons).sorted().flatMap { reason in
        Metrics.failedFailovers.rows(of: reasons.count { $0 == reason }, entity: reason, in: .eachSummary)
      }
  }

  /// A reshard that begins in the warm-up counts in full, and the time of overlapping ones counts once.
  private func reshards(of scenario: Scenario) -> (seconds: Double, unfinished: Int)? {
    guard let starts = scenario.cluster?.reshardTimes(after: scenario.start), !starts.isEmpty else { return nil }
    var (seconds, running, last) = (0.0, 0, SimTime.zero)
    for event in events where event.kind == .reshardStarted || event.kind == .reshardFinished {
      if running > 0 { seconds += (event.time - last).seconds }
      running += event.kind == .reshardStarted ? 1 : -1
      last = event.time
    }
    return (seconds, starts.count - events.count { $0.kind == .reshardFinished })
  }

  private func timeseries(_ series: [Window]) -> [MetricRow] {
    var rows: [MetricRow] = []
    for window in series {
      var span = ClusterSpan(totals[window.end] - totals[window.start], nodes: nodes)
      let time = SimTime.zero + totals[window.end].elapsed
      guard span.seconds > 0 else { continue }
      span.busiestNode.add(busiestNode(in: window), seconds: span.seconds)
      rows += Metrics.cluster.rows(of: span, in: .series, at: time)
      guard nodes <= Self.mostNodesListed else { continue }
      for (node, slots) in served[window.end].enumerated() where everServed(node) {
        rows += Metrics.nodes.rows(of: slots, entity: "node-\(node)", in: .eachSeries, at: time)
      }
    }
    return rows
  }

  /// The share of a window for which the busiest node worked on commands.
  private func busiestNode(in window: Window) -> Double {
    let before = worked[window.start]
    let longest = worked[window.end].indices.reduce(SimDuration.zero) { longest, node in
      max(longest, worked[window.end][node] - (node < before.count ? before[node] : .zero))
    }
    return longest / (totals[window.end].elapsed - totals[window.start].elapsed)
  }

  /// Whether a node served slots at any moment: replicas that never did are left out.
  private func everServed(_ node: Int) -> Bool { served.contains { node < $0.count && $0[node] > 0 } }

  private func eventTable(_ scale: BackEndScale) -> ComponentTable {
    func row(_ time: SimTime, _ node: Int, _ kind: String, _ subject: Int?, value: Int64 = 0, reason: String = "")
      -> (time: SimTime, fields: [ComponentTable.Field])
    {
      let about = subject.map { "node-\($0)" } ?? ""
      return (
        time, [.number(time.seconds), .text("node-\(node)"), .text(kind), .text(about), .integer(value), .text(reason)]
      )
    }
    let rows =
      events.map {
        let value = $0.kind == .writesLost ? scale.scaled($0.value) : $0.value
        return row($0.time, $0.node, $0.kind.rawValue, $0.subject, value: value, reason: $0.reason)
      } + notes.map { row($0.time, $0.node, $0.kind.rawValue, $0.subject, reason: $0.reason) }
    return ComponentTable(.clusterEvents, rows: rows.sorted { $0.time < $1.time }.map(\.fields))
  }

  private func historyTables(_ scale: BackEndScale) -> [ComponentTable] {
    guard let history else { return [] }
    let slots = history.slotChanges.map { change -> [ComponentTable.Field] in
      [
        .number(change.time.seconds), .text(change.node.map { "node-\($0)" } ?? "unserved"),
        .integer(Int64(change.slots)),
      ]
    }
    let replies = history.replies.map { [$0.second, $0.moved, $0.asked, scale.scaled($0.failed)] }
    return [
      ComponentTable(.clusterSlots, rows: slots),
      ComponentTable(.clusterReplies, rows: replies.map { $0.map { .integer($0) } }),
    ]
  }
}
