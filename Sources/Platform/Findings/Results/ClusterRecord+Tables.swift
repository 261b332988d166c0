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
      tables: [table(scale)])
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
    span.reshards = reshards(of: scenario)
    return Metrics.cluster.rows(of: span, in: .summary)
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

  private func table(_ scale: BackEndScale) -> ComponentTable {
    ComponentTable(
      .clusterEvents,
      rows: events.map { event in
        [
          .number(event.time.seconds), .text("node-\(event.node)"), .text(event.kind.rawValue),
          .text(event.subject.map { "node-\($0)" } ?? ""),
          .integer(event.kind == .writesLost ? scale.scaled(event.value) : event.value), .text(event.reason),
        ]
      })
  }
}
