import Foundation
import Testing

@Suite("The limits of real servers")
struct ServerLimitTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  @Test(
    "an nginx that its keys or inactive limit needs a warm-up, but no longer trace",
    arguments: ["inactive=200d,keys-zone=256KiB", "inactive=1h"])
  func limitedCache(limit: String) throws {
    let rows = (0..<10_000).map { "\($0),\($0 % 4_500),1000000\n" }
    _ = try scratch.write("time,id,size\n" + rows.joined(), to: "t.csv")
    let replay = "simrun cache t.csv --policy nginx:\(limit) --size 100TB"
    let warm = try scratch.shell(replay + " --warmup 1h").errors
    #expect(warm.contains("not the disk") && warm.matches(of: /warning/).count == 1, "\(warm)")
    let cold = try scratch.shell(replay).errors.unwrapped
    #expect(cold.contains("it is full with --warmup") && !cold.contains("as long"), "\(cold)")
  }

  @Test("in a scenario, an nginx needs no more history than its inactive", arguments: [2, 5])
  func limitedScenario(days: Int) throws {
    let text = """
      {"name": "s", "fidelity": "caches", "duration": "3d", "warmup": "1d",
       "catalog": {"manifest": "none", "rungs": ["3Mbps"], "titles": 2000, "lengths": [{"share": 1, "mean": "42min"}]},
       "viewers": {"memberships": 500, "access": [{"share": 1, "rate": "50Mbps"}]},
       "cdn": {"history": "0s", "edge": {"sites": 1, "disk": "100TB", "prefill": "empty", "policy": "nginx:inactive=\(days)d"}}}
      """
    _ = try scratch.write(text, to: "s.json")
    _ = try scratch.shell("simrun run s.json -j 1 -q --no-html -o r")
    let row = try scratch.rows("r/summary.csv").first {
      $0["metric"] == "history_needed_days" && $0["entity"] == "edge-0"
    }
    #expect(Double(row?["value"] ?? "") == Double(days))
  }

  @Test(
    "Traffic Server keeps only segments under 4 MiB in memory, also in a sampled cache",
    arguments: [("trafficserver", "8.3Mbps", true), ("trafficserver", "8.5Mbps", false), ("fifo", "8.5Mbps", true)],
    ["", "--set cdn.sample_rate=7 --set fidelity=fast --set duration=20min --set warmup=10min --set cdn.history=1d"])
  func memoryCutoff(server: (policy: String, rung: String, usesMemory: Bool), options: String) throws {
    let text = """
      {"name": "s", "fidelity": "caches", "duration": "2d", "warmup": "1d",
       "catalog": {"manifest": "none", "rungs": ["\(server.rung)"], "titles": 2, "complexity_cv": 0,
                   "lengths": [{"share": 1, "mean": "5min", "cv": 0}]},
       "viewers": {"memberships": 2000, "access": [{"share": 1, "rate": "50Mbps"}]},
       "cdn": {"edge": {"sites": 1, "disk": "100GB", "memory": "8GB", "policy": "\(server.policy)"}}}
      """
    _ = try scratch.write(text, to: "s.json")
    let result = try scratch.shell("simrun run s.json -j 1 -q --no-html -o r \(options)")
    try #require(result.status == 0, "\(result.errors)")
    let row = try scratch.rows("r/summary.csv").first { $0["metric"] == "memory_hit_ratio" && $0["entity"] == "all" }
    let share = Double(row?["value"] ?? "") ?? 0
    #expect(server.usesMemory ? share > 0.95 : share == 0, "\(share)")
  }
}
