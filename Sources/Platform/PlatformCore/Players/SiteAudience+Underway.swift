import NetModel
import PlayerModel
import SimEngine

extension SiteAudience {
  /// Lets in a viewer who came before the run and still watches: in the middle of the title, with the buffer and the
  /// beliefs that a player has by then.
  ///
  /// The player is driven up to the start over a free link, by a cache that has everything. What lies further back than a
  /// few buffers leaves no trace in it and is skipped; a download that would be in flight begins at the start.
  ///

  /// - Returns: `nil` if the viewer has left by then.
  mutating func insertUnderway(
    _ visit: EarlierViewers.Visit, named name: RequestRecord.Session
  ) -> ViewerRef? {
    guard visit.plan.watch > visit.ago else { return nil }
    let settings = profile.players[visit.plan.player]
    let segment = profile.catalog.segmentDuration(ofTitle: visit.plan.title)
    let skipped = max(0, (visit.ago - settings.bufferCapacity - .seconds(60)).nanoseconds / segment.nanoseconds)
    var plan = visit.plan
    plan.firstSegment += Int(skipped)
    plan.watch = plan.watch - segment * skipped
    // Tables list what the run has seen from the beginning.
    plan.samples = plan.samples.intersection(.requests)
    let came = SimTime.zero - (visit.ago - segment * skipped)
    var viewer = Viewer(plan, named: name, at: came, profile: profile)
    viewer.stage = .watching
    let title = profile.title(of: viewer.choice)
    let next = viewer.playAlone(profile) { _, arrival in arrival < .zero }
    viewer.counted = viewer.player.tally(at: .zero, title: title)
    if case .leaves = viewer.patience.verdict(
      on: viewer.player.buffer, watchedLevel: settings.watchedLevel, at: .zero)
    {
      return nil
    }
    viewer.download.warmUp(
      roundTrip: viewer.roundTrip, cap: BitRate(bitsPerSecond: viewer.viewerEvents.link.rate.mean), profile: profile.tcp
    )
    let ref = insert(viewer, at: .zero)
    observer.totals.alreadyThere += 1
    if let next { send(quality: next.quality, slot: ref.slot, at: max(.zero, next.sendAt)) }
    scheduleTimer(slot: ref.slot, at: .zero)
    return ref
  }
}

extension Viewer {
  /// Drives the player from the viewer's arrival on, over a free link and by a cache that has everything.
  ///
  /// - Parameter takes: told the quality of each segment and when it would arrive; `false` stops before it.
  /// - Returns: the request that was not taken; `nil` at the end of the title.
  @discardableResult
  mutating func playAlone(
    _ profile: PlayerProfile, while takes: (_ quality: Int, _ arrival: SimTime) -> Bool
  ) -> (quality: Int, sendAt: SimTime)? {
    let (settings, title) = (profile.players[choice.playerIndex], profile.title(of: choice))

    var time = arrivedAt
    while let request = player.plannedRequest(at: time, settings: settings, title: title) {
      let bytes = title.bytes(segment: player.segment, quality: request.quality)
      let firstByte = request.sendAt + roundTrip
      time = viewerEvents.link.rate.end(ofSending: profile.tcp.wireBytes(payload: bytes), from: firstByte)
      guard takes(request.quality, time) else { return (request.quality, request.sendAt) }
      viewerEvents.link.rate.advance(to: time)
      player.completed(
        SegmentTransfer(
          segment: player.segment, quality: request.quality, requestedAt: request.sendAt, firstByteAt: firstByte,
          receivedBytes: bytes), at: time, settings: settings, title: title)
    }
    return nil
  }
}
