// Whole dash.js sessions: catch-up on low-latency streams, and the bit rate on demand.

import ReferenceData
import SimEngine
import Testing

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("dash.js sessions")
struct DashJsSessionTests {
  /// A session with a target latency of 3 s on a link that falls from 3 to 0.5 Mbit/s after 50 s.
  private func sessionWithFall(onAirSeconds: Double, seconds: Double) throws -> PlayedSession {
    var live = LiveOptions()
    (live.targetSeconds, live.onAirSeconds, live.durationSeconds) = (3, onAirSeconds, seconds)
    var options = PlayOptions(abr: AbrSpecification(.dashJs))
    options.live = live
    let trace = NetworkTrace(
      source: "fall",
      periods: [
        .init(durationMs: 50_000, bandwidthKbps: 3000, latencyMs: 20),
        .init(durationMs: 550_000, bandwidthKbps: 500, latencyMs: 20),
      ])
    return try PlayedSession(playing: try LiveRun.title(), over: trace, options)
  }

  @Test("after a stall, catch-up resumes as soon as the buffer holds more than 0.3 s")
  func catchUpWithShortBuffer() throws {
    let session = try sessionWithFall(onAirSeconds: 88.9, seconds: 95)
    let live = try #require(session.live)
    let rates = zip(session.requests, live.atRequests)
      .filter { request, place in place.latency > 5 && (0.3...1.5).contains(request.level.seconds) }
      .map(\.1.rate)
    #expect(!rates.isEmpty)
    #expect(rates.allSatisfy { $0 > 1.45 }, "\(rates)")
  }

  /// Real sessions of 120 s ended 3.1 s behind, and two runs differ by up to 0.2 s.
  @Test("after a fall in bandwidth the player returns to its target, wherever it joined", arguments: 0..<10)
  func fall(phase: Int) throws {
    let end = try #require(try sessionWithFall(onAirSeconds: 61 + 9.3 * Double(phase), seconds: 120).live?.end)
    #expect(abs(end - 3.1) <= 0.2)
  }

  /// A single session is chaotic, so each run is compared with eleven at link rates within 1 % of its own.
  ///
  /// The mean bit rates of two real runs differ by 2 %.
  @Test("averaged over nearly equal links, the bit rate is within 2 % of the real player's")
  func bitrateBias() throws {
    let title = try RealRun.title()
    func meanKbps(_ log: PlayerLog) -> Double {
      let qualities = log.summary.qualities
      return qualities.reduce(0) { $0 + title.bitratesKbps[$1] } / Double(qualities.count)
    }
    var ratios: [Double] = []
    for run in try RealRun.all(of: "dash.js") {
      let trace = try run.network().trace
      for step in -5...5 {
        var options = PlayOptions(abr: AbrSpecification(.dashJs))
        options.networkMultiplier = 1 + 0.002 * Double(step)
        ratios.append(meanKbps(PlayedSession(title: title, trace: trace, options: options).log) / meanKbps(run.log))
      }
    }
    let mean = ratios.reduce(0, +) / Double(ratios.count)
    #expect(abs(mean - 1) <= 0.02, "\(mean)")
  }

}
