import Foundation
import Testing

@Suite("A run starts in the steady state, with defaults that can be built")
struct WarmStartTests {
  private let scratch: Scratch
  private static let nginx = "nginx:inactive=30d,min-uses=3"
  private static let fourDays = "--set fidelity=caches --set duration=4d --set warmup=2d"

  init() throws {
    scratch = try Scratch()
    let evening = """
      {
        "name": "s", "fidelity": "fast", "start": "20:00", "duration": "5min",
        "catalog": {
          "titles": 2000, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["6Mbps"],
          "popularity": { "exponent": 0.8 }
        },
        "viewers": { "memberships": 2000, "sessions_per_day": 1, "access": [{ "share": 1, "rate": "50Mbps" }] },
        "cdn": { "sample_rate": 199, "edge": { "sites": 1, "disk": "1TB" } }
      }
      """
    let live = """
      {
        "name": "live", "fidelity": "caches", "duration": "2d", "warmup": "1d",
        "catalog": { "titles": 1, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["3Mbps"] },
        "live": [{ "name": "talk", "start": "10:00", "length": "1h", "audience": { "viewers": 50 } }],
        "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "25Mbps" }] },
        "cdn": { "edge": { "sites": 2 } }
      }
      """
    _ = try scratch.write(evening, to: "s.json")
    _ = try scratch.write(live, to: "live.json")
  }

  /// What a command prints, on one line.
  @discardableResult
  private func simrun(_ arguments: String) throws -> String {
    let result = try scratch.shell("simrun \(arguments) -j 1 --no-html --force -o out")
    try #require(result.status == 0, "\(arguments): \(result.errors)")
    return (result.errors + result.output).unwrapped
  }

  /// The values of a metric in the last command, or in a new one.
  private func values(_ name: String, of arguments: String? = nil) throws -> [Double] {
    if let arguments { try simrun(arguments) }
    let rows = try scratch.rows("out/summary.csv").filter { $0["metric"] == name && $0["entity"] == "all" }
    return rows.compactMap { $0["value"].flatMap(Double.init) }
  }

  private func metric(_ name: String, of arguments: String? = nil) throws -> Double {
    try #require(values(name, of: arguments).first)
  }

  /// The scenario in the run.json of the last command.
  private func stored() throws -> [String: Any] {
    let manifest = try JSONSerialization.jsonObject(
      with: Data(contentsOf: URL(filePath: scratch.path + "/out/run.json")))
    return try #require((manifest as? [String: Any])?["scenario"] as? [String: Any])
  }

  private func storedHistory() throws -> String? { (try stored()["cdn"] as? [String: Any])?["history"] as? String }

  @Test("the first minutes have the viewers that Little's law gives, unless the scenario starts empty")
  func audience() throws {
    // 40,000 sessions a day watch 0.825 x 0.491 of 40 minutes each.
    let (busy, expected) = ("run s.json --set viewers.memberships=40000 --set cdn.history=0s", 450.0)
    #expect(try abs(metric("concurrency_mean", of: busy) / expected - 1) < 0.15)
    #expect(try metric("concurrency_mean", of: busy + " --set viewers.earlier=0s") < 0.2 * expected)
  }

  @Test("the month of an evening is that of caches that started empty long ago", arguments: ["lru", "fifo", nginx])
  func warmMonth(policy: String) throws {
    let run = "run s.json --set cdn.edge.policy=\(policy)"
    let lasting = try metric("month_byte_hit_ratio", of: run + " --days 70 --set cdn.edge.prefill=empty")
    #expect(try abs(metric("month_byte_hit_ratio", of: run) - lasting) < 0.02)
    #expect(try metric("month_byte_hit_ratio", of: run + " --set cdn.history=0s") > lasting + 0.03)
  }

  @Test("a disk with the whole catalog misses the titles that are released in the history")
  func releases() throws {
    let run = "run s.json --set cdn.edge.disk=100TB"
    #expect(try metric("month_origin_bytes", of: run) == 0)
    // A month has 600 releases of 1.8 GB, and nearly all of each is watched by someone.
    let missed = try metric("month_origin_bytes", of: run + " --set catalog.releases.per_day=20")
    #expect(abs(missed / 1.08e12 - 1) < 0.25)
  }

  @Test(
    "the scenario in run.json gives the same results",
    arguments: ["", "--set cdn.edge.admission=size:max=1MB", "--set fidelity=caches"])
  func reproduces(options: String) throws {
    try simrun("run s.json \(options)")
    let first = try scratch.tables("out")["timeseries.csv"]
    let bill = try metric("cost_per_month")
    try JSONSerialization.data(withJSONObject: stored()).write(to: URL(filePath: scratch.path + "/stored.json"))
    #expect(try metric("cost_per_month", of: "run stored.json") == bill)
    #expect(try scratch.tables("out")["timeseries.csv"] == first)
  }

