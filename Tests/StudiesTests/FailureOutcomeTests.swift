import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("The headline and the table of a failure")
struct FailureOutcomeTests {
  private static let common = [
    "duration=14min", "warmup=0s", "viewers.premiere=null", "viewers.earlier=1h", "cdn.history=0s", "fidelity=fast",
    "viewers.memberships=20000", "viewers.sample_rate=10", "network.origin_link=100Gbit/s",
    "network.edge_link=10Gbit/s",
  ]
  /// With slow devices, a full link at the other site makes viewers leave there.
  private static let neighbours = [
    "player.abr=media3", #"cdn.steering={"by": "dns", "ttl": "20s"}"#,
    #"viewers.startup={"device": {"mean": "1500ms", "cv": 0.5, "failure": 0.01}}"#,
  ]
  private static let outage = #"failures=[{"at": "20:06", "what": "edge-site", "which": [1], "duration": "7min"}]"#

  private func run(_ settings: [String], seed: UInt64 = 1) throws -> (run: Replication, effects: FailureEffects) {
    var file = try ScenarioFile.smoke(Self.common + settings)
    file.purpose.isCutShort = true
    let run = Replication(try file.run(RunIdentity(seed: seed), jobs: 1))
    let timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(file.scenario))
    return (run, FailureEffects(timeline, figures: MetricSummary([run])) { Self.records($0, of: run) })
  }

  private static func records(_ table: String, of run: Replication) -> [TableRecord] {
    run.tables.filter { $0.name == table }.flatMap(\.rows.records)
  }

  private func departures(_ run: Replication) -> Double {
    let viewers = Metrics.viewers
    return [viewers.leftAtStartup, viewers.leftInStall, viewers.leftAfterJump].compactMap { run.value($0) }.reduce(0, +)
  }

  @Test("over ten seeds, the lost viewers are within 20 % of the difference from runs without the failure", .long)
  func slowTierLostViewers() throws {
    let platform =
      Self.neighbours + [
        "duration=27min", "viewers.memberships=400000", "viewers.sessions_per_day=6", "viewers.sample_rate=20",
        "catalog.manifest=none", #"catalog.rungs=["400kbit/s", "900kbit/s", "1750kbit/s", "3Mbit/s"]"#,
        "catalog.heights=[]",
        "catalog.lengths.0.mean=12min", #"viewers.access=[{"share": 1, "rate": "25Mbit/s"}]"#,
        "network.edge_link=18Gbit/s",
      ]
    let outage = #"failures=[{"at": "20:10", "what": "edge-site", "which": [1], "duration": "15min"}]"#
    var (said, truth) = (0.0, 0.0)
    for seed: UInt64 in 1...10 {
      let failed = try run(platform + [outage], seed: seed)
      said += failed.effects.worst?.lost ?? 0
      truth += departures(failed.run) - departures(try run(platform, seed: seed).run)
    }
    #expect(truth > 500 && abs(said / truth - 1) < 0.2, "\(said / 10) against \(truth / 10)")
  }

  @Test("the lost viewers are those of the causes, and of one row of effects.csv", arguments: [false, true])
  func sumOfCauses(hasVendor: Bool) throws {
    let vendor = [#"cdn.providers=[{"name": "oak"}]"#, #"cdn.overflow={"above": 0.5}"#]
    let (run, effects) = try run(Self.neighbours + [Self.outage] + (hasVendor ? vendor : []))
    let counts = Self.records("effects", of: run).filter { $0["metric"] == "left_for_good" }
    let causes = Self.records("causes", of: run).filter { $0["failure"] == "0" && $0["cause"] != "all" }
    let lost = try #require(effects.worst).lost
    #expect(lost > 0 && counts.map { $0.number("observed") } == [lost])
    #expect(abs(causes.compactMap { $0.number("people_lost") }.reduce(0, +) - lost) <= 2)
  }

  @Test("a table that is cut keeps the largest effect, and says that there are more")
  func largestEffect() throws {
    let cut = #"failures=[{"at": "20:06", "what": "edge-link", "which": [1], "remaining": 0.2, "duration": "7min"}]"#
    let worst = try #require(try run([cut]).effects.worst)
    let noticed = worst.changes.filter(\.measure.concernsViewers)
    let largest = try #require(noticed.max { $0.size < $1.size })
    var screen = Screen(width: 100)
    screen.table(worst.table(limit: 1))
    #expect(largest.measure.name != noticed[0].measure.name)
    #expect(screen.text.contains(largest.measure.words) && screen.text.contains("1 of \(worst.changes.count) effects"))
  }

  @Test("a fault of the cluster is an incident, and a planned operation is none")
  func clusterFault() throws {
    let events = #"{"at": "20:01", "action": "failover"}, {"at": "20:09", "action": "kill", "masters": 4}"#
    let (run, effects) = try run([#"services={"gateway": {"servers": 8}}"#, #"cluster={"events": [\#(events)]}"#])
    let headline = effects.headline(of: try #require(effects.worst))
    let unsaved = DisplayNumber.count(try #require(run.value(Metrics.gateway.positionsLost)).rounded(toDigits: 3))
    #expect(effects.failures.count == 1)
    #expect(headline == "At 20:09, 4 cluster masters failed for 5 min: \(unsaved) resume positions were not saved")
  }
}
