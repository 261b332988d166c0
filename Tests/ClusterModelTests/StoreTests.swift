@testable import ClusterModel
import SimEngine
import TestTiers
import Testing

@Suite("Session store")
struct StoreTests {
  /// Commands at a steady rate, nine writes to a read, until an end.
  private struct Load {
    var random = RandomStream(StreamKey(seed: 9, replication: 0, entity: "load", purpose: "commands"))
    var sent: Int64 = 0
    var replies: [StoreReply] = []

    mutating func run(_ store: inout SessionStore, perSecond: Double, until end: SimTime) {
      var next = store.now + .seconds(random.exponential(mean: 1 / perSecond))
      while next < end {
        store.advance(through: next)
        store.submit(
          StoreCommand(
            token: UInt64(sent), instance: random.below(store.settings.instances), key: random.next() >> 40,
            isWrite: random.chance(0.9)), at: next)
        sent += 1
        next += .seconds(random.exponential(mean: 1 / perSecond))
      }
      store.advance(through: end)
      var batch: [StoreReply] = []
      store.takeReplies(into: &batch)
      replies += batch
    }
  }

  private func store(
    _ operations: [StoreOperation] = [], timeoutMs: Int64 = 2000, masters: Int = 3, seed: UInt64 = 1, end: Double = 300,
    _ change: (inout StoreSettings) -> Void = { _ in }
  ) throws -> SessionStore {
    var settings = StoreSettings()
    settings.cluster.masters = masters
    settings.cluster.nodeTimeoutMs = timeoutMs
    settings.keys = 16384 * 9
    settings.operations = operations
    change(&settings)
    return try SessionStore(
      settings, key: StreamKey(seed: seed, replication: 0, entity: "cluster", purpose: "store"),
      horizon: .seconds(end))
  }

  @Test("keys of the store have the slots of their names")
  func keys() {
    for number in [0, 7, 10, 999_999, 18_446_744_073_709_551_615] as [UInt64] {
      #expect(HashSlot(resumeKey: number) == HashSlot(key: "resume:\(number)"))
    }
  }

  @Test("without faults every command is served, in two ways and the service")
  func calm() throws {
    var store = try store()
    var load = Load()
    load.run(&store, perSecond: 200, until: .seconds(60))
    store.advance(through: .seconds(61))
    var last: [StoreReply] = []
    store.takeReplies(into: &last)
    load.replies += last
    #expect(load.replies.count == Int(load.sent))
    #expect(load.replies.allSatisfy { $0.isServed })
    let totals = store.totals()
    #expect(totals.clients.moved == 0 && totals.failedCommands == 0 && totals.unavailable == .zero)
    #expect(totals.writes.acknowledged == totals.writeCommands && totals.writes.lost == 0)
    #expect(abs(store.writeLatency.quantile(0.5) - 0.00052) < 0.00001)
    #expect(abs(Double(totals.writeCommands) / Double(totals.commands) - 0.9) < 0.02)
    #expect(store.commandsInFlight == 0)
  }

  @Test("a master's death is felt until its replica serves, and its last writes are lost and explained")
  func death() throws {
    var store = try store([StoreOperation(at: .seconds(30), .kill(.masters(1), downFor: .seconds(60)))])
    var load = Load()
    load.run(&store, perSecond: 500, until: .seconds(120))
    let totals = store.totals()
    // Measured: 2.8 to 4.4 s with this node timeout.
    #expect(totals.unavailable > .seconds(2.5) && totals.unavailable < .seconds(5), "\(totals.unavailable)")
    #expect(totals.unavailableSlots < totals.unavailable)
    #expect(totals.elections == 1)
    #expect(totals.clients.unanswered > 0 && totals.clients.clusterDown > 0 && totals.failedCommands > 0)
    #expect(totals.writes.lost < 10)
    #expect(store.brokenInvariant() == nil)
    #expect(store.cluster.isConverged == true)
  }

