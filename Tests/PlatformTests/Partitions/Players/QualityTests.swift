import CDNModel
@testable import AdaptivePlayers
@testable import PlayerModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("What viewers think of it")
struct QualityTests {
  private func mean(_ values: [Double]) -> Double {
    let sum: Double = values.reduce(0, +)
    return sum / Double(values.count)
  }

  private let fixed = ["player.abr=fixed:q=2", #"viewers.access=[{ "share": 1, "rate": "50Mbit/s" }]"#]

  @Test("a measured quality of a rung is what its viewers are told to see, and moves their opinion")
  func measured() throws {
    func run(_ quality: Double) throws -> PlatformResults {
      let rungs = #"catalog.rungs=["500kbit/s", "1500kbit/s", { "rate": "4Mbit/s", "quality": \#(quality) }]"#
      return try TestPlatform.run(fixed + [rungs])
    }
    let (good, poor) = (try run(93), try run(45))
    let (high, low): (Double, Double) = (good.value("picture_quality"), poor.value("picture_quality"))
    #expect(abs(high - 93) < 1e-4)
    #expect(abs(low - 45) < 1e-4)
    let gain: Double = good.value("mos") - poor.value("mos")
    #expect(gain > 1)
    // Nothing else is different.
    #expect(good.digest == poor.digest)
    #expect(good.value("mean_bitrate_kbps") == poor.value("mean_bitrate_kbps"))
  }

  @Test(
    "half the rate lowers an estimated and a stated quality, at the same picture size",
    arguments: [("null", 90.634), ("94", 88.679)])
  func rateFactor(stated: String, expected: Double) throws {
    let rungs = #"catalog.rungs=["500kbit/s", "1500kbit/s", { "rate": "6Mbit/s", "quality": \#(stated) }]"#
    let results = try TestPlatform.run(fixed + [rungs, "catalog.rate_factor=0.5", "catalog.heights=[360,720,1080]"])
    #expect(abs(results.value("picture_quality") - expected) < 0.01)
  }

  @Test("the mean opinion score is that of the sessions, those that still go on among them")
  func sessions() throws {
    let results = try TestPlatform.run(["warmup=0s", "output.session_sample=1", "network.edge_link=150Mbit/s"])
    let scores = results.sessions.compactMap(\.opinion)
    #expect(scores.count > 300 && scores.allSatisfy { (1...5).contains($0) })
    let difference: Double = results.value("mos") - mean(scores)
    #expect(abs(difference) < 1e-9)
    let stalled = results.sessions.filter { $0.stalled > .seconds(20) }.compactMap(\.opinion)
    let smooth = results.sessions.filter { $0.stalls == 0 }.compactMap(\.opinion)
    #expect(!stalled.isEmpty && !smooth.isEmpty)
    let (bad, good) = (mean(stalled), mean(smooth))
    #expect(bad < good - 0.5)
  }

  @Test("a viewer's opinion is that of the segments in the order in which they were seen")
  func order() throws {
    let scenario = try TestPlatform.scenario(
      "player.abr=bola", "player.cmcd_sample=1", "output.session_sample=1", "viewers.resume_share=0", "warmup=0s",
      "viewers.memberships=800")
    let world = try World(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let results = try PlatformResults(world.run(.cutShort()))
    let requests = Dictionary(grouping: try #require(results.requests)) {
      "\($0.session.home) \($0.session.number) \($0.key.title)"
    }
    var compared = 0
    for session in results.sessions where session.stalls == 0 && session.ending == .watched {
      let mine = try #require(requests["\(session.site) \(session.number) \(session.title)"])
      guard let opinion = session.opinion, mine.allSatisfy({ $0.ending == .completed }) else { continue }
      let title = world.catalog.view(title: session.title, codec: 0, qualities: 3)
      var rating = SessionRating()
      var left = session.played.seconds
      for request in mine.sorted(by: { $0.key.segment < $1.key.segment }) where left > 0 {
        let seconds = min(left, title.duration(ofSegment: request.key.segment).seconds)
        rating.played(seconds: seconds, score: title.ladder.score(request.key.representation) * seconds)
        left -= seconds
      }
      let expected = rating.score(
        startup: try #require(session.startupDelay).seconds, audio: world.catalog.encode(ofTitle: 0).audioScore)
      #expect(abs(opinion - (try #require(expected))) < 0.001, "\(session.played): \(opinion)")
      compared += 1
    }
    #expect(compared > 60, "\(compared)")
  }
}
