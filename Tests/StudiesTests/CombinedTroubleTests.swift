import Findings
import Platform
import Scenarios
import SimEngine
import Testing

@testable import Advice
@testable import RunResults
@testable import Runs
@testable import ScenarioFiles

@Suite("A failure beside another one, an action or a full site")
struct CombinedTroubleTests {
  private static let platform = [
    "duration=14min", "warmup=4min", "viewers.premiere=null", "viewers.earlier=1h", "cdn.history=0s",
    "viewers.memberships=2000", "viewers.sample_rate=1", "fidelity=exact", "network.origin_link=100Gbit/s",
    "network.edge_link=100Gbit/s", #"viewers.access=[{"share": 1, "rate": "30Mbit/s"}]"#, "catalog.manifest=none",
    #"catalog.rungs=["1Mbit/s", "3Mbit/s"]"#, "catalog.heights=[]", "player.abr=media3",
  ]
  /// The first site needs about twice its link.
  private static let fullSite = """
    cdn.edge.sites=[{"name": "north", "share": 0.6, "link": "250Mbit/s"}, {"name": "south", "share": 0.1},
      {"name": "east", "share": 0.3}]
    """

  private func run(_ settings: [String]) throws -> Replication {
    var file = try ScenarioFile.smoke(Self.platform + settings)
    file.purpose.isCutShort = true
    return Replication(try file.run(RunIdentity(seed: 1), jobs: 1))
  }

  private func bitRate(_ settings: [String]) throws -> Double {
    try #require(try run(settings).value(Metrics.playback.meanBitrate))
  }

