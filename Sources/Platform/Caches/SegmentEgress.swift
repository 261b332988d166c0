import CDNModel
import NetModel
import SimEngine

/// Who asks a tier or a service, and how far away they are.
struct Askers {
  /// One way to the caches below.
  let latency: SimDuration
  /// One way to each edge site: those that stand below, or that ask past a tier which is lost.
  let sites: [SimDuration]

  /// One way to whoever asked.
  func latency(to asker: PartitionIndex) -> SimDuration {
    let number = Int(asker.rawValue)
    return number < sites.count ? sites[number] : latency
  }
}

/// The egress link of a tier above the edge, with the segments that are on it.
///
///     send --> [egress link, max-min fair, capped per fetch] --> sent --> message to the asker
struct SegmentEgress: ~Copyable {
  /// A segment on its way to the partition that asked for it.
  struct Sending: BitwiseCopyable {
    var key: SegmentKey
    var asker: PartitionIndex
    var bytes: Int64
    /// What the asker has when it arrives: the segment, or so many chunks of it.
    var outcome: SegmentReply.Outcome
    fileprivate var flow: FlowID
  }

  /// The tier's events share the link's clock.
  var clock: LinkClock<EgressEvent>
  /// From the arrival of a request to the first byte of the answer since the warm-up.
  let firstByteTimes = SpanHistogram()
  private let askers: Askers
  /// The rate that one fetch reaches at most.
  let fetchRate: BitRate
  private let wholeFetchRate: Int64
  /// Segments on the link, by flow owner.
  private var sending = Slab<Sending>()
  /// Sizes of all segments that began to leave, but for those whose way was broken off, in bytes.
  private var startedBytes: Int64 = 0
  /// Segments whose last byte has left over the link, and their bytes.
  private var delivered = (segments: Int64(0), bytes: Int64(0))
  /// What the tiers below were foretold, up to when, and what it asks of the link between two borders.
  private var foretold = ForetoldTransfers()
  private var foretoldUntil = SimTime.zero
  private var load = LinkLoad()
  /// The least that the link could carry since the last border, in bit/s, its present capacity aside.
  private var leastCapacity = Double.infinity
  /// Whether they had to wait for one another so long that their viewers would have felt it.
  private(set) var isCrowded = false
  /// Whether the link had little room left in the last stretch.
  private(set) var isBusy = false
  /// What it had carried before that, and what it could have, in bytes; the latter of the stretch alone where the tiers
  /// below run ahead.
  private var before = (carried: Int64(0), possible: 0.0)

  /// - Parameters:
  ///   - capacity: what the link is built for.
  ///   - course: what is left of it over the run; `nil` if it always has all.
  ///   - fetchRate: the rate that one fetch reaches at most.
  init(
    capacity: BitRate, course: LinkCourse? = nil, fetchRate: BitRate, askers: Askers, backing: QueueBacking
  ) {
    self.askers = askers
    self.fetchRate = fetchRate
    wholeFetchRate = Int64(fetchRate.bitsPerSecond) + 1
    clock = LinkClock(course ?? LinkCourse(.constant(capacity), faults: []), caps: [fetchRate], backing: backing)
  }

  /// The link's capacity changes.
  mutating func followCourse(at now: SimTime) {
    if now > foretoldUntil { leastCapacity = min(leastCapacity, clock.link.capacity.bitsPerSecond) }
    clock.followCourse(at: now, next: .linkChange)
  }

  /// Plans something that happens at this tier.
  mutating func schedule(_ event: EgressEvent, at time: SimTime) { clock.queue.schedule(event, at: time) }

  /// Begins to send a segment, or chunks of it.
  mutating func send(
    _ key: SegmentKey, bytes: Int64, outcome: SegmentReply.Outcome = .segment, to asker: PartitionIndex, at now: SimTime
  ) {
    let owner = sending.insert(Sending(key: key, asker: asker, bytes: bytes, outcome: outcome, flow: .none))
    sending[owner].flow = clock.link.startFlow(bytes: bytes, capClass: 0, owner: owner, at: now)
    startedBytes += bytes
  }

  /// The last byte of a segment has left: tells its asker, and answers who that is.
  mutating func finish(owner: UInt32, at now: SimTime, _ outbox: inout Outbox) -> PartitionIndex {
    let segment = sending.remove(owner)
    if case .segment = segment.outcome { delivered.segments += 1 }
    delivered.bytes += segment.bytes
    reply(segment.outcome, to: SegmentRequest(key: segment.key), from: segment.asker, at: now, &outbox)
    return segment.asker
  }

  // MARK: - Running ahead

  /// What the tier below was foretold from `start` to `end` follows; some of what it was foretold before is still to leave.
  mutating func beginForetold(from start: SimTime, to end: SimTime) {
    before = (foretold.carriedBytes(by: start), clock.link.capacity.bitsPerSecond / 8 * (end - start).seconds)
    load.restart(from: start, to: end)
    for transfer in foretold.underWay where transfer.isSegment { add(transfer) }
    foretold.settle(by: end)
    foretoldUntil = end
  }

  /// A segment leaves from a moment on, for which somebody has waited so long; `nil` where that is counted elsewhere, or
  /// was mostly waiting for it to be made.
  ///
  /// - Parameter isSegment: whether it is one, and not a manifest.
  @inline(__always)
  mutating func sendForetold(
    bytes: Int64, isSegment: Bool = true, at time: SimTime, after wait: SimDuration? = nil
  ) {
    if let wait { firstByteTimes.counts.add(wait) }
    startedBytes += bytes
    let transfer = ForetoldTransfers.Transfer(
      bytes: bytes, isSegment: isSegment, begins: time, ends: time + fetchRate.time(for: bytes))
    foretold.add(transfer, by: foretoldUntil)
    // A manifest takes microseconds, and would count as a whole step of the load.
    if isSegment { add(transfer) }
  }

