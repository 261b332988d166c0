@testable import CDNCaches
@testable import CDNModel
import SimEngine
import Testing

@Suite("Popularity from one evening's views")
struct PopularityEstimateTests {
  @Test("titles that nobody watched are counted, and rare ones are not taken for rarer than they are")
  func unseen() {
    let titles = 450
    let law = ZipfMandelbrot(count: titles, exponent: 0.95, shift: 4)
    var found: [Double] = []
    for seed in 0..<5 {
      var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "test", purpose: "views"))
      var views = [Int](repeating: 0, count: titles)
      for _ in 0..<1200 { views[law.sample(&stream)] += 1 }
      let seen = views.indices.filter { views[$0] > 0 }
      let estimate = PopularityEstimate(views: seen.map { views[$0] })
      found.append(Double(estimate.titleCount))
      // Against the truth the estimates err less than the counts do.
      let wanted = seen.map { law.probabilities[$0] * 1200 }
      let error = zip(estimate.expectedViews, wanted).reduce(0) { $0 + abs($1.0 - $1.1) }
      let naive = zip(seen, wanted).reduce(0) { $0 + abs(Double(views[$1.0]) - $1.1) }
      #expect(error < 0.9 * naive, "\(error), \(naive)")
    }
    let mean = found.reduce(0, +) / 5
    #expect(abs(mean - 450) < 60, "\(found)")
  }
}
