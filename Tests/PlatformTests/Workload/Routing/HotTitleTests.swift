import SimEngine
import TestTiers
import Testing
import ViewingData

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows
@testable import Scenarios

@Suite("Routing by title")
struct HotTitleTests {
  private static let fidelities = ["exact", "fast", "caches"]
  private static let evening = [
    "viewers.premiere=null", "viewers.memberships=800", "viewers.earlier=1h", "warmup=5min",
    "network.origin_link=20Gbit/s", "network.edge_link=10Gbit/s",
  ]
  private static let vendor =
    #"cdn.providers=[{"name": "vendor", "hit_ratio": 0.8, "contracts": [{"per_gb": [{"price": 0.05}]}]}]"#

  private func run(_ fidelity: String, _ overrides: String..., jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.runWithBill(Self.evening + ["fidelity=\(fidelity)"] + overrides, jobs: jobs, tolerance: .infinity)
  }

  private func column(_ name: String, of results: PlatformResults) -> [Double] {
    let table = results.popularityTables[0]
    return table.rows.map { row in
      switch row[table.columns.firstIndex(of: name) ?? row.count] {
      case .integer(let value): Double(value)
      case .number(let value): value ?? .nan
      case .text: .nan
      }
    }
  }

  private func hotSets(_ scenario: Scenario) throws -> HotSets {
    try #require(TestRecord.world(scenario).titleRouting).hotSets[0]
  }

