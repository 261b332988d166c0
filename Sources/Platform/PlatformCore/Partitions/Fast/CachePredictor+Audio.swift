import CDNModel
import SimEngine

// Unless the origin fails, nobody waits for audio, so it needs no answer of its own. Its samples are logged, and the caches
// count them. Its load on the upstream links is predicted to come with the fetches of the video.
extension CachePredictor {
  /// Requests the audio beside a video segment.
  ///
  /// - Parameter firstFetch: the number of `fetches` before the video was requested.
  @inline(__always)
  mutating func requestAudio(_ key: SegmentKey, bytes: Int64, beside video: Answer, firstFetch: Int, at now: SimTime) {
    tally.count(video.outcome, bytes: bytes, requests: 0)
    for index in firstFetch..<fetches.count {
      fetches[index].bytes = Int32(clamping: Int64(fetches[index].bytes) + bytes)
      tally[.fetchedBytes] += bytes
    }
    tally[.audioRequests] &+= 1
    let reach = prefetchDepth == 0 ? 1 : min(1 + prefetchDepth, catalog.segments(ofTitle: key.title) - key.segment)
    sample.forEach(from: key, count: reach, entersFile: false) { sampled, position in
      log.append(LoggedRequest(sampled, position > 0 ? .prefetch : .demand, at: now))
    }
  }

  /// While fetches are exact: has the audio beside a fetched video segment fetched too, unless the cache seems to have it.
  ///
  /// - Parameter video: where the video comes from, and so does a file without a sample.
  mutating func fetchAudio(
    _ key: SegmentKey, beside video: UpstreamAnswers, through node: CacheFetcher, at now: SimTime,
    _ outbox: inout Outbox
  ) {
    let segments = catalog.segments(ofTitle: key.title)
    let standIn = sample.standIn(for: key, segments: segments).key
    var answer = Answer(source: CacheSource(cache.peek(key, standIn: standIn, at: now)))
    if answer.source == .fetch { _ = share(standIn, &answer, at: now) }
    guard answer.source == .fetch || !cache.isUp(serverOf: key) else { return }
    let isSampled = sample.hasSample(ofAudio: key, segments: segments)
    let upstream = isSampled ? cache.upstreamAnswers(key, standIn: standIn, at: now) : video
    node.prefetch(SegmentRequest(key: key, upstream: upstream), at: now, &outbox)
  }

  /// Fetches audio whose last fetch has failed; once fetches are predicted again, it is taken to arrive.
  mutating func requestAudioAgain(
    _ key: SegmentKey, through node: CacheFetcher, at now: SimTime, _ outbox: inout Outbox
  )
    -> CacheFetcher.Finding
  {
    tally[.audioRequests] &+= 1
    if fetchesAreExact {
      let standIn = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title)).key
      node.prefetch(
        SegmentRequest(key: key, upstream: cache.upstreamAnswers(key, standIn: standIn, at: now)), at: now, &outbox)
    }
    return CacheFetcher.Finding(outcome: .compulsoryMiss, source: .fetch, readyAfter: fetchesAreExact ? nil : .zero)
  }
}
