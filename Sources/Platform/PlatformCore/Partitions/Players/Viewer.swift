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

  var stage = Stage.arriving
  var samples: SessionPlan.Samples
  /// Seeks so far.
  var seeks: UInt16 = 0
  /// Pauses so far, if a table lists them.
  var pauses: UInt16 = 0
  /// The place that the next request is sent on to; `stays` where the site answers it.
  var goesTo = Viewer.stays
  /// The failed place that the viewer has left, and returns to when it recovers; `stays` if there is none.
  var displacedFrom = Viewer.stays
  /// The cause under which the person counts since they last gave up.
  var countedCause = LossCause.none
  /// Seconds into the session before which the player does not return to that place; 0 unless it has left by itself.
  var returnsFromS: UInt16 = 0
  /// Stalls that were reported to the edge, where cmcd.csv lists the viewer's requests.
  var reportedStalls: UInt16 = 0
  let name: RequestRecord.Session
  let choice: Choice
  var streams: ViewerStreams
  /// The segment at which the title was begun.
  private(set) var firstSegment: Int32
  let arrivedAt: SimTime
  var roundTrip: SimDuration
  var patience: Patience
  private let firstAction: UInt32
  var player: SegmentPlayer
  var download = Download()
  var startUp = StartUp()
  /// The viewer's own events, in a predicted window.
  var viewerEvents: ViewerEvents
  /// What the caches are taken to answer, in fast mode.
  var held: HeldAnswer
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

  /// A viewer who has just arrived.
  init(_ plan: SessionPlan, named name: RequestRecord.Session, at now: SimTime, profile: PlayerProfile) {
    self.name = name
    held = HeldAnswer(of: name)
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
    streams = plan.visit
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
  /// The longest wait for media, in a stall or after a seek.
  var stall: SimDuration
  /// When the viewer's timer fires, and its number.
  ///
  /// An event with an earlier number is ignored.
  private(set) var timerAt = SimTime.distantFuture
  private(set) var timerNumber: UInt32 = 0

  init(startupEnds: SimTime, departsAt: SimDuration, stall: SimDuration) {
    self.startupEnds = startupEnds
    self.departsAt = departsAt
    self.stall = stall
  }

  /// What the viewer does when the timer fires.
  enum Verdict: Equatable {
    /// Nothing can end the visit before then.
    case stays(until: SimTime)
    case leaves(SessionRecord.Ending)
  }

  /// Sets the timer; returns its number, or `nil` if an earlier one is set.
  mutating func setTimer(at time: SimTime) -> UInt32? {
    guard time < timerAt else { return nil }
    timerAt = time
    timerNumber &+= 1
    return timerNumber
  }

  /// Cancels the timer, so that a later one can be set.
  mutating func cancelTimer() { timerAt = .distantFuture }

  /// After a seek, whoever wanted to see the end still does, the others watch for as long as they would have.
  mutating func didSeek(from playhead: SimDuration, to landed: SimDuration, end: SimDuration) {
    if departsAt < end { departsAt = min(end, max(landed, departsAt + (landed - playhead))) }
  }

  /// Whether an event is that of the current timer, which it then clears.
  mutating func isDue(_ number: UInt32) -> Bool {
    guard number == timerNumber else { return false }
    timerAt = .distantFuture
    return true
  }

  /// Decides whether the viewer stays, given a buffer that has been brought up to `now`.
  ///
  /// - Parameter watchedLevel: the level at which a download in flight begins to be watched, which needs a timer too.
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

extension Viewer: Steerable {
  var title: Int { Int(choice.title) }

  func avoidsPlaceThatItLeft(at now: SimTime, _ availability: Availability) -> Bool {
    returnsFromS == .max || (now - arrivedAt).seconds < Double(returnsFromS)
  }
}
