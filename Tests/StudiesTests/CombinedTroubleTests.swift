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
