import Scenarios
import SimEngine

/// The live segments that caches without request coalescing fetch again while their first fetch is in flight.
///
/// Visits make one fetch for each cache and segment. The further ones are a share of the other requests, which depends on
/// the time of a fetch and on how closely the players ask together, but not on the size of the audience. A short run
/// of a small audience, with and without coalescing, therefore measures it.
struct RepeatedFetches: Sendable {
  /// By kind of cache.
  private var shares: [PlatformLink.Kind: Double] = [:]

  private static let warmup = SimDuration.seconds(60)
  /// The share varies by a quarter between minutes at one site; a run with more sites may be shorter.
  private static let measuredSeconds = 180.0...1_200.0
  /// The most viewers of all channels together, unless the sites are so many that each would have fewer than its least.
  private static let viewers = 400.0
  private static let leastViewersPerSite = 20.0

  var areMeasured: Bool { !shares.isEmpty }

  /// Those of a platform that shares every fetch.
  init() {}

  init(_ scenario: Scenario, runs: BillRun, keepsGoing: () -> Bool) {
    let unshared = scenario.cachesWithoutLiveCoalescing
    guard !unshared.isEmpty, let run = Self.shortRun(of: scenario) else { return }
    var coalesced = run
    coalesced.cdn.changeCaches { $1.coalesces = true }
    coalesced.cdn.edge.live.coalescing = .streamed
    func measured(_ scenario: Scenario) -> TrafficAccounts? {
      runs.accounts(of: EventRun(scenario: scenario, start: .zero), replication: 0, keepsGoing: keepsGoing)?
        .filter { $0.lowerBound >= .zero + Self.warmup }
    }
    guard let without = measured(run), let with = measured(coalesced) else { return }
    for kind in unshared {
      let all = without.total(ofCaches: kind)
      let first = with.total(ofCaches: kind).liveFetched
      shares[kind] = all.live > first ? min(1, max(0, (all.liveFetched - first) / (all.live - first))) : 0
    }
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

  /// The traffic of visits with these fetches.
  func added(to visits: TrafficAccounts) -> TrafficAccounts {
    guard areMeasured else { return visits }
    let topology = visits.topology
    var result = visits
    result.rows = visits.rows.map { visited in
      var row = visited
      // A cache comes after those that ask it, so it also gets their further fetches.
      for link in topology.caches {
        let first = row[link].liveFetched
        guard let share = shares[topology.links[link].kind], first > 0 else { continue }
        topology.setLiveFetched(first + share * max(0, row[link].live - first), of: link, in: &row)
      }
      topology.sumSharedLinks(in: &row)
      return row
    }
    return result
  }
}

extension Scenario {
  /// The kinds of caches at which every request for a live segment in flight goes upstream.
  var cachesWithoutLiveCoalescing: [PlatformLink.Kind] {
    guard hasLiveViewers else { return [] }
    let atEdge = cdn.edge.ownsSites && (!cdn.edge.cache.coalesces || cdn.edge.live.coalescing == .none)
    let kinds: [(kind: PlatformLink.Kind, isUnshared: Bool)] = [
      (.edge, atEdge), (.regional, cdn.regional?.tier.cache.coalesces == false),
      (.shield, cdn.shield?.cache.coalesces == false),
    ]
    return kinds.filter(\.isUnshared).map(\.kind)
  }
}