  @Test("a store that grows under load serves everything, redirects some, and ends balanced")
  func growth() throws {
    var store = try store([StoreOperation(at: .seconds(20), .scaleOut(masters: 2))])
    var load = Load()
    load.run(&store, perSecond: 500, until: .seconds(120))
    let totals = store.totals()
    #expect(store.cluster.nodeCount == 10)
    #expect(totals.failedCommands == 0 && totals.unavailable == .zero && totals.writes.lost == 0)
    #expect(totals.clients.moved > 100 && totals.clients.asked < totals.clients.moved)
    #expect((6500...6600).contains(Int(totals.movedSlots)), "\(totals.movedSlots)")
    let served = (0..<10).map { store.slots(servedBy: $0) }
    #expect(served.filter { $0 > 0 }.count == 5)
    #expect(served.filter { $0 > 0 }.allSatisfy { (3276...3278).contains($0) }, "\(served)")
    #expect(store.events.contains { $0.kind == .reshardFinished })
    #expect(store.cluster.isConverged == true)
    #expect(store.cluster.brokenCount() == nil)
    #expect((8..<10).allSatisfy { store.cluster.masterOf($0) == $0 - 2 })
  }

  @Test("a store that shrinks under load lets drained masters and their replicas go")
  func shrinking() throws {
    var store = try store([StoreOperation(at: .seconds(20), .scaleIn(masters: 2))], masters: 5)
    var load = Load()
    load.run(&store, perSecond: 500, until: .seconds(200))
    let totals = store.totals()
    #expect(totals.failedCommands == 0 && totals.unavailable == .zero && totals.writes.lost == 0)
    let running = (0..<10).filter { store.cluster.isRunning($0) }
    #expect(running.count == 6, "\(running)")
    #expect(running.filter { store.cluster.isMaster($0) }.count == 3)
    #expect(store.cluster.isConverged == true)
  }

  @Test(
    "redis-cli stops at the next slot after it has drained a master, unless that stays a master",
    arguments: [(1, true, 0), (2, true, 1), (2, false, 0)])
  func drainedMasters(leaving: Int, becomeReplicas: Bool, stops: Int) throws {
    var store = try store([StoreOperation(at: .seconds(20), .scaleIn(masters: leaving))], masters: 6) {
      $0.cluster.allowsReplicaMigration = becomeReplicas
    }
    store.advance(through: .seconds(120))
    let reasons = store.events.filter { $0.kind == .reshardStopped }.map(\.reason)
    #expect(reasons == Array(repeating: CommandError.drainedMaster.description, count: stops))
    #expect(store.events.contains { $0.kind == .reshardFinished } && store.cluster.isConverged == true)
    #expect((0..<12).count { store.cluster.isRunning($0) } == 12 - 2 * leaving)
  }

  @Test("a reshard that a death interrupts goes on once the cluster agrees again", .long, arguments: 0..<6)
  func slowTierInterruptedGrowth(seed: Int) throws {
    var store = try store(
      [
        StoreOperation(at: .seconds(20), .scaleOut(masters: 1)),
        StoreOperation(at: .seconds(28 + Double(seed)), .kill(.masters(1), downFor: .seconds(20))),
      ], seed: UInt64(seed))
    var load = Load()
    load.run(&store, perSecond: 300, until: .seconds(200))
    #expect(store.events.contains { $0.kind == .reshardFinished })
    #expect(store.cluster.isConverged == true)
    #expect(store.brokenInvariant() == nil)
    let served = (0..<8).map { store.slots(servedBy: $0) }.filter { $0 > 0 }
    #expect(served.count == 4 && served.allSatisfy { $0 >= 4000 && $0 <= 4200 }, "\(served)")
  }

  @Test("a master that comes back after its slots went on to others has lost nothing by that", arguments: [0, 1])
  func comesBack(node: Int) throws {
    var store = try store(
      [
        StoreOperation(at: .seconds(30), .scaleOut(masters: 1)),
        StoreOperation(at: .seconds(45), .kill(.nodes([node]), downFor: .seconds(120))),
      ], timeoutMs: 5000, masters: 5)
    var load = Load()
    load.run(&store, perSecond: 500, until: .seconds(160))
    let before = store.totals()
    #expect(before.movedSlots > 2000 && before.elections == 1 && before.writes.lost < 10)
    load.run(&store, perSecond: 500, until: .seconds(260))
    let totals = store.totals()
    #expect(store.events.contains { $0.kind == .restarted })
    #expect(totals.writes.lost == before.writes.lost)
    // It may take the slot that was moved last, until the owner's next header: so do real ones.
    #expect(totals.unavailable - before.unavailable < .seconds(3))
    #expect(store.cluster.isConverged == true)
  }

