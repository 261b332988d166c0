import Foundation
import TestTiers
import Testing

@Suite("Capacity in the worst hour of the month")
struct WorstHourTests {
  private static let common = """
    "fidelity": "caches", "duration": "3d", "warmup": "1d",
    "catalog": { "titles": 400, "lengths": [{ "share": 1, "mean": "30min" }], "manifest": "none", "rungs": ["1Mbps", "5Mbps"] },
    "viewers": { "memberships": 600, "sessions_per_day": 1, "diurnal": "evening", "access": [{ "share": 1, "rate": "50Mbps" }] }
    """
  /// The run ends on Wednesday, and Saturday's game wants 1 Gbit/s.
  private static let games = """
    { "name": "games", \(common),
      "live": [{ "name": "game", "day": "saturday", "start": "15:00", "length": "30min", "every": "7d", "segment": "6s",
        "latency": "24s", "audience": { "viewers": 200, "drop_out": 0 } }],
      "cdn": { "edge": { "sites": 0 }, "providers": [
        { "name": "alpha", "share": 0.7, "capacity": "2Gbps" }, { "name": "beta", "share": 0.3, "capacity": "2Gbps" }] } }
    """
  private static let sites = """
    { "name": "sites", \(common), "regions": [{ "name": "e" }, { "name": "w", "time_zone": -8 }],
      "cdn": { "edge": { "servers": 2, "disk": "1TB", "server_throughput": "100Mbps", "sites": [
        { "name": "east", "region": "e", "share": 0.7 }, { "name": "west", "region": "w", "share": 0.3 }] },
        "steering": {}, "prices": { "owned": { "transit": { "per_gb": [{ "price": 0.05 }] } } } } }
    """

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.games, to: "games.json")
    _ = try scratch.write(Self.sites, to: "sites.json")
  }

  private func call(_ line: String) throws -> Tool.Result {
    try Tool.call((line + " -j 1 --force -o out").split(separator: " ").map(String.init), in: scratch.path)
  }

  @discardableResult
  private func run(_ line: String, hasPage: Bool = false) throws -> String {
    let result = try call(line + (hasPage ? "" : " --no-html"))
    try #require(result.status == 0, "\(line): \(result.errors)")
    return result.output.unwrapped
  }

  private func text(_ file: String) throws -> String {
    try String(contentsOfFile: "\(scratch.path)/out/\(file)", encoding: .utf8)
  }

  /// That of a run, or of today and then of the change.
  private func values(_ metric: String, of entity: String = "all") throws -> [Double] {
    let rows = try text("summary.csv").components(separatedBy: "\n").filter { $0.contains(",\(entity),\(metric),") }
    try #require(!rows.isEmpty, "\(metric)")
    return rows.map { Double($0.components(separatedBy: ",").last ?? "") ?? .nan }
  }

  @Test("the summary and the first chart have a game that comes after the run")
  func gameAfterRun() throws {
    let summary = try run("run games.json", hasPage: true)
    let peak = try values("month_provider_peak_gbps", of: "alpha")[0]
    #expect(try abs(peak / values("month_peak_gbps")[0] - 0.7) < 0.07)
    #expect(try values("provider_peak_gbps", of: "alpha")[0] < peak / 2)
    #expect(summary.contains(/the capacity at alpha, at (3[3-9]|4[0-4])/), "\(summary)")
    let chart = try text("charts/busiest-day.svg")
    #expect(["Sat 12:00", "alpha", "beta", "capacity: 2 Gbit/s", "live game"].filter { !chart.contains($0) } == [])
  }

  @Test("a load is demand over capacity, although a full link sends no more than that", .long)
  func slowTierOverload() throws {
    let summary = try run("run games.json --set cdn.providers.alpha.capacity=500Mbps")
    #expect(summary.contains(/alpha is overloaded: it needs [78]\d\d of its 500 Mbit/), "\(summary)")
    #expect(try values("month_provider_peak_gbps", of: "alpha")[0] < 0.52)
    #expect(try values("month_provider_utilisation_peak") == values("overload_utilisation"))
  }

  @Test(
    "the default time is the busiest of what fails, with the other changes", .long,
    arguments: [
      ("games.json --outage alpha:for=10min", "15:[0-2][05] on Saturday"),
      ("games.json --outage origin:for=10min", "15:[0-2][05] on Saturday"),
      ("games.json --outage alpha:at=15:12,for=10min", "15:12 on Saturday"),
      ("games.json --outage alpha:on=monday", "(19|2.):.. on Monday"),
      ("games.json --outage alpha:on=20,for=10min", "15:.. on Saturday .day 20"),
      ("games.json --event 20:for=10min", "15:[0-2][05] on Saturday"),
      ("games.json --event 900:at=10:00,for=20min --outage alpha:for=10min --set live=[]", "down for 10 min from 10:"),
      ("sites.json --outage west:for=2h --set viewers.memberships=6000", "from 0[2-6]:"),
      ("sites.json --outage east:for=2h --set viewers.memberships=6000", "from (19|2.):"),
    ])
  func slowTierDefaultTime(question: String, time: String) throws {
    let answer = try run("what-if \(question)")
    #expect(try answer.contains(Regex(time)), "\(answer)")
  }

  @Test("an outage after the run meets the game, and today keeps its bill", .long, arguments: ["", " --days 2"])
  func releaseTierOneBill(days: String) throws {
    try run("run games.json" + days)
    let bill = try values("cost_per_month")[0]
    try run("what-if games.json --outage alpha:for=20min" + days)
    #expect(try values("cost_per_month")[0] == bill)
    #expect(try values("month_provider_peak_gbps", of: "beta")[1] > 0.9 * values("month_peak_gbps")[0])
  }

  @Test("an outage of the origin loses the viewers of a later game too", .long)
  func slowTierLaterGame() throws {
    let shares = try [6, 13].map { day in
      try run(#"run games.json --set failures=[{"what":"origin","at":"15:10","day":\#(day),"duration":"10min"}]"#)
      return try values("unserved_share")[0]
    }
    #expect(abs(shares[1] / shares[0] - 1) < 0.15)
  }

  @Test("the working server carries the site's traffic, and the plan buys enough for the outage")
  func failedServer() throws {
    let line =
      #"run sites.json --set failures=[{"what":"edge-server","which":["east"],"servers":[0],"at":"00:00","day":2,"#
      + #""duration":"2d","keeps_content":true}]"#
    try run(line)
    let demand = try values("month_edge_demand_gbps", of: "east")[0]
    #expect(try abs(values("server_utilisation_peak", of: "east")[0] - demand / 0.1) < 0.001)
    let added = try values("capacity_add_servers")[0]
    try run(line + " --set cdn.edge.sites.east.servers=\(2 + Int(added))")
    #expect(try values("server_utilisation_peak", of: "east")[0] <= 0.8)
  }

  @Test("a refill costs the same on the last day of the run", .long)
  func slowTierRefill() throws {
    let costs = try [2, 3].map { day in
      try run("what-if sites.json --outage east:at=22:30,on=\(day)")
      return try values("cost_per_month")[1] - values("cost_per_month")[0]
    }
    #expect(costs[0] > 1 && abs(costs[1] / costs[0] - 1) < 0.2, "\(costs)")
  }

  @Test("a long outage is played in its busiest hour, and the answer says so", .long)
  func slowTierLongOutage() throws {
    let answer = try run("what-if games.json --outage origin:at=04:00,for=14h,on=saturday --play")
    #expect(answer.contains(/about [0-9]{3} viewers give up in its busiest hour/), "\(answer)")
    #expect(answer.contains(/as if it began at 1[45]:/), "\(answer)")
  }

  @Test(
    "a wrong server or day is refused",
    arguments: [
      ("east:server=2", "it has 2"), ("east:server=first", "not the number"), ("origin:server=0", "of a site"),
      ("east:on=fridy", "friday"),
    ])
  func refusals(outage: String, message: String) throws {
    let result = try call("what-if sites.json --outage \(outage)")
    #expect([2, 65].contains(result.status) && result.errors.contains(message), "\(result.errors)")
  }

  @Test("a device with two codecs plays the smaller, in either order", .long)
  func slowTierTwoCodecs() throws {
    let options = ["--codec av1:rate=0.5", "--codec h265:devices=90%"]
    let bytes = try [options, options.reversed()].map {
      try run("what-if sites.json " + $0.joined(separator: " "))
      return try values("month_traffic_bytes")
    }
    #expect(bytes[0] == bytes[1] && abs(bytes[0][1] / bytes[0][0] - 0.5) < 0.03)
  }

  @Test("a higher top rung brings none back, a split moves all titles, and a change is shown as typed", .long)
  func slowTierChanges() throws {
    try run("what-if sites.json --set catalog.max_rate=1Mbps --top-rung 5Mbps")
    #expect(try Set(values("month_traffic_bytes")).count == 1)
    let answer = try run(
      #"what-if sites.json --set cdn.hot_titles.share=0.1 --change cdn.providers=[{"name":"oak"}] --split oak=50%"#)
    #expect(answer.hasPrefix(#"With cdn.providers=[{"name":"oak"}] and 50 %"#), "\(answer)")
    #expect(try abs(values("provider_gbps", of: "oak")[0] / values("edge_gbps")[1] - 1) < 0.2)
  }
}
