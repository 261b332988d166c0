import Reporting
import Scenarios
import Testing
import TextFormats

@testable import ScenarioFiles

@Suite("Settings that players ignore")
struct PlayerWarningTests {
  private func warnings(_ settings: String...) throws -> [String] {
    let file = try ScenarioFile.smoke(settings)
    return ScenarioFile.warningsOfShortcuts(in: [file]).map(\.text) + ScenarioFile.warningsOfUnusedOverrides(in: [file])
  }

  @Test("playlist_ttl has a warning while the channel leaves some players to the clock")
  func playlists() throws {
    let (channel, life) = (#"live=[{"name": "tv", "audience": {"viewers": 9}}]"#, "cdn.edge.live.playlist_ttl=10s")
    let mix = #"player.mix=[{"player": "hls.js", "share": 1}, {"player": "media3", "share": 1}]"#
    let found = try warnings(channel, life, mix)
    #expect(found.count == 1 && ["playlist_ttl", "media3", "live[0].protocol"].allSatisfy(found.joined().contains))
    #expect(try warnings(channel, life, mix, "live.0.protocol=hls").isEmpty)
    #expect(try warnings(channel, life, "player.abr=hls.js").isEmpty)
    #expect(try warnings(channel, mix).isEmpty)
  }

  @Test("a cap above every rung, and a key that every player overrides, have no effect")
  func idle() throws {
    #expect(try warnings("player.abr=shaka:max_rate=1Gbit/s").joined().contains("has no effect"))
    #expect(try warnings("player.abr=shaka:max_rate=2Mbit/s").isEmpty)
    #expect(try warnings("player.abr=shaka:buffer=20s", "player.buffer=30s").joined().hasPrefix("player.buffer"))
  }

  @Test("a stated buffer beyond the limit in bytes is reported with what remains")
  func shortBuffer() throws {
    let ladder = [#"catalog.rungs=["1Mbps", "2Mbps", "3Mbps", "4Mbps", "8Mbps"]"#, "catalog.complexity_cv=0"]
    func found(_ settings: String...) throws -> [RunWarning] {
      ScenarioFile.warningsOfShortcuts(in: [try ScenarioFile.smoke(ladder + settings)])
    }
    // 157 MB last about 155 s, with the audio.
    for long in try [found("player.abr=hls.js:buffer=300s"), found("player.abr=shaka", "player.buffer=300s")] {
      #expect(long.map(\.code) == ["short-buffer"] && long[0].text.contains(/only 15\d s of its 300 s/), "\(long)")
    }
    #expect(try found("player.abr=hls.js:buffer=300s,max_rate=2Mbit/s").isEmpty && found("player.buffer=300s").isEmpty)
  }

  @Test("a start-up buffer that dash.js never reaches is refused in an option, and a warning in a file")
  func neverStarts() throws {
    for options in [["player.abr=dash.js:startup_buffer=18s"], ["player.abr=dash.js", "player.startup_buffer=17s"]] {
      let error = #expect(throws: InputError.self) { try ScenarioFile.smoke(options) }
      #expect(error?.diagnostics.first?.message.contains("at most 16 s") == true)
    }
    #expect(try warnings("player.abr=dash.js:startup_buffer=16s").isEmpty)
    let stored = try ScenarioFile.smoke([]).changed { $0.player.abr = "dash.js:startup_buffer=18s" }
    #expect(ScenarioFile.warningsOfShortcuts(in: [stored]).map(\.code) == ["never-starts"])
  }
}