  @Test("a node that is killed twice comes back after the later of the two")
  func killedTwice() throws {
    var store = try store([
      StoreOperation(at: .seconds(20), .kill(.nodes([4]), downFor: .seconds(60))),
      StoreOperation(at: .seconds(30), .kill(.nodes([4]), downFor: .seconds(5))),
    ])
    store.advance(through: .seconds(70))
    #expect(store.cluster.isRunning(4) == false)
    store.advance(through: .seconds(81))
    #expect(store.cluster.isRunning(4) == true)
  }

  @Test("who has more to do than it can keeps its clients waiting for no longer than they bear")
  func overload() throws {
    // Three masters serve 600 commands a second.
    var store = try store { ($0.service, $0.clientTimeout, $0.clientRetries) = (.milliseconds(5), .seconds(1), 3) }
    var load = Load()
    load.run(&store, perSecond: 300, until: .seconds(60))
    #expect(store.totals().failedCommands == 0)
    #expect(store.workedTimes.allSatisfy { $0 < .seconds(35) })
    load.run(&store, perSecond: 900, until: .seconds(120))
    let totals = store.totals()
    #expect(totals.failedCommands > 10_000 && totals.writes.lost == 0)
    // Four attempts, and backoffs of at most 20, 40 and 80 ms.
    #expect(store.writeLatency.quantile(1) < 4.1 + 0.14)
    #expect(store.workedTimes.prefix(3).allSatisfy { $0 > .seconds(80) }, "\(store.workedTimes)")
  }

  @Test("a failover is told to a master, or to the replica that shall take over")
  func failover() throws {
    for node in [1, 4] {
      var store = try store([StoreOperation(at: .seconds(30), .handOver(.nodes([node]), mode: .handshake))])
      store.advance(through: .seconds(60))
      #expect(store.cluster.isMaster(4) && !store.cluster.isMaster(1))
    }
  }

  @Test("clients outlast a master that stalls for 8 s, unless they give up sooner")
  func stalledMaster() throws {
    for (retries, fails) in [(10, false), (0, true)] {
      let stall = StoreOperation(at: .seconds(10), .freeze(.nodes([1]), frozenFor: .seconds(8)))
      var store = try store([stall], timeoutMs: 15_000) { $0.clientRetries = retries }
      var load = Load()
      load.run(&store, perSecond: 100, until: .seconds(30))
      // Without a retry, a third of the commands of the first 3 s fail.
      #expect((fails ? 70...130 : 0...0).contains(store.totals().failedCommands))
    }
  }

  @Test("a command for a dead master fails after about 4 s, as that of redis-py 8 does")
  func deadMaster() throws {
    var store = try store([StoreOperation(at: .seconds(1), .kill(.nodes([0, 1, 2]), downFor: nil))], timeoutMs: 60_000)
    store.advance(through: .seconds(2))
    for key in 0..<500 as Range<UInt64> {
      store.submit(StoreCommand(token: key, instance: 0, key: key, isWrite: true), at: .seconds(2))
    }
    store.advance(through: .seconds(10))
    var replies: [StoreReply] = []
    store.takeReplies(into: &replies)
    #expect(replies.count == 500 && !replies.contains(where: \.isServed))
    // The ten backoffs have means of 0.63 s for the first six, and of 0.61, 0.80, 0.90 and 0.95 s.
    #expect(abs(replies.reduce(0) { $0 + $1.at.seconds - 2 } / 500 - 3.91) < 0.1)
    #expect(store.totals().clients.refreshes <= 7)
  }

