/// The next event time of every partition, in a tournament tree: an update or a search costs O(log n) a partition.
struct NextEventTimes {
  /// Node `i` holds the minimum of nodes `2i` and `2i + 1`; partition `p` is node `leaves + p`.
  private var nodes: [SimTime]
  private let leaves: Int

  /// Partitions without events.
  init(count: Int) {
    var leaves = 1
    while leaves < count { leaves *= 2 }
    self.leaves = leaves
    nodes = [SimTime](repeating: .distantFuture, count: 2 * leaves)
  }

  /// The earliest of all times.
  var earliest: SimTime { nodes[1] }

  mutating func set(_ time: SimTime, for partition: Int) {
    var (node, time) = (leaves + partition, time)
    while node >= 1, nodes[node] != time {
      nodes[node] = time
      time = min(time, nodes[node ^ 1])
      node /= 2
    }
  }

  /// Appends the partitions that have an event before `limit`, in ascending order.
  func appendPartitions(before limit: SimTime, to found: inout [Int]) {
    var node = 1
    repeat {
      if nodes[node] < limit {
        guard node >= leaves else {
          node *= 2
          continue
        }
        found.append(node - leaves)
      }
      // The next subtree to the right; after the last one, that is the root.
      node += 1
      node >>= node.trailingZeroBitCount
    } while node > 1
  }
}
