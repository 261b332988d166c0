import Foundation
import Testing

@Suite("Plans and output of a platform that buys its delivery")
struct VendorPlanTests {
  private let scratch: Scratch
  private static let smaller = [
    "viewers.memberships=20000", "catalog.titles=200", #"cdn.capacity.port_sizes=["100Mbit/s"]"#,
  ]
  private static let capacities = (0..<3).map { "cdn.providers.\($0).capacity=3Gbit/s" }

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func call(_ verb: String, _ options: [String] = [], set settings: [String] = [], into folder: String = "a")
    throws -> String
  {
    let all = (Self.smaller + Self.capacities + settings).flatMap { ["--set", $0] }
    let result = try Tool.call(
      [verb, Tool.path("scenarios/vendors.json"), "--force", "--out", folder] + all + options, in: scratch.path)
    try #require(result.status == 0, "\(result.errors)")
    return (result.output + result.errors).unwrapped
  }

  private func number(_ column: String, of link: String) throws -> Double {
    try scratch.rows("a/headroom.csv").first { $0["link"] == link }?[column].flatMap(Double.init) ?? .nan
  }

  private func metric(_ name: String, in folder: String) throws -> Double {
    try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == name && $0["entity"] == "all" }?["value"]
      .flatMap(Double.init) ?? .nan
  }

  @Test("headroom reserves for the loss of the largest other vendor, and that failure then holds")
  func reservations() throws {
    let answer = try call("headroom")
    #expect(answer.contains("more at 3 vendors"))
    #expect(answer.contains(#/alpha +vendor /#))
    let peak = try ["alpha", "beta", "gamma"].reduce(0) { try $0 + number("normal_peak_gbps", of: $1) }
    for (name, share, other, price) in [("alpha", 0.5, 0.3, 20.0), ("beta", 0.3, 0.5, 20), ("gamma", 0.2, 0.5, 30)] {
      #expect(try abs(number("worst_peak_gbps", of: name) / (peak * share / (1 - other)) - 1) < 0.01)
      #expect(try abs(number("add_cost_per_month", of: name) - price * number("add_ports_gbps", of: name)) < 1e-6)
    }
    let additions = try String(contentsOfFile: scratch.path + "/a/additions.txt", encoding: .utf8)
      .split(whereSeparator: \.isWhitespace).filter { $0 != "--set" }.map(String.init)
    let failure = #"failures=[{"at": "17:00", "what": "provider", "which": ["alpha"], "duration": "8h"}]"#
    try call("run", set: additions + [failure], into: "b")
    #expect(try (0.75...0.8).contains(metric("provider_utilisation_peak", in: "b")))
    #expect(try call("run", set: [failure], into: "b").contains("overloads 2 links"))
  }

  @Test(
    "headroom sizes own sites for the loss of a vendor, also of one that has the long tail", arguments: [false, true])
  func ownSites(byTitle: Bool) throws {
    let routing =
      byTitle
      ? [#"cdn.hot_titles={"share": 0.1, "rest": "alpha"}"#] : ["cdn.providers.0.share=0.6"]
    let platform =
      ["cdn.edge.sites=1", "cdn.edge.disk=300GB", "cdn.providers.1.share=0", "cdn.providers.2.share=0"] + routing
    try call("headroom", set: platform)
    let failure = #"failures=[{"at": "20:45", "what": "provider", "which": ["alpha"], "duration": "2h"}]"#
    try call("run", set: platform + [failure, "network.edge_link=20Gbit/s"], into: "b")
    #expect(
      try abs(number("worst_peak_gbps", of: "edge-0") / (20 * metric("edge_utilisation_peak", in: "b")) - 1) < 0.05)
    #expect(try number("worst_peak_gbps", of: "origin") > 0.9 * metric("origin_peak_gbps", in: "b"))
  }

  @Test("headroom says what to reserve at an unlimited vendor")
  func unlimited() throws {
    let text = try call("headroom", set: ["cdn.providers.1.capacity=null"])
    #expect(text.contains("Gbit/s at beta") && text.contains("unlimited"))
    #expect(try number("capacity_gbps", of: "beta").isNaN && number("add_gbps", of: "beta") == 0)
  }

  @Test("a growth plan reserves more at the vendors")
  func growth() throws {
    #expect(try call("headroom", ["--growth", "30%"]).contains("capacity at alpha"))
    #expect(try scratch.rows("a/growth.csv").contains { $0["entity"] == "gamma" && $0["month"] != "0" })
  }

  @Test(
    "no output names a site",
    arguments: [
      ["run"], ["headroom"],
      ["run", "--set", "fidelity=fast", "--set", "start=20:00", "--set", "duration=10min", "--set", "warmup=1min"],
    ])
  func noSites(command: [String]) throws {
    let text = try call(command[0], command.dropFirst() + ["--verbose"])
    #expect(
      ["alpha", "beta", "gamma"].allSatisfy(text.contains) && !text.contains("edge-0") && !text.contains("% full"))
    for file in try FileManager.default.contentsOfDirectory(atPath: scratch.path + "/a") where file.contains(".") {
      #expect(try !String(contentsOfFile: "\(scratch.path)/a/\(file)", encoding: .utf8).contains("edge-0"), "\(file)")
    }
  }

  @Test("offers of one vendor get a recommendation, and a full vendor the price of its cure")
  func offers() throws {
    let offers = #"{"per_gb":[{"price":0.004}]},{"per_gb":[{"price":0.002}],"commitment":"600TB"}"#
    let ample = (0..<3).map { "cdn.providers.\($0).capacity=10Gbit/s" }
    let options = ["--replications", "1", "--no-html"]
    let text = try call("compare", options + ["--vary", "cdn.providers.1.contracts.0=\(offers)"], set: ample)
    #expect(text.contains("Recommended") || text.contains("Best so far"))
    try call(
      "compare", options + ["--vary", "cdn.providers.0.share=0.5,0.2"], set: ["cdn.providers.2.share=null"], into: "b")
    #expect(try scratch.rows("b/ranking.csv").contains { $0["upgrade"]?.contains("Gbit/s at vendors for $") == true })
  }

  @Test("a platform with regional caches, shared links and a failing site can be bought instead")
  func europe() throws {
    let settings = ["cdn.edge.owned=false", "viewers.memberships=5000", "cdn.history=0s"].flatMap { ["--set", $0] }
    let result = try Tool.call(
      ["run", Tool.path("scenarios/europe.json"), "--days", "2", "--no-html", "--out", "a"] + settings, in: scratch.path
    )
    #expect(
      result.status == 0 && result.output.unwrapped.contains("because there are no own sites"), "\(result.errors)")
    #expect(try Set(scratch.rows("a/bill.csv").compactMap { $0["part"] }) == ["ports", "origin_transit", "overflow"])
  }
}
