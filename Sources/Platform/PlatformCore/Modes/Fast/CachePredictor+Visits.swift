import CDNModel
import SimEngine

extension CachePredictor {
  /// Segments that visits have fetched in this window, and their bytes.
  struct UpstreamHits {
    fileprivate var segments: Int64 = 0
    fileprivate var bytes: Int64 = 0
  }

  /// So many segments fit into the 2 GB of a `PredictedFetch` at any realistic bit rate.
  private static var mostSegmentsAtOnce: Int { 64 }

  /// Loads the samples that visits will read before `end` into the processor's cache, all together.
  mutating func preload(
    for runs: UnsafeBufferPointer<VisitRun>, before end: SimTime, _ answers: borrowing SampleAnswers
  ) {
    let (sample, catalog) = (sample, catalog)
    var keys: [SegmentKey] = []
    keys.reserveCapacity(runs.count)
    for run in runs where run.playback.at < end {
      var position = run.entersFile ? 0 : Int(run.held.end) - run.next.segment
      while position >= 0, position < run.count, run.time(ofSegment: position) < end {
        let key = run.next.advanced(by: position)
        if let next = sample.next(afterUnsampled: key), answers.hasEnough(for: key.representation) {
          position = next - run.next.segment
          continue
        }
        let read = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title))
        if read.key != keys.last { keys.append(read.key) }
        position = read.end - run.next.segment
      }
    }
    for tier in sequence(first: cache, next: \.parent) {
      keys = tier.servers.preload(keys)
      if tier === cache { for key in keys { catalog.preloadSize(of: key) } }
    }
  }

  /// Room for the answers of a window; none where the answer depends on the position in the file.
  func makeSampleAnswers() -> SampleAnswers {
    SampleAnswers(representations: isPlain && prefixSegments == 0 ? catalog.representationCount : 0)
  }

  /// Serves the next requests of a visit, and advances it.
  ///
  /// All segments for which a held answer stands are taken at once.
  @inline(__always)
  mutating func request(_ count: Int, of run: inout VisitRun, _ answers: inout SampleAnswers) {
    if let file = run.audioFile {
      if run.next.segment + count + prefetchDepth <= run.nextAudioSample {
        tally[.audioRequests] &+= Int64(count)
      } else {
        logAudio(from: run.next.inFile(file), count: count) { run.time(ofSegment: $0) }
        run.nextAudioSample = Int32(sample.next(from: run.next.inFile(file).advanced(by: count)))
      }
    }
    var left = count
    while left > 0 {
      let (key, answer) = (run.next, run.held.answer)
      var taken = 1
      if run.held.covers(key, version: version), isPlain, key.title < firstPremiere || answer.source != .fetch {
        taken = min(left, Int(run.held.end) - key.segment, Self.mostSegmentsAtOnce)
        let bytes = Int64(run.segmentBytes) * Int64(taken)
        run.held.next += Int32(taken)
        tally.count(answer.outcome, bytes: bytes, requests: Int64(taken))
        if answer.source == .fetch, !answer.isCoalesced { fetch(taken, of: run, bytes: bytes) }
      } else if key.title < firstPremiere, answers.hasEnough(for: key.representation),
        let end = sample.next(afterUnsampled: key)
      {
        run.held.hold(answers.next(for: key.representation), from: key, to: end, version: version)
        continue
      } else {
        transferTime = run.download.step
        _ = requestInFull(key, bytes: Int64(run.segmentBytes), &run.held, at: run.time(ofSegment: 0))
        if key.title < firstPremiere, Int(run.held.end) - key.segment == sample.rate {
          answers.add(run.held.answer, for: key.representation)
        }
      }
      run.advance(by: taken)
      left -= taken
    }
  }

  @inline(__always)
  private mutating func fetch(_ count: Int, of run: VisitRun, bytes: Int64) {
    tally.countFetch(bytes: bytes, segments: Int64(count))
    func add(to hits: inout UpstreamHits) {
      (hits.segments, hits.bytes) = (hits.segments + Int64(count), hits.bytes + bytes)
    }
    switch run.held.answer.upstream.first {
    case .disk: add(to: &upstreamHits.disk)
    case .memory: add(to: &upstreamHits.memory)
    case .fetch, .revalidation:
      let now = run.time(ofSegment: 0)
      fetches.append(
        PredictedFetch(
          key: run.next, at: now, bytes: Int32(clamping: bytes), upstream: run.held.answer.upstream,
          count: UInt8(count),
          spanMs: PredictedFetch.span(run.time(ofSegment: count) - now)))
    }
  }

  /// Adds the summed fetches of a window to `fetches`, spread evenly over it.
  mutating func sendUpstreamHits(in window: Range<SimTime>) {
    let spanMs = PredictedFetch.span(window.upperBound - window.lowerBound)
    for case (var left, let source) in [(upstreamHits.disk, CacheSource.disk), (upstreamHits.memory, .memory)] {
      while left.segments > 0 {
        let count = min(left.segments, Int64(Self.mostSegmentsAtOnce))
        let bytes = left.bytes / left.segments * count
        fetches.append(
          PredictedFetch(
            key: SegmentKey(rawValue: 0), at: window.lowerBound, bytes: Int32(clamping: bytes),
            upstream: UpstreamAnswers(first: source, then: UpstreamAnswers()), count: UInt8(count), spanMs: spanMs))
        (left.segments, left.bytes) = (left.segments - count, left.bytes - bytes)
      }
    }
    upstreamHits = (UpstreamHits(), UpstreamHits())
  }
}
