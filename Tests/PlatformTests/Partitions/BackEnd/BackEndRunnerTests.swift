import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("The back end beside the sites")
struct BackEndRunnerTests {
  private static let platform = [
    "fidelity=fast", "duration=9min", "warmup=0s", "output.interval=1min", "viewers.premiere=null",
    "viewers.sample_rate=10", "viewers.earlier=1h", "viewers.patience.return_share=1", "services={}", "cluster={}",
    "network.edge_link=10Gbit/s", "network.origin_link=10Gbit/s",
  ]
  /// Without steering, the viewers of the site give up, and come back.
  private static let outage = #"failures=[{"at": "20:02", "what": "edge-site", "which": [0], "duration": "2min"}]"#

  @Test("two failures, a vendor and live viewers give the same results on any number of threads")
  func threads() throws {
    let trouble = [
      #"cdn.providers=[{"name": "oak"}]"#, "cdn.steering={}",
      #"live=[{"name": "talk", "start": "20:01", "length": "7min", "audience": {"viewers": 300}}]"#,
      """
      failures=[{"at": "20:02", "what": "edge-site", "which": [0], "duration": "2min"},
        {"at": "20:03", "what": "gateway", "duration": "40s"}]
      """,
    ]
    let runs = try [1, 2, 5].map { try TestPlatform.run(Self.platform + trouble, jobs: $0) }
    #expect(runs[0].isComplete && runs[0].value("starts_served") > 0)
    for run in runs.dropFirst() {
      #expect(run.digest.value == runs[0].digest.value)
      #expect("\(run.summary)" == "\(runs[0].summary)")
      #expect("\(run.componentTables(jobs: 3))" == "\(runs[0].componentTables())")
    }
  }

  @Test("the viewers who come back after an outage call the services, as they do in exact mode")
  func returns() throws {
    func extraStarts(_ mode: [String]) throws -> Double {
      let runs = try [[Self.outage], []].map { try TestPlatform.run(Self.platform + mode + $0, jobs: 2) }
      return runs[0].value("starts_served") - runs[1].value("starts_served")
    }
    let exact = try extraStarts(["fidelity=exact", "viewers.sample_rate=1"])
    let sampled = try extraStarts([])
    #expect(exact > 100 && abs(sampled / exact - 1) < 0.25, "\(sampled), \(exact)")
  }

  @Test("an interrupted run ends the sites and the back end at the same time")
  func interruption() throws {
    let scenario = try TestPlatform.scenario(Self.platform)
    let world = try World(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let results = try PlatformResults(world.run(.cutShort(jobs: 2)) { $0.time < .seconds(180) })
    #expect(!results.isComplete && results.reached == .seconds(240))
    #expect(results.timeseries.compactMap(\.timeS).max() == 240)
  }
}
