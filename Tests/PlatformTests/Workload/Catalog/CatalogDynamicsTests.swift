import CDNModel
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Releases, drift and episodes")
struct CatalogDynamicsTests {
  private static let releases = [
    "catalog.titles=500", #"catalog.releases={"per_day": 24, "boost": 10, "rise": "3h", "half_life": "5h"}"#,
    "viewers.premiere=null", "duration=20h",
  ]
  private static let series = [
    #"catalog.lengths=[{"share": 1, "mean": "1min", "cv": 0.2, "episodes": 5}]"#, "viewers.complete_share=0.8",
    #"viewers.next_episode={"share": 0.8}"#, "viewers.premiere=null", "viewers.earlier=20min", "warmup=0s",
    "network.edge_link=100Gbit/s", "cdn.edge.disk=1TB", "viewers.memberships=6000",
  ]

  private func catalog(_ overrides: [String]) throws -> Catalog {
    Catalog.shared(
      scenario: try TestPlatform.scenario(overrides), pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
  }

  /// The first title that is released during the run, and the hour of that.
  private func firstRelease(_ timeline: PopularityTimeline) throws -> (title: Int, hour: Double) {
    let title = try #require((0..<timeline.titleCount).first { !timeline.isAvailable($0, at: .zero) })
    return (
      title, Double(try #require((1...20).first { timeline.isAvailable(title, at: .seconds(Double($0) * 3_600)) }))
    )
  }

  @Test("a release has no demand before it, peaks after its rise, and then halves with its half-life")
  func life() throws {
    let catalog = try catalog(Self.releases)
    let timeline = try #require(catalog.popularity.timeline)
    let (title, hour) = try firstRelease(timeline)
    func weight(_ later: Double) -> Double {
      timeline.weights(ranks: catalog.popularity.rankWeights, at: .seconds((hour + later) * 3_600))[title]
    }
    let rank = weight(0) - 0.04 / 4
    #expect(weight(-1) == 0 && catalog.popularity.weights[title] == 0)
    #expect(abs(weight(3) - rank - 0.04) < 1e-9 && abs(weight(8) - rank - 0.02) < 1e-9)
  }

  @Test("the releases do not depend on the length of the history or of the run")
  func sameReleases() throws {
    let short = try catalog(Self.releases + ["catalog.drift=0.2", "duration=3h"])
    let long = try catalog(Self.releases + ["catalog.drift=0.2", "cdn.history=9d"])
    #expect(
      short.regularCount < long.regularCount
        && short.popularity.weights == Array(long.popularity.weights.prefix(short.titleCount)))
    #expect((0..<short.titleCount).allSatisfy { short.segments(ofTitle: $0) == long.segments(ofTitle: $0) })
  }

  @Test("placement knows the demand at its last fill and the announced releases only", arguments: [0, 1])
  func placement(announced: Int) throws {
    let settings =
      Self.releases + [
        "catalog.releases.announced=\(announced)", "cdn.edge.policy=hot-title-placement", "cdn.edge.disk=100GB",
        "cdn.last_fill=10:00",
      ]
    let (scenario, catalog) = (try TestPlatform.scenario(settings), try catalog(settings))
    let timeline = try #require(catalog.popularity.timeline)
    let servers = try FileRanking(scenario: scenario, catalog: catalog, demand: ArrivalRates(scenario: scenario))
      .makeServers(scenario.cdn.edge.cache, seed: 1)
    let placed = servers.placed(on: 0)
    let later = (0..<timeline.titleCount).filter {
      !timeline.isAvailable($0, at: .seconds(-10 * 3_600)) && timeline.isAvailable($0, at: .seconds(10 * 3_600))
    }
    let held = later.count { placed.contains(.wholeFile(title: $0, representation: 1)) }
    #expect(later.count > 10 && (announced == 0 ? held == 0 : held > later.count / 2), "\(held) of \(later.count)")
  }

  @Test("viewers go on to the next episode, and sessions_per_day counts every one", arguments: ["exact", "fast"])
  func episodes(fidelity: String) throws {
    let results = try TestPlatform.run(Self.series + ["fidelity=\(fidelity)"])
    #expect(abs(results.value("sessions") / (6_000 * 40 / 144) - 1) < 0.08, "\(results.value("sessions"))")
    let byName = Dictionary(uniqueKeysWithValues: results.sessions.map { ([$0.site, Int($0.number)], $0) })
    var followed = 0
    for session in results.sessions where session.number > 1_000_000_000 {
      let before = try #require(byName[[session.site, Int(session.number) - 1_000_000_000]])
      #expect(before.ending == .watched && session.title == before.title + 1 && session.title % 5 != 0)
      #expect(
        session.offset == .zero && session.accessClass == before.accessClass && session.roundTrip == before.roundTrip)
      let end = before.arrivedAt + (before.startupDelay ?? .zero) + before.played + before.stalled
      #expect(abs((session.arrivedAt - end).seconds - 60) < 0.1)
      followed += 1
    }
    #expect(followed > 300)
  }

  @Test("a rollback forgets the episodes that were planned")
  func rollback() throws {
    var identity = RunIdentity(seed: 1)
    identity.checksRollback = true
    let settings = Self.series + ["fidelity=fast", "duration=5min"]
    #expect(try TestPlatform.run(settings, identity: identity).digest == TestPlatform.run(settings, jobs: 2).digest)
  }

  @Test("next episodes without series, and a timeline past the limit, are refused")
  func refusals() {
    #expect(throws: InputError.self) { try TestPlatform.scenario(#"viewers.next_episode={"share": 0.5}"#) }
    for dynamics in ["catalog.drift=1", "catalog.releases.per_day=20000"] {
      #expect(throws: InputError.self) {
        try TestPlatform.scenario(dynamics, "catalog.titles=2000000", "fidelity=caches", "duration=100d", "warmup=93d")
      }
    }
  }
}
