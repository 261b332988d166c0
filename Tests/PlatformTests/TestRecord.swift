import SimEngine
import ViewingData

@testable import PlatformCore
@testable import PlatformRunners
@testable import Scenarios

/// Scenarios with a table of sessions: two sites, and 200 titles of ten minutes.
enum TestRecord {
  static let day = 86_400.0

  /// A session every two minutes, at each site in turn.
  static func sessions(days: Double, title: (_ day: Double, inout RandomStream) -> Int) -> [ListedSession] {
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "record"))
    return stride(from: 60, to: days * day, by: 120).enumerated().map { number, time in
      var session = ListedSession(arrivedS: time, site: number % 2)
      session.title = title(time / day, &stream)
      session.watchS = 300
      return session
    }
  }

  /// The 20 titles with the lowest weights, all the time.
  static func steady(days: Double) -> [ListedSession] { sessions(days: days) { 180 + $1.below(20) } }

  /// Half of the sessions watch ten lasting titles, and the others the five releases of their day.
  static func changing(days: Double, releaseHour: Double = 24) -> [ListedSession] {
    sessions(days: days) { $1.chance(0.5) ? $1.below(10) : 10 + 5 * Int($0 + 1 - releaseHour / 24) + $1.below(5) }
  }

  static func scenario(_ sessions: [ListedSession], _ overrides: [String] = []) throws -> Scenario {
    var scenario = try TestPlatform.scenario(
      [
        "fidelity=caches", "start=00:00", "duration=6d", "warmup=4d", "viewers.premiere=null", "viewers.memberships=0",
        "catalog.titles=200", "viewers.sessions=sessions.csv", "cdn.sample_rate=7", "output.interval=6h",
        #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#,
        #"cdn.edge={"sites": [{"name": "a"}, {"name": "b"}], "disk": "12GB", "prefill": "empty", "forecaster": "nightly"}"#,
      ] + overrides)
    scenario.catalog.listed = (0..<200).map { ListedTitle(name: "t\($0)", lengthS: 600, weight: Double(200 - $0)) }
    scenario.viewers.listed = sessions
    return scenario
  }

  static func world(_ scenario: Scenario) -> WorldPlan {
    let identity = RunIdentity(seed: 1)
    return WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
      pattern: TestPlatform.pattern, identity: identity)
  }

  /// The sessions that a site gets during the run.
  static func simulated(_ scenario: Scenario, site: Int = 0) -> [RecordedSession] {
    world(scenario).recorded.map {
      Array(SessionCursor($0.sessions, site: site, period: .zero..<(.zero + scenario.duration)))
    } ?? []
  }
}
