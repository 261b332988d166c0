// Commands to a node: clients' reads and writes, and what operators do to slots.

/// What SETSLOT does to a slot.
package enum SlotAssignment: Sendable, Equatable {
  /// Keys will come from this node.
  case importing(from: Int)
  /// Keys will go to this node.
  case migrating(to: Int)
  /// This node serves the slot.
  case node(Int)
  /// The slot is not open any more.
  case stable
}

extension Cluster {
  // MARK: Operators

  /// `CLUSTER SETSLOT`.
  /// - Throws: `CommandError` with the reply of a node that refuses.
  package mutating func setSlot(_ slot: Int, _ assignment: SlotAssignment, at node: Int) throws(CommandError) {
    try checkRunning(node)
    try check(slot)
    guard isMaster(node, for: node) else { throw CommandError("Please use SETSLOT only with masters.") }
    let owner = owner(of: slot, for: node)
    switch assignment {
    case .migrating(let peer):
      guard owner == node else { throw CommandError("I'm not the owner of hash slot \(slot)") }
      try checkMaster(peer, for: node)
      nodes[node].migrating.removeAll { $0.slot == slot }
      nodes[node].migrating.append(OpenSlot(slot: Int32(slot), peer: Int32(peer)))
    case .importing(let peer):
      guard owner != node else { throw CommandError("I'm already the owner of hash slot \(slot)") }
      try checkMaster(peer, for: node)
      nodes[node].importing.removeAll { $0.slot == slot }
      nodes[node].importing.append(OpenSlot(slot: Int32(slot), peer: Int32(peer)))
    case .stable:
      nodes[node].migrating.removeAll { $0.slot == slot }
      nodes[node].importing.removeAll { $0.slot == slot }
    case .node(let peer):
      try checkMaster(peer, for: node)
      try assign(slot, to: peer, at: node)
    }
    afterEvent(node)
  }

  private mutating func assign(_ slot: Int, to peer: Int, at node: Int) throws(CommandError) {
    let wasMine = owner(of: slot, for: node) == node
    let hasKeys = nodes[node].keyspace.hasKeys(in: slot)
    if wasMine, peer != node, hasKeys {
      throw CommandError(
        "Can't assign hashslot \(slot) to a different node while I still hold keys for this hash slot.")
    }
    if !hasKeys { nodes[node].migrating.removeAll { $0.slot == slot } }
    if peer == node, let open = nodes[node].importing.first(where: { $0.slot == slot }) {
      moveWrites(ofSlots: 1, from: Int(open.peer), to: node)
    }
    setOwner(peer, of: slot, for: node)
    if wasMine, peer != node, belief(node, node).pointee.slotCount == 0, settings.allowsReplicaMigration {
      handOverWrites(node)
      becomeReplica(node, of: peer)
    }
    guard peer == node, nodes[node].importing.contains(where: { $0.slot == slot }) else { return }
    // The end of a migration: a greater epoch without a vote, so that all others believe it at once.
    bumpEpoch(node)
    nodes[node].importing.removeAll { $0.slot == slot }
    note(.slotAssigned, node, value: Int64(slot))
    broadcastPong(from: node)
  }

  /// `CLUSTER DELSLOTS` with one slot.
  /// - Throws: `CommandError` if nobody serves it.
  package mutating func deleteSlot(_ slot: Int, at node: Int) throws(CommandError) {
    try checkRunning(node)
    try check(slot)
    guard owner(of: slot, for: node) != nil else { throw CommandError("Slot \(slot) is already unassigned") }
    setOwner(-1, of: slot, for: node)
    afterEvent(node)
  }

  /// `CONFIG SET cluster-require-full-coverage`; the state is not looked at again before something happens.
  package mutating func setRequiresFullCoverage(_ isRequired: Bool, at node: Int) {
    nodes[node].requiresFullCoverage = isRequired
  }

  /// `MIGRATE` of some keys.
  ///
  /// Those that the source does not have are passed over. It takes no time.
  /// - Throws: `CommandError` if a node is not there.
  package mutating func migrate(_ keys: [String], from source: Int, to destination: Int) throws(CommandError) {
    try checkRunning(source)
    try checkRunning(destination)
    for key in keys {
      guard nodes[source].keyspace.stores(key) else { continue }
      if let entry = nodes[source].keyspace.entry(key, atMs: nowMs) { transfer(key, entry, at: destination) }
      transfer(key, nil, at: source)
    }
  }

  /// A write of the stream that no client waits for.
  mutating func transfer(_ key: String, _ value: Keyspace.Entry?, at node: Int) {
    makeUntoldWrite(at: node)
    nodes[node].keyspace.write(key, value, number: nodes[node].replication.applied)
  }

  /// Keys of a slot on a node, in order.
  package func keys(in slot: Int, at node: Int, limit: Int = .max) -> [String] {
    nodes[node].keyspace.keys(in: slot, limit: limit)
  }

  // MARK: Keys of clients

  package func answersClients(_ node: Int) -> Bool { nodes[node].process == .running }

  /// The value of a key on a node, unless it has expired.
  package func entry(_ key: String, at node: Int) -> (value: String, expiresAtMs: Int64?)? {
    nodes[node].keyspace.entry(key, atMs: nowMs).map { ($0.value, $0.expiresAtMs) }
  }

  /// A write that the node acknowledges; `nil` deletes the key.
  package mutating func write(_ key: String, _ value: String?, expiresAtMs: Int64? = nil, at node: Int) {
    acknowledge(at: node, slot: HashSlot(key: key).index)
    let entry = value.map { Keyspace.Entry(value: $0, expiresAtMs: expiresAtMs) }
    nodes[node].keyspace.write(key, entry, number: nodes[node].replication.applied)
  }

  // MARK: Checks

  func checkRunning(_ node: Int) throws(CommandError) {
    guard node >= 0, node < nodeCount else { throw CommandError("Unknown node \(node)") }
    guard nodes[node].process == .running else { throw CommandError("node \(node) does not answer") }
  }

  func check(_ slot: Int) throws(CommandError) {
    guard (0..<HashSlot.count).contains(slot) else { throw CommandError("Invalid or out of range slot") }
  }

  private func checkMaster(_ peer: Int, for node: Int) throws(CommandError) {
    guard peer >= 0, peer < nodeCount, clock(node, peer).pointee.flags.contains(.known) || peer == node else {
      throw CommandError("Unknown node \(peer)")
    }
    guard isMaster(peer, for: node) else { throw CommandError("Target node is not a master") }
  }
}
