import NetModel
import Scenarios
import SimEngine
import TextFormats

/// What identifies a short run, so that it is simulated only once in a process.
struct RunInputs: Equatable {
  private let scenario: Scenario
  private let pattern: SegmentPattern
  private let seed: UInt64
  private let replication: UInt64

  init(_ scenario: Scenario, _ pattern: SegmentPattern, _ identity: RunIdentity) {
    self.scenario = scenario
    self.pattern = pattern
    seed = identity.seed
    replication = identity.replication
  }
}

/// Simulates a `Scenario.crowdRun` with sampled players, for the bill.
enum CrowdRun {
  /// More players than these are taken only to give each place its least number.
  private static let mostPlayers = 2_000.0

  /// Returns the scenario with its viewer sampling rate.
  static func sampled(_ scenario: Scenario, pattern: SegmentPattern, seed: UInt64) -> Scenario {
    var sampled = scenario
    sampled.viewers.chosenSampleRate = .number(sampleRate(of: scenario, pattern: pattern, seed: seed))
    return sampled
  }

  /// Returns `nil` if the run was stopped, or would have to restart.
  static func record(
    of scenario: Scenario, pattern: SegmentPattern, edgeTrace: CapacityTrace?, identity: RunIdentity, jobs: Int,
    keepsGoing: (RunProgress) -> Bool
  ) -> RunRecord? {
    var options = RunOptions(jobs: jobs)
    (options.restarts, options.tolerance) = (false, .infinity)
    options.purpose.isCutShort = true
    let world = try? World(scenario: scenario, pattern: pattern, edgeTrace: edgeTrace, identity: identity)
    let record = world?.run(options, keepsGoing: keepsGoing)
    return record?.reached == .zero + scenario.duration ? record : nil
  }

  static func sampleRate(of scenario: Scenario, pattern: SegmentPattern, seed: UInt64) -> Int {
    let forecast = TrafficForecast.shared(scenario: scenario, pattern: pattern, seed: seed)
    return sampleRate(for: forecast.rates.map { ($0.max() ?? 0) / forecast.ratePerViewer }, in: scenario)
  }

  /// - Parameter viewers: the peak at each site.
  static func sampleRate(for viewers: [Double], in scenario: Scenario) -> Int {
    let (all, least) = (viewers.reduce(0, +), Double(ViewerSample.leastPlayers))
    let everyPlace = least * Double(Topology(scenario).places.count)
    let rate = max(min((viewers.min() ?? 0) / least, all / everyPlace), all / max(mostPlayers, everyPlace))
    return Int(rate >= 1 ? min(rate, Double(ViewerSettings.highestSampleRate)) : 1)
  }
}
