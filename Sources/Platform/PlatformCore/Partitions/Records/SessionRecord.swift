import PlayerModel
public import SimEngine

/// One line of sessions.csv: what a viewer asked for and what came of it; a property a column.
public struct SessionRecord: Sendable {
  /// How a session ended.
  public enum Ending: String, Sendable {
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
  public var site: Int
  /// `regular`, `premiere`, `highlights` or `live`.
  public var process: String
  /// Number of the session within its arrival process at its site, from 1.
  public var number: UInt64
  /// Arrival.
  public var arrivedAt: SimTime
  /// Title.
  public var title: Int
  /// Index of the access class in the scenario.
  public var accessClass: Int
  /// Name of the device class.
  public var device: String
  /// The player, as the scenario names it.
  package var player: String
  /// Codec of the video.
  public var codec: String
  /// Jumps within the title.
  public var seeks: Int
  /// Round-trip time to the edge.
  public var roundTrip: SimDuration
  /// Media time at which the stream started.
  public var offset: SimDuration
  /// From arrival to the first frame, if there was one.
  public var startupDelay: SimDuration?
  /// Media time played.
  public var played: SimDuration
  /// Stalls.
  public var stalls: Int
  /// Time stalled.
  public var stalled: SimDuration
  /// Time-weighted nominal bit rate of what was played, if anything was.
  public var meanBitrateKbps: Double?
  /// Changes of quality between played segments.
  public var switches: Int
  /// Opinion score of the session (P.1203), from 1 to 5; `nil` if less than a second was seen.
  public var opinion: Double?
  /// Bytes received, whether played or not.
  public var receivedBytes: Int64
  /// How it ended.
  public var ending: Ending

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