  /// Several segments of one size leave, from a moment on.
  @inline(__always)
  mutating func sendForetold(bytes: Int64, from time: SimTime, times: Int, every interval: SimDuration) {
    let length = fetchRate.time(for: bytes)
    var (begins, over) = (time.nanoseconds, 0)
    while over < times, begins &+ length.nanoseconds <= foretoldUntil.nanoseconds {
      load.steps.add(wholeFetchRate, from: begins, to: begins &+ length.nanoseconds)
      (begins, over) = (begins &+ interval.nanoseconds, over &+ 1)
    }
    startedBytes += bytes * Int64(over)
    foretold.count(segments: Int64(over), bytes: bytes * Int64(over))
    if over < times { sendLate(bytes: bytes, from: SimTime(nanoseconds: begins), times: times - over, every: interval) }
  }

  @inline(never)
  private mutating func sendLate(bytes: Int64, from time: SimTime, times: Int, every interval: SimDuration) {
    for place in 0..<times { sendForetold(bytes: bytes, at: time + interval * Int64(place)) }
  }

  @inline(__always)
  private func add(_ transfer: ForetoldTransfers.Transfer) {
    load.add(wholeFetchRate, from: transfer.begins, to: transfer.ends)
  }

  /// Everything has been foretold; looks whether the link had room for it.
  mutating func endForetold() {
    // Who was there before the run asks at its very beginning for what would have been under way.
    let wait = load.longestWait(
      capacity: min(leastCapacity, clock.link.capacity.bitsPerSecond), from: .zero + .seconds(1))
    leastCapacity = .infinity
    isCrowded = wait > LinkLoad.leastNoticedAbove
    isBusy = Double(foretold.carriedBytes(by: foretoldUntil) - before.carried) > Self.busyFrom * before.possible
  }

  /// Use of a link in a stretch from which on fetches may hold one another up.
  private static var busyFrom: Double { 0.6 }

  /// The tiers below ask for what they need, and are not foretold it, from `start` on.
  mutating func beginTurns(at start: SimTime) {
    isCrowded = false
    load.restart(from: start, to: start)
    load.clear()
    before = (clock.link.carriedBytes(at: start), clock.link.possibleBytes(at: start))
  }

  /// That is over.
  mutating func endTurns(at border: SimTime) {
    (foretoldUntil, leastCapacity) = (border, .infinity)
    isBusy =
      Double(clock.link.carriedBytes(at: border) - before.carried)
      > Self.busyFrom * (clock.link.possibleBytes(at: border) - before.possible)
  }

  /// Bytes that the link has carried by `now`.
  fileprivate mutating func carriedBytes(at now: SimTime) -> Int64 {
    clock.link.carriedBytes(at: now) + foretold.carriedBytes(by: now)
  }

  /// Segments whose last byte has left by `now`, and their bytes.
  fileprivate mutating func sent(by now: SimTime) -> (segments: Int64, bytes: Int64) {
    foretold.settle(by: now)
    return (delivered.segments + foretold.segments, delivered.bytes + foretold.sentBytes)
  }

  /// Answers a request.
  func reply(
    _ outcome: SegmentReply.Outcome, to request: SegmentRequest, from asker: PartitionIndex,
    after delay: SimDuration = .zero, at now: SimTime, _ outbox: inout Outbox
  ) {
    outbox.send(
      .answer(SegmentReply(request: request, outcome: outcome)), to: asker, after: askers.latency(to: asker) + delay,
      at: now)
  }

  /// Breaks off everything that is on the link; answers what it was.
  mutating func breakOff(at now: SimTime) -> [Sending] {
    sending.occupied.compactMap { owner in
      guard clock.link.cancel(sending[owner].flow, at: now) != nil else { return nil }
      startedBytes -= sending[owner].bytes
      return sending.remove(owner)
    }
  }

  /// Segments on the link.
  var count: Int { sending.count }

  /// What does not hold of the link, if anything: whatever began to leave has left or is on the link.
  var contradiction: String? {
    if clock.link.activeFlows != count { return "\(clock.link.activeFlows) flows carry \(count) segments" }
    let inFlight = sending.occupied.reduce(foretold.unfinishedBytes) { $0 + sending[$1].bytes }
    if clock.link.completedBytes != delivered.bytes {
      return "\(delivered.bytes) bytes were sent on, not what the link delivered"
    }
    let sentBytes = delivered.bytes + foretold.sentBytes
    guard startedBytes != sentBytes + inFlight else { return nil }
    return "\(startedBytes) bytes were sent, \(sentBytes) arrived, \(inFlight) are in flight"
  }
}

/// The totals of a tier that its egress link counts.
protocol EgressTotals {
  /// Segments whose last byte has left, and their bytes.
  var sent: Int64 { get set }
  var sentBytes: Int64 { get set }
  /// Bytes that the link has carried, and what it could have, with its capacity as it was from moment to moment.
  var carriedBytes: Int64 { get set }
  var possibleBytes: Double { get set }
}

extension EgressTotals {
  /// Takes over what a link has counted by now.
  mutating func takeOver(_ egress: inout SegmentEgress, at now: SimTime) {
    (sent, sentBytes) = egress.sent(by: now)
    carriedBytes = egress.carriedBytes(at: now)
    possibleBytes = egress.clock.link.possibleBytes(at: now)
  }
}
