import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampling rates by group of sites")
struct SamplingGroupTests {
  private static let failure = #"failures=[{"at": "20:04", "what": "edge-site", "which": [1, 3], "duration": "3min"}]"#

  /// The rates that "auto" chooses for 40 sites, each of whose links has room for a third more.
  private func rates(_ overrides: String...) throws -> [Int] {
    let large = [
      "fidelity=fast", "viewers.sample_rate=auto", "cdn.edge.sites=40", "viewers.memberships=10000000",
      "viewers.premiere=null", "network.edge_link=300Gbit/s", "cdn.steering={}",
    ]
    let scenario = try TestPlatform.scenario(large + overrides + ["scale.viewers=1"])
    let sample = ViewerSample(scenario: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, seed: 1)
    return (0..<40).map(sample.rate(ofSite:))
  }

  @Test("sites that fail form a group with those that take their viewers, and a vendor joins all")
  func groups() throws {
    func leaders(_ overrides: String...) throws -> [Int] {
      let scenario = try TestPlatform.scenario(["cdn.edge.sites=7", "cdn.steering={}", Self.failure] + overrides)
      return ExchangeGroups(scenario, steering: Steering(scenario: scenario, sites: 7)) { _ in false }.leaders
    }
    #expect(try leaders() == [0, 0, 0, 0, 0, 5, 6])
    #expect(try leaders("failures.0.which=[5]") == [0, 1, 2, 3, 4, 4, 4])
    #expect(try Set(leaders(#"cdn.providers=[{"name": "v"}]"#, "cdn.overflow={}")) == [0])
  }

  @Test("\"auto\" plays more viewers around a link that may fill, and no more for the back end")
  func automatic() throws {
    let ample = try rates()[0]
    let small = (0..<40).map { $0 < 5 ? #"{"share": 1, "link": "3Gbit/s"}"# : #"{"share": 50}"# }
    let incident = try rates(
      Self.failure, "cdn.edge.sites=[\(small.joined(separator: ","))]", "network.edge_link=9Tbit/s")
    #expect(Set(incident[..<5]).count == 1 && incident[0] < ample && Set(incident[5...]) == [ample], "\(incident)")
    // As many sessions in a whole evening; a short run plays more at every site, to reach its least number.
    let evening = try rates("services={}", "duration=4h", "viewers.sessions_per_day=1.667")
    #expect(Set(evening).count == 1)
  }

  @Test("with two unlike groups and rates, the intervals contain the value with everyone played", .long)
  func slowTierCoverage() throws {
    let sites = ["slow", "slow", "fast", "fast"].map { #"{"region": "\#($0)"}"# }
    let platform =
      ViewerSampleTests.platform + [
        "cdn.edge.sites=[\(sites.joined(separator: ","))]", "viewers.memberships=24000", "network.edge_link=100Gbit/s",
        "network.origin_link=100Gbit/s",
        #"regions=[{"name": "slow", "access": [3, 1]}, {"name": "fast", "access": [1, 3]}]"#,
        #"viewers.access.0={"share": 1, "rate": "1500kbit/s", "rate_cv": 0.3, "line": "mobile"}"#,
      ]
    var covered = ["mean_bitrate_kbps": 0, "rebuffer_ratio": 0]
    for seed in 1...UInt64(20) {
      let identity = RunIdentity(seed: seed)
      let everyone = try TestPlatform.run(platform, identity: identity)
      let scenario = try TestPlatform.scenario(platform + ["viewers.sample_rate=12"])
      var sample = ViewerSample(scenario: scenario, pattern: TestPlatform.pattern, edgeTrace: nil, seed: seed)
      for site in 0...1 { sample.lower(site, to: 4, because: nil) }
      var options = RunOptions.cutShort()
      options.viewerSample = sample
      let sampled = try PlatformResults(
        World(scenario: scenario, pattern: TestPlatform.pattern, identity: identity).run(options))
      #expect(sampled.value("viewer_denser_sites") == 2 && sampled.value("viewer_sample_rate_lowest") == 4)
      for metric in covered.keys
      where abs(sampled.value(metric) - everyone.value(metric)) <= 2.04 * sampled.value("\(metric)_se") {
        covered[metric]? += 1
      }
    }
    print("seeds covered:", covered)
    #expect(covered.values.allSatisfy { $0 >= 17 }, "\(covered)")
  }
}
