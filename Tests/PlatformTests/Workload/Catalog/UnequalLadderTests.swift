import CDNModel
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Titles with unequal ladders")
struct UnequalLadderTests {
  private static let ladders: [(kbps: [Int64], segmentS: Int64)] = [
    ([400, 2_400], 4), ([300, 700, 1_400, 2_800, 5_000], 2), ([1_000], 6), ([500, 1_500, 3_000], 4),
  ]

  private static let pattern: SegmentPattern = {
    let all = ladders.map { kbps, seconds in
      SegmentPattern(
        segmentDuration: .seconds(Double(seconds)), videoBytes: kbps.map { [$0 * seconds * 125] }, audioBytes: [0])
    }
    var first = all[0]
    first.others = Array(all.dropFirst())
    first.sharedEncodes = all.count
    return first
  }()

  private func scenario(_ overrides: [String]) throws -> Scenario {
    try TestPlatform.scenario(
      [
        "catalog.rungs=[]", "catalog.titles=12", "catalog.complexity_cv=0", "duration=6min", "viewers.memberships=1000",
        "network.edge_link=20Gbit/s", "network.origin_link=20Gbit/s", "viewers.premiere=null",
        #"catalog.codecs=[{"name": "h264"}, {"name": "hevc", "rate": 0.5, "titles": 0.5}]"#,
      ] + overrides
    )
  }

  private func run(_ overrides: String...) throws -> PlatformResults {
    var options = RunOptions.cutShort()
    options.restarts = false
    let world = try World(scenario: scenario(overrides), pattern: Self.pattern, identity: RunIdentity(seed: 1))
    return try PlatformResults(world.run(options))
  }

  @Test("the origin keeps each title's own rungs, and no others")
  func storage() throws {
    let catalog = Catalog.shared(scenario: try scenario([]), pattern: Self.pattern, identity: RunIdentity(seed: 1))
    for title in 0..<catalog.titleCount {
      let kbps = Self.ladders[title % 4].kbps
      #expect(catalog.files(ofTitle: title).count == kbps.count * (title < 6 ? 2 : 1))
      let bytes = Double(kbps.reduce(0, +)) * 125 * catalog.length(ofTitle: title).seconds * (title < 6 ? 1.5 : 1)
      #expect(Double(catalog.originBytes(ofTitle: title)) == bytes)
    }
  }

  @Test("players reach the top of each ladder, and never go beyond it", arguments: Fidelity.allCases)
  func requests(fidelity: Fidelity) throws {
    let live = #"live=[{"name": "final", "audience": {"viewers": 10, "rise": "10s"}}]"#
    let results = try run("fidelity=\(fidelity.rawValue)", "player.cmcd_sample=1", "viewers.memberships=400", live)
    var tops = [Int](repeating: 0, count: 5)
    for request in results.requests ?? [] {
      let ladder = request.key.title < 12 ? request.key.title % 4 : 4
      tops[ladder] = max(tops[ladder], request.key.representation % 5)
    }
    #expect(tops == [1, 4, 0, 2, 1])
  }

  @Test(
    "every fidelity has the traffic and the video quality of exact mode", .long,
    arguments: ["fidelity=fast", "fidelity=caches"], ["lru", "hot-title-placement"])
  func slowTierFidelities(fidelity: String, policy: String) throws {
    let exact = try run("cdn.edge.policy=\(policy)")
    let other = try run("cdn.edge.policy=\(policy)", fidelity)
    #expect(abs(other.value("edge_bytes") / exact.value("edge_bytes") - 1) < 0.05)
    #expect(abs(other.value("byte_hit_ratio") - exact.value("byte_hit_ratio")) < 0.03)
    #expect(abs(other.value("picture_quality") - exact.value("picture_quality")) < 2)
  }
}
