import ClusterModel
import Scenarios
import SimEngine

/// The cluster that keeps sessions and resume offsets, behind the gateway's instances.
///
///     services, or site --offset command--> [instance: slot map] --> node --MOVED, ASK--> node --> reply
///
/// A viewer's commands come through one instance, whichever site they are from.
typealias PositionCluster = StatePartition<PositionClusterState>

/// A command about a resume offset.
struct PositionCommand: BitwiseCopyable {
  /// What the sender knows it by; it comes back with the reply.
  var token: UInt64
  /// The viewer's key.
  var key: UInt64
  /// Whether it writes.
  var isWrite: Bool
}

/// What became of such a command.
struct PositionReply: BitwiseCopyable {
  /// The command's.
  var token: UInt64
  var isWrite: Bool
  /// Whether it was served; otherwise the gateway gave it up.
  var isServed: Bool
}

/// What happens in the partition; the store's own events are the store's.
enum PositionClusterEvent: PartitionEvent {
  /// A site's command arrives at an instance of the gateway: its place among those that wait.
  case command(UInt32)
  /// The next command that comes from nowhere in particular.
  case load
  /// A window of the time series ends.
  case snapshot

  var mark: EventMark {
    switch self {
    case .command(let place): EventMark(1, "command", target: place)
    case .load: EventMark(2, "load")
    case .snapshot: EventMark(3, "snapshot")
    }
  }

  static func reply(to token: UInt64) -> EventMark {
    EventMark(4, "reply", target: UInt32(truncatingIfNeeded: token))
  }
}

/// The partition's state.
struct PositionClusterState: PartitionState, ~Copyable {
  private var store: SessionStore
  private var queue: EventQueue<PositionClusterEvent>
  var outbox: Outbox
  private let clients: DownstreamClients
  private let keys: UInt64
  private let instances: Int
  private let observation: ObservationSchedule
  /// Commands of sites by place, from their arrival to their reply.
  private var waiting = Slab<(command: PositionCommand, from: PartitionIndex)>()
  private var replies: [StoreReply] = []
  private var load: ClusterLoad
  private var course: ClusterRecord
  private(set) var record: EventRecord

  /// The token of commands that nobody waits for.
  private static let nobody = UInt64.max

  /// - Throws: `PlanRefusal` where the scenario describes no store.
  @_optimize(none)
  init(
    _ table: ClusterTable, scenario: Scenario, scale: PlatformScale, address: PartitionIndex,
    clients: DownstreamClients,
    run: RunIdentity
  )
    throws(PlanRefusal)
  {
    let settings = table.storeSettings(
      start: scenario.start, memberships: scenario.viewers.memberships, loadShare: scale.toldShare)
    var store = try SessionStore(
      settings, key: run.key(entity: "cluster", purpose: "store"), horizon: .zero + scenario.duration)
    course = ClusterRecord(start: store.totals())
    self.store = store
    outbox = Outbox(of: address)
    queue = EventQueue(backing: run.queue)
    self.clients = clients
    keys = UInt64(max(1, settings.keys))
    instances = settings.instances
    observation = ObservationSchedule(scenario: scenario)
    record = EventRecord("cluster", named: "cluster", at: address, run: run)
    load = ClusterLoad(
      table.load, share: scale.toldShare, stream: RandomStream(run.key(entity: "cluster", purpose: "load")))
    if let first = load.next(after: .zero) { queue.schedule(.load, at: first) }
    queue.schedule(.snapshot, at: observation.next(after: .zero))
  }

  // MARK: Time

  mutating func nextEventTime() -> SimTime {
    min(queue.nextTime() ?? .distantFuture, store.nextEventTime ?? .distantFuture)
  }

