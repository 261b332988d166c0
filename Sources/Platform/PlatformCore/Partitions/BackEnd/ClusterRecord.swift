package import ClusterModel
package import SimEngine

/// What the cluster's partition has seen: its totals at every moment of observation, and what the store had found at the
/// end.
package struct ClusterRecord: Sendable {
  package private(set) var totals: [StoreTotals]
  /// Slots by node at the same moments.
  package private(set) var served: [[Int]] = [[]]
  /// For how long each node had worked on commands by then.
  package private(set) var worked: [[SimDuration]] = [[]]
  /// Position of the totals from which the summary counts.
  package private(set) var cut = 0
  /// Latencies since the warm-up.
  package var readLatencies = LogLinearHistogram()
  package var writeLatencies = LogLinearHistogram()
  package var events: [ClusterEventRecord] = []
  package var notes: [ClusterNote] = []
  package var history: StoreHistory?
  package var nodes = 0
  package var openOutage: OpenOutage?
  package var reshardProgress: ReshardProgress?
  /// Invariants that broke, in order.
  package var violations: [String] = []

  /// A record that begins with the totals of a store that has done nothing.
  init(start: StoreTotals) { totals = [start] }

  var lastMoment: SimTime { .zero + totals[totals.count - 1].elapsed }

  mutating func add(_ moment: StoreTotals, served: [Int], worked: [SimDuration]) {
    totals.append(moment)
    self.served.append(served)
    self.worked.append(worked)
  }

  /// The summary counts from here on.
  mutating func endWarmup() { cut = totals.count - 1 }
}
