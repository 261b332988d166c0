import Scenarios
import SimEngine
import TestTiers
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Counts of a sampled back end")
struct BackEndScaleTests {
  private static let audience = [
    "fidelity=fast", "duration=8min", "warmup=0s", "viewers.premiere=null", "viewers.sample_rate=20",
    "viewers.earlier=1h", "network.edge_link=100Gbit/s", "network.origin_link=1Tbit/s", "cdn.edge.disk=100GB",
  ]
  /// Without breakers and retries, which would make the failures of different requests depend on each other.
  private static let faults = [
    "viewers.memberships=40000", "viewers.services.payment_share=0.5", "viewers.services.search_share=0.5",
    "viewers.services.retries=0",
    """
    services={"gateway": {"servers": 80, "upstream": {"retries": 0, "breaker": {"enabled": false}}},
      "relational": {"connections": 80}, "search": {"replicas": 2, "threads": 40}, "history": {"nodes": 3, "threads": 40}}
    """,
    """
    cluster={"node_timeout": "5s", "persistence": "none", "resume": {"write_interval": "240s"}, "events": [
      {"at": "20:03", "action": "kill", "nodes": [0], "for": "2s"},
      {"at": "20:06:30", "action": "kill", "nodes": [1, 7], "for": "1min"}]}
    """,
    """
    failures=[{"at": "20:01", "what": "gateway", "duration": "20s"},
      {"at": "20:02", "what": "store-node", "which": [1], "duration": "1min"},
      {"at": "20:04", "what": "search-shard", "which": [1], "duration": "1min"},
      {"at": "20:05", "what": "relational-primary", "duration": "1min"},
      {"at": "20:07", "what": "store-node", "duration": "20s"}]
    """,
  ]

  @Test("one audience has the same counts on 8 and on 80 sites", .long)
  func slowTierSameAudience() throws {
    let few = try TestPlatform.run(Self.audience + Self.faults + ["cdn.edge.sites=8"])
    let many = try TestPlatform.run(Self.audience + Self.faults + ["cdn.edge.sites=80"])
    let (whole, scaled) = (few.summary, many.summary)
    #expect(few.isComplete && many.isComplete)
    #expect(whole.value(of: Metrics.engine.backEndScale) == 1 && scaled.value(of: Metrics.engine.backEndScale) == 10)
    var compared: [String] = []
    for metric in Metrics.all where metric.backEndRule == .byViewers && ["", "1/s"].contains(metric.unit) {
      let seconds: Double = metric.unit == "1/s" ? 480 : 1
      guard let one = whole.value(of: metric), let other = scaled.value(of: metric), one + other > 0 else { continue }
      // The raw counts are N and N / 10, so their Poisson variances add up to N + 100 N / 10.
      let standardError: Double = (11 * max(one, other) * seconds).squareRoot() / seconds
      #expect(abs(one - other) <= 3 * standardError, "\(metric.fullName): \(one), \(other)")
      if min(one, other) > 0 { compared.append(metric.name) }
    }
    let ofFaults = [
      "cluster_lost_writes", "cluster_failed_commands", "starts_failed", "positions_lost", "positions_missed",
      "hints_replayed", "partial_answers",
    ]
    #expect(ofFaults.allSatisfy(compared.contains), "\(compared)")
    let alike: [Metric] = [
      Metrics.history.storage, Metrics.gatewayCalls.use, Metrics.gatewayCalls.latency,
      Metrics.cluster.nodes, Metrics.cluster.gossip,
    ]
    for metric in alike {
      let ratio: Double = try #require(scaled.value(of: metric)) / #require(whole.value(of: metric))
      #expect(abs(ratio - 1) < 0.1, "\(metric.fullName)")
    }
  }

  @Test("unequal sites scale requests by their viewers, in the time series too, and the history by its members")
  func unequalSites() throws {
    let sites = (0..<16).map { #"{"name": "s\#($0)", "share": \#($0 % 2 == 0 ? 3 : 1)}"# }.joined(separator: ",")
    let results = try TestPlatform.run(
      Self.audience + [
        "cdn.edge.sites=[\(sites)]", "viewers.memberships=4000",
        #"services={"gateway": {"servers": 8}, "history": {"growth": {"rows_per_member": 500}}}"#,
      ])
    // Half of the sessions of every site call the back end.
    #expect(results.value("back_end_scale") == 2)
    let started: Double = results.value("starts_served") / results.value("sessions")
    let stored: Double = results.value("rows") / 2e6
    #expect(abs(started - 1) < 0.07 && abs(stored - 1) < 0.07)
    let rates = results.timeseries.filter { $0.component == "gateway" && $0.metric == "requests_per_s" }.map(\.value)
    let mean: Double = rates.reduce(0, +) / Double(rates.count)
    #expect(abs(try mean / #require(results.summary.value(of: Metrics.gatewayCalls.requestRate)) - 1) < 0.001)
  }
}
