import Foundation
import SimEngine
import TestTiers
import Testing

@Suite("Verdicts that count everything")
struct WholeVerdictTests {
  private let scratch: Scratch

  private static let platform = """
    {"name": "sites", "fidelity": "caches", "duration": "2d", "warmup": "1d",
     "catalog": {"titles": 50, "lengths": [{"share": 1, "mean": "30min"}], "manifest": "none", "rungs": ["1Mbps", "3Mbps"]},
     "viewers": {"memberships": 20000, "sessions_per_day": 1, "diurnal": "evening", "access": [{"share": 1, "rate": "40Mbps"}]},
     "network": {"edge_link": "1200Mbps"},
     "cdn": {"edge": {"disk": "200GB", "sites": [{"name": "east", "share": 1}, {"name": "west", "share": 1}]},
       "steering": {}, "overflow": {"above": 0.9},
       "providers": [{"name": "pine", "contracts": [{"per_gb": [{"price": 0.02}]}]}],
       "prices": {"owned": {"server_month": 50, "edge_server": 1200, "lifetime_months": 60, "disk_per_tb": 0,
         "port_per_gbps": 20, "by_site": [{"sites": ["west"], "server_month": 80}]}}}}
    """
  private static let backEnd = """
    {"name": "services", "start": "20:00", "duration": "3min", "warmup": "20s",
     "catalog": {"titles": 5, "lengths": [{"share": 1, "mean": "20s"}], "manifest": "none", "rungs": ["1Mbps"]},
     "viewers": {"memberships": 30000, "sessions_per_day": 8, "access": [{"share": 1, "rate": "40Mbps"}],
       "services": {"search_share": 0.7, "payment_share": 1, "timeout": "3s", "retries": 5, "backoff": "100ms"}},
     "cdn": {"edge": {"sites": 1, "disk": "1GB"}},
     "services": {"gateway": {"upstream": {"timeout": "1s", "breaker": {"enabled": false}}},
       "relational": {"replication": "synchronous", "standby_round_trip": "400ms"},
       "search": {"shards": 3, "replicas": 2, "threads": 1, "service": {"mean": "15ms"}}},
     "failures": [{"at": "20:00:30", "what": "search-shard", "which": [0], "remaining": 0.004, "duration": "2min"}]}
    """
  private static let cluster = """
    {"name": "cluster", "kind": "cluster", "duration": "50s",
     "cluster": {"masters": 3, "keys": 10000, "load": {"commands": "200/s"}}}
    """

  init() throws {
    scratch = try Scratch()
    for (name, text) in [("platform", Self.platform), ("services", Self.backEnd), ("cluster", Self.cluster)] {
      _ = try scratch.write(text, to: "\(name).json")
    }
  }

