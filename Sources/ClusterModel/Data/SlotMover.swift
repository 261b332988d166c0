// Moving slots while clients read and write: the steps that redis-cli takes, one after the other.

package import SimEngine

/// How long the steps of a migration take.
package struct MigrationTiming: Sendable {
  /// One command and its answer: 549 empty slots a second were measured, with six commands a slot in a cluster of 3.
  package var command = SimDuration.microseconds(303)
  /// Keys moved by one MIGRATE (`--cluster-pipeline`).
  package var pipeline = 10
  /// One MIGRATE, beside the keys: the measured CPU time of both ends.
  var migrate = SimDuration.microseconds(500)
  /// One key of 100 bytes.
  var key = SimDuration.microseconds(20)
  /// Bytes a second that a MIGRATE moves beyond that; both ends are blocked meanwhile.
  var bytesPerSecond = 100e6
  /// Bytes of one key and its value.
  package var keyBytes = 100.0
  /// How much longer a round trip between two nodes is than on the local network of the measurements.
  package var extraRoundTrip = SimDuration.zero
  /// The bandwidth between two nodes.
  package var linkBytesPerSecond = 1.25e9
  /// Whether a store migrates whole slots atomically, and not key by key.
  package var isAtomic = false

  /// How long one MIGRATE of some keys takes, and blocks both ends.
  package func duration(keys: Int) -> SimDuration {
    let extra = max(0, keyBytes - 100) / bytesPerSecond
    let work = key * Int64(keys) + .seconds(extra * Double(keys))
    return migrate + max(work, .seconds(transferSeconds(keys: Double(keys))))
  }

  /// How long keys take on the network, each with 40 bytes of protocol.
  func transferSeconds(keys: Double) -> Double { keys * (keyBytes + 40) / linkBytesPerSecond }
}

/// A slot that is being moved.
struct SlotOnTheMove: Sendable {
  var slot: Int
  var source: Int
  var destination: Int
  var movedKeys = 0
}

/// Carries out a plan on a running cluster, slot by slot.
///
///     var mover = SlotMover(plan, masters: [0, 1, 2], keys: 100_000, start: cluster.now)
///     while let next = mover.nextStep {
///       cluster.advance(through: next)      // and clients meanwhile
///       try mover.step(&cluster)
///     }
struct SlotMover: Sendable, SlotMoving {
  /// When the next step is due; `nil` once all is done.
  private(set) var nextStep: SimTime?
  /// Slots moved so far.
  private(set) var movedSlots = 0
  /// Keys moved so far.
  private(set) var movedKeys = 0

  private let moves: [SlotMove]
  /// The masters when the tool started; it never looks again.
  private let masters: [Int]
  /// Keys of all slots together, which share them as evenly as whole numbers allow.
  private let keys: Int64
  private let timing: MigrationTiming
  private var stage = Stage.importing
  /// Both ends of the MIGRATE that the last step began, and how long it keeps them from other commands.
  private(set) var busyNodes: [(node: Int, time: SimDuration)] = []
  /// Those among them that do not hear the bus meanwhile.
  private var blocked: [Int] = []

  private enum Stage: Sendable {
    case importing
    case migrating
    case keys
    /// The destination is told first, then the source, then all others: a header that the destination had sent before must
    /// not come after that, or the receiver takes it for somebody who has dropped the slot.
    case telling(SlotHearer)
  }

  private enum SlotHearer: Sendable {
    case destination
    case source
    case others
  }

  /// A MIGRATE shorter than this makes commands wait, but is not worth holding back the bus for.
  private static let noticeable = SimDuration.milliseconds(20)

  /// A plan to be carried out from `start` on; the owners of the plan are nodes by their numbers.
  ///
  /// - Parameter keys: the keys of the whole cluster.
  init(_ plan: SlotPlan, masters: [Int], keys: Int64, timing: MigrationTiming = MigrationTiming(), start: SimTime) {
    self.masters = masters
    moves = plan.moves
    self.keys = keys
    self.timing = timing
    nextStep = plan.moves.isEmpty ? nil : start
  }

