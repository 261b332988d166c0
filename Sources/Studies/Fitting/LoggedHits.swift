import Findings
import FitMeasures
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import Studies

/// The byte hit ratio of a log, and the runs of its scenario that should have it too.
struct LoggedHits {
  let ratio: Double
  /// That of the warm cache, which later days should keep; `nil` if the log does not show it.
  private(set) var warmRatio: Double?
  /// The largest difference that counts as a match: 5 points, or 1.5 / sqrt(sessions) if that is more.
  let tolerance: Double
  let sharesTokens: Bool

  private static let mostDays = 14.0
  private static let mostSessions = 1e6

  /// `nil` for a log without a cache status, or without viewing on demand.
  init?(_ fitted: FittedScenario) {
    guard !fitted.isAllLive, let ratio = fitted.measured.byteHitRatio() else { return nil }
    (self.ratio, sharesTokens) = (ratio, fitted.causes.sharesTokens)
    let sessions = Double(fitted.sessions.all.count)
    tolerance = max(FitWarning.hitTolerance, 1.5 / sessions.squareRoot())
    // A few hours show the steady state only if they have enough sessions, and the disks are known.
    let knowsDisks = fitted.disks.given.indices.allSatisfy { fitted.disks.known(ofSite: $0) != nil }
    guard fitted.foretold.isEmpty, fitted.hours.length >= 23 && sessions >= 100 || knowsDisks && sessions >= 1_000
    else { return }
    let later = fitted.measured.byteHitRatio(after: 0.5) ?? ratio
    warmRatio = later > ratio + tolerance / 2 ? later : ratio
  }

  /// The byte hit ratio of a cache run; its month is not simulated.
  static func simulated(_ file: ScenarioFile) throws -> Double? {
    var file = file.changed { $0.output.interval = max($0.output.interval, min(.day / 2, $0.duration)) }
    file.purpose = RunPurpose(isCutShort: true)
    let rows = try RunScheduler(jobs: 1).results(of: file).summary
    return rows.first { $0.entity == "all" && $0.metric == Metrics.edge.byteHitRatio.name }?.value
  }

  /// The days of a comparison without options, as far as the check affords them; `nil` if all of them are recorded.
  static func comparedDays(of file: ScenarioFile) -> Int? {
    let scenario = file.scenario
    let affordable = min(mostDays, max(2, mostSessions / max(1, scenario.sessionsPerDay)))
    let days = min(PolicyComparison.days(for: file), Int(affordable))
    return .day * Int64(days) > scenario.duration ? days : nil
  }
}
