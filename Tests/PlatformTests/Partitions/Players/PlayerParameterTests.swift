import PlayerModel
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Parameters of presets on a platform")
struct PlayerParameterTests {
  /// Every line carries the top rung of 4 Mbit/s, and every title has the nominal rates.
  private static let platform = [
    "duration=6min", "viewers.premiere=null", #"viewers.access=[{"share": 1, "rate": "20Mbit/s"}]"#,
    "catalog.complexity_cv=0", "network.edge_link=10Gbit/s", "network.origin_link=10Gbit/s", "cdn.history=0s",
  ]
  /// It begins below its cap, and so switches.
  private static let capped = "media3:first_estimate=1Mbit/s,max_rate=2Mbit/s"

  private func run(_ overrides: String...) throws -> PlatformResults { try TestPlatform.run(Self.platform + overrides) }

  @Test("a parameter overrides the key, and means the same")
  func overridesKey() throws {
    let byKeys = try run("player.abr=media3", "player.buffer=20s", "player.startup_buffer=6s")
    let byParameters = try run(
      "player.abr=media3:buffer=20s,startup_buffer=6s", "player.buffer=1min", "player.startup_buffer=1s")
    #expect(byKeys.digest == byParameters.digest)
    #expect(try byKeys.digest != run("player.abr=media3").digest)
  }

  @Test(
    "two variants of a preset share a mix, and each has its metrics",
    arguments: ["fidelity=exact", "viewers.sample_rate=3"])
  func mix(mode: String) throws {
    let results = try run(
      "fidelity=fast", mode, "output.session_sample=1",
      #"player.mix=[{"player": "media3", "share": 1}, {"player": "\#(Self.capped)", "share": 3}]"#)
    let (usual, capped) = ("player-media3", "player-\(Self.capped)")
    #expect(results.value("mean_bitrate_kbps", entity: usual) > 3_500)
    #expect((1_400...1_500).contains(results.value("mean_bitrate_kbps", entity: capped)))
    #expect(
      results.value("startup_mean_s", entity: capped) > 0 && results.value("switches_per_hour", entity: capped) > 0)
    for metric in ["sessions", "hours_played", "left_at_startup"] {
      let parts = results.value(metric, entity: usual) + results.value(metric, entity: capped)
      #expect(abs(parts - results.value(metric)) <= 1e-6 * parts, "\(metric)")
    }
    #expect(Set(results.sessions.map(\.player)) == ["media3", Self.capped])
    #expect(results.sessions.allSatisfy { $0.player == "media3" || $0.meanBitrateKbps ?? 0 <= 1_500 })
  }

  @Test("titles share a template only if a cap allows the same renditions in them")
  func classesOfTitles() throws {
    let scenario = try TestPlatform.scenario("player.abr=\(Self.capped)", "catalog.complexity_cv=0.5")
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    let profile = PlayerProfile(scenario: scenario, catalog: catalog)
    let allowed = PlaybackTemplates.classes(of: profile, channels: []).map { titles in
      Set(titles.map { catalog.allowedQualities(ofTitle: $0, codec: 0, profile.players[0]) })
    }
    #expect(allowed.allSatisfy { $0.count == 1 } && Set(allowed).count > 1)
  }

  @Test("a cap saves the same share of the traffic in every mode")
  func modes() throws {
    let shares = try [["fidelity=exact"], ["fidelity=fast", "viewers.sample_rate=5"], ["fidelity=caches"]].map { mode in
      let bytes = try [Self.capped, "media3"].map {
        try TestPlatform.run(Self.platform + mode + ["duration=15min", "player.abr=\($0)"]).value("edge_bytes")
      }
      return bytes[0] / bytes[1]
    }
    // The rungs have 1.5 and 4 Mbit/s, beside the audio.
    #expect(shares.allSatisfy { (0.37...0.43).contains($0) }, "\(shares)")
  }

