import Foundation
import TestTiers
import Testing

@Suite("A recommendation, and when it would be wrong")
struct AdviceTests {
  private let scratch: Scratch
  private let own = Tool.path("Tests/Fixtures/advice/own.json")
  private let disks = ["--vary", "cdn.edge.disk=100GB,200GB"]

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func call(_ verb: String = "compare", _ options: [String], into folder: String = "a") throws -> String {
    let result = try Tool.call([verb, own] + options + ["--out", folder], in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    return (result.output + result.errors).unwrapped
  }

  /// The first row of recommendation.csv.
  private func advice(_ options: [String], into folder: String = "a") throws -> [String: String] {
    try call("compare", options, into: folder)
    return try #require(try scratch.rows("\(folder)/recommendation.csv").first)
  }

  private func number(_ text: String?) -> Double { text.flatMap(Double.init) ?? .nan }

  private func metric(_ name: String, of entity: String = "all", in folder: String = "a") throws -> Double {
    number(try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == name && $0["entity"] == entity }?["value"])
  }

  @Test("the default interval is that of redrawn catalogs, whose runs stay out of the other tables", .long)
  func slowTierRepetitions() throws {
    let repeated = try advice(disks)
    let three = try advice(disks + ["--replications", "3", "--set", "catalog.redrawn=true"], into: "b")
    // The saving is that of the first run. It is clear after three runs, which give the interval.
    let factors = ["saving_per_year", "half_width_95"].map { number(repeated[$0]) / number(three[$0]) }
    #expect(repeated["configuration"] == three["configuration"])
    #expect(abs(factors[0] - 1) < 0.1 && abs(factors[1] - 1) < 0.02, "\(factors)")
    #expect(try abs(number(repeated["reference_cost_per_month"]) - metric("cost_per_month")) < 0.01)
    let single = try call("compare", disks + ["--replications", "1", "--verbose"], into: "c")
    #expect(single.contains("leaves out other sessions, titles and releases"))
    for table in ["summary.csv", "compare.csv"] { #expect(try scratch.files("a")[table] == scratch.files("c")[table]) }
    #expect(try scratch.files("c")["recommendation_runs.csv"] == nil)
  }

  @Test("the unchanged scenario is run as the reference, and is kept if it is the cheapest", .long)
  func slowTierReference() throws {
    let unlisted = try advice(["--vary", "cdn.edge.disk=50GB,200GB"])
    #expect(try unlisted == advice(disks, into: "b"))
    #expect(try scratch.rows("a/ranking.csv").count == 2)
    let kept = try advice(["--vary", "cdn.edge.disk=20GB,50GB"])
    #expect(kept["configuration"] == "cdn.edge.disk=100GB" && number(kept["saving_per_year"]) == 0)
  }

  @Test("5 % on either side of a break-even price, the predicted configurations win, each in a row of its own", .long)
  func slowTierBreakEven() throws {
    try call("compare", disks)
    let ranges = try scratch.rows("a/break_even.csv")
    #expect(ranges.map { $0["price"] } == ["cdn.prices.owned.disk_per_tb", "cdn.prices.owned.transit.per_mbps"])
    for (range, (end, winners)) in zip(
      ranges, [("high", ["configuration", "winner_above"]), ("low", ["winner_below", "configuration"])])
    {
      let price = number(range[end])
      try call("compare", disks + ["--vary", "\(range["price"] ?? "")=\(0.95 * price),\(1.05 * price)"], into: "b")
      #expect(
        try scratch.rows("b/recommendation.csv").map { $0["configuration"]?.components(separatedBy: " ")[0] }
          == winners.map { range[$0] })
    }
  }

  @Test("fewer customers, an oracle and lower quality are not recommended, but a better codec is", .long)
  func slowTierRealChoices() throws {
    #expect(try call("compare", ["--vary", "viewers.memberships=1000,4000"]).contains("No recommendation"))
    let ladders = #"catalog.rungs=["1Mbit/s","3Mbit/s"],["1Mbit/s","3Mbit/s","6Mbit/s"]"#
    for vary in ["cdn.edge.policy=hot-title-placement,lru", ladders, "player.abr=fixed:q=0,fixed:q=1"] {
      let oracle = vary.contains("placement") ? ["--set", "cdn.edge.forecaster=demand"] : []
      let row = try advice(["--vary", vary] + oracle)
      #expect(row["configuration"] == row["reference"], "\(vary)")
    }
    let codec = try advice([
      "--set", #"viewers.devices=[{"name":"tv","share":1,"codecs":["av1","h264"]}]"#,
      "--set", "cdn.prices.owned.encoding_per_hour=2",
      "--set", #"catalog.codecs=[{"name":"h264"},{"name":"av1","rate":0.5,"titles":0}]"#,
      "--vary", "catalog.codecs[1].titles=0.5,1",
    ])
    #expect(codec["configuration"] == "catalog.codecs[1].titles=1" && number(codec["investment"]) == 200)
  }

