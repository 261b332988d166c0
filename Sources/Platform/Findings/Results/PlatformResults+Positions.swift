import PlatformCore
import SimEngine

extension PlatformResults {
  /// The gateway counts them, with the calls that its breaker refuses; without services, the sites do.
  func positions(in window: ObservedWindow) -> PositionCounts {
    var counts = PositionCounts()
    guard hasServices else {
      let totals = window.everyone
      (counts.writes, counts.failedWrites) = (Double(totals.offsetWrites), Double(totals.failedOffsetWrites))
      (counts.reads, counts.failedReads) = (Double(totals.offsetReads), Double(totals.failedOffsetReads))
      return counts
    }
    let scale = BackEndScale(scale)
    let ends = [window.from, window.to].map { time in
      serviceSnapshots.prefix(serviceSnapshots.partitioningIndex { $0.at > time }).last?.totals.requests
    }
    func count(_ total: (ServiceCounters) -> Int64) -> Double {
      let totals: [Int64] = ends.map { $0.map(total) ?? 0 }
      return Double(scale.scaled(totals[1] - totals[0]))
    }
    counts.failedWrites = count { $0[failed: .savePosition] }
    counts.writes = counts.failedWrites + count { $0[served: .savePosition] }
    (counts.reads, counts.failedReads) = (count { $0[served: .startSession] }, count { $0.positionsMissed })
    counts.weight = scale.viewers
    return counts
  }
}
