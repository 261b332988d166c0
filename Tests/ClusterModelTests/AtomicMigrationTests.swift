@testable import ClusterModel
@testable import ClusterStudies
import ReferenceData
import SimEngine
import Testing

@Suite("Atomic slot migration")
struct AtomicMigrationTests {
  private static let nodes = ["src", "dst", "third", "src_replica", "dst_replica"]
  private static let (source, target) = (0, 1)

  /// Slot 0 on its way from node 0 to node 1, with a snapshot of about 3 s.
  private struct Migration: ~Copyable {
    var cluster: Cluster
    var mover: AtomicSlotMover
    /// Hash tags of the slot, and of one that stays at the source.
    let moving = Migration.tag(0)
    let staying = Migration.tag(1)

    init(timeoutMs: Int64 = 15_000) throws {
      var settings = ClusterSettings()
      settings.nodeTimeoutMs = timeoutMs
      var plan = SlotPlan()
      plan.moves = [SlotMove(slot: 0, source: source, destination: target)]
      mover = AtomicSlotMover(plan, keys: 16_384_000_000, start: .seconds(10))
      cluster = try Cluster(settings)
      cluster.advance(through: .seconds(9))
    }

    private static func tag(_ slot: Int) -> String {
      var number = 0
      while HashSlot(key: "\(number)").index != slot { number += 1 }
      return "{\(number)}"
    }

    mutating func ask(_ text: String, at node: Int, after prefix: String = "") throws -> String {
      var connection = ClientConnection()
      if !prefix.isEmpty { _ = cluster.execute(try Command(prefix), at: node, on: &connection) }
      let command = try Command(text.replacing("{t}", with: moving).replacing("{other}", with: staying))
      return cluster.execute(command, at: node, on: &connection).description
    }

    /// Whether any node accepts a write.
    mutating func write(_ key: String) throws -> Bool {
      for node in 0..<6 where try ask("SET \(key) 1", at: node) == "OK" { return true }
      return false
    }

    mutating func advance(by span: SimDuration) {
      let end = cluster.now + span
      while let next = mover.nextStep, next <= end {
        cluster.advance(through: next)
        // A failed import shows in the owner of the slot.
        try? mover.step(&cluster)
      }
      cluster.advance(through: end)
    }

    mutating func enter(_ phase: String) throws {
      if phase == "snapshot" { return advance(by: .seconds(2)) }
      while try ask("SET {other}a 3", at: source) == "OK" { advance(by: .milliseconds(5)) }
      if phase != "pause" { advance(by: .seconds(1)) }
    }
  }

  private static func rows(_ file: String) throws -> [[String: String]] {
    try Reference.table("redis/\(file).csv").filter { $0["server"]?.hasPrefix("redis") == true }
  }

  private func number(_ row: [String: String], _ column: String) throws -> Double {
    try #require(row[column].flatMap { Double($0) })
  }

