extension Cluster {
  /// `CLUSTER ADDSLOTS` with one slot.
  /// - Throws: `CommandError` if the slot is out of range or has an owner.
  @available(*, deprecated, message: "slots are assigned by ClusterLayout and by migrations")
  public mutating func addSlot(_ slot: Int, at node: Int) throws(CommandError) {
    try checkRunning(node)
    try check(slot)
    guard owner(of: slot, for: node) == nil else { throw CommandError("Slot \(slot) is already busy") }
    nodes[node].importing.removeAll { $0.slot == slot }
    setOwner(node, of: slot, for: node)
    afterEvent(node)
  }

  /// `CONFIG SET cluster-allow-reads-when-down`.
  @available(*, deprecated, message: "use ClusterSettings.allowsReadsWhenDown")
  public mutating func setAllowsReadsWhenDown(_ isAllowed: Bool, at node: Int) {
    nodes[node].allowsReadsWhenDown = isAllowed
  }
}
