import CDNModel
import PlayerModel
import SimEngine

/// The counters and sampled records of a site.
///
/// The model never reads them.
struct SiteObserver {
  let site: Int
  private let profile: PlayerProfile
  var totals: SiteCounters
  var delivered = HomeBytes()
  private let titleRouting: TitleRouting?
  private(set) var unserved: [UnservedViewer] = []
  private(set) var missing: [MissingChange] = []
  var titles = RankedPlays()
  private(set) var startupDelays = LogLinearHistogram()
  let downloadTimes = SpanHistogram()
  /// From request to first byte, as players see it.
  let firstByteTimes = SpanHistogram()
  private(set) var snapshots: [SiteSnapshot] = []
  /// Empty unless sampling errors are wanted.
  var subsamples: [ViewerSubsample] = []
  /// Whether they also keep the start-up delays, which take most of their memory.
  var subsamplesQuantiles = false
  private(set) var sessions: [SessionRecord] = []
  private(set) var replays: FrameReplays
  private(set) var requests = RequestLog()
  var traces = SessionTraces()
  /// Every request, if the site is chosen for an export.
  var export: RequestExport?
  /// When `totals.sessionNs` was last brought up to date.
  private var countedAt = SimTime.zero
  private var activePeak = 0
  /// Whether viewers are predicted.
  ///
  /// Their number is then known only at window boundaries.
  private let isPredicted: Bool

  init(
    site: Int, profile: PlayerProfile, servers: Int, replays: FrameReplays, isPredicted: Bool,
    titleRouting: TitleRouting? = nil
  ) {
    self.titleRouting = titleRouting
    self.isPredicted = isPredicted
    self.site = site
    self.profile = profile
    self.replays = replays
    // Where there is but one of each, the site's totals are those of the device and the codec.
    let (devices, codecs) = (profile.devices.count, profile.catalog.codecRates.count)
    totals = SiteCounters(devices: devices > 1 ? devices : 0, codecs: codecs > 1 ? codecs : 0, servers: servers)
    totals.players = Array(repeating: PlayerCounters(), count: profile.mixCount)
  }

  // MARK: - Viewers

  /// Counts something of a viewer in the site's totals, and in those of the viewer's subsample.
  @inline(__always)
  mutating func count(for streams: ViewerStreams, _ change: (inout SiteCounters) -> Void) {
    change(&totals)
    if !subsamples.isEmpty { change(&subsamples[streams.subsample].totals) }
  }

  /// Counts something of a viewer for the viewer's player, if there is a mix.
  @inline(__always)
  private mutating func count(forPlayerOf choice: Viewer.Choice, _ change: (inout PlayerCounters) -> Void) {
    if !totals.players.isEmpty { change(&totals.players[profile.mixIndex(ofPlayer: choice.playerIndex)]) }
  }

  /// Brings the time that viewers have spent at the site up to `now`; called before their number changes.
  ///
  /// The sum comes out right in whatever order these calls come.
  mutating func count(viewers: Int, at now: SimTime) {
    totals.sessionNs += Double(viewers) * Double((now - countedAt).nanoseconds)
    countedAt = now
    if !isPredicted { activePeak = max(activePeak, viewers) }
  }

  @inline(__always)
  mutating func arrived(_ viewer: Viewer) {
    totals.arrivals += 1
    if viewer.streams.returns > 0 { totals.returns += 1 }
    let further = Int64(viewer.streams.isFurtherAttempt.bit)
    totals.furtherAttempts += further
    count(forPlayerOf: viewer.choice) {
      $0.playback.arrivals += 1
      $0.playback.furtherAttempts += further
    }
    guard !totals.devices.isEmpty else { return }
    totals.devices[Int(viewer.choice.device)].arrivals += 1
    totals.devices[Int(viewer.choice.device)].furtherAttempts += further
  }

  /// Notes whether a live viewer is missing from now on.
  mutating func setMissing(_ isMissing: Bool, _ streams: inout ViewerStreams, home: UInt32, at now: SimTime) {
    guard streams.isMissing != isMissing else { return }
    streams.isMissing = isMissing
    missing.append(MissingChange(at: now, home: home, isMissing: isMissing))
  }

