// A player on a live stream. It is the same player as that of a title on demand; this value stands beside it and knows the
// clock: when there is something to ask for, how far behind the viewer is, and what the player does about it.
//
//   init(joining:)  the manifest is there: the playhead is placed
//   nextRequest --> .wait(until)                 ask again then: nothing new has been made, or the buffer is full
//               --> .request(segment, quality)   send it at `sendAt`. While it comes, tell `chunkArrived` after every chunk but
//                                                the last one, and `completed` or `abandoned` at its end, as the player's own
//                                                methods of these names ask for. If one answers that the player jumped, drop
//                                                the request and ask for the next one.
//               --> .nothing                     the stream is over: play out; or see `failureTime`
//
// Whoever owns the clock calls these, and nothing has to be called in between: changes of speed follow from the past, and
// `follow` works them out up to the moment at which somebody wants to know. Call it before reading `player.buffer`.

public import SimEngine

/// Keeps a `SegmentPlayer` at its place behind the live edge.
///
/// It takes 112 bytes.
/// For every viewer at every moment `latency + joined + played + skipped` is the time since the first picture was taken, where
/// `played` is the media that was shown: `playTime` of the buffer and what higher speed `gained`. What an encoder that had failed
/// did not make (`missing`) comes on top.
public struct LiveFollower: BitwiseCopyable, Sendable {
  /// Where in the stream a viewer begins.
  public enum Entry: Sendable, Equatable {
    /// As near to the live edge as the player wants to be.
    case edge
    /// At the beginning, or as far back as the time-shift window goes.
    case beginning
    /// So long ago.
    case back(SimDuration)
  }

  /// Distance to the live edge that the player keeps to.
  public private(set) var target: SimDuration
  /// How much nearer to the edge the player is than it believes, because its clock is ahead; less than zero for a player
  /// that counts from the end of a playlist.
  private let clockLead: SimDuration
  /// Media time at which the viewer began.
  public let joined: SimDuration
  /// Media time that was jumped over; less than zero for who went back.
  public private(set) var skipped = SimDuration.zero
  /// Media shown beyond what normal speed would have shown, up to the last change of speed.
  private var closedGain = SimDuration.zero
  /// Time played faster than normal, up to the last change of speed.
  private var closedHurry = SimDuration.zero
  /// Time played up to the last change of speed.
  private var playTimeAtChange = SimDuration.zero
  private var nextLook: SimTime
  /// The playlist that the player has, and when it loads the next one.
  private var playlistAt: SimTime
  private var nextPlaylist: SimTime
  private var chunks = ChunkRates()
  /// Jumps that the player made by itself.
  public private(set) var jumps: UInt16 = 0
  /// Whether the player asks for the next segment part by part, where there are parts; else for all of it at once.
  public private(set) var takesParts = true
  /// Playlists loaded so far, where new segments are found in them.
  private var playlists: UInt32 = 1

  /// How often a playing video tells its position, at which the speed is looked at (Chromium, `timeupdate`).
  private static let lookInterval = SimDuration.milliseconds(250)

  /// Places the playhead of a player that has requested nothing yet, at the moment of its first request.
  ///
  /// - Precondition: the settings are those of a live player (`PlayerSettings.following`).
  public init(
    joining player: inout SegmentPlayer, from entry: Entry = .edge, at now: SimTime, settings: PlayerSettings,
    title: LiveTitle
  ) {
    self.init(joining: &player, from: entry, clockError: .zero, at: now, settings: settings, title: title)
  }

  /// The same for a player whose clock is ahead of the origin's by `clockError`.
  package init(
    joining player: inout SegmentPlayer, from entry: Entry, clockError: SimDuration, at now: SimTime,
    settings: PlayerSettings, title: LiveTitle
  ) {
    let (live, stream) = (settings.liveSettings, title.stream)
    if live.catchUp == .proportional, live.readsPlaylists {
      // Media3 1.11 adds the age of its first playlist's end to its target (HlsMediaSource.java, `getLiveEdgeOffsetUs`).
      let end = Self.place(behindEdgeAt: now, playlistAt: now, live, stream) + live.target
      clockLead = .zero - max(stream.delay, stream.latency(ofPlayhead: end, at: now))
    } else {
      // No clock lets a player show what has not been made.
      clockLead = min(clockError, max(.zero, live.target - stream.delay - stream.chunkDuration))
    }
    let oldest = stream.start(ofSegment: stream.firstInWindow(at: now))
    let place: SimDuration
    switch entry {
    case .edge: place = Self.place(behindEdgeAt: now + clockLead - live.joinLead, playlistAt: now, live, stream)
    case .beginning: place = oldest
    case .back(let span): place = stream.media(at: now - span)
    }
    joined = min(max(place, oldest, .zero), stream.start(ofSegment: stream.segmentCount) - stream.chunkDuration)
    // Who chose to be late does not hurry.
    target = entry == .edge ? live.target : max(live.target, stream.latency(ofPlayhead: joined, at: now) + clockLead)
    player.begin(at: joined, now: now, title: title.view)
    nextLook = .distantFuture
    playlistAt = now
    nextPlaylist = now + stream.segmentDuration
  }

