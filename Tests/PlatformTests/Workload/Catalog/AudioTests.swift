import Scenarios
import TestTiers
import Testing

@testable import Findings
@testable import ResultRows

@Suite("Audio as a track")
struct AudioTests {
  private func run(_ overrides: [String]) throws -> PlatformResults {
    try TestPlatform.run(
      [
        "catalog.audio.rate=128kbit/s", "viewers.premiere=null", "network.edge_link=20Gbit/s",
        "network.origin_link=20Gbit/s",
        #"catalog.audio.languages=[{"name": "en", "share": 3}, {"name": "de", "share": 1}]"#,
      ] + overrides)
  }

  @Test(
    "every fidelity has the audio hits and the origin traffic of exact mode", .long,
    arguments: [
      ["fidelity=fast"], ["fidelity=fast", "cdn.sample_rate=5"], ["fidelity=fast", "viewers.sample_rate=4"],
      ["fidelity=caches", "cdn.sample_rate=5"],
    ], ["cdn.edge.prefill=empty", "cdn.edge.policy=hot-title-placement"])
  func slowTierFidelities(shortcut: [String], cache: String) throws {
    let exact = try run([cache])
    let other = try run([cache] + shortcut)
    #expect(exact.value("audio_requests") == exact.value("requests"))
    #expect(other.value("audio_requests") == other.value("requests"))
    #expect(exact.value("audio_hit_ratio") > exact.value("hit_ratio"))
    #expect(abs(other.value("audio_hit_ratio") - exact.value("audio_hit_ratio")) < 0.03)
    #expect(abs(other.value("origin_bytes") / exact.value("origin_bytes") - 1) < 0.1)
  }

  @Test("the origin keeps each language once, whatever the rungs and codecs")
  func storage() throws {
    let results = try run([
      #"catalog.lengths=[{"share": 1, "mean": "1h", "cv": 0}]"#, "catalog.complexity_cv=0", "viewers.memberships=50",
      #"catalog.codecs=[{"name": "h264"}, {"name": "av1", "rate": 0.5}]"#,
      "cdn.prices.owned.origin_storage_per_gb_month=1",
    ])
    // 50 hours of 9 Mbit/s of video and twice 128 kbit/s of audio.
    #expect(abs(results.value("cost_per_month_origin_storage") - 208.26) < 1e-6)
  }

  @Test(
    "a contract bills the requests of both tracks, and a manifest for each session",
    arguments: ["fidelity=exact", "fidelity=caches"])
  func price(fidelity: String) throws {
    let results = try run([fidelity, "catalog.audio.segment=2s", "cdn.prices.owned.peering.per_million_requests=1000"])
    #expect(results.value("audio_requests") == 2 * results.value("requests"))
    let requests = 3 * results.value("requests") + results.value("sessions")
    #expect(abs(results.value("cost_peering") - requests / 1_000) < 1e-6)
  }

  @Test(
    "players leave room for audio as the real ones do",
    arguments: [("media3", true), ("shaka@5.2", true), ("hls.js@1.6", true), ("throughput", false)])
  func room(player: String, leavesRoom: Bool) throws {
    // The line carries the top rung of 4 Mbit/s, but no player's share of it carries the audio too.
    let results = try run([
      "player.abr=\(player)", "catalog.audio.rate=3Mbit/s", "catalog.complexity_cv=0", "viewers.memberships=100",
      #"viewers.access=[{"share": 1, "rate": "7500kbit/s"}]"#,
    ])
    #expect((results.value("mean_bitrate_kbps") <= 1_500.001) == leavesRoom)
  }
}
