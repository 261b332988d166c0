// A session of the simulator's own player over a recorded network, with its log.

package import SimEngine

/// One request of a platform session.
package struct TraceRequest {
  package var segment: Int
  package var quality: Int
  package var sentAt: SimTime
  package var firstByteAt: SimTime
  package var endedAt: SimTime
  package var level: SimDuration
  package var sizeBytes: Int64
  package var receivedBytes: Int64
  package var abandonTo: Int?
  package var cmcd: CMCD
}

/// Drives a `SegmentPlayer` over a `NetworkSource` and keeps the log that quality figures are folded from.
///
/// Clean where Sabre has quirks: an abandoned request is followed by one for its target, every rule hears of jumps, and a
/// stall counts whenever the buffer runs dry during play.
struct TraceSession<Network: NetworkSource> {
  var network: Network
  var player: SegmentPlayer
  private let settings: PlayerSettings
  private let title: TitleView
  let abandons: Bool
  private var seekPending: SabreOptions.Seek?
  private(set) var now = SimTime.zero
  var hasStarved = false

  var requests: [TraceRequest] = []
  /// Number of the requests before a seek that emptied the buffer; `nil` if there was none.
  private(set) var requestsBeforeSeek: Int?
  var log = [SessionRecord(.playRequested, at: .zero)]
  /// The buffer before and after each change.
  private(set) var levels: [PlayedTimeline.Level] = []
  /// Bitrates of the buffered segments that have not begun to play, and where they begin.
  private var upcoming: [(start: SimDuration, kbps: Double)] = []
  private var nextUpcoming = 0
  /// A point at which the playhead was known while playing.
  private var playing: (since: SimTime, playhead: SimDuration)?

  /// A progress report is due after this time and this many bits, whichever takes longer.
  static var leastSliceMs: Double { 50 }
  static var leastSliceBits: Double { 12_000 }

  init(
    network: Network, settings: PlayerSettings, title: TitleView, abandons: Bool, seek: SabreOptions.Seek?
  ) {
    self.network = network
    self.settings = settings
    self.title = title
    self.abandons = abandons
    seekPending = seek
    player = SegmentPlayer(at: .zero, settings: settings, title: title)
  }

  /// Plays to the end.
  ///
  /// Answers the session value after its last frame, and when that was.
  mutating func run() -> (player: SegmentPlayer, end: SimTime) {
    session: while true {
      seekIfDue()
      switch player.nextRequest(at: now, settings: settings, title: title) {
      case .nothing:
        // Every segment is there, but the viewer may still have to reach the place of the seek.
        guard let seek = seekPending, let due = player.buffer.time(ofPlayhead: .seconds(seek.whenSeconds)), due > now,
          .seconds(seek.whenSeconds) < title.duration
        else { break session }
        pass(until: due)
      case .wait(let until): pass(until: until)
      case .request(let segment, let quality, let sendAt):
        if sendAt > now { pass(until: sendAt) }
        var target: Int? = quality
        while let quality = target { target = request(segment, quality) }
      }
    }
    if let dry = player.buffer.dryTime, dry > now { now = dry }
    // A segment that was being fetched again may come after the last picture.
    if let over = player.buffer.endedAt { now = over }
    settle()
    player.leave(at: now, title: title)
    log.append(SessionRecord(.ended, at: now))
    return (player, now)
  }

  /// What comes before the first request: page, connection, manifest, and what the first segment needs.
  mutating func setUp() {
    for _ in 0..<Int(settings.setupRoundTrips.rounded()) { _ = network.firstByte() }
    synchronise(atLeast: now)
    pass(until: now + settings.pageTime)
  }

  mutating func pass(until: SimTime) {
    network.wait(ms: (until - now).milliseconds)
    synchronise(atLeast: until)
  }

  /// Reads the network's clock; waits are never cut short by its rounding.
  mutating func synchronise(atLeast time: SimTime) {
    now = max(time, SimTime(nanoseconds: Int64((network.clockMs * 1e6).rounded())))
  }

  /// The playhead was moved by something else than play.
  mutating func moved() {
    upcoming.removeAll(keepingCapacity: true)
    nextUpcoming = 0
    playing = nil
  }

  /// Playback goes on at another speed from here.
  mutating func markPlayhead() {
    if playing != nil { playing = (now, player.buffer.playhead(at: now)) }
  }

  private mutating func seekIfDue() {
    guard let seek = seekPending, player.buffer.playhead(at: now) >= .seconds(seek.whenSeconds) else { return }
    seekPending = nil
    settle()
    defer { recordLevel() }
    let target = min(SimDuration.seconds(seek.toSeconds), title.duration - .nanoseconds(1))
    guard player.seek(to: target, at: now, title: title) else {
      // Inside the buffer: what lies between is skipped.
      let playhead = player.buffer.playhead(at: now)
      while nextUpcoming + 1 < upcoming.count, upcoming[nextUpcoming + 1].start <= playhead { nextUpcoming += 1 }
      playing = playing.map { _ in (now, playhead) }
      return
    }
    requestsBeforeSeek = requests.count
    if player.buffer.hasStarted { log.append(SessionRecord(.seekBegan, at: now)) }
    moved()
  }

