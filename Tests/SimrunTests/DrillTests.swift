import Foundation
import TestTiers
import Testing

@Suite("simrun what-if with several failures and actions")
struct DrillTests {
  private static let onDemand = """
    { "name": "films", "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": { "titles": 10, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["1Mbps", "3Mbps"] },
      "viewers": { "memberships": 3000, "diurnal": "evening", "access": [{ "share": 1, "rate": "50Mbps" }] },
      "player": { "abr": "media3" },
      "cdn": { "history": "0s", "steering": { "ttl": "30s" },
        "edge": { "disk": "1GB", "sites": [{ "name": "north" }, { "name": "south" }] } } }
    """
  private static let live = """
    { "name": "final", "start": "20:55", "duration": "20min", "weekday": "saturday",
      "catalog": { "titles": 1, "lengths": [{ "share": 1, "mean": "40min" }], "manifest": "none", "rungs": ["1Mbps", "3Mbps"] },
      "live": [{ "name": "final", "start": "20:55", "length": "20min", "segment": "4s", "latency": "20s",
        "audience": { "viewers": 100, "rise": "30s", "fall": "30s" } }],
      "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "50Mbps" }] },
      "player": { "abr": "media3" },
      "cdn": { "edge": { "sites": 0 }, "providers": [{ "name": "ash", "share": 0.5 }, { "name": "elm", "share": 0.5 }] } }
    """
  private static let slowNorth = "--outage north:slow=12s,at=20:30,on=tuesday,for=10min"
  private static let drain = "--split north=0:at=20:30"

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.onDemand, to: "films.json")
    _ = try scratch.write(Self.live, to: "final.json")
  }

  private func call(_ line: String) throws -> Tool.Result {
    try Tool.call("\(line) -j 1 --no-html".split(separator: " ").map(String.init), in: scratch.path)
  }

  @discardableResult
  private func run(_ line: String) throws -> String {
    let result = try call(line)
    try #require(result.status == 0, "\(line): \(result.errors)")
    return result.output.unwrapped
  }

  private func waiting(_ column: String, in folder: String) throws -> Double {
    let row = try scratch.rows("\(folder)/remedies.csv").first { $0["options"] == "" }
    return try #require(row?[column].flatMap(Double.init))
  }

  private func metric(_ name: String, in folder: String) throws -> Double {
    let row = try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == name && $0["entity"] == "all" }
    return try #require(row?["value"].flatMap(Double.init))
  }

  private func failure(at time: String) -> String {
    #"{"at":"\#(time)","day":"tuesday","duration":"5min","what":"origin"}"#
  }

  @Test(
    "actions that set the same thing at the same time are alternatives, and are not tried together",
    arguments: [
      ("--split ash=0:at=21:02 --split ash=25%:at=21:02", false),
      ("--split ash=0:at=21:02 --split ash=25%:at=21:04", true),
      ("--split ash=0:at=21:02 --top-rung 1Mbps:at=21:02", true),
    ])
  func alternatives(actions: String, areCombined: Bool) throws {
    try run("what-if final.json --outage ash:slow=8s,at=21:00,for=5min \(actions) -o out")
    let options = try scratch.rows("out/remedies.csv").compactMap { $0["options"] }
    #expect(options.count == (areCombined ? 4 : 3), "\(options)")
  }

  @Test("waiting loses what two long runs differ by, whatever is tried beside it")
  func hoursLost() throws {
    try run("what-if films.json \(Self.slowNorth) \(Self.drain) -o a")
    try run("what-if films.json \(Self.slowNorth) --top-rung 1Mbps:at=20:32,for=2h -o b")
    try run("run a/today.json --set duration=4h -o calm")
    try run("run a/changed.json --set duration=4h --set actions=[] -o failed")
    let truth = try metric("hours_played", in: "calm") - metric("hours_played", in: "failed")
    for folder in ["a", "b"] {
      let hours = try waiting("hours_lost", in: folder)
      #expect(truth > 15 && abs(hours / truth - 1) < 0.15, "\(hours), \(truth)")
    }
  }

  @Test("a harmless failure and the order of the options change no ranking")
  func harmlessFailure() throws {
    let harmless = "--outage south:slow=1ms,at=20:30,on=tuesday,for=10min"
    try run("what-if films.json \(Self.slowNorth) \(Self.drain) -o alone")
    let first = try run("what-if films.json \(Self.slowNorth) \(harmless) \(Self.drain) -o first")
    try run("what-if films.json \(Self.drain) \(harmless) \(Self.slowNorth) -o second")
    #expect(first.contains("drain north at 20:30: that loses"), "\(first)")
    #expect(try scratch.rows("first/remedies.csv") == scratch.rows("second/remedies.csv"))
    #expect(try abs(waiting("hours_lost", in: "first") / waiting("hours_lost", in: "alone") - 1) < 0.05)
  }

  @Test(
    "a side that copies the history of another has the results of its own run",
    arguments: [
      "cdn.edge.policy=s3fifo --set cdn.edge.servers=2", "cdn.edge.ttl=2h --set cdn.edge.admission=second-hit",
      #"cdn.regional={"count":1,"disk":"5GB"} --set cdn.edge.memory=100MB"#, "cdn.edge.policy=hot-title-placement",
    ])
  func sharedHistory(settings: String) throws {
    let small = "--set viewers.memberships=600 --set cdn.edge.disk=2GB --set cdn.history=1d --set \(settings)"
    try run("what-if films.json \(small) \(Self.slowNorth) -o o")
    try run("run o/played/changed.json -o plain")
    func values(_ folder: String, of configuration: String) throws -> [String] {
      try scratch.rows("\(folder)/summary.csv").filter { $0["configuration"] == configuration }
        .filter { ["viewers", "player", "cdn"].contains($0["component"]) && $0["metric"]?.contains("month") == false }
        .map { "\($0["entity"] ?? "") \($0["metric"] ?? "") \($0["value"] ?? "")" }
    }
    let shared = try values("o/played", of: "changed")
    #expect(try shared.count > 50 && Set(shared).subtracting(values("plain", of: "base")) == [])
  }

  @Test("a failure of many hours is ranked whole")
  func longFailure() throws {
    let small = "--set viewers.memberships=500"
    try run(
      "what-if films.json \(small) --outage north:slow=12s,at=17:00,on=tuesday,for=5h --split north=0:at=17:10 -o o")
    #expect(try waiting("people_gave_up", in: "o") > 0.4 * metric("people_arrived", in: "o"))
    #expect(try metric("cost_hours", in: "o") > 5)
  }

  @Test("the saved action ends with the failure, and compare ranks its times")
  func savedAction() throws {
    try run("what-if films.json \(Self.slowNorth) \(Self.drain) -o o")
    let text = try run("compare o/changed.json --vary actions.0.at=20:30,20:29,20:35 --replications 3 -o c")
    let ranked = try scratch.rows("c/ranking.csv").map { $0["configuration"] ?? "" }
    #expect(ranked.last?.contains("20:35") == true && text.contains("viewing hours"), "\(text)")
  }

  @Test("each period with a failure is played, on either side")
  func periods() throws {
    let harmless = "--outage south:slow=10ms,at=20:30,on=tuesday,for=10min"
    let added = try run("what-if films.json --outage origin:at=14:00,on=tuesday,for=5min \(harmless) -o added")
    #expect(added.contains(#/about \d+ viewers give up/#), "\(added)")
    let own = "--set failures=[\(failure(at: "20:30"))]"
    let removed = try run("what-if films.json \(own) --change failures=[] -o removed")
    #expect(removed.contains(#/about \d+ fewer viewers give up/#), "\(removed)")
    let moved = try run("what-if films.json \(own) --change failures.0.at=14:00 -o moved")
    #expect(moved.contains(#/about \d+ fewer viewers give up in all/#) && moved.contains("more from 14:00"), "\(moved)")
  }

  @Test("an action at a site that a slice leaves out is refused, and a cap does not multiply the loss")
  func slice() throws {
    let slice = "--set cdn.edge.sites=4 --set scale.fraction=0.5 --outage edge-0:slow=12s,at=20:30,on=tuesday,for=10min"
    let refused = try call("what-if films.json \(slice) --split edge-3=0:at=20:30 -o refused")
    #expect(refused.status != 0 && refused.errors.contains("leaves edge-3 out"), "\(refused.errors)")
    try run("what-if films.json \(slice) --split edge-0=0:at=20:30 -o drain")
    let capped = try call("what-if films.json \(slice) --top-rung 1Mbps:at=20:30 -o cap")
    #expect(try abs(waiting("hours_lost", in: "cap") / waiting("hours_lost", in: "drain") - 1) < 0.2)
    #expect((capped.errors + capped.output).unwrapped.contains("the effects of failures"), "\(capped.errors)")
  }

  @Test("an event keeps its weekday, and an outage that meets nobody is refused")
  func weekday() throws {
    let answer = try run("what-if final.json --outage ash:slow=12s,at=21:00,for=5min,on=saturday -o o")
    #expect(answer.contains("on Saturday") && answer.contains("give up"), "\(answer)")
    for time in ["at=21:00,on=friday", "at=21:30,on=saturday"] {
      let result = try call("what-if final.json --outage ash:for=5min,\(time) -o refused")
      #expect(result.status != 0 && result.errors.contains("nobody watches"), "\(result.errors)")
    }
  }

  @Test("a congestion collapse is played with every viewer, and the saved scenario says so", .long)
  func slowTierCollapse() throws {
    let large = "--set viewers.memberships=70000 --set catalog.titles=1000 --set network.origin_link=10Gbps"
    try run("what-if films.json \(large) --outage origin:remaining=3%,at=20:30,on=tuesday,for=12min -o o")
    let played = try scratch.rows("o/played/summary.csv")
    #expect(!played.contains { $0["metric"] == "not_played_collapse" || $0["metric"] == "viewer_sample_rate" })
    try run("run o/played/changed.json -o plain")
    let shown = try scratch.rows("o/played.csv").first { $0["metric"] == "people_gave_up" && $0["entity"] == "all" }
    #expect(try shown?["changed"].flatMap(Double.init) == metric("people_gave_up", in: "plain"))
    #expect(try metric("people_gave_up", in: "plain") > 300)
  }
}
