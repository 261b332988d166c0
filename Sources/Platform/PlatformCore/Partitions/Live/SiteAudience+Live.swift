// A live viewer is the same player with a LiveFollower beside it, which knows what exists and keeps the place:
//
//   begin -> joinLive -> planLive -> (the edge answers) -> sendChunk -> serveLive -> chunkSent --last--> planLive
//                                                             ^-- the next one is there --'
//
// Nothing happens to a viewer who waits for the next segment to exist, so that every check until then is taken at once and
// costs no event.
//
// What these steps read lies in objects, or is read by methods that may change the audience: others would get a copy of all of
// it, several times a segment.

import CDNModel
import NetModel
import PlayerModel
import SimEngine

extension SiteAudience {
  /// Whether a viewer watches a live channel.
  @inline(__always)
  func isLive(_ viewer: ViewerHandle) -> Bool { live?.holds(viewer.choice) ?? false }

  /// Whether a viewer asks for a further part of a segment.
  @inline(__always)  // Else the whole audience is copied for it.
  func isWithinSegment(_ viewer: ViewerHandle) -> Bool {
    // A viewer who still waits for the services has no `LiveViewer` yet.
    isLive(viewer) && viewer.stage == .watching && live?.liveViewers[viewer].goesOn == true
  }

  /// The live state of a viewer who moves to another site; `nil` for a viewer of an on-demand title.
  func liveViewer(_ viewer: ViewerHandle) -> LiveViewer? { isLive(viewer) ? live?.liveViewers[viewer].state : nil }

  // MARK: - Joining and asking

  /// The manifest is there: the player takes its place behind the live edge.
  mutating func joinLive(_ viewer: ViewerHandle, at time: SimTime) {
    guard let live, live.holds(viewer.choice) else { return }
    let title = live.title(of: viewer.choice, profile)
    let settings = profile.settings(of: viewer.choice)
    // Who reads playlists requests only what they list.
    let clockError = settings.pointee.live?.readsPlaylists == true ? .zero : live.programme.clockError(of: viewer.state)
    let follower = LiveFollower(
      joining: &viewer.player, from: live.programme.entry(of: viewer.state), clockError: clockError, at: time,
      settings: settings.pointee, title: title)
    viewer.state.begins(at: viewer.player.segment)
    live.liveViewers.store(LiveViewer(follower, clockError: clockError), for: viewer)
  }

  /// Brings a live viewer's player to a time, through the speeds at which it has played; called before anybody looks at the
  /// player.
  @inline(__always)
  mutating func keepUp(_ viewer: ViewerHandle, to time: SimTime) {
    guard let live, live.holds(viewer.choice), viewer.stage == .watching else {
      return
    }
    follow(viewer, to: viewer.clock(time), live)
  }

  /// Applies the changes of speed up to a time, and counts playback and latency at each.
  @inline(__always)
  private mutating func follow(_ viewer: ViewerHandle, to time: SimTime, _ live: LiveEdge) {
    let liveViewer = live.liveViewers[viewer]
    guard liveViewer.follower.changesSpeed(by: time) else { return }
    let (settings, title) = (
      profile.settings(of: viewer.choice), live.title(of: viewer.choice, profile)
    )
    while let change = liveViewer.follower.changeSpeed(
      of: &viewer.player, by: time, settings: settings.pointee, title: title)
    {
      // This also moves the viewer's clock on, which must not lag behind the player.
      observer.playback(of: &viewer.state, to: change)
      countLatency(of: viewer, to: change, live, settings: settings, title: title, isEvent: true)
    }
  }

  private mutating func countLatency(
    of viewer: ViewerHandle, to time: SimTime, _ live: LiveEdge, settings: UnsafePointer<PlayerModel.PlayerSettings>,
    title: LiveTitle, isEvent: Bool
  ) {
    live.count(
      viewer, settings: settings, title: title,
      channel: Int(viewer.choice.title) - live.programme.firstTitle, of: &observer.totals.live, at: time,
      isEvent: isEvent)
  }

