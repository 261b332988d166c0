import Foundation
import TestTiers
import Testing

@Suite("Settings on the command line")
struct OperationsTests {
  /// The seconds that the slots of one more master take to move.
  private func reshard(_ settings: String) throws -> Double {
    let scratch = try Scratch()
    let scenario = """
      {"name": "c", "kind": "cluster", "duration": "20min", "cluster": {"masters": 3, "aggregation": "always", \(settings),
       "load": {"commands": "1/s"}, "events": [{"at": "00:00:10", "action": "scale-out", "masters": 1}]}}
      """
    let result = try Tool.call(
      "run", try scratch.write(scenario, to: "c.json"), "-q", "--no-html", "-o", "out", in: scratch.path)
    let events = try #require(try scratch.tables("out")["cluster_events.csv"], "\(result.errors)")
    return try #require(events.firstMatch(of: /slots moved in ([0-9.]+) s/).flatMap { Double($0.1) })
  }

  @Test("a reshard moves all keys, even if there are fewer than slots, and waits for each MIGRATE's round trip", .long)
  func slowTierReshardTimes() throws {
    let small = try reshard(#""keys": 8192, "key_bytes": "100B""#)
    // A quarter of the keys moves, at 100 MB/s.
    #expect(abs(try reshard(#""keys": 8192, "key_bytes": "1MB""#) - small - 2_048 * 0.01) < 1)
    #expect(abs(try reshard(#""keys": 8192, "key_bytes": "100B", "latency": "5ms""#) - small - 2_048 * 0.0098) < 2)
  }

  @Test(
    "an idle cluster is unavailable from a crash until its masters serve again, for any output.interval",
    arguments: ["1s", "23s", "2min"])
  func unavailability(interval: String) throws {
    let scratch = try Scratch()
    let scenario = """
      {"name": "c", "kind": "cluster", "duration": "10min", "output": {"interval": "\(interval)"}, "cluster": {"masters": 3,
       "load": {"commands": "0/s"}, "events": [{"at": "00:05:00", "action": "kill", "masters": 1}]}}
      """
    _ = try Tool.call(
      "run", try scratch.write(scenario, to: "c.json"), "-q", "--no-html", "-o", "out", in: scratch.path)
    let tables = try scratch.tables("out")
    let measured = try #require(
      tables["summary.csv"]?.firstMatch(of: /cluster_unavailable_s,s,([0-9.]+)/).flatMap { Double($0.1) })
    let events = try #require(tables["cluster_events.csv"])
    let recovered = events.matches(of: /,([0-9.]+),node-[12],state-up/).compactMap { Double($0.1) }.max() ?? 0
    #expect(abs(measured - (recovered - 300)) < 0.01 && measured > 15, "\(measured) s, \(recovered) s")
  }

  @Test("hls.js starts with the variant that the master playlist lists first, in play and on the platform")
  func firstVariant() throws {
    let scratch = try Scratch()
    let variants = [2_000_000, 400_000, 900_000, 6_000_000].map { "#EXT-X-STREAM-INF:BANDWIDTH=\($0)\nv\($0).m3u8\n" }
    _ = try scratch.write("#EXTM3U\n" + variants.joined(), to: "master.m3u8")
    for rate in [2_000_000, 400_000, 900_000, 6_000_000] {
      let segments = (0..<5).map { "#EXTINF:4,\ns\(rate)-\($0).ts\n" }.joined()
      _ = try scratch.write("#EXTM3U\n#EXT-X-TARGETDURATION:4\n\(segments)#EXT-X-ENDLIST\n", to: "v\(rate).m3u8")
    }
    _ = try scratch.write("0 30\n600 30\n", to: "net.txt")
    _ = try scratch.write(
      """
      {"name": "s", "duration": "20s", "catalog": {"manifest": "master.m3u8", "titles": 1, "complexity_cv": 0,
       "lengths": [{"share": 1, "mean": "1min"}]},
       "viewers": {"memberships": 20000, "access": [{"share": 1, "rate": "30Mbit/s"}]}, "player": {"abr": "hls.js@1.6", "cmcd_sample": 1}}
      """, to: "s.json")
    func first(_ column: String, in file: String) throws -> String {
      let rows = try String(contentsOfFile: "\(scratch.path)/\(file)", encoding: .utf8).split(separator: "\n")
        .map { $0.split(separator: ",", omittingEmptySubsequences: false) }
      return String(rows[1][try #require(rows[0].firstIndex(of: column[...]))])
    }
    _ = try Tool.call(
      "play", "--title", "master.m3u8", "--network", "net.txt", "--abr", "hls.js@1.6", "--segments", "r.csv",
      in: scratch.path)
    #expect(try first("quality", in: "r.csv") == "2")
    _ = try Tool.call("run", "s.json", "-q", "--no-html", "-o", "out", in: scratch.path)
    #expect(try first("br_kbps", in: "out/cmcd.csv") == "2000")
  }

  @Test("run and compare warn of an override that matters in no configuration")
  func unusedOverrides() throws {
    let scratch = try Scratch()
    let common = [
      Tool.quickSmoke, "--until", "6min", "-q", "--no-html", "--set", "cdn.steering.above=0.5",
    ]
    let warning =
      "warning: cdn.steering (--set cdn.steering.above=0.5) has no effect: there is no second site to steer to"
    #expect(try Tool.call(["run"] + common + ["--set", "cdn.edge.sites=1"], in: scratch.path).errors.contains(warning))
    let varied = try Tool.call(
      ["compare"] + common + ["--vary", "cdn.edge.sites=1,2", "--replications", "1"], in: scratch.path)
    #expect(varied.status == 0 && !varied.errors.contains("no effect"), "\(varied.errors)")
  }
}
