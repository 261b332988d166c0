import Foundation
import TestTiers
import Testing

@Suite("Headroom for failures")
struct HeadroomTests {
  /// Three sites behind two regional caches; `a` fails over to `b`.
  private func platform(in scratch: Scratch) throws -> [String] {
    let sites =
      "name,share,link,neighbours,regional\na,2,4Gbit/s,b;c,west\nb,1,2Gbit/s,a;c,west\nc d,1,2Gbit/s,b;a,east\n"
    let settings = [
      "cdn.edge.sites=\(try scratch.write(sites.replacing(";c", with: ";c d"), to: "sites.csv"))",
      "viewers.premiere=null",
      "viewers.earlier=2h", #"cdn.steering={"candidates": 1, "ttl": "5s"}"#, #"cdn.regional={"disk": "100GB"}"#,
      #"cdn.prices.owned={"port_per_gbps": 100}"#, "network.origin_link=20Gbit/s", "cdn.sample_rate=31",
    ]
    return [Tool.path("scenarios/smoke.json")] + settings.flatMap { ["--set", $0] }
  }

  private func links(_ arguments: [String], in scratch: Scratch) throws -> [String: [String: String]] {
    let result = try Tool.call(["headroom"] + arguments + ["--out", "h"], in: scratch.path)
    #expect(result.status == 0, "\(result.errors)")
    return Dictionary(uniqueKeysWithValues: try scratch.rows("h/headroom.csv").map { ($0["link"] ?? "", $0) })
  }

  private func number(_ row: [String: String]?, _ column: String) -> Double {
    row?[column].flatMap(Double.init) ?? .nan
  }

  @Test("a neighbour needs room for the failed site, and the advice can be applied", .long)
  func slowTierAdvice() throws {
    let scratch = try Scratch()
    let platform = try platform(in: scratch)
    let before = try links(platform, in: scratch)
    let (worst, added) = (number(before["b"], "worst_peak_gbps"), number(before["b"], "add_gbps"))
    #expect(before["b"]?["worst_failure"] == "a" && before["origin"]?["worst_failure"] == "west")
    #expect(abs(worst / (number(before["a"], "normal_peak_gbps") + number(before["b"], "normal_peak_gbps")) - 1) < 0.05)
    let ports = number(before["b"], "add_ports_gbps")
    #expect(added >= worst / 0.8 - 2 && added < worst / 0.8 - 1.9)
    #expect(ports >= added && number(before["b"], "add_cost_per_month") == 100 * ports)
    let failure = try scratch.rows("h/failures.csv").first { $0["failure"] == "a" }
    #expect(abs(number(failure, "unserved_gbps") - (worst - 2)) < 1e-6)
    let additions = try String(contentsOfFile: "\(scratch.path)/h/additions.txt", encoding: .utf8)
    let after = try links(platform + additions.split(whereSeparator: \.isWhitespace).map(String.init), in: scratch)
    #expect(after.values.allSatisfy { number($0, "worst_utilisation") <= 0.8 && number($0, "add_gbps") == 0 })
  }