  @Test(
    "after a master and its replica stop, the returned replica serves only if it is forced or always valid",
    arguments: [
      (HandoverMode.handshake, 10 as Int64, false), (.force, 10, true), (.takeover, 10, true), (.handshake, 0, true),
    ], [1, 4])
  func forcedFailover(setting: (mode: HandoverMode, factor: Int64, recovers: Bool), node: Int) throws {
    var store = try store([
      StoreOperation(at: .seconds(10), .kill(.nodes([1]), downFor: nil)),
      StoreOperation(at: .seconds(10), .kill(.nodes([4]), downFor: .seconds(10))),
      StoreOperation(at: .seconds(40), .handOver(.nodes([node]), mode: setting.mode)),
    ]) { $0.cluster.replicaValidityFactor = setting.factor }
    store.advance(through: .seconds(60))
    #expect(store.cluster.isMaster(4) == setting.recovers && (store.openOutage == nil) == setting.recovers)
    #expect(store.totals().elections == (setting.recovers ? 1 : 0))
    guard setting.factor > 0 else { return }
    let reasons = store.notes.filter { $0.kind == .failoverFailed }.map(\.reason)
    #expect(reasons == (setting.recovers ? [] : [#"the master of node 4 is down, which needs "mode": "force""#]))
  }

  @Test(
    "a failover that does nothing says why",
    arguments: [
      ([4], 1, HandoverMode.handshake, "node 1 is a master without"), ([4], 4, .force, "node 4 is not running"),
      ([0, 1], 4, .force, "no majority"),
    ])
  func idleFailover(killed: [Int], node: Int, mode: HandoverMode, reason: String) throws {
    var store = try store([
      StoreOperation(at: .seconds(10), .kill(.nodes(killed), downFor: nil)),
      StoreOperation(at: .seconds(30), .handOver(.nodes([node]), mode: mode)),
    ])
    store.advance(through: .seconds(60))
    let reasons = store.notes.filter { $0.kind == .failoverFailed }.map(\.reason)
    #expect(reasons.count == 1 && reasons.allSatisfy { $0.hasPrefix(reason) }, "\(reasons)")
  }

  @Test("a minority that keeps its clients loses what they wrote, and says so")
  func minority() throws {
    var store = try store(
      [
        StoreOperation(
          at: .seconds(20),
          .partition(.nodes([1]), clients: 0.25, isOneWay: false, cutFor: .seconds(15)))
      ])
    var load = Load()
    load.run(&store, perSecond: 1000, until: .seconds(90))
    let totals = store.totals()
    // The minority goes on for about a node timeout: a quarter of the clients, a third of the keys.
    #expect(totals.writes.lost > 50 && totals.writes.lost < 400, "\(totals.writes.lost)")
    #expect(store.brokenInvariant() == nil)
    let explained = store.events.filter { $0.kind == .writesLost }.reduce(0) { $0 + $1.value }
    #expect(explained == totals.writes.lost)
    #expect(store.cluster.isConverged == true)
  }

  @Test("a rolling restart with handovers is not felt; one without is", arguments: [true, false])
  func rollingRestart(handsOver: Bool) throws {
    var store = try store([
      StoreOperation(
        at: .seconds(20), .rollingRestart(downFor: .seconds(5), every: .seconds(30), handsOver: handsOver))
    ])
    var load = Load()
    load.run(&store, perSecond: 300, until: .seconds(260))
    let totals = store.totals()
    #expect(store.events.count { $0.kind == .restarted } == 6)
    if handsOver {
      #expect(totals.unavailable < .seconds(1), "\(totals.unavailable)")
      #expect(totals.writes.lost == 0)
    } else {
      #expect(totals.unavailable > .seconds(6), "\(totals.unavailable)")
    }
    #expect(store.cluster.isConverged == true)
  }

  @Test("waiting for a replica before a write is acknowledged loses none when its master dies")
  func waiting() throws {
    // Without waiting, what is written in the last instant before the kill is lost now and then.
    var store = try store([StoreOperation(at: .seconds(20), .kill(.masters(1), downFor: nil))]) {
      $0.replicasAwaited = 1
    }
    var load = Load()
    load.run(&store, perSecond: 300, until: .seconds(60))
    #expect(abs(store.writeLatency.quantile(0.5) - 0.00072) < 0.00001)
    #expect(store.brokenInvariant() == nil)
  }