  /// Requests a segment.
  ///
  /// Answers the quality to request instead if it was abandoned.
  private mutating func request(_ segment: Int, _ quality: Int) -> Int? {
    let sizeBytes = title.bytes(segment: segment, quality: quality)
    let sizeBits = Double(sizeBytes) * 8
    let sentAt = now
    let level = player.buffer.level(at: now)
    let cmcd = player.cmcd(segment: segment, quality: quality, at: now, hasStarved: hasStarved, title: title)
    hasStarved = false
    let firstByteMs = network.firstByte()
    synchronise(atLeast: sentAt)
    let firstByteAt = now
    var received = 0.0
    var leastMs = Self.leastSliceMs - firstByteMs
    var abandonTo: Int?
    while received < sizeBits, abandonTo == nil {
      let slice = network.receive(bits: sizeBits - received, leastBits: Self.leastSliceBits, leastMs: leastMs)
      leastMs = Self.leastSliceMs
      received += slice.bits
      synchronise(atLeast: now)
      // A remainder below a bit is rounding.
      if sizeBits - received < 1 { received = sizeBits }
      guard abandons, received < sizeBits else { continue }
      let transfer = SegmentTransfer(
        segment: segment, quality: quality, requestedAt: sentAt, firstByteAt: firstByteAt,
        receivedBytes: Int64(received / 8))
      abandonTo = player.considerAbandon(transfer, at: now, title: title)
    }
    settle()
    let endedAt = now
    let transfer = SegmentTransfer(
      segment: segment, quality: quality, requestedAt: sentAt, firstByteAt: firstByteAt,
      receivedBytes: Int64((received / 8).rounded()))
    if let abandonTo {
      let next = player.abandoned(transfer, target: abandonTo, at: now, settings: settings, title: title)
      if next > now { pass(until: next) }
    } else {
      buffered(segment, kbps: title.ladder.bitrateKbps(quality))
      note(player.completed(transfer, at: now, settings: settings, title: title))
    }
    requests.append(
      TraceRequest(
        segment: segment, quality: quality, sentAt: sentAt, firstByteAt: firstByteAt, endedAt: endedAt, level: level,
        sizeBytes: sizeBytes, receivedBytes: transfer.receivedBytes, abandonTo: abandonTo, cmcd: cmcd))
    return abandonTo
  }

  /// Logs the segments that began and the stall that began up to now.
  mutating func settle() {
    logSegments(until: player.buffer.playhead(at: now))
    recordLevel()
    let dry = player.buffer.advance(now)
    player.settle(at: now, title)
    guard let dry, player.buffer.phase(at: now) == .stalled else { return }
    hasStarved = true
    playing = nil
    log.append(SessionRecord(.stallBegan, at: dry))
  }

  /// Notes what will be on the screen; a segment that is there already changes only if it has not begun.
  mutating func buffered(_ segment: Int, kbps: Double) {
    let start = title.start(ofSegment: segment)
    if let index = upcoming[nextUpcoming...].firstIndex(where: { $0.start == start }) {
      upcoming[index].kbps = kbps
    } else if start + title.duration(ofSegment: segment) > player.buffer.downloaded {
      upcoming.append((start, kbps))
    }
  }

  private mutating func recordLevel() { levels.append((now, player.buffer.level(at: now))) }

  mutating func note(_ transition: PlaybackBuffer.Transition) {
    recordLevel()
    switch transition {
    case .none: return
    case .started: log.append(SessionRecord(.firstFrame, at: now))
    case .resumed: log.append(SessionRecord(.stallEnded, at: now))
    case .sought: log.append(SessionRecord(.seekEnded, at: now))
    }
    playing = (now, player.buffer.playhead(at: now))
    logSegments(until: player.buffer.playhead(at: now) + .nanoseconds(1))
  }

  /// Logs the segments that begin before the playhead gets to `playhead`.
  private mutating func logSegments(until playhead: SimDuration) {
    guard let playing else { return }
    while nextUpcoming < upcoming.count, upcoming[nextUpcoming].start < playhead {
      let segment = upcoming[nextUpcoming]
      let time = playing.since + player.buffer.playbackSpeed.time(for: max(.zero, segment.start - playing.playhead))
      log.append(SessionRecord(.segmentStarted(kbps: segment.kbps), at: time))
      nextUpcoming += 1
    }
  }
}

extension PlaybackBuffer {
  /// When the buffer ran dry before `time`, without booking it.
  fileprivate func advance(_ time: SimTime) -> SimTime? {
    var copy = self
    return copy.advance(to: time)
  }
}
