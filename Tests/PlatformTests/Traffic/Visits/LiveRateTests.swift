import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampling of live crowds")
struct LiveRateTests {
  private static let vendor = [
    #"cdn.providers=[{"name": "vendor", "contracts": [{"per_gb": [{"price": 1}]}]}]"#, #"cdn.overflow={"above": 0.9}"#,
  ]

  private func sample(_ scenario: Scenario) -> ViewerSample {
    ViewerSample(scenario: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, seed: 1)
  }

  @Test("a small link does not give its rate to a large site")
  func rateOfEachSite() throws {
    let sites = #"cdn.edge.sites=[{"share": 1, "link": "4Gbit/s"}, {"share": 500}]"#
    let crowd = [sites, "network.edge_link=2Tbit/s", "live.0.audience.viewers=1000000", "viewers.sample_rate=auto"]
    let sample = try sample(TestPlatform.scenario(LiveVisitTests.final + Self.vendor + crowd))
    #expect(sample.rate(ofSite: 0) > 1 && sample.rate(ofSite: 1) > 2 * sample.rate(ofSite: 0))
  }

  @Test("a run that ends while a crowd arrives plays no more of it than a longer one")
  func shortRun() throws {
    let crowd = LiveVisitTests.final + ["live.0.audience.viewers=300000", "viewers.sample_rate=auto", "warmup=0s"]
    let rates = try ["3min", "30min"].map { try sample(TestPlatform.scenario(crowd + ["duration=\($0)"])).rate }
    #expect(rates[0] >= rates[1])
    #expect(rates[1] > 10)
  }

  @Test("players with different rates at one vendor stand for its whole audience, with any number of threads")
  func mixedRates() throws {
    let platform = LiveVisitTests.final + Self.vendor + ["cdn.providers.0.share=0.6", "live.0.audience.viewers=2400"]
    let everyone = try TestPlatform.run(platform)
    let scenario = try TestPlatform.scenario(platform + ["viewers.sample_rate=8"])
    let runs = try [1, 3].map { jobs in
      var options = RunOptions.cutShort(jobs: jobs)
      options.viewerSample = sample(scenario)
      options.viewerSample?.lower(0, to: 2, because: nil)
      let world = try World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
      return try PlatformResults(world.run(options))
    }
    #expect(runs[0].value("viewer_sample_rate_lowest") == 2 && runs[0].digest.value == runs[1].digest.value)
    for metric in ["hours_played", "provider_bytes", "mean_bitrate_kbps"] {
      #expect(abs(runs[0].value(metric) / everyone.value(metric) - 1) < 0.05, "\(metric)")
    }
  }

  @Test("a live crowd on a full link leaves viewers on demand the traffic that they get when played")
  func onDemandBesideCrowd() throws {
    let platform =
      LiveVisitTests.final + [
        "live.0.audience.viewers=2000", "viewers.memberships=1000", "viewers.earlier=1h",
        "network.edge_link=2500Mbit/s", "network.origin_link=100Gbit/s",
      ]
    let bytes = try [1, 10].map { rate in
      let results = try TestPlatform.run(platform + ["viewers.sample_rate=\(rate)"])
      #expect(results.isComplete)
      let places = Array(results.topology.places)
      return results.accounts.peak(.sent, of: places) - results.accounts.peak(.live, of: places)
    }
    #expect(abs(bytes[1] / bytes[0] - 1) < 0.15, "\(bytes)")
  }

  @Test("a run that ends during a crowded event has the bill of one that plays all of it")
  func continuation() throws {
    let crowd = [
      "network.edge_link=3Gbit/s", "live.0.audience.viewers=3000", "viewers.sample_rate=30",
      "cdn.prices.egress_per_gb=1",
    ]
    let bills = try ["10min", "30min"].map {
      try TestPlatform.runWithBill(LiveVisitTests.final + Self.vendor + crowd + ["warmup=0s", "duration=\($0)"])
        .value("cost_per_month_egress")
    }
    #expect(abs(bills[0] / bills[1] - 1) < 0.002, "\(bills)")
  }
}
