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
}
