import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("One record of an incident: its people by cause, its links and its recovery")
struct IncidentRecordTests {
  private static let platform = [
    "duration=14min", "warmup=0s", "viewers.premiere=null", "viewers.earlier=1h", "cdn.history=0s",
    "viewers.memberships=1500", "viewers.sample_rate=1", "fidelity=fast", "network.origin_link=100Gbit/s",
    "network.edge_link=100Gbit/s", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "catalog.manifest=none",
    #"catalog.rungs=["1Mbit/s", "3Mbit/s"]"#, "catalog.heights=[]",
  ]
  private static let live = [
    "viewers.memberships=0", "player.abr=media3",
    #"live=[{"name": "m", "start": "20:00", "length": "1h", "segment": "4s", "latency": "20s", "#
      + #""audience": {"viewers": 200, "rise": "20s", "fall": "20s", "drop_out": 0}}]"#,
  ]
  private static let vendors = [
    "cdn.edge.sites=0", "cdn.steering={}",
    #"cdn.providers=[{"name": "oak", "share": 0.5}, {"name": "elm", "share": 0.5}]"#,
  ]

  private func failure(_ what: String, for duration: String, _ more: String = "") -> String {
    #"failures=[{"at": "20:04", "what": "\#(what)", "duration": "\#(duration)"\#(more)}]"#
  }

  private func run(_ settings: [String]) throws -> (run: Replication, effects: FailureEffects) {
    var file = try ScenarioFile.smoke(Self.platform + settings)
    file.purpose.isCutShort = true
    let run = Replication(try file.run(RunIdentity(seed: 1), jobs: 1))
    let timeline = ScenarioTimeline(scenario: Scenario.settings.resolved(file.scenario))
    let effects = FailureEffects(timeline, figures: MetricSummary([run])) { name in
      run.tables.filter { $0.name == name }.flatMap(\.rows.records)
    }
    return (run, effects)
  }

  private func series(_ metric: String, of run: Replication) -> [Double] {
    run.timeseries.filter { $0.metric == metric && $0.entity == "all" }.map(\.value)
  }

  @Test(
    "advice covers every link that was full",
    arguments: [(1, "the link of e0"), (3, "the links of e0, e1 and e2"), (13, "all 13 full links")])
  func allLinks(count: Int, expected: String) throws {
    let causes = (0..<count).map { number in
      var cause = Incident.Cause(.capacity, entity: "e\(number)", gaveUp: number == 0 ? 10 : 0)
      cause.link = Incident.Link(kind: .edge, name: cause.entity, fullS: 60, peakUse: 1)
      return cause
    }
    let advice = try #require(causes.named.first).advice(MetricSummary([]))
    #expect(advice.hasPrefix("add capacity to \(expected) ("), "\(advice)")
  }

  @Test("viewers who leave minutes after an outage count for it, and idle links need no capacity")
  func longBuffer() throws {
    let (run, effects) = try run(["player.abr=dash.js:buffer=3min", "cdn.edge.disk=1GB", failure("origin", for: "20s")])
    let (worst, lost) = try (#require(effects.worst), #require(run.value(Metrics.people.lost)))
    #expect(lost > 30 && abs(worst.lost / lost - 1) < 0.1)
    #expect(worst.harm?.causes.map(\.kind) == [.outage])
    #expect(effects.advice(on: worst) == ["Nothing takes over from what fails, so shorten the outage."])
    #expect(try #require(worst.harm?.recoveredS) > worst.period.upperBound + 60)
  }

  @Test("nobody returns while the origin is down, and the viewers keep trying", arguments: [1, 2])
  func stillDown(rate: Int) throws {
    let (run, effects) = try run(Self.live + ["viewers.sample_rate=\(rate)", failure("origin", for: "30min")])
    let worst = try #require(effects.worst)
    #expect(run.value(Metrics.people.returned) == 0 && worst.returned == 0 && worst.harm?.recoveredS == nil)
    #expect(worst.size?.contains("did not return before the run ended") == true)
    // An attempt fails within seconds, and the pause after it takes a minute.
    #expect((2.6...3.6).contains(series("arrivals_per_s", of: run).suffix(5).reduce(0, +) / 5))
    #expect(series("concurrency", of: run).suffix(5).allSatisfy { $0 < 5 })
  }

  @Test(
    "live viewers go to the vendor that works, and call the gateway again",
    arguments: [["fidelity=exact"], [], ["viewers.sample_rate=2"]])
  func otherVendor(mode: [String]) throws {
    let outage = failure("provider", for: "9min", #", "which": ["oak"]"#)
    let (run, effects) = try run(Self.live + Self.vendors + mode + ["services={}", outage])
    let harm = try #require(effects.worst?.harm)
    #expect(harm.causes.first?.kind == .failover && harm.causes.first?.entity == "oak")
    #expect(harm.gaveUp > 40 && harm.returned > 0.95 * harm.gaveUp)
    #expect(series("concurrency", of: run)[11] > 190 && series("missing_viewers", of: run)[11] < 5)
    let calls = try #require(run.summary.first { $0.metric == "starts_served" }).value
    #expect(calls > 200 + 0.8 * harm.gaveUp)
  }

  @Test("a link that stays ample changes no count")
  func harmless() throws {
    let settings = Self.live + [#"viewers.startup={"license": {"mean": "350ms", "failure": 0.2}}"#]
    let cut = #"failures=[{"at": "20:00", "what": "origin-link", "remaining": 0.9, "duration": "10min"}]"#
    let (calm, failed) = try (run(settings), run(settings + [cut]))
    #expect(try #require(calm.run.value(Metrics.people.gaveUp)) > 20)
    for metric in Metrics.people.all + [Metrics.liveAudience.mostMissing] {
      #expect(failed.run.value(metric) == calm.run.value(metric))
    }
    #expect(failed.effects.worst == nil)
  }

  @Test("a backhaul that fills behind an empty cache belongs to the failure")
  func backhaul() throws {
    let (_, effects) = try run([
      "network.backhaul_link=100Mbit/s", "catalog.titles=20", "cdn.edge.disk=500GB", "cdn.edge.prefill=popular",
      failure("edge-server", for: "10s", #", "which": [0]"#),
    ])
    let link = try #require(effects.failures.first?.harm?.links.first)
    #expect(link.kind == .backhaul && link.name == "edge-0 backhaul" && link.fullS >= 120)
  }

  @Test(
    "a first byte that is always slow is a cause, with its hop",
    arguments: [
      ("cdn.origin.service=2s", "from the origin"), ("network.backhaul_latency=900ms", "over the backhaul"),
    ])
  func slowHop(setting: String, words: String) throws {
    let causes = try #require(Incident.all(of: run(["cdn.edge.disk=1GB", setting]).run).ofRun).causes
    #expect(causes.text == "slow first bytes \(words)")
  }

  @Test("a second outage counts the same live viewers again, and the run counts them once")
  func twoOutages() throws {
    let outages = ["20:02", "20:10"].map { #"{"at": "\#($0)", "what": "origin", "duration": "2min"}"# }
    let (run, effects) = try run(Self.live + ["failures=[\(outages.joined(separator: ","))]"])
    #expect(effects.failures.count == 2 && effects.failures.allSatisfy { (170...200).contains($0.gaveUp) })
    #expect(run.value(Metrics.people.gaveUp) ?? 0 <= 200)
  }
}
