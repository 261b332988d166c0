import PlayerModel
import SimEngine
import Testing
import TextFormats
import ViewingData

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows
@testable import Scenarios

/// Sites, titles and sessions that tables list in place of drawn ones.
@Suite("Viewers of a table")
struct ListedTests {
  private static let titles = """
    name,length_s,segment_s,weight
    clip,120,4,3
    film,3600,10,5
    rare,130,,1
    """

  private static func scenario(_ sessions: String, isReplay: Bool = true) throws -> Scenario {
    var scenario = try TestPlatform.scenario("viewers.premiere=null", "warmup=0s", "cdn.edge.prefill=empty")
    scenario.catalog.listed = try ListedTitle.table(Array(titles.utf8), source: "titles.csv")
    scenario.catalog.titles = 3
    scenario.cdn.edge.listed = try SiteTableTests.sites("name,share,disk\nnorth,3,5GB\nsouth,1,\n")
    scenario.viewers.listed = try ListedSession.table(
      Array(("arrived_s,site,title,from_s,watch_s,actions\n" + sessions).utf8), source: "sessions.csv",
      sites: scenario.cdn.edge.listed.map(\.name), titles: scenario.catalog.listed.map(\.name))
    scenario.viewers.sessions = isReplay ? "sessions.csv" : ""
    return scenario
  }

