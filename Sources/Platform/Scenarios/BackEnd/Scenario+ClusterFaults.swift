package import SimEngine

extension ClusterHappening.Action {
  /// Whether it is a fault, and not a planned operation.
  package var isFault: Bool { [.kill, .freeze, .partition, .slowDown].contains(self) }

  /// The kind of failure in incidents.csv and effects.csv.
  package var failureName: String { "cluster-\(rawValue)" }
}

extension Scenario {
  /// The faults among `cluster.events`, whose numbers continue those of `failures`; a permanent one ends with the run.
  package var clusterFaults: [(number: Int, action: ClusterHappening.Action, during: ClosedRange<SimTime>)] {
    (cluster?.events ?? []).enumerated().filter(\.element.action.isFault).map { index, event in
      let begins = event.moment(after: start)
      let ends: SimTime = event.lasting > .zero ? begins + event.lasting : max(begins, .zero + duration)
      return (failures.count + index, event.action, begins...ends)
    }
  }
}
