// What players of one kind have in common about live streams. The presets are in Products/LiveProducts.swift.

package import SimEngine

/// How the newest media of a live stream gets to a player.
package enum LiveDelivery: UInt8, BitwiseCopyable, Sendable {
  /// Whole segments only.
  case segments
  /// The segment under production as well, which one answer sends chunk by chunk (DASH, chunked transfer).
  case chunks
  /// The same, but every chunk is an object of its own while it is new (HLS, parts).
  case parts
}

/// How a player learns that there is a new segment.
package enum SegmentDiscovery: Sendable, Equatable {
  /// The manifest tells when it will be there; the player looks at the clock so often, or just then if that is zero.
  case clock(every: SimDuration)
  /// It stands in a playlist that is loaded again and again.
  case playlist
  /// It stands in a playlist that the server sends as soon as there is something new.
  case blockingPlaylist
}

/// How a player keeps its place in a live stream.
package struct LiveSettings: Sendable, Equatable {
  /// How the newest media comes.
  package var delivery: LiveDelivery
  /// Distance to the live edge at which the player joins, and that it keeps to.
  package var target: SimDuration
  /// How new segments are found.
  package var discovery: SegmentDiscovery
  /// The protocol that the stream states; `nil` where it is left to the player.
  package var format: CMCD.Format?
  /// From the moment at which the place of the first picture is chosen to the first request.
  var joinLead = SimDuration.zero
  /// How old a playlist may be that the player gets; caches keep it for so long, and then ask for the next one.
  var playlistLife = SimDuration.zero
  /// How the cache gets a new manifest or playlist.
  package var manifests = ManifestFetch()
  /// How often a player that goes by the clock loads the manifest again, which the manifest says (`minimumUpdatePeriod`).
  package var manifestInterval = SimDuration.seconds(60)
  /// Whether the player asks for a segment when it should be there, whatever has become of the encoder: nothing but the clock
  /// tells it of segments, and the server answers at once that there is none.
  var asksInVain = false
  /// How playback changes its speed to get back to the target.
  var catchUp = CatchUp.none
  /// How much further behind than `target` the latency lies that catch-up steers to.
  package var catchUpOffset = SimDuration.zero
  /// How long a playlist may stay unchanged before that is an error; `nil` for any time.
  var stuckAfter: SimDuration?
  /// A playhead that is further than that behind its target jumps to it; `nil` for never.
  var jumpsBeyond: SimDuration?

  /// A player that joins at the target and plays at normal speed from there.
  init(delivery: LiveDelivery, target: SimDuration, discovery: SegmentDiscovery) {
    self.delivery = delivery
    self.target = target
    self.discovery = discovery
  }

  /// Whether the player finds new segments in playlists, and not by its clock.
  package var readsPlaylists: Bool { discovery == .playlist || discovery == .blockingPlaylist }

  /// When a player that has looked for something since `now` finds it, which is there from a later time on.
  func look(from now: SimTime, finds ready: SimTime) -> SimTime {
    guard case .clock(let interval) = discovery, interval > .zero else { return ready }
    return now + interval * (((ready - now + interval).nanoseconds - 1) / interval.nanoseconds)
  }

  /// When the playlist was written that a player gets at a time.
  ///
  /// Many ask, so that a cache has a new one as soon as the old one's life is over.
  func written(before time: SimTime) -> SimTime {
    guard playlistLife > .zero, time > .zero else { return time }
    let age = SimDuration.nanoseconds(time.nanoseconds % playlistLife.nanoseconds)
    return time - age - (manifests.servesStale && age < manifests.time ? playlistLife : .zero)
  }

  /// How long a request for a manifest or playlist waits at the cache, which may be fetching the next one.
  package func manifestWait(at time: SimTime) -> SimDuration {
    guard playlistLife > .zero, time > .zero, !manifests.servesStale else { return .zero }
    return max(.zero, manifests.time - .nanoseconds(time.nanoseconds % playlistLife.nanoseconds))
  }
}