  /// Takes the next step; the cluster must stand at `nextStep`.
  /// - Throws: `CommandError` when a node refuses: the migration stops there, as redis-cli does.
  mutating func step(_ cluster: inout Cluster) throws(CommandError) {
    guard nextStep != nil, movedSlots < moves.count else { return }
    let move = moves[movedSlots]
    for node in blocked { cluster.unblock(node) }
    blocked = []
    busyNodes = []
    do throws(CommandError) {
      nextStep = cluster.now + (try take(move, &cluster))
    } catch {
      nextStep = nil
      cluster.slotOnTheMove = nil
      throw error
    }
    if movedSlots == moves.count { nextStep = nil }
  }

  var remainder: (slots: Int, seconds: Double) {
    func batch(_ keys: Int) -> Double {
      keys == 0 ? 0 : (timing.command + timing.duration(keys: keys) + timing.extraRoundTrip).seconds
    }
    let seconds = moves[movedSlots...].reduce(0.0) { sum, move in
      let (full, rest) = keys(inSlot: move.slot).quotientAndRemainder(dividingBy: timing.pipeline)
      // Two commands open the slot, one finds it empty, and one for each master sets the new owner.
      return sum + Double(full) * batch(timing.pipeline) + batch(rest) + Double(3 + masters.count)
        * timing.command.seconds
    }
    return (moves.count - movedSlots, seconds)
  }

  private func keys(inSlot slot: Int) -> Int {
    let slots = Int64(HashSlot.count)
    let (each, rest) = keys.quotientAndRemainder(dividingBy: slots)
    return Int(each + rest * Int64(slot + 1) / slots - rest * Int64(slot) / slots)
  }

  private mutating func take(_ move: SlotMove, _ cluster: inout Cluster) throws(CommandError) -> SimDuration {
    switch stage {
    case .importing:
      try cluster.setSlot(move.slot, .importing(from: move.source), at: move.destination)
      stage = .migrating
      return timing.command
    case .migrating:
      try cluster.setSlot(move.slot, .migrating(to: move.destination), at: move.source)
      cluster.slotOnTheMove = SlotOnTheMove(slot: move.slot, source: move.source, destination: move.destination)
      stage = .keys
      return timing.command
    case .keys:
      let inSlot = keys(inSlot: move.slot)
      let batch = min(timing.pipeline, inSlot - (cluster.slotOnTheMove?.movedKeys ?? inSlot))
      // GETKEYSINSLOT tells that nothing is left.
      guard batch > 0 else {
        stage = .telling(.destination)
        return timing.command
      }
      try cluster.checkRunning(move.source)
      try cluster.checkRunning(move.destination)
      cluster.slotOnTheMove?.movedKeys += batch
      movedKeys += batch
      let duration = timing.duration(keys: batch)
      // The source also waits for the destination's reply.
      busyNodes = [(move.source, duration + timing.extraRoundTrip), (move.destination, duration)]
      blocked = busyNodes.filter { $0.time > Self.noticeable }.map(\.node)
      for node in blocked { cluster.block(node) }
      return timing.command + duration + timing.extraRoundTrip
    case .telling(.destination):
      try cluster.setSlot(move.slot, .node(move.destination), at: move.destination)
      stage = .telling(.source)
      return timing.command
    case .telling(.source):
      cluster.slotOnTheMove = nil
      // redis-cli accepts the refusal of a source that has already heard of losing its last slot.
      try cluster.checkRunning(move.source)
      if cluster.isMaster(move.source) { try cluster.setSlot(move.slot, .node(move.destination), at: move.source) }
      stage = .telling(.others)
      return timing.command
    case .telling(.others):
      movedSlots += 1
      for node in masters where node != move.source && node != move.destination {
        if cluster.isRunning(node), cluster.masterOf(node).map(masters.contains) == true { throw .drainedMaster }
        try cluster.setSlot(move.slot, .node(move.destination), at: node)
      }
      stage = .importing
      return timing.command * Int64(masters.count - 2)
    }
  }
}

extension CommandError {
  /// redis-cli still sends SETSLOT to a master that has lost its last slot.
  package static let drainedMaster = CommandError("a drained master became a replica and refused SETSLOT")
}
