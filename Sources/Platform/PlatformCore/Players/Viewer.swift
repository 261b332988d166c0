import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine
import ViewingData

/// One viewer at a site: the chosen title, the player, and the request in flight.
///
/// It has no reference to the clock, the link or the cache; `SiteAudience` drives it. It is plain data, so that fast mode
/// can copy it for a rollback, and steering can move it to another site.
package struct Viewer: BitwiseCopyable {
  /// How far a viewer has come.
  enum Stage: BitwiseCopyable {
    /// The slot is free.
    case gone
    /// Asks the services, or the cluster where the last visit ended.
    case arriving
    /// May watch as soon as the title is there.
    case admitted
    /// The player runs.
    case watching
  }

  /// What is watched, on what and over what.
  struct Choice: BitwiseCopyable {
    /// There are at most 2^28 titles and 16 audio tracks.
    fileprivate let titleAndTrack: UInt32
    var title: UInt32 { titleAndTrack >> 4 }
    var audioTrack: Int { Int(titleAndTrack & 15) }
    let accessClass: UInt8
    /// There are at most 32 devices and 8 codecs.
    fileprivate let deviceAndCodec: UInt8
    var device: UInt8 { deviceAndCodec >> 3 }
    /// The codec that device and title have in common.
    var codec: UInt8 { deviceAndCodec & 7 }
    /// The player, as an index into those of the profile.
    let player: UInt8
    /// The number of renditions that the player may request.
    let qualities: UInt8
    var playerIndex: Int { Int(player) }

    @inline(__always)
    func audioFile(_ catalog: Catalog) -> UInt8? { catalog.audioFile(ofTitle: Int(title), track: audioTrack) }

    /// The bytes of a video segment and of the audio that is sent with it.
    @inline(__always)
    func transferBytes(of key: SegmentKey, _ catalog: Catalog) -> Int64 {
      guard let file = audioFile(catalog) else { return catalog.bytes(of: key) }
      return catalog.bytes(of: key) + catalog.bytes(of: key.inFile(file))
    }
  }

  /// What tables list of a viewer, beyond what everybody counts for.
  struct Samples: OptionSet, BitwiseCopyable {
    let rawValue: UInt8
    /// A row of sessions.csv.
    static let session = Samples(rawValue: 1)
    /// Played again frame by frame at the end.
    static let frames = Samples(rawValue: 2)
    /// A row of cmcd.csv for every request.
    static let requests = Samples(rawValue: 4)
  }

  var stage = Stage.arriving
  var samples: Samples
  /// Jumps so far.
  var jumps: UInt16 = 0
  /// Pauses so far, where a table tells of them.
  var pauses: UInt16 = 0
  /// The place that the next request is sent on to; `stays` where the site answers it.
  var goesTo = Viewer.stays
  /// The failed place that the viewer has left, and returns to when it recovers; `stays` if there is none.
  var displacedFrom = Viewer.stays
  /// Requests in a row that have timed out.
  var timeouts: UInt8 = 0
  /// Seconds for which the player waits for a download in the middle of which the site fell silent; 0 for its usual timeout.
  var cutOffWaitS: UInt8 = 0
  /// Seconds into the session before which the player does not return to the place that it has left.
  var returnsFromS: UInt16 = 0
  /// Stalls that the edge has been told of, where cmcd.csv lists the viewer's requests.
  var toldStalls: UInt16 = 0
  let name: RequestRecord.Session
  let choice: Choice
  let visit: ViewerStreams
  /// The segment at which the title was begun.
  private(set) var firstSegment: Int32
  let arrivedAt: SimTime
  var roundTrip: SimDuration
  var patience: Patience
  private let firstAction: UInt32
  var player: SegmentPlayer
  var download = Download()
  var startUp = StartUp()
  /// What is planned, where the viewer runs ahead of the site's clock.
  var viewerEvents: ViewerEvents
  /// What the caches are taken to answer, in fast mode.
  var held = HeldAnswer()
  /// What of the playback has been counted.
  var counted: PlaybackTally
  /// Whether something was played up to `counted.at`, which counts with what follows.
  var playsOn = false
  /// Whether the start ends with a fatal error before the viewer would give up.
  var failsToStart = false
  private let actionCount: UInt16
  /// What the viewer will think of it.
  var rating = SessionRating()
  private let actionScale: Float

  /// The pauses and seeks that a table lists; its parts are stored in the padding between other fields.
  var actions: ActionRange { ActionRange(first: firstAction, scale: actionScale, count: actionCount) }

  static let stays = UInt16.max

  /// A viewer at the door.
  init(_ plan: SessionPlan, named name: RequestRecord.Session, at now: SimTime, profile: PlayerProfile) {
    self.name = name
    let codec = profile.devices[plan.device].codec(title: plan.title, catalog: profile.catalog)
    choice = Choice(
      titleAndTrack: UInt32(plan.title << 4 | profile.audioTrack(of: plan)), accessClass: UInt8(plan.accessClass),
      deviceAndCodec: UInt8(plan.device << 3 | codec),
      player: UInt8(plan.player), qualities: UInt8(clamping: profile.qualities(of: plan)))
    firstAction = plan.actions.first
    actionCount = plan.actions.count
    actionScale = plan.actions.scale
    samples = plan.samples
    arrivedAt = now
    visit = plan.visit
    let line = profile.lines.rate(ofClass: plan.accessClass, plan.visit, from: now)
    let path = line.recordedRoundTrip.map { max($0, .nanoseconds(100_000)) } ?? plan.roundTrip
    roundTrip = plan.isRoundTripComplete ? plan.roundTrip : path + profile.accessRoundTrips[plan.accessClass]
    viewerEvents = ViewerEvents(AccessLine(line))
    firstSegment = Int32(plan.firstSegment)
    let offset = profile.catalog.mediaTime(segments: plan.firstSegment, ofTitle: plan.title)
    patience = Patience(
      startupEnds: now + plan.startupPatience, departsAt: offset + plan.watch, stall: plan.stallPatience.length)
    player = SegmentPlayer(
      at: now, offset: offset, settings: profile.player(of: choice),
      title: profile.title(of: choice),
      remembered: plan.firstQuality ?? profile.firstQuality(of: choice))
    counted = PlaybackTally(at: now)
  }

  /// The position at which to resume is not known: the title begins with its first segment.
  mutating func startFromBeginning(_ profile: PlayerProfile) {
    patience.departsAt =
      patience.departsAt
      - profile.catalog.mediaTime(
        segments: Int(firstSegment), ofTitle: Int(choice.title))
    firstSegment = 0
    player = SegmentPlayer(
      at: arrivedAt, settings: profile.player(of: choice), title: profile.title(of: choice),
      remembered: player.remembered)
  }

  /// A live stream is joined at the segment that is on then.
  mutating func begins(at segment: Int) { firstSegment = Int32(segment) }

  /// The opinion score of the session so far; `nil` if less than a second was seen.
  func score(_ catalog: Catalog) -> Double? {
    rating.score(
      startup: player.buffer.startupDelay?.seconds ?? 0, audio: catalog.encode(ofTitle: Int(choice.title)).audioScore)
  }

  var halfRoundTrip: SimDuration { SimDuration(nanoseconds: roundTrip.nanoseconds / 2) }

  /// The segment that is asked for, or will be next.
  @inline(__always)  // Else the whole viewer is copied for it.
  func key(_ catalog: Catalog) -> SegmentKey {
    SegmentKey(
      title: Int(choice.title),
      representation: catalog.representation(rendition: Int(download.quality), codec: Int(choice.codec)),
      segment: player.segment)
  }

  /// The part of the start-up that a viewer waits for who gives up now, or that has failed.
  func awaitedPart(at now: SimTime, _ steps: StartupSteps) -> StartupPart {
    guard stage == .watching else { return startUp.failedAt }
    if failsToStart, let failure = steps.failure { return failure.part }
    let rest = arrivedAt + startUp.ready - now
    return rest <= .zero ? .firstSegments : steps.part(beforeEnd: rest) ?? startUp.failedAt
  }

  /// A time of the site's clock, unless the player is ahead of it: a segment that the edge has sent counts as there half
  /// a round trip later.
  func clock(_ now: SimTime) -> SimTime { max(now, counted.at) }
}

