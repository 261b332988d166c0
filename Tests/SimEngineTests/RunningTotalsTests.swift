@testable import SimEngine
import Testing

@Suite struct RunningTotalsTests {
  private struct Inner: RunningTotals, Equatable {
    static let counters = CounterLayout(Inner())
    var calls: Int64 = 0
    var seconds = 0.0
  }

  /// One counter of every type, in an order that leaves gaps in memory.
  private struct Everything: RunningTotals, Equatable {
    static let counters = CounterLayout(Everything())
    var first: Int64 = 0
    var wide: Int128 = 0
    var seconds = 0.0
    var kinds: [Int64] = []
    var inner = Inner()
    var parts: [Inner] = []
    var last: Int64 = 0
  }

  private func sample(_ seed: Int64, kinds: Int = 3) -> Everything {
    Everything(
      first: seed, wide: Int128(seed) << 80, seconds: Double(seed) / 4, kinds: (0..<kinds).map { seed * Int64($0 + 2) },
      inner: Inner(calls: 5 * seed, seconds: 0.5), parts: [Inner(calls: seed, seconds: 1)], last: 7 * seed)
  }

  @Test("every counter takes part in sums and differences, whatever its type and place")
  func everyCounterCounts() {
    let sum = sample(10) + sample(3)
    #expect(
      sum
        == Everything(
          first: 13, wide: 13 << 80, seconds: 3.25, kinds: [26, 39, 52], inner: Inner(calls: 65, seconds: 1),
          parts: [Inner(calls: 13, seconds: 2)], last: 91))
    #expect(sum - sample(3) == sample(10))
    #expect(Everything.counters.names == ["first", "wide", "seconds", "kinds", "inner", "parts", "last"])
  }

  @Test("a multiple is the sum of so many copies", arguments: [1, 2, 7, 12])
  func multiples(count: Int) {
    #expect(sample(3).times(count) == repeatElement(sample(3), count: count).reduce(Everything(), +))
  }

  @Test("a sum begins with totals that know no kinds yet, and keeps those that only one side has")
  func kindsMayBeMissing() {
    #expect(Everything() + sample(4) == sample(4))
    #expect((sample(1, kinds: 1) + sample(1, kinds: 3)).kinds == [4, 3, 4])
    #expect((sample(1, kinds: 3) + sample(1, kinds: 1)).kinds == [4, 3, 4])
  }

  @Test("a stored property that cannot be added up stops the program at once")
  func onlyCountersAreCounted() async {
    await #expect(processExitsWith: .failure) {
      struct Named: Sendable {
        var count: Int64 = 0
        var name = "edge"
      }
      _ = CounterLayout(Named())
    }
  }
}
