import CDNModel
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
    let caches = file.headroomRun
    let (results, found) = try MemoryBudget.machine.lending(try caches.memory()) { _ in
      let run = try CacheRun(
        forHeadroom: caches.scenario, pattern: file.pattern, edgeTrace: file.edgeTrace,
        identity: RunIdentity(seed: UInt64(file.scenario.seed)))
      func keepsGoing(_ done: Double) -> Bool {
        progress(done)
        return !Interruption.requested
      }
      guard let record = run.run(for: caches.purpose, jobs: jobs, keepsGoing: { keepsGoing(0.75 * $0) })?.first else {
        throw Interrupted()
      }
      if let failure = record.pluginFailure { throw failure }
      let results = try PlatformResults(record)
      let found = try Headroom(results.normalLoad(of: file.scenario), of: run, jobs: jobs) { keepsGoing(0.75 + $0 / 4) }
      guard let found else { throw Interrupted() }
      return (results, found)
    }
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
  static func normalRun(of file: ScenarioFile, jobs: Int) throws -> PlatformResults {
    let results = try file.headroomRun.run(RunIdentity(seed: UInt64(file.scenario.seed)), jobs: jobs) { _ in
      !Interruption.requested
    }
    try Interruption.check()
    return results
  }
}
