import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// A cache run of a scenario, and the load on each link and cache in the worst single failure.
struct WorstLoads {
  let results: PlatformResults
  let headroom: Headroom
  /// Those of `headroom.links` that have a capacity.
  let loads: [PeakLoad]

  /// - Parameter progress: told the share of the work that is done.
  init(_ file: ScenarioFile, jobs: Int, progress: (Double) -> Void) throws {
    let results = try Self.normalRun(of: file, jobs: jobs) { progress($0 / 2) }
    let found = try Headroom(
      results.normalLoad(of: file.scenario), pattern: file.pattern, edgeTrace: file.edgeTrace,
      identity: results.identity, jobs: jobs
    ) { done in
      progress((1 + done) / 2)
      return !Interruption.requested
    }
    guard let found else { throw Interrupted() }
    self.results = results
    headroom = found
    loads = zip(results.peakLoads, found.links.filter(\.link.capacity.isFinite)).map { normal, need in
      var load = normal
      load.linkRate = need.worstPeak
      load.serverRate = need.worstServerPeak
      return load
    }
  }

  /// The scenario's `headroomRun`, in which nothing fails.
  static func normalRun(of file: ScenarioFile, jobs: Int, progress: (Double) -> Void = { _ in }) throws
    -> PlatformResults
  {
    let results = try file.headroomRun.run(
      RunIdentity(seed: UInt64(file.scenario.seed)), jobs: jobs
    ) {
      progress($0.time.sinceStart / $0.end.sinceStart)
      return !Interruption.requested
    }
    try Interruption.check()
    return results
  }
}
