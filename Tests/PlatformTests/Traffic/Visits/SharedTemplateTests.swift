import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Playback templates that runs share")
struct SharedTemplateTests {
  /// What the first sessions of a site take from their templates.
  private func played(_ overrides: [String], isShared: Bool) throws -> [[Int64]] {
    let world = try WorldPlan(
      testing: TestPlatform.scenario(["fidelity=fast", "viewers.access.0.line=mobile"] + overrides))
    let templates =
      isShared
      ? world.visits.templates
      : PlaybackTemplates(scenario: world.scenario, profile: world.profile, identity: world.identity)
    let pilots = world.demand.pilotSessions(inRegion: 0, titles: [0, 20, 40])
    return withExtendedLifetime(templates) {
      (0..<24).map { number in
        let template = templates[templates.variants(for: pilots.plan(number), draw: number)].pointee
        let times = [template.start.firstFrame, template.lead, template.longestStall.length].map(\.nanoseconds)
        return times + template.choices.map { Int64($0.quality) }
      }
    }
  }

  @Test(
    "a run gets the templates that it would play itself, whatever ran before it",
    arguments: [
      ("cdn.edge.policy=sieve", true), ("cdn.edge.disk=1GB", true), ("cdn.history=2d", true),
      ("cdn.sample_rate=7", true), ("viewers.sample_rate=4", true), ("cdn.prices.egress_per_gb=1", true),
      ("player.abr=throughput", false), ("viewers.access.0.rate=1Mbit/s", false),
    ])
  func independentOfEarlierRuns(change: String, keepsTemplates: Bool) throws {
    let before = try played([], isShared: true)
    let own = try played([change], isShared: false)
    #expect(try played([change], isShared: true) == own)
    #expect((own == before) == keepsTemplates)
  }
}