  @Test("all titles on the edge change nothing, and with none the edge carries nothing", .long, arguments: fidelities)
  func slowTierExtremes(fidelity: String) throws {
    let plain = try run(fidelity)
    #expect(try "\(run(fidelity, "cdn.hot_titles.share=1").summary)" == "\(plain.summary)")
    // This share rounds to all 50 titles, which are then routed one by one.
    let routed = try run(fidelity, "cdn.hot_titles.share=0.999")
    for metric in ["edge_bytes", "origin_bytes", "cost_per_month"] {
      #expect(routed.value(metric) == plain.value(metric), "\(metric)")
    }
    let none = try run(fidelity, "cdn.hot_titles.share=0")
    #expect(
      none.value("edge_bytes") == 0 && none.value("cost_per_month_egress") == 0 && none.value("hot_play_share") == 0)
    #expect(none.value("provider_byte_hit_ratio") == 0)
    #expect(abs(none.value("provider_bytes") / plain.value("edge_bytes") - 1) < 0.05)
    #expect(abs(none.value("origin_bytes") * none.topology.wireFactor / none.value("provider_bytes") - 1) < 0.03)
  }

  @Test("the bill of both sides equals a calculation by hand")
  func bill() throws {
    let day = try run(
      "caches", "duration=1d", "warmup=0s", Self.vendor, #"cdn.hot_titles={"share": 0.2, "hot": "vendor"}"#,
      #"cdn.origin.contract={"per_gb": [{"price": 0.01}]}"#, "cdn.edge.sites=0", "cdn.edge.policy=s3fifo")
    let hotGB = day.value("side_bytes", entity: "hot") / 1e9
    let restGB = day.value("side_bytes", entity: "rest") / 1e9
    #expect(hotGB > 1_000 && restGB > 1_000)
    #expect(abs(day.value("side_cost_per_month", entity: "hot") - 30 * hotGB * 0.05) < 0.01)
    #expect(abs(day.value("cost_per_month_origin_delivery") - 30 * restGB * 0.01) < 0.01)
    #expect(abs(day.value("cost_per_month") - 30 * (hotGB * 0.05 + restGB * 0.01)) < 0.01)
    #expect(abs(day.value("origin_bytes") / 1e9 * day.topology.wireFactor / (0.2 * hotGB + restGB) - 1) < 0.02)
  }

  @Test("the hot share of the plays follows Zipf's law")
  func zipf() throws {
    let day = try run(
      "caches", "duration=1d", "viewers.memberships=3000", "catalog.titles=1000", "cdn.sample_rate=97",
      #"catalog.popularity={"exponent": 1, "shift": 0}"#, "cdn.hot_titles.share=0.05")
    func harmonic(_ count: Int) -> Double { (1...count).reduce(0) { $0 + 1 / Double($1) } }
    #expect(abs(day.value("hot_play_share") - harmonic(50) / harmonic(1_000)) < 0.01 && day.value("hot_titles") == 50)
    #expect(abs(column("play_share", of: day)[0] - 1 / harmonic(1_000)) < 0.005)
  }

  @Test("the table by popularity adds up to the summary", arguments: fidelities)
  func popularity(fidelity: String) throws {
    let results = try run(fidelity, "viewers.sample_rate=4", "cdn.sample_rate=1")
    let bytes = column("requested_bytes", of: results)
    let hitBytes = zip(bytes, column("byte_hit_ratio", of: results)).reduce(0) { $0 + $1.0 * $1.1 }
    #expect(column("last_rank", of: results) == [1, 2, 5, 10, 20, 50])
    #expect(column("plays", of: results).reduce(0, +) == results.value("sessions"))
    let covered: Double = bytes.reduce(0, +) / Double(results.observed.total.cache.requestedBytes)
    #expect(abs(covered - 1) < 0.01)
    #expect(abs(hitBytes / bytes.reduce(0, +) - results.value("byte_hit_ratio")) < 0.01)
  }

  @Test("without routing by title, a vendor keeps its share from episode to episode", arguments: fidelities)
  func fixedShare(fidelity: String) throws {
    let results = try run(
      fidelity, #"cdn.providers=[{"name": "vendor", "share": 0.3}]"#, "duration=30min", "viewers.memberships=4000",
      #"catalog.lengths=[{"share": 1, "mean": "3min", "episodes": 10}]"#, "viewers.next_episode.share=0.9",
      "viewers.complete_share=0.9")
    let bytes = results.value("provider_bytes")
    #expect(abs(bytes / (bytes + results.value("edge_bytes")) - 0.3) < 0.06)
  }

  @Test("players and visits agree on a vendor's long tail, with each episode routed by its own title")
  func longTail() throws {
    func tail(_ fidelity: String, jobs: Int = 1) throws -> PlatformResults {
      try run(
        fidelity, Self.vendor, #"cdn.hot_titles={"share": 0.3, "rest": "vendor"}"#, "duration=30min",
        "cdn.sample_rate=1", #"catalog.lengths=[{"share": 1, "mean": "3min", "episodes": 10}]"#,
        "viewers.next_episode.share=0.9", "viewers.complete_share=0.9", jobs: jobs)
    }
    let runs = try Self.fidelities.map { try tail($0) }
    for results in runs {
      #expect(abs(results.value("provider_bytes") / runs[0].value("provider_bytes") - 1) < 0.05)
      #expect(abs(results.value("provider_byte_hit_ratio") - 0.8) < 0.03)
    }
    #expect(try tail("fast", jobs: 2).digest.value == runs[1].digest.value)
  }

  @Test(
    "the viewers of a failed provider go to the edge, and a failed site keeps nobody from the provider",
    arguments: fidelities)
  func failures(fidelity: String) throws {
    func failing(_ what: String) throws -> PlatformResults {
      try run(
        fidelity, Self.vendor, #"cdn.hot_titles={"share": 0, "rest": "vendor"}"#,
        #"failures=[{"at": "20:02", "what": "\#(what)", "duration": "1h"}]"#)
    }
    let vendorDown = try failing("provider")
    let sitesDown = try failing("edge-site")
    #expect(vendorDown.value("provider_bytes") == 0 && sitesDown.value("edge_bytes") == 0)
    #expect((0.5...1.1).contains(vendorDown.value("edge_bytes") / sitesDown.value("provider_bytes")))
  }

  @Test("changing later sessions changes no earlier hot set")
  func causality() throws {
    let sessions = TestRecord.changing(days: 6)
    var changed = sessions
    for index in changed.indices where changed[index].arrivedS >= 3 * TestRecord.day { changed[index].title = 150 }
    let sets = try [sessions, changed].map { try hotSets(TestRecord.scenario($0, ["cdn.hot_titles.share=0.05"])) }
    func hot(atHour hour: Double) -> [[Int]] {
      sets.map { set in (0..<200).filter { set.side(of: $0, at: .seconds(hour * 3_600)) == .hot } }
    }
    for hour in [30.0, 54, 73] {
      #expect(hot(atHour: hour)[0] == hot(atHour: hour)[1] && hot(atHour: hour)[0].count == 10)
    }
    #expect(hot(atHour: 102).map { $0.contains(150) } == [false, true])
  }

  @Test("a release is hot from its start only if it was announced", arguments: [0, 1])
  func releases(announced: Int) throws {
    let scenario = try TestPlatform.scenario(
      TestWeek.settings + [
        "catalog.releases.announced=\(announced)", "catalog.releases.boost=100", "cdn.hot_titles.share=0.3",
      ])
    let catalog = TestRecord.world(scenario).catalog
    let timeline = try #require(catalog.popularity.timeline)
    let night = SimTime.seconds(50 * 3_600)
    let released = (0..<catalog.regularCount).filter {
      !timeline.isAvailable($0, at: night + .seconds(3_600))
        && timeline.isAvailable($0, at: night + .seconds(16 * 3_600))
    }
    let sets = try hotSets(scenario)
    #expect(!released.isEmpty)
    for title in released {
      #expect(sets.side(of: title, at: night + .day - .seconds(1)) == (announced == 1 ? .hot : .rest))
      #expect(sets.side(of: title, at: night + .day) == .hot)
    }
  }

  @Test("placement fills only titles that the edge serves")
  func placement() throws {
    let week = try TestWeek.run([TestWeek.placement, "cdn.hot_titles.share=0"])
    #expect(week.value("upstream_bytes") == 0 && week.value("origin_bytes") > 0)
  }

  @Test("an unknown provider gets the nearest name")
  func unknownProvider() {
    let error = #expect(throws: (any Error).self) {
      try TestPlatform.scenario(Self.vendor, #"cdn.hot_titles={"share": 0.1, "rest": "vendr"}"#)
    }
    #expect(error.map { "\($0)" }?.contains("'vendor'") == true)
  }
}
