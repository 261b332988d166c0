import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("The accounts of a month")
struct MonthAccountsTests {
  /// Two days of a service whose weekend is twice as busy, from a Monday.
  private static let service = [
    "fidelity=caches", "start=18:00", "duration=2d", "warmup=1d", "viewers.premiere=null", "viewers.memberships=300",
    "viewers.weekly=[1,1,1,1,1,2,2]", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "cdn.sample_rate=97",
    "network.edge_link=20Gbit/s", "network.origin_link=20Gbit/s", "cdn.prices.egress_per_gb=1",
  ]

  private static func show(_ viewers: Int, _ keys: String, name: String = "show") -> String {
    let audience = #""audience": {"viewers": \#(viewers), "drop_out": 0, "rise": "30s", "fall": "30s"}"#
    return #"{"name": "\#(name)", "start": "19:00", "length": "3h", \#(keys), \#(audience)}"#
  }

  private func run(_ events: String..., with overrides: [String] = []) throws -> PlatformResults {
    try TestPlatform.runWithBill(Self.service + ["live=[\(events.joined(separator: ","))]"] + overrides)
  }

  private func peak(_ run: PlatformResults) -> Double { run.peakLoads.prefix(2).reduce(0) { $0 + $1.linkRate } }

  @Test("a daily show adds its own bytes and nothing else, from any weekday", arguments: ["monday", "friday"])
  func dailyShow(weekday: String) throws {
    let show = Self.show(10, #""every": "1d""#)
    let bills = try [
      run(show, with: ["weekday=\(weekday)"]), run(with: ["weekday=\(weekday)"]),
      run(show, with: ["viewers.memberships=0"]),
    ].map { $0.value("cost_per_month_egress") }
    #expect(abs(bills[0] / (bills[1] + bills[2]) - 1) < 0.01, "\(bills)")
  }

  @Test("each occurrence meets its own weekday")
  func ownWeekday() throws {
    let (weekly, daily) = (try run(Self.show(150, #""every": "7d""#)), try run(Self.show(150, #""every": "1d""#)))
    let saturday = try run(Self.show(150, #""day": "saturday""#))
    #expect(peak(daily) > 1.2 * peak(weekly) && abs(peak(daily) / peak(saturday) - 1) < 0.1)
  }

  @Test("a single match meets the daily show of its day")
  func eventsMeet() throws {
    let alone = ["viewers.memberships=0"]
    let (show, match) = (Self.show(300, #""every": "1d""#), Self.show(300, #""day": "friday""#, name: "match"))
    let (both, one) = (try run(show, match, with: alone), try run(show, with: alone))
    #expect(abs(peak(both) / peak(one) - 2) < 0.2)
    #expect(abs(both.value("cost_per_month_egress") / one.value("cost_per_month_egress") - 31.0 / 30) < 0.01)
  }

  @Test("matches on two weekdays are billed alike by an evening and by a cache run")
  func twoMatches() throws {
    let cup = Self.show(300, #""day": "wednesday", "every": "7d""#, name: "cup")
    let league = Self.show(600, #""day": "saturday""#)
    let evening = try run(cup, league, with: ["viewers.memberships=0", "fidelity=fast", "duration=5min", "warmup=0s"])
    let week = try run(cup, league, with: ["viewers.memberships=0", "duration=9d"])
    // The top rung has 4 Mbit/s, and audio and headers add 6 %.
    let byHand = (300 * 30.0 / 7 + 600) * 3 * 3_600 * 4.24 / 8_000
    for run in [evening, week] { #expect(abs(run.value("cost_per_month_egress") / byHand - 1) < 0.15) }
    #expect(abs(evening.value("cost_per_month_egress") / week.value("cost_per_month_egress") - 1) < 0.02)
  }

  @Test("the requests of live and on-demand viewers add up, whatever is measured")
  func requests() throws {
    let vendor = [
      "cdn.edge.sites=0", #"cdn.providers=[{"name": "v", "contracts": [{"per_million_requests": 1}]}]"#,
      "viewers.weekly=[1,1,1,1,1,1,1]",
    ]
    let match = Self.show(2_000, #""segment": "1s""#)
    let parts = try [run(with: vendor), run(match, with: vendor + ["viewers.memberships=0"])]
    let sum = parts.reduce(0) { $0 + $1.value("cost_per_month_overflow") }
    for period in [["duration=2d"], ["duration=5d"]] {
      #expect(try abs(run(match, with: vendor + period).value("cost_per_month_overflow") / sum - 1) < 0.03)
    }
  }

  @Test("an event that nobody happens to watch has a throttled share of 0, so that every seed has that metric")
  func eventWithoutViewers() throws {
    let tiny = ["fidelity=caches", "duration=1d", "warmup=0s", "viewers.memberships=0", "viewers.premiere.sessions=1"]
    let runs = try (1...8).map { (seed: UInt64) in
      try TestPlatform.runWithBill(tiny, identity: RunIdentity(seed: seed))
    }
    #expect(runs.contains { $0.value("month_traffic_bytes") == 0 })
    #expect(runs.allSatisfy { $0.value("throttled_event_share") == 0 })
  }

  /// A crowd that wants three times the links.
  private static let crowd = [
    "viewers.premiere=null", "viewers.memberships=0", "fidelity=caches", "duration=1d", "warmup=0s",
    #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "network.edge_link=7Gbit/s", "network.origin_link=20Gbit/s",
    #"cdn.providers=[{"name": "vendor", "contracts": [{"per_gb": [{"price": 1}]}]}]"#, #"cdn.overflow={"above": 0.8}"#,
    #"live=[{"name": "final", "start": "20:05", "length": "15min", "segment": "6s", "latency": "24s", "audience": {"viewers": 10000, "rise": "1min", "fall": "1min"}}]"#,
  ]

  @Test("slow steering throttles a crowd, which is then a limit; the policy does not matter", .long)
  func slowTierThrottling() throws {
    func run(_ overrides: String...) throws -> PlatformResults { try TestPlatform.runWithBill(Self.crowd + overrides) }
    let (slow, quick) = (try run("cdn.steering.by=dns"), try run("cdn.steering.by=manifest"))
    #expect(slow.value("throttled_event_share") > quick.value("throttled_event_share") + 0.2)
    #expect(slow.value("overloaded_links") == 2 && slow.value("overloaded_links_normal") == 0)
    let other = try run("cdn.steering.by=dns", "cdn.edge.policy=s3fifo", "cdn.edge.disk=1GB")
    #expect(other.value("cost_per_month_overflow") == slow.value("cost_per_month_overflow"))
  }

  @Test(
    "the overload of a throttled crowd is its demand, wherever the event and the run end", .long,
    arguments: [("15min", "6min"), ("17min", "6min"), ("15min", "594s")])
  func slowTierOverloadOfCrowd(length: String, duration: String) throws {
    let audience = #"{"curve": [{"at": "20:05", "viewers": 0}, {"at": "20:10", "viewers": 8000}]}"#
    let run = try TestPlatform.runWithBill(
      Self.crowd + [
        "fidelity=fast", "viewers.sample_rate=20", "duration=\(duration)", "cdn.overflow=null", "cdn.edge.sites=4",
        "live.0.length=\(length)", "live.0.audience=\(audience)", "network.cross_traffic.share=0.2",
      ])
    // Each site has 2,000 viewers at 4.24 Mbit/s, and cross traffic leaves it 5.6 to 7 Gbit/s.
    #expect((8.48 / 7...1.05 * 8.48 / 5.6).contains(run.value("overload_utilisation")))
    #expect(run.month.played.periods.last?.seconds == 300)
  }

  @Test("played viewers fill a link with cross traffic, but never exceed it", .long)
  func slowTierCrossTraffic() throws {
    // The players start hours after the cache run, and so meet other cross traffic.
    let run = try TestPlatform.runWithBill(
      Self.crowd + ["start=12:00", "cdn.overflow=null", "network.cross_traffic.share=0.5"])
    let played = run.month.played
    let peak = played.peakUtilisation(of: Array(played.topology.sites))
    #expect(peak > 0.9 && peak < 1.01)
  }

  @Test("a crowd in a played warm-up is a limit", .long, arguments: ["cdn.overflow=null", "cdn.steering.by=dns"])
  func slowTierWarmup(steering: String) throws {
    let run = try TestPlatform.runWithBill(
      Self.crowd + ["fidelity=fast", "viewers.sample_rate=40", "warmup=25min", "duration=27min", steering])
    #expect(run.value("overloaded_links") == 2 && run.value("throttled_event_share") > 0.2)
  }
}
