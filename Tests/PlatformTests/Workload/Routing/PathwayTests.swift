import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import ResultRows

/// The right values are those of dash.js 5.1.1, hls.js 1.6.15 and Shaka 5.2.4 in a browser.
@Suite("Players in a brownout, and their pathways")
struct PathwayTests {
  struct Move: CustomTestStringConvertible {
    let player: String
    let effect: String
    var isLive = false
    /// From the start of the fault, including up to a segment until the next request.
    let seconds: Double
    /// The requests that were refused or unanswered.
    let attempts: Double

    var testDescription: String { "\(player), \(effect)\(isLive ? ", live" : "")" }
  }

  private static let refuses = #""refuses": true"#
  private static let silent = #""refuses": false"#
  private static let errors = #""errors": 1"#
  private static let list = #"cdn.steering={"by": "list"}"#
  private static let steering = #"cdn.steering={"by": "manifest", "ttl": "20s", "detection": "10min"}"#

  static let moves = [
    Move(player: "dash.js", effect: refuses, seconds: 4, attempts: 4),
    Move(player: "dash.js", effect: refuses, isLive: true, seconds: 4, attempts: 4),
    Move(player: "dash.js", effect: errors, seconds: 4, attempts: 0),
    Move(player: "dash.js", effect: silent, seconds: 84, attempts: 4),
    Move(player: "hls.js", effect: refuses, seconds: 1, attempts: 5),
    Move(player: "hls.js", effect: refuses, isLive: true, seconds: 1, attempts: 5),
    Move(player: "hls.js", effect: errors, seconds: 45, attempts: 0),
    Move(player: "hls.js", effect: errors, isLive: true, seconds: 16, attempts: 0),
    Move(player: "hls.js", effect: silent, seconds: 152, attempts: 15),
    Move(player: "hls.js", effect: silent, isLive: true, seconds: 152, attempts: 15),
    Move(player: "shaka", effect: refuses, seconds: 2, attempts: 1),
    Move(player: "shaka", effect: errors, isLive: true, seconds: 2, attempts: 0),
    Move(player: "shaka", effect: silent, seconds: 12, attempts: 1),
  ]

