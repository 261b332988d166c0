import Foundation
import Platform
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import SelfChecks
@testable import Studies

@Suite("Warnings about slices and visits")
struct ShortcutWarningTests {
  private static let slice = [
    #"cdn.edge.sites=[{"name": "east", "region": "x"}, {"name": "west", "region": "y"}]"#,
    #"regions=[{"name": "x"}, {"name": "y"}]"#, "scale.fraction=0.5",
  ]

  private func file(_ settings: [String]) throws -> ScenarioFile { try .smoke(settings) }

  private func warnings(_ settings: [String]) throws -> [RunWarning] {
    ScenarioFile.warningsOfShortcuts(in: [try file(settings)])
  }

  @Test(
    "a slice of equal sites has no warning",
    arguments: [
      "cdn.edge.sites.west.disk=40GB", "regions.1.access=[2, 5, 3]", #"cdn.regional={"count": 2}"#,
      #"network.shared_links=[{"name": "port", "capacity": "9Gbit/s", "regions": ["x", "y"], "contract": {"per_mbps": 1}}]"#,
      #"failures=[{"at": "20:10", "what": "edge-site", "duration": "1min"}]"#,
    ])
  func alike(setting: String) throws { #expect(try warnings(Self.slice + [setting]).isEmpty) }

  @Test(
    "a slice names what it leaves out",
    arguments: [
      ("cdn.edge.sites.west.disk=1GB", "unlike-sites", "west, but the sites differ in disk"),
      ("regions.1.time_zone=-9", "unlike-sites", "time_zone"),
      (
        #"network.shared_links=[{"name": "port", "capacity": "9Gbit/s", "sites": ["west"], "contract": {"per_mbps": 1}}]"#,
        "unlike-sites", "contract of port"
      ),
      (
        #"failures=[{"at": "20:10", "what": "edge-site", "which": [0], "duration": "1min"}]"#, "partial-slice",
        "failures[0]"
      ),
    ])
  func unlike(setting: String, code: String, words: String) throws {
    let found = try warnings(Self.slice + [setting])
    #expect(found.map(\.code) == [code] && found[0].text.contains(words))
    #expect(try warnings(Self.slice + [setting, "scale.fraction=1"]).isEmpty)
  }

  @Test("a slice cuts through a shared cache only if all its sites are too much work")
  func sharedCache() throws {
    let shared = Self.slice + [#"cdn.regional={"count": 1}"#]
    #expect(try file(shared).scenario.simulatedEdgeSites == 2 && warnings(shared).isEmpty)
    let found = try warnings(shared + ["viewers.memberships=100000"])
    #expect(found.map(\.code) == ["partial-slice"] && found[0].text.contains("cdn.regional"))
  }

  @Test("a channel with a time of day but no length is reported")
  func events() throws {
    let channel = #"live=[{"name": "final", "audience": {"viewers": 10, "at": "20:06"}}]"#
    #expect(try warnings([channel]).map(\.code) == ["no-length"])
    #expect(try warnings([channel, "live.0.length=2h"]).isEmpty)
  }

  @Test("a difference must lie within its bound and three standard errors")
  func bounds() {
    func agrees(_ bound: ComparedValue.Bound, _ values: Double...) -> Bool {
      ComparedValue(name: "", bound: bound, runs: values.map { ($0, 0.5) }).agrees
    }
    #expect(agrees(.hitRatio, 0.514) && !agrees(.hitRatio, 0.484) && !agrees(.total, .nan))
    #expect(agrees(.total, 0.524) && !agrees(.total, 0.526) && agrees(.peak, 0.43) && !agrees(.peak, 0.42))
    #expect(agrees(.total, 0.54, 0.56) && !agrees(.total, 0.55, 0.57))
  }

  @Test("an excuse covers only its metrics, in its direction, and up to its bound")
  func excuses() {
    func passes(_ name: String, _ value: Double) -> Bool {
      let excuse = Excuse("omits_prefetch", ["origin_gbps"], .lower, by: 0.2)
      return ComparedValue(name: name, bound: .total, runs: [(value, 1)], excuses: [excuse]).passes
    }
    #expect(passes("origin_gbps", 0.76) && passes("origin_gbps", 1.04) && passes("edge_gbps", 0.96))
    #expect(!passes("origin_gbps", 0.74) && !passes("origin_gbps", 1.06) && !passes("edge_gbps", 0.9))
    #expect(!passes("origin_gbps", .nan))
  }

  /// The fixture keeps one platform for each pair, so that new draws do not change this test.
  @Test("each shortcut agrees with its reference", .long, arguments: [1, 2, 4, 5, 6, 7, 8, 9, 10, 13])
  func slowTierAgreement(seed: Int) throws {
    let path = URL(filePath: #filePath).appending(path: "../../Fixtures/agreement.txt").standardized
    let lines = try String(contentsOf: path, encoding: .utf8).split(separator: "\n")
    let settings = try #require(lines.first { $0.hasPrefix("\(seed) ") }).split(separator: " ").dropFirst()
    let platform = PlayedEvening(settings: settings.map(String.init), otherCaches: "cdn.edge.disk_factor=0.5")
    let finding = try AgreementStudy(around: file([])).finding(seed: seed, on: platform).text
    #expect(finding.contains(": ok\n") && finding.contains("% (bound "), "\(finding)")
  }

  @Test("the platforms of swarm --agree are valid", .long)
  func releaseTierOrdinaryPlatforms() throws {
    for seed in 1..<500 {
      let platform = PlayedEvening(seed: seed)
      for more in [
        [], platform.shadowedCache + [platform.otherCaches], platform.channel, platform.load, platform.upstream,
        platform.liveTrouble, platform.brownout,
      ] {
        #expect(throws: Never.self, "seed \(seed)") { try file(platform.settings + more) }
      }
      #expect(try platform.otherCaches.hasPrefix("cdn.edge.") == file(platform.settings).scenario.cdn.edge.ownsSites)
    }
  }

  @Test("a shadow warns of an origin outage that outlasts the buffers", arguments: ["5s", "1min"])
  func shadowOutage(length: String) throws {
    let common = [
      "duration=9min", "scale.viewers=0.1", #"failures=[{"at": "20:03", "what": "origin", "duration": "\#(length)"}]"#,
    ]
    let designs = try [("base", common), ("ttl", common + ["cdn.edge.ttl=1min"])].map { name, settings in
      Configuration([("", name)], file: try file(settings))
    }
    var study = CompareStudy(configurations: designs, replications: 1)
    try study.useShadows()
    let runs = try study.firstReplications(on: RunScheduler(jobs: 1))
    let warns = runs.map { MetricSummary([$0]).warnings(of: "").contains { $0.code == "shadow-origin-outage" } }
    #expect(warns[1] == (length == "1min"))
  }

  @Test("only what is simulated may be varied")
  func varied() throws {
    func vary(_ setting: String) throws {
      try SliceCheck.refuseVaryingWhatIsLeftOut([file(Self.slice).scenario, file(Self.slice + [setting]).scenario])
    }
    for setting in ["cdn.edge.sites.east.disk=1GB", "cdn.edge.disk=1GB", "scale.fraction=1"] { try vary(setting) }
    for setting in ["cdn.edge.sites.west.disk=1GB", "regions.1.time_zone=3"] {
      #expect(throws: InputError.self) { try vary(setting) }
    }
  }
}