/// How long a viewer stays: until they have seen enough, or have waited for too long.
struct Patience: BitwiseCopyable {
  /// When the viewer gives up if the first frame has not been shown.
  var startupEnds: SimTime
  /// Media time at which the viewer has seen enough.
  var departsAt: SimDuration
  /// The longest wait for media, in a stall or after a jump.
  var stall: SimDuration
  /// The next look at the viewer, and its number: a look that was planned before the last one is void.
  private(set) var lookAt = SimTime.distantFuture
  private(set) var look: UInt32 = 0

  init(startupEnds: SimTime, departsAt: SimDuration, stall: SimDuration) {
    self.startupEnds = startupEnds
    self.departsAt = departsAt
    self.stall = stall
  }

  /// What a look finds.
  enum Verdict: Equatable {
    /// Nothing can end the visit before then.
    case stays(until: SimTime)
    case leaves(SessionRecord.Ending)
  }

  /// Plans a look; answers its number, or `nil` if there is one sooner.
  mutating func plan(lookAt time: SimTime) -> UInt32? {
    guard time < lookAt else { return nil }
    lookAt = time
    look &+= 1
    return look
  }

  /// Looks that were planned at another site do not happen.
  mutating func forgetLook() { lookAt = .distantFuture }

  /// The viewer has jumped: who wanted to see the end still does, the others watch for as long as they would have.
  mutating func jumped(from playhead: SimDuration, to landed: SimDuration, end: SimDuration) {
    if departsAt < end { departsAt = min(end, max(landed, departsAt + (landed - playhead))) }
  }

