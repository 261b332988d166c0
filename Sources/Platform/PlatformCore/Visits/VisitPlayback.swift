import CDNModel
import SimEngine

/// The playhead and the requests of one visit, while `VisitModel` steps from seek to seek.
struct VisitPlayback {
  /// The playhead, and the time at which it is there.
  private(set) var playhead: SimDuration
  private(set) var now: SimTime
  private var patience: Patience
  /// The next segment to request, and when the line is free for it.
  private var next: Int
  private var lineIsFreeAt: SimTime
  /// The qualities after the start or the last seek, and the segments that have been requested since.
  private var ramp: InlineArray<8, Int8>
  private var requested = 0

  private let template: PlaybackTemplates.Template
  private let title: Int
  private let codec: Int
  private let audioFile: UInt8?
  private let lowestFile: Int
  private let segments: Int
  private let segment: SimDuration
  /// How the segments after a ramp are requested.
  private var choice = PlaybackTemplate.Choice()
  /// Whether those follow the template too, instead of keeping to one quality.
  var followsEverySwitch = false

  @inline(always)
  init(
    _ plan: SessionPlan, from first: Int, admittedAt start: SimTime, _ template: PlaybackTemplates.Template,
    codec: Int, _ profile: borrowing PlayerProfile, _ catalog: borrowing Catalog, _ stream: inout RandomStream
  ) {
    self.template = template
    title = plan.title
    (segments, segment) = (catalog.segments(ofTitle: title), catalog.segmentDuration(ofTitle: title))
    self.codec = codec
    lowestFile = catalog.representation(rendition: 0, codec: codec)
    audioFile = catalog.audioFile(ofTitle: title, track: profile.audioTrack(of: plan))
    (playhead, now) = (segment * Int64(first), start + template.pointee.start.firstFrame)
    (next, lineIsFreeAt) = (first, start + template.pointee.start.firstRequest)
    patience = Patience(startupEnds: .distantFuture, departsAt: playhead + plan.watch, stall: .zero)
    ramp = template.pointee.start.qualities
    drawQuality(&stream)
    guard let listed = plan.firstQuality else { return }
    ramp = InlineArray(repeating: choice.quality)
    ramp[0] = Int8(min(listed, profile.qualities(of: plan) - 1))
  }

  /// Takes the quality of a random one of the segments that follow the ramp.
  @inline(always)
  private mutating func drawQuality(_ stream: inout RandomStream) {
    let drawn = template.pointee.drawSegment(watching: remaining, of: segments - next, each: segment, &stream)
    choice = template.pointee.choice(ofSegment: drawn)
  }

  /// The media time that the viewer still wants to see.
  var remaining: SimDuration { patience.departsAt - playhead }
  /// The start of the title's last segment.
  var lastStart: SimDuration { segment * Int64(segments - 1) }

  /// Plays on up to a time, and appends the requests that are made until then.
  @inline(always)
  mutating func play(until stop: SimTime, into runs: inout [VisitRun]) {
    var run = run(count: segments - next)
    run.count = run.count(before: stop)
    (next, lineIsFreeAt) = (next + run.count, max(stop, run.download.time(ofSegment: run.count)))
    (playhead, now) = (playhead + (stop - now), stop)
    // Where the drawn segment was requested twice, all are: then as many requests are abandoned as among the players.
    if let abandoned = choice.abandoned, run.count > 0 {
      append(run, count: run.count, quality: Int(abandoned), to: &runs)
      runs[runs.count - 1].isAbandoned = true
    }
    while run.count > 0 {
      let quality = quality(ofSegment: requested)
      let count = segmentCount(keeping: quality, atMost: run.count)
      append(run, count: count, quality: quality, to: &runs)
      run.advance(by: count)
      requested += count
    }
  }

  /// The number of segments from the next one on that have its quality.
  @inline(always)
  private func segmentCount(keeping quality: Int, atMost limit: Int) -> Int {
    var count = max(1, PlaybackTemplate.rampLength - requested)
    // All eight qualities of the ramp are compared at once; the lowest differing byte is the next switch.
    let differences = unsafeBitCast(ramp, to: UInt64.self).littleEndian ^ (UInt64(quality) &* 0x0101_0101_0101_0101)
    if case let coming = differences >> (8 * requested), coming != 0 {
      return min(limit, coming.trailingZeroBitCount / 8)
    }
    while count < limit, self.quality(ofSegment: requested + count) == quality {
      count = followsEverySwitch ? count + 1 : limit
    }
    return min(limit, count)
  }

  /// A viewer who gives up before the first frame has requested one segment at most.
  @inline(always)
  func requestFirstSegment(before end: SimTime, into runs: inout [VisitRun]) {
    if lineIsFreeAt < end { append(run(count: 1), count: 1, quality: quality(ofSegment: 0), to: &runs) }
  }

  mutating func pause(for length: SimDuration) { now += length }

  /// Returns whether the target lies outside the buffer, so that the viewer waits.
  @inline(always)
  mutating func seek(to target: SimDuration, _ stream: inout RandomStream) -> Bool {
    let (from, isBuffered) = (playhead, target >= playhead && target < segment * Int64(next))
    if isBuffered {
      playhead = target
    } else {
      next = target.quotient(dividingBy: segment)
      (playhead, lineIsFreeAt, now) = (segment * Int64(next), now, now + template.pointee.afterSeek.firstFrame)
      (ramp, requested) = (template.pointee.afterSeek.qualities, 0)
    }
    patience.jumped(from: from, to: playhead, end: segment * Int64(segments))
    if !isBuffered { drawQuality(&stream) }
    return !isBuffered
  }

  @inline(always)
  private func quality(ofSegment position: Int) -> Int {
    if position < PlaybackTemplate.rampLength { return Int(ramp[position]) }
    return Int(followsEverySwitch ? template.pointee.choice(ofSegment: position).quality : choice.quality)
  }

  /// The requests from the next segment on, whatever their file.
  @inline(always)
  private func run(count: Int) -> VisitRun {
    VisitRun(
      next: SegmentKey(title: title, representation: 0, segment: next), count: count,
      download: .init(at: lineIsFreeAt, step: template.pointee.fillStep),
      playback: .init(at: now + (segment * Int64(next) - playhead - template.pointee.lead), step: segment))
  }

  @inline(always)
  private func append(_ run: VisitRun, count: Int, quality: Int, to runs: inout [VisitRun]) {
    let key = run.next.inFile(UInt8(lowestFile + quality))
    runs.append(
      VisitRun(
        next: key, count: count,
        codec: UInt8(codec), audioFile: audioFile, download: run.download, playback: run.playback))
  }
}