  /// Counts what a viewer has played, and waited for, up to `time`.
  mutating func playback(of viewer: inout Viewer, to time: SimTime) {
    // Several steps of one moment each make sure of it.
    guard time > viewer.counted.at || viewer.playsOn else { return }
    let title = profile.title(of: viewer.choice)
    countChanges(of: &viewer, title, through: time)
    count(&viewer, title, to: max(time, viewer.counted.at))
  }

  /// The same when a segment comes: what is on the screen then is counted with what follows.
  @inline(__always)
  mutating func playback(of viewer: inout Viewer, untilSegmentAt time: SimTime, _ title: TitleView) {
    guard viewer.player.buffer.phase(at: time) == .playing else { return playback(of: &viewer, to: time) }
    playback(of: &viewer, playingUntil: time, title)
  }

  /// The same for a viewer who is known to play until then.
  @inline(__always)
  mutating func playback(of viewer: inout Viewer, playingUntil time: SimTime, _ title: TitleView) {
    // A segment that replaces a buffered one changes when the next quality is due.
    if title.start(ofSegment: viewer.player.segment) < viewer.player.buffer.downloaded {
      return playback(of: &viewer, to: time)
    }
    countChanges(of: &viewer, title, through: time)
    viewer.counted.at = max(time, viewer.counted.at)
    viewer.playsOn = true
  }

  /// It matters to the session's score when each quality was seen.
  @inline(__always)
  private mutating func countChanges(of viewer: inout Viewer, _ title: TitleView, through time: SimTime) {
    while let change = viewer.player.nextChange(title), change > viewer.counted.at, change <= time {
      count(&viewer, title, to: change)
    }
  }

  private mutating func count(_ viewer: inout Viewer, _ title: TitleView, to time: SimTime) {
    let before = viewer.counted
    let now = viewer.player.tally(at: time, title: title)
    viewer.counted = now
    viewer.playsOn = false
    if viewer.samples.contains(.trace) { traces.addPlayback(of: viewer, since: before) }
    let playNs = (now.played - before.played).nanoseconds
    let stallNs = (now.stalled - before.stalled).nanoseconds
    let score = now.playedScore - before.playedScore
    count(for: viewer.streams) { totals in
      totals.playNs += Int128(playNs)
      totals.stallNs += Int128(stallNs)
      totals.stalls += Int64(now.stalls - before.stalls)
      totals.switches += Int64(now.switches - before.switches)
      totals.playedKbit += now.playedKbit - before.playedKbit
      totals.playedScore += score
    }
    viewer.rating.played(seconds: Double(playNs) * 1e-9, score: score)
    viewer.rating.stalled(seconds: Double(stallNs) * 1e-9, begun: Int(now.stalls - before.stalls))
    count(forPlayerOf: viewer.choice) { player in
      player.playback.played(ns: playNs, stalledNs: stallNs, kbit: now.playedKbit - before.playedKbit, score: score)
      player.stalls += Int64(now.stalls - before.stalls)
      player.switches += Int64(now.switches - before.switches)
    }
    if !totals.devices.isEmpty {
      totals.devices[Int(viewer.choice.device)].played(
        ns: playNs, stalledNs: stallNs, kbit: now.playedKbit - before.playedKbit, score: score)
    }
  }

  /// A session is over, or the run: counts what its viewer thinks of it.
  private mutating func rate(_ viewer: Viewer) {
    guard let score = viewer.score(profile.catalog) else { return }
    count(for: viewer.streams) { ($0.ratedSessions, $0.scores) = ($0.ratedSessions + 1, $0.scores + score) }
    count(forPlayerOf: viewer.choice) { player in
      player.playback.ratedSessions += 1
      player.playback.scores += score
    }
    guard !totals.devices.isEmpty else { return }
    totals.devices[Int(viewer.choice.device)].ratedSessions += 1
    totals.devices[Int(viewer.choice.device)].scores += score
  }

