import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Viewers who come back")
struct ReturnTests {
  private static let platform =
    FullLinkTests.platform + ["duration=9min", "warmup=0s", "viewers.patience.return_delay=30s"]
  private static let small = "viewers.memberships=3000"

  private func run(_ what: String, share: Double, _ overrides: String...) throws -> PlatformResults {
    let failure = #"failures=[{"at": "20:02", "what": "\#(what)", "duration": "2min"}]"#
    return try TestPlatform.run(
      Self.platform + [failure, "viewers.patience.return_share=\(share)"] + overrides, tolerance: .infinity)
  }

  private func departures(_ results: PlatformResults) -> Double {
    ["left_at_startup", "left_in_stall", "left_after_jump"].reduce(0) { $0 + results.value($1) }
  }

  @Test(
    "the share of those who give up returns through the gateway, in every mode", .long,
    arguments: ["origin", "edge-site", "gateway"])
  func slowTierShare(what: String) throws {
    let runs = try ["fidelity=exact", "viewers.sample_rate=1", "viewers.sample_rate=3"].map {
      try run(what, share: 0.6, "services={}", $0)
    }
    for (results, weight) in zip(runs, [1.0, 1, 3]) {
      let left = departures(results)
      let deviation: Double = (0.6 * 0.4 * left * weight).squareRoot()
      #expect(results.isComplete && left > 200)
      #expect(abs(results.value("sessions_returned") - 0.6 * left) < 3 * deviation)
      for metric in ["sessions", "concurrency_mean"] {
        #expect(abs(results.value(metric) / runs[0].value(metric) - 1) < 0.15, "\(metric), weight \(weight)")
      }
    }
    // The calls of a sampled site do not end with a viewer who gives up, so only the returns add to them.
    let without = try run(what, share: 0, "services={}", "viewers.sample_rate=3")
    let extraCalls: Double = (runs[2].value("requests_per_s") - without.value("requests_per_s")) * 540
    #expect(extraCalls > 0.8 * runs[2].value("sessions_returned"))
  }

  @Test("with a share of 0, the delay changes nothing")
  func nobody() throws {
    let plain = try run("origin", share: 0, Self.small)
    #expect(try run("origin", share: 0, Self.small, "viewers.patience.return_delay=5s").digest == plain.digest)
    #expect(try run("origin", share: 1, Self.small).value("hours_played") > plain.value("hours_played"))
  }

  @Test("a viewer returns to the same title and position, a bounded number of times")
  func position() throws {
    let scenario = try TestPlatform.scenario(Self.platform + [Self.small, "viewers.patience.return_share=1"])
    let world = try #require(
      try World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1)).assembly
    ).plan
    let returns = try #require(world.profile.returns)
    let first = world.sessions(ofSite: 0, share: 1)[0].planner.plan(arrival: 1, at: .zero)
    let segment = world.catalog.segmentDuration(ofTitle: first.title)
    let unwatched: Range<SimDuration> = segment * 7 + segment / 2..<segment * 20
    let attempts = Array(
      sequence(first: first) { returns.next(after: $0, unwatched: unwatched, at: .zero)?.plan }.dropFirst())
    #expect(attempts.count == PatienceSettings.mostReturns)
    for plan in attempts { #expect(plan.title == first.title && plan.firstSegment == 7 && plan.watch == segment * 13) }
  }
}
