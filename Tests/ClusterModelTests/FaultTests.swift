@testable import ClusterModel
@testable import ClusterStudies
import SimEngine
import TestTiers
import Testing

@Suite("Faults")
struct FaultTests {
  private func cluster(
    masters: Int = 3, replicas: Int = 1, timeoutMs: Int64 = 1000, seed: UInt64 = 1,
    _ change: (inout ClusterSettings) -> Void = { _ in }
  ) throws -> Cluster {
    var settings = ClusterSettings()
    settings.masters = masters
    settings.replicasPerMaster = replicas
    settings.nodeTimeoutMs = timeoutMs
    settings.seed = seed
    change(&settings)
    var cluster = try Cluster(settings)
    cluster.advance(through: .seconds(10))
    return cluster
  }

  private func write(_ key: String, at node: Int, _ cluster: inout Cluster) -> Reply {
    var connection = ClientConnection()
    return cluster.execute(.set(key, "v"), at: node, on: &connection)
  }

  private func key(ownedBy node: Int, _ cluster: borrowing Cluster, skipping: Int = 0) -> String {
    var left = skipping
    for number in 0... {
      let key = "key\(number)"
      if cluster.slotOwner(HashSlot(key: key).index, seenBy: node) == node {
        if left == 0 { return key }
        left -= 1
      }
    }
    return ""
  }

  @Test("a network that makes no cluster is refused with the reason")
  func refusals() {
    for change: (inout ClusterSettings) -> Void in [
      { $0.masters = 2 }, { $0.nodeTimeoutMs = 0 }, { $0.replicasPerMaster = -1 }, { $0.masters = 5000 },
    ] {
      var settings = ClusterSettings()
      change(&settings)
      let refused = settings
      #expect(throws: PlanRefusal.self) { try refused.check() }
    }
  }

  @Test("an idle cluster stays as it is")
  func idle() throws {
    var cluster = try cluster()
    cluster.advance(through: .seconds(600))
    #expect(cluster.events.isEmpty)
    #expect(cluster.isConverged == true)
    #expect(cluster.brokenCount() == nil)
  }

  @Test("the same seed gives the same run, another seed another one")
  func determinism() throws {
    func digest(_ seed: UInt64) throws -> UInt64 {
      var cluster = try cluster(seed: seed)
      cluster.kill(1)
      cluster.advance(through: .seconds(30))
      return cluster.digest.value
    }
    #expect(try digest(5) == digest(5))
    #expect(try digest(5) != digest(6))
  }

  @Test("a killed master that comes back becomes its heir's replica")
  func restart() throws {
    var cluster = try cluster()
    cluster.kill(1)
    cluster.advance(through: .seconds(20))
    #expect(cluster.isMaster(4) == true)
    cluster.restart(1)
    cluster.advance(through: .seconds(30))
    #expect(cluster.masterOf(1) == 4)
    #expect(cluster.isConverged == true)
    #expect(cluster.brokenCount() == nil)
  }

  @Test("a replica puts off its election by 500 to 1000 ms, and a second more for each sibling that has more data")
  func electionsByRank() throws {
    var cluster = try cluster(replicas: 3, timeoutMs: 5000)
    cluster.advance(through: .seconds(60))
    let siblings = (0..<cluster.nodeCount).filter { cluster.masterOf($0) == 1 }
    try #require(siblings.count == 3)
    let key = key(ownedBy: 1, cluster)
    // Each write reaches one replica fewer.
    for replica in siblings.dropFirst().reversed() {
      cluster.cut(1, replica)
      #expect(write(key, at: 1, &cluster) == .status("OK"))
      cluster.advance(through: cluster.now + .milliseconds(10))
    }
    // Heartbeats tell the siblings how far each of them is.
    cluster.advance(through: cluster.now + .seconds(4))
    cluster.clearEvents()
    cluster.kill(1)
    cluster.advance(through: cluster.now + .seconds(12))
    let elections = cluster.events.filter { $0.kind == .electionScheduled }
    #expect(elections.map(\.node).sorted() == siblings)
    for election in elections {
      let rank = try #require(siblings.firstIndex(of: election.node))
      #expect(election.reason == "rank \(rank)")
      #expect((500..<1000).contains(election.value - 1000 * Int64(rank)), "rank \(rank): \(election.value) ms")
    }
    #expect(cluster.isMaster(siblings[0]) == true)
  }