  mutating func started(_ viewer: ViewerHandle, after delay: SimDuration, delayedAfter: SimDuration?) {
    count(for: viewer.streams) { ($0.starts, $0.startupNs) = ($0.starts + 1, $0.startupNs + delay.nanoseconds) }
    count(forPlayerOf: viewer.choice) { ($0.starts, $0.startupNs) = ($0.starts + 1, $0.startupNs + delay.nanoseconds) }
    startupDelays.add(delay)
    if subsamplesQuantiles { subsamples[viewer.streams.subsample].startupDelays.add(delay) }
    guard let delayedAfter else { return }
    // Which part made a late start late: the one that took longest, the first of equals.
    let parts = viewer.startUp.parts(of: delay, StartupSteps(takenBy: viewer, profile))
    var longest = 0
    for part in parts.indices {
      totals.startupPartNs[part] += parts[part]
      if parts[part] > parts[longest] { longest = part }
    }
    if delay > delayedAfter { totals.delayedBy[longest] += 1 }
  }

  /// A viewer leaves the platform; `part` is what was waited for where the first frame was not shown.
  mutating func left(_ viewer: ViewerHandle, _ ending: SessionRecord.Ending, waitingFor part: StartupPart?) {
    count(for: viewer.streams) { totals in
      switch ending {
      case .watched: totals.completions += 1
      case .leftAtStartup:
        totals.lostAtStartup += 1
        if viewer.failsToStart || viewer.startUp.isGivenUp { totals.startFailures += 1 }
        if let part { totals.lostIn[Int(part.rawValue)] += 1 }
      case .leftInStall: totals.lostInStall += 1
      case .leftAfterJump: totals.lostAfterJump += 1
      case .active: break
      }
    }
    count(forPlayerOf: viewer.choice) { $0.count(ending) }
    rate(viewer.state)
    list(viewer.state, ending)
    forget(viewer)
  }

  /// A viewer gives up in an outage, and gets nothing between two times.
  mutating func leavesUnserved(_ viewer: Viewer, from start: SimTime, until end: SimTime) {
    let (choice, rest) = (viewer.choice, viewer.patience.departsAt - viewer.player.buffer.downloaded)
    guard rest > .zero, end > start else { return }
    let kbps = profile.weight(
      title: Int(choice.title), codec: Int(choice.codec), qualities: Int(choice.qualities),
      access: Int(choice.accessClass))
    unserved.append(
      UnservedViewer(home: Int(viewer.name.home), period: start..<min(start + rest, end), bytesPerSecond: kbps * 125))
  }

  /// The run is over for a viewer who still watches.
  mutating func remains(_ viewer: Viewer) {
    rate(viewer)
    list(viewer, .active)
  }

  /// Adds the viewers who remain at the end to the last window.
  mutating func endObservation() {
    if let last = snapshots.indices.last {
      snapshots[last].totals = totals
      snapshots[last].delivered = delivered
    }
  }

  /// A viewer is no longer at the site.
  mutating func forget(_ viewer: ViewerHandle) {
    if viewer.samples.contains(.requests) { requests.forget(slot: viewer.slot) }
  }

  /// Lists a sampled session as it ended.
  private mutating func list(_ viewer: Viewer, _ ending: SessionRecord.Ending) {
    guard viewer.samples.contains(.session) else { return }
    sessions.append(SessionRecord(viewer, ending: ending, profile: profile))
    if viewer.samples.contains(.trace) { traces.end(viewer, as: sessions[sessions.count - 1], profile) }
  }

  /// Plays a sampled session again frame by frame; it is over there, or its viewer seeks.
  mutating func replay(_ viewer: ViewerHandle, at now: SimTime) {
    guard viewer.samples.remove(.frames) != nil else { return }
    replays.play(viewer.state, slot: viewer.slot, site: site, profile, at: now)
  }

  // MARK: - Requests

  @inline(__always)
  mutating func sends(_ viewer: ViewerHandle, at time: SimTime) {
    guard viewer.samples.contains(.requests) else { return }
    let choice = viewer.choice
    requests.sends(
      viewer.state, slot: viewer.slot, profile.title(of: choice), profile.settings(of: choice).pointee.format,
      at: time)
  }

