import CDNModel
import Scenarios
import SimEngine

/// Names a session in the table of a `VisitSink`.
struct VisitRef: BitwiseCopyable {
  let slot: UInt32
  let serial: UInt32

  var bits: UInt64 { UInt64(slot) << 32 | UInt64(serial) }
}

/// Successive segments of one file that a visit has yet to request.
///
/// A player requests segments as fast as they arrive until its buffer is full, and from then on at the pace of playback.
/// A request is therefore due at the later of two times, each of which advances by its own step.
struct VisitRun: BitwiseCopyable {
  /// A time that advances with every segment.
  struct Pace: BitwiseCopyable {
    var at: SimTime
    /// Positive.
    let step: SimDuration

    @inline(always)
    func time(ofSegment position: Int) -> SimTime {
      SimTime(nanoseconds: at.nanoseconds &+ step.nanoseconds &* Int64(position))
    }

    /// The segments that are due before a time.
    @inline(always)
    func count(before end: SimTime) -> Int {
      at < end ? Int(Double((end - at).nanoseconds &- 1) / Double(step.nanoseconds)) &+ 1 : 0
    }
  }

  var next: SegmentKey
  var count: Int
  /// The mean size of the run's segments with their audio, in bytes.
  var segmentBytes: Int32 = 0
  var codec: UInt8 = 0
  /// The player, as an index into those of the profile.
  var player: UInt8 = 0
  /// The file of the audio that is requested with each segment, if it is separate.
  var audioFile: UInt8?
  /// The side of its session, if `cdn.hot_titles` sends that to a provider.
  var sideOffEdge: TitleSide?
  /// The mean for its segments.
  var transferTime = TransferTime.zero
  /// The viewers that it stands for; above 1 only for a large live audience.
  var weight: Int32 = 1
  /// When the line is free for the next request, and when the buffer has room for it.
  var download: Pace
  var playback: Pace
  /// Whether no segment of the run has been requested yet.
  var entersFile = true
  /// Whether the downloads are abandoned, and repeated by another run in a lower quality.
  var isAbandoned = false
  /// Whether the origin fails the requests; such a run is abandoned too.
  var isRefused = false
  /// Whether the viewer leaves or seeks before these segments, which only the longer buffer under a cap takes.
  var isSurplus = false
  /// What its session finds at a provider, where that has been looked up.
  var vendor = VendorAnswer.drawn
  /// No segment from `next` up to this one is sampled, in its file or its audio; 0 if that is not known.
  var nextSample: Int32 = 0
  /// Its session, for sinks that keep a table of them.
  var session = VisitRef(slot: 0, serial: 0)

  /// The bytes of all its segments, for all its viewers.
  @inline(__always) var bytes: Int64 { Int64(segmentBytes) * Int64(count) * Int64(weight) }

  @inline(always)
  mutating func setSize(from catalog: borrowing Catalog) {
    let title = catalog.titles[next.title]
    segmentBytes = meanBytes(of: title, in: catalog.tables + Int(title.encode))
  }

  /// The value for `segmentBytes`; video and audio are each rounded as in `Catalog.bytes(from:count:)`.
  @inline(always)
  func meanBytes(of title: CatalogTitle, in table: UnsafeMutablePointer<SizeTable>) -> Int32 {
    let rows = table.pointee.span(position: Int(title.patternStart) &+ next.segment, count: count)
    let segments = Double(count)
    @inline(always)
    func bytes(ofBits bits: Double) -> Double {
      // Beside this term a Double has no room for fractions.
      let rounded = (bits * (title.stretch / 8) + 0x1.8p52) - 0x1.8p52
      return rounded > segments ? rounded : segments
    }
    var sum = bytes(ofBits: table.pointee.videoBits(file: next.representation, in: rows, scale: title.sizeScale))
    if let audioFile { sum += bytes(ofBits: table.pointee.sum(ofColumn: Int(audioFile), in: rows)) }
    return Int32(min(Double(Int32.max), sum / segments))
  }

  /// When a segment is requested, counted from the next one.
  @inline(always)
  func time(ofSegment position: Int) -> SimTime {
    max(download.time(ofSegment: position), playback.time(ofSegment: position))
  }

  /// The segments that are requested before a time.
  @inline(always)
  func count(before end: SimTime) -> Int {
    let paced = min(count, playback.count(before: end))
    return paced == 0 || download.time(ofSegment: paced - 1) < end ? paced : download.count(before: end)
  }

  /// Whether playback alone decides the times of a segment and of all later ones.
  @inline(always)
  func isPaced(fromSegment position: Int) -> Bool {
    download.step <= playback.step && download.time(ofSegment: position) <= playback.time(ofSegment: position)
  }

  /// Divides the next segments among the periods with some ends; the last period takes the rest.
  @inline(always)
  func divide(
    _ segments: Int, among ends: [SimTime], from first: Int,
    _ body: (_ period: Int, _ position: Int, _ count: Int) -> Void
  ) {
    let last = time(ofSegment: segments - 1)
    var (period, counted) = (first, 0)
    while period < ends.count - 1, ends[period] <= last {
      let reached = min(segments, count(before: ends[period]))
      body(period, counted, reached - counted)
      (period, counted) = (period + 1, reached)
    }
    body(period, counted, segments - counted)
  }

  /// Moves on by so many segments.
  @inline(always)
  mutating func advance(by segments: Int) {
    (next, count, entersFile) = (next.advanced(by: segments), count - segments, entersFile && segments == 0)
    (download.at, playback.at) = (download.time(ofSegment: segments), playback.time(ofSegment: segments))
  }
}

/// Takes the runs of a visit while `VisitPlayback` makes them.
protocol RunSink {
  /// Announces the requests up to the next seek, pause or departure; `add` then gets them file by file.
  ///
  /// - Parameter all: those requests, as if all had the quality that follows the ramp.
  mutating func beginRuns(_ all: VisitRun, lowestFile: Int)
  mutating func add(_ run: VisitRun)
  /// Takes a run that may be abandoned, or that was not announced.
  mutating func addIrregular(_ run: VisitRun)
}

extension [VisitRun]: RunSink {
  func beginRuns(_ all: VisitRun, lowestFile: Int) {}

  @inline(always)
  mutating func add(_ run: VisitRun) { append(run) }

  mutating func addIrregular(_ run: VisitRun) { append(run) }
}
