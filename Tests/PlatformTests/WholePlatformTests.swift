import SimEngine
import TestTiers
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows
@testable import Scenarios

@Suite("The whole platform, with every component on")
struct WholePlatformTests {
  private static let everything = [
    "viewers.memberships=500", "viewers.premiere.sessions=50", "output.session_sample=1",
    "output.interval=20s",
    "warmup=0s", "cdn.edge.disk=2GB", "cdn.edge.servers=2",
    "cdn.regional={ \"count\": 1, \"disk\": \"3GB\", \"link\": \"1Gbit/s\", \"origin_latency\": \"20ms\" }",
    #"cdn.shield={ "disk": "4GB", "link": "1Gbit/s" }"#, "cdn.steering={}",
    #"services={"gateway": {"servers": 8}, "relational": {"cache_hit": 0.5}, "object_store": {}}"#,
    #"viewers.services={"payment_share": 0.3}"#, "viewers.resume_share=0.8",
    "ingest.uploads=120/h", "ingest.source.rate=1Mbit/s", #"ingest.source.lengths=[{ "mean": "3min", "cv": 0.5 }]"#,
    "ingest.inspection.time_per_media=0.01", "ingest.workers.count=20",
    #"live=[{ "name": "news", "audience": { "viewers": 15, "rise": "30s", "fall": "30s" } }]"#,
  ]
  private static let cluster = #"cluster={"masters": 3, "node_timeout": "1s", "resume": {"write_interval": "20s"}"#

  private func run(cluster: String = "}", history: Bool = false, _ overrides: String...) throws -> PlatformResults {
    let positions = history ? [] : [Self.cluster + cluster]
    return try TestPlatform.run(Self.everything + positions + overrides)
  }

  /// The run without failures, made once.
  private static let sound = Result { try WholePlatformTests().run() }
  private static let soundWithHistory = Result { try WholePlatformTests().run(history: true) }

  @Test("every component has rows in the summary")
  func contributes() throws {
    let rows = try Self.sound.get().summary
    let components = [
      "viewers", "player", "live", "cdn", "network", "regional", "shield", "origin", "object_store", "gateway",
      "relational", "history", "search", "cluster", "ingest", "engine",
    ]
    for component in components {
      #expect(rows.contains { $0.component == component && $0.value > 0 }, "\(component)")
    }
  }

  @Test("every row is one of a declared metric, with its unit, in a table that has it")
  func declared() throws {
    for results in [try Self.sound.get(), try Self.soundWithHistory.get()] {
      for row in results.summary + results.timeseries {
        let metric = try #require(Metrics.metric(row.component, row.metric), "\(row.component).\(row.metric)")
        #expect(metric.unit == row.unit)
        let tables: MetricTables = row.timeS == nil ? [.summary, .eachSummary, .devices] : [.series, .eachSeries]
        #expect(!metric.tables.isDisjoint(with: tables), "\(metric.fullName)")
      }
    }
  }

  /// What viewers want, whatever becomes of it.
  private func wishes(_ results: PlatformResults) -> [String] {
    // The replacements of live viewers who give up are numbered like later episodes.
    results.sessions.filter { $0.number < 1_000_000_000 }.map {
      "\($0.site) \($0.process) \($0.number) \($0.arrivedAt) \($0.title) \($0.accessClass)"
    }
    .sorted()
  }

  @Test(
    "a failure changes nothing before it begins, never who comes and what they want, and something after it", .long,
    arguments: FailureSettings.kinds.map { $0.name })
  func slowTierCommonRandomNumbers(kind: String) throws {
    let remaining = kind == "gateway" ? ", \"remaining\": 0.01" : ""
    let failure = #"failures=[{"at": "20:05", "what": "\#(kind)", "duration": "2min"\#(remaining)}]"#
    guard kind != "provider" else {
      let (provider, overflow) = (#"cdn.providers=[{"name": "second"}]"#, #"cdn.overflow={"share": 0.5}"#)
      return try compare(try run(provider, overflow, failure), try run(provider, overflow))
    }
    let sound = try kind == "store-node" ? Self.soundWithHistory.get() : Self.sound.get()
    try compare(try run(history: kind == "store-node", failure), sound)
  }

  @Test("so it is with the death of a master of the session cluster")
  func master() throws {
    try compare(
      try run(cluster: #", "events": [{"at": "20:05", "action": "kill", "for": "60s"}]}"#), try Self.sound.get())
  }

  private func compare(_ failing: PlatformResults, _ sound: PlatformResults) throws {
    #expect(wishes(failing) == wishes(sound))
    func rows(_ results: PlatformResults, isEarly: Bool) -> [MetricRow] {
      // A node that will serve slots one day has a row for it from the start, and so have viewers who will be missing.
      results.timeseries.filter {
        (($0.timeS ?? 0) < 300) == isEarly && $0.value.isFinite
          && (!["cluster_slots", "missing_viewers"].contains($0.metric) || $0.value > 0)
      }
    }
    let before = rows(failing, isEarly: true)
    #expect(before.count > 1_000 && before == rows(sound, isEarly: true))
    #expect(rows(failing, isEarly: false) != rows(sound, isEarly: false))
    // Uploads come whatever happens to those who encode and to those who watch.
    for metric in ["uploads", "source_bytes"] { #expect(failing.value(metric) == sound.value(metric), "\(metric)") }
  }

  @Test("lost workers delay titles and touch no viewer")
  func workers() throws {
    let sound = try Self.sound.get()
    let failing = try run(#"failures=[{"at": "20:01", "what": "workers", "duration": "5min"}]"#)
    func apart(_ results: PlatformResults) -> [MetricRow] {
      let others: Set<String> = ["ingest", "engine"]
      return results.summary.filter { !others.contains($0.component) && $0.metric != "titles_not_found_yet" }
        .filter { $0.metric != "titles_found" && $0.value.isFinite }
    }
    #expect(apart(failing) == apart(sound))
    #expect(failing.value("time_to_publish_p50_s") > sound.value("time_to_publish_p50_s"))
  }
}
