import CDNModel
import NetModel
import SimEngine

/// The clients of a tier or a service, and the latency to each.
struct DownstreamClients {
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
///     send --> [egress link, max-min fair, capped per fetch] --> finish --> the last byte, as a message to the client
///       '--> sendHead --> the first byte, with the expected time of the last
///
/// A segment that the tier is still fetching is sent at once, and its response ends with the later of flow and fetch.
struct SegmentEgress: ~Copyable {
  /// A segment on its way to the partition that asked for it.
  struct Sending: BitwiseCopyable {
    var key: SegmentKey
    var asker: PartitionIndex
    var bytes: Int64
    /// What the asker has when it arrives: the segment, or so many chunks of it.
    var outcome: SegmentReply.Outcome
    var staleness: Staleness
    /// Audio counts in bytes only.
    var isAudio: Bool
    fileprivate var flow: FlowID
    /// When it would have left at `fullRate`.
    fileprivate var notBefore = SimTime.zero
    /// Whether this tier is still fetching it, so that the end of the flow is not the end of the response.
    var awaitsFetch = false
  }

  /// Names a segment that was put on the link.
  struct Ticket: BitwiseCopyable {
    fileprivate let owner: UInt32
    fileprivate let flow: FlowID
    fileprivate let notBefore: SimTime
  }

  /// The tier's events share the link's clock.
  var clock: LinkClock<EgressEvent>
  /// From the arrival of a request to the first byte of the answer since the warm-up.
  let firstByteTimes = SpanHistogram()
  private let clients: DownstreamClients
  /// The rate that one fetch reaches at most.
  let fetchRate: BitRate
  private let wholeFetchRate: Int64
  /// The rate of a fetch while visits fill the link, whose own fetches are not on it.
  var fullRate: BitRate?
  /// Segments on the link, by flow owner.
  private var sending = Slab<Sending>()
  /// Sizes of all segments that began to leave, but for those whose way was broken off, in bytes.
  private var startedBytes: Int64 = 0
  /// Segments whose last byte has left over the link, and their bytes.
  private var delivered = (segments: Int64(0), bytes: Int64(0))
  /// The transfers of predicted windows, the end of the last one, and their load on the link.
  private var predicted = PredictedTransfers()
  private var predictedUntil = SimTime.zero
  private let load = LinkLoad()
  /// Bits that the link could not carry by the end of the last predicted window.
  private var backlog = 0.0
  /// The least that the link could carry since the last border, in bit/s, its present capacity aside.
  private var leastCapacity = Double.infinity
  /// Whether they had to wait for one another so long that their viewers would have felt it.
  private(set) var isCrowded = false
  /// The mean utilisation of the link in the last window.
  private(set) var utilisation = 0.0
  /// What it had carried before that, and what it could have, in bytes; the latter of the stretch alone where the tiers
  /// below run ahead.
  private var before = (carried: Int64(0), possible: 0.0)

  /// One packet in 8 s, in bit/s.
  private static let leastRate = 1_500.0

  /// - Parameters:
  ///   - link: its capacity over the run.
  ///   - fetchRate: the rate that one fetch reaches at most.
  init(
    _ link: CapacitySchedule, fetchRate: BitRate, clients: DownstreamClients,
    backing: QueueBacking
  ) {
    self.clients = clients
    self.fetchRate = fetchRate
    wholeFetchRate = Int64(fetchRate.bitsPerSecond) + 1
    clock = LinkClock(link, caps: [fetchRate], backing: backing)
  }

  /// The link's capacity changes.
  mutating func applyCapacitySchedule(at now: SimTime) {
    if now > predictedUntil { leastCapacity = min(leastCapacity, clock.link.capacity.bitsPerSecond) }
    clock.applyCapacitySchedule(at: now, next: .linkChange)
  }

  /// Plans something that happens at this tier.
  mutating func schedule(_ event: EgressEvent, at time: SimTime) { clock.queue.schedule(event, at: time) }

  /// Begins to send a segment, or chunks of it.
  @discardableResult
  mutating func send(
    _ key: SegmentKey, bytes: Int64, outcome: SegmentReply.Outcome = .segment, staleness: Staleness = .fresh,
    isAudio: Bool = false, to asker: PartitionIndex, at now: SimTime
  ) -> Ticket {
    let owner = sending.insert(
      Sending(
        key: key, asker: asker, bytes: bytes, outcome: outcome, staleness: staleness, isAudio: isAudio, flow: .none))
    if let fullRate { sending[owner].notBefore = now + fullRate.time(for: bytes) }
    sending[owner].flow = clock.link.startFlow(bytes: bytes, capClass: 0, owner: owner, at: now)
    startedBytes += bytes
    return Ticket(owner: owner, flow: sending[owner].flow, notBefore: sending[owner].notBefore)
  }

  /// Sends the first byte of what was just put on the link, unless no packet would arrive within a player's timeout.
  ///
  /// - Parameter fetchEnds: when this tier expects to have the last byte; `nil` if it has the segment.
  mutating func sendHead(of ticket: Ticket, fetchEnds: SimTime? = nil, at now: SimTime, _ outbox: inout Outbox) {
    sending[ticket.owner].awaitsFetch = fetchEnds != nil
    let segment = sending[ticket.owner]
    guard !segment.isAudio, let rate = clock.link.rate(of: ticket.flow), rate.bitsPerSecond >= Self.leastRate else {
      return
    }
    let end = max(now + rate.time(for: segment.bytes), segment.notBefore, fetchEnds ?? now)
    reply(
      .begins(RemainingTime(end - now)), to: SegmentRequest(key: segment.key), from: segment.asker, at: now, &outbox)
  }