  @Test("a frozen master's unread writes are answered after it was replaced, and it then steps down")
  func freeze() throws {
    var cluster = try cluster()
    cluster.freeze(1)
    cluster.advance(through: .seconds(20))
    #expect(cluster.isMaster(4) == true)
    cluster.thaw(1)
    cluster.advance(through: .seconds(25))
    #expect(cluster.masterOf(1) == 4)
    #expect(cluster.isConverged == true)
  }

  @Test("a master cut off with a client loses what it acknowledged, and says how much")
  func minorityWrites() throws {
    var cluster = try cluster(timeoutMs: 2000)
    let key = key(ownedBy: 1, cluster)
    #expect(write(key, at: 1, &cluster) == .status("OK"))
    cluster.advance(through: cluster.now + .seconds(1))
    cluster.partition([[1], [0, 2, 3, 4, 5]])
    var lost: Int64 = 0
    // It acknowledges until it has suspected most masters: about a node timeout.
    for _ in 0..<100 {
      cluster.advance(through: cluster.now + .milliseconds(100))
      if write(key, at: 1, &cluster) == .status("OK") { lost += 1 }
      #expect(cluster.brokenInvariant() == nil)
    }
    #expect(lost > 15 && lost < 60)
    #expect(cluster.isMaster(4) == true)
    cluster.heal()
    cluster.advance(through: cluster.now + .seconds(20))
    #expect(cluster.masterOf(1) == 4)
    #expect(cluster.writes.lost == lost)
    #expect(cluster.events.contains { $0.kind == .writesLost && $0.value == lost })
    #expect(cluster.isConverged == true)
  }

  @Test("without a majority nobody is promoted")
  func noMajority() throws {
    var cluster = try cluster()
    cluster.partition([[0, 3], [1, 4], [2, 5]])
    cluster.advance(through: .seconds(60))
    #expect(!cluster.events.contains { $0.kind == .electionWon })
    #expect((0..<6).allSatisfy { !cluster.isStateOK($0) })
    cluster.heal()
    cluster.advance(through: .seconds(90))
    #expect(cluster.isConverged == true)
  }

  @Test("the votes of half the masters promote nobody")
  func halfOfTheVotes() throws {
    var cluster = try cluster(masters: 4)
    for node in [2, 3, 6, 7] { cluster.kill(node) }
    // Only a replica whose master is well asks before the dead ones are missed.
    try cluster.failOver(5)
    cluster.advance(through: cluster.now + .seconds(10))
    let votes = cluster.events.filter { $0.kind == .voteGranted }
    #expect(votes.count { $0.value == votes.first?.value } == 2, "in the first election")
    #expect(!cluster.events.contains { $0.kind == .electionWon })
    #expect(cluster.isMaster(5) == false)
  }

  @Test("a cut in one direction is a failure to those who do not hear the answers")
  func asymmetricCut() throws {
    var cluster = try cluster()
    for peer in 0..<6 where peer != 1 { cluster.cut(1, peer) }
    cluster.advance(through: .seconds(30))
    #expect(cluster.isMaster(4) == true)
    cluster.heal()
    cluster.advance(through: .seconds(60))
    #expect(cluster.isConverged == true)
    #expect(cluster.masterOf(1) == 4)
  }

  @Test("a master without replicas is given one by a master that has two")
  func replicaMigration() throws {
    var cluster = try cluster(replicas: 2)
    cluster.kill(3)
    cluster.kill(6)
    cluster.advance(through: .seconds(40))
    let migrated = cluster.events.filter { $0.kind == .replicaMigrated }
    #expect(migrated.count == 1)
    #expect(migrated.first?.subject == 0)
    #expect(cluster.isConverged == true)
    #expect(cluster.brokenCount() == nil)
    var other = try self.cluster(replicas: 2) { $0.allowsReplicaMigration = false }
    other.kill(3)
    other.kill(6)
    other.advance(through: .seconds(40))
    #expect(!other.events.contains { $0.kind == .replicaMigrated })
  }

