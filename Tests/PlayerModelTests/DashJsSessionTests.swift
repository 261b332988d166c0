// Whole dash.js sessions: catch-up on low-latency streams, and the bit rate on demand.

import ReferenceData
import SimEngine
import Testing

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

  /// The reference server used BBR.
  ///
  /// On `far` the real player abandoned 2 and 3 requests and played 948 and 1080 kbit/s.
  @Test("the pauses of a BBR server explain the real player's abandoned requests on a long round trip")
  func roundTripProbes() throws {
    let title = try RealRun.title()
    let options = PlayOptions(abr: AbrSpecification(.dashJs))
    let link = options.network(try RecordedNetwork(path: Reference.path("real/traces/far.json")).trace)
    func play(over network: some NetworkSource) -> (abandoned: Int, kbps: Double) {
      title.withView { view in
        var session = TraceSession(
          network: network, settings: options.playerSettings, title: view, abandons: true, seek: nil)
        session.setUp()
        let (player, _) = session.run()
        return (session.requests.count { $0.abandonTo != nil }, player.statistics.playedKbit / view.duration.seconds)
      }
    }
    let (steady, probing) = (play(over: link), play(over: ProbingNetwork(link: link)))
    #expect(steady.abandoned == 0 && probing.abandoned >= 2)
    #expect(probing.kbps < (948 + 1080) / 2 && steady.kbps > (948 + 1080) / 2)
  }
}

/// A sender with BBR's ProbeRTT: 10 s after the last probe it sends four packets per round trip, for 200 ms and a round trip.
private struct ProbingNetwork: NetworkSource {
  var link: SlowStartNetwork
  var roundTripMs = 0.0
  var probeEndMs = 0.0

  var clockMs: Double { link.clockMs }

  mutating func firstByte() -> Double {
    roundTripMs = link.firstByte()
    return roundTripMs
  }

  mutating func receive(bits: Double, leastBits: Double, leastMs: Double) -> (bits: Double, ms: Double) {
    if clockMs >= probeEndMs + 10_000 { probeEndMs = clockMs + 200 + roundTripMs }
    guard clockMs < probeEndMs else { return link.receive(bits: bits, leastBits: leastBits, leastMs: leastMs) }
    let window = min(bits, 4 * 1448 * 8)
    let ms = link.transfer(bits: window)
    guard window < bits, ms < roundTripMs else { return (window, ms) }
    link.wait(ms: roundTripMs - ms)
    return (window, roundTripMs)
  }

  mutating func transfer(bits: Double) -> Double { link.transfer(bits: bits) }

  mutating func wait(ms: Double) { link.wait(ms: ms) }
}
