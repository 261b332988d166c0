import Findings
import Testing
import TextFormats

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import SelfChecks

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

  @Test("a kind of warning gets one line with its designs, and no reason of a failed plug-in is hidden")
  func lines() {
    let cold = zip("abc", "112").map { RunWarning("cold-cache", configuration: "\($0)", "\($1)") }
    let failed = zip("de", "xy").map { RunWarning("plugin-failed", configuration: "\($0)", "\($1)") }
    #expect(
      (cold + failed).lines() == ["warning for a and b and c, such as a: 1", "warning for d: x", "warning for e: y"])
    #expect(cold.lines(isComplete: true) == ["warning for a and b: 1", "warning for c: 2"])
    #expect(RankedChoices.list([7, 1, 2, 3, 9, 10]) == "1-3, 7, 9-10")
  }

  @Test("the swarm notices a count that only one seed has")
  func missingCount() {
    let row = MetricRow(component: "cdn", metric: "fatal_errors", value: 1)
    #expect(SwarmRelations.unsharedRow(of: [row], and: []) == "cdn.fatal_errors of all")
    #expect(SwarmRelations.unsharedRow(of: [row], and: [row]) == nil)
  }
}