  /// A request that is about to be sent comes from a viewer of a live channel.
  mutating func follows(_ place: @autoclosure () -> RequestRecord.Place, _ viewer: ViewerHandle) {
    if viewer.samples.contains(.requests) { requests.follows(place(), slot: viewer.slot) }
    if viewer.samples.contains(.trace) {
      traces.add(.latency(place().latency), of: viewer.state, at: viewer.counted.at)
    }
  }

  /// A request has reached the cache.
  mutating func reachesCache(
    _ viewer: ViewerHandle, _ finding: CacheFetcher.Finding, bytes: Int64, at now: SimTime
  ) {
    totals.requests += 1
    titles.count(bytes: bytes, of: Int(viewer.choice.title))
    if !totals.codecBytes.isEmpty { totals.codecBytes[Int(viewer.choice.codec)] += bytes }
    if viewer.choice.title < profile.catalog.firstLiveTitle {
      export?.add(viewer.key(profile.catalog), audioFile: viewer.choice.audioFile(profile.catalog), at: now)
    }
    listsRequest(viewer, finding, at: now)
  }

  /// Adds what a request has found to its row of cmcd.csv, if it has one.
  mutating func listsRequest(_ viewer: ViewerHandle, _ finding: CacheFetcher.Finding, at now: SimTime) {
    guard viewer.samples.contains(.requests), let outcome = finding.outcome else { return }
    viewer.state.reportedStalls = requests.reaches(
      viewer.state, slot: viewer.slot, site: site, .cache(outcome),
      server: finding.server == CacheAnswer.noServer ? nil : finding.server, source: finding.source,
      catalog: profile.catalog, at: now)
  }

  /// A request has found nobody at the site.
  mutating func turnedAway(
    _ viewer: ViewerHandle, _ outcome: RequestRecord.Outcome, at now: SimTime
  ) {
    if outcome == .steered { totals.steeredAway += 1 } else { totals.unanswered += 1 }
    if outcome == .steered, viewer.title >= profile.catalog.firstLiveTitle { totals.live.steeredAway += 1 }
    if outcome == .steered, viewer.samples.contains(.trace) { traces.add(.steered, of: viewer.state, at: now) }
    guard viewer.samples.contains(.requests) else { return }
    viewer.state.reportedStalls = requests.reaches(
      viewer.state, slot: viewer.slot, site: site, outcome, catalog: profile.catalog, at: now)
  }

  /// The edge begins to send a segment.
  mutating func firstByte(to viewer: ViewerHandle, at now: SimTime) {
    firstByteTimes.counts.add(now + viewer.halfRoundTrip - viewer.download.sentAt)
    if viewer.samples.contains(.requests) { requests.begins(slot: viewer.slot, at: now) }
  }

  /// The edge has sent a segment, of so many bytes on the wire.
  mutating func sent(to viewer: ViewerHandle, wireBytes: Int64, at now: SimTime) {
    totals.segmentWireBytes += wireBytes
    if viewer.samples.contains(.requests) {
      requests.ends(slot: viewer.slot, .completed, sentBytes: viewer.download.bytes, at: now)
    }
  }

  /// A request was given up at the edge; `transfer` is `nil` where nothing had been sent yet.
  mutating func gaveUp(
    _ viewer: ViewerHandle, transfer: Download.AbortedTransfer?, at now: SimTime
  ) {
    if viewer.samples.contains(.requests) {
      requests.ends(slot: viewer.slot, .givenUp, sentBytes: transfer?.payload ?? 0, at: now)
    }
    if viewer.samples.contains(.trace) {
      let kbps = profile.title(of: viewer.choice).ladder.bitrateKbps(Int(viewer.download.quality))
      traces.add(.aborted(sentAt: viewer.download.sentAt, kbps: Float(kbps)), of: viewer.state, at: now)
    }
    guard let transfer else { return }
    totals.abandonedDownloads += 1
    if viewer.title >= profile.catalog.firstLiveTitle {
      totals.live.abandoned += 1
      totals.live.abandonedSegmentBytes += profile.catalog.bytes(of: viewer.key(profile.catalog))
    }
    totals.abandonedBytes += transfer.payload
    totals.givenUpWireBytes += transfer.released
    totals.givenUpWindowBytes += transfer.windows
  }