  /// Counts a live viewer's latency up to a time; changes no later result.
  mutating func observeLatency(of viewer: ViewerHandle, to time: SimTime) {
    guard let live, live.holds(viewer.choice), viewer.stage == .watching else {
      return
    }
    let (choice, time) = (viewer.choice, viewer.clock(time))
    follow(viewer, to: time, live)
    countLatency(
      of: viewer, to: time, live, settings: profile.settings(of: choice), title: live.title(of: choice, profile),
      isEvent: false)
  }

  /// Counts what a live viewer has played and where they were, up to a time.
  mutating func countLive(of viewer: ViewerHandle, to time: SimTime) {
    guard isLive(viewer), viewer.stage == .watching else { return }
    observeLatency(of: viewer, to: time)
    observer.playback(of: &viewer.state, to: viewer.clock(time))
  }

  /// The same at an event of the player, which also loads its manifests.
  private mutating func countLive(
    of viewer: ViewerHandle, to time: SimTime, _ live: LiveEdge, settings: UnsafePointer<PlayerModel.PlayerSettings>,
    title: LiveTitle
  ) {
    follow(viewer, to: time, live)
    observer.playback(of: &viewer.state, to: time)
    countLatency(of: viewer, to: time, live, settings: settings, title: title, isEvent: true)
    guard let liveSettings = settings.pointee.live else { return }
    live.countManifests(
      of: viewer, object: live.programme.object(for: viewer, profile.catalog), live: liveSettings, title: title,
      of: &observer.totals.live, at: time)
  }

  /// Plans the next request of a live viewer whose player is free at `start`: it leaves as soon as the segment can be had.
  mutating func planLive(for viewer: ViewerHandle, from start: SimTime, _ live: LiveEdge) {
    let liveViewer = live.liveViewers[viewer]
    let (settings, title) = (
      profile.settings(of: viewer.choice), live.title(of: viewer.choice, profile)
    )
    var time = viewer.clock(start)
    while true {
      follow(viewer, to: time, live)
      let action = liveViewer.follower.nextRequest(
        of: &viewer.player, at: time, settings: settings.pointee, title: title)
      switch action {
      case .nothing:
        let failure = liveViewer.follower.failureTime(
          of: viewer.player, at: time, settings: settings.pointee, title: title)
        if let failure { return schedule(.fail, for: viewer, at: failure) }
        return viewer.download.rest()
      case .wait(let until): time = max(until, time + .nanoseconds(1))
      case .request(let segment, let quality, var sendAt):
        countLive(of: viewer, to: time, live, settings: settings, title: title)
        // Who has waited for the segment to exist goes by a clock of their own.
        if time > start { sendAt = max(start, sendAt - liveViewer.clockError) }
        // Films are there at any time. But behind a gap nobody sees one before its turn.
        if title.stream.pause(before: segment) > .zero,
          live.programme.isAdvertising(live.programme.object(for: viewer, profile.catalog))
        {
          sendAt = max(sendAt, title.stream.firstChunkReady(ofSegment: segment))
        }
        let estimator = viewer.player.estimate
        viewer.download.forecast = DownloadForecast(
          throughputKbps: estimator.throughputKbps, latencyMs: estimator.latencyMs)
        liveViewer.state.wants(segment, at: sendAt)
        liveViewer.goesOn = false
        send(quality: quality, for: viewer, at: sendAt)
        liveViewer.state.reloads.follow(quality: Int(viewer.download.quality), at: time)
        observer.follows(
          RequestRecord.Place(
            latency: liveViewer.counted.latency, rate: viewer.player.buffer.playbackSpeed.rate),
          viewer)
        return
      }
    }
  }

  // MARK: - Going back

  /// Where the picture of a live viewer goes on who wants to see a media time, or to be at the live edge for `nil`.
  mutating func landing(of viewer: ViewerHandle, on place: SimDuration?, at time: SimTime, _ live: LiveEdge)
    -> SimDuration
  {
    let liveViewer = live.liveViewers[viewer]
    let title = live.title(of: viewer.choice, profile)
    guard let place else {
      return liveViewer.follower.placeAtEdge(
        of: viewer.player, at: time, settings: profile.settings(of: viewer.choice).pointee, title: title
      )
    }
    // The first segment of the window is about to leave it.
    let first = title.stream.firstInWindow(at: time)
    return max(place, title.stream.start(ofSegment: first == 0 ? 0 : first + 1))
  }

