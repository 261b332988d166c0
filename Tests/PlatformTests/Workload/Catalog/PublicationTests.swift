import CDNModel
import IngestModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Ingest publishes into the catalog")
struct PublicationTests {
  private static let ingest = [
    "warmup=0s", "ingest.uploads=0/h", "ingest.source.rate=1Mbit/s", "ingest.inspection.time_per_media=0.01",
    "ingest.scheduler.stragglers=0", "network.edge_link=20Gbit/s", "network.origin_link=20Gbit/s",
  ]
  /// Three releases an hour, each uploaded half an hour before.
  private static let releases =
    ingest + [
      "duration=150min", "viewers.premiere=null", "viewers.memberships=150", "ingest.workers.count=30",
      #"catalog.releases={"per_day": 72, "boost": 10, "half_life": "1h"}"#, "ingest.releases.lead=30min",
    ]
  private static let outage = #"failures=[{"at": "20:20", "what": "workers", "duration": "2h"}]"#
  /// Title 50 is published while its viewers arrive.
  private static let premiere =
    ingest + [
      "duration=20min", "viewers.memberships=10", "viewers.premiere.fall=12min", "ingest.workers.count=2",
      "ingest.chunks.per_task=2", "ingest.chunks.highlights=0.2", "ingest.publishing.watch_highlights=0.5",
      #"ingest.planned=[{"name": "p", "at": "20:00", "deadline": "20:04", "length": "10min", "premiere": true}]"#,
    ]
  private let lost = "plays_lost_to_late_publication"

