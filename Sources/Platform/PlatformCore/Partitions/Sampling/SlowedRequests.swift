import CDNModel
import SimEngine

/// What the slowed visits at one place request in a window: as runs for its cache, and as bytes on the links above.
struct SlowedRequests {
  private struct Request {
    let key: SegmentKey
    let bytes: Int64
    let at: SimTime
    let entersFile: Bool
    let transferTime: SimDuration
  }

  /// The bytes of the fetches that begin in the window, and the bytes that the links carry in it.
  var started = ByHop.zero
  var carried = ByHop.zero
  private(set) var runs: [VisitRun] = []

  /// A trial of a fetch rate needs only the bytes.
  private let keepsRuns: Bool
  private var visit = (codec: UInt8(0), audioFile: UInt8?.none, session: VisitRef?.none, vendor: VendorAnswer.drawn)
  /// The successive segments that are not in `runs` yet.
  private var first: Request?
  private var open = (count: 0, bytes: Int64(0), lastAt: SimTime.zero)
  /// The request after them, which the player may yet abandon.
  private var last: Request?

  init(keepsRuns: Bool) { self.keepsRuns = keepsRuns }

  /// The requests of another visit follow.
  mutating func begin(codec: UInt8, audioFile: UInt8?, session: VisitRef?, vendor: VendorAnswer) {
    visit = (codec, audioFile, session, vendor)
  }

  @inline(__always)
  mutating func add(_ key: SegmentKey, bytes: Int64, entersFile: Bool, transferTime: SimDuration, at now: SimTime) {
    guard keepsRuns else { return }
    takeLast()
    last = Request(key: key, bytes: bytes, at: now, entersFile: entersFile, transferTime: transferTime)
  }

  /// The player abandons the last request, so its bytes are fetched but not delivered.
  ///
  /// One that began in an earlier window has been counted as delivered already.
  mutating func abandonLast() {
    guard last != nil else { return }
    endOpenRun()
    endRun()
    runs[runs.count - 1].isAbandoned = true
  }

  /// Adds a request that the origin fails.
  mutating func addRefused(_ key: SegmentKey, bytes: Int64, at now: SimTime) {
    guard keepsRuns else { return }
    add(key, bytes: bytes, entersFile: true, transferTime: .zero, at: now)
    abandonLast()
    runs[runs.count - 1].isRefused = true
  }

  /// Puts all requests so far into `runs`.
  mutating func endRun() {
    takeLast()
    endOpenRun()
  }

  @inline(__always)
  private mutating func takeLast() {
    guard let request = last.take() else { return }
    if request.entersFile { endOpenRun() }
    if open.count == 0 { first = request }
    open = (open.count + 1, open.bytes + request.bytes, request.at)
  }

  /// Makes a run of the open segments, at an even pace.
  private mutating func endOpenRun() {
    guard let first, open.count > 0 else { return }
    let pace = open.count > 1 ? (open.lastAt - first.at) / Int64(open.count - 1) : first.transferTime
    var run = VisitRun(
      next: first.key, count: open.count, segmentBytes: Int32(clamping: open.bytes / Int64(open.count)),
      codec: visit.codec, audioFile: visit.audioFile, transferTime: TransferTime(min(pace, first.transferTime)),
      download: .init(at: first.at, step: max(.nanoseconds(1), min(pace, first.transferTime))),
      playback: .init(at: first.at, step: max(.nanoseconds(1), pace)), entersFile: first.entersFile)
    run.vendor = visit.vendor
    if let session = visit.session { run.session = session }
    runs.append(run)
    open = (0, 0, .zero)
  }
}
