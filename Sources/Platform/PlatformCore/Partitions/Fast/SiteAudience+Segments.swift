import CDNModel
import NetModel
import PlayerModel
import SimEngine

extension SiteAudience {
  /// The loop over the segments of one playing viewer in a predicted window, for every player.
  ///
  /// A turn takes a segment from its request to its arrival in one step. The loop ends at the first segment during which
  /// something else happens: the window ends, the viewer seeks or leaves, the buffer runs dry, or the player abandons the
  /// download. That segment continues as single events (`take`), as do those that TCP's window limits, and
  /// the first miss in a rendition, before which small files may miss too.
  ///
  /// - Returns: the number of requests that it has made.
  mutating func playSegments(_ viewer: ViewerHandle, before end: SimTime, _ predictor: inout CachePredictor) -> Int {
    guard viewer.viewerEvents.isRequestUnderWay, viewer.viewerEvents.requestAt < end,
      viewer.goesTo == Viewer.stays, viewer.download.number > 1,
      let departure = viewer.player.buffer.time(ofPlayhead: viewer.patience.departsAt)
    else { return 0 }
    let limit = min(end, departure, viewer.viewerEvents.disturbedAt)

    guard profile.tcp.restartAfterIdle == nil else { return 0 }
    let (settings, title) = (profile.settings(of: viewer.choice), profile.title(of: viewer.choice))
    let (wireSizes, load, half) = (profile.tcp.wireSizes, self.load.steps, viewer.halfRoundTrip)
    let (control, windowPipes) = (profile.tcp.congestionControl, profile.tcp.largestWindowPipes)
    let (roundTrip, isExported) = (viewer.roundTrip, observer.export != nil)
    /// The present period of the viewer's line.
    var line = (
      capacity: BitRate.zero, wholeRate: Int64(0), largestWindow: Int64(0), until: viewer.viewerEvents.requestAt
    )
    let lowest = viewer.key(profile.catalog).at(0).rawValue - UInt64(viewer.download.quality) << 24
    let catalog = profile.catalog
    let audioFile = viewer.choice.audioFile(catalog)
    let due = (limit - viewer.viewerEvents.requestAt).nanoseconds / title.segmentDuration.nanoseconds
    catalog.preloadEachSize(from: viewer.key(catalog), count: min(32, Int(due) + 1))

    var run = SegmentRun(observer)
    var request: (quality: Int, sentAt: SimTime)? = (
      Int(viewer.download.quality), viewer.download.sentAt
    )
    var (atEdge, forecast) = (viewer.viewerEvents.requestAt, viewer.download.forecast)
    /// A request that the cache has answered, and whose transfer continues as single events.
    var unfinished: (bytes: Int64, answer: CachePredictor.Answer, wait: SimDuration, fetchEnds: SimTime)?
    while let (quality, sentAt) = request, let dry = viewer.player.buffer.dryTime, atEdge < min(limit, dry) {
      if line.until <= atEdge {
        viewer.viewerEvents.link.rate.advance(to: atEdge)
        let rate = viewer.viewerEvents.link.rate.bitsPerSecond
        guard rate >= 1, viewer.state.hasOpenWindow else { break }
        let largestWindow = Int64(min(rate / 8e9 * Double(roundTrip.nanoseconds) * windowPipes, 1e15))
        line = (
          BitRate(bitsPerSecond: rate), Int64(rate.rounded(.up)), largestWindow,
          viewer.viewerEvents.link.rate.until
        )
      }
      let segment = viewer.player.segment
      let key = SegmentKey(rawValue: lowest &+ UInt64(truncatingIfNeeded: quality &<< 24 &+ segment))
      let videoBytes = catalog.bytes(of: key)
      let audioBytes = if let audioFile { catalog.bytes(of: key.inFile(audioFile)) } else { Int64(0) }
      let bytes = videoBytes + audioBytes
      let firstFetch = predictor.fetches.count
      let (answer, wait, whole) = predictor.request(
        key, bytes: videoBytes, transferTime: viewer.state.expectedTransferTime(bytes: bytes, at: atEdge),
        &viewer.held, at: atEdge)
      if let audioFile {
        predictor.requestAudio(
          key.inFile(audioFile), bytes: audioBytes, beside: answer, firstFetch: firstFetch, at: atEdge)
      }
      if isExported { observer.export?.add(key, audioFile: audioFile, at: atEdge) }
      run.requested(bytes: bytes)

      let wireBytes = wireSizes.wireBytes(payload: bytes)
      let served = atEdge + wait
      var carried = served + line.capacity.time(for: wireBytes)
      let isSteady = carried <= line.until
      if !isSteady { carried = viewer.viewerEvents.link.rate.end(ofSending: wireBytes, from: served) }
      let fetchEnds = atEdge + whole
      let sent = max(carried, fetchEnds)
      let arrival = sent + half
      let transfer = SegmentTransfer(
        segment: segment, quality: quality, requestedAt: sentAt, firstByteAt: served + half, receivedBytes: bytes,
        serverTime: max(.zero, served + half - sentAt - roundTrip))
      let watchedFrom = dry - settings.pointee.watchedLevel
      guard sent < limit, arrival < min(dry, departure), served < line.until,
        sent <= max(watchedFrom, transfer.hasWaitedLong ? served : served + SegmentPlayer.progressInterval)
          || watchedFrom < served && viewer.state.letsRun(transfer, fetchEnds: fetchEnds, title, profile.tcp),
        answer.source.isLocal || viewer.download.smallFiles.areLoaded(ofQuality: quality)
      else {
        unfinished = (bytes, answer, wait, fetchEnds)
        break
      }
      if isSteady {
        load.add(line.wholeRate, from: served.nanoseconds, to: carried.nanoseconds)
      } else {
        self.load.add(viewer.viewerEvents.link.rate, from: served, to: carried)
      }
      viewer.download.smallFiles.markLoaded(ofQuality: quality)
      viewer.download.sentAtOnce(
        wireBytes: wireBytes, largestWindow: line.largestWindow, control: control, at: sent)
      run.arrived(transfer, at: arrival, wireBytes: wireBytes, isMiss: !answer.source.isLocal, expected: forecast)
      observer.playback(of: &viewer.state, playingUntil: arrival, title)

      let buffered = viewer.player.buffer.downloaded
      let next = viewer.player.advance(transfer, at: arrival, settings: settings, title: title).next
      if viewer.samples.contains(.trace) {
        observer.traces.addSegment(
          transfer, of: viewer.state, title, isMiss: !answer.source.isLocal,
          isReplacement: viewer.player.buffer.downloaded == buffered, at: arrival)
      }
      request = next.map { ($0.quality, $0.sendAt) }
      guard let next else { break }
      atEdge = next.sendAt + half
      forecast = DownloadForecast(throughputKbps: next.throughputKbps, latencyMs: next.latencyMs)
    }
    guard run.requests > 0 else { return 0 }

    let home = observer.owner(of: viewer)
    observer.count(
      &run, title: Int(viewer.choice.title), codec: Int(viewer.choice.codec),
      home: home)
    viewer.viewerEvents.requestIsOver()
    if run.segments > 0 {
      viewer.download.rest()
      viewer.download.forecast = forecast
      viewer.download.hindrance = .none
      viewer.download.errors.noteArrival()
      if let request { send(quality: request.quality, for: viewer, at: request.sentAt) }
      viewer.patience.cancelTimer()
      scheduleTimer(for: viewer, at: viewer.counted.at)
    }
    if let unfinished {
      viewer.viewerEvents.requestIsOver()
      viewer.download.reachesEdge(bytes: unfinished.bytes)
      viewer.download.isMiss = !unfinished.answer.source.isLocal
      if unfinished.answer.recordedSource == .fetch { noteMiss(of: viewer, at: predictor.cache, atEdge) }
      viewer.download.endFetch(at: unfinished.fetchEnds)
      // A timer that was due before this request was for the buffer's level, and `serve` sets it again.
      if viewer.patience.timerAt < atEdge {
        viewer.patience.cancelTimer()
        scheduleTimer(for: viewer, at: viewer.clock(atEdge))
      }
      self.respond(to: viewer, after: unfinished.wait, at: atEdge)
    }
    return Int(run.requests)
  }
}

