import Platform
import Reporting
import Scenarios

/// What some runs are expected to take.
package struct ExpectedCost {
  private var cpuSeconds = 0.0
  private var gigabytes = 0.0

  /// Runs that are expected to take less need no announcement.
  private static let longFrom = 20.0

  /// Adds runs of a scenario, which may take their visits from another one.
  mutating func add(_ file: ScenarioFile, runs: Int, sharesVisits: Bool = false) throws {
    guard file.scenario.kind == .platform, runs > 0 else { return }
    let time = RunTime(scenario: file.scenario, pattern: file.pattern, sample: file.viewerSample, purpose: file.purpose)
    cpuSeconds += Double(runs) * (sharesVisits ? time.cacheSeconds : time.seconds)
    gigabytes = max(gigabytes, try file.memory())
  }

  /// Reports why a run restarts and its expected cost, if it is long.
  static func announceRestart(
    of file: ScenarioFile, as scenario: Scenario, playing sample: ViewerSample, gigabytes: Double
  ) {
    let time = RunTime(scenario: scenario, pattern: file.pattern, sample: sample, purpose: file.purpose)
    let reason = scenario.runsFast ? "an upstream link is full, so everyone is played" : "the run needs exact mode"
    ExpectedCost(cpuSeconds: time.seconds, gigabytes: gigabytes).announce(
      "\(scenario.name) restarts: \(reason)", runs: 1)
  }

  /// Tells the user on standard error, if the runs are long.
  func announce(_ title: String, runs: Int) {
    guard cpuSeconds >= Self.longFrom else { return }
    let (value, unit) =
      cpuSeconds < 100 ? (cpuSeconds, "s") : cpuSeconds < 6_000 ? (cpuSeconds / 60, "min") : (cpuSeconds / 3_600, "h")
    ProgressLine.announce(
      "\(title): expect about \(DisplayNumber.significant(value, digits: 2)) \(unit) of CPU time"
        + (runs > 1 ? " for \(runs) runs," : "")
        + " and \(DisplayNumber.significant(gigabytes, digits: 2)) GB of memory"
        + (runs > 1 ? " for each" : ""))
  }
}