  @Test(
    "a stress test equals a comparison under that assumption; its files are reproducible, and go when outdated", .long)
  func slowTierStress() throws {
    // The designs of a comparison decide its sample and its history.
    let sample = ["--set", "cdn.sample_rate=7", "--set", "cdn.history=1d"]
    let options = ["--vary", "cdn.edge.disk=50GB,200GB", "--stress"] + sample
    #expect(try call("compare", options + ["--jobs", "1"]).contains("wins in 7 of 7"))
    let doubled = try advice(disks + sample + ["--set", "catalog.titles=400", "--replications", "1"], into: "b")
    #expect(
      try scratch.rows("a/stress.csv").first { $0["stress"] == "double-catalog" }?["saving_per_year"]
        == doubled["saving_per_year"])
    let files = try scratch.files("a")
    #expect(files["report.html"]?.contains("<h1>Recommended: edge disk 200 GB (now 100 GB)</h1>") == true)
    #expect(try Tool.call("report", "a", in: scratch.path).status == 0)
    #expect(try scratch.files("a")["report.html"] == files["report.html"])
    for folder in ["a", "c"] {
      try call("compare", options + ["--jobs", "3"], into: folder)
      let again = try scratch.files(folder)
      #expect(files.keys.filter { $0.hasSuffix(".csv") && again[$0] != files[$0] } == [])
    }
    try call("compare", disks)
    #expect(try scratch.files("a")["stress.csv"] == nil)
  }

  @Test("a platform without sites pays its vendor and its origin only", arguments: ["caches", "fast", "exact"])
  func noSites(fidelity: String) throws {
    let evening = fidelity == "caches" ? [] : ["--set", "duration=10min", "--set", "warmup=5min"]
    try call("run", ["--set", "cdn.edge.sites=0", "--set", "fidelity=\(fidelity)"] + evening)
    for name in ["investment", "cost_per_month_servers", "cost_per_month_storage", "cost_storage", "edge_bytes"] {
      #expect(try metric(name) == 0, "\(name)")
    }
    #expect(try metric("cost_per_month_ports") == 100)
    let gigabytes = try metric("cost_per_month_overflow") / 0.02
    #expect(try abs(metric("cost_per_gb") * gigabytes / metric("cost_per_month") - 1) < 1e-9)
  }

  @Test("two scenarios give the investment and its payback time, and a warning if their audiences differ", .long)
  func slowTierBuildOrBuy() throws {
    let text = try String(contentsOfFile: own, encoding: .utf8).replacing(#/"sites": \[.*\]/#, with: #""sites": 0"#)
    let row = try advice([try scratch.write(text, to: "buy.json"), "--baseline", "buy.json"])
    #expect(row["configuration"] == "own.json" && row["reference"] == "buy.json")
    // Two servers and 0.2 TB, written off at $105 a month.
    #expect(number(row["investment"]) == 6_300)
    #expect(abs(number(row["payback_months"]) - 6_300 / (number(row["saving_per_year"]) / 12 + 105)) < 1e-6)
    let small = try scratch.write(text.replacing("4000", with: "40"), to: "small.json")
    #expect(try call("compare", [small]).contains("assume different viewers.memberships"))
  }

  @Test("the bill by price adds up to the monthly cost")
  func priceLines() throws {
    let contract =
      #"{"per_gb":[{"price":0.01},{"above":"1TB","price":0.002}],"per_mbps":0.1,"committed_rate":"5Gbit/s"}"#
    let prices =
      #"{"owned":{"fixed_month":70,"setup":600,"encoding_per_hour":3,"regional_server":900,"server_month":5}}"#
    let settings = [
      "cdn.prices=\(prices)", "cdn.prices.owned.peering=\(contract)", "cdn.prices.owned.backbone=\(contract)",
      #"cdn.regional={"count":1}"#, "cdn.overflow.share=0.2",
      #"network.shared_links=[{"name":"ix","capacity":"9Gbit/s","sites":["east"],"contract":\#(contract)}]"#,
    ]
    try call("run", settings.flatMap { ["--set", $0] })
    let lines = try scratch.rows("a/summary.csv").filter { $0["metric"] == "price_per_month" }.map {
      number($0["value"])
    }
    #expect(try abs(lines.reduce(0, +) / metric("cost_per_month") - 1) < 1e-9)
    #expect(try metric("cost_per_month_fixed") == 80 && metric("investment") == 1_800)
  }

  @Test("a slice of unlike sites claims no significance, and a condition holds for the baseline too")
  func cautions() throws {
    let output = try call("compare", disks + ["--set", "scale.fraction=0.5"])
    #expect(output.contains("Best so far") && !output.contains("significant"), "\(output)")
    let condition = ["--fail-if", "investment < 6400", "--replications", "1"]
    #expect(try Tool.call(["compare", own] + disks + condition, in: scratch.path).status == 3)
  }

  @Test("a run with the audience that --growth names finds each resource at its limit", .long)
  func slowTierGrowth() throws {
    let limits = ["--set", "cdn.edge.server_throughput=800Mbit/s", "--set", "cdn.edge.drive_writes_per_day=25"]
    try call("headroom", limits + ["--growth", "70%"])
    let rows = try scratch.rows("a/growth.csv")
    #expect(Set(rows.map { $0["resource"] }) == ["link", "server", "disk"])
    // The limit of a later step is that of the upgraded resource.
    var seen: Set<[String?]> = []
    for row in rows where seen.insert([row["resource"], row["entity"]]).inserted {
      try call("run", limits + ["--set", row["audience"] ?? "", "--no-html"], into: "b")
      #expect(
        try abs(metric(row["metric"] ?? "", of: row["entity"] ?? "", in: "b") / number(row["limit"]) - 1) < 0.05,
        "\(row)")
      #expect(number(row["month"]) == (12 * log(number(row["audience_factor"])) / log(1.7) - 1e-9).rounded(.up))
    }
  }
}
