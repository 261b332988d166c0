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
      log.append(
        LoggedRequest(sampled, position > 0 ? .prefetch : .demand, at: now, vendor: VendorAnswer(video.outcome)))
    }
  }

  /// While fetches are exact: fetches the audio beside a video segment, unless the cache seems to have it.
  mutating func fetchAudio(
    _ key: SegmentKey, beside video: SegmentKey, through node: CacheFetcher, at now: SimTime, _ outbox: inout Outbox
  ) {
    let found = lookUpAudio(key, beside: video, at: now)
    if found.isMiss { node.prefetch(SegmentRequest(key: key, upstream: found.upstream), at: now, &outbox) }
  }

  /// Fetches audio whose last fetch has failed; once fetches are predicted again, it is taken to arrive.
  mutating func requestAudioAgain(
    _ key: SegmentKey, beside video: SegmentKey, through node: CacheFetcher, at now: SimTime, _ outbox: inout Outbox
  ) -> CacheFetcher.Finding {
    tally[.audioRequests] &+= 1
    if fetchesAreExact {
      let found = lookUpAudio(key, beside: video, at: now)
      // Each request draws its session key anew, so a retry can hit.
      guard found.isMiss || cache.controls.sessionKeyShare == 0 else {
        return CacheFetcher.Finding(outcome: .reactiveHit, source: .disk, readyAfter: .zero)
      }
      node.prefetch(SegmentRequest(key: key, upstream: found.upstream), at: now, &outbox)
    }
    return CacheFetcher.Finding(outcome: .compulsoryMiss, source: .fetch, readyAfter: fetchesAreExact ? nil : .zero)
  }

  private mutating func lookUpAudio(_ audio: SegmentKey, beside video: SegmentKey, at now: SimTime)
    -> (isMiss: Bool, upstream: UpstreamAnswers)
  {
    let segments = catalog.segments(ofTitle: audio.title)
    let (key, time) = sample.lookup(ofAudio: audio, beside: video, segments: segments, at: now)
    let standIn = sample.standIn(for: key, segments: segments).key
    var answer = Answer(source: CacheSource(cache.peek(key, standIn: standIn, vendor: .miss, at: time)))
    if answer.source == .fetch, key == audio { _ = share(standIn, &answer, at: time) }
    return (
      answer.source == .fetch || !cache.isUp(serverOf: audio), cache.upstreamAnswers(key, standIn: standIn, at: time)
    )
  }
}
