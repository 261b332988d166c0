import Platform
import Reporting
import Scenarios
import SimEngine

/// `simbench platform`: one run with all its files, and its CPU time by phase.
package enum PhaseStudy {
  /// Returns each phase with its CPU seconds.
  package static func run(_ file: ScenarioFile, jobs: Int, into directory: String) throws -> [(String, Double)] {
    var study = ReplicationStudy(file, jobs: jobs)
    let phases = PhaseTimes()
    study.phases = phases
    let version = ToolVersion(number: "simbench", revision: "unknown")
    _ = try RunStudy(study, directory: directory, arguments: [], version: version, isQuiet: true).run()
    phases.begin(.output)
    return PhaseTimes.Phase.allCases.map { ($0.rawValue, phases[$0]) }
  }
}
