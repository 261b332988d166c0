import NetModel
import PlayerModel
import SimEngine

/// A player's connection to the edge, and the request on it: planned, on its way, at the cache, or being sent.
///
///     request --half a round trip--> edge: cache ... serve --window by window--> windowSent --half a round trip--> player
///
/// Times in it are the player's, but for those that say the edge's.
struct Download: BitwiseCopyable {
  enum Phase: BitwiseCopyable {
    /// Nothing is asked for: not yet, or nothing any more.
    case idle
    /// The request waits for room in the buffer, or is on its way to the edge.
    case requested
    /// The edge reads the segment, or waits for it.
    case atCache
    /// The segment is on the edge link, or waits for acknowledgements to open the window.
    case onLink
  }

  /// What the edge knows of the last byte of a segment that it is sending.
  enum Fetch: BitwiseCopyable {
    /// It has that byte at `fetchEnds`, or had it before.
    case known
    /// A message from the upstream tier will bring it, and `fetchEnds` is only a forecast.
    case open
    /// The same, and link and line have carried all the rest.
    case awaited
  }

  private(set) var phase = Phase.idle
  var errors = RetryState()
  /// Seconds for which the player waits for a download in the middle of which the site fell silent; 0 for its usual timeout.
  var cutOffWaitS: UInt8 = 0
  /// Number of the request within the session; events that name an earlier one are void.
  private(set) var number: UInt32 = 0
  /// What has hindered a request since playback was last undisturbed.
  var hindrance = LossCause.none
  var quality: Int8 = 0
  /// Whether the edge had to ask the tier above.
  var isMiss = false
  var smallFiles = SmallFiles()
  /// Whether the rule is asked now and then if the download should go on.
  var isWatched = false
  private(set) var fetch = Fetch.known
  /// How long answers of the edge to the present request have stood in the queue of its link, in nanoseconds.
  private var queuedNs: UInt32 = 0
  /// Bytes of the segment.
  private(set) var bytes: Int64 = 0
  /// When the player sent the request.
  private(set) var sentAt = SimTime.zero
  /// When the edge began to send the segment, at the edge.
  private(set) var firstByteAt = SimTime.zero
  /// When the edge has the last byte of a segment that it sends while it fetches it.
  private(set) var fetchEnds = SimTime.zero
  /// What the player believed of the network when it chose.
  var forecast = DownloadForecast()
  /// The connection, warm from one segment to the next.
  private(set) var connection = TCPConnection()
  private(set) var transfer: TCPTransfer?
  /// Bytes on the wire of the windows that the link has sent, the present one aside.
  private(set) var sentWindowBytes: Int64 = 0

  // MARK: - Requests

  /// Opens the connection before the first request; what that takes is among the set-up round trips.
  mutating func connect(at now: SimTime, roundTrip: SimDuration, profile: TCPProfile) {
    _ = connection.request(at: now, roundTrip: roundTrip, profile: profile)
  }

  /// The connection is one that has carried segments before: its window covers the way.
  mutating func warmUp(roundTrip: SimDuration, cap: BitRate, profile: TCPProfile) {
    connect(at: .zero, roundTrip: roundTrip, profile: profile)
    let pipe = cap.bitsPerSecond / 8 * roundTrip.seconds * profile.largestWindowPipes
    connection.setWindow(max(profile.initialWindow, Int64(min(pipe, 1e15))), threshold: .max)
  }

  /// The connection broke: the next request opens another.
  mutating func breakOff() { connection = TCPConnection() }

  /// The next request is for a rendition.
  @inline(always)
  mutating func choose(quality wanted: Int) {
    guard Int(quality) != wanted else { return }
    quality = Int8(wanted)
    smallFiles.leaveRendition()
  }

  /// The player waits for a small file, so the request is sent so much later.
  mutating func postpone(by wait: SimDuration) { sentAt += wait }

  /// Sends a request in place of any earlier one; returns when it reaches the edge.
  mutating func request(at time: SimTime, roundTrip: SimDuration, profile: TCPProfile) -> SimTime {
    sentAt = time
    number &+= 1
    phase = .requested
    isWatched = false
    fetch = .known

    queuedNs = 0
    return connection.request(at: time, roundTrip: roundTrip, profile: profile)
  }

  /// The player asks for a further part of the same segment.
  mutating func requestNextPart() { phase = .requested }

  /// The answers that set the connection up have stood in a queue: the request is sent so much later.
  mutating func putOff(by wait: SimDuration) {
    sentAt = sentAt + wait
    queue(for: wait)
  }

  /// An answer stands in the queue of the edge link for so long.
  mutating func queue(for wait: SimDuration) { queuedNs = UInt32(clamping: wait.nanoseconds) }

  var queued: SimDuration { .nanoseconds(Int64(queuedNs)) }