  @discardableResult
  private func call(_ command: String, set settings: [String] = [], hasPage: Bool = false) throws -> String {
    let options =
      settings.flatMap { ["--set", $0] } + ["-j", "1", "--force", "-o", "out"] + (hasPage ? [] : ["--no-html"])
    let result = try Tool.call(command.split(separator: " ").map(String.init) + options, in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    return result.output.unwrapped
  }

  private func numbers(_ column: String, in table: String, where wanted: [String: String] = [:]) throws -> [Double] {
    let rows = try scratch.rows("out/\(table).csv").filter { row in wanted.allSatisfy { row[$0] == $1 } }
    return rows.compactMap { $0[column].flatMap(Double.init) }
  }

  private func metric(_ name: String) throws -> Double {
    try #require(numbers("value", in: "summary", where: ["metric": name, "entity": "all"]).first)
  }

  @Test("overloaded servers are upgraded instead of replaced by a dearer vendor")
  func upgrade() throws {
    let output = try call(
      "compare platform.json --vary cdn.edge.owned=true,false --replications 1",
      set: ["cdn.edge.server_throughput=400Mbps"])
    #expect(output.contains("keep today's design, and add "), "\(output)")
    let costs = try ["cost", "cure", "ranked_cost"].map { try numbers("\($0)_per_month", in: "ranking")[0] }
    #expect(abs(costs[0] + costs[1] - costs[2]) < 1e-6)
    let byPrice = try numbers("value", in: "summary", where: ["metric": "price_add_per_month"])
    #expect(byPrice.count >= 3)
    #expect(abs(byPrice.reduce(0, +) - costs[1]) < 1e-6)
  }

  @Test(
    "what is paid for and carries nothing gets a warning with its cause",
    arguments: [
      (["cdn.providers.0.share=1"], "$218 a month for the own sites, because the vendors' shares add up"),
      (
        ["cdn.providers.0.share=1", #"cdn.shield={"disk":"1TB"}"#], "for the shield, because the vendors fetch past it"
      ),
      (
        ["cdn.overflow=null", "cdn.providers.0.contracts.0.commitment=1TB"], "for vendor pine, because it has no share"
      ),
      (
        ["cdn.overflow=null", "cdn.providers.0.capacity=3Gbps", "cdn.providers.0.capacity_per_gbps=100"],
        "$300 a month for vendor"
      ),
    ])
  func unused(settings: [String], warning: String) throws {
    let output = try call("run platform.json", set: settings)
    #expect(output.contains(warning), "\(output)")
  }

  @Test("an idle vendor for overflow gets no warning")
  func standby() throws {
    let output = try call(
      "run platform.json", set: ["network.edge_link=10Gbps", "cdn.providers.0.contracts.0.commitment=1TB"])
    #expect(try metric("provider_bytes") == 0)
    #expect(!output.contains("paid for but unused"))
  }

  @Test("the bill has the carried traffic and the unused commitment as two lines")
  func commitment() throws {
    try call("run platform.json", set: ["cdn.providers.0.share=0.5", "cdn.providers.0.contracts.0.commitment=1PB"])
    let carried = try #require(numbers("quantity", in: "bill", where: ["item": "traffic at pine"]).first)
    let unused = try numbers("quantity", in: "bill", where: ["item": "unused commitment for traffic at pine"])
    #expect(try abs(carried * 1e9 / metric("month_traffic_bytes") - 0.5) < 0.02)
    #expect(abs(unused.reduce(carried, +) - 1e6) < 1e-3)
  }

  @Test("the peaks of a played event add up, in the summary and in the time series", .long)
  func slowTierOneBasis() throws {
    let event =
      #"live=[{"name":"final","start":"20:00","length":"15min","segment":"4s","latency":"20s","audience":{"viewers":1500}}]"#
    try call("run platform.json", set: [event, "output.interval=5min"])
    let vendor = try metric("provider_peak_gbps")
    #expect(try abs(metric("month_peak_gbps") - vendor - 2.4) < 0.15)
    let series = try numbers("value", in: "timeseries", where: ["metric": "provider_gbps", "entity": "all"])
    #expect(abs((series.max() ?? 0) / vendor - 1) < 0.001)
  }

  @Test("headroom prices an outage as a run of that outage does, and weighs the purchase against it", .long)
  func slowTierOutage() throws {
    let output = try call("headroom platform.json", set: ["cdn.capacity.target=1"])
    #expect(output.contains("such outages a year"), "\(output)")
    let cost = try #require(numbers("outage_cost", in: "failures", where: ["failure": "east"]).first)
    let count = try #require(numbers("break_even_outages", in: "failures", where: ["failure": "east"]).first)
    let price = try numbers("add_total_cost_per_month", in: "headroom").reduce(0, +)
    #expect(abs(count * cost - 12 * price) < 1e-6)
    try call("run platform.json", set: [#"failures=[{"at":"20:30","what":"edge-site","which":[0],"duration":"1h"}]"#])
    let billed = try metric("provider_bytes") / 1e9 * 0.02
    #expect(abs(billed / cost - 1) < 0.2, "\(billed) against \(cost)")
  }

  @Test("a meltdown behind the gateway shows in the summary")
  func meltdown() throws {
    let output = try call("run services.json")
    #expect(
      output.contains(#/Back end [1-9][0-9][0-9.]* % of start attempts failed, [1-9][0-9]* viewers lost/#), "\(output)")
  }

  @Test("a comparison of the back end shows what a setting is for, and has its bill only in the files")
  func purpose() throws {
    let output = try call(
      "compare services.json --replications 1 --vary services.history.growth.compression=1,5", set: ["failures=[]"],
      hasPage: true)
    #expect(output.contains("stored bytes"), "\(output)")
    #expect(!output.contains("$"), "\(output)")
    let hasMoney = try scratch.files("out")["report.html"]?.contains(#/\$[0-9]/#)
    #expect(hasMoney == false)
    #expect(try numbers("cost_per_month", in: "ranking").count >= 2)
  }

  @Test(
    "in comparisons of the cluster and the back end, the winner has no more harm than the reference", .long,
    arguments: 0..<9)
  func releaseTierHarm(seed: Int) throws {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "test", purpose: "harm"))
    let stall = #"cluster.events=[{"at":"00:00:10","action":"freeze","for":"\#(3 + stream.below(6))s"}]"#
    let crash = #"failures=[{"at":"20:01:\#(10 + stream.below(40))","what":"relational-primary","duration":"20s"}]"#
    let trials = [
      ("cluster.json --vary cluster.node_timeout=1s,2s,5s,15s", stall, "cluster_lost_writes"),
      ("services.json --vary services.relational.replication=synchronous,asynchronous", crash, "lost_commits"),
      (
        "services.json --vary services.gateway.upstream.breaker.enabled=false,true",
        "viewers.services.retries=\(2 + stream.below(4))", "left_at_startup"
      ),
    ]
    let (comparison, setting, harm) = trials[seed % trials.count]
    try call("compare \(comparison) --seed \(seed) --replications 2", set: [setting])
    let advice = try #require(scratch.rows("out/recommendation.csv").first)
    let totals = try ["configuration", "reference"].map { role in
      let values = try numbers(
        "value", in: "summary", where: ["metric": harm, "entity": "all", "configuration": advice[role] ?? ""])
      try #require(values.count == 2)
      return values.reduce(0, +)
    }
    #expect(totals[0] <= totals[1])
  }

  @Test("the timeout example recommends 5 s", .long, arguments: [2, 5, 10])
  func releaseTierTimeout(replications: Int) throws {
    _ = try scratch.shell("simrun init cluster-node-timeout")
    let output = try call("run cluster-node-timeout.json --replications \(replications)")
    #expect(output.contains("Recommended: cluster node timeout 5 s"), "\(output)")
  }
}