  /// Commands that arrive come before the store's own events of the same instant.
  mutating func run(before limit: SimTime) {
    record.windowBegins()
    while true {
      let pending = queue.nextTime() ?? .distantFuture
      let inStore = store.nextEventTime ?? .distantFuture
      if pending <= inStore {
        guard let event = queue.popNext(before: limit) else { return }
        handle(event, at: queue.now)
        note(event.mark, at: queue.now)
      } else {
        guard inStore < limit else { return }
        store.advance(through: inStore)
        takeReplies(at: inStore)
      }
    }
  }

  private mutating func handle(_ event: PositionClusterEvent, at now: SimTime) {
    switch event {
    case .command(let place):
      let command = waiting[place].command
      store.submit(
        StoreCommand(
          token: UInt64(place), instance: Int(command.key % UInt64(instances)), key: command.key % keys,
          isWrite: command.isWrite), now: now)
    case .load:
      let command = load.command(keys: keys, instances: instances)
      store.submit(
        StoreCommand(
          token: Self.nobody, instance: command.instance, key: command.key, isWrite: command.isWrite), now: now)
      if let next = load.next(after: now) { queue.schedule(.load, at: next) }
    case .snapshot:
      takeSnapshot(at: now)
      queue.schedule(.snapshot, at: observation.next(after: now))
    }
  }

  private mutating func takeReplies(at now: SimTime) {
    store.takeReplies(into: &replies)
    for reply in replies {
      note(PositionClusterEvent.reply(to: reply.token), at: now)
      guard reply.token != Self.nobody else { continue }
      let (command, from) = waiting.remove(UInt32(reply.token))
      let body = PositionReply(token: command.token, isWrite: reply.isWrite, isServed: reply.isServed)
      outbox.send(.positionReply(body), to: from, after: clients.latency(to: from), at: reply.at)
    }
  }

  // MARK: Messages

  mutating func receive(_ message: PlatformMessage) {
    guard case .position(let command) = message.body else { preconditionFailure("the cluster keeps offsets only") }
    queue.schedule(.command(waiting.insert((command, message.from))), at: message.at)
  }

  // MARK: Observation

  private mutating func note(_ mark: EventMark, at now: SimTime) {
    if record.note(mark, draws: store.clusterDraws, at: now) { checkInvariants(at: now) }
  }

  private mutating func checkInvariants(at now: SimTime) {
    record.expectNone(store.brokenInvariant(), at: now)
  }

  private mutating func takeSnapshot(at now: SimTime) {
    store.advance(through: now)
    takeReplies(at: now)
    let served = (0..<store.cluster.nodeCount).map { store.slots(servedBy: $0) }
    course.add(store.totals(), served: served, worked: store.workedTimes)
    if observation.endsWarmup(now) {
      store.restartLatencies()
      course.endWarmup()
    }
    checkInvariants(at: now)
  }

  mutating func finish(at end: SimTime) -> ComponentRecord {
    if course.lastMoment != end { takeSnapshot(at: end) }
    record.expectNone(store.unconvergedClaim(), at: end)
    course.readLatencies = store.readLatency
    course.writeLatencies = store.writeLatency
    course.events = store.events
    (course.notes, course.history) = (store.notes, store.history)
    (course.openOutage, course.reshardProgress) = (store.openOutage, store.reshardProgress())
    course.nodes = store.cluster.nodeCount
    course.violations = record.violations
    return .cluster(course)
  }
}

/// Commands that do not come from viewers.
struct ClusterLoad {
  private let perSecond: Double
  private let reads: Double
  private var stream: RandomStream

  init(_ settings: ClusterLoadSettings, share: Double, stream: RandomStream) {
    perSecond = settings.commandsPerSecond * share
    reads = settings.reads
    self.stream = stream
  }

  /// When the next one comes, if any ever does.
  mutating func next(after time: SimTime) -> SimTime? {
    guard perSecond > 0 else { return nil }
    return time + .seconds(min(1e9, stream.exponential(mean: 1 / perSecond)))
  }

  mutating func command(keys: UInt64, instances: Int) -> (key: UInt64, instance: Int, isWrite: Bool) {
    (stream.below(keys), stream.below(instances), !stream.chance(reads))
  }
}
