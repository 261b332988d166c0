import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("Effects of failures, and their noise")
struct FailureEffectTests {
  /// About 250 viewers at each of two sites, or 1,000 of whom one in ten is played.
  private static let modes = [
    ["fidelity=exact", "viewers.memberships=2500"],
    ["fidelity=fast", "viewers.memberships=10000", "viewers.sample_rate=10"],
  ]
  private static let common = [
    "duration=14min", "warmup=2min", "viewers.premiere=null", "viewers.earlier=1h", "cdn.history=0s",
    "network.edge_link=10Gbit/s", "network.origin_link=20Gbit/s",
    #"viewers.access=[{"share": 0.3, "rate": "6Mbit/s", "line": "mobile"}, {"share": 0.7, "rate": "50Mbit/s"}]"#,
  ]

  private func run(_ settings: [String], seed: Int) throws -> Replication {
    Replication(try ScenarioFile.smoke(Self.common + settings).run(RunIdentity(seed: UInt64(seed)), jobs: 1))
  }

  private func cut(to remaining: Double, which: String = "[1]") -> String {
    #"failures=[{"at": "20:09", "what": "edge-link", "which": \#(which), "remaining": \#(remaining), "duration": "4min"}]"#
  }

  /// What the summary says about the failures.
  private func report(_ run: Replication) -> String {
    let effects = FailureEffects(ScenarioTimeline(scenario: nil), figures: MetricSummary([run])) { name in
      run.tables.filter { $0.name == name }.flatMap(\.rows.records)
    }
    let worst = effects.worst.map { ([$0.event] + $0.changes.map(\.words)).joined(separator: ": ") }
    return ([worst].compactMap(\.self) + effects.others()).joined(separator: "\n")
  }

  @Test("a link that is cut but stays large enough has an effect in at most 2 of 20 seeds", .long, arguments: modes)
  func releaseTierNoEffect(mode: [String]) throws {
    // Every other seed has no unaffected site to compare with.
    let reports = try (1...20).map {
      report(try run(mode + [cut(to: 0.9, which: $0 % 2 == 0 ? "[]" : "[1]")], seed: $0))
    }
    #expect(reports.count { $0.hasPrefix("No effect beyond noise") } >= 18, "\(reports)")
  }

  @Test("a link that is cut to half of its peak traffic has an effect in all 20 seeds", .long)
  func slowTierFullLink() throws {
    let peak = try #require(try run(Self.modes[0], seed: 1).value(Metrics.edgeLinks.peakUse))
    for seed in 1...20 {
      let text = report(try run(Self.modes[0] + [cut(to: peak / 2)], seed: seed))
      #expect(text.hasPrefix("edge link of edge-1") && text.contains("bit rate fell"), "seed \(seed): \(text)")
    }
  }

  @Test("a premiere that fills all links is not taken for the effect of a failure at one site")
  func premiere() throws {
    let crowd = [
      #"viewers.premiere={"at": "20:09", "sessions": 600, "rise": "30s", "fall": "1min", "length": "15min"}"#,
      "network.edge_link=1600Mbit/s",
    ]
    let run = try run(Self.modes[0] + crowd + [cut(to: 0.999)], seed: 1)
    #expect(try #require(run.value(Metrics.edgeLinks.fullTime)) > 60)
    #expect(report(run) == "No effect beyond noise: edge link of edge-1.")
  }

  @Test("a cache run reports the hits that a site loses with its disks, and nothing about viewers")
  func cacheRun() throws {
    let failure =
      #"failures=[{"at": "21:00", "what": "edge-cache", "which": [0], "remaining": 0.25, "duration": "1h"}]"#
    let text = report(try run(["fidelity=caches", "duration=3h", "warmup=10min", failure], seed: 1))
    #expect(text.contains(#/^edge cache of edge-0 .* for 60 min: byte hit ratio fell from \d+ % to \d+ %$/#), "\(text)")
  }

  @Test("a run that cannot see an effect does not say that there was none")
  func unknownEffect() throws {
    let failure = cut(to: 0.9)
    #expect(
      report(try run(["fidelity=caches", failure], seed: 1))
        == "Effect unknown, because cache-only mode has no simulated players: edge link of edge-1.")
    #expect(
      report(try run(["viewers.memberships=500", "output.interval=6min", failure], seed: 1))
        == "Effect unknown, because output.interval is longer than the failure: edge link of edge-1.")
    let always = #"failures=[{"at": "20:00", "what": "edge-link", "remaining": 0.9, "duration": "1h"}]"#
    #expect(report(try run(["viewers.memberships=500", always], seed: 1)).hasPrefix("Effect unknown, because nobody"))
  }
}