  @Test("a stated warm-up counts towards the history, which supplies the rest")
  func statedWarmUp() throws {
    try simrun("run s.json --set fidelity=caches --set duration=16d --set warmup=14d")
    #expect(try storedHistory() == "0s")
    try simrun("run s.json \(Self.fourDays)")
    #expect(try storedHistory() == "5d")
    try simrun("compare s.json \(Self.fourDays) --replications 1 --vary cdn.prices.midgress_per_gb=0.01,0.02")
    #expect(try storedHistory() == "5d")
    let policies = "--replications 1 --vary cdn.edge.policy=lru,\(Self.nginx)"
    let lasting = try values(
      "month_byte_hit_ratio", of: "compare s.json --days 70 --set cdn.edge.prefill=empty \(policies)")
    for period in [Self.fourDays, "--days 4"] {
      let short = try values("month_byte_hit_ratio", of: "compare s.json \(period) \(policies)")
      #expect(short.count == 2 && zip(short, lasting).allSatisfy { abs($0 - $1) < 0.025 }, "\(short), \(lasting)")
    }
  }

  @Test("the scenarios of a what-if state the warm-up that both sides had")
  func savedSides() throws {
    let hits = try values("month_byte_hit_ratio", of: "what-if s.json \(Self.fourDays) --change cdn.edge.disk=3TB")
    _ = try scratch.shell("cp out/today.json .")
    #expect(try metric("month_byte_hit_ratio", of: "run today.json") == hits[0])
  }

  @Test("a cache that stores nothing does not live on its prefill")
  func refusingCache() throws {
    let hits = try values(
      "month_byte_hit_ratio", of: "compare s.json --days 4 --replications 1 --vary cdn.edge.admission=none,size:max=1kB"
    )
    #expect(hits[0] > 0.2 && hits[1] == 0)
  }

  @Test("only a stated history gets the warning of cold caches")
  func coldCaches() throws {
    let empty = "run s.json --set cdn.edge.prefill=empty --set cdn.edge.disk=3TB"
    #expect(try !simrun(empty).contains("warning"))
    #expect(try simrun(empty + " --set cdn.history=1h").contains("had not filled"))
  }

  @Test("placement pays for its fills, and servers have no bound on their load")
  func buildableDefaults() throws {
    let output = try simrun("run s.json --set cdn.edge.policy=hot-title-placement --set cdn.edge.servers=4")
    let edge = try #require((stored()["cdn"] as? [String: Any])?["edge"] as? [String: Any])
    #expect(edge["forecaster"] as? String == "nightly" && edge["load_factor"] is NSNull)
    #expect(!output.contains("oracle") && !output.contains("load_factor"))
  }

  @Test("a live service pays only for the disks that it states")
  func liveDisks() throws {
    #expect(try metric("cost_per_month_storage", of: "run live.json") == 0)
    #expect(try metric("cost_per_month_storage", of: "run live.json --set cdn.edge.disk=1TB") > 0)
  }

  @Test("a slice keeps all sites of a shared cache", arguments: ["regional.count=2", "shield.disk=20TB"])
  func slice(tier: String) throws {
    let whole = "run s.json \(Self.fourDays) --set cdn.edge.sites=8 --set catalog.releases.per_day=20 --set cdn.\(tier)"
    let bytes = try metric("month_origin_bytes", of: whole)
    #expect(try simrun(whole + " --set scale.fraction=0.125").contains("they share a cache"))
    #expect(try abs(metric("month_origin_bytes") / bytes - 1) < 0.15)
  }

  @Test("a failure is billed for its whole length, up to the month", arguments: [(21, 0.7), (29, 29.0 / 30), (30, 1)])
  func longFailure(days: Int, share: Double) throws {
    let run = "run s.json --set cdn.history=2d --set fidelity=caches --set viewers.memberships=6000"
    let traffic = try metric("month_traffic_bytes", of: run)
    let failure = #"[{"at": "20:01", "what": "edge-site", "duration": "\#(days)d"}]"#
    let left = try metric("month_traffic_bytes", of: run + " --set 'failures=\(failure)'")
    #expect(abs(left / traffic - (1 - share)) < 0.02)
  }

  @Test("headroom lets the sites store the hot titles of a failed vendor")
  func hotTitles() throws {
    let options = [
      "viewers.memberships=40000", "catalog.popularity={\"exponent\": 1.5, \"shift\": 0}",
      #"cdn.providers=[{"name": "oak"}]"#, #"cdn.hot_titles={"share": 0.002, "hot": "oak", "rest": "edge"}"#,
    ]
    try simrun("headroom s.json \(Self.fourDays) " + options.map { "--set '\($0)'" }.joined(separator: " "))
    let rows = try scratch.rows("out/headroom.csv")
    func value(_ kind: String, _ column: String) throws -> Double {
      try #require(rows.first { $0["kind"] == kind }?[column].flatMap(Double.init))
    }
    let moved = try value("edge", "worst_peak_gbps") - value("edge", "normal_peak_gbps")
    let added = try value("origin", "worst_peak_gbps") - value("origin", "normal_peak_gbps")
    #expect(added > 0 && added < 0.7 * moved, "\(added) of \(moved)")
  }
}
