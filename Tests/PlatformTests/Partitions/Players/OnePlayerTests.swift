import CDNModel
@testable import NetModel
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import AdaptivePlayers
@testable import PlayerModel
@testable import PlatformRunners
@testable import ResultRows

/// The platform's viewers and `simrun play` run one player.
@Suite("One player")
struct OnePlayerTests {
  /// The platform's edge link with one player on it.
  private struct LinkNetwork: NetworkSource {
    let capacity: BitRate
    let caps: [BitRate]
    let accessClass: Int
    let roundTrip: SimDuration
    let profile: TCPProfile
    /// When the session starts on the platform's clock: a link rounds by that.
    let start: SimTime
    var now: SimTime
    var connection = TCPConnection()

    var clockMs: Double { Double((now - start).nanoseconds) / 1e6 }

    /// The way to the edge, and back.
    private var half: SimDuration { roundTrip / 2 }

    mutating func firstByte() -> Double {
      now = now + half * 2
      return (half * 2).milliseconds
    }

    mutating func transfer(bits: Double) -> Double { receive(bits: bits, leastBits: bits, leastMs: 0).ms }
    mutating func wait(ms: Double) { now = now + .nanoseconds(Int64((ms * 1e6).rounded())) }

    mutating func receive(bits: Double, leastBits: Double, leastMs: Double) -> (bits: Double, ms: Double) {
      var link = EdgeLink(capacity: capacity, classCaps: caps)
      if !connection.isOpen { _ = connection.request(at: .zero, roundTrip: roundTrip, profile: profile) }
      let sent = now - half
      var transfer = TCPTransfer(
        payload: Int64(bits / 8), on: connection, roundTrip: roundTrip, profile: profile, route: accessClass,
        owner: 0)
      var end = sent
      var release = transfer.release(on: &link, at: sent)
      while true {
        while let completion = link.nextCompletion, completion <= release ?? .distantFuture {
          if link.popCompleted(at: completion) != nil { end = completion }
        }
        guard let next = release else { break }
        release = transfer.release(on: &link, at: next)
      }
      connection.finish(transfer, at: end)
      defer { now = end + half }
      return (bits, (end - sent).milliseconds)
    }
  }

  @Test(
    "a viewer of the platform asks for what `simrun play` asks for over the same link, to the nanosecond",
    arguments: ["bola", "throughput", "dynamic", "robust-mpc", "buffer-based", "hls.js"])
  func sameRequests(abr: String) throws {
    let scenario = try TestPlatform.scenario(
      "player.abr=\(abr)", "player.cmcd_sample=1", "player.watched_level=0s", "viewers.resume_share=0",
      "viewers.premiere=null", "viewers.memberships=60", "viewers.patience.stall_mean=1h", "warmup=0s",
      "cdn.edge.disk=1TB", "duration=15min",
      #"viewers.access=[{ "share": 1, "rate": "1300kbit/s" }, { "share": 2, "rate": "3Mbit/s" }]"#)
    let world = try World(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 3))
    let catalog = world.catalog
    let results = try PlatformResults(world.run(.cutShort()))
    let requests = try #require(results.requests)
    let profile = PlayerProfile(scenario: scenario, catalog: catalog)
    var compared = 0
    for (_, mine) in Dictionary(grouping: requests, by: \.session.identifier) {
      let first = try #require(mine.first)
      let session = try #require(
        results.sessions.first { $0.number == first.session.number && $0.site == Int(first.session.home) })
      let half = SimDuration(nanoseconds: first.roundTrip.nanoseconds / 2)
      let network = LinkNetwork(
        capacity: BitRate(bitsPerSecond: 1e9),
        caps: scenario.accessCaps(pathRoundTrip: scenario.viewers.roundTrip.mean), accessClass: session.accessClass,
        roundTrip: first.roundTrip, profile: profile.tcp, start: first.at - half, now: first.at - half)
      var alone = TraceSession(
        network: network, settings: profile.players[0],
        title: catalog.view(title: first.key.title, codec: 0, qualities: 3), abandons: false, seek: nil)
      _ = alone.run()
      let start = first.at - half
      for (here, there) in zip(mine, alone.requests) where here.ending == .completed {
        // What the edge has to fetch comes over another network than the player's.
        guard case .cache(let outcome) = here.outcome, outcome.isHit else { break }
        // The link rounds the end of each download to a nanosecond, by what else it has carried.
        let rounding = SimDuration.nanoseconds(Int64(there.segment + 1))
        func agree(_ one: SimDuration, _ other: SimDuration) -> Bool { max(one - other, other - one) <= rounding }
        #expect(here.key.segment == there.segment && here.key.representation == there.quality)
        #expect(agree(here.at - half - start, there.sentAt - .zero), "segment \(there.segment)")
        #expect(agree(try #require(here.endedAt) + half - start, there.endedAt - .zero), "segment \(there.segment)")
        #expect(agree(here.state.level, there.level) && here.bytes == there.sizeBytes)
        compared += 1
      }
    }
    #expect(compared > 90, "\(compared)")
  }

  @Test("viewers who resume climb as fast as those who start at the beginning")
  func resumed() throws {
    let results = try TestPlatform.run([
      "viewers.resume_share=0.5", "player.abr=bola", "player.cmcd_sample=1", "warmup=0s",
      #"viewers.access=[{ "share": 1, "rate": "20Mbit/s" }]"#,
    ])
    let requests = try #require(results.requests)
    var early: [Bool: [Double]] = [:]
    for mine in Dictionary(grouping: requests, by: \.session.identifier).values where mine.count >= 6 {
      early[mine[0].key.segment > 0, default: []] += mine[2..<6].compactMap(\.cmcd.bitrateKbps)
    }
    let mean = early.mapValues { $0.reduce(0, +) / Double($0.count) }
    let (resumed, begun) = (try #require(mean[true]), try #require(mean[false]))
    #expect((early[true]?.count ?? 0) > 400 && abs(resumed / begun - 1) < 0.15, "\(resumed) \(begun)")
  }

  @Test("bba-2 has its own buffer by default", arguments: [("bba-2", 240.0), ("bola", 30)])
  func defaultBuffer(abr: String, seconds: Double) throws {
    var player = Scenario().player
    player.abr = abr
    #expect(player.models[0].bufferCapacity.seconds == seconds)
  }

  @Test("with a buffer of four minutes the mean bit rate is still that of the sessions", arguments: ["bba-2", "bola"])
  func longBuffer(abr: String) throws {
    let results = try TestPlatform.run([
      "player.abr=\(abr)", "player.buffer=240s", "warmup=0s", "output.session_sample=1",
    ])
    let played = results.sessions.reduce(0) { $0 + $1.played.seconds }
    let kbit = results.sessions.reduce(0) { $0 + ($1.meanBitrateKbps ?? 0) * $1.played.seconds }
    #expect(abs(results.value("mean_bitrate_kbps") / (kbit / played) - 1) < 1e-6)
    #expect(kbit / played > 500)
  }

  @Test("a download that begins with a full buffer is watched as soon as the buffer falls, and given up")
  func watched() throws {
    let failure = #"failures=[{ "at": "20:05", "what": "edge-link", "remaining": 0.002, "duration": "3min" }]"#
    let results = try TestPlatform.run([
      failure, "player.cmcd_sample=1", "warmup=0s", "viewers.patience.stall_mean=5min",
    ])
    let fullBuffers = try #require(results.requests).filter {
      $0.state.level > .seconds(12) && $0.ending == .givenUp && $0.key.representation > 0
    }
    #expect(fullBuffers.count > 10, "\(fullBuffers.count)")
  }
}
