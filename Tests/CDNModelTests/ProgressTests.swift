import Synchronization
import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("Progress of work on traces")
struct ProgressTests {
  private let trace = PolicyTests.trace(seed: 6, requests: 300_000, objects: 8_000)

  private func expectSteadyShares(_ work: (@escaping @Sendable (Double) -> Void) throws -> Void) rethrows {
    let reported = Mutex<[Double]>([])
    try work { share in reported.withLock { $0.append(share) } }
    let shares = reported.withLock { $0 }
    #expect(shares.count >= 4 && shares == shares.sorted(), "\(shares)")
    #expect((0..<0.3).contains(shares.first ?? 1) && (0.85...1).contains(shares.last ?? 0), "\(shares)")
  }

  @Test("a miss-ratio curve, with and without replays of small sizes", arguments: [[1 << 40], [1, 2, 1 << 40]])
  func curve(sizes: [Int64]) {
    expectSteadyShares {
      _ = MissRatioCurve.lru(trace: trace, capacities: sizes, ignoringSizes: false, jobs: 1, progress: $0)
    }
  }

  @Test("runs that report in turns count each request once")
  func ledger() {
    let totals = Mutex<[Int64]>([])
    let ledger = ProgressLedger(runs: 2) { _, _, requests in totals.withLock { $0.append(requests) } }
    let (first, second) = (ledger.startRun(), ledger.startRun())
    ledger.advance(first, to: 10)
    ledger.advance(second, to: 5)
    ledger.advance(first, to: 20)
    ledger.finish(second, requests: 30)
    #expect(totals.withLock { $0 } == [10, 15, 25, 50])
  }

  @Test("bounds")
  func bounds() {
    let options = CacheStudyOptions(policies: [], capacities: [.share(0.01), .share(0.1)])
    expectSteadyShares { _ = TraceBounds.all(trace: trace, options: options, progress: $0) }
  }

  @Test("tiers")
  func tiers() throws {
    let (tiers, options) = (try CacheTier.list("4*fifo@1%,lru@10%"), CacheStudyOptions(policies: [], capacities: []))
    expectSteadyShares { _ = TierStudy.rows(trace: trace, tiers: tiers, options: options, progress: $0) }
  }

  @Test("a generated trace", arguments: [TraceFormat.csv, .oracleGeneral])
  func generated(format: TraceFormat) throws {
    var parameters = WorkloadParameters()
    parameters.requests = 300_000
    try expectSteadyShares { try TraceWriter(parameters, format: format).write({ _ in }, progress: $0) }
  }
}