  @Test("a minority that waits for replicas promises nothing that it cannot keep", arguments: [0, 1])
  func confirmedWrites(replicas: Int) throws {
    let cut = StoreOperation.Action.partition(.nodes([1]), clients: 0.25, isOneWay: false, cutFor: .seconds(15))
    var store = try store([StoreOperation(at: .seconds(20), cut)]) { $0.replicasAwaited = replicas }
    var load = Load()
    load.run(&store, perSecond: 1000, until: .seconds(90))
    let totals = store.totals()
    if replicas == 0 {
      #expect(totals.writes.lost > 50 && totals.unconfirmedWrites == 0)
    } else {
      #expect(totals.writes.lost == 0 && totals.unconfirmedWrites > 50, "\(totals.unconfirmedWrites)")
      #expect(totals.failedWrites >= totals.unconfirmedWrites)
    }
    let served = load.replies.count { $0.isServed && $0.isWrite }
    #expect(totals.writes.acknowledged == Int64(served))
    #expect(store.brokenInvariant() == nil && store.cluster.isConverged == true)
  }

  @Test(
    "a node that stands still answers when it goes on, unless that is later than clients wait", arguments: [0.6, 3, 7])
  func stoppedNode(seconds: Double) throws {
    var store = try store(
      [StoreOperation(at: .seconds(20), .freeze(.nodes([1]), frozenFor: .seconds(seconds)))], timeoutMs: 10_000)
    var load = Load()
    load.run(&store, perSecond: 300, until: .seconds(40))
    let totals = store.totals()
    #expect(totals.failedCommands == 0)
    #expect(store.cluster.brokenCount() == nil)
    if seconds < 5 {
      #expect(totals.clients.unanswered == 0)
      let longest = store.writeLatency.quantile(1)
      #expect(longest > seconds * 0.97 && longest < seconds * 1.05, "\(longest)")
    } else {
      #expect(totals.clients.unanswered > 100, "\(totals.clients.unanswered)")
    }
  }

  @Test("a command at a node that a MIGRATE blocks is answered when that is done")
  func longMigrate() throws {
    var store = try store([StoreOperation(at: .seconds(20), .scaleOut(masters: 1))]) {
      // Ten keys of 2 MB take 0.2 s.
      $0.migration.keyBytes = 2e6
      $0.migration.bytesPerSecond = 100e6
    }
    var load = Load()
    load.run(&store, perSecond: 200, until: .seconds(60))
    let totals = store.totals()
    #expect(totals.movedSlots > 50 && totals.failedCommands == 0 && totals.clients.unanswered == 0)
    let longest = store.writeLatency.quantile(1)
    #expect(longest > 0.15 && longest < 0.45, "\(longest)")
    #expect(store.events.allSatisfy { $0.kind != .blocked && $0.kind != .frozen })
  }

  @Test("a short MIGRATE makes commands wait for it")
  func shortMigrate() throws {
    var latencies: [Double] = []
    for pipeline in [1, 500] {
      var store = try store([StoreOperation(at: .seconds(20), .scaleOut(masters: 1))]) {
        $0.keys = 16384 * 500
        $0.migration.pipeline = pipeline
      }
      var load = Load()
      load.run(&store, perSecond: 500, until: .seconds(60))
      #expect(store.totals().clients.unanswered == 0)
      latencies.append(store.writeLatency.quantile(1))
    }
    // One MIGRATE takes 0.5 ms or 10.5 ms, and a redirection may meet two.
    #expect(latencies[0] < 0.005 && latencies[1] > 0.008 && latencies[1] < 0.03, "\(latencies)")
  }

  @Test("thousands of slots that move within seconds are known to all soon after", arguments: 0..<3)
  func quickReshard(seed: Int) throws {
    var store = try store([StoreOperation(at: .seconds(5), .scaleOut(masters: 1))], seed: UInt64(seed)) { $0.keys = 1 }
    while !store.events.contains(where: { $0.kind == .reshardFinished }) {
      store.advance(through: store.now + .seconds(1))
      try #require(store.now < .seconds(60))
    }
    store.advance(through: store.now + .seconds(1))
    #expect(store.cluster.isConverged == true)
  }

  @Test("quiet stretches that are skipped change neither traffic nor failovers")
  func rest() throws {
    var totals: [StoreTotals] = []
    for leaps in [true, false] {
      var store = try store(
        [StoreOperation(at: .seconds(400), .kill(.nodes([1]), downFor: .seconds(30)))], timeoutMs: 5000, masters: 50,
        end: 600
      ) { $0.leapsOverRest = leaps }
      var load = Load()
      load.run(&store, perSecond: 20, until: .seconds(600))
      totals.append(store.totals())
      #expect(store.brokenInvariant() == nil)
      #expect(store.cluster.isConverged == true)
    }
    #expect(totals[0].writes.acknowledged > 9000)
    #expect(totals[0].commands == totals[1].commands)
    let ratio = Double(totals[0].busBytes) / Double(totals[1].busBytes)
    #expect(abs(ratio - 1) < 0.03, "\(ratio)")
    #expect(totals[0].elections == 1 && totals[1].elections == 1)
    let difference = totals[0].unavailable.seconds - totals[1].unavailable.seconds
    #expect(abs(difference) < 4, "\(difference)")
  }