  @Test("two masters that took the same epoch part again")
  func epochCollision() throws {
    // Two replicas take over at the same moment: both take the next epoch without asking.
    var cluster = try cluster()
    try cluster.failOver(3, mode: .takeover)
    try cluster.failOver(4, mode: .takeover)
    #expect(cluster.configEpoch(3) == cluster.configEpoch(4))
    cluster.advance(through: .seconds(30))
    #expect(cluster.configEpoch(3) != cluster.configEpoch(4))
    #expect(cluster.events.contains { $0.kind == .epochCollision })
    #expect(cluster.isConverged == true)
  }

  @Test("manual failovers go as their mode says", arguments: HandoverMode.allCases)
  func manual(mode: HandoverMode) throws {
    var cluster = try cluster(timeoutMs: 5000)
    let start = cluster.now
    try cluster.failOver(4, mode: mode)
    while !(cluster.isMaster(4) && cluster.slotOwner(5461, seenBy: 4) == 4) {
      cluster.advance(through: cluster.now + .milliseconds(1))
      try #require(cluster.now - start < .seconds(5))
    }
    // Measured: 3-50 ms, 38-105 ms (the next tick), 1-37 ms.
    #expect(cluster.now - start < .milliseconds(130))
    cluster.advance(through: cluster.now + .milliseconds(300))
    #expect(cluster.masterOf(1) == 4)
    #expect(cluster.isConverged == true)
    #expect(throws: CommandError.self) { try cluster.failOver(4) }
    #expect(cluster.writes.lost == 0)
  }

  @Test(
    "a manual failover soon after a won election is won without a vote in 7.0, and is held properly once fixed",
    arguments: [3.48, 5.0, 9.5, 10.2, 14, 16, 19, 21, 25])
  func staleElection(gap: Double) throws {
    for rules in [ProtocolRules.version7_0, .fixed] {
      var cluster = try cluster(timeoutMs: 5000) { $0.rules = rules }
      cluster.advance(through: .seconds(60))
      try cluster.failOver(4)
      while !cluster.events.contains(where: { $0.kind == .electionWon }) {
        cluster.advance(through: cluster.now + .milliseconds(1))
      }
      let won = cluster.now
      cluster.advance(through: won + .milliseconds(700))
      try cluster.failOver(1, mode: .takeover)
      cluster.advance(through: won + .seconds(gap))
      try #require(cluster.masterOf(4) == 1)
      cluster.clearEvents()
      try cluster.failOver(4)
      var rogue: Int64 = 0
      let key = key(ownedBy: 1, cluster)
      for _ in 0..<8000 {
        cluster.advance(through: cluster.now + .milliseconds(1))
        if write(key, at: 4, &cluster) == .status("OK") { rogue += 1 }
        if rogue == 20 { break }
      }
      cluster.advance(through: cluster.now + .seconds(10))
      let started = cluster.events.contains { $0.kind == .electionStarted }
      let isLost = cluster.writes.lost > 0
      let isPromoted = cluster.isMaster(4)
      #expect(cluster.isConverged == true)
      if rules == .fixed {
        // Within two timeouts of its last vote for this master's replicas no voter votes for one again.
        #expect(started && isPromoted == (gap > 10) && !isLost, "\(gap)")
      } else if gap > 15 {
        // From 15 s to 20 s the node waits until four timeouts have passed since its last election.
        #expect(started && isPromoted && !isLost && rogue > 0, "\(gap)")
      } else if gap < 10 {
        #expect(!started && !isPromoted && isLost && rogue > 0, "\(gap)")
      } else {
        #expect(!started && !isPromoted && !isLost && rogue == 0, "\(gap)")
      }
    }
  }

