@testable import ClusterModel
import SimEngine
import Testing

@Suite("Persistence of cluster nodes")
struct PersistenceTests {
  /// Keys of the first master, whose replica is node 3.
  private static let keys = (0..<400 as Range<UInt64>).filter { HashSlot(resumeKey: $0).index < 5_000 }

  private func kill(_ nodes: [Int], at time: Double, for downtime: Double?) -> StoreOperation {
    StoreOperation(at: .seconds(time), .kill(.nodes(nodes), downFor: downtime.map { .seconds($0) }))
  }

  /// The first master gets 10 writes a second for 60 s, and the node timeout is 4 s.
  private func lostWrites(
    _ persistence: Persistence, _ operations: [StoreOperation], _ change: (inout StoreSettings) -> Void = { _ in }
  ) throws -> Int64 {
    var settings = StoreSettings()
    settings.cluster.masters = 3
    settings.cluster.nodeTimeoutMs = 4_000
    settings.cluster.persistence = persistence
    settings.keys = 16_384
    settings.operations = operations
    change(&settings)
    let key = StreamKey(seed: 1, replication: 0, entity: "cluster", purpose: "store")
    var store = try SessionStore(settings, key: key, horizon: .seconds(200))
    for index in 0..<600 {
      let time = SimTime.seconds(0.05 + 0.1 * Double(index))
      store.advance(through: time)
      store.submit(StoreCommand(token: 0, instance: 0, key: Self.keys[index % 100], isWrite: true), at: time)
    }
    store.advance(through: .seconds(200))
    let violation = store.brokenInvariant()
    #expect(violation == nil)
    return store.totals().writes.lost
  }

  @Test(
    "a master that restarts before a failover loses its unsaved writes, also with WAIT and after a skipped period",
    arguments: [(Persistence.everyWrite, 0 as Int64), (.everySecond, 10), (.nothing, 600)])
  func quickRestart(persistence: Persistence, lost: Int64) throws {
    let restart = [kill([0], at: 60, for: 1)]
    #expect(try lostWrites(persistence, restart) { $0.leapsOverRest = false } == lost)
    #expect(try lostWrites(persistence, restart) { $0.leapsOverRest = true } == lost)
    #expect(try lostWrites(persistence, restart) { $0.replicasAwaited = 1 } == lost)
    #expect(try lostWrites(persistence, restart) { $0.cluster.replicasPerMaster = 0 } == lost)
    #expect(try lostWrites(persistence, restart + [kill([0], at: 90, for: 1)]) == lost)
    #expect(try lostWrites(persistence, [kill([0], at: 60, for: 30), kill([3], at: 60, for: 1)]) == lost)
  }

  @Test("a restart loses nothing that another node goes on serving", arguments: Persistence.allCases)
  func safeRestart(persistence: Persistence) throws {
    #expect(try lostWrites(persistence, [kill([0], at: 60, for: 30)]) == 0)
    #expect(try lostWrites(persistence, [kill([3], at: 30, for: 1)]) == 0)
    let rolling = StoreOperation.Action.rollingRestart(downFor: .seconds(1), every: .seconds(8), handsOver: true)
    #expect(try lostWrites(persistence, [StoreOperation(at: .seconds(10), rolling)]) == 0)
  }

  @Test("an empty master also loses the writes of the one that it replaced")
  func inheritedWrites() throws {
    #expect(try lostWrites(.nothing, [kill([0], at: 60, for: nil), kill([3], at: 90, for: 1)]) == 600)
  }

  @Test("writes migrate with their slots", arguments: [false, true])
  func reshard(isAtomic: Bool) throws {
    let growth = StoreOperation(at: .seconds(61), .scaleOut(masters: 1))
    let atSource = try lostWrites(.nothing, [growth, kill([0], at: 150, for: 1)]) { $0.migration.isAtomic = isAtomic }
    let atTarget = try lostWrites(.nothing, [growth, kill([6], at: 150, for: 1)]) { $0.migration.isAtomic = isAtomic }
    #expect(abs(atTarget - 150) <= 1)
    #expect(atSource + atTarget == 600)
  }
}
