// What a session store is built from: its cluster, its clients, and what happens to it.

package import SimEngine

/// Options of a session store.
package struct StoreSettings: Sendable {
  /// The cluster.
  package var cluster = ClusterSettings()
  /// Clients: each instance of the gateway keeps a map of slots of its own.
  package var instances = 8
  /// One way between a client and a node.
  package var clientLatency = SimDuration.microseconds(250)
  /// How long a client waits for an answer, and how often it then retries.
  package var clientTimeout = SlotMapClient.defaultTimeout
  package var clientRetries = SlotMapClient.defaultRetries
  /// How long a node works on one command; commands of one node wait for each other.
  package var service = SimDuration.microseconds(20)
  /// Share of the whole load that the store is given: nodes are as busy as with all of it.
  package var loadShare = 1.0
  /// Keys in the whole store: they decide how long it takes to move a slot.
  package var keys: Int64 = 1_000_000
  /// Replicas that must have a write before it is acknowledged (WAIT); a write that too few have after `waitTimeout` has
  /// failed as far as its client knows.
  package var replicasAwaited = 0
  /// How long a write waits for replicas.
  var waitTimeout = SimDuration.milliseconds(100)
  /// How long the steps of moving a slot take.
  package var migration = MigrationTiming()
  /// Whether quiet stretches are skipped over rather than simulated message by message.
  package var leapsOverRest = false
  /// What happens to it, in any order.
  package var operations: [StoreOperation] = []

  /// A small store that nothing happens to.
  package init() {}

  /// Checks that a store can be built.
  /// - Throws: `PlanRefusal` with the reason.
  func check() throws(PlanRefusal) {
    try cluster.check()
    guard (1...10_000).contains(instances) else {
      throw PlanRefusal("the number of clients, \(instances), must be from 1 to 10000")
    }
    guard loadShare > 0, loadShare <= 1 else { throw PlanRefusal("a load share of \(loadShare) is not in (0, 1]") }
    guard service >= .zero, clientLatency >= .zero, keys >= 0 else {
      throw PlanRefusal("times and numbers of keys cannot be negative")
    }
    for index in operations.indices {
      do throws(StoreOperation.Refusal) { try check(operation: index) } catch { throw PlanRefusal(error.reason) }
    }
  }

  /// The cluster's settings, with room for all who will join.
  var sized: ClusterSettings {
    var sized = cluster
    sized.spareNodes = operations.reduce(0) { sum, operation in
      if case .scaleOut(let masters) = operation.action { sum + masters * (1 + cluster.replicasPerMaster) } else { sum }
    }
    return sized
  }

  /// Checks that an operation can happen when it is due.
  ///
  /// - Parameter index: its place in ``operations``.
  /// - Throws: `Refusal` with the part that cannot be.
  package func check(operation index: Int) throws(StoreOperation.Refusal) {
    let operation = operations[index]
    // Those before it have let masters join, or leave.
    var masters = cluster.masters
    for (other, earlier) in operations.enumerated() where (earlier.at, other) < (operation.at, index) {
      switch earlier.action {
      case .scaleOut(let joining): masters += joining
      case .scaleIn(let leaving): masters -= leaving
      default: break
      }
    }
    try operation.check(masters: masters, of: sized)
  }
}

/// Something that happens to a store at a certain time.
package struct StoreOperation: Sendable, Equatable {
  /// When.
  var at: SimTime
  /// What.
  var action: Action

  /// Kinds of happenings; nodes are named by their numbers, masters first, as the cluster was created.
  package enum Action: Sendable, Equatable {
    /// Nodes die; they are started again after `downFor`, if that is given.
    case kill(Targets, downFor: SimDuration?)
    /// Nodes stop without a word, and go on after `frozenFor`.
    case freeze(Targets, frozenFor: SimDuration)
    /// Nodes and a share of the clients are cut off from the others, for a while; one way only if `isOneWay`: the others
    /// do not hear them.
    case partition(Targets, clients: Double, isOneWay: Bool, cutFor: SimDuration)
    /// Everything to and from nodes takes longer, for a while.
    case slowDown(Targets, by: SimDuration, slowFor: SimDuration)
    /// Masters with their replicas join, and get their share of the slots.
    case scaleOut(masters: Int)
    /// Masters are drained, and leave with their replicas.
    case scaleIn(masters: Int)
    /// Every node is restarted, replicas first, one after the other; a master hands over to a replica before if
    /// `handsOver`.
    case rollingRestart(downFor: SimDuration, every: SimDuration, handsOver: Bool)
    /// A replica of each target takes over from it; a target that is a replica does so itself.
    case handOver(Targets, mode: HandoverMode)
  }

  /// Which nodes something happens to.
  package enum Targets: Sendable, Equatable {
    /// So many masters, drawn at random.
    case masters(Int)
    /// These.
    case nodes([Int])
  }

  /// A happening.
  package init(at: SimTime, _ action: Action) {
    self.at = at
    self.action = action
  }

  /// Why an operation cannot be, and which part of it is to blame.
  package struct Refusal: Error, Equatable, Sendable {
    /// Parts of operations.
    package enum Part: Sendable {
      /// How many masters.
      case masters
      /// Which nodes.
      case nodes
      /// The share of the clients.
      case clients
      /// How far restarts are apart.
      case interval
    }
    /// The part to blame.
    package let part: Part
    /// The reason, as a phrase.
    package let reason: String

    init(_ part: Part, _ reason: String) {
      self.part = part
      self.reason = reason
    }
  }

  /// Checks that it can happen to a cluster that has so many masters by then, and room for all who will ever join.
  fileprivate func check(masters: Int, of cluster: ClusterSettings) throws(Refusal) {
    let most = cluster.nodes + cluster.spareNodes
    func check(_ targets: Targets) throws(Refusal) {
      switch targets {
      case .masters(let count):
        guard count >= 1, count <= masters else {
          throw Refusal(.masters, "the number of masters, \(count), must be from 1 to \(masters)")
        }
      case .nodes(let nodes):
        for node in nodes where !(0..<most).contains(node) {
          throw Refusal(.nodes, "there is no node \(node): they are numbered from 0 to \(most - 1)")
        }
        guard Set(nodes).count == nodes.count, !nodes.isEmpty else {
          throw Refusal(.nodes, "the nodes \(nodes) contain duplicates")
        }
      }
    }
    switch action {
    case .kill(let targets, _), .freeze(let targets, _), .slowDown(let targets, _, _), .handOver(let targets, _):
      try check(targets)
    case .partition(let targets, let clients, _, _):
      try check(targets)
      guard clients >= 0, clients <= 1 else {
        throw Refusal(.clients, "a share of \(clients) clients is not in [0, 1]")
      }
    case .scaleOut(let joining):
      guard joining >= 1 else { throw Refusal(.masters, "a store cannot grow by \(joining) masters") }
      guard most <= ClusterSettings.mostNodes else {
        throw Refusal(
          .masters, "the cluster would grow to \(most) nodes: a simulated one has at most \(ClusterSettings.mostNodes)")
      }
    case .scaleIn(let leaving):
      guard leaving >= 1, masters - leaving >= SlotAllocation.fewestMasters else {
        throw Refusal(
          .masters,
          "a store of \(masters) masters cannot shrink by \(leaving): at least "
            + "\(SlotAllocation.fewestMasters) must stay")
      }
    case .rollingRestart(let downFor, let every, _):
      guard every > downFor else { throw Refusal(.interval, "a node must be back before the next one is restarted") }
    }
  }
}