  /// Whether the request was put off.
  var isPutOff: Bool { queuedNs > 0 }

  /// Whether the edge had nothing to send on the connection for a while when the request arrived.
  func followsPause(at now: SimTime, roundTrip: SimDuration) -> Bool { now - connection.lastSent > roundTrip * 2 }

  /// The edge had the segment at a time, and has sent all of it.
  mutating func isServed(bytes: Int64, isMiss: Bool, from time: SimTime) {
    self.bytes = bytes
    self.isMiss = isMiss
    firstByteAt = time
    phase = .idle
  }

  /// Everything that can be watched has been asked for.
  mutating func rest() { phase = .idle }

  /// The request has failed; events that were planned for it are void.
  mutating func awaitsRetry() {
    number &+= 1
    phase = .requested
  }

  /// The request is at the edge.
  mutating func reachesEdge(bytes: Int64) {
    phase = .atCache
    self.bytes = bytes
    isMiss = true
    (fetch, fetchEnds) = (.known, .zero)
    // Small files that were still missing when the last attempt timed out come first again.
    if !smallFiles.hasTimedOut || !smallFiles.areMissing { smallFiles.beginRequest() }
  }

  // MARK: - Fetching

  /// Whether the edge sends a segment whose fetch has begun, and waits for the message that ends it.
  var isStreamed: Bool { fetch != .known }

  /// The edge has the last byte of its fetch at a time, which may be in the future in fast mode.
  mutating func endFetch(at time: SimTime) { (fetch, fetchEnds) = (.known, time + smallFiles.delay) }

  /// The first byte of the fetch is at the edge, and the last is expected at a time.
  mutating func streamFetch(until time: SimTime) {
    if fetch == .known { fetch = .open }
    fetchEnds = time + smallFiles.delay
  }

  /// The small files of the rendition have missed, and so the request is taken to have left later; returns by how much.
  ///
  /// - Parameter firstByte: when the edge has the first byte of the segment.
  mutating func waitForSmallFiles(firstByte: SimTime, roundTrip: SimDuration) -> SimDuration {
    // A retry has joined a fetch that began earlier, so its own wait is no bound.
    let wait = smallFiles.hasTimedOut ? .seconds(3_600) : firstByte - sentAt - roundTrip / 2
    let delay = smallFiles.load(ofQuality: Int(quality), segmentWait: wait)
    guard delay > .zero else { return .zero }
    sentAt += delay
    fetchEnds += delay
    return delay
  }

  /// Link and line have carried the segment; returns whether the edge has yet to get its last byte.
  mutating func awaitsFetch(at now: SimTime) -> Bool {
    guard isStreamed || fetchEnds > now, transfer?.isReleased == true else { return false }
    linkSent()
    if isStreamed { fetch = .awaited }
    return true
  }

  // MARK: - Sending

  /// The edge has the segment and begins to send it.
  ///
  /// As long as the first byte has stood in the queue, all that follows will, so acknowledgements are so much later.
  ///
  /// - Parameter others: bytes of small answers that go out before it.
  mutating func serve(
    route: UInt8, owner: UInt32, roundTrip: SimDuration, profile: TCPProfile, besides others: Int64 = 0,
    at now: SimTime
  ) {
    phase = .onLink
    firstByteAt = now
    sentWindowBytes = 0
    transfer = TCPTransfer(
      payload: bytes + others, on: connection, roundTrip: roundTrip + queued, profile: profile, route: Int(route),
      owner: owner)
  }

  /// Gives the link what the window allows: everything on a warm connection, else the next window in a round trip.
  ///
  /// Returns the bytes on the wire that were released, and when the next window opens, if one is needed.
  mutating func release<Link: FlowCarrier & ~Copyable>(
    on link: inout Link, at now: SimTime
  ) -> (wireBytes: Int64, next: SimTime?) {
    guard let held = transfer?.heldBytes else { return (0, nil) }
    let next = transfer?.release(on: &link, at: now)
    return (held - (transfer?.heldBytes ?? 0), next ?? nil)
  }

  /// The link has sent all that it was given; returns the bytes on the wire if that was the whole segment.
  mutating func windowSent(at now: SimTime) -> Int64? {
    guard let transfer else { return nil }
    sentWindowBytes = transfer.wireBytes - transfer.heldBytes
    guard transfer.isReleased else { return nil }
    connection.finish(transfer, at: now)
    self.transfer = nil
    phase = .idle
    return transfer.wireBytes
  }

  /// A whole segment has been sent in one step, over a connection whose window covered the pipe.
  @inline(__always)
  mutating func sentAtOnce(wireBytes: Int64, largestWindow: Int64, control: CongestionControl, at now: SimTime) {
    connection.finish(wireBytes: wireBytes, largestWindow: largestWindow, control: control, at: now)
  }