  /// The media time at the player's target behind the live edge.
  ///
  /// Who reads a playlist counts from the end of what it lists, however old that was when it came.
  private static func place(
    behindEdgeAt now: SimTime, playlistAt: SimTime, _ live: LiveSettings, _ stream: LiveStream
  ) -> SimDuration {
    switch live.discovery {
    case .clock: stream.media(at: now - live.target)
    case .playlist: stream.start(ofSegment: stream.wholeSegments(at: live.written(before: playlistAt))) - live.target
    case .blockingPlaylist: stream.readyMedia(at: playlistAt - live.manifests.oneWay) - live.target
    }
  }

  // MARK: What to ask for

  /// What to do at `now`.
  public mutating func nextRequest(
    of player: inout SegmentPlayer, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> SegmentAction {
    guard player.segment < title.stream.segmentCount else { return .nothing }
    let live = settings.liveSettings
    if failureTime(of: player, at: now, settings: settings, title: title) != nil { return .nothing }
    stayInWindow(&player, at: now, live, title)
    chunks = ChunkRates()
    let playhead = player.buffer.playhead(at: now)
    player.rule.noteLiveEdge(title.stream.readyMedia(at: now) - playhead)
    if case .playlist = live.discovery { return nextListed(of: &player, at: now, settings, title) }
    if live.delivery == .parts { takesParts = listsParts(for: player, at: now, title.stream) }
    let missing = player.segment
    let ready = firstReady(player, live, title.stream)
    // Nobody foresees that the encoder fails: the player chooses when the segment should be there, and then waits for it.
    let due = ready - title.stream.pause(before: missing)
    guard due > now else {
      let action = player.nextRequest(at: now, settings: settings, title: title.view)
      guard ready > now, !live.asksInVain, case .request(missing, let quality, _) = action else { return action }
      return .request(segment: missing, quality: quality, sendAt: live.look(from: now, finds: ready))
    }
    guard case .clock(let interval) = live.discovery, interval > .zero else {
      player.awaits(for: due - now)
      return .wait(until: due)
    }
    // The rules are asked at every look. They may want buffered segments in a better quality, which exist.
    let action = player.nextRequest(at: now, settings: settings, title: title.view)
    if case .request(let segment, _, _) = action, segment < missing { return action }
    if case .wait(let until) = action { return .wait(until: until) }
    player.rule.updateDashJs { $0.waited(milliseconds: interval.milliseconds) }
    return .wait(until: now + interval)
  }

  /// When the player can ask for its next segment at the earliest.
  @inline(always)
  private func firstReady(_ player: SegmentPlayer, _ live: LiveSettings, _ stream: LiveStream) -> SimTime {
    guard live.delivery != .segments else { return stream.ready(segment: player.segment) }
    let ready =
      takesParts ? stream.firstChunkReady(ofSegment: player.segment) : stream.ready(segment: player.segment)
    // The playlist that lists it has to come first.
    guard live.discovery == .blockingPlaylist else { return ready }
    return ready + live.manifests.blockingDelay(part: stream.chunkDuration) + player.halfRoundTrip
  }

  /// Whether the playlist tells the player of the parts of its next segment: those of the last three segments stand there
  /// (RFC 8216bis, 6.2.2), and hls.js wants none if its picture is more than a segment older (`shouldLoadParts`).
  @inline(always)
  private func listsParts(for player: SegmentPlayer, at now: SimTime, _ stream: LiveStream) -> Bool {
    let first = max(0, stream.wholeSegments(at: now) - Self.segmentsWithParts)
    return player.segment >= first
      && player.buffer.playhead(at: now) > stream.start(ofSegment: first) - stream.segmentDuration
  }

  private static let segmentsWithParts = 3

  /// The next request of a player that finds segments in a playlist.
  ///
  /// That is loaded a segment's playing time after the last one, or half of it if there was nothing new in it. Another quality
  /// has a playlist of its own, which is loaded at once.
  private mutating func nextListed(
    of player: inout SegmentPlayer, at now: SimTime, _ settings: PlayerSettings, _ title: LiveTitle
  ) -> SegmentAction {
    let (live, stream) = (settings.liveSettings, title.stream)
    while nextPlaylist <= now { reload(live, stream) }
    let before = (quality: player.quality, opened: player.openedQualities)
    let action = player.nextRequest(at: now, settings: settings, title: title.view)
    guard case .request(let segment, let quality, var sendAt) = action else { return action }
    if before.quality >= 0, Int(before.quality) != quality {
      let isKnown = before.opened & 1 << UInt32(truncatingIfNeeded: quality) != 0
      (playlistAt, nextPlaylist) = (now, now + stream.segmentDuration / (isKnown ? 2 : 1))
      playlists += 1
      if isKnown { sendAt += player.halfRoundTrip * 2 }
    }
    let ready = stream.ready(segment: segment)
    guard live.written(before: playlistAt) < ready else {
      // The playlist before may not have listed it.
      if live.written(before: playlistAt - stream.segmentDuration) < ready {
        sendAt = max(sendAt, playlistAt + live.manifestWait(at: playlistAt))
      }
      return .request(segment: segment, quality: quality, sendAt: sendAt)
    }
    var later = self
    while live.written(before: later.playlistAt) < ready { later.reload(live, stream) }
    let listed = max(now, later.playlistAt + live.manifestWait(at: later.playlistAt)) + player.halfRoundTrip * 2
    if stream.pause(before: segment) > .zero { return .request(segment: segment, quality: quality, sendAt: listed) }
    self = later
    return .wait(until: listed)
  }

  /// When the player last asked for its playlist; with blocking reloads, it always has one under way.
  package func lastReload(by now: SimTime, _ live: LiveSettings) -> SimTime {
    live.discovery == .playlist ? min(playlistAt, now) : now
  }

  /// The next playlist is there, in place of the present one.
  private mutating func reload(_ live: LiveSettings, _ stream: LiveStream) {
    let hasNews =
      stream.wholeSegments(at: live.written(before: nextPlaylist))
      > stream.wholeSegments(at: live.written(before: playlistAt))
    (playlistAt, nextPlaylist) = (nextPlaylist, nextPlaylist + stream.segmentDuration / (hasNews ? 1 : 2))
    playlists += 1
  }

  /// When the player stops with a fatal error instead of getting its next segment; `nil` if it goes on.
  ///
  /// Media3 1.11 raises `BehindLiveWindowException` if that segment has left the time-shift window (DefaultDashChunkSource.java,
  /// HlsChunkSource.java), and `PlaylistStuckException` if no playlist lists it for too long (DefaultHlsPlaylistTracker.java).
  @inline(__always)
  package func failureTime(
    of player: SegmentPlayer, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> SimTime? {
    let (stream, segment) = (title.stream, player.segment)
    guard settings.abr == .media3, segment < stream.segmentCount else { return nil }
    if segment < stream.firstInWindow(at: now) { return now }
    guard let limit = settings.live?.stuckAfter, segment > 0, stream.pause(before: segment) > .zero else { return nil }
    // The playlist last changed with the segment before, unless the player has come since then.
    let buffer = player.buffer
    let changed = max(stream.ready(segment: segment - 1), now - buffer.playTime(at: now) - buffer.stallTime(at: now))
    // The error ends playback once the buffer is empty, and is forgotten if the playlist changes before.
    let time = max(now, changed + limit, buffer.dryTime ?? now)
    return time < stream.firstChunkReady(ofSegment: segment) ? time : nil
  }

  /// Any other player that has fallen out of the time-shift window goes on at its beginning, or joins anew if a playlist is all that tells.
  private mutating func stayInWindow(
    _ player: inout SegmentPlayer, at now: SimTime, _ live: LiveSettings, _ title: LiveTitle
  ) {
    let stream = title.stream
    let first = stream.firstInWindow(at: now)
    guard player.segment < first else { return }
    // The very first one is about to leave as well.
    let oldest = stream.start(ofSegment: first + 1)
    if case .clock = live.discovery { return jump(&player, to: oldest, at: now, title) }
    jump(&player, to: max(oldest, stream.readyMedia(at: now) - target), at: now, title)
  }

  // MARK: What happened

  /// What came of an arrival.
  public struct Arrival: BitwiseCopyable, Sendable, Equatable {
    /// What the viewer sees of it.
    public var transition: PlaybackBuffer.Transition
    /// Whether the player has jumped: a running request is of no use any more.
    public var hasJumped: Bool
  }

  /// A chunk of the segment under way is complete, and it is not the last one.
  ///
  /// - Parameters:
  ///   - end: media time at which the chunk ends.
  ///   - bytes: its size.
  ///   - time: from its first byte to its last one.
  public mutating func chunkArrived(
    of transfer: SegmentTransfer, through end: SimDuration, bytes: Int64, over time: SimDuration,
    player: inout SegmentPlayer, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> Arrival {
    follow(&player, to: now, settings: settings, title: title)
    chunks.add(bytes: bytes, over: time)
    player.reportLevel(at: now)
    let transition = player.partArrived(of: transfer, through: end, at: now, title: title.view)
    player.reportLevel(at: now)
    return arrived(transition, &player, at: now, settings, title)
  }

  /// The whole segment is there.
  ///
  /// - Parameters: of the last chunk, as in `chunkArrived`; a segment that came at once is one chunk.
  public mutating func completed(
    _ transfer: SegmentTransfer, lastChunk bytes: Int64, over time: SimDuration, player: inout SegmentPlayer,
    at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> Arrival {
    follow(&player, to: now, settings: settings, title: title)
    chunks.add(bytes: bytes, over: time)
    var transfer = transfer
    switch settings.liveSettings.delivery {
    case .segments: break
    case .chunks: transfer.idleTime = now - transfer.firstByteAt - chunks.time(for: transfer.receivedBytes)
    case .parts: transfer.idleTime = now - transfer.firstByteAt - chunks.busy
    }
    player.reportLevel(at: now)
    let transition = player.completed(transfer, at: now, settings: settings, title: title.view)
    return arrived(transition, &player, at: now, settings, title)
  }

  /// The lower quality to ask for instead of a running download, or `nil` to let it run.
  ///
  /// Nobody gives up what is sent while it is made: its size is not known.
  /// - Parameters:
  ///   - transfer: the request; for a part its own times and bytes.
  ///   - bytes: size of what was asked for, a segment or a part.
  public func considerAbandon(
    _ transfer: SegmentTransfer, of bytes: Int64, player: SegmentPlayer, at now: SimTime, settings: PlayerSettings,
    title: LiveTitle
  ) -> Int? {
    let delivery = settings.liveSettings.delivery
    guard delivery != .chunks else { return nil }
    let length = delivery == .parts && takesParts ? title.stream.chunkDuration : title.stream.segmentDuration
    return player.considerAbandon(transfer, of: bytes, at: now, ladder: title.view.ladder.cut(into: length))
  }

  /// The request was given up at `now` in favour of `target`; answers when to send the next one.
  public mutating func abandoned(
    _ transfer: SegmentTransfer, target: Int, player: inout SegmentPlayer, at now: SimTime, settings: PlayerSettings,
    title: LiveTitle
  ) -> SimTime {
    follow(&player, to: now, settings: settings, title: title)
    chunks = ChunkRates()
    return player.abandoned(transfer, target: target, at: now, settings: settings, title: title.view)
  }

  /// The player gives up on its next segment, and jumps to the one after it.
  package mutating func skipSegment(of player: inout SegmentPlayer, at now: SimTime, title: LiveTitle) {
    jump(&player, to: title.stream.start(ofSegment: player.segment + 1), at: now, title)
  }

  /// The viewer jumps, and the player keeps to the distance that this leaves; answers whether a running request has become
  /// useless.
  package mutating func seek(
    _ player: inout SegmentPlayer, to target: SimDuration, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> Bool {
    follow(&player, to: now, settings: settings, title: title)
    let isOutside = move(&player, to: target, at: now, title)
    self.target = max(
      settings.liveSettings.target,
      title.stream.latency(ofPlayhead: player.buffer.playhead(at: now), at: now) + clockLead)
    nextLook = now
    return isOutside
  }

  /// The viewer goes back to the live edge, as near as the player wants to be; answers whether a running request has become
  /// useless.
  package mutating func returnToEdge(
    _ player: inout SegmentPlayer, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> Bool {
    follow(&player, to: now, settings: settings, title: title)
    let place = placeAtEdge(of: player, at: now, settings: settings, title: title)
    target = settings.liveSettings.target
    nextLook = now
    return move(&player, to: place, at: now, title)
  }

  /// Where the picture of a viewer goes on who returns to the live edge at `now`: never before the present one.
  package mutating func placeAtEdge(
    of player: SegmentPlayer, at now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> SimDuration {
    let (live, stream) = (settings.liveSettings, title.stream)
    if case .playlist = live.discovery { while nextPlaylist <= now { reload(live, stream) } }
    let isListed = live.discovery == .playlist
    let place = Self.place(behindEdgeAt: now + clockLead, playlistAt: isListed ? playlistAt : now, live, stream)
    // The end of the list has grown older since the player got it.
    return max(player.buffer.playhead(at: now), place + (isListed ? now - playlistAt : .zero))
  }

  /// Whether the viewer has chosen to be further behind the live edge than the player would be.
  package func isShifted(_ live: LiveSettings) -> Bool { target > live.target }

  /// Manifests and playlists that the player has loaded by `now`, that of its start included; the list of the qualities, which
  /// stays as it is, does not count.
  package func manifests(by now: SimTime, live: LiveSettings, title: LiveTitle) -> Int {
    func since(_ interval: SimDuration) -> Int { Int(max(0, (now - playlistAt).nanoseconds) / interval.nanoseconds) }
    return switch live.discovery {
    case .playlist: Int(playlists)
    // The first one's time stays. Each answer brings the next part.
    case .blockingPlaylist: 1 + since(title.stream.chunkDuration)
    case .clock: 1 + since(live.manifestInterval)
    }
  }

  // MARK: Keeping the place

  /// How far behind the live edge the picture on the screen is at `now`.
  public func latency(of player: SegmentPlayer, at now: SimTime, title: LiveTitle) -> SimDuration {
    now - title.stream.begins - player.buffer.playhead(at: now) - missing(before: player, at: now, title: title)
  }

  /// Time in which nothing was made before the picture on the screen was taken.
  package func missing(before player: SegmentPlayer, at now: SimTime, title: LiveTitle) -> SimDuration {
    let playhead = player.buffer.playhead(at: now)
    // At a gap the last picture stays on the screen until the next one is there.
    return title.stream.missing(before: playhead < player.buffer.downloaded ? playhead : playhead - .nanoseconds(1))
  }

  /// Media shown up to `now` beyond what normal speed would have shown in the same time.
  package func gained(_ player: SegmentPlayer, at now: SimTime) -> SimDuration {
    let played = player.buffer.playTime(at: now) - playTimeAtChange
    return closedGain + player.buffer.playbackSpeed.media(in: played) - played
  }

  /// Time that was played faster than normal up to `now`.
  package func hurried(_ player: SegmentPlayer, at now: SimTime) -> SimDuration {
    guard player.buffer.playbackSpeed.rate > 1 else { return closedHurry }
    return closedHurry + player.buffer.playTime(at: now) - playTimeAtChange
  }

  /// Whether the player may choose another speed by `now`; where it does not, `follow` has nothing to do.
  package func changesSpeed(by now: SimTime) -> Bool { nextLook <= now }

  /// Works out the speeds at which the player has played up to `now`.
  ///
  /// Calling it more often changes nothing.
  public mutating func follow(
    _ player: inout SegmentPlayer, to now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) {
    while changeSpeed(of: &player, by: now, settings: settings, title: title) != nil {}
  }

  /// The same as far as the next change of speed; returns its time, or `nil` if there is none up to `now`.
  package mutating func changeSpeed(
    of player: inout SegmentPlayer, by now: SimTime, settings: PlayerSettings, title: LiveTitle
  ) -> SimTime? {
    let speed = player.buffer.playbackSpeed
    while nextLook <= now {
      let time = max(nextLook, player.buffer.anchor)
      guard player.buffer.phase(at: time) == .playing else {
        // The video tells nothing while it stands still; the next arrival is the next look.
        nextLook = .distantFuture
        return nil
      }
      look(&player, at: time, settings.liveSettings, title)
      if player.buffer.playbackSpeed != speed { return time }
    }
    return nil
  }

  /// Chooses the speed at a moment at which media plays, and when to look again.
  private mutating func look(
    _ player: inout SegmentPlayer, at time: SimTime, _ live: LiveSettings, _ title: LiveTitle
  ) {
    guard live.catchUp != .none else {
      nextLook = .distantFuture
      return
    }
    let level = player.buffer.level(at: time)
    // dash.js clears its stall flag as soon as the buffer is no longer empty (`_onBufferLevelStateChanged`).
    let situation = CatchUp.Situation(
      behind: behind(player, at: time, live, title).seconds, target: target.seconds,
      level: level.seconds, segment: title.stream.segmentDuration.seconds,
      recovers: level.milliseconds <= DashJs.emptyBufferMs)
    let current = player.buffer.playbackSpeed
    let speed = PlaybackSpeed(rate: live.catchUp.rate(situation, current: current.rate))
    if speed != current {
      closedGain = gained(player, at: time)
      closedHurry = hurried(player, at: time)
      playTimeAtChange = player.buffer.playTime(at: time)
      player.settle(at: time, title.view)
      player.buffer.play(at: speed, from: time)
    }
    // At normal speed the latency stays as it is, so that nothing changes before something arrives; only LoL+ watches the
    // buffer as well.
    if speed != .normal {
      nextLook = time + (live.catchUp == .proportional ? Media3.rateInterval : Self.lookInterval)
    } else if case .curveWithBuffer = live.catchUp {
      let spare = SimDuration.seconds(max(0, situation.level - DashJs.lolPlusBufferSeconds))
      nextLook = time + max(Self.lookInterval, spare)
    } else {
      nextLook = .distantFuture
    }
  }

  /// Latency less the target, as the player sees it.
  private func behind(
    _ player: SegmentPlayer, at time: SimTime, _ live: LiveSettings, _ title: LiveTitle
  ) -> SimDuration {
    let stream = title.stream
    let behind = latency(of: player, at: time, title: title) + clockLead - target - live.catchUpOffset
    // Who reads playlists does not know how old the newest segment was when it was listed.
    guard case .playlist = live.discovery, live.catchUp != .proportional else { return behind }
    return behind - (playlistAt - stream.ready(segment: stream.wholeSegments(at: playlistAt) - 1))
  }

  private mutating func arrived(
    _ transition: PlaybackBuffer.Transition, _ player: inout SegmentPlayer, at now: SimTime, _ settings: PlayerSettings,
    _ title: LiveTitle
  ) -> Arrival {
    let live = settings.liveSettings
    if let limit = live.jumpsBeyond, player.buffer.hasStarted,
      behind(player, at: now, live, title) > limit
    {
      jump(&player, to: title.stream.media(at: now + clockLead - target), at: now, title)
      return Arrival(transition: transition, hasJumped: true)
    }
    let keepsRate = live.catchUp == .proportional && nextLook < .distantFuture
    if player.buffer.phase(at: now) == .playing, !keepsRate { look(&player, at: now, live, title) }
    return Arrival(transition: transition, hasJumped: false)
  }

  private mutating func jump(_ player: inout SegmentPlayer, to place: SimDuration, at now: SimTime, _ title: LiveTitle)
  {
    jumps &+= 1
    _ = move(&player, to: place, at: now, title)
  }

  private mutating func move(
    _ player: inout SegmentPlayer, to place: SimDuration, at now: SimTime, _ title: LiveTitle
  ) -> Bool {
    let before = player.buffer.playhead(at: now)
    let isOutside = player.seek(to: place, at: now, title: title.view)
    skipped += player.buffer.playhead(at: now) - before
    return isOutside
  }
}

extension SegmentPlayer {
  /// Reports the buffer level to the dash.js rules, which track it between decisions.
  fileprivate mutating func reportLevel(at time: SimTime) {
    let levelMs = buffer.level(at: time).milliseconds
    rule.updateDashJs { $0.noteLevel(levelMs) }
  }

  /// Half of what the player has last waited for a first byte.
  fileprivate var halfRoundTrip: SimDuration { .seconds(estimator.latencyMs / 2000) }
}
