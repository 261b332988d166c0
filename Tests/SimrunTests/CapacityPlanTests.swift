import Foundation
import TestTiers
import Testing

@Suite("One capacity plan")
struct CapacityPlanTests {
  private let scratch: Scratch
  private let own = Tool.path("Tests/Fixtures/advice/own.json")
  /// A link, servers and disks that are all too small at the site `east`.
  private let tight = [
    "network.edge_link=300Mbit/s", "cdn.edge.server_throughput=100Mbit/s", "cdn.edge.drive_writes_per_day=3",
  ].flatMap { ["--set", $0] }

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func call(_ arguments: [String], into folder: String) throws -> String {
    let result = try Tool.call(arguments + ["--no-html", "--out", folder], in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    return (result.output + result.errors).unwrapped
  }

  private func numbers(_ column: String, in file: String) throws -> [Double] {
    try scratch.rows(file).map { $0[column].flatMap(Double.init) ?? 0 }
  }

  private func metric(_ name: String, in folder: String) throws -> Double {
    let row = try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == name && $0["entity"] == "all" }
    return row?["value"].flatMap(Double.init) ?? .nan
  }

  private func additions(in folder: String) throws -> [String] {
    try String(contentsOfFile: "\(scratch.path)/\(folder)/additions.txt", encoding: .utf8)
      .split(whereSeparator: \.isWhitespace).map(String.init)
  }

