package import SimEngine
import TextFormats

/// An event of the cluster's log that is no `ClusterEventRecord`, whose public kinds are fixed.
package struct ClusterNote: Sendable {
  package enum Kind: String, Sendable {
    /// The subject has answered, so the node no longer suspects it.
    case suspicionWithdrawn = "suspicion-withdrawn"
    /// A reshard goes on after it was stopped.
    case reshardResumed = "reshard-resumed"
    /// A manual failover was refused, or ended without a promotion.
    case failoverFailed = "failover-failed"
  }

  package let time: SimTime
  package let node: Int
  package let kind: Kind
  package let subject: Int?
  package var reason = ""
}

/// Who served the slots and what clients met, at a finer resolution than that of the time series.
///
/// The model never reads it.
package struct StoreHistory: Sendable {
  /// A master serves so many slots from a time on.
  package struct SlotChange: Sendable {
    package let time: SimTime
    /// `nil` for the slots that nobody serves.
    package let node: Int?
    package let slots: Int
  }

  /// The redirections and failed commands of one second.
  package struct Replies: Sendable {
    package let second: Int64
    package fileprivate(set) var moved: Int64 = 0
    package fileprivate(set) var asked: Int64 = 0
    package fileprivate(set) var failed: Int64 = 0
  }

  package private(set) var slotChanges: [SlotChange] = []
  /// By time, and only the seconds that have any.
  package private(set) var replies: [Replies] = []
  private var served: [Int] = []
  private var unserved: Int?

  /// - Parameter slots: what each node serves now.
  mutating func record(served slots: [Int], at time: SimTime) {
    for node in slots.indices where slots[node] != (node < served.count ? served[node] : 0) {
      slotChanges.append(SlotChange(time: time, node: node, slots: slots[node]))
    }
    served = slots
    let rest = HashSlot.count - slots.reduce(0, +)
    if rest != unserved { slotChanges.append(SlotChange(time: time, node: nil, slots: rest)) }
    unserved = rest
  }

  mutating func count(_ answer: Redirection, at time: SimTime) {
    switch answer {
    case .moved: add(at: time) { $0.moved += 1 }
    case .ask: add(at: time) { $0.asked += 1 }
    default: break
    }
  }

  mutating func countFailure(at time: SimTime) { add(at: time) { $0.failed += 1 } }

  private mutating func add(at time: SimTime, _ change: (inout Replies) -> Void) {
    let second = time.nanoseconds / 1_000_000_000
    if replies.last?.second != second { replies.append(Replies(second: second)) }
    change(&replies[replies.count - 1])
  }
}

extension SessionStore {
  package var history: StoreHistory { measures.history }
  package var notes: [ClusterNote] { cluster.notes }

  /// The client whose view the history has; in a partition it is on the side of most clients.
  var typicalClient: Int { clients.count / 2 }

  /// Records the slots that the typical client can use at each of some masters.
  ///
  /// - Parameter covered: the number of different slots among them, if that is known.
  mutating func recordSlots(at serving: [Int], covered: Int?) {
    var masters = serving.filter { !clients[typicalClient].unreachable.contains($0) }
    var slots = [Int](repeating: 0, count: cluster.nodeCount)
    for node in masters { slots[node] = cluster.servedSlots(node) }
    if slots.reduce(0, +) != covered {
      // A slot that two masters claim counts for the one with the later epoch, as it will everywhere.
      masters = masters.sortedOutOfLine { (cluster.configEpoch($1), $0) < (cluster.configEpoch($0), $1) }
      var (taken, count) = (SlotSet(), 0)
      for node in masters {
        taken.formUnion(cluster.claimedSlots(of: node))
        slots[node] = taken.count - count
        count += slots[node]
      }
    }
    measures.history.record(served: slots, at: max(cluster.now, now))
  }
}