extension Viewer {
  /// Whether the player lets a download run to its end that it watches from the first byte, and that has the line alone.
  @inline(never)
  fileprivate mutating func letsRun(
    _ transfer: SegmentTransfer, fetchEnds: SimTime, _ title: TitleView, _ tcp: TCPProfile
  ) -> Bool {
    var (line, seen, now) = (viewerEvents.link, transfer, transfer.firstByteAt)
    let wireBytes = tcp.wireSizes.wireBytes(payload: transfer.receivedBytes)
    let flow = line.startFlow(bytes: wireBytes, route: 0, owner: 0, at: now - halfRoundTrip)
    let (served, end) = (now - halfRoundTrip, max(line.completion, fetchEnds))
    seen.receivedBytes = 0
    while let check = player.nextLook(at: seen, after: now, title: title), check - halfRoundTrip < end {
      let atEdge = check - halfRoundTrip
      let wire = atEdge < line.completion ? line.delivered(flow, at: atEdge) ?? 0 : wireBytes
      let fetched = Download.fetchedBytes(of: transfer.receivedBytes, from: served, to: fetchEnds, at: atEdge)
      seen.receivedBytes = min(fetched, wire * tcp.segmentBytes / tcp.wireSegmentBytes)
      if player.checkProgress(of: seen, at: check, title: title) != nil { return false }
      now = check
    }
    return true
  }

  /// Whether the connection's window covers the path, so that a whole segment is released at once.
  @inline(__always)
  fileprivate var hasOpenWindow: Bool {
    Double(download.connection.window) >= viewerEvents.link.rate.bitsPerSecond * Double(roundTrip.nanoseconds)
      * 0.125e-9
  }
}
