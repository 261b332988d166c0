import CDNModel
import SimEngine
import TestTiers
import Testing
import ViewingData

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows
@testable import Scenarios

@Suite("Recorded demand")
struct RecordedDemandTests {
  private let day = TestRecord.day
  private static let evening = ["duration=2h", "warmup=0s", "output.interval=1h"]

  private func run(_ sessions: [ListedSession], _ overrides: [String], jobs: Int = 1) throws -> PlatformResults {
    try TestPlatform.run(TestRecord.scenario(sessions, overrides), jobs: jobs)
  }

  @Test("shares and own titles that the table contradicts change nothing, and own titles are reported")
  func contradictedKeys() throws {
    func scenario(share: Int, own: Double) throws -> Scenario {
      try TestRecord.scenario(
        TestRecord.steady(days: 6),
        [
          #"cdn.edge.sites=[{"region": "x", "share": 2}, {"region": "y", "share": \#(share)}]"#,
          #"regions=[{"name": "x", "own_titles": \#(own)}, {"name": "y"}]"#, "cdn.edge.policy=hot-title-placement",
        ])
    }
    let plain = try scenario(share: 2, own: 0)
    let changed = try scenario(share: 6, own: 0.5)
    #expect(UnusedKeys(plain).contradicted.isEmpty)
    #expect(UnusedKeys(changed).contradicted == ["regions[0].own_titles"])
    #expect(try TestPlatform.run(changed).value("byte_hit_ratio") == TestPlatform.run(plain).value("byte_hit_ratio"))
  }

