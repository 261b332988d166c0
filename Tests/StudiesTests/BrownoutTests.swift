import Findings
import Platform
import ReferenceData
import Reporting
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("Brownouts, timeouts and the operator's actions")
struct BrownoutTests {
  private static let platform = [
    "duration=14min", "warmup=0s", "viewers.premiere=null", "viewers.earlier=1h", "cdn.history=0s",
    "viewers.memberships=4000", "viewers.sample_rate=1", "fidelity=exact", "network.origin_link=100Gbit/s",
    "network.edge_link=100Gbit/s", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "catalog.manifest=none",
    #"catalog.rungs=["1Mbit/s", "3Mbit/s"]"#, "catalog.heights=[]", "player.abr=media3",
  ]
  private static let live = [
    "viewers.memberships=0", "cdn.edge.sites=0", #"cdn.steering={"ttl": "20s"}"#,
    #"cdn.providers=[{"name": "oak", "share": 0.5, "capacity": "9Gbit/s"}, {"name": "elm", "share": 0.5}]"#,
    #"live=[{"name": "m", "start": "20:00", "length": "1h", "segment": "4s", "latency": "20s", "#
      + #""audience": {"viewers": 400, "rise": "20s", "fall": "20s", "drop_out": 0}}]"#,
  ]
  private static let slowOak = failure(#""provider", "which": ["oak"], "slow": "6s""#)

  private static func failure(_ what: String) -> String {
    #"failures=[{"at": "20:04", "duration": "6min", "what": \#(what)}]"#
  }

  private static func action(_ keys: String) -> String { #"actions=[{"at": "20:05", "duration": "5min", \#(keys)}]"# }

  private func run(_ file: ScenarioFile, jobs: Int = 1) throws -> Replication {
    var file = file
    file.purpose.isCutShort = true
    return Replication(try file.run(RunIdentity(seed: 1), jobs: jobs))
  }

  private func run(_ settings: [String], jobs: Int = 1) throws -> Replication {
    try run(.smoke(Self.platform + settings), jobs: jobs)
  }

  /// The mean of some minutes.
  private func mean(_ metric: String, of run: Replication, _ minutes: Range<Int>, at entity: String = "all") -> Double {
    let values = run.timeseries.filter { $0.metric == metric && $0.entity == entity }.map(\.value)
    return values[minutes].reduce(0, +) / Double(minutes.count)
  }

  private func hours(_ run: Replication) -> Double { run.value(Metrics.playback.hoursPlayed) ?? .nan }

  @Test("players start or give up behind a slow origin as they did behind Varnish and nginx")
  func realProxies() throws {
    let rows = try Reference.table("real/brownout/players.csv")
    let misses = try rows.filter { row in
      let settings = [
        "player.abr": row["client"] ?? "", "cdn.edge.lock_timeout": row["server"] == "varnish" ? "null" : "5s",
        "failures":
          #"[{"at": "20:00:30", "duration": "10min", "what": "origin", "slow": "\#(row["seconds"] ?? "")s"}]"#,
      ]
      let overrides = settings.map { ScenarioOverride(path: $0.key, value: $0.value, origin: "test") }
      let run = try run(ScenarioFile(path: Reference.path("real/brownout/one.json"), overrides: overrides))
      // Another viewer has started before the brownout.
      return (run.value(Metrics.viewers.sessionsStarted) == 2) != (row["outcomes"] == "1x200")
    }
    #expect(rows.count == 32 && misses.count <= 2, "\(misses)")
  }

  /// Behind nginx 1.22.1, a client with the rules of hls.js had the segment after 30 s, or failed after 50 s.
  @Test("a retry does not find a fetch that nginx does not store", arguments: [(1, 2.0), (3, 1.0)])
  func minUses(uses: Int, started: Double) throws {
    let settings = [
      "player.abr": "hls.js", "cdn.edge.lock_timeout": "5s", "cdn.edge.policy": "nginx:min-uses=\(uses),inactive=30d",
      "failures": #"[{"at": "20:00:30", "duration": "10min", "what": "origin", "slow": "25s"}]"#,
    ]
    let overrides = settings.map { ScenarioOverride(path: $0.key, value: $0.value, origin: "test") }
    let run = try run(ScenarioFile(path: Reference.path("real/brownout/one.json"), overrides: overrides))
    // Another viewer has started before the brownout.
    #expect(run.value(Metrics.viewers.sessionsStarted) == started)
  }

  @Test("a part that is 0 s slower is not down")
  func nothingStated() throws {
    let calm = try run(Self.live)
    let zero = try run(Self.live + [Self.failure(#""provider", "which": ["oak"], "slow": "0s", "errors": 0"#)])
    #expect(hours(zero) == hours(calm))
  }

  @Test("a link that keeps 1 kbit/s makes players fail like a dead one", arguments: ["origin-link", "edge-link"])
  func nearlyDead(link: String) throws {
    let errors = try [0, 1e-8].map { remaining in
      let run = try run([
        "player.abr=shaka", "cdn.edge.disk=1GB", Self.failure(#""\#(link)", "remaining": \#(remaining)"#),
      ])
      return run.summary.first { $0.metric == "fatal_errors" && $0.entity == "all" }?.value ?? 0
    }
    #expect(errors[0] > 20 && errors[1] > errors[0] / 2, "\(errors)")
  }

  @Test("a slow vendor is the cause, and draining it saves most of the lost hours", arguments: ["exact", "fast"])
  func drain(fidelity: String) throws {
    let common = Self.live + ["fidelity=\(fidelity)", "viewers.sample_rate=2"]
    let (calm, waiting) = try (run(common), run(common + [Self.slowOak]))
    let drained = try run(common + [Self.slowOak, Self.action(#""which": ["oak"], "share": 0"#)])
    #expect(Incident.all(of: waiting).worst?.causes.named.map(\.words) == ["slow first bytes from oak"])
    #expect(hours(calm) - hours(drained) < (hours(calm) - hours(waiting)) / 2)
    #expect(mean("provider_gbps", of: drained, 7..<10, at: "oak") < 0.01)
    #expect(mean("provider_gbps", of: drained, 12..<14, at: "oak") > 0.4)
  }

  @Test("a cap and a new share hold in every mode, and end", arguments: ["exact", "fast", "caches"])
  func capAndShare(fidelity: String) throws {
    let run = try run(
      Self.live + [
        "fidelity=\(fidelity)", "viewers.sample_rate=2", "duration=20min", "output.interval=5min",
        Self.action(#""max_rate": "1Mbit/s", "which": ["oak"], "share": 0.2"#),
      ])
    let rates = [1..<2, 3..<4].map { window in ["oak", "elm"].map { mean("provider_gbps", of: run, window, at: $0) } }
    let totals = rates.map { $0[0] + $0[1] }
    #expect((0.3...0.42).contains(totals[0] / totals[1]), "\(rates)")
    #expect(abs(rates[0][0] / totals[0] - 0.2) < 0.07 && abs(rates[1][0] / totals[1] - 0.5) < 0.07, "\(rates)")
  }

  @Test("results do not depend on the number of threads")
  func jobs() throws {
    let settings = [
      "fidelity=fast", "viewers.sample_rate=3", "cdn.steering={}", "cdn.edge.disk=1GB",
      Self.failure(#""origin", "slow": "3s", "errors": 0.2"#),
      Self.action(#""max_rate": "1Mbit/s", "which": ["edge-0"], "share": 0"#),
    ]
    let runs = try [1, 3].map { try run(settings, jobs: $0) }
    #expect(hours(runs[0]) == hours(runs[1]))
    #expect(mean("origin_gbps", of: runs[0], 0..<14) == mean("origin_gbps", of: runs[1], 0..<14))
  }

  @Test(
    "what cannot happen is refused with its key",
    arguments: [
      (action(#""which": ["oak", "elm"], "share": 0"#), "actions[0].which", "cdn.steering"),
      (action(#""which": ["ash"], "share": 0"#), "actions[0].which[0]", "'ash'"),
      (action(#""which": ["oak"]"#), "actions[0].which", "'share'"),
      (failure(#""provider", "which": ["elm"], "remaining": 0.5"#), "failures[0].remaining", "capacity"),
      (failure(#""provider", "ramp": "1min""#), "failures[0].ramp", "'slow'"),
    ])
  func refusals(setting: String, key: String, words: String) {
    let error = #expect(throws: InputError.self) { try ScenarioFile.smoke(Self.platform + Self.live + [setting]) }
    #expect("\(error as Any)".contains(key) && "\(error as Any)".contains(words), "\(error as Any)")
  }
}