  /// The edge link has sent all that it was given, which the viewer's line has yet to carry.
  mutating func linkSent() { sentWindowBytes = releasedBytes }

  /// Bytes on the wire that windows have released of the present transfer.
  var releasedBytes: Int64 { transfer.map { $0.wireBytes - $0.heldBytes } ?? 0 }

  /// The transfer goes on over another link: of what was released, so many bytes on the wire have not been sent.
  mutating func move<Link: FlowCarrier & ~Copyable>(to link: inout Link, undelivered: Int64, at now: SimTime) {
    guard var transfer else { return }
    sentWindowBytes = transfer.wireBytes - transfer.heldBytes - undelivered
    transfer.move(to: &link, undelivered: undelivered, at: now)
    self.transfer = transfer
  }

  /// The same where all that was released has been sent.
  mutating func forgetFlow() { transfer?.forgetFlow() }

  /// Of what was released, bytes on the wire that a link has yet to send; `nil` if nothing is on it.
  func undelivered<Link: FlowCarrier & ~Copyable>(over link: inout Link, at now: SimTime) -> Int64? {
    guard let transfer, let delivered = link.delivered(transfer.flow, at: now) else { return nil }
    return transfer.wireBytes - transfer.heldBytes - sentWindowBytes - delivered
  }

  /// Payload that the edge has sent by `now`.
  @inline(always)
  func sentBytes<Link: FlowCarrier & ~Copyable>(over link: inout Link, profile: TCPProfile, at now: SimTime) -> Int64 {
    guard let transfer else { return 0 }
    return payload(wire: sentWindowBytes + (link.delivered(transfer.flow, at: now) ?? 0), profile)
  }

  /// The most payload that the edge can have passed on by `now`, if its fetch keeps an even pace.
  @inline(always)
  func fetchedBytes(at now: SimTime) -> Int64 {
    Self.fetchedBytes(of: bytes, from: firstByteAt, to: fetchEnds, at: now)
  }

  static func fetchedBytes(of bytes: Int64, from start: SimTime, to end: SimTime, at now: SimTime) -> Int64 {
    guard end > max(now, start) else { return bytes }
    return Int64(Double(bytes) * max(0, (now - start).seconds) / (end - start).seconds)
  }

  /// What had become of a transfer when it was broken off.
  struct AbortedTransfer {
    /// Payload that had been sent.
    var payload: Int64 = 0
    /// Bytes on the wire of the windows that had been sent whole.
    var windows: Int64 = 0
    /// Bytes on the wire that had been released, and those of them that had been sent.
    var released: Int64 = 0
    var sent: Int64 = 0
  }

  /// Breaks the transfer off.
  mutating func giveUp<Link: FlowCarrier & ~Copyable>(
    on link: inout Link, profile: TCPProfile, at now: SimTime
  ) -> AbortedTransfer {
    phase = .idle
    guard let transfer else { return AbortedTransfer() }
    self.transfer = nil
    let sent = sentWindowBytes + (link.cancel(transfer.flow, at: now) ?? 0)
    return AbortedTransfer(
      payload: payload(wire: sent, profile), windows: sentWindowBytes,
      released: transfer.wireBytes - transfer.heldBytes, sent: sent)
  }

  /// How much of the segment so many bytes on the wire hold.
  @inline(always)
  func payload(wire: Int64, _ profile: TCPProfile) -> Int64 {
    min(bytes, wire * profile.segmentBytes / profile.wireSegmentBytes)
  }

  // MARK: - What the player sees

  /// The transfer as the player sees it half a round trip after the edge.
  @inline(__always)
  func seen(segment: Int, receivedBytes: Int64, roundTrip: SimDuration) -> SegmentTransfer {
    let arrival = firstByteAt + SimDuration(nanoseconds: roundTrip.nanoseconds / 2)
    return SegmentTransfer(
      segment: segment, quality: Int(quality), requestedAt: sentAt, firstByteAt: arrival, receivedBytes: receivedBytes,
      serverTime: max(.zero, arrival - sentAt - roundTrip - queued))
  }
}

/// What a player believes of its network: what it expects of the next download.
struct DownloadForecast: BitwiseCopyable {
  /// Zero before the first download.
  private var kbps: Float = 0
  private var latencyMs: Float = 0

  /// Nothing is known yet.
  init() {}

  /// What the player believes when it chooses.
  init(throughputKbps: Double?, latencyMs: Double) {
    kbps = Float(throughputKbps ?? 0)
    self.latencyMs = Float(latencyMs)
  }

  /// Expected time from request to last byte; `nil` before the first download.
  func milliseconds(bytes: Int64) -> Double? {
    // Beyond an hour a belief is as good as none.
    guard kbps > 0 else { return nil }
    return min(3.6e6, Double(latencyMs) + Double(bytes) * 8 / Double(kbps))
  }
}
