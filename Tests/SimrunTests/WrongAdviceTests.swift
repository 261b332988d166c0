import Foundation
import TestTiers
import Testing

@Suite("Bills, purchases and winners where two features meet")
struct WrongAdviceTests {
  private let scratch: Scratch
  private let own = Tool.path("Tests/Fixtures/advice/own.json")
  private let match = Tool.path("Tests/Fixtures/advice/match.json")

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func call(_ arguments: [String], set settings: [String] = [], into folder: String = "a") throws -> String {
    let options = settings.flatMap { ["--set", $0] } + ["--no-html", "--force", "--out", folder]
    let result = try Tool.call(arguments + options, in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    return (result.output + result.errors).unwrapped
  }

  private func metric(_ name: String, in folder: String = "a") throws -> Double {
    let row = try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == name && $0["entity"] == "all" }
    return row?["value"].flatMap(Double.init) ?? 0
  }

  private func meanWorstPeak(in folder: String) throws -> Double {
    let peaks = try scratch.rows("\(folder)/headroom.csv").filter { $0["kind"] == "edge" }
      .compactMap { $0["worst_peak_gbps"].flatMap(Double.init) }
    return peaks.reduce(0, +) / Double(peaks.count)
  }

  @Test("only a design with own sites pays for their set-up and overhead", arguments: [true, false])
  func fixedCosts(ownsSites: Bool) throws {
    let prices = ["setup=60000", "lifetime_months=60", "sites_month=200", "fixed_month=30"]
    try call(["run", own], set: prices.map { "cdn.prices.owned." + $0 } + ["cdn.edge.owned=\(ownsSites)"])
    #expect(try abs(metric("cost_per_month_fixed") - (ownsSites ? 1_230 : 30)) < 1e-6)
  }

  @Test("a design does not win by leaving viewers unserved")
  func unserved() throws {
    let failure = #"failures=[{"at":"18:00","what":"edge-site","which":[0],"duration":"5h"}]"#
    try call(
      ["compare", match, "--days", "2", "--replications", "1", "--vary", "cdn.steering={},null"],
      set: ["live=[]", failure])
    let ranking = try scratch.rows("a/ranking.csv")
    #expect(ranking.last?["configuration"] == "cdn.steering=null")
    #expect(ranking.last?["objection"]?.contains("unserved") == true)
  }

  @Test("an event counts in full for the limits, however little of it is asked for")
  func wholeEvent() throws {
    let links = ["network.edge_link=2Gbit/s", "live.0.length=1h"]
    try call(["run", match, "--days", "2"], set: links, into: "whole")
    let overload = try metric("overload_utilisation", in: "whole")
    #expect(overload > 1.3)
    #expect(try call(["run", match, "--days", "1"], set: links).contains("the run is extended"))
    #expect(try abs(metric("overload_utilisation") / overload - 1) < 0.15)
    try call(["run", match], set: links)
    #expect(try abs(metric("overload_utilisation") / overload - 1) < 0.15)
  }

  @Test("--days keeps the weekday of an event")
  func weekday() throws {
    let weekend = ["weekday=saturday", "viewers.weekly=[1,1,1,1,1,2,2]", "live.0.audience.viewers=600"]
    try call(["run", match], set: weekend + ["fidelity=caches", "duration=4h"], into: "evening")
    try call(["run", match, "--days", "4"], set: weekend)
    #expect(try abs(metric("edge_utilisation_peak") / metric("edge_utilisation_peak", in: "evening") - 1) < 0.12)
  }

  @Test("headroom widens a slice to the sites that take over")
  func slice() throws {
    let platform = ["live=[]", "cdn.edge.sites=8", #"cdn.steering={"candidates":4}"#]
    try call(["headroom", match], set: platform, into: "whole")
    #expect(try call(["headroom", match], set: platform + ["scale.fraction=0.25"]).contains("so 5 are analysed"))
    #expect(try abs(meanWorstPeak(in: "a") / meanWorstPeak(in: "whole") - 1) < 0.12)
  }

  @Test("--growth starts from today's bill, with its overflow", .long)
  func slowTierToday() throws {
    let full = ["network.edge_link=300Mbit/s", "cdn.overflow={}"]
    let output = try call(["headroom", own, "--growth", "10%"], set: full, into: "g")
    let today = try #require(output.firstMatch(of: /A month costs \$([\d,.]+) today/)).1.filter { $0 != "," }
    try call(["run", own], set: full)
    #expect(try metric("cost_per_month_overflow") > 0.05 * metric("cost_per_month"))
    #expect(try abs(#require(Double(today)) / metric("cost_per_month") - 1) < 0.01)
  }

  @Test("bytes that the origin delivers to viewers are billed once")
  func originDelivery() throws {
    let routed = [
      "live=[]", "cdn.hot_titles.share=0.05", "cdn.prices.egress_per_gb=0",
      #"cdn.prices.owned.transit={"per_gb":[{"price":0.01}]}"#,
    ]
    try call(["run", match, "--days", "2"], set: routed, into: "transit")
    try call(["run", match, "--days", "2"], set: routed + [#"cdn.origin.contract={"per_gb":[{"price":0.01}]}"#])
    #expect(try metric("cost_per_month_origin_delivery") > 0)
    // The origin's own contract also counts the headers.
    #expect(try abs(metric("cost_per_month") / metric("cost_per_month", in: "transit") - 1) < 0.04)
  }

  @Test("scale.viewers does not multiply the upstream traffic of a live channel")
  func liveUpstream() throws {
    let channel = [
      "viewers.memberships=0", #"live=[{"name":"news","audience":{"viewers":5000,"drop_out":0}}]"#,
      "network.edge_link=40Gbit/s", "cdn.prices.midgress_per_gb=0.02",
    ]
    try call(["run", match, "--days", "2"], set: channel, into: "whole")
    try call(["run", match, "--days", "2"], set: channel + ["scale.viewers=0.05"])
    #expect(try abs(metric("cost_per_month_midgress") / metric("cost_per_month_midgress", in: "whole") - 1) < 0.1)
  }
}
