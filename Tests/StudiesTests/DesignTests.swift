import SimEngine
import TextFormats
import Testing

@testable import Advice
@testable import ScenarioFiles
@testable import Studies

@Suite("Ranges and designs") struct DesignTests {
  @Test("values of a range are round numbers from end to end")
  func values() throws {
    #expect(try ValueRange(from: "2", to: "7").values() == ["2", "3", "4", "5", "6", "7"])
    #expect(try ValueRange(from: "98", to: "125").values() == ["98", "99", "100", "110", "120", "125"])
    #expect(try ValueRange(from: "0.56", to: "0.6").values() == ["0.56", "0.57", "0.58", "0.59", "0.6"])
    #expect(try ValueRange(from: "900GB", to: "1.2TB").values().suffix(4) == ["990GB", "1TB", "1.1TB", "1.2TB"])
    #expect(try ValueRange(from: "58s", to: "1min").values() == ["58s", "59s", "1min"])
    let wide = try ValueRange(from: "1Mbit/s", to: "100Mbit/s")
    #expect([0, 0.5, 1].map { wide.value(at: $0) } == ["1Mbit/s", "10Mbit/s", "100Mbit/s"])
  }

  @Test(
    "what is no range is refused",
    arguments: [("1TB", "20s"), ("3", "3"), ("20TB", "1TB"), ("lru", "sieve"), ("", "1")])
  func refused(ends: (String, String)) {
    #expect(throws: QuantityError.self) { try ValueRange(from: ends.0, to: ends.1) }
  }

  private func names(_ design: ExperimentDesign, _ variations: [ExperimentDesign.Variation]) throws -> [String] {
    try design.combinations(of: variations).map(ExperimentDesign.name)
  }

  @Test("one at a time changes one value of the first configuration")
  func oneAtATime() throws {
    let variations = [("a", ["1", "2", "3"]), ("b", ["x", "y"])]
    #expect(try names(.oneAtATime, variations) == ["a=1 b=x", "a=2 b=x", "a=3 b=x", "a=1 b=y"])
    #expect(try names(.grid, variations).count == 6)
    #expect(throws: InputError.self) { try names(.grid, [("a", ["1..3"])]) }
    #expect(throws: InputError.self) { try names(.grid, [("a", ["1", "2", "1"])]) }
    #expect(throws: InputError.self) { try names(.grid, [("a", ["1", "2"]), ("a", ["3"])]) }
  }

  @Test("a Latin hypercube has one point in each part of every range")
  func hypercube() throws {
    let points = 40
    let variations = [("a", ["0.0..1.0"]), ("b", ["1000..5000"]), ("c", ["x", "y"])]
    let combinations = try ExperimentDesign.latinHypercube(points: points, seed: 7).combinations(of: variations)
    #expect(combinations.count == points)
    let first = combinations.map { Double($0[0].value) ?? .nan }.sorted()
    let second = combinations.map { ((Double($0[1].value) ?? .nan) - 1000) / 4000 }.sorted()
    // Three digits leave a point of the second range at most 5 in 4000 away from where it was drawn.
    for (index, value) in first.enumerated() { #expect(abs(value * 40 - Double(index) - 0.5) <= 0.5 + 0.02) }
    for (index, value) in second.enumerated() { #expect(abs(value * 40 - Double(index) - 0.5) <= 0.5 + 0.05) }
    #expect(combinations.count { $0[2].value == "x" } == points / 2)
    #expect(
      try names(.latinHypercube(points: points, seed: 7), variations)
        == names(.latinHypercube(points: points, seed: 7), variations))
    #expect(
      try names(.latinHypercube(points: points, seed: 7), variations)
        != names(.latinHypercube(points: points, seed: 8), variations))
    // Few values cannot make many configurations.
    #expect(try names(.latinHypercube(points: 30, seed: 1), [("a", ["2..4"])]).count <= 3)
  }
}

@Suite("Searching a value") struct FindTests {
  /// The metric of a problem at each value: a step or a slope with noise that all values of a replication share.
  private struct Problem {
    var estimates: [Estimate]
    var promise: Threshold

    init(number: Int) throws {
      var stream = RandomStream(StreamKey(seed: 5, replication: UInt64(number), entity: "problem", purpose: "draw"))
      let count = 2 + stream.below(60)
      let slope = stream.uniform(from: 0.5, to: 3) * (stream.chance(0.5) ? 1 : -1)
      let noise = (0..<6).map { _ in stream.uniform(from: -4, to: 4) }
      estimates = (0..<count).map { index in
        Estimate(replications: noise.map { Double(index) * slope + $0 })
      }
      let limit = Double(count) * slope * stream.uniform(from: -0.1, to: 1.1)
      promise = try Threshold("hit_ratio.mean \(stream.chance(0.5) ? ">" : "<=") \(limit)")
    }
  }

  @Test("a condition that holds only inside the range is found, with both ends", arguments: [nil, "37", "90"])
  func inside(start: String?) throws {
    var asked: [String] = []
    let answer = try FindStudy.search((0...100).map(String.init), promise: Threshold("hit_ratio < 2.5"), from: start) {
      asked.append($0)
      return Estimate(replications: [abs(try #require(Double($0)) - 43) / (start == "37" ? 3 : 1)])
    }
    #expect([answer.value, answer.upperEnd] == (start == "37" ? ["36", "50"] : ["41", "45"]))
    #expect(asked[0] == start ?? "0" && asked.count < 25)
  }

  @Test("halving finds what trying every value finds", arguments: 0..<200)
  func exhaustive(number: Int) throws {
    let problem = try Problem(number: number)
    let values = problem.estimates.indices.map(String.init)
    var asked: [String] = []
    let answer = try FindStudy.search(values, promise: problem.promise) { value in
      asked.append(value)
      return problem.estimates[try #require(Int(value))]
    }
    let keeping = problem.estimates.indices.filter { problem.promise.holds(for: problem.estimates[$0].mean) }
    let sure = problem.estimates.indices.filter { index in
      problem.estimates[index].interval.map {
        problem.promise.holds(for: $0.lowerBound) && problem.promise.holds(for: $0.upperBound)
      } ?? false
    }
    let possible = problem.estimates.indices.filter { index in
      problem.estimates[index].interval.map {
        problem.promise.holds(for: $0.lowerBound) || problem.promise.holds(for: $0.upperBound)
      } ?? false
    }
    func outermost(_ places: [Int]) -> String? { (answer.isSmallest ? places.min() : places.max()).map(String.init) }
    #expect(answer.value == outermost(keeping))
    #expect(answer.sure == outermost(sure))
    #expect(answer.possible == outermost(possible))
    #expect(Set(asked).count == asked.count)
    #expect(answer.trials.count == asked.count)
    #expect(asked.count <= 2 + 3 * 6)
  }
}