  @Test("servers are added only if they help; a title that exceeds any of them names the setting that spreads it")
  func hotTitle() throws {
    _ = try scratch.write(
      #"""
      {"name": "s", "fidelity": "caches", "start": "20:00", "duration": "2h", "warmup": "1h",
       "catalog": {"titles": 20, "manifest": "none", "rungs": ["3Mbps"], "popularity": {"exponent": 1.5, "shift": 0},
                   "lengths": [{"share": 1, "mean": "30min", "cv": 0}], "complexity_cv": 0},
       "viewers": {"memberships": 2000, "sessions_per_day": 12, "access": [{"share": 1, "rate": "25Mbps"}]},
       "network": {"edge_link": "100Gbps"},
       "cdn": {"edge": {"sites": 1, "servers": 10, "spread": "title", "load_factor": 100, "server_throughput": "80Mbps"}}}
      """#, to: "s.json")
    for verb in ["run", "headroom"] {
      #expect(try call([verb, "s.json"], into: verb).contains("set cdn.edge.spread=segment"))
    }
    #expect(try metric("capacity_add_servers", in: "run") == 0 && additions(in: "headroom").isEmpty)
    for setting in ["spread=segment", "load_factor=1.25"] {
      let options = ["s.json", "--set", "cdn.edge.\(setting)"]
      #expect(try !call(["headroom"] + options, into: "h").contains("one title"))
      try call(["run"] + options + additions(in: "h"), into: "after")
      #expect(try !additions(in: "h").isEmpty && metric("server_utilisation_peak", in: "after") <= 1)
    }
  }

  @Test("headroom and compare name the same purchase, which costs its price and keeps a run within the target")
  func samePurchase() throws {
    let options = tight + ["--target", "0.6", "--port-sizes", "0.5,2"]
    let headroom = try call(["headroom", own] + options, into: "h")
    let price = try numbers("add_total_cost_per_month", in: "h/headroom.csv").reduce(0, +)
    for column in ["add_ports_gbps", "add_servers", "add_disk_bytes"] {
      #expect(try numbers(column, in: "h/headroom.csv").reduce(0, +) > 0, "\(column)")
    }
    let vary = ["--vary", "cdn.edge.policy=lru,fifo", "--replications", "1"]
    let compare = try call(["compare", own] + options + vary, into: "c")
    let row = try scratch.rows("c/ranking.csv").first { $0["is_scenario"] == "1" }
    #expect(row?["cure_per_month"].flatMap(Double.init) == price)
    #expect(compare.contains(", and add "))
    let items = try #require(headroom.firstMatch(of: #/links, (\d+ servers and .* of disk)/#)).1
    #expect(row?["upgrade"]?.contains(items) == true)
    try call(["run", own] + tight, into: "before")
    try call(["run", own] + tight + additions(in: "h"), into: "after")
    for name in ["edge_utilisation_peak", "server_utilisation_peak", "drive_write_utilisation"] {
      #expect(try metric(name, in: "before") > 1 && metric(name, in: "after") <= 0.6, "\(name)")
    }
    func hardware(_ folder: String) throws -> Double {
      try ["ports", "servers", "storage"].reduce(0) { try $0 + metric("cost_per_month_\($1)", in: folder) }
    }
    #expect(try abs(hardware("after") - hardware("before") - price) < 1e-6)
  }

  @Test("--growth buys in steps what headroom advises for each audience, and bills each month like a run", .long)
  func slowTierGrowth() throws {
    let platform = [own, "--set", "cdn.steering={}", "--set", "cdn.edge.server_throughput=1Gbit/s"]
    try call(["headroom"] + platform + ["--growth", "30%", "--target", "0.5"], into: "g")
    let upgrades = try numbers("upgrades_per_month", in: "g/growth_bill.csv")
    #expect(try abs(numbers("cost_per_month", in: "g/growth.csv").reduce(0, +) - upgrades[35]) < 1e-6)
    #expect(upgrades[0] < upgrades[35])
    for (month, members) in [(12, 5_200), (36, 8_788)] {
      try call(["headroom"] + platform + ["--set", "viewers.memberships=\(members)", "--target", "0.5"], into: "h")
      let price = try numbers("add_total_cost_per_month", in: "h/headroom.csv").reduce(0, +)
      #expect(price > 0 && abs(upgrades[month - 1] / price - 1) < 0.2, "month \(month)")
    }

    // The commitment is reached within the first year.
    let buy = [own, "--set", "cdn.edge.sites=0", "--set", "cdn.providers.0.contracts.0.commitment=260TB"]
    let output = try call(["headroom"] + buy + ["--growth", "30%"], into: "b")
    let bills = try numbers("cost_per_month", in: "b/growth_bill.csv")
    #expect(bills.count == 36 && output.contains("the next 12 months cost $"))
    #expect(try abs(numbers("cost_so_far", in: "b/growth_bill.csv")[35] / bills.reduce(0, +) - 1) < 1e-9)
    for month in [3, 18] {
      try call(
        ["run"] + buy + ["--set", "viewers.memberships=\(Int(4_000 * pow(1.3, Double(month) / 12)))"], into: "r")
      #expect(try abs(bills[month - 1] / metric("cost_per_month", in: "r") - 1) < 0.02, "month \(month)")
    }
  }

  @Test("equal sites are all upgraded, and scale.viewers does not change the plan")
  func wholePlatform() throws {
    let equal = ["headroom", own, "--set", "cdn.edge.sites=4", "--set", "network.edge_link=100Mbit/s"]
    try call(equal, into: "a")
    try call(equal + ["--set", "scale.viewers=0.01"], into: "b")
    #expect(try scratch.files("a")["headroom.csv"] == scratch.files("b")["headroom.csv"])
    #expect(try call(equal + ["--set", "scale.fraction=0.5"], into: "c").contains("Costs $40 a month"))
  }

  @Test("a stress test judges the winner with the price of its cure", .long)
  func slowTierStress() throws {
    let vary = ["--vary", "cdn.edge.owned=false,true", "--replications", "1"]
    let platform = [own, "--set", "network.edge_link=500Mbit/s"]
    let output = try call(["compare"] + platform + ["--stress"] + vary, into: "c")
    let row = try scratch.rows("c/stress.csv").first { $0["stress"] == "double-audience" }
    #expect(row?["result"] == "wins" && row?["regret_per_year"] == "0")
    #expect(output.contains("needs more capacity if the audience doubles"), "\(output)")
    try call(["run"] + platform + ["--set", "viewers.memberships=8000"], into: "r")
    let cure = try metric("capacity_add_cost_per_month", in: "r")
    #expect(cure > 0 && row?["cure_per_month"].flatMap(Double.init) == cure)
  }

  @Test("every design's free traffic and large default prices are named")
  func priceDoubts() throws {
    let vary = ["--vary", "cdn.edge.owned=true,false", "--replications", "1", "--verbose"]
    let changes = ["--set", "cdn.providers.0.contracts=[]", "--set", "cdn.prices.egress_per_gb=0.085"]
    let output = try call(["compare", own] + changes + vary, into: "c")
    #expect(
      output.contains("free delivery by vendor in row 1 (cdn.providers[].contracts[].per_gb)"), "\(output)")
    #expect(output.contains(#/in row 2: [^;]*a cloud's list prices \(cdn.prices.egress_per_gb/#))
  }

  @Test("a fitted scenario prices two vendors by region, and is sized for a peak in its warm-up")
  func fitted() throws {
    // Each of two countries has a play every hour, and 40 more on the second evening.
    let plays = (0..<6 * 24).flatMap { hour in
      ["DE", "FR"].flatMap { country in
        (0..<(hour == 44 ? 41 : 1)).map { number in
          let time = String(format: "2026-03-%02d %02d:00:%02d", 2 + hour / 24, hour % 24, number)
          return "\(time),v\((hour + number) % 7),1200,1800,3000,\(country)\n"
        }
      }
    }
    let header = "start_time,video_id,watch_seconds,video_duration_s,bitrate_kbps,country\n"
    let export = try scratch.write(header + plays.joined(), to: "views.csv")
    try #require(try Tool.call("fit", export, "-o", "s.json", in: scratch.path).status == 0)
    try call(["run", "s.json"], into: "own")
    let regional = #"cdn.providers.1.region_shares=[{"region":"FR","share":1}]"#
    try call(["run", "s.json", "--set", "cdn.edge.sites=0", "--set", regional], into: "buy")
    #expect(try abs(metric("provider_bytes", in: "buy") / metric("edge_bytes", in: "own") - 1) < 0.01)
    let vendors = try scratch.rows("buy/bill.csv").filter { $0["part"] == "overflow" && $0["price_unit"] == "$ per GB" }
    let volumes = vendors.compactMap { $0["quantity"].flatMap(Double.init) }
    #expect(vendors.map { $0["item"] } == ["traffic at first", "traffic at second"])
    #expect(abs(volumes[0] / volumes[1] - 1) < 0.02)

    let small = ["s.json", "--set", "network.edge_link=50Mbit/s"]
    try call(["headroom"] + small, into: "h")
    #expect(try numbers("normal_peak_gbps", in: "h/headroom.csv")[0] > 41 * 0.003 * 0.9)
    try call(["run"] + small, into: "r")
    #expect(try metric("capacity_add_cost_per_month", in: "r") == 20 && metric("edge_utilisation_peak", in: "r") < 0.2)
  }
}