  @Test("segments of half the length have half the sound, too")
  func shortSegments() throws {
    var settings = CatalogSettings()
    settings.titles = 2
    // The ladder's five segments of 4 s, ten times.
    settings.listed = try ListedTitle.table(
      Array("name,length_s,segment_s,weight\nwhole,200,4,2\nhalf,200,2,1\n".utf8), source: "titles.csv")
    let catalog = Catalog(CatalogInputs(settings: settings, media: TestPlatform.pattern, seed: 1))
    #expect(catalog.segments(ofTitle: 1) == 2 * catalog.segments(ofTitle: 0))
    for rendition in 0..<3 {
      let (whole, half) = (
        catalog.fileBytes(title: 0, representation: rendition), catalog.fileBytes(title: 1, representation: rendition)
      )
      #expect(abs(whole - half) <= 100, "\(whole) \(half)")
      let view = catalog.view(title: 1, codec: 0, qualities: 3)
      #expect(
        (0..<100).allSatisfy {
          view.bytes(segment: $0, quality: rendition)
            == catalog.bytes(title: 1, representation: rendition, segment: $0)
        })
    }
  }

  @Test("everybody comes when and where the table says, and watches what and for as long as it says")
  func replay() throws {
    let run = try TestPlatform.run(try Self.scenario("20,south,film,600,100,\n10,north,clip,0,60,\n"))
    let sessions = run.sessions.sorted { $0.site < $1.site }
    #expect(sessions.map(\.arrivedAt) == [.seconds(10), .seconds(20)])
    // Titles are numbered by their popularity.
    #expect(sessions.map(\.title) == [1, 0])
    #expect(sessions.map(\.offset) == [.zero, .seconds(600)])
    #expect(sessions.allSatisfy { $0.ending == .watched })
    for (session, watched) in zip(sessions, [60.0, 100]) { #expect(abs(session.played.seconds - watched) < 0.1) }
  }

  @Test("the first rung of the table is the first that is asked for, and nobody gives up over it who watched in truth")
  func firstRung() throws {
    func bitrate(_ rung: String) throws -> Double? {
      var scenario = try Self.scenario("10,north,clip,0,3,\n")
      scenario.viewers.listed = try ListedSession.table(
        Array("arrived_s,site,title,from_s,watch_s,access_mbps,first_rung\n10,north,clip,0,3,2,\(rung)\n".utf8),
        source: "sessions.csv", sites: ["north", "south"], titles: scenario.catalog.listed.map(\.name))
      // The highest rung takes more than two seconds, after which nobody waits who has not proved to.
      scenario.player.watchedLevel = 0
      scenario.viewers.patience.startupGrace = .seconds(1)
      scenario.viewers.patience.lostPerSecond = 1
      let session = try #require(try TestPlatform.run(scenario).sessions.first)
      #expect(session.ending == .watched)
      return session.meanBitrateKbps
    }
    #expect(try #require(try bitrate("2")) > 4 * #require(try bitrate("")))
  }

  @Test("a viewer pauses and jumps where the table says: the visit lasts longer, what is watched does not")
  func actions() throws {
    let run = try TestPlatform.run(try Self.scenario("10,north,film,0,100,pause@20:60;seek@50:1800\n"))
    let session = try #require(run.sessions.first)
    #expect(session.seeks == 1 && session.ending == .watched)
    #expect(abs(session.played.seconds - 100) < 0.5)
    let lasted = run.value("concurrency_mean") * 600
    #expect(lasted > 160 && lasted < 166, "\(lasted)")
  }

  @Test("two in three come again, the others want titles as often as these are popular, also one that was never seen")
  func drawn() throws {
    let titles = [
      ListedTitle(name: "seen", lengthS: 300, weight: 2), ListedTitle(name: "unseen", lengthS: 310, weight: 1),
    ]
    let table = (1...400).map { number in
      var session = ListedSession(arrivedS: Double(number), site: 0)
      session.title = 0
      session.watchS = 100
      return session
    }
    var scenario = try Self.scenario("10,north,clip,0,60,\n", isReplay: false)
    scenario.catalog.listed = titles
    scenario.catalog.titles = 2
    scenario.viewers.listed = table
    let drawn = TestRecord.simulated(scenario)
    // Three standard deviations of a Poisson number, and of a share.
    #expect(abs(drawn.count - 400) < 60)
    // Of the sessions of a Poisson variable of mean 1, one in e is not the first of its kind.
    let share = Double(drawn.count { $0.title == 1 }) / Double(drawn.count)
    #expect(abs(share - 0.368 / 3) < 0.05, "\(share)")
    #expect(TestRecord.simulated(scenario, site: 1).isEmpty)
  }

  @Test("a cache begins with what its log tells of it", arguments: [true, false])
  func content(isHeld: Bool) throws {
    var scenario = try Self.scenario("10,north,clip,0,60,\n")
    scenario.cdn.edge.content = (0..<3).map {
      ListedContent(
        site: 0, title: 1, rung: $0, fromS: 0, toS: 120, askedS: 10, diskBytes: 5_000_000_000, isHeld: isHeld)
    }
    #expect(try TestPlatform.run(scenario).value("hit_ratio") == (isHeld ? 1 : 0))
  }

  @Test("a cache in which nothing was found was new, and has nothing else either", arguments: [true, false])
  func newCache(isHeld: Bool) throws {
    var scenario = try Self.scenario("10,north,clip,0,110,\n20,north,film,0,300,\n")
    // The log tells of the clip alone.
    scenario.cdn.edge.content = (0..<3).map {
      ListedContent(
        site: 0, title: 1, rung: $0, fromS: 0, toS: 120, askedS: 10, diskBytes: 5_000_000_000, isHeld: isHeld)
    }
    let hits = try TestPlatform.run(scenario).value("hit_ratio")
    // The clip is a third of the requests; of the film a cache has the rungs that others chose.
    #expect(isHeld ? hits > 0.5 : hits == 0, "\(hits)")
  }

  @Test("nginx stores an object from its second request on, in every mode")
  func minUses() throws {
    let common = [
      "cdn.edge.policy=nginx:min-uses=2", "cdn.edge.disk=500GB", "cdn.edge.prefill=empty", "viewers.premiere=null",
      "network.origin_link=20Gbit/s", "network.edge_link=20Gbit/s",
    ]
    let ratios = try ["exact", "fast"].map { try TestPlatform.run(common + ["fidelity=\($0)"]).value("hit_ratio") }
    #expect(ratios[0] > 0.2 && abs(ratios[0] - ratios[1]) < 0.02, "\(ratios)")
  }

  @Test("a cache that counts uses, or forgets after some time, begins with what such viewers leave in it")
  func products() throws {
    // A clip every ten seconds: three of four want the same one.
    let rows = (1...59).map { "\($0 * 10),north,\($0 % 4 == 0 ? "rare" : "clip"),0,60,\n" }.joined()
    func hits(_ policy: String) throws -> Double {
      var scenario = try Self.scenario(rows)
      scenario.cdn.edge.cache.policy = policy
      scenario.viewers.like = "sessions.csv"
      return try TestPlatform.run(scenario).value("hit_ratio")
    }
    let lru = try hits("lru")
    #expect(lru > 0.9)
    #expect(abs(try hits("nginx:inactive=1d") - lru) < 0.02)
    #expect(abs(try hits("nginx:inactive=1d,min-uses=2") - lru) < 0.05)
    #expect(abs(try hits("varnish:lru-interval=2s") - lru) < 0.02)
    // What nobody asked for within 5 s is gone before the next one comes.
    #expect(try hits("nginx:inactive=5s") < lru - 0.2)
  }

  @Test("after the end of a table titles of a length are wanted as often as at its end")
  func later() throws {
    let titles = (0..<10).map { ListedTitle(name: "\($0)", lengthS: $0 < 5 ? 300 : 3000, weight: 1) }
    var table = (1...800).map { number in
      var session = ListedSession(arrivedS: Double(number), site: 0)
      // Hardly a film until 500 s, nothing else from then on.
      session.title = number / 7 % 5 + (number > 500 || number % 10 == 0 ? 5 : 0)
      session.watchS = 100
      return session
    }
    table += (801...1600).map { ListedSession(arrivedS: Double($0), site: 0) }
    let recording = try ListedSession.recording(of: table)
    let draw = SessionDraw(recording, titles: titles, followsWeights: true)
    var stream = RandomStream(StreamKey(seed: 1, replication: 0, entity: "test", purpose: "later"))
    let films = (800..<1600).count { draw.completed(recording[$0], &stream).title >= 5 }
    #expect(films > 720, "\(films)")
  }

  @Test("a site has its own share of drawn viewers, and its own disk")
  func sites() throws {
    var scenario = try TestPlatform.scenario("viewers.premiere=null")
    scenario.cdn.edge.listed = [
      SiteSettings(name: "north", share: 3, diskBytes: 1_000_000), SiteSettings(name: "south", share: 1),
    ]
    let run = try TestPlatform.run(scenario)
    let counts = (0..<2).map { site in Double(run.sessions.count { $0.site == site }) }
    #expect(counts[0] / counts[1] > 2.2 && counts[0] / counts[1] < 4, "\(counts)")
    #expect(run.value("byte_hit_ratio", entity: "north") < run.value("byte_hit_ratio", entity: "south") / 2)
  }

  @Test(
    "a mistake in a table is told with its line and with what was meant",
    arguments: [
      ("10,north,clap,0,60,\n", "clip"), ("10,nort,clip,0,60,\n", "north"), ("10,north,clip,0,-5,\n", "0 to"),
      ("10,north,clip,0,60,pause@20\n", "pause@120:30"),
    ])
  func mistakes(row: String, meant: String) throws {
    let error = try #require(throws: InputError.self) { try Self.scenario("5,south,film,0,10,\n" + row) }
    #expect(error.diagnostics.first?.place.line == 3)
    #expect(error.diagnostics.first?.suggestion?.contains(meant) == true, "\(error)")
  }
}
