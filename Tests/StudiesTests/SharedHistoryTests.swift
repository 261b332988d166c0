import Findings
import Platform
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import RunResults
@testable import Runs
@testable import ScenarioFiles
@testable import Studies

@Suite("Histories that the configurations of a comparison share")
struct SharedHistoryTests {
  private static let platform = [
    "fidelity=fast", "duration=6min", "warmup=1min", "viewers.premiere=null", "viewers.memberships=400",
    "cdn.history=2d", "cdn.sample_rate=13", "cdn.edge.sites=4", "cdn.edge.disk=40GB", "cdn.edge.forecaster=nightly",
    #"cdn.regional={"count": 2, "disk": "80GB"}"#,
  ]

  private func files(_ changes: [String], common: [String] = []) throws -> [ScenarioFile] {
    try changes.map { try .smoke(Self.platform + common + [$0]) }
  }

  @Test("each configuration has the results that it has alone", arguments: [1, 2])
  func sameResults(jobs: Int) throws {
    let changes = [
      "cdn.edge.policy=lru", "viewers.memberships=300", "cdn.edge.policy=hot-title-placement",
      "cdn.edge.policy=video-aware", "cdn.edge.admission=second-hit", "cdn.regional.disk=20GB",
    ]
    let files = try files(changes, common: jobs == 1 ? [] : ["cdn.hot_titles.share=0.5"])
    let study = CompareStudy(
      configurations: zip(changes, files).map { .init([("", $0)], file: $1) }, replications: 1)
    for (shared, (change, file)) in zip(try study.firstReplications(on: RunScheduler(jobs: jobs)), zip(changes, files))
    {
      let alone = Replication(try file.run(RunIdentity(seed: UInt64(file.scenario.seed)), jobs: 1))
      #expect(shared.digest == alone.digest, "\(change)")
      let changed = zip(shared.summary, alone.summary).filter { $0.value.bitPattern != $1.value.bitPattern }
      #expect(changed.isEmpty, "\(change)")
    }
  }

  @Test("keys that a shadow can vary share a history too, without changing the results")
  func fillStart() throws {
    let files = try files(
      ["cdn.edge.fill_start=02:00", "cdn.edge.fill_start=19:00"],
      common: ["cdn.edge.policy=hot-title-placement", "cdn.edge.fill_rate=5Mbit/s"])
    #expect(files[0].scenario.withDefaultCaches == files[1].scenario.withDefaultCaches)
    let study = CompareStudy(
      configurations: files.enumerated().map { .init([("", "\($0)")], file: $1) }, replications: 1)
    let bill = Metrics.monthlyCost.total
    let alone = try files.map { Replication(try $0.run(RunIdentity(seed: 1), jobs: 1)).value(bill) }
    #expect(
      try study.firstReplications(on: RunScheduler(jobs: 1)).map { $0.value(bill) } == alone && alone[0] != alone[1])
  }

  @Test("a batch has the unfinished runs with the same visits, as many as fit into memory")
  func batches() throws {
    let files = try files(["cdn.edge.policy=lru", "catalog.titles=100", "cdn.edge.policy=arc", "cdn.edge.disk=30GB"])
    let need = try #require(try files.map { try $0.memory() }.max())
    var request = RunRequest(files.map { RunSource(name: "", file: $0) }, numbers: 0..<2)
    request.isComparison = true
    func tasks(room: Double) throws -> [RunRequest.Task] {
      try request.tasks(jobs: 1, budget: MemoryBudget(gigabytes: room * need))
    }
    func sharing(room: Double) throws -> [Int] {
      try tasks(room: room).filter { $0.history != nil }.map { 4 * $0.number + $0.sources[0] }
    }
    let all = try tasks(room: 100)
    #expect(all.flatMap(\.sources) == [0, 2, 3, 1, 0, 2, 3, 1])
    #expect(try sharing(room: 100) == [0, 2, 3, 4, 6, 7])
    #expect(all[0].history?.batch === all[2].history?.batch)
    #expect(all[0].history?.batch !== all[4].history?.batch)
    #expect(try sharing(room: 3) == [0, 2, 4, 6])
    #expect(try sharing(room: 2).isEmpty)
    request.add(Replication(number: "0", summary: [], deviations: Table(["deviation"])), of: 2)
    #expect(try sharing(room: 100) == [0, 3, 4, 6, 7])
  }

  @Test("a stopped history leaves every run of the batch incomplete")
  func stopped() throws {
    let files = try files(["cdn.edge.policy=lru", "cdn.edge.policy=arc"])
    let batch = WorldBatch(
      files.map(\.scenario), pattern: files[0].pattern, edgeTrace: nil, identity: RunIdentity(seed: 1), jobs: 1)
    for index in files.indices {
      let world = try batch.take(index) { index > 0 }
      #expect(world.run(RunOptions(jobs: 1)).reached < SimTime.seconds(1))
    }
  }
}
