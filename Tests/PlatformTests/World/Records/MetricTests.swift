import Scenarios
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Metrics")
struct MetricTests {
  @Test("no two metrics have the same component and name, and all say what they mean")
  func unique() {
    var names: Set<String> = []
    for metric in Metrics.all {
      #expect(names.insert(metric.fullName).inserted, "\(metric.fullName)")
      #expect(!metric.phrase.isEmpty && !metric.phrase.contains("{") && !metric.name.contains("{"))
      #expect(metric.name.allSatisfy { $0.isLowercase || $0.isNumber || $0 == "_" }, "\(metric.fullName)")
    }
  }

  @Test("a short name means the same whatever a scenario has, and one that several components have is refused")
  func names() throws {
    #expect(try Metrics.named("rebuffer_ratio").fullName == "player.rebuffer_ratio")
    #expect(try Metrics.named("player.rebuffer_ratio").unit == "")
    #expect(try Metrics.named("regional_hit_ratio").component == "regional")
    let unclear = #expect(throws: UnknownMetric.self) { try Metrics.named("timed_out") }
    #expect(unclear?.suggestion?.contains("gateway.timed_out") == true)
    let ambiguous = #expect(throws: UnknownMetric.self) { try Metrics.named("first_byte_p95_s") }
    #expect(ambiguous?.suggestion?.contains("cdn.first_byte_p95_s") == true)
    let misspelt = #expect(throws: UnknownMetric.self) { try Metrics.named("rebufer_ratio") }
    #expect(misspelt?.suggestion?.contains("rebuffer_ratio") == true)
  }

  @Test("whatever explanations are compared with is a metric")
  func explanations() throws {
    let scenario = try TestPlatform.scenario("services={}", "ingest.uploads=10/h")
    for row in Explanation(scenario: scenario, pattern: TestPlatform.pattern).rows {
      guard let source = row.source else { continue }
      for name in source.metrics { #expect(Metrics.metric(source.component, name) != nil, "\(row.quantity): \(name)") }
    }
  }

  @Test("a link that fails to a tenth is full at a tenth, and tells so beside a mean that is far from it")
  func fullLink() throws {
    let failure =
      #"failures=[{ "at": "20:05", "what": "edge-link", "which": [1], "remaining": 0.1, "duration": "5min" }]"#
    let results = try TestPlatform.run([failure, "output.interval=20s", "warmup=0s"])
    #expect(results.value("edge_full_s", entity: "edge-1") >= 120)
    #expect(results.value("edge_full_s", entity: "edge-0") == 0)
    #expect(results.value("edge_full_s") == results.value("edge_full_s", entity: "edge-1"))
    #expect(results.value("edge_utilisation_peak") == results.value("edge_utilisation_peak", entity: "edge-1"))
    #expect(results.value("edge_utilisation") < 0.6)
  }
}
