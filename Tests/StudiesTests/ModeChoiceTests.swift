import Findings
import Platform
import Scenarios
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("The budget of work chooses the mode")
struct ModeChoiceTests {
  private static let slowLiveOrigin = [
    "fidelity=fast", "cdn.origin.service=3s", "viewers.memberships=0", "viewers.premiere=null",
    #"live=[{"name": "tv", "segment": "4s", "audience": {"viewers": 500}}]"#,
  ]

  private func choice(_ settings: [String], designs: Int = 1, replications: Int = 1) throws -> [String] {
    let files = Array(repeating: try ScenarioFile.smoke(settings), count: designs)
    return ModeChoice(for: files, replications: replications).overrides.map { "\($0.path)=\($0.value)" }
  }

  @Test("an omitted fidelity becomes the most exact way that fits")
  func omitted() throws {
    #expect(try choice([]).isEmpty)
    #expect(try choice(["viewers.memberships=1000000"]) == ["fidelity=fast"])
    #expect(try choice(["viewers.memberships=50000000"]) == ["fidelity=fast", "viewers.sample_rate=auto"])
    #expect(try choice(["viewers.memberships=50000000", "viewers.sample_rate=1"]) == ["fidelity=fast"])
  }

  @Test("the budget covers all designs and replications")
  func wholeCommand() throws {
    #expect(try choice([], designs: 2, replications: 2).isEmpty)
    #expect(try choice([], designs: 20, replications: 10).first == "fidelity=fast")
  }

  @Test("a stated mode that holds is obeyed", arguments: ["exact", "fast", "caches"])
  func stated(mode: String) throws {
    for audience in ["100", "50000000"] {
      #expect(try choice(["fidelity=\(mode)", "viewers.memberships=\(audience)"]).isEmpty)
    }
  }

  @Test("a shortcut that is known to fail is replaced where that fits")
  func replaced() throws {
    #expect(try choice(Self.slowLiveOrigin) == ["fidelity=exact"])
    #expect(try choice(Self.slowLiveOrigin + ["live.0.audience.viewers=500000"]).isEmpty)
    let sampled = ["fidelity=fast", "viewers.sample_rate=4"]
    #expect(try choice(sampled + ["cdn.origin.service=1s"]) == ["viewers.sample_rate=1"])
    #expect(try choice(sampled).isEmpty)
  }

  @Test("a policy that sampling distorts gets a denser sample, unless the rate is stated")
  func cacheSample() throws {
    let large = ["fidelity=caches", "cdn.edge.disk=5TB"]
    let file = try ScenarioFile.smoke(large + ["cdn.edge.policy=sieve"])
    #expect(try ModeChoice(for: [file], replications: 1).applied(to: file).sampleRate < file.sampleRate)
    #expect(try choice(large + ["cdn.edge.policy=lru"]).isEmpty)
    #expect(try choice(large + ["cdn.edge.policy=sieve", "cdn.sample_rate=61"]).isEmpty)
  }

  @Test("a warning about a sampling rate needs a stated one, and is otherwise part of not-played")
  func warnings() {
    let rows = [Metrics.engine.unscalablePolicy, Metrics.shortcuts.slowLiveOrigin].map {
      MetricRow(component: $0.component, entity: "all", metric: $0.name, unit: $0.unit, value: 1)
    }
    let run = Replication(number: "0", summary: rows, deviations: Table(ExtraRuns.subsampleColumns))
    func codes(chosen: [String]) -> [String] { MetricSummary([run]).warnings(of: "", chosenKeys: chosen).map(\.code) }
    #expect(codes(chosen: []) == ["slow-live-origin", "unscalable-policy"])
    #expect(codes(chosen: ["cdn.sample_rate"]) == ["slow-live-origin", "not-played"])
    #expect(codes(chosen: MetricSummary.shortcutKeys) == ["not-played"])
  }
}
