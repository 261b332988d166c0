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
  /// The qualities after the start or the last seek, a byte each, and the segments that have been requested since.
  private var rampBits: UInt64
  private var requested = 0

  private let template: PlaybackTemplates.Template
  private let title: Int
  private let codec: Int
  private let player: UInt8
  private let audioFile: UInt8?
  private let transferTime: TransferTime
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
    transferTime = template.pointee.transferTime
    title = plan.title
    (segments, segment) = (catalog.segments(ofTitle: title), catalog.segmentDuration(ofTitle: title))
    self.codec = codec
    player = UInt8(truncatingIfNeeded: plan.player)
    lowestFile = catalog.representation(rendition: 0, codec: codec)
    audioFile = catalog.audioFile(ofTitle: title, track: profile.audioTrack(of: plan))
    (playhead, now) = (segment * Int64(first), start + template.pointee.start.firstFrame)
    (next, lineIsFreeAt) = (first, start + template.pointee.start.firstRequest)
    patience = Patience(startupEnds: .distantFuture, departsAt: playhead + plan.watch, stall: .zero)
    rampBits = Self.bits(of: template.pointee.start.qualities)
    drawQuality(&stream)
    guard let listed = plan.firstQuality else { return }
    var ramp = InlineArray<8, Int8>(repeating: choice.quality)
    ramp[0] = Int8(min(listed, profile.qualities(of: plan) - 1))
    rampBits = Self.bits(of: ramp)
  }

  @inline(always)
  private static func bits(of ramp: InlineArray<8, Int8>) -> UInt64 {
    unsafeBitCast(ramp, to: UInt64.self).littleEndian
  }

  /// Takes the quality of a random one of the segments that follow the ramp.
  @inline(always)
  private mutating func drawQuality(_ stream: inout RandomStream) {
    let count = min(segments - next, Int((remaining + template.pointee.lead) / segment)) - PlaybackTemplate.rampLength
    choice = template.pointee.choice(ofSegment: PlaybackTemplate.rampLength + stream.below(max(1, count)))
  }

  /// The media time that the viewer still wants to see.
  var remaining: SimDuration { patience.departsAt - playhead }
  /// The start of the title's last segment.
  var lastStart: SimDuration { segment * Int64(segments - 1) }

  /// Plays on up to a time, and appends the requests that are made until then.
  @inline(always)
  mutating func play(until stop: SimTime, into runs: inout some RunSink) {
    var run = run(count: segments - next)
    run.count = run.count(before: stop)
    (next, lineIsFreeAt) = (next + run.count, max(stop, run.download.time(ofSegment: run.count)))
    (playhead, now) = (playhead + (stop - now), stop)
    // Where the drawn segment was requested twice, all are: then as many requests are abandoned as among the players.
    if let abandoned = choice.abandoned, run.count > 0 {
      var repeated = part(of: run, count: run.count, quality: Int(abandoned))
      repeated.isAbandoned = true
      runs.addIrregular(repeated)
    }
    runs.beginRuns(part(of: run, count: run.count, quality: Int(choice.quality)), lowestFile: lowestFile)
    while run.count > 0 {
      let quality = quality(ofSegment: requested)
      let count = segmentCount(keeping: quality, atMost: run.count)
      runs.add(part(of: run, count: count, quality: quality))
      run.advance(by: count)
      requested += count
    }
  }

  /// The number of segments from the next one on that have its quality.
  @inline(always)
  private func segmentCount(keeping quality: Int, atMost limit: Int) -> Int {
    var count = 1
    if requested < PlaybackTemplate.rampLength {
      // All eight qualities of the ramp are compared at once; the lowest differing byte is the next switch.
      let repeated = UInt64(truncatingIfNeeded: quality) &* 0x0101_0101_0101_0101
      let coming = (rampBits ^ repeated) &>> UInt64(truncatingIfNeeded: 8 &* requested)
      if coming != 0 { return min(limit, coming.trailingZeroBitCount / 8) }
      count = PlaybackTemplate.rampLength &- requested
    }
    guard followsEverySwitch else { return quality == Int(choice.quality) ? limit : min(limit, count) }
    while count < limit, self.quality(ofSegment: requested + count) == quality {
      count += 1
    }
    return min(limit, count)
  }

  /// A viewer who gives up before the first frame has requested one segment at most.
  @inline(always)
  func requestFirstSegment(before end: SimTime, into runs: inout some RunSink) {
    if lineIsFreeAt < end { runs.addIrregular(part(of: run(count: 1), count: 1, quality: quality(ofSegment: 0))) }
  }

  mutating func pause(for length: SimDuration) { now += length }

  /// Returns whether the target lies outside the buffer, so that the viewer waits.
  @inline(always)
  mutating func seek(to target: SimDuration, _ stream: inout RandomStream) -> Bool {
    let from = playhead
    // One unsigned comparison, because a branch on the random direction would often be mispredicted.
    let bufferedNs = max(0, (segment * Int64(next) - playhead).nanoseconds)
    let isBuffered = UInt64(bitPattern: (target - playhead).nanoseconds) < UInt64(bufferedNs)
    if isBuffered {
      playhead = target
    } else {
      next = target.quotient(dividingBy: segment)
      (playhead, lineIsFreeAt, now) = (segment * Int64(next), now, now + template.pointee.afterSeek.firstFrame)
      rampBits = Self.bits(of: template.pointee.afterSeek.qualities)
      requested = 0
    }
    patience.didSeek(from: from, to: playhead, end: segment * Int64(segments))
    if !isBuffered { drawQuality(&stream) }
    return !isBuffered
  }

  @inline(always)
  private func quality(ofSegment position: Int) -> Int {
    if position < PlaybackTemplate.rampLength {
      return Int(rampBits &>> UInt64(truncatingIfNeeded: 8 &* position) & 0xFF)
    }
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
  private func part(of run: VisitRun, count: Int, quality: Int) -> VisitRun {
    VisitRun(
      next: run.next.inFile(UInt8(truncatingIfNeeded: lowestFile &+ quality)), count: count,
      codec: UInt8(truncatingIfNeeded: codec), player: player, audioFile: audioFile, transferTime: transferTime,
      download: run.download, playback: run.playback)
  }
}
