import CDNModel
import ReferenceData
import ScenarioFiles
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// `catalog.manifest` names a title of which only the segment sizes are known.
@Suite("A catalog from segment sizes")
struct ScenarioTitleTests {
  private func crowd(_ overrides: [ScenarioOverride] = []) throws -> ScenarioFile {
    try ScenarioFile(path: Reference.path("real/crowd/crowd.json"), overrides: overrides)
  }

  @Test("the sizes of the title are those of the catalog")
  func sizes() throws {
    let pattern = try crowd().pattern
    #expect(pattern.segmentDuration == .seconds(4))
    #expect(pattern.videoBytes.count == 5 && pattern.patternLength == 50)
    #expect(pattern.videoBytes.map { $0[0] } == [99_486, 215_270, 383_413, 754_319, 1_396_702])
    #expect(pattern.audioBytes.allSatisfy { $0 == 0 })
  }

  @Test("a file that is neither a manifest nor a title is refused")
  func neither() {
    let table = ScenarioOverride(path: "catalog.manifest", value: "cubic-real.csv", origin: "test")
    #expect(throws: InputError.self) { try crowd([table]) }
  }

  @Test("a real crowd on one link behind one cache gets as many hits and as good a picture as the simulated one")
  func realCrowd() throws {
    // The real clients came when the simulated ones did, by the same numbers; those of the warm-up are left out.
    let real = try Reference.table("real/crowd/cubic-real.csv").filter { Double($0["arrived_s"] ?? "") ?? 0 >= 120 }
    let viewers = Set(real.compactMap { UInt64($0["session"] ?? "") })
    let file = try crowd()
    let results = try PlatformResults(
      World(scenario: file.scenario, pattern: file.pattern, identity: RunIdentity(seed: 5)).run(jobs: 1))
    let simulated = try #require(results.requests).filter { viewers.contains(UInt64($0.session.number)) }
    let qualities = real.flatMap { ($0["qualities"] ?? "").compactMap(\.wholeNumberValue) }
    #expect(viewers.count == 103 && abs(simulated.count - qualities.count) < 150)

    let hits = real.reduce(0) { $0 + (Int($1["hits"] ?? "") ?? 0) }
    let hitsHere = simulated.count { if case .cache(let outcome) = $0.outcome { outcome.isHit } else { false } }
    let ratio = Double(hitsHere) / Double(simulated.count)
    #expect(abs(ratio - Double(hits) / Double(qualities.count)) < 0.01, "\(ratio)")

    let kbps = [151.26, 297.737, 578.711, 1174.848, 2371.248]
    func mean(_ qualities: [Int]) -> Double { qualities.reduce(0) { $0 + kbps[$1] } / Double(qualities.count) }
    let bitrate = mean(simulated.map(\.key.representation)) / mean(qualities)
    #expect(abs(bitrate - 1) < 0.02, "\(bitrate)")

    // Those who came while the link was full waited behind its queue.
    let waits = real.compactMap { Double($0["startup_s"] ?? "") }.sorted()
    let waitsHere = results.sessions.filter { viewers.contains($0.number) }.compactMap { $0.startupDelay?.seconds }
      .sorted()
    for share in [0.5, 0.95] {
      let ratio = waitsHere[Int(share * Double(waitsHere.count))] / waits[Int(share * Double(waits.count))]
      #expect(abs(ratio - 1) < 0.15, "\(ratio) at \(share)")
    }
  }
}
