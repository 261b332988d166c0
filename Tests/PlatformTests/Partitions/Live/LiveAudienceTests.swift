import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Live audiences as curves, at any size")
struct LiveAudienceTests {
  private static let platform = [
    "viewers.premiere=null", "viewers.memberships=0", "warmup=0s", "output.interval=5min", "network.edge_link=1Tbit/s",
    "network.origin_link=100Gbit/s", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#,
  ]
  private static let vendor = #"cdn.providers=[{"name": "v", "contracts": [{"per_gb": [{"price": 0.01}]}]}]"#

  private static func curve(_ points: KeyValuePairs<String, Int>) -> String {
    "live.0.audience.curve=[" + points.map { #"{"at": "\#($0)", "viewers": \#($1)}"# }.joined(separator: ",") + "]"
  }

  private static func event(_ length: String, _ audience: String = "{}") -> String {
    #"live=[{"name": "final", "start": "20:00", "length": "\#(length)", "audience": \#(audience)}]"#
  }

  private func series(_ metric: String, of results: PlatformResults) -> [Double] {
    results.timeseries.filter { $0.metric == metric && $0.entity == "all" }.map(\.value)
  }

  private func expectTwoWaves(fidelity: String, line: String) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=\(fidelity)", "duration=20min", "viewers.sample_rate=50", Self.event("20min"),
        "live.0.segment=6s", "live.0.latency=19s", "viewers.access.0.rate=8Mbit/s", "viewers.access.0.line=\(line)",
        Self.curve(["20:00": 0, "20:05": 20_000, "20:10": 8_000, "20:15": 16_000, "20:15:30": 1_000]),
      ])
    let stated = [10_000.0, 14_000, 12_000, 1_750]
    #expect(zip(series("stated_viewers", of: results), stated).allSatisfy { abs($0 - $1) < 1 })
    let watching = series(fidelity == "caches" ? "live_concurrency" : "concurrency", of: results)
    #expect(watching.count == 4 && zip(watching, stated).allSatisfy { abs($0 - $1) < 600 }, "\(watching)")
  }

  @Test("viewers follow two waves and a mass exit", arguments: ["fast", "caches"], ["fixed", "mobile"])
  func followsCurve(fidelity: String, line: String) throws { try expectTwoWaves(fidelity: fidelity, line: line) }

  @Test("they do so in exact mode too", .long, arguments: ["fixed", "mobile"])
  func releaseTierFollowsCurveExactly(line: String) throws { try expectTwoWaves(fidelity: "exact", line: line) }

  @Test("the curve of a channel repeats daily, is scaled to its viewers, and has the turnover of 'stay'")
  func dailyCurve() throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=caches", "duration=3d", "warmup=1d", "output.interval=12h",
        #"live=[{"name": "tv", "audience": {"viewers": 4000, "stay": "6h"}}]"#,
        Self.curve(["02:00": 0, "14:00": 10]),
      ])
    // From 20:00 to 08:00 the curve falls from half of its peak to zero, and rises to half of it again.
    let watching = series("live_concurrency", of: results).suffix(4)
    #expect(zip(watching, [1_000.0, 3_000, 1_000, 3_000]).allSatisfy { abs($0 / $1 - 1) < 0.05 }, "\(watching)")
    #expect(abs(results.value("sessions") / (2 * (4_000 + 2_000 * 4)) - 1) < 0.03)
  }

  @Test("a channel keeps its audience on mobile lines", arguments: ["fast", "caches"])
  func replacesViewers(fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=\(fidelity)", "duration=1h", "viewers.sample_rate=20", "viewers.access.0.rate=5Mbit/s",
        "viewers.access.0.line=mobile", #"live=[{"name": "tv", "audience": {"viewers": 4000, "drop_out": 0}}]"#,
      ])
    let watching = series(fidelity == "caches" ? "live_concurrency" : "concurrency", of: results)
    #expect(results.value("sessions") > 5_000 && abs((watching.last ?? 0) / 4_000 - 1) < 0.06, "\(watching)")
  }

  @Test("a channel without a length keeps its stated viewers")
  func steadyAudience() throws {
    let results = try TestPlatform.run(
      Self.platform + ["fidelity=caches", "duration=2h", #"live=[{"name": "tv", "audience": {"viewers": 4000}}]"#])
    #expect(abs((series("live_concurrency", of: results).last ?? 0) / 4_000 - 1) < 0.01)
  }

  @Test(
    "who gives up in an outage with nowhere to go is missing until they try again after its end", arguments: [1, 5])
  func gap(rate: Int) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=fast", "duration=15min", "output.interval=1min", "viewers.patience.return_delay=20s",
        "viewers.sample_rate=\(rate)",
        Self.event("1h", #"{"viewers": 1000, "rise": "10s", "fall": "10s", "drop_out": 0}"#),
        #"failures=[{"at": "20:02", "what": "edge-site", "which": [0], "duration": "9min"}]"#,
      ])
    let (watching, missing) = (series("concurrency", of: results), series("missing_viewers", of: results))
    // Of the 500 viewers of the failed site, about 15 % outwait the time-shift window, and then do not give up.
    #expect(abs(missing[10] / 425 - 1) < 0.12)
    #expect(abs((watching[10] + missing[10]) / watching[1] - 1) < 0.03)
    #expect(missing[14] == 0 && abs(watching[14] / watching[1] - 1) < 0.02, "\(watching)")
    #expect(abs(results.value("missing_viewers_peak") / missing[10] - 1) < 0.02)
    #expect(abs(results.value("missing_viewing_hours") / (missing.reduce(0, +) / 60) - 1) < 1e-6)
  }

  @Test("weighted visits give the bytes, the peak and the requests of single ones", arguments: ["fast", "caches"])
  func weights(fidelity: String) throws {
    let runs = try ["1", "auto"].map { weight in
      try TestPlatform.run(
        Self.platform + [
          "fidelity=\(fidelity)", "viewers.sample_rate=2000", "viewers.live_weight=\(weight)", Self.vendor,
          "cdn.providers.0.share=0.3", "network.edge_link=10Tbit/s", Self.event("1h", #"{"viewers": 400000}"#),
        ])
    }
    for metric in ["edge_bytes", "provider_bytes", "requests", "sessions", "provider_sessions", "provider_peak_gbps"] {
      #expect(abs(runs[1].value(metric) / runs[0].value(metric) - 1) < 0.01, "\(metric)")
    }
    #expect(runs[1].value("edge_bytes") != runs[0].value("edge_bytes"))
  }

  @Test("sixty million viewers overflow no counter")
  func largeAudience() throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=caches", "duration=3h", "network.edge_link=500Tbit/s", "cdn.edge.sites=1",
        Self.event("3h", #"{"viewers": 60000000, "drop_out": 0}"#),
      ])
    #expect(abs(results.value("sessions") / 60e6 - 1) < 0.001 && results.value("edge_bytes") > 3e17)
  }

  @Test("a weekly event is billed 30/7 times, and a failure in it once", arguments: [false, true])
  func recurrence(hasFailure: Bool) throws {
    let failure = #"failures=[{"at": "20:00", "what": "edge-site", "which": [0], "duration": "1h"}]"#
    func egress(_ settings: [String]) throws -> Double {
      let common = Self.platform + ["fidelity=caches", Self.event("1h", #"{"viewers": 20000}"#)]
      return try TestPlatform.runWithBill(common + settings).value("cost_per_month_egress")
    }
    let (once, failed) = (try egress([]), try egress(hasFailure ? [failure] : []))
    let weekly = try egress(["live.0.every=7d"] + (hasFailure ? [failure] : []))
    #expect(abs((weekly - failed) / once / (30.0 / 7 - 1) - 1) < 0.01 && (failed < 0.6 * once) == hasFailure)
  }

  @Test("a recurring event raises a percentile that a single one does not reach")
  func percentile() throws {
    let settings =
      Self.platform + [
        "fidelity=caches", Self.event("3h", #"{"viewers": 2000, "drop_out": 0}"#),
        #"cdn.prices.owned={"peering": {"per_mbps": 1}}"#,
      ]
    let bills = try ["null", "2d"].map {
      try TestPlatform.runWithBill(settings + ["live.0.every=\($0)"]).value("cost_per_month_peering")
    }
    #expect(bills[0] == 0 && abs(bills[1] / 8_400 - 1) < 0.1, "\(bills)")
  }

  @Test("the bill of an event that overflows is that of the whole event played", .long, arguments: ["dns", "manifest"])
  func slowTierPlaysOverflow(steering: String) throws {
    let settings =
      Self.platform + [
        "fidelity=fast", "viewers.sample_rate=20", "network.edge_link=15Gbit/s", Self.vendor,
        #"cdn.overflow={"above": 0.8}"#, #"cdn.steering={"by": "\#(steering)", "ttl": "20s"}"#,
        Self.event("30min", #"{"viewers": 10000, "drop_out": 0}"#),
      ]
    let bills = try [["duration=35min"], ["duration=10min"], ["fidelity=caches", "duration=2d", "warmup=1d"]].map {
      try TestPlatform.runWithBill(settings + $0).value("cost_per_month_overflow")
    }
    #expect(bills.allSatisfy { abs($0 / bills[0] - 1) < 0.1 }, "\(bills)")
  }

  @Test(
    "a wrong audience is refused with its place",
    arguments: [
      (curve(["20:10": 5, "20:05": 9, "20:20": 1]), "live.0.audience.curve[2].at"),
      (curve(["20:00": 0, "21:30": 0, "22:00": 9]), "live.0.audience.curve"),
      (#"live.0={"name": "tv", "every": "7d"}"#, "live.0.every"), ("viewers.live_weight=many", "viewers.live_weight"),
    ])
  func refused(setting: String, place: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario([Self.event("1h"), setting]) }
    #expect("\(String(describing: error))".contains(place))
  }
}
