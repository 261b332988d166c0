// Availability as clients see it: a slot is available to a client that can reach a master which serves it.

import SimEngine

extension SessionStore {
  /// Measures which share of the slots the average client cannot use from now on.
  mutating func lookAtCoverage() {
    cluster.mayChangeCoverage = false
    let serving = cluster.servingMasters(replicasAwaited: settings.replicasAwaited)
    var (missing, ofClient) = (0, 0)
    for client in clients.indices {
      let unreachable = clients[client].unreachable
      // The clients on one side of a partition have consecutive numbers.
      if client == 0 || unreachable != clients[client - 1].unreachable {
        ofClient = HashSlot.count - cluster.slotCount(of: serving.filter { !unreachable.contains($0) })
      }
      missing += ofClient
    }
    measures.cover(missing: Double(missing) / Double(HashSlot.count * clients.count), at: max(cluster.now, now))
  }
}

extension Cluster {
  /// A shorter pause of writes only adds latency; in milliseconds.
  private static let toleratedPauseMs: Int64 = 100

  /// The masters that accept reads and writes, and have the replicas that a write waits for.
  func servingMasters(replicasAwaited: Int) -> [Int] {
    var replicas = [Int](repeating: 0, count: nodeCount)
    for node in 0..<nodeCount {
      if let master = masterOf(node), confirms(node, for: master) { replicas[master] += 1 }
    }
    return upMasters.filter { node in
      let pausedFor = nowMs - (nodes[node].writesPausedUntil - Self.longestPauseMs)
      return replicas[node] >= replicasAwaited && !(holdsWrites(node) && pausedFor >= Self.toleratedPauseMs)
    }
  }

  private func confirms(_ replica: Int, for master: Int) -> Bool {
    let state = nodes[replica].replication
    return isRunning(replica) && state.isConnected && !state.isLoading
      && state.stream == nodes[master].replication.stream && !isCut(replica, master) && !isCut(master, replica)
  }
}