  private func world(_ overrides: [String]) throws -> WorldPlan {
    let scenario = try TestPlatform.scenario(overrides)
    let identity = RunIdentity(seed: 1)
    return WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario),
      catalog: Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: identity),
      pattern: TestPlatform.pattern, identity: identity)
  }

  /// A time of ingest.csv by catalog title; infinite where it is empty.
  private func times(_ column: String, in results: PlatformResults) throws -> [Int: Double] {
    let table = try #require(results.componentTables().first { $0.name == "ingest" })
    let index = try #require(table.columns.firstIndex(of: column))
    var times: [Int: Double] = [:]
    for row in table.rows {
      if case .integer(let title) = row.last, case .number(let time) = row[index] {
        times[Int(title)] = time ?? .infinity
      }
    }
    return times
  }

  @Test("a release is uploaded with its own length, by the lead time earlier, and changes nothing if it is on time")
  func onTime() throws {
    let world = try world(Self.releases)
    let uploads = try #require(world.publications).record.titles
    let releases = try #require(world.catalog.popularity.timeline).releaseTimes.filter { $0.time > .zero }
    #expect(uploads.count > 2 && uploads.compactMap(\.catalogTitle) == releases.map(\.title))
    for (upload, release) in zip(uploads, releases) {
      #expect(upload.deadline == release.time && upload.arrived == release.time - .seconds(1_800))
      #expect(upload.length == world.catalog.length(ofTitle: release.title))
    }
    let results = try TestPlatform.run(Self.releases)
    #expect(results.value(lost) == 0)
    #expect(try results.cdn == TestPlatform.run(Self.releases + ["ingest=null"]).cdn)
  }

  @Test(
    "an outage of the workers loses plays, and no player requests an unpublished title", arguments: ["exact", "fast"])
  func outage(fidelity: String) throws {
    let results = try TestPlatform.run(Self.releases + [Self.outage, "fidelity=\(fidelity)", "player.cmcd_sample=1"])
    let published = try times("published_s", in: results)
    let requests = try #require(results.requests).filter { published[$0.key.title] != nil }
    #expect(requests.count > 100 && requests.allSatisfy { $0.at.seconds >= published[$0.key.title, default: 0] })
    let left = results.sessions.count { $0.ending == .leftAtStartup && $0.arrivedAt.seconds < published[$0.title] ?? 0 }
    // A viewer may also leave between the publication and the first frame.
    #expect(left > 30 && (left - 1...left).contains(Int(results.value(lost))))
  }

  @Test("a cache run loses the same plays and bytes as an exact run")
  func cacheRun() throws {
    let exact = try TestPlatform.run(Self.releases + [Self.outage])
    let late = try TestPlatform.run(Self.releases + [Self.outage, "fidelity=caches"])
    let onTime = try TestPlatform.run(Self.releases + ["fidelity=caches"])
    #expect(try times("published_s", in: late) == times("published_s", in: exact))
    #expect(late.value(lost) == exact.value(lost) && late.value("deadlines_missed") > 0)
    #expect(late.value("edge_gbps") < 0.9 * onTime.value("edge_gbps"))
    #expect(abs(late.value("edge_gbps") / exact.value("edge_gbps") - 1) < 0.05)
  }

  @Test("before publication, players and visits request the highlights only, even if they like to seek")
  func highlights() throws {
    let overrides = Self.premiere + [#"viewers.seeks={"per_hour": 60, "forward_share": 0}"#, "services={}"]
    let results = try TestPlatform.run(overrides + ["player.cmcd_sample=1"])
    let published = try #require(times("published_s", in: results)[50])
    let ready = try #require(times("highlights_s", in: results)[50])
    let world = try world(overrides)
    var log = VisitLog(from: .zero, ends: [.seconds(1_200)], .everything, withSessions: false)
    log.read(VisitStream(world.demand.sessions(ofSite: 0, share: 1), model: world.visits))
    let played = try #require(results.requests).map { (key: $0.key, at: $0.at.seconds) }
    for requests in [played, log.entries.map { (key: $0.key, at: $0.at.seconds) }] {
      let early = requests.filter { $0.key.title == 50 && $0.at < published }
      #expect(early.count > 100 && early.allSatisfy { $0.key.segment >= 120 && $0.at >= ready })
    }
    let sessions = results.sessions.filter { $0.process == "highlights" }
    #expect(Double(sessions.count) == results.value("highlight_plays"))
    #expect(sessions.map(\.played).max() == .seconds(120))
  }

  @Test("priority makes highlights watchable sooner than FIFO does")
  func order() throws {
    let priority = try TestPlatform.run(Self.premiere)
    let fifo = try TestPlatform.run(Self.premiere + ["ingest.scheduler.order=fifo"])
    let ready = try [priority, fifo].map { try #require(times("highlights_s", in: $0)[50]) }
    #expect(ready[0] < ready[1] / 2)
    #expect(priority.value("highlight_plays") > fifo.value("highlight_plays") + 10)
    #expect(priority.value(lost) < fifo.value(lost) - 10)
  }

  @Test("patient viewers start at the publication", arguments: ["exact", "fast"])
  func patience(fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.premiere + ["viewers.patience.lost_per_second=0", "fidelity=\(fidelity)"], tolerance: .infinity)
    let published = try #require(times("published_s", in: results)[50])
    let early = results.sessions.filter { $0.process == "premiere" && $0.arrivedAt.seconds < published }
    let starts = early.map { ($0.arrivedAt + ($0.startupDelay ?? .zero)).seconds - published }
    #expect(early.count > 20 && starts.allSatisfy { (0..<15).contains($0) } && results.value(lost) == 0)
  }

  @Test("nightly placement keeps room for a premiere, and fills it from its publication on")
  func placement() throws {
    let world = try world(
      Self.premiere + ["cdn.history=2d", "cdn.edge.policy=hot-title-placement", "cdn.edge.forecaster=nightly"])
    let published = try #require(world.publications).time(of: 50)
    let cache = try world.cachePlan().hierarchy(sites: [0], includesProviders: false).edges[0]
    let file = SegmentKey.wholeFile(title: 50, representation: 2)
    cache.fill(before: published)
    let before = cache.servers.placed(on: 0)
    cache.fill(before: published + .seconds(600))
    let after = cache.servers.placed(on: 0)
    #expect(!before.contains(file) && after.contains(file))
    #expect(cache.fills.transfers.first { $0.key.title == 50 }?.at == published)
  }

  @Test("a cache run of days uploads the premiere on the day of its viewers", arguments: ["19:00", "20:02"])
  func lastDay(start: String) throws {
    let world = try world(Self.premiere + ["fidelity=caches", "duration=3d", "start=\(start)"])
    let upload = try #require(world.publications?.record.titles.first)
    #expect(upload.deadline == world.scenario.moment(.seconds(20 * 3_600 + 240)) && upload.deadline > .seconds(172_800))
  }

  @Test("configurations share an outcome if their ingest is the same")
  func sharing() throws {
    let plans = try ["cdn.edge.disk=1GB", "player.abr=throughput", Self.outage].map {
      try #require(world(Self.releases + [$0]).ingest)
    }
    #expect(plans[0].outcome === plans[1].outcome && plans[0].outcome !== plans[2].outcome)
  }

  @Test("uploads that cannot matter are reported", arguments: ["catalog.releases=null", "ingest.releases.lead=3h"])
  func unused(override: String) throws {
    func keys(_ more: String) throws -> [String] {
      UnusedKeys(try TestPlatform.scenario(Self.releases + [more])).all.map(\.key).filter { $0.hasPrefix("ingest") }
    }
    #expect(try keys(override).contains("ingest.releases"))
    #expect(try keys("fidelity=caches").isEmpty)
  }
}
