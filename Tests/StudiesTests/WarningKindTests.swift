import Findings
import Testing
import TextFormats

@testable import SelfChecks
@testable import Studies

@Suite("Kinds of warnings")
struct WarningKindTests {
  @Test("every metric with a warning line has a code")
  func codes() {
    let coded = MetricSummary.warningKinds.flatMap(\.metrics)
    for metric in Metrics.all {
      for case .line(let line, _) in metric.shown where line == .warning || line == .coldCache {
        #expect(coded.contains(metric), "\(metric.fullName)")
      }
    }
  }

  @Test("equal texts share a sentence, and many different ones are abbreviated")
  func sentences() {
    let warnings = zip("abcdefg", "1123456").map { RunWarning("cold-cache", configuration: "\($0)", "\($1)") }
    #expect(warnings.sentences.count == 5 && warnings.sentences[0] == "Warning for a and b: 1.")
    #expect(warnings.sentences[4] == "Warning for f and g: likewise; see cold-cache in run.json.")
  }

  @Test("the swarm notices a count that only one seed has")
  func missingCount() {
    let row = MetricRow(component: "cdn", metric: "fatal_errors", value: 1)
    #expect(SwarmRelations.unsharedRow(of: [row], and: []) == "cdn.fatal_errors of all")
    #expect(SwarmRelations.unsharedRow(of: [row], and: [row]) == nil)
  }
}
