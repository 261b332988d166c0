import Platform
import PlayerModel
import Scenarios
import SimEngine
import TextFormats

// Settings that some players ignore.

extension ScenarioFile {
  /// A playlist setting on a channel that leaves the protocol to its players, some of which then read no playlists.
  var warningOfIgnoredPlaylistKeys: RunWarning? {
    guard scenario.hasLiveViewers, !scenario.runsCachesOnly else { return nil }
    let players = scenario.player.used(scenario.player.liveModels)
    let byClock = players.filter { !$0.readsPlaylists(on: nil) }
    guard !byClock.isEmpty else { return nil }
    for (number, channel) in scenario.live.enumerated()
    where channel.audience.viewers > 0 && channel.streamProtocol == .auto {
      // Where all players ignore `parts`, an option that sets it has its own warning.
      let hasOwnWarning = byClock.count == players.count && document.override(within: "live[\(number)].parts") != nil
      let keys = [
        scenario.cdn.edge.live.playlistLife > .zero ? "cdn.edge.live.playlist_ttl" : nil,
        channel.isLowLatency && channel.parts == .ranges && !hasOwnWarning ? "live[\(number)].parts" : nil,
      ].compactMap(\.self)
      guard !keys.isEmpty else { continue }
      let names = byClock.map(\.abr.rawValue).withoutRepeats.joined(separator: ", ")
      return RunWarning(
        "unused-key",
        "\(keys.joined(separator: " and ")) cannot affect the playback of \(names), which "
          + "\(names.contains(",") ? "play" : "plays") DASH here (set live[\(number)].protocol to hls, or to dash if that is right)"
      )
    }
    return nil
  }

  var warningOfIdleMaxRate: RunWarning? {
    guard scenario.kind == .platform else { return nil }
    let capped = scenario.player.used(scenario.player.models).filter { $0.parameters.maxRateKbps != nil }
    return capped.first { !catalog.hasRenditions(excludedBy: $0) }.map { RunWarning("unused-key", $0.idleMaxRate) }
  }
}
