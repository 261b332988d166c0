import Foundation
import Testing

@Suite("Savings, hit ratios and audiences that last")
struct SteadyStateTests {
  private let scratch: Scratch
  private static let nginx = "nginx:inactive=30d,min-uses=3"
  private static let policies = "--replications 1 --vary cdn.edge.policy=lru,\(nginx)"

  init() throws {
    scratch = try Scratch()
    let service = """
      {
        "name": "s", "fidelity": "caches", "duration": "4d", "warmup": "2d", "today": { "byte_hit_ratio": 0.6 },
        "catalog": {
          "titles": 2000, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["6Mbps"],
          "popularity": { "exponent": 0.8 }
        },
        "viewers": { "memberships": 800, "sessions_per_day": 1, "access": [{ "share": 1, "rate": "50Mbps" }] },
        "cdn": { "sample_rate": 199, "edge": { "sites": 1, "disk": "1TB" } }
      }
      """
    let match = """
      {
        "name": "match", "fidelity": "fast", "start": "20:50", "duration": "8min", "warmup": "0s",
        "catalog": { "titles": 10, "lengths": [{ "share": 1, "mean": "40min" }],
          "manifest": "none", "rungs": ["400kbps", "3Mbps"] },
        "live": [{
          "name": "final", "start": "20:50", "length": "7min", "segment": "4s", "latency": "14s",
          "audience": { "viewers": 100, "rise": "20s", "fall": "20s", "drop_out": 0 }
        }],
        "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "25Mbps" }] },
        "cdn": { "edge": { "sites": 3 }, "steering": { "detection": "3s", "by": "dns", "ttl": "60s" } }
      }
      """
    _ = try scratch.write(service, to: "s.json")
    _ = try scratch.write(match, to: "match.json")
  }

  /// What a command prints, with single spaces between its words.
  @discardableResult
  private func simrun(_ arguments: String) throws -> String {
    let result = try scratch.shell("simrun \(arguments) -j 1 --no-html --force -o out")
    try #require(result.status == 0, "\(arguments): \(result.errors)")
    return (result.errors + result.output).split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  /// A metric of the last command, or of a new run.
  private func metric(_ name: String, of arguments: String? = nil) throws -> Double {
    if let arguments { try simrun("run \(arguments)") }
    let row = try scratch.rows("out/summary.csv").first { $0["metric"] == name && $0["entity"] == "all" }
    return try #require(row?["value"].flatMap(Double.init))
  }

  @Test("promotion with too few buckets is not advised")
  func livesOnPrefill() throws {
    let options = "--set cdn.edge.policy=trafficserver --vary cdn.edge.admission=none,promote:buckets=4000"
    let output = try simrun("compare s.json --days 14 --replications 1 \(options)")
    #expect(try scratch.rows("out/recommendation.csv").first?["configuration"] == "cdn.edge.admission=none")
    #expect(!output.contains("Configure"))
  }

  @Test("promotion with its default buckets beats no admission from an empty disk")
  func defaultBuckets() throws {
    let long = "s.json --days 56 --set cdn.edge.prefill=empty --set cdn.edge.policy=trafficserver"
    #expect(
      try metric("byte_hit_ratio", of: long + " --set cdn.edge.admission=promote") > metric("byte_hit_ratio", of: long))
  }

  @Test("a short run reports at least the names that nginx holds in the long run")
  func keyZone() throws {
    let server = "s.json --set cdn.edge.policy=\(Self.nginx)"
    #expect(try metric("keys_zone_names", of: server) >= metric("keys_zone_names", of: server + " --days 70"))
  }

  @Test("a played evening does not check today's hit ratio")
  func playedEvening() throws {
    #expect(try simrun("run s.json").contains("Today"))
    _ = try scratch.shell(#"sed -i 's/"caches"/"fast"/; s/"4d"/"20min"/; s/"2d"/"5min"/' s.json"#)
    #expect(try !simrun("run s.json").contains("Today"))
  }

  @Test("fit warns once of nginx's default inactive, before its result")
  func earlyWarning() throws {
    _ = try scratch.shell(#"sed -i 's/"sites": 1/"sites": 1, "policy": "nginx"/' s.json"#)
    let result = try scratch.shell("simrun fit s.json -j 1 -o m.json")
    #expect(result.errors.contains("nginx's inactive"))
    #expect(!result.output.contains("nginx's inactive"))
  }

  @Test("three sites together have the stated audience", arguments: 1...4)
  func statedAudience(seed: Int) throws {
    #expect(try metric("sessions", of: "match.json --seed \(seed) --set fidelity=caches") == 100)
  }

  @Test("uncached playlists all reach the origin, unless requests are streamed", arguments: ["fast", "exact"])
  func playlists(mode: String) throws {
    let hls = #"match.json --set fidelity=\#(mode) --set 'player.mix=[{"player": "hls.js@1.6", "share": 1}]'"#
    let locked = try metric("manifest_origin_requests", of: hls + " --set cdn.edge.live.coalescing=locked")
    #expect(try locked == metric("manifest_requests"))
    #expect(try metric("manifest_origin_requests", of: hls) < 0.9 * locked)
  }

  @Test("visits that replace live viewers are steered like players")
  func replacedViewers() throws {
    let failure = #"[{"at": "20:51", "what": "edge-site", "which": [0], "duration": "3min"}]"#
    let outage = "match.json --set live.0.audience.viewers=3000 --set 'failures=\(failure)' --set viewers.sample_rate="
    #expect(
      try abs(metric("steered_sessions", of: outage + "10") / metric("steered_sessions", of: outage + "1") - 1) < 0.1)
  }

  @Test("a scaled crowd on full links has the hours that were played")
  func hoursOnFullLinks() throws {
    let crowd = "match.json --set live.0.audience.viewers=800 --set scale.viewers=0.25 --set network.edge_link=300Mbps"
    #expect(try abs(metric("month_viewing_hours", of: crowd) / metric("hours_played") - 4) < 0.1)
  }
}