  /// A live viewer seeks to a media time in the window, or to the live edge for `nil`, and stays as late as that is.
  mutating func seekLive(_ viewer: ViewerHandle, to place: SimDuration?, at time: SimTime, _ live: LiveEdge) {
    let liveViewer = live.liveViewers[viewer]
    let (settings, title) = (
      profile.settings(of: viewer.choice), live.title(of: viewer.choice, profile)
    )
    if let place {
      _ = liveViewer.follower.seek(
        &viewer.player, to: place, at: time, settings: settings.pointee, title: title)
    } else {
      _ = liveViewer.follower.returnToEdge(
        &viewer.player, at: time, settings: settings.pointee, title: title)
    }
    liveViewer.counted.latency = liveViewer.follower.latency(
      of: viewer.player, at: time, title: title)
  }

  // MARK: - Transfers

  /// The edge sends a viewer the next chunk of the segment, if it has that by now.
  ///
  /// - Parameter wait: time until the edge begins.
  mutating func sendChunk(_ viewer: ViewerHandle, after wait: SimDuration = .zero, at now: SimTime) {
    guard let live else { return }
    let liveViewer = live.liveViewers[viewer]
    let stream = live.programme.stream(ofTitle: Int(viewer.choice.title))
    let key = live.programme.object(for: viewer, profile.catalog)
    let next = Int(liveViewer.chunks)
    let bytes = stream.bytes(ofChunks: next, upTo: next + 1, segment: profile.catalog.bytes(of: key))
    viewer.download.reachesEdge(bytes: max(1, bytes))
    viewer.download.isMiss = liveViewer.isMiss
    let object = live.object(of: viewer, in: key, profile)
    // A part is all there is of it.
    let isObject = object.title != key.title
    let piece = isObject ? 0 : next
    if liveViewer.state.isPredicted,
      let (time, last) = live.predictedCache?.times(ofChunk: piece, of: object, for: liveViewer)
    {
      viewer.download.endFetch(at: last)
      guard time <= now else {
        plan(.chunkComes(viewer.ref, number: viewer.download.number), for: viewer, at: time)
        return
      }
    } else if live.liveCache.chunks(of: object, for: liveViewer.state, of: isObject ? 1 : stream.chunksPerSegment)
      <= piece
    {
      let waiter = LiveEdge.Waiter(viewer: viewer.ref, request: viewer.download.number)
      if liveViewer.source == .liveCache { live.liveCache.wait(for: object, waiter) }
      return
    }
    if next == 0 || isObject {
      respond(to: viewer, after: wait, at: now)
    } else if liveViewer.follower.takesParts,
      profile.settings(of: viewer.choice).pointee.live?.delivery == .parts
    {
      // The player hears of a part, and asks for so many bytes of the segment.
      respond(to: viewer, after: viewer.roundTrip, at: now)
    } else {
      serveLive(viewer, at: now, live)
    }
  }

  /// The edge has sent a chunk, and there are more: they follow, or the player asks for the next part as soon as it has this one
  /// and hears of that.
  private mutating func goOn(_ viewer: ViewerHandle, in segment: SegmentKey, at now: SimTime, _ live: LiveEdge) {
    let liveViewer = live.liveViewers[viewer]
    guard live.object(of: viewer, in: segment, profile).title != segment.title else {
      return sendChunk(viewer, at: now)
    }
    let stream = live.programme.stream(ofTitle: segment.title)
    let manifests = profile.settings(of: viewer.choice).pointee.live?.manifests
    let ready =
      stream.ready(chunks: Int(liveViewer.chunks) + 1, ofSegment: viewer.player.segment)
      + (manifests?.blockingDelay(part: stream.chunkDuration) ?? .zero)
    liveViewer.goesOn = true
    viewer.download.requestNextPart()
    plan(
      .request(viewer.ref, number: viewer.download.number), for: viewer,
      at: max(now, ready) + viewer.roundTrip)
  }

