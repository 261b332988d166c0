import ReferenceData
import ScenarioFiles
import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Exact mode against real players behind a real cache whose origin is slow or fails (Tests/Reference/real/trouble).
@Suite("Recordings of an origin in trouble")
struct TroubleRecordingTests {
  private static let presets = ["dash.js": "dash.js@5.1", "hls.js": "hls.js@1.6", "shaka": "shaka@5.2"]

  /// The figures of one run, by the names of the columns of recorded.csv.
  private func simulated(_ situation: String, _ player: String, _ settings: [String: String] = [:]) throws
    -> [String: Double]
  {
    let overrides = settings.merging(["player.abr": Self.presets[player] ?? player]) { $1 }.map {
      ScenarioOverride(path: $0.key, value: $0.value, origin: "test")
    }
    let file = try ScenarioFile(path: Reference.path("real/trouble/\(situation).json"), overrides: overrides)
    var options = RunOptions(jobs: 1)
    options.purpose.isCutShort = true
    let world = try World(scenario: file.scenario, pattern: file.pattern, identity: RunIdentity(seed: 1))
    let results = try PlatformResults(world.run(options))
    func metric(_ name: String) -> Double {
      results.summary.first { $0.entity == "all" && $0.metric == name }?.value ?? .nan
    }
    return [
      "bitrate_kbps": metric("mean_bitrate_kbps"), "stalled_share": metric("rebuffer_ratio"),
      "lost": metric("fatal_errors"), "startup_s": mean(results.sessions.compactMap { $0.startupDelay?.seconds }),
      "switches": mean(results.sessions.map { Double($0.switches) }),
    ]
  }

  /// A figure of the simulation, and that of the recording.
  private func both(_ figure: String, _ situation: String, _ player: String) throws -> (model: Double, real: Double) {
    let row = try Reference.table("real/trouble/recorded.csv").first {
      $0["situation"] == situation && $0["player"] == player
    }
    return (try #require(simulated(situation, player)[figure]), try #require(row?[figure].flatMap(Double.init)))
  }

  private func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }

  @Test("behind slow misses, the mean error is at most 8 % of the bit rate and one point of the stalled share")
  func slowMisses() throws {
    let rows = try Reference.table("real/trouble/recorded.csv").filter { row in
      ["fetch-", "link-", "half-blocks"].contains { row["situation"]?.hasPrefix($0) == true }
    }
    #expect(rows.count == 14)
    var errors = (bitrate: [Double](), stalled: [Double]())
    for row in rows {
      let model = try simulated(try #require(row["situation"]), try #require(row["player"]))
      let real = row.compactMapValues(Double.init)
      errors.bitrate.append(abs(try #require(model["bitrate_kbps"]) / #require(real["bitrate_kbps"]) - 1))
      errors.stalled.append(abs(try #require(model["stalled_share"]) - #require(real["stalled_share"])))
    }
    #expect(mean(errors.bitrate) <= 0.08, "\(errors.bitrate)")
    #expect(mean(errors.stalled) <= 0.01, "\(errors.stalled)")
  }

  @Test(
    "the small files of a cold title wait for the origin too, so the start takes as long as it really did",
    arguments: ["dash.js", "hls.js", "shaka"])
  func coldStart(player: String) throws {
    let (model, real) = try both("startup_s", "first-byte-3-all", player)
    #expect(abs(model / real - 1) < 0.1, "\(model)")
  }

  @Test("Shaka cuts its first request, and starts on a higher rung", arguments: ["control", "fetch-2", "fetch-4"])
  func firstRequestOfShaka(situation: String) throws {
    let (model, real) = try both("startup_s", situation, "shaka")
    #expect(abs(model / real - 1) < 0.2, "\(model)")
  }

  @Test("dash.js goes on after a stall, instead of stalling again")
  func recoveryOfDashJs() throws {
    let (model, real) = try both("stalled_share", "first-byte-3-all", "dash.js")
    #expect(abs(model - real) < 0.08, "\(model)")
  }

  @Test("a new copy of the segment on the screen is no switch", arguments: ["fetch-4", "link-60"])
  func lateCopies(situation: String) throws {
    let (model, real) = try both("switches", situation, "dash.js")
    #expect(abs(model - real) < 4, "\(model)")
  }

  @Test("hls.js tries the playlists that it has not loaded, and so outlasts an outage of 36 s but not one of 90 s")
  func playlistsOfHlsJs() throws {
    #expect(try simulated("outage-40", "hls.js", ["failures.0.duration": "36s"])["lost"] == 0)
    #expect(try simulated("outage-90", "hls.js")["lost"] == 3)
  }

  @Test("an error reaches all eight waiting viewers behind Varnish, and fewer behind the lock of nginx")
  func sharedErrors() throws {
    #expect(try simulated("slow-errors-varnish", "dash.js")["lost"] == 8)
    #expect(try (1..<8).contains(#require(simulated("slow-errors-nginx", "dash.js")["lost"])))
  }
}