  /// Whether a look is the one that is planned; it is over then.
  mutating func isDue(_ number: UInt32) -> Bool {
    guard number == look else { return false }
    lookAt = .distantFuture
    return true
  }

  /// Looks at a buffer that has been brought up to `now`.
  ///
  /// - Parameter watchedLevel: the level at which a download in flight begins to be watched, which is a reason to look.
  func verdict(on buffer: PlaybackBuffer, watchedLevel: SimDuration, at now: SimTime) -> Verdict {
    guard buffer.hasStarted else { return now >= startupEnds ? .leaves(.leftAtStartup) : .stays(until: startupEnds) }
    let remaining = departsAt - buffer.playhead(at: now)
    if remaining <= .zero { return .leaves(.watched) }
    if let since = buffer.waitingSince {
      guard now - since >= stall else { return .stays(until: since + stall) }
      return .leaves(buffer.phase(at: now) == .seeking ? .leftAfterJump : .leftInStall)
    }
    guard let dry = buffer.dryTime, !buffer.holdsEnd else { return .stays(until: now + remaining) }
    let watch = dry - watchedLevel
    return .stays(until: min(now + remaining, watch > now ? watch : dry + stall))
  }
}

/// What the players of all sites have in common.
final class PlayerProfile: Sendable {
  let catalog: Catalog
  let devices: [DeviceClass]
  /// The players that there are, at least one; `Viewer.choice` says which a viewer has.
  let players: [PlayerModel.PlayerSettings]
  /// The same in one place: live viewers ask several times a segment, and settings are too large to copy.
  private nonisolated(unsafe) let settings: UnsafeMutablePointer<PlayerModel.PlayerSettings>
  /// Time that each player of a title on demand takes for a choice, by device class.
  private let decisionTimes: [[SimDuration]]
  let tcp: TCPProfile
  /// The queue in front of an edge link.
  let edgeBuffer: StandingQueue
  /// Round-trip time that each access class adds to the way to the site.
  let accessRoundTrips: [SimDuration]
  let lines: AccessLines
  let providerPaths: ProviderPaths
  /// The nominal rate of each access class in kbit/s, and the mean rate of all lines in bit/s.
  private let accessKbps: [Double]
  let meanLineRate: Double
  /// See `BitRateCeiling.factors`.
  let ceilingFactors: [Double]
  /// The start-up steps of each device class; empty where the scenario has none.
  let startupSteps: [[StartupStepSettings?]]
  let episodes: EpisodeChains?