  @Test("the scenario's own failure of two sites gets the capacity that it would need", .long)
  func slowTierIncident() throws {
    let scratch = try Scratch()
    let failure = #"failures=[{"at": "20:05", "what": "edge-site", "which": [0, 2], "duration": "5min"}]"#
    let result = try Tool.call(
      ["headroom"] + platform(in: scratch) + ["--set", failure, "--port-sizes", "1", "-o", "h"], in: scratch.path)
    let text = result.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    let line = try #require(
      text.firstMatch(of: /failure of 2 sites at 20:05 would load b to (\d+) %.* needs (\S+) Gbit/))
    let sites = try scratch.rows("h/headroom.csv").filter { $0["kind"] == "edge" }
    let all = sites.reduce(0) { $0 + number($1, "normal_peak_gbps") }
    let load = (Double(line.1) ?? 0) / 100 * 2
    #expect((0.9 * all...all).contains(load), "b takes the viewers of three sites, whose peaks are at different times")
    #expect(abs((Double(line.2) ?? 0) * 0.8 / load - 1) < 0.01)
  }

  @Test("larger links do not help if all sites fail together", .long)
  func slowTierIncidentOfAllSites() throws {
    let scratch = try Scratch()
    let failure = #"failures=[{"at": "20:05", "what": "edge-site", "which": [0, 1, 2], "duration": "5min"}]"#
    let result = try Tool.call(["headroom"] + platform(in: scratch) + ["--set", failure, "-o", "h"], in: scratch.path)
    #expect(result.output.unwrapped.contains("failure of 3 sites at 20:05 raises the peak of no other site"))
  }

  @Test("a site that returns empty loads its regional cache, and additions are rounded to ports", .long)
  func slowTierColdReturn() throws {
    let scratch = try Scratch()
    let needs = try links(platform(in: scratch) + ["--set", "cdn.edge.disk=400GB", "--port-sizes", "25"], in: scratch)
    #expect(needs["west"]?["worst_failure"] == "a" && needs["west"]?["worst_phase"] == "return")
    #expect(number(needs["west"], "worst_peak_gbps") > 2 * number(needs["west"], "normal_peak_gbps"))
    #expect(number(needs["b"], "add_gbps") < 25 && number(needs["b"], "add_ports_gbps") == 25)
  }

  @Test("the origin's link carries the titles that are routed there")
  func hotTitles() throws {
    let scratch = try Scratch()
    let needs = try links(platform(in: scratch) + ["--set", "cdn.hot_titles.share=0"], in: scratch)
    #expect(number(needs["b"], "worst_peak_gbps") == 0 && number(needs["origin"], "normal_peak_gbps") > 4)
  }

  @Test("--set names one site of a table, and a wrong name is told", .long)
  func slowTierOneSite() throws {
    let scratch = try Scratch()
    let platform = try platform(in: scratch)
    #expect(
      try number(links(platform + ["--set", "cdn.edge.sites.c d.link=7Gbit/s"], in: scratch)["c d"], "capacity_gbps")
        == 7)
    let wrong = try Tool.call(["run"] + platform + ["--set", "cdn.edge.sites.x.link=7Gbit/s"])
    #expect(wrong.status == 65 && wrong.errors.contains("there is no site 'x'"), "\(wrong.errors)")
    let equal = try Tool.call("run", platform[0], "--set", "cdn.edge.sites.0.link=7Gbit/s")
    #expect(equal.status == 65 && equal.errors.contains("the sites are all equal"), "\(equal.errors)")
  }

  @Test("the predicted load is that of a simulated failure with ample links", .long, arguments: ["a", "west"])
  func slowTierSimulated(failed: String) throws {
    let scratch = try Scratch()
    // The prediction is for the peak of the day, so the failure is played then.
    let evening = "viewers.diurnal=[1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,2,3,2,1,1]"
    let platform =
      try platform(in: scratch) + ["network.edge_link_factor=10", "cdn.history=6h", evening].flatMap { ["--set", $0] }
    let predicted = try links(platform, in: scratch)
    let (what, link, metric, entity) =
      failed == "a" ? ("edge-site", "b", "edge_gbps", "b") : ("regional-cache", "origin", "origin_gbps", "all")
    let failure = #"failures=[{"at": "20:06", "what": "\#(what)", "which": ["\#(failed)"], "duration": "13min"}]"#
    #expect(try Tool.call(["run"] + platform + ["--set", failure, "--out", "r"], in: scratch.path).status == 0)
    let rates = try scratch.rows("r/timeseries.csv").filter {
      $0["metric"] == metric && $0["entity"] == entity && 420..<1_140 ~= number($0, "t_s")
    }.map { number($0, "value") }
    let mean = rates.reduce(0, +) / Double(rates.count)
    #expect(abs(number(predicted[link], "worst_peak_gbps") / mean - 1) < 0.1, "\(predicted) \(mean)")
  }
}