  /// The first byte of a chunk leaves.
  mutating func serveLive(_ viewer: ViewerHandle, at now: SimTime, _ live: LiveEdge) {
    let liveViewer = live.liveViewers[viewer]
    viewer.download.serve(
      route: linkClass(of: viewer, at: now), owner: viewer.slot, roundTrip: viewer.roundTrip, profile: profile.tcp,
      besides: liveViewer.manifests.bytes, at: now)
    liveViewer.manifests.bytes = 0
    liveViewer.chunkBeganAt = now
    if liveViewer.chunks == 0 {
      liveViewer.firstByteAt = now
      observer.firstByte(to: viewer, at: now)
    }
    release(viewer, at: now)
    // Nobody gives up what is sent while it is made.
    if profile.settings(of: viewer.choice).pointee.live?.delivery == .segments {
      watch(viewer, received: 0, from: now)
    }
  }

  /// The edge has sent a chunk; returns what that means to the player.
  mutating func chunkSent(_ viewer: ViewerHandle, wireBytes: Int64, at now: SimTime, _ live: LiveEdge)
    -> PlaybackBuffer.Transition
  {
    let liveViewer = live.liveViewers[viewer]
    let choice = viewer.choice
    let (bytes, quality, sentAt) = (
      viewer.download.bytes, viewer.download.quality, viewer.download.sentAt
    )
    let (settings, title) = (profile.settings(of: choice), live.title(of: choice, profile))
    let (stream, segment) = (title.stream, viewer.player.segment)
    liveViewer.chunks += 1
    liveViewer.sentBytes += bytes
    let chunks = Int(liveViewer.chunks)
    let object = live.programme.object(for: viewer, profile.catalog)
    live.check(chunks: chunks, of: object, sentAt: now)
    let half = viewer.halfRoundTrip
    // A player whose clock is ahead has looked further than this.
    let arrival = viewer.clock(now + half)
    keepUp(viewer, to: arrival)
    observer.playback(of: &viewer.state, to: arrival)
    // Until now the last picture before the gap was on the screen.
    if chunks == 1, stream.pause(before: segment) > .zero {
      countLive(of: viewer, to: arrival, live, settings: settings, title: title)
    }
    let isLast = chunks == stream.chunksPerSegment
    let transfer = SegmentTransfer(
      segment: segment, quality: Int(quality), requestedAt: sentAt,
      firstByteAt: liveViewer.firstByteAt + half, receivedBytes: liveViewer.sentBytes)
    let buffered = viewer.player.buffer.downloaded
    let came: LiveFollower.Arrival
    if isLast {
      viewer.download.isServed(
        bytes: liveViewer.sentBytes, isMiss: liveViewer.isMiss, from: liveViewer.firstByteAt)
      observer.sent(to: viewer, wireBytes: wireBytes, at: now)
      observer.totals.live.segments += 1
      observer.totals.live.segmentBytes += liveViewer.sentBytes
      came = liveViewer.follower.completed(
        transfer, lastChunk: bytes, over: now - liveViewer.chunkBeganAt, player: &viewer.player,
        at: arrival, settings: settings.pointee, title: title)
    } else {
      observer.totals.segmentWireBytes += wireBytes
      came = liveViewer.follower.chunkArrived(
        of: transfer, through: stream.start(ofSegment: segment) + stream.chunkDuration * Int64(chunks),
        bytes: bytes, over: now - liveViewer.chunkBeganAt, player: &viewer.player, at: arrival,
        settings: settings.pointee, title: title)
    }
    let ready = stream.ready(chunks: 1, ofSegment: segment)
    // Who is further back than that does not wait for what is new.
    if chunks == 1, liveViewer.wantedSince < ready + stream.segmentDuration { live.isLate(by: arrival - ready) }
    countLive(of: viewer, to: arrival, live, settings: settings, title: title)
    if came.transition != .none || came.hasJumped { scheduleTimer(for: viewer, at: arrival) }
    if isLast {
      observer.segmentArrived(
        at: viewer, came.transition,
        isReplacement: viewer.player.buffer.downloaded == buffered, arrival)
    }
    if came.hasJumped, !isLast { viewer.player.discarded(bytes: liveViewer.sentBytes) }
    if isLast || came.hasJumped {
      planLive(for: viewer, from: arrival, live)
    } else {
      goOn(viewer, in: object, at: now, live)
    }
    return came.transition
  }
}