  @Test("an atomic reshard sends no ASK, loses nothing, and is over in seconds", arguments: [true, false])
  func atomicReshard(grows: Bool) throws {
    let action: StoreOperation.Action = grows ? .scaleOut(masters: 1) : .scaleIn(masters: 1)
    var store = try store([StoreOperation(at: .seconds(20), action)], masters: 4) {
      $0.keys = 4_000_000
      $0.migration.isAtomic = true
    }
    var load = Load()
    load.run(&store, perSecond: 500, until: .seconds(40))
    let totals = store.totals()
    #expect(store.events.contains { $0.kind == .reshardFinished && $0.time < .seconds(30) })
    #expect(totals.failedCommands == 0 && totals.unavailable == .zero && totals.writes.lost == 0)
    #expect(totals.clients.asked == 0 && totals.clients.moved > 0 && totals.clients.moved <= 8 * 5 * 4)
    #expect(abs(totals.movedSlots - (grows ? 3277 : 4096)) < 5)
    // The measured pauses are 3 to 35 ms.
    #expect((0.003...0.035).contains(store.writeLatency.quantile(1)))
    #expect(store.cluster.isConverged == true && store.cluster.brokenCount() == nil)
  }

  @Test("a target that stalls in the pause makes writes time out, and the late ones are lost", arguments: [0, 1])
  func stalledImport(replicasAwaited: Int) throws {
    func growing(_ faults: [StoreOperation]) throws -> SessionStore {
      try self.store([StoreOperation(at: .seconds(20), .scaleOut(masters: 1))] + faults, timeoutMs: 15_000) {
        $0.migration.isAtomic = true
        $0.replicasAwaited = replicasAwaited
        ($0.clientTimeout, $0.clientRetries) = (.seconds(1), 3)
      }
    }
    var calm = try growing([])
    while calm.totals().movedSlots == 0 { calm.advance(through: calm.now + .milliseconds(1)) }
    let pause = calm.now + .milliseconds(-5)
    var store = try growing([StoreOperation(at: pause, .freeze(.nodes([6]), frozenFor: .seconds(12)))])
    var load = Load()
    load.run(&store, perSecond: 500, until: pause + .seconds(20))
    let totals = store.totals()
    #expect(abs(totals.unavailable.seconds - 10) < 0.3 && totals.failedWrites > 500, "\(totals)")
    // A twelfth of the slots gets 75 writes in 2 s, and the retries of the 4 s before.
    #expect((150...300).contains(totals.writes.lost) && totals.movedSlots == 4096, "\(totals)")
    #expect(store.brokenInvariant() == nil)
  }

  @Test("a reshard waits for a new master that is down", arguments: [true, false])
  func deadJoiner(isAtomic: Bool) throws {
    var store = try store([
      StoreOperation(at: .seconds(20), .scaleOut(masters: 1)),
      StoreOperation(at: .seconds(22.5), .kill(.nodes([6]), downFor: .seconds(40))),
    ]) { $0.migration.isAtomic = isAtomic }
    store.advance(through: .seconds(60))
    #expect(!store.events.contains { $0.kind == .reshardFinished })
    store.advance(through: .seconds(100))
    #expect(store.events.contains { $0.kind == .reshardFinished } && store.slots(servedBy: 6) == 4096)
  }

  @Test("slots are unavailable while any client cannot reach their master", arguments: [0, 0.25])
  func cutOffClients(share: Double) throws {
    let cut = StoreOperation.Action.partition(
      .nodes(share == 0 ? [0, 1, 2] : [3]), clients: share, isOneWay: false, cutFor: .seconds(30))
    var store = try store([StoreOperation(at: .seconds(20), cut)])
    store.advance(through: .seconds(90))
    let totals = store.totals()
    #expect(abs(totals.unavailable.seconds - 30) < 0.01)
    #expect(abs(totals.unavailableSlots.seconds - 30 * (share == 0 ? 1 : share)) < 0.01)
  }

