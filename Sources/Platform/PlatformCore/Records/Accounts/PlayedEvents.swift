import NetModel
import Scenarios
import SimEngine
import TextFormats

/// The traffic of live events that overflow or fill a link, played with sampled viewers.
///
/// A cache run moves visits at once and never lowers their bit rates. A crowd arrives faster than steering reacts, and
/// then stays where it is, so only players show what each place sends.
struct PlayedEvents: Sendable {
  /// In the time of the run that is billed.
  private let played: TrafficAccounts

  private struct Inputs: Equatable {
    let scenario: Scenario
    let pattern: SegmentPattern
    let seed: UInt64
    let replication: UInt64
  }

  /// Designs that differ only in their caches or prices share a run.
  private static let recent = RecentValues<Inputs, TrafficAccounts?>(maxCount: 16)
  /// More players than these are taken only to give each place its least number.
  private static let mostPlayers = 2_000.0

  /// `nil` if no live event comes near a limit, or if it cannot be played.
  ///
  /// - Parameter demand: the accounts of the cache runs that the bill would rest on otherwise.
  init?(
    of scenario: Scenario, demand: [TrafficAccounts], in world: WorldPlan, jobs: Int, keepsGoing: () -> Bool
  ) {
    guard scenario.playsLiveEvents, scenario.pluginSetting == nil else { return nil }
    let limit = 0.99 * min(1, scenario.cdn.overflow?.above ?? 1, scenario.cdn.steering?.above ?? 1)
    let spans = scenario.events.filter { $0.kind == .live }.map(scenario.span).filter { span in
      demand.contains { accounts in
        let links = Array(accounts.topology.places) + accounts.topology.shared + accounts.topology.vendors
        return accounts.filter(span.overlaps).peakUtilisation(of: links) >= limit
      }
    }
    guard let first = spans.map(\.lowerBound).min(), let last = spans.map(\.upperBound).max(),
      let (run, start) = scenario.playedRun(of: first..<last.next(TrafficAccounts.interval))
    else { return nil }
    let inputs = Inputs(
      scenario: run, pattern: world.pattern, seed: world.identity.seed, replication: world.identity.replication)
    let found = Self.recent.value(for: inputs) { Self.play(run, in: world, jobs: jobs, keepsGoing: keepsGoing) }
    guard var accounts = found else { return nil }
    accounts.periods = accounts.periods.map { start + $0.lowerBound.sinceStart..<start + $0.upperBound.sinceStart }
    played = accounts.filter { $0.upperBound > first }
  }

  private static func play(_ scenario: Scenario, in world: WorldPlan, jobs: Int, keepsGoing: () -> Bool)
    -> TrafficAccounts?
  {
    let forecast = TrafficForecast.shared(scenario: scenario, pattern: world.pattern, seed: world.identity.seed)
    let viewers = forecast.rates.map { ($0.max() ?? 0) / forecast.ratePerViewer }
    let (all, least) = (viewers.reduce(0, +), Double(ViewerSample.leastPlayers))
    let everyPlace = least * Double(Topology(scenario).places.count)
    let rate = max(min((viewers.min() ?? 0) / least, all / everyPlace), all / max(mostPlayers, everyPlace))
    var run = scenario
    run.viewers.chosenSampleRate = .number(Int(rate >= 1 ? min(rate, Double(ViewerSettings.highestSampleRate)) : 1))
    var options = RunOptions(jobs: jobs)
    (options.restarts, options.tolerance) = (false, .infinity)
    let identity = RunIdentity(seed: world.identity.seed, replication: world.identity.replication)
    let record = try? World(scenario: run, pattern: world.pattern, edgeTrace: world.edgeTrace, identity: identity)
      .run(options) { _ in keepsGoing() }
    guard let record, record.reached == .zero + run.duration else { return nil }
    return record.accounts(in: ObservationGrid(record.counters.moments, of: run))
  }

  /// Whether a period was played.
  func contains(_ period: Range<SimTime>) -> Bool {
    period.lowerBound >= played.periods.first?.lowerBound ?? .distantFuture
      && period.upperBound <= played.periods.last?.upperBound ?? .zero
  }

  /// The accounts of a cache run in which each place sends what it did when played; caches keep their miss ratios.
  func applied(to accounts: TrafficAccounts) -> TrafficAccounts {
    var result = accounts
    let (topology, sent) = (accounts.topology, played.resampled(to: accounts.periods).rows)
    for period in accounts.periods.indices where contains(accounts.periods[period]) {
      result.rows[period] = topology.traffic(
        like: accounts.rows[period], serving: topology.places.map { sent[period][$0].sent })
    }
    return result
  }
}