  /// The place whose demand a viewer counts for: the home site, or this provider if it has the viewer's title.
  @inline(always)
  func owner(of viewer: ViewerHandle) -> Int {
    let home = Int(viewer.name.home)
    guard home != site, let titleRouting, home < titleRouting.hotSets.count else { return home }
    let title = Int(viewer.choice.title)
    return titleRouting.provider(ofTitle: title, site: home, at: viewer.arrivedAt) == site ? site : home
  }

  /// A segment has arrived whole at its player.
  mutating func segmentArrived(
    at viewer: ViewerHandle, _ transition: PlaybackBuffer.Transition, isReplacement: Bool,
    _ now: SimTime
  ) {
    let took = now - viewer.download.sentAt
    totals.segments += 1
    totals.segmentBytes += viewer.download.bytes
    delivered.add(viewer.download.bytes, home: owner(of: viewer), at: site)
    downloadTimes.counts.add(took)
    if case .sought(let began) = transition {
      count(for: viewer.streams) { totals in
        totals.awaitedSeeks += 1
        totals.seekNs += (now - began).nanoseconds
      }
    }
    compareForecast(of: viewer, took: took)
    if viewer.samples.contains(.trace) {
      let transfer = viewer.download.seen(
        segment: viewer.player.segment, receivedBytes: viewer.download.bytes, roundTrip: viewer.roundTrip)
      traces.addSegment(
        transfer, of: viewer.state, profile.title(of: viewer.choice), isMiss: viewer.download.isMiss,
        isReplacement: isReplacement, at: now)
    }
    // A replay shows every segment as it came first.
    guard viewer.samples.contains(.frames), !isReplacement else { return }
    let picture = profile.catalog.encode(ofTitle: Int(viewer.choice.title)).pictures[
      Int(viewer.download.quality)]
    replays.add(
      StreamedSegment(
        arrivedAfter: now - viewer.arrivedAt, bytes: viewer.download.bytes,
        megapixels: picture.megapixels), slot: viewer.slot
    )
  }

  /// What the player believed before a request beside how long it took, for hits and misses apart: who learns from hits
  /// expects too much of a miss.
  @inline(__always)
  private mutating func compareForecast(of viewer: ViewerHandle, took: SimDuration) {
    let forecast = viewer.download.forecast
    guard let expected = forecast.milliseconds(bytes: viewer.download.bytes) else { return }
    compare(
      expectedNs: Int64(nearest: expected * 1e6), tookNs: took.nanoseconds, isMiss: viewer.download.isMiss)
  }

  @inline(__always)
  mutating func compare(expectedNs: Int64, tookNs: Int64, isMiss: Bool) {
    if isMiss {
      totals.missForecastNs += Int128(expectedNs)
      totals.missDownloadNs += Int128(tookNs)
    } else {
      totals.hitForecastNs += Int128(expectedNs)
      totals.hitDownloadNs += Int128(tookNs)
    }
  }

  // MARK: - Windows

  /// The warm-up is over: distributions start anew; totals go on, because every window is a difference of two.
  mutating func endWarmup() {
    startupDelays = LogLinearHistogram()
    subsamples = subsamples.map { _ in ViewerSubsample() }
    titles.reset()
    downloadTimes.reset()
    firstByteTimes.reset()
  }

  /// A window of the time series ends.
  mutating func snapshot(_ totals: SiteCounters, viewers: Int, at now: SimTime) {
    snapshots.append(
      SiteSnapshot(
        at: now, totals: totals, active: viewers, activePeak: max(activePeak, viewers), residentBytes: 0,
        delivered: delivered))
    activePeak = viewers
  }

  /// The histograms, which copies of the observer share.
  var histograms: [SpanHistogram] { [downloadTimes, firstByteTimes] }
}