  @Test("a drained site takes no viewers of a full one, like a site that is down", arguments: ["exact", "fast"])
  func drainedNeighbour(fidelity: String) throws {
    let common = [
      "fidelity=\(fidelity)", Self.fullSite, #"cdn.steering={"by": "manifest", "ttl": "30s", "above": 0.8}"#,
    ]
    let span = #""at": "20:00", "duration": "14min", "which": ["south"]"#
    let drained = try bitRate(common + [#"actions=[{\#(span), "share": 0}]"#])
    let down = try bitRate(common + [#"failures=[{\#(span), "what": "edge-site"}]"#])
    #expect(down > 2_500 && abs(drained / down - 1) < 0.05, "\(drained), \(down)")
  }

  @Test("the neighbours take what a dead overflow vendor would have", arguments: ["exact", "fast"])
  func deadOverflow(fidelity: String) throws {
    let common = [
      "fidelity=\(fidelity)", Self.fullSite,
      #"cdn.steering={"by": "manifest", "ttl": "30s", "above": 0.8, "prefer": "cost"}"#,
    ]
    let vendor = [
      #"cdn.providers=[{"name": "oak", "contracts": [{"per_gb": [{"price": 0.0001}]}]}]"#,
      #"cdn.overflow={"to": "oak", "above": 0.8}"#,
      #"failures=[{"at": "20:00", "duration": "14min", "what": "provider", "which": ["oak"]}]"#,
    ]
    let dead = try bitRate(common + vendor)
    let without = try bitRate(common)
    #expect(without > 2_500 && abs(dead / without - 1) < 0.05, "\(dead), \(without)")
  }

  @Test("a shield that is down gives no errors", arguments: ["exact", "fast"])
  func stoppedShield(fidelity: String) throws {
    func hours(errorsFor length: String) throws -> Double {
      let failures = """
        failures=[{"at": "20:05", "duration": "\(length)", "what": "shield", "errors": 1},
          {"at": "20:05:30", "duration": "8min", "what": "shield", "keeps_content": true}]
        """
      let run = try run(["fidelity=\(fidelity)", #"cdn.shield={"disk": "100GB"}"#, "cdn.edge.disk=1GB", failures])
      return try #require(run.value(Metrics.playback.hoursPlayed))
    }
    #expect(try abs(hours(errorsFor: "8min") / hours(errorsFor: "30s") - 1) < 0.01)
  }

  @Test(
    "of errors and a delay, the cause is the one that makes requests wait longer",
    arguments: [
      (#""slow": "10ms", "errors": 0.8"#, "errors of edge-0"),
      (#""slow": "12s", "errors": 0.02"#, "slow first bytes from edge-0"),
    ])
  func cause(brownout: String, expected: String) throws {
    let run = try run([
      #"failures=[{"at": "20:05", "duration": "6min", "what": "edge-site", "which": [0], \#(brownout)}]"#
    ])
    #expect(Incident.all(of: run).worst?.causes.named.map(\.words) == [expected])
  }

  @Test(
    "a site whose servers are all down is down, also if two failures take them",
    arguments: ["exact", "fast"], [[""], [#", "servers": [0]"#, #", "servers": [1]"#]])
  func siteWithoutServers(fidelity: String, servers: [String]) throws {
    func run(_ failures: [String]) throws -> Replication {
      let items = failures.map { #"{"at": "20:05", "duration": "6min", "which": [0], \#($0)}"# }.joined(separator: ",")
      return try self.run(["fidelity=\(fidelity)", "cdn.edge.servers=2", "cdn.steering={}", "failures=[\(items)]"])
    }
    let runs = try [[#""what": "edge-site""#], servers.map { #""what": "edge-server"\#($0)"# }].map(run)
    let people = runs.map { $0.value(Metrics.people.gaveUp) ?? 0 }
    #expect(people[0] > 10 && abs(people[1] / people[0] - 1) < 0.15, "\(people)")
    #expect(Incident.all(of: runs[1]).worst?.causes.named.map(\.words) == ["failover"])
  }

  @Test("a site is down only while none of its servers is up")
  func overlappingServerFailures() throws {
    let scenario = try ScenarioFile.smoke([
      "cdn.edge.servers=2",
      """
      failures=[{"at": "20:05", "duration": "5min", "what": "edge-server", "which": [0], "servers": [0]},
        {"at": "20:08", "duration": "5min", "what": "edge-server", "servers": [1]}]
      """,
    ]).scenario
    #expect(scenario.downtimes(ofSite: 0) == [SimTime.seconds(480)..<SimTime.seconds(600)])
    #expect(scenario.downtimes(ofSite: 1).isEmpty)
  }

  @Test(
    "an action without a length ends with the failures under way, or else with the next ones",
    arguments: [("20:02", 780.0), ("20:06", 780), ("20:14", 1_260)])
  func openAction(start: String, endS: Double) throws {
    let failures = [("20:05", 5), ("20:08", 5), ("20:20", 1)].map {
      #"{"at": "\#($0)", "duration": "\#($1)min", "what": "origin", "slow": "1s"}"#
    }
    let settings = [
      "duration=30min", "failures=[\(failures.joined(separator: ","))]",
      #"actions=[{"at": "\#(start)", "max_rate": "1Mbps"}]"#,
    ]
    let scenario = try ScenarioFile.smoke(settings).scenario
    #expect(scenario.span(of: scenario.actions[0]).upperBound == .seconds(endS))
    #expect(throws: (any Error).self) { try ScenarioFile.smoke(settings + ["failures=[]"]) }
  }

  @Test(
    "the hours that a failure loses do not depend on when the run ends", arguments: ["exact", "fast"], [false, true])
  func hoursToEnd(fidelity: String, isLive: Bool) throws {
    let live = [
      "viewers.memberships=0",
      #"live=[{"name": "cup", "start": "20:00", "length": "25min", "audience": {"viewers": 60, "rise": "1min", "fall": "1min"}}]"#,
    ]
    let onDemand = [
      "viewers.memberships=700", "viewers.patience.return_share=0.5", "viewers.patience.return_delay=5min",
    ]
    let slow = #"failures=[{"at": "20:05", "duration": "5min", "what": "edge-site", "which": [0], "slow": "12s"}]"#
    func loss(_ metric: Metric, after duration: String) throws -> Double {
      let common = (isLive ? live : onDemand) + ["fidelity=\(fidelity)", "duration=\(duration)"]
      return try #require(try run(common).value(metric)) - #require(try run(common + [slow]).value(metric))
    }
    let early = try loss(Metrics.people.hoursToEnd, after: "12min")
    let truth = try loss(Metrics.playback.hoursPlayed, after: isLive ? "40min" : "4h")
    #expect(truth > 1 && abs(early / truth - 1) < 0.1, "\(early), \(truth)")
  }

  @Test("advice names a drain only for a part that can be drained", arguments: ["edge-site", "regional-cache"])
  func drainAdvice(part: String) throws {
    let run = try run([
      #"cdn.regional={"count": 1, "disk": "1GB"}"#, "cdn.edge.disk=1GB",
      #"failures=[{"at": "20:05", "duration": "6min", "what": "\#(part)", "which": [0], "slow": "12s"}]"#,
    ])
    let advice = try #require(Incident.all(of: run).worst?.causes.named.first).advice(MetricSummary([run]))
    #expect(part == "edge-site" ? advice.contains("--split edge-0=0") : !advice.contains("--split"), "\(advice)")
  }

  @Test("the failure of an idle channel keeps its position, and hits nothing")
  func idleChannel() throws {
    let scenario = try ScenarioFile.smoke([
      #"live=[{"name": "news", "audience": {"viewers": 0}}, {"name": "talk", "audience": {"viewers": 5}}]"#,
      """
      failures=[{"at": "20:08", "duration": "5s", "what": "encoder", "which": [0]},
        {"at": "20:15", "duration": "1min", "what": "origin"}]
      """,
    ]).scenario.withoutIdleChannels
    #expect(scenario.live.map(\.name) == ["talk"])
    #expect(!scenario.faults.isEmpty && scenario.faults.allSatisfy { $0.number == 1 && $0.target == .origin })
  }
}
