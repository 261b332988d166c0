// Manual failovers of a store, and why one does nothing.

import SimEngine

/// A `CLUSTER FAILOVER` that a replica has accepted, and that is not finished.
struct RequestedFailover {
  let replica: Int
  var hasAskedForVotes = false
}

extension SessionStore {
  /// Sends `CLUSTER FAILOVER` to each target that is a replica, and to a replica of each other one.
  mutating func failOver(_ targets: StoreOperation.Targets, _ mode: HandoverMode) {
    let chosen = nodes(targets)
    switch targets {
    case .masters(let count):
      if chosen.count < count { noteNoFailover(at: 0, "only \(chosen.count) of \(count) masters are running") }
    case .nodes(let named):
      for node in named where !chosen.contains(node) { noteNoFailover(at: node, "node \(node) has not joined yet") }
    }
    for node in chosen {
      if let reason = requestFailover(of: node, mode) { noteNoFailover(at: node, reason) }
    }
  }

  func runningReplica(of master: Int) -> Int? {
    (0..<cluster.nodeCount).first { cluster.isRunning($0) && cluster.masterOf($0) == master }
  }

  /// Returns why no failover has begun; `nil` if one has.
  private mutating func requestFailover(of node: Int, _ mode: HandoverMode) -> String? {
    guard let replica = cluster.isMaster(node) ? runningReplica(of: node) : node else {
      return "node \(node) is a master without a running replica"
    }
    guard cluster.isRunning(replica) else { return "node \(replica) is not running" }
    let master = cluster.masterOf(replica)
    if let master, cluster.servedSlots(master) == 0, mode != .takeover {
      return "node \(master) has no slots to take over"
    }
    do throws(CommandError) { try cluster.failOver(replica, mode: mode) } catch {
      return "the master of node \(replica) is down, which needs \(Self.setting(.force))"
    }
    requestedFailovers.removeAll { $0.replica == replica }
    if mode == .takeover {
      // It counts as a failover like any other.
      cluster.note(.electionWon, replica, about: master, value: cluster.configEpoch(replica), reason: "without a vote")
    } else {
      requestedFailovers.append(RequestedFailover(replica: replica))
    }
    return nil
  }

  /// Follows the requested failovers to their end.
  mutating func followFailovers(_ event: ClusterEventRecord) {
    guard let index = requestedFailovers.firstIndex(where: { $0.replica == event.node }) else { return }
    let node = event.node
    switch event.kind {
    case .electionStarted: return requestedFailovers[index].hasAskedForVotes = true
    case .electionWon: break
    case .killed: noteNoFailover(at: node, "node \(node) died before it was elected")
    case .becameReplica: noteNoFailover(at: node, "another node replaced the master of node \(node) first")
    case .handoverTimedOut where requestedFailovers[index].hasAskedForVotes:
      noteNoFailover(
        at: node, "no majority of the masters voted for node \(node), which needs \(Self.setting(.takeover))")
    case .handoverTimedOut:
      noteNoFailover(
        at: node,
        "node \(node) could not start an election within 5 s: its master did not answer, or an earlier one is too recent"
      )
    default: return
    }
    requestedFailovers.remove(at: index)
  }

  private static func setting(_ mode: HandoverMode) -> String { "\"mode\": \"\(mode.rawValue)\"" }

  private mutating func noteNoFailover(at node: Int, _ reason: String) {
    cluster.notes.append(ClusterNote(time: now, node: node, kind: .failoverFailed, subject: nil, reason: reason))
  }
}
