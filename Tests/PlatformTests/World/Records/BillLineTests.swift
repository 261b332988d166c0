import PlatformCore
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import ResultRows

@Suite("The lines of the bill")
struct BillLineTests {
  private static let day = [
    "fidelity=caches", "duration=1d", "warmup=0s", "viewers.premiere=null", "viewers.memberships=100",
    #"cdn.edge.sites=[{"name": "a", "region": "x"}, {"name": "b", "region": "x"}, {"name": "c", "region": "y"}]"#,
  ]
  private static let free = ["egress", "midgress", "fill"].map { "cdn.prices.\($0)_per_gb=0" }

  private func isClose(_ value: Double, _ expected: Double) -> Bool { abs(value - expected) <= 1e-9 * abs(expected) }

  /// A platform with random parts and prices.
  private func randomPlatform(_ stream: inout RandomStream) -> [String] {
    func price() -> Double { Double(1 + stream.below(999)) / 1_000 }
    func contract() -> String {
      let tiers = #"[{"price": \#(price())}, {"above": "1TB", "price": \#(price())}]"#
      let terms = #""commitment": "\#(stream.below(5))TB", "committed_rate": "\#(stream.below(50))Mbit/s""#
      return #"{"per_gb": \#(tiers), "per_mbps": \#(price()), "per_million_requests": \#(price()), \#(terms)}"#
    }
    let keys = [
      "edge_server", "regional_server", "server_month", "port_per_gbps", "fixed_month", "setup", "encoding_per_hour",
      "origin_storage_per_gb_month",
    ]
    let vendors =
      #"[{"name": "v", "contracts": [\#(contract())]}, {"name": "w", "share": 0.3, "contracts": [\#(contract())]}]"#
    let base =
      Self.day + keys.map { "cdn.prices.owned.\($0)=\(400 * price())" } + ["cdn.providers=\(vendors)"]
      + ["peering", "backbone", "transit"].map { "cdn.prices.owned.\($0)=\(contract())" }
    var parts: [[String]] = [
      ["cdn.prices.owned.disk_per_tb=150"], ["scale.fraction=0.67"], ["scale.viewers=0.5"],
      [#"cdn.prices.owned.per_circuit=["peering", "backbone"]"#], ["cdn.hot_titles.share=0.3"],
      ["fidelity=fast", "duration=6min", "warmup=1min"],
      [
        #"cdn.prices.owned.by_site=[{"regions": ["y"], "server_month": 7, "port_per_gbps": 3, "peering": \#(contract())}]"#
      ],
    ]
    if stream.below(4) == 0 {
      return base + ["cdn.edge.owned=false"] + parts.prefix(4).filter { _ in stream.below(2) == 0 }.joined()
    }
    parts += [
      [#"cdn.regional={"count": 2, "disk": "9GB"}"#, #"cdn.shield={"disk": "20GB"}"#],
      [#"network.shared_links=[{"name": "ix", "capacity": "9Gbit/s", "regions": ["x"], "contract": \#(contract())}]"#],
      ["cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=nightly"],
    ]
    return base + parts.filter { _ in stream.below(2) == 0 }.joined()
  }

  @Test("the lines add up wherever they are shown, and doubling a price doubles only its line", arguments: 0..<12)
  func randomBills(seed: UInt64) throws {
    var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "bill", purpose: "test"))
    let platform = randomPlatform(&stream)
    let run = try TestPlatform.runWithBill(platform)
    let summary = run.summary
    func sum(_ metrics: [String]) -> Double {
      summary.filter { metrics.contains($0.metric) }.reduce(0) { $0 + $1.value }
    }
    let (month, period) = (sum(["cost_per_month"]), sum(["cost_total"]))
    let table = try #require(run.billTables.first)
    func column(_ name: String) -> Double {
      table.rows.reduce(0) { sum, row in
        if case .number(let value?) = row[table.columns.firstIndex(of: name) ?? 0] { sum + value } else { sum }
      }
    }
    let months = [
      sum(CostPart.allCases.map { "cost_per_month_\($0.rawValue)" }), sum(["price_per_month"]),
      column("cost_per_month"),
    ]
    #expect(month > 0 && months.allSatisfy { isClose($0, month) }, "\(months) against \(month)")
    func cdn(_ isCounted: (CDNRow) -> Bool) -> Double { run.cdn.filter(isCounted).reduce(0) { $0 + $1.cost } }
    let periods = [
      sum(CostPart.allCases.map { "cost_\($0.rawValue)" }), sum(["cost_by_provider"]), column("cost_of_period"),
      cdn { $0.entity == "all" || $0.tier == "provider" },
      cdn { $0.entity != "all" || ["shield", "origin"].contains($0.tier) },
    ]
    #expect(period > 0 && periods.allSatisfy { isClose($0, period) }, "\(periods) against \(period)")

    func key(_ line: BillLine) -> String { line.name.key + (line.tier.map { ".\($0.number).price" } ?? "") }
    let lines = run.bill.lines
    let paid = lines.filter { $0.month > 0 }
    let chosen = paid[stream.below(paid.count)]
    let doubled = try TestPlatform.runWithBill(platform + ["\(key(chosen))=\(2 * chosen.price)"]).bill.lines
    #expect(doubled.map(key) == lines.map(key))
    for (new, old) in zip(doubled, lines) {
      let factor = key(old) == key(chosen) ? 2.0 : 1
      #expect(isClose(new.month, factor * old.month) && isClose(new.period, factor * old.period), "\(key(old))")
    }
  }

  @Test("a site's own prices go before those of its region, and free hosting costs only the servers")
  func bySite() throws {
    let run = try TestPlatform.runWithBill(
      Self.day + Self.free + [
        #"""
        cdn.prices.owned={"edge_server": 6000, "server_month": 200, "port_per_gbps": 10, "disk_per_tb": 0,
          "peering": {"per_gb": [{"price": 0.01}]}, "by_site": [{"regions": ["x"], "server_month": 50, "edge_server": 1200},
          {"sites": ["a"], "server_month": 0, "port_per_gbps": 0, "peering": {}}]}
        """#
      ])
    // Servers for $8,400 are written off over 60 months, and cost $0, $50 and $200 to run.
    #expect(isClose(run.value("cost_per_month_servers"), 390))
    #expect(isClose(run.value("cost_per_month_ports"), 25) && run.value("investment") == 8_400)
    let sent = run.cdn.filter { $0.tier == "edge" }.map { Double($0.sentBytes) * 30 }
    #expect(abs(run.value("cost_per_month_peering") / ((sent[2] + sent[3]) / 1e9 * 0.01) - 1) < 1e-6)
    #expect(!run.summary.contains { $0.metric == "unpriced_bytes_per_month" && $0.entity == "delivery by a" })
  }

  @Test("a percentile for each circuit is the sum of the sites' own")
  func perCircuit() throws {
    let run = try TestPlatform.runWithBill(
      Self.day + [#"cdn.prices.owned={"peering": {"per_mbps": 2}, "per_circuit": ["peering"]}"#])
    // The busiest 5 % of a day's 288 samples are 14.4, so the 15th highest is billed.
    let rates = (0..<3).map { run.accounts.rates(.sent, of: [$0]).sorted(by: >)[14] / 1e6 }
    #expect(isClose(run.value("cost_per_month_peering"), 2 * rates.reduce(0, +)))
  }

  @Test("traffic without a price and default prices are marked, and given prices are not")
  func missingPrices() throws {
    func entities(_ metric: String, _ settings: [String]) throws -> [String] {
      try TestPlatform.runWithBill(Self.day + settings).summary.filter { $0.metric == metric }.map(\.entity)
    }
    let vendor = [#"cdn.providers=[{"name": "v", "share": 0.5}]"#, #"cdn.regional={"count": 1, "disk": "9GB"}"#]
    // A stated price of 0 is a price, but none of them applies to the vendor's misses.
    #expect(
      try entities("unpriced_bytes_per_month", Self.free + vendor) == [
        "delivery by provider v", "traffic from the origin",
      ])
    #expect(
      try entities("unpriced_bytes_per_month", ["cdn.prices.owned={}"] + vendor) == [
        "delivery by own sites", "delivery by provider v", "traffic between the tiers", "traffic from the origin",
      ])
    let contracts = ["cdn.providers[0].contracts=[{}]", "cdn.providers[0].contracts[0].per_mbps=1"]
    let priced = contracts + ["peering", "backbone", "transit"].map { "cdn.prices.owned.\($0).per_mbps=1" }
    #expect(try entities("unpriced_bytes_per_month", Self.free + vendor + priced) == [])
    let empty = [
      "cdn.providers[0].contracts=[{}]", #"cdn.prices.owned={"peering": {}, "backbone": {}, "transit": {}}"#,
    ]
    #expect(try entities("unpriced_bytes_per_month", vendor + empty).count == 4)
    let zero = priced.map { $0.replacing("=1", with: "=0") }
    #expect(try entities("unpriced_bytes_per_month", vendor + zero) == [])
    let given = Self.free.dropFirst() + ["cdn.prices.owned.disk_per_tb=100", "cdn.prices.assumed=true"]
    #expect(try entities("price_default", Array(given)) == ["cdn.prices.egress_per_gb"])
  }

  @Test("request fees cover segments, playlists and a manifest for each session")
  func playlists() throws {
    let run = try TestPlatform.run([
      "warmup=0s", "duration=4min", "viewers.premiere=null", "viewers.memberships=1", "player.abr=hls.js@1.6",
      "cdn.edge.sites=0", #"cdn.providers=[{"name": "v", "contracts": [{"per_million_requests": 1000000}]}]"#,
      #"live=[{"name": "final", "latency": "20s", "audience": {"viewers": 20, "at": "20:00", "rise": "20s"}}]"#,
    ])
    let all = run.observed.providers[0]
    let segments = Double(all.requests) + Double(all.cache[.audioRequests]) * run.requestsPerAudioObject
    #expect(all.live.manifests > 500)
    #expect(isClose(run.value("cost_overflow"), segments + Double(all.live.manifests) + run.value("sessions")))
  }
}
