// Atomic slot migration as Redis 8 does it: CLUSTER MIGRATION IMPORT, for one pair of masters after the other.

package import SimEngine

/// Carries out a plan step by step, by either method of migration.
protocol SlotMoving {
  /// When the next step is due; `nil` once all is done.
  var nextStep: SimTime? { get }
  var movedSlots: Int { get }
  /// The slots that have not moved yet, and the seconds that they take if nothing fails.
  var remainder: (slots: Int, seconds: Double) { get }
  /// The nodes that the last step keeps from other commands, and for how long.
  var busyNodes: [(node: Int, time: SimDuration)] { get }
  mutating func step(_ cluster: inout Cluster) throws(CommandError)
}

/// Carries out a plan by imports of whole slots: a snapshot, a pause of the source's writes, and the target's takeover.
///
/// If the source fails during the snapshot, the target starts over every second; if the target does, the source keeps the
/// slots. If the source dies in the pause, the target takes them. An import does not slow the target's other commands.
package struct AtomicSlotMover: SlotMoving {
  package private(set) var nextStep: SimTime?
  package private(set) var movedSlots = 0
  /// A child process sends the snapshot, so no node is blocked.
  var busyNodes: [(node: Int, time: SimDuration)] { [] }

  /// The imports that are left.
  private var imports: ArraySlice<(slots: SlotSet, source: Int, target: Int)> = []
  private let keysPerSlot: Double
  private let timing: MigrationTiming
  private var phase = Phase.connecting
  /// The target since the import began, and the source since the snapshot did.
  private var target: Party?
  private var source: Party?

  private enum Phase {
    case connecting
    /// The seconds of work that are left after the next step.
    case snapshot(left: Double)
    case paused(since: SimTime)
    case taken(at: SimTime)
  }

  /// A master at one end of an import, as it was at the start.
  private struct Party {
    let node: Int
    private let incarnation: UInt16
    private let stream: Int
    private let knownStreams: Int

    init(_ node: Int, _ cluster: borrowing Cluster) {
      self.node = node
      incarnation = cluster.nodes[node].incarnation
      stream = cluster.nodes[node].replication.stream
      knownStreams = cluster.streams.count
    }

    /// Whether a replica has been promoted in its place, even if it does not know yet.
    func isReplaced(_ cluster: borrowing Cluster) -> Bool {
      cluster.streams[knownStreams...].contains { $0.parent == stream }
    }

    func isGone(_ cluster: borrowing Cluster) -> Bool {
      if cluster.isDead(node) || cluster.nodes[node].incarnation != incarnation { return true }
      if !cluster.isMaster(node) { return true }
      return isReplaced(cluster)
    }
  }

  /// The target's CPU seconds for an import, for each key, and for each byte; measured with Redis 8.8.
  private static let cost = (start: 7e-3, key: 2.5e-6, byte: 2.8e-9)
  /// The median measured pause, in which the target applies the last writes and saves nodes.conf.
  private static let handover = SimDuration.milliseconds(10)
  private static let retryPeriod = SimDuration.seconds(1)
  /// The seconds between two checks of a snapshot for faults.
  private static let checkPeriod = 0.1

  /// - Parameter keys: the keys of the whole cluster.
  package init(_ plan: SlotPlan, keys: Int64, timing: MigrationTiming = MigrationTiming(), start: SimTime) {
    keysPerSlot = Double(keys) / Double(HashSlot.count)
    self.timing = timing
    for move in plan.moves {
      if imports.last?.source != move.source || imports.last?.target != move.destination {
        imports.append((SlotSet(), move.source, move.destination))
      }
      imports[imports.endIndex - 1].slots.insert(move.slot)
    }
    nextStep = imports.isEmpty ? nil : start
  }

  /// Takes the next step; the cluster must stand at `nextStep`.
  /// - Throws: `CommandError` if an import fails for good, so that the source keeps its slots.
  package mutating func step(_ cluster: inout Cluster) throws(CommandError) {
    guard nextStep != nil, let (slots, _, node) = imports.first else { return }
    let target = self.target ?? Party(node, cluster)
    self.target = target
    do throws(CommandError) {
      let wait = try advance(slots, to: target, &cluster)
      nextStep = imports.isEmpty ? nil : cluster.now + wait
    } catch {
      cluster.endExport()
      nextStep = nil
      throw error
    }
  }

  /// Returns the time until the next step.
  private mutating func advance(_ slots: SlotSet, to target: Party, _ cluster: inout Cluster) throws(CommandError)
    -> SimDuration
  {
    let targetFailed = CommandError("node \(target.node) failed during its import, so the source keeps the slots")
    switch (phase, source) {
    case (.connecting, _), (_, nil):
      guard !target.isGone(cluster) else { throw targetFailed }
      return try connect(slots, to: target.node, &cluster)
    case (.snapshot(let left), let source?):
      guard !target.isGone(cluster) else { throw targetFailed }
      return send(slots, left: left, from: source, to: target.node, &cluster)
    case (.paused(let since), let source?):
      if target.isGone(cluster) {
        // The source does not notice, and waits for its timeout.
        guard cluster.holdsWrites(source.node), !cluster.isDead(source.node) else { throw targetFailed }
      } else if source.isReplaced(cluster) {
        cluster.endExport()
        return startOver(source.node, target.node, &cluster)
      } else if cluster.isRunning(target.node) {
        cluster.takeExportedSlots()
        movedSlots += slots.count
        phase = .taken(at: cluster.now)
        return Self.pollingPeriod(after: .zero)
      }
      return Self.pollingPeriod(after: cluster.now - since)
    case (.taken(let time), let source?):
      cluster.dropLateWrites()
      let hasHeard = cluster.owner(of: slots.first ?? 0, for: source.node) != source.node
      guard hasHeard || source.isGone(cluster) || target.isGone(cluster) else {
        return Self.pollingPeriod(after: cluster.now - time)
      }
      cluster.endExport()
      imports.removeFirst()
      (phase, self.target) = (.connecting, nil)
      return timing.command
    }
  }

  /// The target asks the master that owns the slots in its view, which may have changed since the plan was made.
  private mutating func connect(_ slots: SlotSet, to target: Int, _ cluster: inout Cluster) throws(CommandError)
    -> SimDuration
  {
    let all = Array(slots.ranges.joined())
    let owner = cluster.owner(of: all[0], for: target)
    guard owner != target, all.allSatisfy({ cluster.owner(of: $0, for: target) == owner }) else {
      throw CommandError("the slots that node \(target) is to import have changed their owner")
    }
    guard let owner, cluster.isRunning(target), cluster.isRunning(owner), !Self.isCut(owner, target, cluster),
      all.allSatisfy({ cluster.owner(of: $0, for: owner) == owner })
    else { return Self.retryPeriod }
    source = Party(owner, cluster)
    phase = .snapshot(left: snapshotSeconds(slots))
    return timing.command + timing.extraRoundTrip
  }

  private func snapshotSeconds(_ slots: SlotSet) -> Double {
    let keys = keysPerSlot * Double(slots.count)
    let work = keys * (Self.cost.key + Self.cost.byte * timing.keyBytes)
    return Self.cost.start + max(work, timing.transferSeconds(keys: keys))
  }

  var remainder: (slots: Int, seconds: Double) {
    var left = imports.map { (slots: $0.slots.count, seconds: snapshotSeconds($0.slots) + Self.handover.seconds) }
    switch phase {
    case .connecting: break
    case .snapshot(let seconds): left[0].seconds = seconds + Self.handover.seconds
    case .paused: left[0].seconds = Self.handover.seconds
    case .taken: left.removeFirst()
    }
    return left.reduce((0, 0)) { ($0.0 + $1.slots, $0.1 + $1.seconds) }
  }

  private mutating func send(
    _ slots: SlotSet, left: Double, from source: Party, to target: Int, _ cluster: inout Cluster
  ) -> SimDuration {
    if source.isGone(cluster) || Self.isCut(source.node, target, cluster) {
      return startOver(source.node, target, &cluster)
    }
    guard cluster.isRunning(source.node), cluster.isRunning(target), !cluster.holdsWrites(source.node) else {
      return .seconds(Self.checkPeriod)
    }
    guard left > 0 else {
      cluster.pauseForExport(of: slots, from: source.node, to: target)
      phase = .paused(since: cluster.now)
      return Self.handover + timing.extraRoundTrip.scaled(by: 0.5)
    }
    phase = .snapshot(left: max(0, left - Self.checkPeriod))
    return .seconds(min(left, Self.checkPeriod))
  }

  private mutating func startOver(_ source: Int, _ target: Int, _ cluster: inout Cluster) -> SimDuration {
    cluster.note(
      .reshardStopped, target, about: source, value: Int64(movedSlots),
      reason: "the import lost its source and starts over")
    phase = .connecting
    return Self.retryPeriod
  }

  private static func isCut(_ one: Int, _ other: Int, _ cluster: borrowing Cluster) -> Bool {
    if cluster.isCut(one, other) { return true }
    return cluster.isCut(other, one)
  }

  /// A wait is checked less often as it gets longer.
  private static func pollingPeriod(after waited: SimDuration) -> SimDuration {
    min(max(waited / 10, .microseconds(500)), .milliseconds(20))
  }
}