  @Test("placement expects no viewer above a cap, and the ladder stays whole")
  func placement() throws {
    let scenario = try TestPlatform.scenario(Self.platform + ["player.abr=\(Self.capped)"])
    let catalog = Catalog.shared(scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1))
    #expect(catalog.renditionCount == 3)
    #expect(RepresentationShares(scenario, catalog: catalog) { $0 <= $1 }.shares(ofTitle: 0).prefix(3) == [0, 1, 0])
  }

  @Test("the sums that are written out cover every counter of a player")
  func sums() {
    var counters = PlayerCounters()
    withUnsafeMutableBytes(of: &counters) { _ = $0.initializeMemory(as: UInt8.self, repeating: 1) }
    let sum = PlayerCounters() + counters
    #expect("\(sum)" == "\(counters)" && "\(sum - counters)" == "\(PlayerCounters())")
  }

  @Test("contradicting levels are refused at their player")
  func contradiction() {
    let error = #expect(throws: InputError.self) {
      try TestPlatform.scenario("player.buffer=10s", #"player.mix=[{"player": "media3:refill_below=15s", "share": 1}]"#)
    }
    #expect(error?.diagnostics.map(\.place.path) == ["player.mix[0].player"])
  }

  private func channel(_ format: String) -> String {
    #"live=[{"name": "tv", "protocol": "\#(format)", "segment": "4s", "latency": "14s", "audience": {"viewers": 20}}]"#
  }

  @Test("on HLS, old playlists stall every player", arguments: ["media3", "shaka", "stagefright", "bola"])
  func stalePlaylists(player: String) throws {
    let stalls = try ["hls", "auto"].map {
      try run(
        "viewers.memberships=0", channel($0), "player.abr=\(player)", "cdn.edge.live.playlist_ttl=2min",
        #"viewers.patience={"stall_mean": "1h", "lost_per_second": 0}"#
      )
      .value("rebuffer_ratio")
    }
    #expect(stalls[0] > 0.4 && stalls[1] < 0.01, "\(stalls)")
  }

  @Test(
    "a player that lacks the protocol is refused",
    arguments: [("dash.js", "hls"), ("lol+", "hls"), ("hls.js", "dash"), ("stagefright", "dash")])
  func lacksProtocol(player: String, format: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario(channel(format), "player.abr=\(player)") }
    #expect(error?.diagnostics.map(\.place.path) == ["live[0].protocol"])
  }

  @Test("Media3 fails in a long encoder failure on HLS, in every mode", arguments: [1, 4])
  func stuckPlaylist(sampleRate: Int) throws {
    func errors(_ format: String, down: String) throws -> Double {
      try run(
        "viewers.memberships=0", channel(format), "live.0.audience.viewers=200", "player.abr=media3",
        "fidelity=\(sampleRate > 1 ? "fast" : "exact")", "viewers.sample_rate=\(sampleRate)",
        #"failures=[{"at": "20:05", "what": "encoder", "duration": "\#(down)"}]"#,
        #"viewers.patience={"stall_mean": "1h", "lost_per_second": 0}"#
      )
      .value("fatal_errors")
    }
    // The limit is 3.5 segments of 4 s.
    #expect(try errors("hls", down: "40s") >= 150 / Double(sampleRate))
    #expect(try errors("hls", down: "3s") == 0 && errors("dash", down: "40s") == 0)
  }

  @Test("a stated first rendition is the first request of played and of sampled viewers")
  func firstRendition() throws {
    // The sessions are so short that they request hardly more than their first segment.
    let short = [#"catalog.lengths=[{"share": 1, "mean": "4s"}]"#, "viewers.resume_share=0"]
    for mode in [["fidelity=exact"], ["fidelity=fast", "viewers.sample_rate=5"], ["fidelity=caches"]] {
      let bytes = try [0, 2].map {
        try TestPlatform.run(Self.platform + short + mode + ["player.abr=hls.js:first_rendition=\($0)"])
          .value("edge_bytes")
      }
      #expect(bytes[1] > 1.2 * bytes[0], "\(mode): \(bytes)")
    }
  }
}
