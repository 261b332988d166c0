import CDNModel
@testable import Scenarios
import SimEngine
import Testing
import ViewingData

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Visits and the history")
struct VisitTests {
  private func plan(_ overrides: [String]) throws -> WorldPlan {
    let (scenario, identity) = (try TestPlatform.scenario(["fidelity=fast"] + overrides), RunIdentity(seed: 1))
    return WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
      pattern: TestPlatform.pattern, identity: identity)
  }

  /// The runs of a session that wants 400 s of title 0 from segment 10 on, over the fast line.
  private func visit(_ overrides: [String] = [], actions: [ListedSession.Action]?, patience: Double = 60) throws -> (
    runs: [VisitRun], outcome: VisitModel.Outcome
  ) {
    var world = try plan(["catalog.lengths=[{\"share\": 1, \"mean\": \"1h\", \"cv\": 0}]"] + overrides)
    if let actions {
      var scenario = world.scenario
      var row = ListedSession(arrivedS: 0, site: 0)
      row.title = 0
      row.actions = actions
      scenario.viewers.listed = [row]
      scenario.catalog.titles = 1
      scenario.catalog.listed = try ListedTitle.table(
        Array("name,length_s,weight\nfilm,3600,1\n".utf8), source: "titles.csv")
      world = TestRecord.world(scenario)
    }
    let key = StreamKey(seed: 1, replication: 0, entity: "test", purpose: "visit")
    let session = SessionPlan(
      title: 0, accessClass: 1, device: 0, player: 0, roundTrip: .milliseconds(20), firstSegment: 10,
      watch: .seconds(400),
      startupPatience: .seconds(patience), stallPatience: StallPatience(.seconds(60)), samples: [],
      visit: ViewerStreams(key: key), actions: world.scenario.viewers.recording?[0].actions ?? ActionRange())
    var (stream, runs) = (RandomStream(key), [VisitRun]())
    let outcome = world.visits.visit(
      session, arrivedAt: .zero, admission: SessionStart(at: .zero, patience: session.startupPatience),
      &stream, into: &runs)
    return (runs, outcome)
  }

  private func segments(_ runs: [VisitRun]) -> [Int] { runs.flatMap { $0.next.segment..<$0.next.segment + $0.count } }

  @Test("a run requests at the pace of its downloads until the buffer is full, and then at that of playback")
  func pace() {
    var run = VisitRun(
      next: SegmentKey(title: 0, representation: 0, segment: 0), count: 20,
      download: .init(at: .zero, step: .seconds(1)),
      playback: .init(at: .seconds(-12), step: .seconds(4)))
    #expect((0..<7).map { run.time(ofSegment: $0).seconds } == [0, 1, 2, 3, 4, 8, 12])
    #expect([0, 0.5, 3, 8, 8.5, 1_000].map { run.count(before: .seconds($0)) } == [0, 1, 3, 5, 6, 20])
    run.advance(by: 5)
    #expect(run.next.segment == 5 && run.count == 15 && run.time(ofSegment: 0) == .seconds(8) && !run.entersFile)
  }

  @Test("a visit requests what it watches, and the buffer that it discards")
  func watching() throws {
    let (runs, outcome) = try visit(["player.buffer=40s"], actions: [])
    #expect(outcome.isWatched && (400...402).contains(outcome.leavesAt.seconds))
    let requested = segments(runs)
    #expect(requested == Array(10..<10 + requested.count) && (108...111).contains(requested.count))
  }

  @Test("a visit follows the seeks and pauses of a table")
  func listed() throws {
    let (runs, outcome) = try visit(actions: [.pause(at: 100, seconds: 50), .seek(at: 240, to: 2_000)])
    let requested = segments(runs)
    #expect(requested.contains(60) && !requested.contains(100) && !requested.contains(499))
    #expect(requested.contains(500) && requested.contains(549) && (450...455).contains(outcome.leavesAt.seconds))
    let back = segments(try visit(actions: [.seek(at: 240, to: 200)]).runs)
    #expect(back.count { $0 == 55 } == 2 && back.count { $0 == 45 } == 1)
  }

  @Test("a visit whose start fails requests nothing, and one that gives up requests a segment at most")
  func failing() throws {
    let failed = try visit([#"viewers.startup={"license": {"mean": "1s", "failure": 1}}"#], actions: nil)
    #expect(failed.runs.isEmpty && !failed.outcome.isWatched)
    let impatient = try visit(actions: nil, patience: 0.1)
    #expect(segments(impatient.runs).count <= 1 && impatient.outcome.leavesAt == .seconds(0.1))
  }

  @Test("the bytes of a run are those of its segments")
  func bytes() throws {
    let catalog = try plan([]).catalog
    for (first, count) in [(0, 1), (3, 4), (7, 61)] {
      let key = SegmentKey(title: 5, representation: 2, segment: first)
      let sum = (0..<count).reduce(Int64(0)) { $0 + catalog.bytes(of: key.advanced(by: $1)) }
      #expect(abs(catalog.bytes(from: key, count: count) - sum) <= count)
    }
  }

  @Test(
    "a copied cache goes on as one that has had the history itself",
    arguments: ["lru", "fifo", "clock", "sieve", "s3fifo", "lfu", "arc", "wtinylfu", "slru", "twoq"])
  func copies(policy: String) throws {
    let world = try plan([
      "cdn.edge.sites=4", "cdn.history=20min", "cdn.edge.policy=\(policy)", "cdn.edge.memory=500MB",
      "cdn.edge.ttl=10min",
      "cdn.sample_rate=3", #"cdn.regional={"count": 2, "disk": "8GB", "policy": "\#(policy)"}"#,
    ])
    let (history, caches) = (try #require(world.history), try world.cachePlan())
    let (copied, replayed) = (
      try caches.hierarchy(sites: [0, 1, 2, 3], includesProviders: false),
      try caches.hierarchy(sites: [2, 3], includesProviders: false)
    )
    #expect(copied.isCopyable && history.plan.groups.areAlike([0, 1], [2, 3], in: world.scenario))
    #expect(history.warm(copied, jobs: 2) { true } && history.pass(through: [replayed], jobs: 1) { true })
    let later = VisitStream(world.demand.sessions(ofSite: 2, share: 1), model: world.visits)
    let log = CacheHistory.log(of: later, until: .seconds(600), caches.sample)
    let counts = [copied.part(sites: [2, 3]), replayed].map { hierarchy in
      hierarchy.commit([log], upstreamLogs: [], until: .seconds(600), jobs: 1)
      return [hierarchy.edges[0], hierarchy.middle[0]].flatMap { cache in
        let seen = cache.observe(at: .seconds(600)).counted
        return seen.values.indices.map { seen.values[$0] }
      }
    }
    #expect(counts[0] == counts[1] && replayed.edges[0].tally.hits > 100 && replayed.edges[0].tally[.evictions] > 100)
  }

  @Test(
    "caches that cannot be copied, or that differ, each get the history",
    arguments: ["cdn.edge.admission=second-hit", "cdn.edge.policy=gdsf", #"cdn.edge.sites=[{}, {"disk": "1GB"}]"#])
  func noCopies(setting: String) throws {
    let world = try plan(["cdn.history=20min", "cdn.edge.prefill=empty", #"cdn.regional={"count": 2}"#, setting])
    let (history, caches) = (try #require(world.history), try world.cachePlan())
    let (all, alone) = (
      try caches.hierarchy(sites: [0, 1], includesProviders: false),
      try caches.hierarchy(sites: [1], includesProviders: false)
    )
    #expect(history.warm(all, jobs: 1) { true } && history.pass(through: [alone], jobs: 1) { true })
    #expect(all.edges[1].servers.residentBytes == alone.edges[0].servers.residentBytes)
    #expect(alone.edges[0].servers.residentBytes > 0)
  }
}

extension CacheHistory {
  fileprivate func warm(_ caches: CacheHierarchy, jobs: Int, keepsGoing: () -> Bool) -> Bool {
    defer { copyOriginals(in: caches, jobs: jobs) }
    return pass(through: [originals(in: caches)], jobs: jobs, keepsGoing: keepsGoing)
  }
}
