import Scenarios
import Testing

@testable import PlatformCore

@Suite("Short samples extended by scenes")
struct SceneTests {
  private let catalog: Catalog

  /// Titles with the lengths of peak.json.
  init() throws {
    let scenario = try TestPlatform.scenario(
      "catalog.scenes=true", "catalog.titles=201", "catalog.audio.rate=64kbit/s",
      #"catalog.lengths=[{"share": 0.65, "mean": "42min"}, {"share": 0.35, "mean": "105min", "cv": 0.2}]"#)
    catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
  }

  private func sizes(ofTitle title: Int) -> [Double] {
    (0..<catalog.segments(ofTitle: title)).map { Double(catalog.bytes(title: title, representation: 2, segment: $0)) }
  }

  /// The cv, the busiest minute over the mean, and the autocorrelation at 4 and 20 s.
  private func statistics(_ sizes: [Double]) -> [Double] {
    let mean = sizes.reduce(0, +) / Double(sizes.count)
    let deviations = sizes.map { $0 / mean - 1 }
    func products(lag: Int) -> Double { zip(deviations, deviations.dropFirst(lag)).map(*).reduce(0, +) }
    let squares = products(lag: 0)
    let busiest = sizes.indices.dropLast(14).map { sizes[$0...].prefix(15).reduce(0, +) }.max() ?? 0
    let cv = (squares / Double(sizes.count)).squareRoot()
    return [cv, busiest / 15 / mean, products(lag: 1) / squares, products(lag: 5) / squares]
  }

  @Test("the median title lies in the range of the ten Netflix titles of dashem")
  func likeFilms() {
    let titles = (0..<201).map { statistics(sizes(ofTitle: $0)) }
    let ranges: [ClosedRange<Double>] = [0.30...0.52, 1.32...1.84, 0.52...0.76, 0.08...0.53]
    for (index, range) in ranges.enumerated() {
      let median = titles.map { $0[index] }.sorted()[100]
      #expect(range.contains(median), "statistic \(index) is \(median)")
    }
  }

  @Test("every title keeps its mean rate, and a file is as large as its segments")
  func means() {
    for title in 0..<20 {
      let sizes = sizes(ofTitle: title)
      let total = sizes.reduce(0, +)
      #expect(abs(total / Double(sizes.count) - 2e6 * catalog.complexity(ofTitle: title)) < 1)
      #expect(abs(total - Double(catalog.fileBytes(title: title, representation: 2))) <= Double(sizes.count) / 2)
    }
  }
}
