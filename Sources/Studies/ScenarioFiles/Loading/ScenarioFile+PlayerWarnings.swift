import Platform
import PlayerModel
import Scenarios
import SimEngine
import TextFormats

// Settings that some players ignore, or cannot follow.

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

  var warningOfShortenedBuffer: RunWarning? {
    guard scenario.kind == .platform, ViewerSample.expectedSessions(scenario) > 0 else { return nil }
    let stated = scenario.player.used(scenario.player.models).filter { $0.isBufferStated && $0.hasByteLimit }
    return stated.lazy.compactMap { catalog.warningOfShortenedBuffer(of: $0) }.first.map {
      RunWarning("short-buffer", $0)
    }
  }

  /// The positions in the mix of the players that have a start-up buffer which they may never reach.
  private var playersThatMayNeverStart: [Int] {
    guard scenario.kind == .platform else { return [] }
    let models = scenario.player.models
    return scenario.player.used(Array(models.indices)).filter { models[$0].mayNeverStart }
  }

  /// Why some real player would not start; `nil` if all do.
  package var reasonNeverToStart: String? {
    playersThatMayNeverStart.lazy.compactMap { catalog.reasonNeverToStart(player: $0, of: scenario) }.first
  }

  var warningOfNeverStarting: RunWarning? {
    reasonNeverToStart.map { RunWarning("never-starts", "\($0); the simulated player starts all the same") }
  }

  /// Refuses an option that states a start-up buffer which the real player never reaches, or a buffer too short for it.
  ///
  /// A file with such values is not refused, because earlier releases ran it.
  func refuseOptionsThatNeverStart() throws(InputError) {
    for number in playersThatMayNeverStart {
      let stated = scenario.player.models[number].parameters
      let name = scenario.player.mix.isEmpty ? "player.abr" : "player.mix[\(number)].player"
      let keys = [
        stated.startupBuffer == nil ? "player.startup_buffer" : name, stated.buffer == nil ? "player.buffer" : name,
      ]
      guard let place = keys.compactMap(document.override).first(where: { $0.source.hasPrefix("--") }),
        let reason = catalog.reasonNeverToStart(player: number, of: scenario)
      else { continue }
      throw InputError(place, reason, suggestion: PlayerModel.PlayerSettings.cureOfNeverStarting)
    }
  }
}
