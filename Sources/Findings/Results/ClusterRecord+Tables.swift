import ClusterModel
import PlatformCore
import SimEngine

// What the cluster did, as rows of the tables.

extension ClusterRecord {
  /// Clusters larger than this have no time series of single nodes.
  private static let mostNodesListed = 64

  var results: ComponentResults {
    ComponentResults(summary: summary, timeseries: timeseries, tables: [table])
  }

  // MARK: Tables

  private var summary: [MetricRow] {
    var span = ClusterSpan(totals[totals.count - 1] - totals[cut], nodes: nodes)
    span.readLatencies = readLatencies
    span.writeLatencies = writeLatencies
    for position in totals.indices.dropFirst(cut + 1) {
      span.busiestNode.add(
        busiestNode(in: position), seconds: (totals[position] - totals[position - 1]).elapsed.seconds)
    }
    return Metrics.cluster.rows(of: span, in: .summary)
  }

  private var timeseries: [MetricRow] {
    var rows: [MetricRow] = []
    for position in totals.indices.dropFirst() {
      var span = ClusterSpan(totals[position] - totals[position - 1], nodes: nodes)
      let time = SimTime.zero + totals[position].elapsed
      guard span.seconds > 0 else { continue }
      span.busiestNode.add(busiestNode(in: position), seconds: span.seconds)
      rows += Metrics.cluster.rows(of: span, in: .series, at: time)
      guard nodes <= Self.mostNodesListed else { continue }
      for (node, slots) in served[position].enumerated() where everServed(node) {
        rows += Metrics.nodes.rows(of: slots, entity: "node-\(node)", in: .eachSeries, at: time)
      }
    }
    return rows
  }

  /// The share of the time up to an observation, since the one before, that the busiest node worked on commands.
  private func busiestNode(in position: Int) -> Double {
    let before = worked[position - 1]
    let longest = worked[position].indices.reduce(SimDuration.zero) { longest, node in
      max(longest, worked[position][node] - (node < before.count ? before[node] : .zero))
    }
    return longest / (totals[position].elapsed - totals[position - 1].elapsed)
  }

  /// Whether a node served slots at any moment: replicas that never did are left out.
  private func everServed(_ node: Int) -> Bool { served.contains { node < $0.count && $0[node] > 0 } }

  private var table: ComponentTable {
    ComponentTable(
      name: "cluster_events", columns: ["time_s", "node", "event", "about", "value", "detail"],
      rows: events.map { event in
        [
          .number(event.time.seconds), .text("node-\(event.node)"), .text(event.kind.rawValue),
          .text(event.subject.map { "node-\($0)" } ?? ""), .integer(event.value), .text(event.reason),
        ]
      })
  }
}
