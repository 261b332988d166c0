// What an idle cluster says to itself, and what that costs.

package import SimEngine

/// Messages of one kind, per node and second.
package struct GossipRate: Sendable, Equatable {
  /// What they are for.
  package var kind: BusMessageKind
  /// Messages a node sends in a second, on average.
  package var sentPerSecond: Double
  /// Messages a node receives in a second, on average.
  package var receivedPerSecond: Double
  /// Mean size of those sent.
  package var meanBytes: Double
  /// Bytes a node sends in a second, on average.
  package var bytesPerSecond: Double
}

/// The bus traffic of an idle cluster.
package struct GossipExperiment: Sendable {
  /// The cluster.
  var settings: ClusterSettings
  /// How long it is watched, after it has settled.
  package var duration = SimDuration.seconds(60)

  /// An idle cluster.
  package init(settings: ClusterSettings) { self.settings = settings }

  /// The rates of all kinds of messages.
  /// - Throws: `PlanRefusal` if the settings make no cluster.
  func rates() throws(PlanRefusal) -> [GossipRate] { try rates { _ in } }

  /// - Parameter progress: receives the share of the work that is done.
  package func rates(progress: (Double) -> Void) throws(PlanRefusal) -> [GossipRate] {
    var cluster = try Cluster(settings)
    cluster.recordsEvents = false
    let start = SimTime.zero + .milliseconds(max(10_000, 4 * settings.nodeTimeoutMs))
    let settlingShare = start.seconds / (start + duration).seconds
    cluster.advance(through: start) { progress(settlingShare * $0) }
    let sent = cluster.sent
    let received = cluster.received
    cluster.advance(through: start + duration) { progress(settlingShare + (1 - settlingShare) * $0) }
    let nodeSeconds = duration.seconds * Double(cluster.nodeCount)
    return BusMessageKind.allCases.map { kind in
      let count = Double(cluster.sent.messages(kind) - sent.messages(kind))
      let bytes = Double(cluster.sent.bytes(kind) - sent.bytes(kind))
      return GossipRate(
        kind: kind, sentPerSecond: count / nodeSeconds,
        receivedPerSecond: Double(cluster.received.messages(kind) - received.messages(kind)) / nodeSeconds,
        meanBytes: count > 0 ? bytes / count : 0, bytesPerSecond: bytes / nodeSeconds)
    }
  }
}
