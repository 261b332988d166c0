import Foundation
import Testing

@Suite("Defaults that a first scenario relies on")
struct DefaultsTests {
  private let scratch: Scratch

  private static let service = """
    {
      "name": "s", "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": {
        "titles": 100, "lengths": [{ "share": 1, "mean": "30min" }], "popularity": { "exponent": 1 },
        "manifest": "none", "rungs": ["600kbps", "3Mbps"]
      },
      "viewers": {
        "memberships": 3000, "sessions_per_day": 1, "complete_share": 0.3, "diurnal": "evening",
        "weekly": [1, 1, 1, 1, 1, 1, 1], "access": [{ "share": 1, "rate": "50 Mbps" }]
      },
      "network": { "origin_link": "2Gbps" },
      "cdn": {
        "edge": { "servers": 1, "server_throughput": "0.01Tbps", "sites": [
          { "name": "a", "disk": "50GB", "link": "1Gbps" },
          { "name": "b", "disk": "50GB", "link": "1Gbps" }
        ] },
        "prices": { "owned": {
          "edge_server": 6000, "server_month": 100, "disk_per_tb": 100, "lifetime_months": 60, "port_per_gbps": 10,
          "peering": { "per_mbps": 0.1 }, "transit": { "per_mbps": 0.2 }
        } }
      }
    }
    """

  init() throws { scratch = try Scratch() }

  /// Runs a verb on the service without some of its text, and returns the output.
  @discardableResult
  private func call(_ verb: String, without parts: [String] = [], _ options: String = "", into folder: String = "out")
    throws -> String
  {
    _ = try scratch.write(parts.reduce(Self.service) { $0.replacing($1, with: "") }, to: "s.json")
    let result = try scratch.shell("simrun \(verb) s.json --force -o \(folder) \(options)")
    try #require(result.status == 0, "\(result.errors)")
    return result.output.unwrapped
  }

  private func bill(_ folder: String = "out") throws -> [String: Double] {
    Dictionary(
      try scratch.rows("\(folder)/bill.csv").map { ($0["price_key"] ?? "", Double($0["cost_per_month"] ?? "") ?? 0) },
      uniquingKeysWith: +)
  }

  private let originLink = #""origin_link": "2Gbps""#
  private let evening = #""diurnal": "evening","#

  @Test("an omitted origin link is neither billed nor bought, and a stated one is")
  func originLinkIsFree() throws {
    try call("run")
    #expect(try bill()["cdn.prices.owned.port_per_gbps"] == 40)
    try call("run", without: [originLink])
    #expect(try bill()["cdn.prices.owned.port_per_gbps"] == 20)
    let huge =
      #"--set 'catalog.rungs=["1Gbps"]' --set viewers.access.0.rate=10Gbps --set viewers.memberships=45000"#
      + " --set cdn.sample_rate=101"
    let output = try call("headroom", without: [originLink], huge, into: "h")
    let origin = try #require(try scratch.rows("h/headroom.csv").first { $0["kind"] == "origin" })
    #expect(
      Double(origin["worst_utilisation"] ?? "") ?? 0 > 1 && origin["add_gbps"] == "0" && origin["add_ports"] == "")
    #expect(output.contains("a free origin link of 1 Tbit/s (network.origin_link)"))
  }

  @Test("the prices of an own CDN replace those per GB, also in copies, and a stated price stays")
  func pricesPerGB() throws {
    try call("run", without: [originLink])
    let own = try bill()
    #expect(!own.keys.contains { $0.hasSuffix("_per_gb") })
    let copies = try scratch.shell(
      """
      simrun run s.json --dry-run > copy.json && simrun run copy.json -q --no-html -o copy
      simrun run s.json --set cdn.prices.egress_per_gb=0.085 -q --no-html -o stated
      simrun run s.json --set 'cdn.prices.owned={"port_per_gbps": 10}' -q --no-html -o cloud
      """)
    #expect(try bill("copy") == own, "\(copies.errors)")
    #expect(try bill("stated")["cdn.prices.egress_per_gb"] ?? 0 > 1_000)
    #expect(try bill("cloud")["cdn.prices.egress_per_gb"] == bill("stated")["cdn.prices.egress_per_gb"])
  }

  @Test("the line Assumed is absent if everything that matters is stated", arguments: ["run", "headroom"])
  func nothingAssumed(verb: String) throws { #expect(try !call(verb).contains("Assumed")) }

  @Test("a flat day is named in the terminal, on the page and in a copy, unless the scenario asks for it")
  func flatDay() throws {
    let output = try call("headroom", without: [evening])
    #expect(output.contains("Assumed a flat day (viewers.diurnal)") && !output.contains("week's peak"))
    #expect(try scratch.files("out")["report.html"]?.contains("a flat day (viewers.diurnal)") == true)
    let copy = try scratch.shell(
      "simrun run s.json --dry-run > c.json; simrun run c.json --no-html -o c > said; simrun report c; cat said")
    #expect(copy.output.unwrapped.contains("a flat day (viewers.diurnal)"))
    #expect(try scratch.files("c")["report.html"]?.contains("a flat day (viewers.diurnal)") == true)
    #expect(try !call("headroom", "--set viewers.diurnal=flat").contains("Assumed"))
  }

  @Test("a default is named with the sites and the designs that use it")
  func reach() throws {
    let tier = #"--vary 'cdn.regional=null,{"count":1,"disk":"1TB","link":"1Gbps"}' --replications 1 -v"#
    let output = try call("compare", without: [#""name": "b", "disk": "50GB","#], tier)
    #expect(output.contains("disks of 2 TB at edge-1 (cdn.edge.sites[].disk)"), "\(output)")
    #expect(
      output.contains(#/in row \d: [^;]*no purchase price of regional servers \(cdn.prices.owned.regional_server\)/#),
      "\(output)")
  }

  @Test("a named curve is its 24 numbers, one of which can be set")
  func namedCurves() throws {
    _ = try scratch.write(Self.service, to: "s.json")
    func curve(_ arguments: String) throws -> [Double]? {
      let text = try scratch.shell("simrun run \(arguments) --dry-run").output
      let viewers = (try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])?["viewers"]
      return (viewers as? [String: Any])?["diurnal"] as? [Double]
    }
    var shipped = try #require(try curve(Tool.path("scenarios/peak.json")))
    #expect(try curve("s.json") == shipped)
    shipped[3] = 9
    #expect(try curve("s.json --set viewers.diurnal.3=9") == shipped)
    #expect(try scratch.shell("simrun validate s.json --set viewers.diurnal=evenning").errors.contains("'evening'?"))
  }

  @Test(
    "an error leads to the key that was meant, once",
    arguments: [
      (#""name": "a","#, #""lat": 5,"#, "did you mean 'latency' or 'latitude'?"),
      (#""name": "a","#, #""lng": 5,"#, "did you mean 'longitude'?"),
      (#""name": "a","#, #""capacity": 5,"#, "known keys: name, region, share"),
      (#""disk":"#, #""disk_size":"#, "likewise in 1 more place, on line 15 (did you mean 'disk'?)"),
      ("Gbps", "Gbits/s", "likewise in 2 more places, on lines 14, 15"),
      (#""manifest": "none","#, "", #"add "manifest": "none""#),
    ])
  func errors(text: String, replacement: String, message: String) throws {
    _ = try scratch.write(Self.service.replacing(text, with: replacement), to: "s.json")
    let result = try scratch.shell("simrun validate s.json")
    #expect(result.status != 0 && result.errors.contains(message), "\(result.errors)")
    #expect(result.errors.split(separator: "\n").count == 1, "\(result.errors)")
  }
}
