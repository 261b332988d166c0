import PlatformCore
import Scenarios
import SimEngine

/// Measures the `RepeatedFetches` of a platform.
///
/// Their share does not depend on the size of the audience. A short run of a small audience, with and without coalescing,
/// therefore gives it.
enum RepeatedFetchRunner {
  private static let warmup = SimDuration.seconds(60)
  /// The share varies by a quarter between minutes at one site; a run with more sites may be shorter.
  private static let measuredSeconds = 180.0...1_200.0
  /// The most viewers of all channels together, unless the sites are so many that each would have fewer than its least.
  private static let viewers = 400.0
  private static let leastViewersPerSite = 20.0

  static func measure(_ scenario: Scenario, runs: BillRun, keepsGoing: () -> Bool) -> RepeatedFetches {
    let unshared = scenario.cachesWithoutLiveCoalescing
    guard !unshared.isEmpty, let run = shortRun(of: scenario) else { return RepeatedFetches() }
    var coalesced = run
    coalesced.cdn.changeCaches { $1.coalesces = true }
    coalesced.cdn.edge.live.coalescing = .streamed
    func measured(_ scenario: Scenario) -> TrafficAccounts? {
      runs.accounts(of: EventRun(scenario: scenario, start: .zero), replication: 0, keepsGoing: keepsGoing)?
        .filter { $0.lowerBound >= .zero + warmup }
    }
    guard let without = measured(run), let with = measured(coalesced) else { return RepeatedFetches() }
    var shares: [PlatformLink.Kind: Double] = [:]
    for kind in unshared {
      let all = without.total(ofCaches: kind)
      let first = with.total(ofCaches: kind).liveFetched
      shares[kind] = all.live > first ? min(1, max(0, (all.liveFetched - first) / (all.live - first))) : 0
    }
    return RepeatedFetches(shares: shares)
  }

  /// All channels on air at once in exact mode, without other viewers, and on ample links.
  private static func shortRun(of scenario: Scenario) -> Scenario? {
    let audience = Double(scenario.live.reduce(0) { $0 + $1.audience.viewers })
    let wanted = max(viewers, leastViewersPerSite * Double(scenario.simulatedEdgeSites))
    let factor = min(1, wanted / audience / PlatformScale(scenario: scenario).keptShare)
    let seconds = max(measuredSeconds.lowerBound, measuredSeconds.upperBound * viewers / wanted)
    let period = SimTime.zero..<SimTime.zero + warmup + .seconds(seconds.rounded())
    var steady = scenario.withoutEvents
    steady.viewers.removeRecording()
    steady.viewers.memberships = 0
    steady.live = scenario.live.map { $0.onAir(viewers: Int((Double($0.audience.viewers) * factor).rounded(.up))) }
    guard var run = steady.runForBill(of: period, with: [], keepsCaches: true)?.scenario.withAmpleLinks else {
      return nil
    }
    run.mode = .exact
    run.warmup = warmup
    run.ingest = nil
    run.cdn.history = .zero
    run.setPrefill(.empty)
    return run
  }
}
