import Platform
import Reporting
import Scenarios
import SimEngine

/// `simbench platform`: one run or comparison with all its files, and its CPU time by phase.
package enum PhaseStudy {
  private static let version = ToolVersion(number: "simbench", revision: "unknown")

  /// Returns each phase with its CPU seconds.
  package static func run(_ file: ScenarioFile, jobs: Int, into directory: String) throws -> [(String, Double)] {
    var study = ReplicationStudy(file, jobs: jobs)
    let phases = PhaseTimes()
    study.phases = phases
    _ = try RunStudy(study, directory: directory, arguments: [], version: version, isQuiet: true).run()
    phases.begin(.output)
    return PhaseTimes.Phase.allCases.map { ($0.rawValue, phases[$0]) }
  }

  /// The same for a comparison of cache runs, as `simrun compare` makes it but without its page.
  package static func compare(
    _ file: ScenarioFile, varying variations: [ExperimentDesign.Variation], jobs: Int, into directory: String
  ) throws -> [(String, Double)] {
    let start = ProcessMeasure.start()
    var marks = [("first runs", 0.0)]
    var study = CompareStudy(
      configurations: try CompareStudy.configurations(of: file, varying: variations), replications: 1, jobs: jobs)
    (study.sharesVisits, study.mayRepeat, study.original) = (true, true, file)
    study.beginPhase = { purpose, _ in
      marks.append((purpose + " and output", ProcessMeasure(since: start).cpuSeconds))
      return { _ in }
    }
    _ = try study.run(in: OutputDirectory(directory), arguments: [], version: version)
    let ends = marks.dropFirst().map(\.1) + [ProcessMeasure(since: start).cpuSeconds]
    return zip(marks, ends).map { ($0.0, $1 - $0.1) }
  }
}