  init(scenario: Scenario, catalog: Catalog) {
    self.catalog = catalog
    devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
    players = scenario.player.models + scenario.livePlayers
    settings = .allocate(capacity: players.count)
    for (index, player) in players.enumerated() { (settings + index).initialize(to: player) }
    decisionTimes = devices.map { scenario.player.decisionTimes(device: $0.name) }
    tcp = scenario.network.tcp.profile
    edgeBuffer = StandingQueue(length: scenario.network.edgeBuffer, control: tcp.congestionControl)
    accessRoundTrips = scenario.viewers.accessClasses.map(\.roundTrip)
    lines = AccessLines(scenario)
    providerPaths = ProviderPaths(scenario, atSites: lines)
    accessKbps = scenario.viewers.accessClasses.map { Double($0.bitsPerSecond) / 1e3 }
    meanLineRate = scenario.viewers.meanLineRate
    ceilingFactors = BitRateCeiling.factors(of: scenario.player)
    let common = (scenario.viewers.startup ?? StartupSettings()).steps
    startupSteps =
      scenario.viewers.hasStartupSteps
      ? devices.map { zip(($0.settings.startup ?? StartupSettings()).steps, common).map { $0 ?? $1 } } : []
    episodes = EpisodeChains(scenario.viewers, catalog)
  }

  deinit {
    settings.deinitialize(count: players.count)
    settings.deallocate()
  }

  /// The rate caps of the flows on the link of a site or a provider.
  func linkCaps(at place: Int) -> [BitRate] { (providerPaths.lines(at: place) ?? lines).linkCaps }

  /// The settings of a viewer's player.
  @inline(__always)
  func settings(of choice: Viewer.Choice) -> UnsafePointer<PlayerModel.PlayerSettings> {
    UnsafePointer(settings + choice.playerIndex)
  }

  /// A viewer's player as it begins: its rule is as fast as the device.
  func player(of choice: Viewer.Choice) -> PlayerModel.PlayerSettings {
    var player = players[choice.playerIndex]
    let times = decisionTimes[Int(choice.device)]
    // Those of live channels come behind the others, in the same order for each.
    player.options.decisionTime = times[choice.playerIndex % times.count]
    return player
  }

  /// The quality with which a player begins because of the order of the master playlist; `nil` if that has no effect.
  func firstQuality(of choice: Viewer.Choice) -> Int? {
    guard players[choice.playerIndex].abr == .hlsJs,
      let first = catalog.encode(ofTitle: Int(choice.title)).firstVariant, first > 0
    else { return nil }
    let ladder = title(of: choice).ladder
    let player = players[choice.playerIndex].startingWith(firstVariantKbps: ladder.bitrateKbps(min(first, ladder.top)))
    return ladder.highestQuality(atMostKbps: player.initialThroughputKbps)
  }

  /// The level of the buffer below which a download is watched.
  @inline(__always)
  func watchedLevel(_ choice: Viewer.Choice) -> SimDuration { players[choice.playerIndex].watchedLevel }

  /// Roughly the bit rate that a session takes on an ample link, in kbit/s; the same for players and visits.
  func weight(title: Int, codec: Int, qualities: Int, access: Int) -> Double {
    let ladder = catalog.view(title: title, codec: codec, qualities: qualities).ladder
    return min(ladder.bitrateKbps(ladder.top), 0.7 * accessKbps[access])
  }

  /// The title of a viewer as the player sees it.
  @inline(__always)
  func title(of choice: Viewer.Choice) -> TitleView {
    catalog.view(
      title: Int(choice.title), codec: Int(choice.codec), qualities: Int(choice.qualities),
      audioTrack: choice.audioTrack)
  }
}