  @Test("a table that is sorted and stored in files has the same rows as one in memory")
  func files() throws {
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "rows"))
    let rows = (0..<5_000).map { number in
      var row = RecordedSession(arrivedS: Double(stream.below(900)), site: stream.below(3))
      row.title = Int32(number)
      return row
    }
    var builder = SessionRecording.Builder(memoryLimit: 300)
    for row in rows { try builder.add(row, actions: [.seek(at: 1, to: Double(row.title))]) }
    let recording = try SessionRecording(&builder)
    let sorted = rows.sorted { $0.arrivedS < $1.arrivedS }
    #expect(rows.indices.map { recording[$0].title } == sorted.map(\.title))
    let found = recording.sessions(ofSite: 1, in: 100..<700)
    #expect(found.map(\.title) == sorted.filter { $0.site == 1 && 100..<700 ~= $0.arrivedS }.map(\.title))
    #expect(found.allSatisfy { recording.actions($0.actions) == [.seek(at: 1, to: Double($0.title))] })
    #expect(recording.count(ofSite: 2, before: 500) == rows.count { $0.site == 2 && $0.arrivedS < 500 })
    // The last page of each site is cached: read it again, go back, and alternate between sites.
    for (site, start) in [(1, 690.0), (1, 695), (0, 690), (1, 10), (0, 695)] {
      let expected = sorted.filter { $0.site == site && start..<start + 5 ~= $0.arrivedS }
      #expect(recording.sessions(ofSite: site, in: start..<start + 5).map(\.title) == expected.map(\.title))
    }
    #expect(recording.count(before: 500) == rows.count { $0.arrivedS < 500 })
  }

  @Test(
    "every forecaster places what is played, whatever the weights say", arguments: ["nightly", "demand", "average"])
  func forecasters(name: String) throws {
    let results = try run(TestRecord.steady(days: 6), [TestWeek.placement, "cdn.edge.forecaster=\(name)"])
    #expect(results.value("byte_hit_ratio") > 0.97)
  }

  @Test("changing later sessions changes no earlier placement")
  func causality() throws {
    let sessions = TestRecord.changing(days: 6)
    let changed = sessions.map { session in
      var other = ListedSession(arrivedS: session.arrivedS, site: 0)
      other.title = 150
      other.accessMbps = 1
      return session.arrivedS < 3 * day ? session : other
    }
    let runs = try [sessions, changed].map {
      try run($0, [TestWeek.placement, "cdn.edge.disk=5GB", "cdn.sample_rate=1"])
    }
    let fills = runs.map { $0.curve("daily_fill_bytes") }
    #expect(fills[0].prefix(3) == fills[1].prefix(3) && fills[0][2] > 0 && fills[0][4] != fills[1][4])
    // The rounding of segment sizes is spread over all days.
    let hits = runs.map { $0.curve("daily_byte_hit_ratio") }
    #expect((0..<3).allSatisfy { abs(hits[0][$0] - hits[1][$0]) < 1e-6 } && hits[0][0] == 0 && hits[0][2] > 0.5)
  }

  @Test("a run says how long it measured before the first placement")
  func beforePlacement() throws {
    let results = try run(TestRecord.steady(days: 3), [TestWeek.placement, "duration=2d", "warmup=1d"])
    #expect(results.value("before_first_placement_s") == 2 * 3_600)
  }

  @Test("a week predicts the third week of a changing demand", .long, arguments: ["lru", "hot-title-placement"])
  func slowTierSuccession(policy: String) throws {
    let settings = ["duration=21d", "warmup=14d", "cdn.edge.disk=2GB", "cdn.edge.policy=\(policy)"]
    let real = try run(TestRecord.changing(days: 21, releaseHour: 12), settings)
    let extended = try run(TestRecord.changing(days: 7, releaseHour: 12), settings)
    #expect(extended.value("recorded_days") == 7 && extended.value("extended_days") == 14)
    #expect(extended.value("sessions") == 7 * 720 && !(extended.value("assumes_popularity_changes") > 0))
    #expect(abs(extended.value("edge_bytes") / real.value("edge_bytes") - 1) < 0.01)
    #expect(abs(extended.value("byte_hit_ratio") - real.value("byte_hit_ratio")) < 0.05)
    #expect(try run(TestRecord.changing(days: 7, releaseHour: 12), settings, jobs: 3).digest == extended.digest)
  }

  @Test("releases are new titles in each repetition, and ten days repeat their last week")
  func repetitions() throws {
    let sessions = TestRecord.changing(days: 10).filter { Int($0.arrivedS / day) != 5 }
    let simulated = TestRecord.simulated(try TestRecord.scenario(sessions, ["duration=24d"]))
    func titles(on number: Int) -> Set<Int32> {
      Set(simulated.filter { Int($0.arrivedS / day) == number }.map(\.title))
    }
    #expect((0..<24).filter { titles(on: $0).isEmpty } == [5, 12, 19])
    let releases = [8, 15, 22].map { titles(on: $0).subtracting(titles(on: $0 - 1)) }
    #expect(releases.map(\.count) == [5, 5, 5] && Set(releases.joined()).count == 15)
  }

  @Test("a short record keeps its rate and watch times, and gets assumed releases", arguments: [0.25, 2])
  func shortRecord(days: Double) throws {
    // Those who were watching when the record began are no arrivals.
    var underWay = TestRecord.steady(days: 0.1)
    for index in underWay.indices { underWay[index].arrivedS = 0 }
    let scenario = try TestRecord.scenario(underWay + TestRecord.steady(days: days), ["duration=20d", "warmup=10d"])
    let later = TestRecord.simulated(scenario).filter { $0.arrivedS >= 10 * day }
    #expect(abs(later.count - 3_600) < 200 && later.allSatisfy { $0.watchS == 300 })
    #expect(later.contains { $0.title >= 200 })
    #expect(try TestPlatform.run(scenario).value("assumes_popularity_changes") == 1)
  }

  @Test("the audience scales sessions and traffic, in a run and in explain", arguments: [0.5, 1, 3.5])
  func audience(factor: Double) throws {
    let scenario = try TestRecord.scenario(TestRecord.steady(days: 5), ["viewers.record.audience=\(factor)"])
    let results = try TestPlatform.run(scenario)
    #expect(abs(results.value("sessions") / (1_440 * factor) - 1) < 0.07)
    let expected = Audience(scenario: scenario)
    #expect(abs(expected.perSecond * 120 / factor - 1) < 1e-4 && expected.sessionS == 300)
  }

  @Test("an evening within the record is warmed by the days before it", arguments: ["exact", "fast", "caches"])
  func history(fidelity: String) throws {
    let settings =
      Self.evening + ["fidelity=\(fidelity)", "start=19:00", #"viewers.record={"start": "00:00", "skip_days": 3}"#]
    let sessions = TestRecord.changing(days: 6)
    let cold = try run(sessions, settings)
    #expect(cold.value("sessions") == 60 && cold.value("byte_hit_ratio") < 0.7)
    #expect(try run(sessions, settings + ["cdn.history=1d"]).value("byte_hit_ratio") > 0.97)
    // The releases of that day are half of the demand, and placement at midnight has not seen them.
    let placed = try run(sessions, settings + [TestWeek.placement, "cdn.edge.fill_start=00:00"])
    #expect(abs(placed.value("byte_hit_ratio") - 0.5) < 0.15)
  }

  @Test("access_mbps and top_rung hold without a matching class", arguments: ["exact", "fast", "caches"])
  func columns(fidelity: String) throws {
    func kbps(_ change: (inout ListedSession) -> Void) throws -> Double {
      var sessions = TestRecord.steady(days: 0.07)
      for index in sessions.indices { change(&sessions[index]) }
      let results = try run(sessions, Self.evening + ["fidelity=\(fidelity)"])
      return results.value("edge_bytes") * 8e-3 / 330 / Double(sessions.count)
    }
    #expect(try kbps { _ in } > 3_500)
    #expect(try 500...1_000 ~= kbps { $0.accessMbps = 1 })
    #expect(try 1_400...1_700 ~= kbps { $0.topRung = 1 })
  }

  @Test("an empty cache is empty")
  func prefill() throws {
    let sessions = TestRecord.sessions(days: 0.05) { day, _ in Int(day * 720) }
    #expect(try run(sessions, Self.evening + ["fidelity=exact"]).value("hit_ratio") == 0)
    #expect(try run(sessions, Self.evening + ["fidelity=exact", "cdn.edge.prefill=popular"]).value("hit_ratio") > 0.5)
  }

  @Test("a site has the same placement in a slice as in the whole platform")
  func slice() throws {
    let ratios = try ["1", "0.5"].map {
      try run(TestRecord.changing(days: 6), [TestWeek.placement, "cdn.edge.disk=3GB", "scale.fraction=\($0)"])
        .value("byte_hit_ratio", entity: "a")
    }
    #expect(ratios[0] == ratios[1] && ratios[0] > 0.1)
  }

  @Test("the keys that the oracle and a table ignore are reported")
  func unusedKeys() throws {
    let scenario = try TestRecord.scenario(
      TestRecord.steady(days: 6), [TestWeek.placement, "cdn.edge.forecaster=demand"])
    let keys = ["cdn.edge.fill_rate", "cdn.edge.fill_window", "cdn.edge.fill_payback", "viewers.memberships"]
    #expect(Set(keys).isSubset(of: UnusedKeys(scenario).all.map(\.key)))
  }
}
