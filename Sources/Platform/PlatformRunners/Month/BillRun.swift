import NetModel
import PlatformCore
import Scenarios
import SimEngine
import TextFormats

/// Makes the short runs that a bill needs besides the run itself.
///
/// Each is simulated once in a process, so equal weekdays share it, and so do designs that do not differ in it.
struct BillRun {
  private struct Inputs: Equatable {
    let scenario: Scenario
    let pattern: SegmentPattern
    let seed: UInt64
    let replication: UInt64
  }

  let world: WorldPlan
  let jobs: Int
  /// What one such run may take: the budget of work, or as much as the run that is billed.
  let budget: Double

  /// More players than these are taken only to give each place its least number.
  static let mostPlayers = 2_000.0
  private static let recent = RecentValues<Inputs, TrafficAccounts?>(maxCount: 64)

  init(for record: RunRecord, in world: WorldPlan, jobs: Int) {
    (self.world, self.jobs) = (world, jobs)
    budget = max(Work.budget, Work.of(record.scenario, catalog: world.catalog))
  }

  /// The accounts of a short run, in the time of the run that is billed; `nil` if it was stopped, or would have to restart.
  func accounts(of run: EventRun, replication: UInt64, keepsGoing: () -> Bool) -> TrafficAccounts? {
    let identity = RunIdentity(seed: world.identity.seed, replication: replication)
    let inputs = Inputs(scenario: run.scenario, pattern: world.pattern, seed: identity.seed, replication: replication)
    let accounts = Self.recent.value(for: inputs) { simulate(run.scenario, identity, keepsGoing) }
    return accounts?.later(by: run.start.sinceStart)
  }

  private func simulate(_ scenario: Scenario, _ identity: RunIdentity, _ keepsGoing: () -> Bool) -> TrafficAccounts? {
    guard !scenario.runsCachesOnly else {
      let visits = try? CacheRun([scenario], pattern: world.pattern, edgeTrace: world.edgeTrace, identity: identity)
      return visits?.traffic(jobs: jobs) { _ in keepsGoing() }?.first?.traffic.accounts
    }
    var options = RunOptions(jobs: jobs)
    options.restarts = false
    (options.purpose.isCutShort, options.purpose.forcesShortcuts) = (true, true)
    let platform = try? World(
      scenario: scenario, pattern: world.pattern, edgeTrace: world.edgeTrace, identity: identity)
    guard let record = platform?.run(options, keepsGoing: { _ in keepsGoing() }),
      record.reached == .zero + scenario.duration
    else { return nil }
    return record.ownAccounts
  }

  /// The viewer sampling rate that leaves each link enough players at its peak.
  func sampleRate(of scenario: Scenario) -> Int {
    let forecast = TrafficForecast.shared(scenario: scenario, pattern: world.pattern, seed: world.identity.seed)
    return Self.sampleRate(for: forecast.rates.map { ($0.max() ?? 0) / forecast.ratePerViewer }, in: scenario)
  }

  /// - Parameter viewers: those at each site.
  static func sampleRate(for viewers: [Double], in scenario: Scenario) -> Int {
    let (all, least) = (viewers.reduce(0, +), Double(ViewerSample.leastPlayers))
    let everyPlace = least * Double(Topology(scenario).places.count)
    let rate = max(min((viewers.min() ?? 0) / least, all / everyPlace), all / max(mostPlayers, everyPlace))
    return Int(rate >= 1 ? min(rate, Double(ViewerSettings.highestSampleRate)) : 1)
  }
}
