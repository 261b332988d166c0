import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite struct ClusterPartitionTests {
  private static let calm = #"cluster={"masters": 3, "node_timeout": "1s", "resume": {"write_interval": "20s"}}"#
  private static let untilDeath =
    #"cluster={"masters": 3, "node_timeout": "2s", "resume": {"write_interval": "5s"}"#
  private static let death = untilDeath + #", "events": [{"at": "20:05", "action": "kill", "for": "60s"}]}"#
  private static let services = #"services={"gateway": {"servers": 8}}"#

  private func events(_ results: PlatformResults) -> [[ComponentTable.Field]] {
    results.componentTables().first { $0.name == "cluster_events" }?.rows ?? []
  }

  @Test("every session reads its offset at the start and writes it while it plays", arguments: [false, true])
  func offsets(hasServices: Bool) throws {
    let results = try TestPlatform.run([Self.calm] + (hasServices ? [Self.services] : []))
    let reads = results.value("cluster_commands") - results.value("cluster_writes")
    #expect(abs(reads / results.value("sessions") - 1) < 0.1)
    // Little: sessions at once over the interval; those that have not begun to play have nothing to write.
    let expected = results.value("concurrency_mean") * 480 / 20
    #expect(results.value("cluster_writes") > 0.75 * expected && results.value("cluster_writes") < 1.02 * expected)
    #expect(results.value("cluster_failed_commands") == 0 && results.value("cluster_unavailable_s") == 0)
    #expect(results.value("cluster_lost_writes") == 0)
    #expect(events(results).isEmpty)
  }

  @Test("viewers who come while a master is dead start later", arguments: [false, true])
  func death(hasServices: Bool) throws {
    let rest = ["duration=7min"] + (hasServices ? [Self.services] : [])
    // The same cluster and the same viewers, with the death and without.
    let calm = try TestPlatform.run([Self.untilDeath + "}"] + rest)
    let death = try TestPlatform.run([Self.death] + rest)
    #expect(death.value("cluster_unavailable_s") > 2 && death.value("cluster_unavailable_s") < 6)
    let delays = startupDelays(death, from: 300, to: 303)
    let usual = startupDelays(calm, from: 300, to: 303)
    // A dead process refuses at once, so attempts cost milliseconds: some viewers start later, and nobody sooner.
    let changes = usual.keys.sorted().map { (delays[$0] ?? .infinity) - (usual[$0] ?? .infinity) }
    #expect(changes.count > 8 && changes.allSatisfy { $0 >= 0 } && changes.contains { $0 > 0 }, "\(changes)")
    let before = startupDelays(death, from: 120, to: 295)
    #expect(before == startupDelays(calm, from: 120, to: 295) && before.count > 50)
    #expect(death.value("cluster_elections") == 1 && death.value("cluster_failed_commands") > 0)
    #expect(death.value("sessions") == calm.value("sessions"))
    let kinds = events(death).map { $0[2] }
    for kind in ["killed", "suspected", "declared-failed", "election-won", "restarted"] {
      #expect(kinds.contains(.text(kind)), "\(kind)")
    }
  }

  /// Seconds from arrival to the first frame of the sessions that came in a span of the run, by site, process, number.
  private func startupDelays(_ results: PlatformResults, from: Double, to: Double) -> [String: Double] {
    var delays: [String: Double] = [:]
    for session in results.sessions where session.arrivedAt >= .seconds(from) && session.arrivedAt < .seconds(to) {
      delays["\(session.site) \(session.process) \(session.number)"] = session.startupDelay?.seconds ?? .infinity
    }
    return delays
  }

  @Test("a dead cluster saves no positions, and only the history store still finds them", arguments: [false, true])
  func deadCluster(hasServices: Bool) throws {
    let dead = Self.untilDeath + #", "events": [{"at": "20:01", "action": "kill", "masters": 2}]}"#
    let results = try TestPlatform.run(
      [dead, "duration=4min", "viewers.premiere=null"] + (hasServices ? [Self.services] : []))
    #expect(results.value("positions_unsaved_share") == 1 && results.value("offset_writes_failed") > 100)
    #expect(results.value("positions_missed_share") == (hasServices ? 0 : 1))
    #expect(!hasServices || results.value("circuit_open") > 100)
  }

  @Test("a replica that restarts while its master is down is not elected")
  func restartedReplica() throws {
    let kills = [(0, "2min"), (3, "1s")].map {
      #"{"at": "20:03", "action": "kill", "nodes": [\#($0)], "for": "\#($1)"}"#
    }
    let results = try TestPlatform.run([
      "kind=cluster", Self.untilDeath + #", "events": [\#(kills[0]), \#(kills[1])]}"#,
    ])
    #expect(results.value("cluster_elections") == 0 && results.value("cluster_unavailable_s") >= 120)
  }

  @Test("neither threads nor the queue change the run")
  func deterministic() throws {
    let settings = [Self.death, Self.services, "duration=7min"]
    let alone = try TestPlatform.run(settings)
    let together = try TestPlatform.run(settings, jobs: 4, identity: RunIdentity(seed: 1, queue: .heap))
    #expect(together.digest == alone.digest && together.summary == alone.summary)
  }

  @Test("a client with few commands refreshes its slot map from the current cluster, at any output interval")
  func refreshAfterFailover() throws {
    let cluster = #"""
      cluster={"masters": 3, "replicas": 1, "node_timeout": "2s", "instances": 1, "client_timeout": "100ms",
        "client_retries": 0, "load": {"commands": "1/s"}, "events": [{"at": "20:00:17", "action": "kill", "masters": 1}]}
      """#
    func failedCommands(interval: String) throws -> [Double] {
      let settings = ["kind=cluster", "duration=2min", "warmup=0s", cluster, "output.interval=\(interval)"]
      return try (1...20).map { (seed: UInt64) in
        try TestPlatform.run(settings, identity: RunIdentity(seed: seed)).value("cluster_failed_commands")
      }
    }
    let failed = try failedCommands(interval: "1s")
    #expect(failed.allSatisfy { $0 > 0 })
    #expect(try failedCommands(interval: "1min") == failed)
  }

  @Test("a cluster alone runs under its own load, and leaves its own rows only")
  func alone() throws {
    let results = try TestPlatform.run([
      "kind=cluster",
      #"cluster={"masters": 3, "load": {"commands": "50/s"}, "events": "#
        + #"[{"at": "20:03", "action": "scale-out", "masters": 1}]}"#,
    ])
    #expect(abs(results.value("cluster_commands") / (50 * 480) - 1) < 0.05)
    #expect(abs(results.value("cluster_write_share") - 0.9) < 0.01)
    #expect(results.value("cluster_moved_slots") == 4096 && results.value("cluster_nodes") == 8)
    #expect(results.value("cluster_moved_per_s") > 0 && results.value("cluster_failed_commands") == 0)
    #expect(results.summary.allSatisfy { $0.component == "cluster" || $0.component == "engine" })
    #expect(results.timeseries.contains { $0.entity == "node-6" && $0.metric == "cluster_slots" && $0.value == 4096 })
    #expect(results.cdn.isEmpty && results.sessions.isEmpty)
  }

  @Test(
    "what makes no cluster is refused at its place",
    arguments: [
      (#"cluster={"masters": 2}"#, "masters"), (#"cluster={"node_timeout": "0s"}"#, "node_timeout"),
      (#"cluster={"events": [{"at": "21:00", "action": "kill"}]}"#, "at"),
      (#"cluster={"events": [{"at": "20:01", "action": "freeze"}]}"#, "for"),
      (#"cluster={"masters": 3, "events": [{"at": "20:01", "action": "scale-in"}]}"#, "shrink"),
      (#"cluster={"masters": 3, "events": [{"at": "20:01", "action": "kill", "nodes": [12]}]}"#, "node 12"),
      ("kind=cluster", "is required in a cluster-only scenario"),
      (#"cluster={"masters": 1500, "replicas": 1}"#, "(cluster.masters): a simulated cluster has at most 2000 nodes"),
    ])
  func refused(override: String, word: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario(override) }
    #expect(error.map { "\($0)".contains(word) } == true, "\(String(describing: error))")
  }
  @Test(
    "a happening that could not do what it says is refused where it says so",
    arguments: [
      (#""slow-down", "for": "1min""#, "delay", #"must give the added latency ("delay": "50ms")"#),
      (#""scale-out", "nodes": [1]"#, "nodes", "'scale-out' has no 'nodes'"),
      (#""scale-out", "delay": "1s""#, "delay", "'scale-out' has no 'delay' (allowed for 'slow-down')"),
      (
        #""scale-out", "hand_over": true"#, "hand_over",
        "'scale-out' has no 'hand_over' (allowed for 'rolling-restart')"
      ),
      (#""scale-out", "for": "1min""#, "for", "'scale-out' has no 'for'"),
      (#""kill", "clients": 0.5"#, "clients", "'kill' has no 'clients' (allowed for 'partition')"),
      (#""rolling-restart", "for": "5s", "masters": 2"#, "masters", "'rolling-restart' has no 'masters'"),
      (#""kill", "nodes": [1], "masters": 2"#, "masters", "has no effect when 'nodes' is given"),
    ])
  func idle(happening: String, key: String, words: String) {
    let override = #"cluster={"events": [{"at": "20:01", "action": \#(happening)}]}"#
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario(override) }
    #expect(error?.diagnostics.count == 1)
    #expect(
      error.map { "\($0)".contains("(cluster.events[0].\(key)): \(words)") } == true, "\(String(describing: error))")
  }

  @Test(
    "what cannot happen to this cluster is refused on its line",
    arguments: [
      (#""kill", "nodes": [50]"#, "nodes", 49, "there is no node 50: they are numbered from 0 to 7"),
      (#""kill", "masters": 50"#, "masters", 51, "the number of masters, 50, must be from 1 to 4"),
      (#""scale-in", "masters": 2"#, "masters", 55, "a store of 4 masters cannot shrink by 2"),
      (#""scale-out", "masters": 1000"#, "masters", 56, "the cluster would grow to 2008 nodes"),
      (#""rolling-restart", "for": "5s", "every": "5s""#, "every", 73, "a node must be back before the next one"),
    ])
  func line(happening: String, key: String, column: Int, words: String) throws {
    let text = """
      {"name": "drill", "kind": "cluster", "start": "20:00", "duration": "10min",
       "cluster": {
         "masters": 4,
         "events": [
           {"at": "20:01", "action": "kill"},
           {"at": "20:02", "action": \(happening)}
         ]}}
      """
    let error = #expect(throws: InputError.self) {
      try SettingsDecoder.decode(Scenario.self, from: try JSONText(parsing: text, source: "bad.json"))
    }
    let expected = "bad.json:6:\(column) (cluster.events[1].\(key)): \(words)"
    #expect(error.map { "\($0)".hasPrefix(expected) } == true, "\(String(describing: error))")
  }

  @Test("what needs replicas that no master has is refused")
  func missingReplicas() throws {
    func refusal(_ cluster: String) -> String {
      do { _ = try TestPlatform.scenario("cluster=\(cluster)") } catch { return "\(error)" }
      return "accepted"
    }
    #expect(
      refusal(#"{"wait_replicas": 2}"#).contains(
        "(cluster.wait_replicas): every write would fail: a master has 1 replica (at most 1, or more 'replicas')"))
    #expect(refusal(#"{"wait_replicas": 2, "replicas": 2}"#) == "accepted")
    let failover = #""events": [{"at": "20:01", "action": "failover"}]"#
    #expect(refusal(#"{"replicas": 0, \#(failover)}"#).contains("(cluster.events[0].action): there is no replica"))
    #expect(refusal("{\(failover)}") == "accepted")
    let handover = #""events": [{"at": "20:01", "action": "rolling-restart", "for": "5s", "hand_over": true}]"#
    #expect(refusal(#"{"replicas": 0, \#(handover)}"#).contains("(cluster.events[0].hand_over): there is no replica"))
    #expect(refusal("{\(handover)}") == "accepted")
  }

  @Test("a cluster shrinks from what earlier happenings made of it, whatever their order in the file")
  func shrinkingTwice() throws {
    func refusal(_ events: String...) -> String {
      let events = events.map { "{\($0)}" }.joined(separator: ", ")
      let cluster = #"cluster={"masters": 4, "events": [\#(events)]}"#
      do { _ = try TestPlatform.scenario(cluster) } catch { return "\(error)" }
      return "accepted"
    }
    let leaves = [#""at": "20:01", "action": "scale-in""#, #""at": "20:03", "action": "scale-in""#]
    #expect(refusal(leaves[1]) == "accepted")
    #expect(refusal(leaves[1], leaves[0]).contains("events[0].masters): a store of 3 masters cannot shrink by 1"))
    #expect(refusal(leaves[1], leaves[0], #""at": "20:02", "action": "scale-out""#) == "accepted")
  }

  @Test("all that a happening may have is accepted as the resolved scenario writes it")
  func resolved() throws {
    let events = [
      #""kill", "nodes": [1], "for": "10s""#, #""freeze", "masters": 2, "for": "10s""#,
      #""partition", "nodes": [1], "clients": 0.1, "one_way": true, "for": "10s""#,
      #""slow-down", "delay": "5ms", "for": "10s""#, #""scale-out", "masters": 2"#, #""scale-in", "masters": 2"#,
      #""rolling-restart", "for": "5s", "every": "30s", "hand_over": true"#, #""failover", "nodes": [1]"#,
    ].map { #"{"at": "20:01", "action": \#($0)}"# }.joined(separator: ", ")
    let scenario = try TestPlatform.scenario("cluster={\"events\": [\(events)]}")
    let text = try JSONText(parsing: Scenario.settings.resolved(scenario).text(), source: "resolved.json")
    #expect(try SettingsDecoder.decode(Scenario.self, from: text) == scenario)
  }
}