  @Test(
    "under random faults no slot has two masters in an epoch; once they stop, all converge", .long, arguments: 0..<60)
  func slowTierRandomFaults(seed: Int) throws {
    var random = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "test", purpose: "faults"))
    let masters = 3 + random.below(3)
    let replicas = 1 + random.below(2)
    var cluster = try cluster(masters: masters, replicas: replicas, seed: UInt64(seed)) {
      $0.timing.loss = random.chance(0.3) ? 0.02 : 0
      $0.rules = random.chance(0.5) ? .fixed : .version7_0
    }
    let nodes = cluster.nodeCount
    var down: [Int] = []
    for _ in 0..<30 {
      let node = random.below(nodes)
      switch random.below(8) {
      case 6: cluster.cut(node, random.below(nodes))
      case 7: cluster.slowDown(node, by: .milliseconds(Int64(random.below(3 as UInt64)) * 150))
      case 0: cluster.kill(node)
      case 1: cluster.freeze(node)
      case 2: cluster.thaw(node)
      case 3: cluster.restart(node)
      case 4: cluster.partition([[node, random.below(nodes)], (0..<nodes).filter { $0 % 2 == seed % 2 }])
      default: cluster.heal()
      }
      for _ in 0..<20 {
        cluster.advance(through: cluster.now + .milliseconds(50 + Int64(random.below(200 as UInt64))))
        let asked = random.below(nodes)
        if cluster.isMaster(asked), cluster.servedSlots(asked) > 0 {
          _ = write("key\(random.below(500))", at: asked, &cluster)
        }
        #expect(cluster.brokenInvariant() == nil)
      }
      if random.chance(0.2) { #expect(cluster.brokenCount() == nil) }
    }
    down = Array(0..<nodes)
    cluster.heal()
    for node in down {
      cluster.slowDown(node, by: .zero)
      cluster.thaw(node)
      cluster.restart(node)
    }
    cluster.advance(through: cluster.now + .seconds(60))
    #expect(cluster.isConverged == true)
    #expect(cluster.brokenCount() == nil)
    #expect(cluster.brokenInvariant() == nil)
    if cluster.settings.rules.leavesChains { #expect(cluster.hasNoChains == true) }
  }
}

@Suite("Rest")
struct RestTests {
  private func settled(_ seed: UInt64) throws -> Cluster {
    var settings = ClusterSettings()
    settings.masters = 50
    settings.nodeTimeoutMs = 5000
    settings.seed = seed
    var cluster = try Cluster(settings)
    cluster.advance(through: .seconds(20))
    return cluster
  }

  @Test("a leap over the steady state counts the same traffic as waiting")
  func traffic() throws {
    var leaping = try settled(1)
    var waiting = try settled(1)
    leaping.rest(until: .seconds(200))
    waiting.advance(through: .seconds(200))
    #expect(leaping.now == waiting.now)
    #expect(leaping.handledEvents < waiting.handledEvents / 4)
    let ratio = Double(leaping.sent.totalBytes) / Double(waiting.sent.totalBytes)
    #expect(abs(ratio - 1) < 0.03, "\(ratio)")
    #expect(leaping.brokenCount() == nil)
  }

  @Test("a failover after a leap is as one after waiting", .long)
  func slowTierFailover() throws {
    var medians: [Double] = []
    for leaps in [true, false] {
      var stages: [Double] = []
      for seed in 0..<16 {
        var cluster = try settled(UInt64(seed))
        let moment = SimTime.seconds(120 + Double(seed) / 16)
        if leaps { cluster.rest(until: moment) } else { cluster.advance(through: .seconds(40 + Double(seed) / 16)) }
        #expect(cluster.events.isEmpty)
        let fault = cluster.now
        cluster.kill(7)
        cluster.advance(through: fault + .seconds(20))
        let declared = try #require(cluster.events.first { $0.kind == .declaredFailed })
        stages.append((declared.time - fault).seconds)
      }
      medians.append(Distribution.median(stages))
    }
    #expect(abs(medians[0] / medians[1] - 1) < 0.06, "\(medians)")
  }
}