  @Test("with a list, a player moves when the real one does", arguments: moves, Fidelity.allCases)
  func timeToMove(move: Move, fidelity: Fidelity) throws {
    let results = try TwoVendors.run(
      (move.isLive ? TwoVendors.live : TwoVendors.onDemand) + [
        Self.list, TwoVendors.failure(move.effect, seconds: 280), "duration=340s", "player.abr=\(move.player)",
        "player.cmcd_sample=1", "fidelity=\(fidelity.rawValue)",
      ])
    let times = results.timesOfMoves.map(\.[0]).sorted()
    // Even patient viewers may leave in a stall of minutes.
    try #require(
      times.count >= results.sessions.count - 2 && !results.sessions.isEmpty && results.value("fatal_errors") == 0,
      "\(times)")
    #expect(abs(times[times.count / 2] - TwoVendors.faultS - move.seconds) < 3, "\(times)")
    // Shaka returns with every segment, and so has its attempts once for each of its moves away.
    #expect(abs(results.value("unanswered_requests") / results.moves - move.attempts) < 0.5)
  }

  @Test("nobody leaves a vendor that is 5 s late", arguments: ["dash.js", "hls.js", "shaka"])
  func slowVendor(player: String) throws {
    let results = try TwoVendors.run(
      TwoVendors.live + [Self.list, TwoVendors.failure(#""slow": "5s""#), "player.abr=\(player)"])
    #expect(results.moves == 0)
    #expect(abs(results.meanStall - 22.5) < 5, "\(results.meanStall)")
  }

  @Test(
    "a player returns when its ban ends, whether or not the fault has",
    arguments: [
      ("dash.js", list, nil), ("hls.js", list, nil), ("shaka", list, 0...5), ("dash.js", steering, 20...25),
      ("hls.js", steering, 300...325), ("shaka", steering, 60...65),
    ] as [(String, String, ClosedRange<Double>?)])
  func ban(player: String, steering: String, seconds: ClosedRange<Double>?) throws {
    let results = try TwoVendors.run(
      TwoVendors.onDemand + [
        steering, TwoVendors.failure(Self.refuses, seconds: 340), "duration=410s", "player.abr=\(player)",
        "player.cmcd_sample=1",
      ])
    let gaps = results.timesOfMoves.filter { $0.count > 1 }.map { $0[1] - $0[0] }
    #expect(gaps.count == (seconds == nil ? 0 : results.sessions.count))
    // A ban is kept in whole seconds.
    #expect(gaps.allSatisfy { seconds?.contains($0) == true || seconds?.contains($0 + 1) == true }, "\(gaps)")
  }

  @Test("Media3 leaves after errors, but not after refusals", arguments: [list, steering])
  func media3(steering: String) throws {
    func run(_ effect: String) throws -> PlatformResults {
      try TwoVendors.run(TwoVendors.onDemand + [steering, TwoVendors.failure(effect), "player.abr=media3"])
    }
    let errors = try run(Self.errors)
    #expect(errors.moves == errors.value("sessions") && errors.value("fatal_errors") == 0)
    let refusals = try run(Self.refuses)
    #expect(refusals.moves == 0 && refusals.value("fatal_errors") == refusals.value("sessions"))
  }

  @Test("a request fails when every place does", arguments: ["dash.js", "hls.js", "shaka", "media3"])
  func allPlacesFail(player: String) throws {
    let both = #"failures=[{"at": "20:01", "what": "provider", "duration": "10min", "errors": 1}]"#
    let results = try TwoVendors.run(TwoVendors.onDemand + [Self.steering, both, "player.abr=\(player)"])
    #expect(results.value("fatal_errors") == results.value("sessions"))
  }

  @Test("live hls.js dies of failed playlists, but outlasts first bytes of 12 s")
  func livePlaylists() throws {
    func run(_ effect: String) throws -> PlatformResults {
      try TwoVendors.run(
        TwoVendors.live + TwoVendors.onlyOneVendor + [TwoVendors.failure(effect), "player.abr=hls.js"])
    }
    let errors = try run(Self.errors)
    #expect(errors.value("fatal_errors") == errors.value("sessions"))
    let slow = try run(#""slow": "12s""#)
    #expect(slow.value("fatal_errors") == 0 && slow.mean("mean_bitrate_kbps", in: 180...200) < 2_100)
  }

  /// Each of five renditions takes 3 s, and a real player went on with the one that it had reached.
  @Test("live hls.js outlasts errors that end before its last rendition has failed", arguments: [7, 10, 13])
  func shortErrors(seconds: Int) throws {
    let failure = TwoVendors.failure(Self.errors, seconds: seconds)
    let results = try TwoVendors.run(TwoVendors.live + TwoVendors.onlyOneVendor + [failure, "player.abr=hls.js"])
    #expect(results.value("fatal_errors") == 0)
  }

  @Test("behind first bytes of 3 s, live Shaka falls far, and hls.js stalls")
  func decisionsWhileWaiting() throws {
    func run(_ player: String) throws -> PlatformResults {
      try TwoVendors.run(TwoVendors.live + [TwoVendors.failure(#""slow": "3s""#), "player.abr=\(player)"])
    }
    #expect((1_400...2_500).contains(try run("shaka").mean("mean_bitrate_kbps", in: 70...150)))
    let stall = try run("hls.js").meanStall
    #expect((3...11).contains(stall), "\(stall)")
  }

  @Test("Shaka counts a suggested delay from one segment behind the clock")
  func shakaLatency() throws {
    let results = try TwoVendors.run(TwoVendors.live + ["player.abr=shaka", "duration=60s"])
    #expect((20...24).contains(results.mean("latency_mean_s", in: 40...60)))
  }

  @Test("a manifest has a timeout of its own", arguments: [("dash.js", "12s"), ("media3", "100s")])
  func manifestTimeout(player: String, delay: String) throws {
    let slow = #"failures=[{"at": "20:00", "what": "provider", "duration": "10min", "slow": "\#(delay)"}]"#
    let results = try TwoVendors.run(TwoVendors.onDemand + TwoVendors.onlyOneVendor + [slow, "player.abr=\(player)"])
    #expect(results.value("sessions_started") == 0 && results.value("fatal_errors") == results.value("sessions"))
  }

  @Test("only a part that is down can refuse connections")
  func refusingBrownout() {
    #expect(throws: (any Error).self) {
      try TestPlatform.scenario(TwoVendors.settings([TwoVendors.failure(#""refuses": true, "slow": "1s""#)]))
    }
  }
}
