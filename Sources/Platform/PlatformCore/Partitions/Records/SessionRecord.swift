import PlayerModel
package import SimEngine

/// One line of sessions.csv: what a viewer asked for and what came of it; a property a column.
package struct SessionRecord: Sendable {
  /// How a session ended.
  package enum Ending: String, Sendable {
    /// The viewer had seen enough.
    case watched
    /// The viewer gave up before the first frame.
    case leftAtStartup = "left_at_startup"
    /// The viewer gave up during a stall.
    case leftInStall = "left_in_stall"
    /// The viewer gave up waiting for media after a jump.
    case leftAfterJump = "left_after_jump"
    /// The run ended first.
    case active
  }

  /// Edge site at which the viewer arrived.
  package var site: Int
  /// `regular`, `premiere`, `highlights` or `live`.
  package var process: String
  /// Number of the session within its arrival process at its site, from 1.
  package var number: UInt64
  /// Arrival.
  package var arrivedAt: SimTime
  /// Title.
  package var title: Int
  /// Index of the access class in the scenario.
  package var accessClass: Int
  /// Name of the device class.
  package var device: String
  /// The player, as the scenario names it.
  package var player: String
  /// Codec of the video.
  package var codec: String
  /// Jumps within the title.
  package var seeks: Int
  /// Round-trip time to the edge.
  package var roundTrip: SimDuration
  /// Media time at which the stream started.
  package var offset: SimDuration
  /// From arrival to the first frame, if there was one.
  package var startupDelay: SimDuration?
  /// Media time played.
  package var played: SimDuration
  /// Stalls.
  package var stalls: Int
  /// Time stalled.
  package var stalled: SimDuration
  /// Time-weighted nominal bit rate of what was played, if anything was.
  package var meanBitrateKbps: Double?
  /// Changes of quality between played segments.
  package var switches: Int
  /// Opinion score of the session (P.1203), from 1 to 5; `nil` if less than a second was seen.
  package var opinion: Double?
  /// Bytes received, whether played or not.
  package var receivedBytes: Int64
  /// How it ended.
  package var ending: Ending

  init(_ viewer: Viewer, ending: Ending, profile: PlayerProfile) {
    let (catalog, statistics) = (profile.catalog, viewer.player.statistics)
    site = Int(viewer.name.home)
    number = viewer.name.number
    arrivedAt = viewer.arrivedAt
    title = Int(viewer.choice.title)
    process = title >= catalog.firstLiveTitle ? "live" : catalog.isPremiere(title) ? "premiere" : "regular"
    if viewer.streams.watchesHighlights { process = "highlights" }
    accessClass = Int(viewer.choice.accessClass)
    device = profile.devices[Int(viewer.choice.device)].name
    player = profile.playerNames[viewer.choice.playerIndex]
    codec = catalog.codecNames[Int(viewer.choice.codec)]
    seeks = Int(viewer.seeks)
    roundTrip = viewer.roundTrip
    offset = catalog.mediaTime(segments: Int(viewer.firstSegment), ofTitle: Int(viewer.choice.title))
    startupDelay = viewer.player.buffer.startupDelay
    played = viewer.counted.played
    stalls = Int(viewer.counted.stalls)
    stalled = viewer.counted.stalled
    meanBitrateKbps = statistics.meanBitrateKbps(playTime: viewer.counted.played)
    switches = Int(statistics.switches)
    opinion = viewer.score(catalog)
    receivedBytes = statistics.receivedBytes
    self.ending = ending
  }
}