  @Test("every node replies in every phase as Redis does")
  func replies() throws {
    let rows = try Reference.rows(
      "redis/atomic_replies.csv", ["step", "node", "prefix_commands", "command", "redis_reply"])
    #expect(rows.count == 33)
    var migration = try Migration()
    _ = try migration.ask("SET {t}a 1", at: Self.source)
    _ = try migration.ask("SET {other}a 3", at: Self.source)
    var step = ""
    for row in rows {
      if row[0] != step { try migration.enter(String(row[0].dropFirst(2))) }
      step = row[0]
      let reply = try migration.ask(row[3], at: try #require(Self.nodes.firstIndex(of: row[1])), after: row[2])
      let named = reply.replacing("HOST0", with: "src").replacing("HOST1", with: "dst")
      #expect(named.replacing("(no answer)", with: "(waits)") == row[4], "\(row)")
    }
  }

  @Test(
    "a source or target that dies or stalls has the outcome that it has in Redis",
    arguments: [
      "snapshot none", "snapshot kill-source", "snapshot kill-target", "snapshot freeze-target",
      "snapshot failover-source", "snapshot failover-target", "snapshot drop-link", "pause kill-source",
      "pause kill-target", "pause stall-target-3s", "pause stall-target-12s", "after kill-target",
    ])
  func failures(situation: String) throws {
    let rows = try Self.rows("atomic_failures").filter { "\($0["phase"] ?? "") \($0["fault"] ?? "")" == situation }
    #expect(rows.count >= 2)
    for row in rows {
      let (phase, fault) = (row["phase"] ?? "", row["fault"] ?? "")
      var migration = try Migration(timeoutMs: Int64(try number(row, "node_timeout_ms")))
      var acknowledged = ["\(migration.moving)first"]
      _ = try migration.write(acknowledged[0])
      try migration.enter(phase)
      switch fault {
      case "kill-source": migration.cluster.kill(Self.source)
      case "kill-target": migration.cluster.kill(Self.target)
      case "freeze-target", "stall-target-3s", "stall-target-12s": migration.cluster.freeze(Self.target)
      case "failover-source": try migration.cluster.failOver(Self.source + 3)
      case "failover-target": try migration.cluster.failOver(Self.target + 3)
      case "drop-link": migration.cluster.partition([[Self.source], [Self.target]])
      default: break
      }
      // The reference's clients wrote about 40 times a second.
      let recovery = ["stall-target-3s": 3 * 40, "stall-target-12s": 12 * 40, "drop-link": 8][fault]
      var (gap, longestGap) = (0.0, 0.0)
      for tick in 1...14 * 40 {
        migration.advance(by: .milliseconds(25))
        if tick == recovery {
          migration.cluster.thaw(Self.target)
          migration.cluster.heal()
        }
        let key = "\(migration.moving)\(tick)"
        if try migration.write(key) { acknowledged.append(key) }
        gap = try migration.write("{other}a") ? 0 : gap + 25
        longestGap = max(longestGap, gap)
      }
      migration.advance(by: .seconds(20))
      let owner = migration.cluster.slotOwner(0, seenBy: 2) ?? -1
      #expect(owner == ["source": 0, "target": 1, "target_replica": 4][row["final_owner"] ?? ""], "\(row)")
      let lost = Set(acknowledged).subtracting(migration.cluster.keys(in: 0, at: owner)).count
      let measured = try number(row, "lost_writes")
      #expect(abs(Double(lost) - measured) <= 0.05 * measured, "\(lost) in \(row)")
      let counted = migration.cluster.writes.lost
      #expect(counted == Int64(lost))
      if phase == "pause", fault != "kill-source" {
        #expect(abs(longestGap / (try number(row, "other_write_gap_ms")) - 1) < 0.1, "\(longestGap) in \(row)")
      }
      let (isConverged, broken) = (migration.cluster.isConverged, migration.cluster.brokenCount())
      #expect(isConverged && broken == nil && migration.mover.nextStep == nil)
    }
  }

  private func seconds(keys: Double, timing: MigrationTiming) throws -> Double {
    var cluster = try Cluster(ClusterSettings())
    let plan = try SlotPlan(resharding: try ClusterLayout(masters: 3).owners, count: 1000, to: 1, from: [0])
    var mover = AtomicSlotMover(plan, keys: Int64(keys * 16.384), timing: timing, start: .zero)
    while let next = mover.nextStep {
      cluster.advance(through: next)
      try mover.step(&cluster)
    }
    #expect(mover.movedSlots == 1000)
    return cluster.now.seconds
  }

  @Test("on an ample network, a large import takes about the target's measured CPU time")
  func durations() throws {
    let rows = try Self.rows("atomic_durations").filter {
      try $0["method"] == "atomic" && number($0, "keys") * number($0, "value_bytes") >= 1e7
    }
    #expect(rows.count == 12)
    for row in rows {
      var timing = MigrationTiming()
      timing.keyBytes = try number(row, "value_bytes")
      let ratio = try 1_000 * seconds(keys: number(row, "keys"), timing: timing) / number(row, "target_cpu_ms")
      #expect(ratio > 0.5 && ratio < 2, "\(ratio) for \(row)")
    }
  }

  @Test("on a slow network, it takes as long as its bytes do")
  func slowNetwork() throws {
    var timing = MigrationTiming()
    timing.linkBytesPerSecond = 14e6
    #expect(abs(try seconds(keys: 1e6, timing: timing) - 10) < 0.1)
  }

  @Test("a MIGRATE of the older method takes about the measured CPU time of both ends")
  func migrateCost() throws {
    let rows = try Self.rows("migrate_cost")
    #expect(rows.count == 12)
    for row in rows {
      var timing = MigrationTiming()
      timing.keyBytes = try number(row, "value_bytes")
      let measured = try number(row, "source_cpu_us") + number(row, "target_cpu_us")
      let ratio = 1e6 * timing.duration(keys: Int(try number(row, "keys_per_migrate"))).seconds / measured
      #expect(ratio > 0.55 && ratio < 1.2, "\(ratio) for \(row)")
    }
  }
}