  /// The fetch of a segment that is being sent has ended; the response ends with the later of fetch and flow.
  mutating func fetchEnded(
    _ ticket: Ticket, of request: SegmentRequest, for asker: PartitionIndex, staleness: Staleness, at now: SimTime,
    _ outbox: inout Outbox
  ) {
    guard clock.link.isActive(ticket.flow) else {
      let delay = max(.zero, ticket.notBefore - now)
      return reply(
        .segment, to: SegmentRequest(key: request.key), from: asker, staleness: staleness, after: delay, at: now,
        &outbox)
    }
    sending[ticket.owner].awaitsFetch = false
    sending[ticket.owner].staleness = staleness
  }

  /// The last byte of a segment has left: tells its asker, and answers who that is.
  mutating func finish(owner: UInt32, at now: SimTime, _ outbox: inout Outbox) -> PartitionIndex {
    let segment = sending.remove(owner)
    if case .segment = segment.outcome, !segment.isAudio { delivered.segments += 1 }
    delivered.bytes += segment.bytes
    if segment.awaitsFetch { return segment.asker }
    reply(
      segment.outcome, to: SegmentRequest(key: segment.key), from: segment.asker, staleness: segment.staleness,
      after: max(.zero, segment.notBefore - now), at: now,
      &outbox)
    return segment.asker
  }

  // MARK: - Fast mode

  /// Begins a predicted window; some transfers of the last one are still to leave.
  mutating func beginPredictedWindow(from start: SimTime, to end: SimTime) {
    before = (predicted.carriedBytes(by: start), clock.link.capacity.bitsPerSecond / 8 * (end - start).seconds)
    load.restart(from: start, to: end)
    for transfer in predicted.underWay where transfer.segments > 0 { add(transfer) }
    predicted.settle(by: end)
    predictedUntil = end
  }

  /// A segment leaves from a moment on, for which somebody has waited so long; `nil` where that is counted elsewhere, or
  /// was mostly waiting for it to be made.
  ///
  /// - Parameters:
  ///   - segments: 0 for a manifest; a fill fetches several at once.
  ///   - span: the time over which a fill's segments are spread.
  @inline(__always)
  mutating func sendPredicted(
    bytes: Int64, segments: Int = 1, at time: SimTime, over span: SimDuration = .zero, after wait: SimDuration? = nil
  ) {
    if let wait { firstByteTimes.counts.add(wait, times: max(1, segments)) }
    startedBytes += bytes
    let shortest = fetchRate.time(for: bytes)
    let transfer = PredictedTransfers.Transfer(
      bytes: bytes, segments: Int64(segments),
      rate: span > shortest ? Int64(Double(bytes) * 8 / span.seconds) : wholeFetchRate, begins: time,
      ends: time + max(shortest, span))
    predicted.add(transfer, by: predictedUntil)
    // A manifest takes microseconds, and would count as a whole step of the load.
    if segments > 0 { add(transfer) }
  }

  @inline(__always)
  private func add(_ transfer: PredictedTransfers.Transfer) {
    load.addFetch(transfer.rate, from: transfer.begins, to: transfer.ends)
  }

  /// Validates a predicted window: checks whether the link had room for its transfers.
  mutating func endPredictedWindow() {
    let wait = load.longestWait(capacity: min(leastCapacity, clock.link.capacity.bitsPerSecond), backlog: &backlog)
    leastCapacity = .infinity
    isCrowded = wait > LinkLoad.leastNoticedAbove
    utilisation = Double(predicted.carriedBytes(by: predictedUntil) - before.carried) / max(1e-9, before.possible)
  }

  /// The tiers below send their requests as messages from `start` on.
  mutating func beginExactWindow(at start: SimTime) {
    (isCrowded, backlog) = (false, 0)
    before = (clock.link.carriedBytes(at: start), clock.link.possibleBytes(at: start))
  }

  mutating func endExactWindow(at border: SimTime) {
    (predictedUntil, leastCapacity) = (border, .infinity)
    utilisation =
      Double(clock.link.carriedBytes(at: border) - before.carried)
      / max(1e-9, clock.link.possibleBytes(at: border) - before.possible)
  }

  /// What the link has done by `now`.
  mutating func observe(at now: SimTime) -> EgressObservation {
    predicted.settle(by: now)
    return EgressObservation(
      sent: delivered.segments + predicted.segments, sentBytes: delivered.bytes + predicted.sentBytes,
      carriedBytes: clock.link.carriedBytes(at: now) + predicted.carriedBytes(by: now),
      possibleBytes: clock.link.possibleBytes(at: now))
  }

  /// Answers a request.
  func reply(
    _ outcome: SegmentReply.Outcome, to request: SegmentRequest, from asker: PartitionIndex,
    staleness: Staleness = .fresh, after delay: SimDuration = .zero, at now: SimTime, _ outbox: inout Outbox
  ) {
    outbox.send(
      .answer(SegmentReply(request: request, outcome: outcome, staleness: staleness)), to: asker,
      after: clients.latency(to: asker) + delay,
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
    let inFlight = sending.occupied.reduce(predicted.unfinishedBytes) { $0 + sending[$1].bytes }
    if clock.link.completedBytes != delivered.bytes {
      return "\(delivered.bytes) bytes were sent on, not what the link delivered"
    }
    let sentBytes = delivered.bytes + predicted.sentBytes
    guard startedBytes != sentBytes + inFlight else { return nil }
    return "\(startedBytes) bytes were sent, \(sentBytes) arrived, \(inFlight) are in flight"
  }
}
