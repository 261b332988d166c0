import CDNModel
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Curves of a sampled cache")
struct CacheCurvesTests {
  @Test("revalidations from the tier below are no sampling error of the requests")
  func revalidations() {
    var (observation, requested) = (CacheObservation(), CacheTally())
    observation.counted.count(.compulsoryMiss, bytes: 8_000, requests: 8)
    observation.counted.count(.reactiveHit, bytes: 7_000, requests: 7)
    (observation.counted[.unsent], observation.counted[.unsentBytes]) = (5, 5_000)
    requested.count(.reactiveHit, bytes: 10_000, requests: 10)
    observation.predicted = requested
    let curves = CacheCurves(usesPredictions: false, endOfWarmup: nil, correctsMisses: true)
    let total = curves.totals([observation], seesEveryRequest: true)[0]
    #expect(total.requestedBytes == 10_000 && total.hitBytes == 2_000 && total.hits == 2)
  }
}
