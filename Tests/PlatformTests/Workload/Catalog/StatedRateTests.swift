import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Generated titles keep the stated bit rates")
struct StatedRateTests {
  private func catalog(_ settings: [String]) throws -> Catalog {
    try Catalog.shared(
      scenario: TestPlatform.scenario(settings), pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
  }

  @Test(
    "the traffic does not depend on the spread between titles",
    arguments: [
      ["catalog.titles=1"], ["catalog.titles=4", "catalog.lengths.0.cv=0.8"],
      ["catalog.titles=8", "catalog.lengths.0.episodes=4", #"viewers.next_episode={"share": 0.9}"#],
    ], [1, 2] as [UInt64])
  func traffic(settings: [String], seed: UInt64) throws {
    let common = [
      "fidelity=caches", "duration=1d", "viewers.premiere=null", "viewers.sessions_per_day=10",
      #"viewers.access=[{"share": 1, "rate": "100Mbit/s"}]"#,
    ]
    let rates = try ["0", "0.6"].map {
      try TestPlatform.run(common + settings + ["catalog.complexity_cv=\($0)"], identity: RunIdentity(seed: seed))
        .value("edge_gbps")
    }
    #expect(abs(rates[1] / rates[0] - 1) < 0.025)
  }

  @Test("with releases and drift, the mean holds on every day, and a longer run has the same titles")
  func changingPopularity() throws {
    let common = [#"catalog.releases={"per_day": 2, "boost": 20}"#, "catalog.drift=0.1"]
    let (short, long) = (try catalog(common), try catalog(common + ["duration=10d"]))
    for day in 0...10 {
      let weights = long.popularity.weights(at: .zero + .day * Int64(day))
      let seconds = weights.indices.map { weights[$0] * long.length(ofTitle: $0).seconds }
      let mean = weights.indices.reduce(0) { $0 + seconds[$1] * long.complexity(ofTitle: $1) } / seconds.reduce(0, +)
      #expect(abs(mean - 1) < (day == 0 ? 1e-9 : 0.03))
    }
    let titles = 0..<short.regularCount
    #expect(long.regularCount > short.regularCount)
    #expect(titles.map(short.complexity) == titles.map(long.complexity))
  }
}
