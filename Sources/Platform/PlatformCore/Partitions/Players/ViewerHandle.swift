import CDNModel
internal import CPrefetch
import PlayerModel
import SimEngine

/// Where the records of viewers lie; it reads none of them.
struct ViewerAddresses {
  let first: UnsafeMutablePointer<Viewer>

  @inline(__always) static var whole: Range<Int> { 0..<MemoryLayout<Viewer>.size }
  /// The bytes of a record from its download to its access line.
  @inline(__always) static var transfer: Range<Int> {
    let line = MemoryLayout<Viewer>.offset(of: \.viewerEvents) ?? 0
    return (MemoryLayout<Viewer>.offset(of: \.download) ?? 0)..<line + MemoryLayout<AccessLine>.size
  }

  /// Loads some bytes of a record into the processor's cache.
  @inline(__always)
  func prefetch(slot: UInt32, bytes: Range<Int> = whole) {
    let record = UnsafeRawPointer(first + Int(slot))
    for offset in stride(from: bytes.lowerBound, to: bytes.upperBound, by: 64) { prefetch_line(record + offset) }
    prefetch_line(record + bytes.upperBound - 1)
  }
}

/// A viewer at a site, through which its `Viewer` record is read and changed in place.
///
/// A handle is valid until its viewer leaves, or the site's table inserts another viewer. So functions pass handles,
/// but events and waiting lists store a `ViewerRef`. `make test-debug` traps on any use of a stale handle.
struct ViewerHandle {
  let ref: ViewerRef
  private let record: UnsafeMutablePointer<Viewer>
  private let stamp: HandleEpoch.Stamp

  @inline(__always)
  init(_ ref: ViewerRef, at record: UnsafeMutablePointer<Viewer>, _ epoch: HandleEpoch) {
    (self.ref, self.record, stamp) = (ref, record, epoch.stamp)
  }

  @inline(__always) var slot: UInt32 { ref.slot }

  /// Where the record lies.
  ///
  /// Outside this type, only `SiteCheckpoint` needs it.
  @inline(__always) var address: UnsafeMutablePointer<Viewer> {
    stamp.check()
    #if UNOPTIMISED
      precondition(record.pointee.stage != .gone, "stale handle: its viewer has left")
    #endif
    return record
  }

  /// The whole record, for the members that are not forwarded below.
  var state: Viewer {
    @inline(__always) unsafeAddress { UnsafePointer(address) }
    @inline(__always) nonmutating unsafeMutableAddress { address }
  }

  /// Loads the record into the processor's cache.
  @inline(__always)
  func prefetch() { ViewerAddresses(first: record).prefetch(slot: 0) }

  // MARK: - Members of the record

  @inline(__always) var name: RequestRecord.Session { state.name }
  @inline(__always) var choice: Viewer.Choice { state.choice }
  @inline(__always) var title: Int { state.title }
  @inline(__always) var streams: ViewerStreams { state.streams }
  @inline(__always) var arrivedAt: SimTime { state.arrivedAt }
  @inline(__always) var halfRoundTrip: SimDuration { state.halfRoundTrip }
  @inline(__always) var isListed: Bool { state.isListed }
  @inline(__always) var isRetrying: Bool { state.isRetrying }

  @inline(__always) func key(_ catalog: Catalog) -> SegmentKey { state.key(catalog) }
  @inline(__always) func clock(_ now: SimTime) -> SimTime { state.clock(now) }

  var stage: Viewer.Stage {
    @inline(__always) get { state.stage }
    @inline(__always) nonmutating _modify { yield &state.stage }
  }
  var samples: SessionPlan.Samples {
    @inline(__always) get { state.samples }
    @inline(__always) nonmutating _modify { yield &state.samples }
  }
  var seeks: UInt16 {
    @inline(__always) get { state.seeks }
    @inline(__always) nonmutating _modify { yield &state.seeks }
  }
  var pauses: UInt16 {
    @inline(__always) get { state.pauses }
    @inline(__always) nonmutating _modify { yield &state.pauses }
  }
  var goesTo: UInt16 {
    @inline(__always) get { state.goesTo }
    @inline(__always) nonmutating _modify { yield &state.goesTo }
  }
  var displacedFrom: UInt16 {
    @inline(__always) get { state.displacedFrom }
    @inline(__always) nonmutating _modify { yield &state.displacedFrom }
  }
  var returnsFromS: UInt16 {
    @inline(__always) get { state.returnsFromS }
    @inline(__always) nonmutating _modify { yield &state.returnsFromS }
  }
  var roundTrip: SimDuration {
    @inline(__always) get { state.roundTrip }
    @inline(__always) nonmutating _modify { yield &state.roundTrip }
  }
  var patience: Patience {
    @inline(__always) get { state.patience }
    @inline(__always) nonmutating _modify { yield &state.patience }
  }
  var player: SegmentPlayer {
    @inline(__always) get { state.player }
    @inline(__always) nonmutating _modify { yield &state.player }
  }
  var download: Download {
    @inline(__always) get { state.download }
    @inline(__always) nonmutating _modify { yield &state.download }
  }
  var startUp: StartUp {
    @inline(__always) get { state.startUp }
    @inline(__always) nonmutating _modify { yield &state.startUp }
  }
  var viewerEvents: ViewerEvents {
    @inline(__always) get { state.viewerEvents }
    @inline(__always) nonmutating _modify { yield &state.viewerEvents }
  }
  var held: HeldAnswer {
    @inline(__always) get { state.held }
    @inline(__always) nonmutating _modify { yield &state.held }
  }
  var counted: PlaybackTally {
    @inline(__always) get { state.counted }
    @inline(__always) nonmutating _modify { yield &state.counted }
  }
  var failsToStart: Bool {
    @inline(__always) get { state.failsToStart }
    @inline(__always) nonmutating _modify { yield &state.failsToStart }
  }
}
