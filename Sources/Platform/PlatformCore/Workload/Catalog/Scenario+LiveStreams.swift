import BackendModel
package import PlayerModel
import Scenarios
import SimEngine
import TextFormats

extension Scenario {
  /// When each part of the live channels exists, in their order.
  var liveStreams: [LiveStream] {
    live.enumerated().map { number, channel in
      var stream = schedule(of: channel)
      for outage in health(of: .encoder, number).faults.map(\.course).sortedOutOfLine(by: { $0.start < $1.start }) {
        stream.fail(from: outage.start, to: outage.end)
      }
      return stream
    }
  }

  /// A channel as it is planned, whatever fails.
  func schedule(of channel: LiveChannelSettings) -> LiveStream {
    // Whoever comes first finds a full time-shift window on a channel that has been on for long.
    let begins =
      channel.start.map { moment(SimDuration(nanoseconds: $0), of: channel) }
      ?? SimTime.zero - channel.segment * (channel.window.nanoseconds / channel.segment.nanoseconds + 10)
    // Nobody gets to the end of a channel that lasts longer than the run.
    let length =
      channel.length.map { SimDuration(nanoseconds: $0) } ?? (SimTime.zero + duration - begins) + channel.window * 2
    return LiveStream(
      begins: begins, segmentDuration: channel.segment, chunkDuration: channel.piece, delay: channel.delay,
      window: channel.window,
      segmentCount: max(1, Int((length.nanoseconds + channel.segment.nanoseconds - 1) / channel.segment.nanoseconds)))
  }

  /// The advertising of every channel; its films come behind the channels in the catalog.
  var liveAdvertising: [LiveAdvertising?] {
    let streams = liveStreams
    var place = live.count
    return live.indices.map { number in
      guard let settings = live[number].advertising else { return nil }
      defer { place += 1 }
      return LiveAdvertising(settings, place: place, in: streams[number]) { moment($0, of: live[number]) }
    }
  }

  /// All that is title and live: the channels, then their films.
  var liveTitles: [LiveStream] { liveStreams + liveAdvertising.compactMap { $0?.films } }

  /// The players of every channel, those of `player` in their order; they come behind those of titles on demand.
  package var livePlayers: [PlayerModel.PlayerSettings] {
    var fetch = ManifestFetch()
    fetch.oneWay =
      network.backhaulLatency + (cdn.regional?.tier.originLatency ?? .zero) + (cdn.shield?.originLatency ?? .zero)
    fetch.service = services?.objectStore?.firstByte.mean ?? cdn.origin.service
    fetch.servesStale = cdn.edge.cache.staleWhileRevalidate >= fetch.time
    // A new one takes the way to the origin.
    let playlistLife = cdn.edge.live.playlistLife + fetch.time
    return zip(live, liveStreams).flatMap { channel, stream in
      player.liveModels.map { model in
        var settings = model
        // A plain rule plays a live stream as soon as there is something to show, unless the scenario says more.
        if !model.abr.isProduct, player.startupBuffer == nil { settings.startThreshold = .zero }
        if !model.abr.isProduct, player.resumeBuffer == nil { settings.resumeThreshold = .zero }
        return settings.following(
          stream, format: channel.streamProtocol.format, target: channel.latency, playlistLife: playlistLife,
          manifestInterval: channel.manifestUpdate,
          refusesEarly: channel.tooEarly == .refused
        ).fetchingManifests(fetch)
      }
    }
  }
}
