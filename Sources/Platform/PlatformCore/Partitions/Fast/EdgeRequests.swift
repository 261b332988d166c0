import CDNModel
import NetModel
import Scenarios
import SimEngine

/// How the requests of a site's viewers reach its cache: one by one in exact mode, or predicted and logged in fast mode.
///
/// The site does not know which. This is a struct and not an enum because Swift copies the payload of an enum in order to
/// change it, and the predictor changes with every request.
struct EdgeRequests {
  let node: CacheFetcher
  /// `nil` in exact mode.
  var predictor: CachePredictor?
  /// Only then does the node track which server works for a viewer.
  let hasSeveralServers: Bool

  init(_ node: CacheFetcher, scenario: Scenario) {
    self.node = node
    hasSeveralServers = node.cache.servers.count > 1
    predictor = scenario.runsFast ? CachePredictor(node.cache, prefetchDepth: scenario.cdn.edge.prefetch) : nil
  }

  /// Returns the request log since the last call.
  mutating func takeLog() -> [LoggedRequest] { predictor?.log.takeAll() ?? [] }

  /// What the request of a viewer finds.
  ///
  /// - Parameter bytes: those of the video and its audio.
  mutating func request(
    _ key: SegmentKey, bytes: Int64, of viewer: ViewerHandle, at now: SimTime,
    _ outbox: inout Outbox
  ) -> CacheFetcher.Finding {
    if let found = predictor?.request(key, bytes: bytes, of: viewer, through: node, at: now, &outbox) {
      return found
    }
    if viewer.download.number == 1 { node.cache.sessionStarts(with: key, at: now) }
    let vendor = node.cache.vendorAnswer(to: viewer.held.session, title: key.title)
    var finding = node.ask(SegmentRequest(key: key), waiter: viewer.slot, vendor: vendor, at: now, &outbox)
    if let audio = viewer.choice.audioFile(node.cache.catalog).map(key.inFile) {
      finding.fetchesAudio = node.askForAudio(audio, vendor: vendor, at: now, &outbox).readyAfter == nil
    }
    return finding
  }

  /// What the retry of a viewer finds, whose audio alone has failed.
  mutating func requestAudio(_ key: SegmentKey, beside video: SegmentKey, at now: SimTime, _ outbox: inout Outbox)
    -> CacheFetcher.Finding
  {
    predictor?.requestAudioAgain(key, beside: video, through: node, at: now, &outbox)
      ?? node.askForAudio(key, vendor: .miss, at: now, &outbox)
  }

  /// Requests the pieces of placed files that are due; in fast mode they wait for the end of the window.
  func requestFills(at now: SimTime, _ outbox: inout Outbox) {
    if predictor == nil { node.requestFills(at: now, &outbox) }
  }

  /// A fetch or a revalidation has been answered.
  mutating func fetchEnded(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) {
    predictor?.fetchEnded(reply.request.key, reply.outcome, at: now) ?? node.keep(reply, at: now, &outbox)
  }

  /// A fetch or a revalidation has failed, and is not made again.
  mutating func fetchFailed(_ request: SegmentRequest, at now: SimTime) {
    predictor?.fetchEnded(request.key, nil, at: now)
  }

  /// Repeats a fetch that has failed, unless nobody waits for it any more.
  mutating func retry(_ request: SegmentRequest, at now: SimTime, _ outbox: inout Outbox) {
    if !node.askAgain(request, at: now, &outbox) { predictor?.fetchEnded(request.key, nil, at: now) }
  }

  /// Adds the predicted fetch of a live segment or manifest, which reaches the next tier at a time.
  mutating func fetchLive(_ key: SegmentKey, at time: SimTime) {
    predictor?.fetches.append(PredictedFetch(key: key, at: time))
  }

  /// The server that works on a viewer's request; in fast mode that is the one which holds the segment.
  func server(of viewer: ViewerHandle, requesting key: SegmentKey) -> Int? {
    predictor == nil ? node.server(of: viewer.slot) : node.cache.servers.holder(of: key)
  }

  func observe(at now: SimTime) -> CacheObservation {
    var observation = node.observe(at: now)
    observation.predicted = predictor?.tally
    if predictor == nil { observation.counted.add(node.counters.tally) }
    return observation
  }
}

extension CachePredictor {
  /// Answers a request outside the per-segment loop; in an exact window the node makes the fetches.
  fileprivate mutating func request(
    _ key: SegmentKey, bytes: Int64, of viewer: ViewerHandle, through node: CacheFetcher,
    at now: SimTime, _ outbox: inout Outbox
  ) -> CacheFetcher.Finding {
    if viewer.download.number == 1 { sessionStarts(with: key, at: now) }
    findsCauses = viewer.isListed
    defer { findsCauses = false }
    let time = viewer.state.expectedTransferTime(bytes: bytes, at: now)
    let audioFile = viewer.choice.audioFile(catalog)
    let videoBytes = catalog.bytes(of: key)
    let firstFetch = fetches.count
    let (answer, wait, whole) = request(key, bytes: videoBytes, transferTime: time, &viewer.held, at: now)
    if let audioFile {
      requestAudio(key.inFile(audioFile), bytes: bytes - videoBytes, beside: answer, firstFetch: firstFetch, at: now)
    }
    var finding = CacheFetcher.Finding(
      outcome: answer.outcome, server: answer.server, source: answer.recordedSource, readyAfter: wait,
      wholeAfter: whole)
    // A fetch in flight overrules a held hit, but not one that was looked up by its own key.
    let isSureHit = answer.outcome == .pinnedHit || answer.source.isLocal && node.cache.sample.contains(key)
    let startsFetch = fetchesAreExact && !answer.source.isLocal && !answer.isCoalesced
    if startsFetch || node.isInFlight(key) && !isSureHit {
      let request = SegmentRequest(
        key: key, isConditional: answer.source == .revalidation, upstream: answer.upstream,
        isAwaited: answer.isAwaited)
      (finding.source, finding.readyAfter) = (node.join(request, waiter: viewer.slot, at: now, &outbox), nil)
    }
    // Only a session key makes audio miss while its video hits.
    if startsFetch || fetchesAreExact && cache.controls.sessionKeyShare > 0, let audioFile {
      fetchAudio(key.inFile(audioFile), beside: key, through: node, at: now, &outbox)
    }
    if fetchesAreExact, let audioFile { finding.fetchesAudio = node.isInFlight(key.inFile(audioFile)) }
    while let prefetch = exactPrefetches.popLast() {
      guard node.prefetch(prefetch, at: now, &outbox), let audioFile else { continue }
      fetchAudio(prefetch.key.inFile(audioFile), beside: prefetch.key, through: node, at: now, &outbox)
    }
    return finding
  }
}

extension Viewer {
  /// How long the edge will take to send a segment, if the line keeps its rate and TCP's window doubles every round trip.
  func expectedTransferTime(bytes: Int64, at now: SimTime) -> SimDuration {
    var line = viewerEvents.link.rate
    line.advance(to: now)
    let onLine = SimDuration.seconds(min(60, Double(bytes) * 8 / max(1, line.bitsPerSecond)))
    let windows = bytes / max(1, Int64(download.connection.window))
    return max(onLine, roundTrip * Int64(63 - (windows + 1).leadingZeroBitCount))
  }
}
