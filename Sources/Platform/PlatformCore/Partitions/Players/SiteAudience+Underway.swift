import NetModel
import PlayerModel
import SimEngine

extension SiteAudience {
  /// Lets in a viewer who came before the run and still watches: in the middle of the title, with the buffer and the
  /// beliefs that a player has by then.
  ///
  /// The player is driven up to the start over a free link, by a cache that has everything. What lies further back than a
  /// few buffers leaves no trace in it and is skipped.
  ///
  /// - Returns: `nil` if the viewer has left by then.
  mutating func insertUnderway(
    _ visit: EarlierViewers.Visit, named name: RequestRecord.Session
  ) -> ViewerHandle? {
    guard visit.plan.watch > visit.ago else { return nil }
    let settings = profile.players[visit.plan.player]
    let segment = profile.catalog.segmentDuration(ofTitle: visit.plan.title)
    let history =
      settings.bufferCapacity + .seconds(60) + settings.extraHistory(draw: visit.plan.visit.key(.visit).bits)
    let skipped = max(0, (visit.ago - history).nanoseconds / segment.nanoseconds)
    var plan = visit.plan
    plan.firstSegment += Int(skipped)
    plan.watch = plan.watch - segment * skipped
    // Tables list what the run has seen from the beginning.
    plan.samples = plan.samples.intersection(.requests)
    let came = SimTime.zero - (visit.ago - segment * skipped)
    var viewer = Viewer(plan, named: name, at: came, profile: profile)
    viewer.stage = .watching
    let title = profile.title(of: viewer.choice)
    let next = viewer.playUntilStart(profile)
    viewer.download.smallFiles = SmallFiles(loaded: viewer.player.openedQualities)
    viewer.counted = viewer.player.tally(at: .zero, title: title)
    if case .leaves = viewer.patience.verdict(
      on: viewer.player.buffer, watchedLevel: settings.watchedLevel, at: .zero)
    {
      return nil
    }
    viewer.download.warmUp(
      roundTrip: viewer.roundTrip, cap: BitRate(bitsPerSecond: viewer.viewerEvents.link.rate.mean), profile: profile.tcp
    )
    let handle = insert(viewer, at: .zero)
    observer.totals.alreadyThere += 1
    if let next { send(quality: next.quality, for: handle, at: next.sendAt) }
    scheduleTimer(for: handle, at: .zero)
    return handle
  }
}

extension Viewer {
  /// Drives the player from the viewer's arrival to the start of the run, over a free link and by a cache that has everything.
  ///
  /// A download that is in flight then was requested before the run, so no cache or link of the run counts it. The
  /// player gets its segment at the start, and the line stays busy until the download would have ended.
  ///
  /// - Returns: the first request of the run; `nil` at the end of the title.
  fileprivate mutating func playUntilStart(_ profile: PlayerProfile) -> (quality: Int, sendAt: SimTime)? {
    let (settings, title) = (profile.players[choice.playerIndex], profile.title(of: choice))
    var lineIsFreeAt = arrivedAt
    while let request = player.plannedRequest(at: min(.zero, lineIsFreeAt), settings: settings, title: title) {
      guard request.sendAt < .zero else { return (request.quality, max(request.sendAt, lineIsFreeAt)) }
      let bytes = title.bytes(segment: player.segment, quality: request.quality)
      let firstByte = request.sendAt + roundTrip
      lineIsFreeAt = viewerEvents.link.rate.end(ofSending: profile.tcp.wireBytes(payload: bytes), from: firstByte)
      // The whole transfer is moved, so that the player measures its true throughput.
      let shift = max(.zero, lineIsFreeAt.sinceStart)
      let transfer = SegmentTransfer(
        segment: player.segment, quality: request.quality, requestedAt: request.sendAt - shift,
        firstByteAt: firstByte - shift, receivedBytes: bytes)
      viewerEvents.link.rate.advance(to: lineIsFreeAt - shift)
      player.completed(transfer, at: lineIsFreeAt - shift, settings: settings, title: title)
    }
    return nil
  }
}
