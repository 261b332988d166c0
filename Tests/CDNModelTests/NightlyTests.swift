import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("The forecast and the plan of nightly placement")
struct NightlyTests {
  private func file(_ title: Int) -> SegmentKey { .wholeFile(title: title, representation: 0) }

  /// Files of 100 bytes on a disk of 300 that holds the first three.
  private func plan(_ worths: [Double], windowBytes: Int64? = 1_000) -> PaybackPlan {
    var placed = PlacedTitles()
    for title in 0..<3 { placed.place(file(title), bytes: 100) }
    var ranking = worths.indices.map { RankedFile(file($0), worth: worths[$0]) }
    ranking.rank()
    return PaybackPlan(
      ranking: ranking, placed: placed, held: placed.mapFiles { RankedFile($0, worth: worths[$0.title]) },
      capacityBytes: 300,
      window: windowBytes.map { FillWindow(startSecond: 0, lengthSeconds: 8, bitsPerSecond: $0) }, payback: 4,
      bytes: { _ in 100 })
  }

  @Test("a file is filled only if it saves more than its size, beyond what the file that makes room would have saved")
  func payback() {
    // Over four days, file 3 is served 1.2 times more than file 2, and file 4 only 0.4 times more than file 1.
    let worths = [5, 0.3, 0.2, 0.5, 0.4]
    #expect(plan(worths).steps.map(\.file) == [file(3)] && plan(worths).steps.map(\.withdrawals) == [[file(2)]])
    #expect(plan(worths, windowBytes: nil).steps.map(\.file) == [file(3), file(4)], "free fills need only be better")
  }

  @Test("the best files come first, and those that the window has no time for are counted")
  func window() {
    let short = plan([0, 0, 0, 2, 3, 1], windowBytes: 250)
    #expect(short.steps.map(\.file) == [file(4), file(3)] && short.missedBytes == 100)
    #expect(short.steps.map(\.arrivalNanoseconds) == [3_200_000_000, 6_400_000_000])
  }

  @Test("the ranking is that of a stable sort")
  func ranking() {
    let worths: [Double] = (0..<5_000).map { (index: Int) -> Double in
      let (top, bottom): (Int, Int) = (index * 7_919 % 1_009, 1 + index % 13)
      return Double(top) / Double(bottom)
    }
    var ranking = worths.indices.map { RankedFile(file($0), worth: worths[$0]) }
    ranking.rank()
    let rounded: [Float] = worths.map(Float.init)
    let expected: [Int] = rounded.indices.sorted { rounded[$0] > rounded[$1] }
    #expect(ranking.map(\.file.title) == expected)
  }

  @Test("a forecast follows popular items and jumps quickly, rare items slowly, and a new item at once")
  func rates() {
    var rates = DailyRates([1_000, 1, 1, 0], days: 30)
    rates.observe([1_100, 2, 100, 3]) { $0 == 3 }
    #expect(rates.rates[0] > 1_085 && rates.rates[1] < 1.15 && rates.rates[2] > 90 && rates.rates[3] == 3)
  }

  @Test("a hit ratio counts as rising if its last quarter is more than a point above the one before")
  func trend() {
    #expect(HitRatioTrend.rise(ofDays: [0.1, 0.5]) == nil && HitRatioTrend.rise(ofDays: [0.1, 0.5, 0.505]) == nil)
    #expect(abs((HitRatioTrend.rise(ofDays: [0.1, 0.2, 0.3, 0.4, 0.5, 0.5, 0.52, 0.54]) ?? 0) - 0.03) < 1e-12)
  }

  @Test("a cache is cold if the warm-up does not fill it")
  func coldStart() throws {
    var trace = RequestTrace(name: "t", ids: (0..<100).map { Int32($0 % 50) }, bytes: Array(repeating: 10, count: 100))
    #expect(ColdStart(trace, capacity: 100, ignoringSizes: false) == nil, "it fills within a tenth of the trace")
    trace.setRate(perSecond: 1)
    trace.warmUp(nanoseconds: 20_000_000_000)
    #expect(ColdStart(trace, capacity: 200, ignoringSizes: false) == nil)
    let cold = try #require(ColdStart(trace, capacity: 400, ignoringSizes: false))
    #expect(cold.occupancy == 0.5 && cold.requestsToFill == 40)
    #expect(ColdStart(trace, capacity: 1_000, ignoringSizes: false)?.finalOccupancy == 0.5)
  }
}
