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
  /// Segments requested so far.
  private var requested = 0

  private let template: PlaybackTemplates.Template
  private let title: Int
  private let lowestRepresentation: Int
  private let segments: Int
  private let segment: SimDuration
  /// The quality after the first segments, and that of the very first one where a table lists it.
  private let quality: Int
  private let firstQuality: Int?

  @inline(__always)
  init(
    _ plan: SessionPlan, from first: Int, admittedAt start: SimTime, _ template: PlaybackTemplates.Template,
    _ profile: PlayerProfile, _ stream: inout RandomStream
  ) {
    let catalog = profile.catalog
    (self.template, title) = (template, plan.title)
    (segments, segment) = (catalog.segments(ofTitle: title), catalog.segmentDuration(ofTitle: title))
    lowestRepresentation = catalog.representation(
      rendition: 0, codec: profile.devices[plan.device].codec(title: title, catalog: catalog))
    (playhead, now) = (segment * Int64(first), start + template.pointee.firstFrame)
    (next, lineIsFreeAt) = (first, start + template.pointee.firstRequest)
    patience = Patience(startupEnds: .distantFuture, departsAt: playhead + plan.watch, stall: plan.stallPatience)
    let later = min(segments - first, Int((plan.watch + template.pointee.lead) / segment)) - SegmentSample.probedSegments
    quality = template.pointee.quality(ofSegment: SegmentSample.probedSegments + stream.below(max(1, later)))
    firstQuality = plan.firstQuality.map { min($0, profile.devices[plan.device].qualities - 1) }
  }

  /// The media time that the viewer still wants to see.
  var remaining: SimDuration { patience.departsAt - playhead }
  /// The start of the title's last segment.
  var lastStart: SimDuration { segment * Int64(segments - 1) }

  /// Plays on up to a time, and appends the requests that are made until then.
  @inline(__always)
  mutating func play(until stop: SimTime, into runs: inout [VisitRun]) {
    var run = run(count: segments - next)
    run.count = run.count(before: stop)
    (next, lineIsFreeAt) = (next + run.count, max(stop, run.download.time(ofSegment: run.count)))
    (playhead, now) = (playhead + (stop - now), stop)
    while run.count > 0 {
      let quality = quality(ofSegment: requested)
      var count = 1
      while count < run.count, self.quality(ofSegment: requested + count) == quality {
        count = requested + count < SegmentSample.probedSegments ? count + 1 : run.count
      }
      append(run, count: count, quality: quality, to: &runs)
      run.advance(by: count)
      requested += count
    }
  }

  /// A viewer who gives up before the first frame has requested one segment at most.
  func requestFirstSegment(before end: SimTime, into runs: inout [VisitRun]) {
    if lineIsFreeAt < end { append(run(count: 1), count: 1, quality: quality(ofSegment: 0), to: &runs) }
  }

  mutating func pause(for length: SimDuration) { now += length }

  /// Returns whether the target lies outside the buffer, so that the viewer waits.
  mutating func seek(to target: SimDuration) -> Bool {
    let (from, isBuffered) = (playhead, target >= playhead && target < segment * Int64(next))
    if isBuffered {
      playhead = target
    } else {
      next = Int(target.nanoseconds / segment.nanoseconds)
      (playhead, lineIsFreeAt, now) = (segment * Int64(next), now, now + template.pointee.seekWait)
    }
    patience.jumped(from: from, to: playhead, end: segment * Int64(segments))
    return !isBuffered
  }

  @inline(__always)
  private func quality(ofSegment position: Int) -> Int {
    if position >= SegmentSample.probedSegments { return quality }
    guard let firstQuality else { return template.pointee.quality(ofSegment: position) }
    return position == 0 ? firstQuality : quality
  }

  /// The requests from the next segment on, in the lowest quality.
  @inline(__always)
  private func run(count: Int) -> VisitRun {
    VisitRun(
      next: SegmentKey(title: title, representation: lowestRepresentation, segment: next), count: count,
      download: .init(at: lineIsFreeAt, step: template.pointee.fillStep),
      playback: .init(at: now + (segment * Int64(next) - playhead - template.pointee.lead), step: segment))
  }

  @inline(__always)
  private func append(_ run: VisitRun, count: Int, quality: Int, to runs: inout [VisitRun]) {
    let key = SegmentKey(title: title, representation: lowestRepresentation + quality, segment: run.next.segment)
    runs.append(VisitRun(next: key, count: count, download: run.download, playback: run.playback))
  }
}
