import Foundation
import TestTiers
import Testing

@Suite("One incident, from the failure to the end of the recovery")
struct IncidentTests {
  /// Two sites, each of which can carry everyone, behind a small origin link.
  private static let twin = """
    { "name": "twin", "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": { "titles": 150, "lengths": [{ "share": 1, "mean": "30min" }], "popularity": { "exponent": 0.6 },
        "manifest": "none", "rungs": ["1Mbps", "2Mbps", "5Mbps"] },
      "viewers": { "memberships": 5000, "sessions_per_day": 2, "diurnal": "evening", "weekly": [1, 1, 1, 1, 1, 1, 1],
        "access": [{ "share": 1, "rate": "50Mbps" }] },
      "network": { "edge_link": "5Gbps", "origin_link": "200Mbps" },
      "cdn": { "edge": { "sites": 2, "policy": "lru", "disk": "300GB" }, "steering": { "ttl": "5s" } } }
    """
  /// 600 viewers arrive for a match within a minute, and the gateway admits one a second.
  private static let gate = """
    { "name": "gate", "fidelity": "fast", "start": "20:00", "duration": "5min", "warmup": "30s",
      "catalog": { "titles": 10, "lengths": [{ "share": 1, "mean": "30min" }], "manifest": "none", "rungs": ["1Mbps"] },
      "viewers": { "memberships": 1, "sessions_per_day": 1, "access": [{ "share": 1, "rate": "50Mbps" }],
        "services": { "search_share": 0, "payment_share": 0, "resume_write_interval": "1d" } },
      "live": [{ "name": "match", "start": "20:00", "length": "1h", "segment": "4s", "latency": "20s",
        "audience": { "curve": [{ "at": "20:01", "viewers": 0 }, { "at": "20:02", "viewers": 600 }] } }],
      "services": { "gateway": { "rate_limit": "1/s", "rate_burst": 5 } },
      "cdn": { "edge": { "sites": 0 }, "providers": [{ "name": "oak", "share": 1 }] } }
    """
  private static let ampleOrigin = "--set network.origin_link=5Gbps"

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.twin, to: "twin.json")
    _ = try scratch.write(Self.gate, to: "gate.json")
  }

  @discardableResult
  private func simrun(_ line: String, into folder: String = "o") throws -> String {
    let result = try scratch.shell("simrun \(line) -j 1 --no-html -o \(folder)")
    try #require(result.status == 0, "\(line): \(result.errors)")
    return (result.errors + result.output).unwrapped
  }

  private func value(_ metric: String, of entity: String = "all", in folder: String = "o") throws -> Double {
    let row = try scratch.rows("\(folder)/summary.csv").last { $0["metric"] == metric && $0["entity"] == entity }
    return try #require(row?["value"].flatMap(Double.init), "\(metric)")
  }

  @Test("a restart of all sites is played for as long as it overloads the origin link, and run reproduces that", .long)
  func slowTierRecovery() throws {
    let answer = try simrun("what-if twin.json --outage all:for=10s")
    let minutes = try #require(
      answer.firstMatch(of: /the origin link is overloaded for (\d+) min/).flatMap { Int($0.1) })
    #expect((45...105).contains(minutes))
    // Refilling 270 GB over that link takes three hours, so it is still full.
    #expect(answer.contains("Cause capacity") && answer.contains("not yet at 21:"), "\(answer)")
    let first = try #require(answer.firstMatch(of: #/With .*?\. /#)).0
    #expect(first.split(separator: " ").count <= 40)
    let times = try scratch.rows("o/played/timeseries.csv").compactMap { $0["t_s"].flatMap(Double.init) }
    #expect(try #require(times.max()) > Double(minutes) * 60)

    try simrun("run o/played/changed.json", into: "again")
    for metric in ["people_gave_up", "rebuffer_ratio", "origin_gbps"] {
      #expect(try value(metric, in: "again") == value(metric, in: "o/played"))
    }
    let stated = try #require(answer.firstMatch(of: /about (\d+) viewers give up/).flatMap { Double($0.1) })
    #expect(try abs(stated / value("people_gave_up", in: "again") - 1) < 0.1)
  }

  @Test("viewers who are lost to a long TTL get that advice, and each counts once")
  func failover() throws {
    let answer = try simrun(
      "what-if twin.json --outage edge-0:for=5min \(Self.ampleOrigin) --set cdn.steering.ttl=5min "
        + "--set viewers.patience.return_share=0.8")
    #expect(answer.contains("Cause failover;") && answer.contains("Advice shorten the failover"), "\(answer)")
    #expect(!answer.contains("no effect"))
    let people = try ["gave_up", "returned", "lost"].map { try value("people_\($0)", in: "o/played") }
    let attempts = try ["left_at_startup", "left_in_stall"].map { try value($0, in: "o/played") }.reduce(0, +)
    #expect(people[0] > 50 && attempts > 1.2 * people[0])
    #expect(people[1] > 0 && people[2] > 0 && people[1] + people[2] <= people[0])
    let stated = try #require(answer.firstMatch(of: /about (\d+) viewers give up/).flatMap { Double($0.1) })
    #expect(abs(stated / people[0] - 1) < 0.1)
  }

  @Test("a default outage meets a later occurrence of a recurring event", .long)
  func slowTierRecurringEvent() throws {
    let match = #"{"name":"match","start":"15:00","length":"30min","every":"3d","audience":{"viewers":800}}"#
    let answer = try simrun(
      "what-if twin.json --outage edge-0:for=5min,on=friday \(Self.ampleOrigin) --set 'live=[\(match)]'")
    #expect(answer.contains(/from 15:\d\d on Friday/), "\(answer)")
  }

  @Test(
    "viewers whom a gateway locks out count once, and are missing",
    arguments: ["--exact", "--set viewers.sample_rate=3"])
  func lockedOut(mode: String) throws {
    let summary = try simrun("run gate.json \(mode)")
    #expect(try value("left_at_startup") > 600)
    // In the last four minutes, at most 245 of 600 are admitted.
    #expect(try (330...640).contains(value("people_gave_up")))
    #expect(try (470...620).contains(value("missing_viewers_peak")))
    #expect(try value("people_gave_up", of: "back_end") == value("people_gave_up"))
    #expect(summary.matches(of: /([\d.]+) % exited before video start/).allSatisfy { Double($0.1) ?? 0 <= 100 })
  }

  @Test(
    "live viewers who get in after all have returned, and are not lost",
    arguments: ["--exact", "--set viewers.sample_rate=3"])
  func admittedLater(mode: String) throws {
    // 600 arrive in a minute, and 300 are admitted in it.
    try simrun("run gate.json --set services.gateway.rate_limit=5/s --set duration=15min \(mode)")
    #expect(try (230...370).contains(value("missing_viewers_peak")))
    #expect(try (230...370).contains(value("people_gave_up")) && value("people_returned") == value("people_gave_up"))
    #expect(try value("people_lost") == 0)
  }

  @Test("viewers on demand return while locked-out live viewers are replaced")
  func returnsBesideReplacements() throws {
    try simrun(
      "run gate.json --set viewers.sample_rate=3 --set viewers.memberships=40000 --set viewers.earlier=0s "
        + "--set viewers.patience.return_share=0.8 --set viewers.patience.return_delay=20s")
    #expect(try value("sessions_returned") > 0)
    #expect(try value("people_gave_up") <= 1.1 * (value("people_arrived") + value("sessions_earlier")))
  }

  @Test("the peak of missing viewers does not depend on the interval of the output")
  func missingPeak() throws {
    let peaks = try ["10s", "150s"].map { interval in
      try simrun("run gate.json --exact --set output.interval=\(interval)", into: interval)
      return try value("missing_viewers_peak", in: interval)
    }
    #expect(peaks[0] == peaks[1])
  }

  @Test("a question about the gateway is played with it", .long)
  func slowTierGateway() throws {
    let answer = try simrun(
      "what-if gate.json --set services.gateway.rate_limit=100/s --change services.gateway.rate_limit=1/s")
    #expect(answer.contains("viewers give up") && answer.contains("Cause back end"), "\(answer)")
  }

  @Test("the back end gets the calls of a site in another time zone, wherever it is listed", .long)
  func slowTierCallers() throws {
    let east = (1...9).map { #"{"name":"e\#($0)","region":"east","share":1}"# }
    let west = [#"{"name":"w","region":"west","share":4}"#]
    let scenario = """
      twin.json --set fidelity=fast --set start=03:00 --set duration=15min --set warmup=5min --set services={} \
      --set viewers.memberships=40000 --set network.origin_link=20Gbps --set network.edge_link=20Gbps \
      --set 'regions=[{"name":"east"},{"name":"west","time_zone":-6}]'
      """
    for sites in [east + west, west + east] {
      try simrun("run \(scenario) --set 'cdn.edge.sites=[\(sites.joined(separator: ","))]'")
      #expect(try abs(value("starts_served") / value("sessions") - 1) < 0.15)
    }
  }

  @Test("a stated price of 0 is not assumed, and the default candidates are if they decide an overload", .long)
  func slowTierAssumed() throws {
    let six = "twin.json --set cdn.edge.sites=6 --set network.edge_link=300Mbps \(Self.ampleOrigin)"
    let answer = try simrun(
      #"what-if \#(six) --set 'cdn.prices.owned={"peering":{"per_mbps":0}}' --outage edge-2:for=10min"#)
    #expect(answer.contains("overloaded") && answer.contains("candidates"), "\(answer)")
    #expect(!answer.contains("delivery by own sites"))
  }

  @Test("a table that ranks by the month has the month's hit ratio", .long)
  func slowTierMonthColumns() throws {
    let table = try simrun(
      "compare twin.json --replications 1 --set cdn.edge.disk=60GB --vary cdn.edge.policy=lru,fifo")
    let ratio = try value("month_byte_hit_ratio")
    let shown = table.matches(of: /([\d.]+) %/).compactMap { Double($0.1) }
    #expect(shown.contains { abs($0 - 100 * ratio) <= 0.051 }, "\(table)")
  }
}