  @Test("a master without the replica that its writes wait for is unavailable")
  func missingReplica() throws {
    var store = try store([StoreOperation(at: .seconds(20), .kill(.nodes([3]), downFor: .seconds(30)))]) {
      $0.replicasAwaited = 1
    }
    store.advance(through: .seconds(90))
    #expect(abs(store.totals().unavailable.seconds - 30) < 0.5)
  }

  @Test("where kills, freezes and partitions fail over 5 % of the commands, slots are reported as unavailable", .long)
  func slowTierFailuresAreUnavailability() throws {
    var severe = 0
    for seed in 0..<200 as Range<UInt64> {
      var random = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "faults"))
      let (masters, replicas) = (3 + random.below(3), random.below(3))
      var operations: [StoreOperation] = []
      for _ in 0...random.below(2) {
        var nodes = Array(0..<masters * (1 + replicas))
        random.shuffle(&nodes)
        let targets = StoreOperation.Targets.nodes(Array(nodes.prefix(1 + random.below(3))))
        let span = SimDuration.seconds(random.uniform(from: 2, to: 25))
        let (share, isOneWay) = ([0, 0.25, 1][random.below(3)], random.chance(0.3))
        let actions: [StoreOperation.Action] = [
          .kill(targets, downFor: span), .freeze(targets, frozenFor: span),
          .partition(targets, clients: share, isOneWay: isOneWay, cutFor: span),
        ]
        operations.append(StoreOperation(at: .seconds(random.uniform(from: 5, to: 15)), actions[random.below(3)]))
      }
      var store = try store(operations, timeoutMs: [1000, 5000, 15_000][random.below(3)], masters: masters, seed: seed)
      {
        $0.cluster.replicasPerMaster = replicas
        $0.cluster.requiresFullCoverage = random.chance(0.5)
        $0.replicasAwaited = min(replicas, random.below(2))
      }
      var load = Load()
      load.run(&store, perSecond: 40, until: .seconds(45))
      let totals = store.totals()
      let failed = Double(totals.failedCommands) / Double(totals.commands)
      guard failed > 0.05 else { continue }
      severe += 1
      // Commands fail for no longer than slots are unavailable, apart from chance.
      #expect(totals.unavailable.seconds > 0.7 * failed * 45, "seed \(seed): \(failed) failed, \(totals.unavailable)")
    }
    #expect(severe > 80)
  }

  @Test("only the automatic failover of a master that is neither dead nor cut off is a false one")
  func falseFailovers() throws {
    let actions: [(StoreOperation.Action, Int64)] = [
      (.freeze(.nodes([1]), frozenFor: .seconds(8)), 1), (.kill(.nodes([1]), downFor: .seconds(8)), 0),
      (.handOver(.nodes([1]), mode: .handshake), 0),
      (.partition(.nodes([1]), clients: 0, isOneWay: false, cutFor: .seconds(8)), 0),
    ]
    for (action, expected) in actions {
      var store = try store([StoreOperation(at: .seconds(20), action)])
      store.advance(through: .seconds(40))
      let totals = store.totals()
      #expect(totals.elections == 1 && totals.falseFailovers == expected)
    }
  }

  @Test("operations that cannot be are refused with the reason")
  func refusals() {
    for operation in [
      StoreOperation(at: .zero, .kill(.masters(4), downFor: nil)),
      StoreOperation(at: .zero, .kill(.nodes([6]), downFor: nil)),
      StoreOperation(at: .zero, .kill(.nodes([1, 1]), downFor: nil)),
      StoreOperation(at: .zero, .scaleIn(masters: 1)),
      StoreOperation(at: .zero, .scaleOut(masters: 0)),
      StoreOperation(at: .zero, .partition(.nodes([1]), clients: 2, isOneWay: false, cutFor: .seconds(1))),
      StoreOperation(at: .zero, .rollingRestart(downFor: .seconds(5), every: .seconds(5), handsOver: false)),
    ] {
      #expect(throws: PlanRefusal.self) { _ = try store([operation]) }
    }
  }
}
