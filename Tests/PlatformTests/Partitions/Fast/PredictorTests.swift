import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Predictors and their audit")
struct PredictorTests {
  private let caches: CacheHierarchy
  private var edge: CacheContent { caches.edges[0] }
  /// A sampled segment beyond the probe.
  private let key: SegmentKey

  init() throws {
    let scenario = try TestPlatform.scenario(
      "fidelity=fast", "cdn.sample_rate=7", "cdn.edge.prefill=empty", #"cdn.regional={"count": 1, "prefill": "empty"}"#)
    let identity = RunIdentity(seed: 1)
    let plan = try WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
      pattern: TestPlatform.pattern, identity: identity
    ).cachePlan()
    caches = try plan.hierarchy(sites: [0], includesProviders: false)
    let later = SegmentKey(title: 0, representation: 1, segment: 10)
    key = later.at(plan.sample.next(from: later))
  }

  private func predictor() -> CachePredictor {
    var predictor = CachePredictor(edge, prefetchDepth: 0)
    predictor.beginWindow(fetchesAreExact: false)
    return predictor
  }

  private func request(
    _ key: SegmentKey, _ predictor: inout CachePredictor, _ held: inout HeldAnswer, at seconds: Double
  )
    -> CachePredictor.Answer
  {
    predictor.request(key, bytes: edge.bytes(of: key), transferTime: .zero, &held, at: .seconds(seconds)).answer
  }

  @Test("a viewer holds the answer of a sample until the next one, and only samples are logged")
  func holds() {
    edge.store(key, bytes: edge.bytes(of: key), at: .zero)
    var (predictor, held) = (predictor(), HeldAnswer())
    let sources = (0..<9).map { request(key.advanced(by: $0), &predictor, &held, at: Double($0) * 4).source }
    #expect(sources == Array(repeating: .disk, count: 7) + [.fetch, .fetch])
    #expect(predictor.log.map(\.key) == [key, key.advanced(by: 7)] && predictor.fetches.count == 2)
    #expect(edge.tally.requests == 0, "the cache is only read")
  }

  @Test("a request joins a fetch of the same window, and a later one hits")
  func shares() {
    var predictor = predictor()
    let answers = [1, 1.001, 30].map { seconds in
      var held = HeldAnswer()
      return request(key, &predictor, &held, at: seconds)
    }
    #expect(answers.map(\.source) == [.fetch, .fetch, .disk] && answers.map(\.isCoalesced) == [false, true, false])
    #expect(predictor.tally[.fetches] == 1)
  }

  @Test("a player finds what a visit has fetched earlier in the window, and not what it fetches later")
  func visits() {
    let answers = [9, 10.001, 30].map { seconds in
      var (predictor, held) = (predictor(), HeldAnswer())
      predictor.visits.setSamples([LoggedRequest(key, at: .seconds(10), isVisit: true)])
      return request(key, &predictor, &held, at: seconds)
    }
    #expect(answers.map(\.source) == [.fetch, .fetch, .disk] && answers.map(\.isCoalesced) == [false, true, false])
  }

  @Test("a middle tier fetches a segment once for two sites, and forgets that after two windows")
  func tier() {
    var predictor = TierPredictor(caches.middle[0])
    func wait(at seconds: Double) -> SimDuration {
      predictor.answer(PredictedFetch(key: key, at: .seconds(seconds), bytes: 1_000))
    }
    let (first, second) = (wait(at: 1), wait(at: 30))
    #expect(first > .milliseconds(20) && second == .zero && predictor.fetches.count == 1)
    predictor.beginWindow()
    #expect(wait(at: 70) == .zero)
    predictor.beginWindow()
    #expect(wait(at: 130) == first && predictor.tally[.fetches] == 2)
  }

  @Test("the audit finds a cache that evicts within a window, and passes one that does not")
  func audit() throws {
    func audited(disk: String) throws -> (share: Double, obstacle: AheadObstacle?) {
      let results = try TestPlatform.run([
        "fidelity=fast", "cdn.sample_rate=1", "cdn.edge.disk=\(disk)", "network.edge_link=100Gbit/s",
        "network.origin_link=100Gbit/s", "catalog.titles=3", "viewers.premiere=null",
      ])
      return (try #require(results.ahead).run.evictedShare, results.obstacle)
    }
    let (large, small) = (try audited(disk: "50GB"), try audited(disk: "30MB"))
    #expect(large.share < 0.002 && large.obstacle == nil)
    #expect(small.share > 0.05 && small.obstacle == .restlessCache)
  }
}
