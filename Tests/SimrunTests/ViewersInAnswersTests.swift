import Foundation
import TestTiers
import Testing

@Suite("Viewers in the answers of what-if and compare")
struct ViewersInAnswersTests {
  /// Half of the viewers have a line of 2 Mbit/s, on which a high first estimate makes them leave before the start.
  private static let web = """
    { "name": "web", "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": { "titles": 200, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none",
        "rungs": ["1Mbps", "3Mbps", "6Mbps"] },
      "viewers": { "memberships": 4000, "diurnal": "evening",
        "access": [{ "share": 0.5, "rate": "2Mbps" }, { "share": 0.5, "rate": "30Mbps" }] },
      "player": { "abr": "hls.js" }, "cdn": { "edge": { "sites": 2, "disk": "40GB" } } }
    """
  private static let afternoonOutage =
    #"--set player.abr=dash.js --set failures=[{"at":"15:15","day":1,"what":"origin","duration":"20s"}]"#

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.web, to: "web.json")
  }

  @discardableResult
  private func run(_ line: String) throws -> String {
    let arguments = (line + " -j 1 --no-html -o out").split(separator: " ").map(String.init)
    let result = try Tool.call(arguments, in: scratch.path)
    try #require(result.status == 0, "\(line): \(result.errors)")
    return result.output
  }

  private func headline(_ options: String) throws -> String {
    try run("what-if web.json \(options)").components(separatedBy: "\n\n")[0].unwrapped
  }

  private var wasPlayed: Bool { FileManager.default.fileExists(atPath: "\(scratch.path)/out/played.csv") }

  @Test("a slow origin is named by its start-up time, before the money", .long)
  func slowTierSlowOrigin() throws {
    let sentence = try headline("--change cdn.origin.service=1.5s")
    #expect(sentence.contains(/start-up time rises.*the month/.ignoresCase()), "\(sentence)")
  }

  @Test("a change of prices plays nobody")
  func prices() throws {
    let sentence = try headline("--change cdn.prices.egress_per_gb=0.5 --play")
    #expect(sentence.contains("more") && !wasPlayed, "\(sentence)")
  }

  @Test("swapping the sides turns the viewers who give up into viewers who stay", .long)
  func slowTierBothDirections() throws {
    let hasty = "player.abr=hls.js:first_estimate=10Mbit/s"
    let harm = try run("what-if web.json --change \(hasty)").unwrapped
    let lost = try #require(harm.firstMatch(of: /about (\d+) viewers give up/), "\(harm)")
    #expect(!harm.contains("add capacity"), "\(harm)")
    let gain = try headline("--set \(hasty) --change player.abr=hls.js")
    let kept = try #require(gain.firstMatch(of: /about (\d+) fewer viewers give up/), "\(gain)")
    #expect(lost.1 == kept.1)
  }

  @Test("the scenario's own failure is played, although it is not in the busiest hour", .long)
  func slowTierOwnFailure() throws {
    let sentence = try headline("\(Self.afternoonOutage) --change player.request_retries=20")
    #expect(sentence.contains("fewer viewers give up from 15:15"), "\(sentence)")
  }

  @Test("an event is a copy of the first channel", .long)
  func slowTierEvent() throws {
    let channel = #"[{"name":"tv","protocol":"hls","window":"7min","audience":{"viewers":20}}]"#
    try run("what-if web.json --set live=\(channel) --event 50:at=20:00,on=thursday,for=10min")
    let data = try Data(contentsOf: URL(fileURLWithPath: "\(scratch.path)/out/changed.json"))
    let live = try #require((JSONSerialization.jsonObject(with: data) as? [String: Any])?["live"] as? [[String: Any]])
    #expect(live.map { $0["name"] as? String } == ["tv", "event"])
    #expect(live[1]["protocol"] as? String == "hls")
    #expect(live[1]["window"] as? String == "7min")
  }

  @Test(
    "a player that loses viewing hours is not recommended, whatever ranks", .long, arguments: ["", " --rank-by cost"])
  func slowTierLostHours(option: String) throws {
    let output = try run(
      "compare web.json --vary player.abr=hls.js,hls.js:first_estimate=10Mbit/s --replications 1\(option)"
    ).unwrapped
    #expect(output.contains(/(Recommended|Best so far): keep/), "\(output)")
    #expect(output.contains("fewer viewing hours") || output.contains("ruled out"), "\(output)")
  }

  @Test("the winner of cache runs is played, unless only the caches differ", .long)
  func slowTierPlayedWinner() throws {
    func playedRuns() -> Set<String> {
      let table = try? String(contentsOfFile: "\(scratch.path)/out/recommendation_runs.csv", encoding: .utf8)
      return Set((table ?? "").matches(of: /"([^"\n]*played[^"\n]*)"/).map { String($0.1) })
    }
    let output = try run("compare web.json --vary catalog.rate_factor=1,0.97 --replications 1").unwrapped
    #expect(playedRuns() == ["catalog.rate_factor=0.97, played", "today, played beside catalog.rate_factor=0.97"])
    #expect(output.contains("Viewers"), "\(output)")
    try run("compare web.json --vary cdn.edge.disk=40GB,400GB --replications 1 --force")
    #expect(playedRuns().isEmpty)
  }

  @Test("live settings of equal cost are ranked by their latency", .long)
  func slowTierLiveSettings() throws {
    _ = try scratch.write(
      """
      { "name": "room", "start": "10:00", "duration": "9min", "warmup": "5min",
        "catalog": { "titles": 1, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["1Mbps"] },
        "live": [{ "name": "talk", "segment": "2s", "latency": "20s", "audience": { "viewers": 50 } }],
        "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "50Mbps" }] },
        "cdn": { "edge": { "sites": 1 }, "prices": { "owned": { "server_month": 200 } } } }
      """, to: "room.json")
    let output = try run("compare room.json --vary live.0.latency=8s,20s --replications 2")
    #expect(output.contains("latency") && output.contains("rebuffering"), "\(output)")
    let best = try scratch.rows("out/ranking.csv")[0]
    #expect(best["configuration"] == "live.0.latency=8s")
    #expect(best["ranked_by"]?.hasPrefix("live.") == true)
  }
}
