import Foundation
import ScenarioFiles
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Sampled viewers whose first rendition is cold")
struct ColdRenditionTests {
  private func metrics(fidelity: String) throws -> [String: Double] {
    let settings = [
      "fidelity": fidelity, "network.origin_link": "3.2Gbit/s",
      "player.mix": #"[{"player": "dash.js@5.1", "share": 1}]"#,
      "viewers.access": #"[{"share": 1, "rate": "50Mbit/s"}]"#,
    ]
    let file = try ScenarioFile(
      path: URL(filePath: #filePath).appending(path: "../../../scripts/validate/upstream.json").standardized.path,
      overrides: settings.map { ScenarioOverride(path: $0.key, value: $0.value, origin: "test") })
    var options = RunOptions(jobs: 1)
    options.purpose.isCutShort = true
    let world = try World(scenario: file.scenario, pattern: file.pattern, identity: RunIdentity(seed: 1))
    let summary = try PlatformResults(world.run(options)).summary.filter { $0.entity == "all" }
    return Dictionary(summary.map { ($0.metric, $0.value) }) { first, _ in first }
  }

  /// dash.js replaces its first segment with a better copy.
  ///
  /// Visits that omit the first copy send 12 % too much.
  @Test("behind a full link, a miss of the replaced first request keeps visits low, as it keeps players", .long)
  func slowTierReplacedRequest() throws {
    let (sampled, exact) = (try metrics(fidelity: "fast"), try metrics(fidelity: "exact"))
    #expect(sampled["viewer_sampled_sites"] == 2)
    for metric in ["edge_gbps", "fetched_gbps"] {
      #expect(abs(try #require(sampled[metric]) / #require(exact[metric]) - 1) < 0.05, "\(metric)")
    }
  }
}
