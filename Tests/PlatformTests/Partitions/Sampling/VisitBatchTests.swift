import CDNModel
import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Batches of visits")
struct VisitBatchTests {
  /// Finishes no visit at its arrival.
  private struct SingleRuns: VisitSink {
    var log: VisitLog

    mutating func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? {
      log.session(arrival, outcome, firstRun: firstRun)
    }

    mutating func request(_ count: Int, of run: inout VisitRun) { log.request(count, of: &run) }
  }

  @Test(
    "finished visits log and count like stored runs, whether or not a period holds whole segments", arguments: [60, 70])
  func equalsSingleRuns(periodS: Int) throws {
    let world = try WorldPlan(
      testing: TestPlatform.scenario(
        "fidelity=fast", "cdn.sample_rate=31", "duration=1h", #"viewers.seeks={"per_hour": 6}"#,
        "catalog.audio.rate=128kbit/s", "viewers.access.0.line=mobile"))
    let sample = try world.cachePlan().sample
    let streams = (0..<2).map { _ in VisitStream(world.demand.sessions(ofSite: 0, share: 1), model: world.visits) }
    var start = SimTime.zero
    for end in [7, 100, 1_515, 3_000].map(SimTime.seconds) {
      var batched = VisitLog(
        from: start, ends: (start..<end).ends(every: .seconds(Double(periodS))), sample, withSessions: false)
      batched.catalog = world.catalog
      batched.firstPremiere = world.catalog.regularCount
      batched.measured = .seconds(500)..<SimTime.seconds(3_000)
      var single = SingleRuns(log: batched)
      batched.read(streams[0])
      streams[1].advance(to: end, &single)
      single.log.entries.sortByTime()

      #expect(batched.entries.map(\.key) == single.log.entries.map(\.key))
      #expect(batched.totals.map(Self.counts) == single.log.totals.map(Self.counts))
      #expect(batched.totals.map(\.arrivals) == single.log.totals.map(\.arrivals))
      #expect(batched.measuredNs == single.log.measuredNs)
      #expect(abs(batched.measuredScores - single.log.measuredScores) <= 1e-12 * batched.measuredScores)
      if end > .seconds(1_000) { #expect(batched.entries.count > 1_000) }
      start = end
    }
  }

  private static func counts(_ totals: VisitTotals) -> [Int64] {
    let all = totals.all
    return [
      all.segments, all.audioSegments, all.bytes, totals.regularBytes, totals.deliveredBytes, Int64(totals.mediaS),
    ]
  }

  @Test(
    "sessions that are planned together have the plans that they have alone",
    arguments: ["viewers.partial.alpha=0.8", "viewers.partial.alpha=2", #"catalog.releases={"per_day": 5}"#],
    [false, true])
  func equalsSinglePlans(setting: String, needsRoundTrip: Bool) throws {
    let world = try WorldPlan(testing: TestPlatform.scenario(setting))
    var planner = world.demand.sessions(ofSite: 0, share: 1)[0].planner
    planner.needsRoundTrip = needsRoundTrip
    let arrivals: [SessionPlanner.Arrival] = (1...200).map { (UInt64($0), .seconds(Double($0))) }
    let together = planner.plan(arrivals, recorded: [], prefetch: { _ in }, session: { plan, _ in "\(plan)" })
    #expect(together == arrivals.map { "\(planner.plan(arrival: $0.number, at: $0.at))" })
  }

  @Test(
    "a divisor gives the quotient and the remainder of a division", arguments: [1, 2, 5, 863, 4_096, 300_000_000_000])
  func divisor(value: Int) {
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "dividends"))
    let multiples = (0..<500).map { _ in (1 + stream.below(Int.max / value)) * value }
    let dividends = [0, value - 1, value, .max] + multiples + multiples.map { $0 - 1 }
    #expect(dividends.allSatisfy { Divisor(value).divide($0) == $0.quotientAndRemainder(dividingBy: value) })
  }
}
