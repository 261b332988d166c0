import CDNModel
import NetModel
import PlayerModel
import SimEngine

/// The link over which one site gets its misses and fills, where that has a capacity.
///
///     response of the tier above --> [link, max-min fair] --> the site's cache
///
/// Like a tier that streams a miss, it passes the first byte on at once, and ends with the later of its flow and the response.
final class Backhaul {
  let capacity: BitRate
  var egress: SegmentEgress
  /// What it has carried in the windows in which visits filled it.
  private(set) var fullLinkBytes = 0.0
  private let catalog: Catalog
  private let live: LiveProgramme?
  /// The responses that have passed it.
  private var passed: Outbox
  /// The flows of the responses that have begun, the oldest first.
  private var streams: [SegmentKey: [SegmentEgress.Ticket]] = [:]
  /// The chunks that have come of unfinished live segments.
  private var chunks: [SegmentKey: Int] = [:]
  private var now = SimTime.zero
  /// The time of the last `backhaulSent` that was planned.
  private var wakesAt = SimTime.distantFuture

  init(site: Int, capacity: BitRate, fetchRate: BitRate, catalog: Catalog, live: LiveProgramme?, backing: QueueBacking)
  {
    self.capacity = capacity
    self.catalog = catalog
    self.live = live
    passed = Outbox(of: PartitionIndex(site))
    egress = SegmentEgress(
      CapacitySchedule(.constant(capacity), faults: []), fetchRate: min(fetchRate, capacity),
      clients: DownstreamClients(latency: .zero, sites: []), backing: backing)
  }

  /// The rate that each flow may have now, in bit/s.
  var fairShare: Double { capacity.bitsPerSecond / Double(max(1, egress.count)) }

  /// Takes a response, or only lets time pass; calls `plan` with the events that follow.
  func pass(_ reply: SegmentReply?, at time: SimTime, plan: (SiteEvent, SimTime) -> Void) {
    advance(to: time)
    if let reply, !send(reply) { plan(.response(reply), now) }
    passed.take { message in
      if case .answer(let reply) = message.body { plan(.response(reply), max(now, message.at)) }
    }
    let next = egress.clock.nextTime()
    guard next < .distantFuture, next < wakesAt || wakesAt <= now else { return }
    wakesAt = next
    plan(.backhaulSent, next)
  }

  private func advance(to time: SimTime) {
    now = max(now, time)
    while case .completed(let owner, let end)? = egress.clock.next(before: now + .nanoseconds(1)) {
      _ = egress.finish(owner: owner, at: end, &passed)
    }
  }

  /// Puts a response on the link; returns `false` for one without a segment, which passes at once.
  private func send(_ reply: SegmentReply) -> Bool {
    let (key, site) = (reply.request.key, passed.address)
    guard live?.isManifest(key) != true else { return false }
    switch reply.outcome {
    case .begins(let rest):
      let ticket = egress.send(key, bytes: bytes(of: key), to: site, at: now)
      egress.sendHead(of: ticket, fetchEnds: now + rest.duration, at: now, &passed)
      streams[key, default: []].append(ticket)
    case .segment, .chunks:
      if let ticket = takeStream(of: key) {
        egress.fetchEnded(ticket, of: reply.request, for: site, staleness: reply.staleness, at: now, &passed)
      } else {
        egress.send(
          key, bytes: newBytes(in: reply), outcome: reply.outcome, staleness: reply.staleness, to: site, at: now)
      }
    case .lost, .failed:
      _ = takeStream(of: key)
      chunks[key] = nil
      return false
    case .missing, .unchanged: return false
    }
    return true
  }

  private func takeStream(of key: SegmentKey) -> SegmentEgress.Ticket? {
    guard var tickets = streams.removeValue(forKey: key) else { return nil }
    let first = tickets.removeFirst()
    if !tickets.isEmpty { streams[key] = tickets }
    return first
  }

  private func bytes(of key: SegmentKey) -> Int64 { live?.bytes(of: key, catalog) ?? catalog.bytes(of: key) }

  /// The bytes of a response that are not in the earlier chunks of its segment.
  private func newBytes(in reply: SegmentReply) -> Int64 {
    let key = reply.request.key
    guard let live, live.holds(key) else { return bytes(of: key) }
    let stream = live.stream(ofTitle: key.title)
    let known = chunks.removeValue(forKey: key) ?? 0
    var reached = stream.chunksPerSegment
    if case .chunks(let count) = reply.outcome {
      reached = Int(count)
      chunks[key] = max(known, reached)
    }
    return max(1, stream.bytes(ofChunks: min(known, reached - 1), upTo: reached, segment: bytes(of: key)))
  }

  // MARK: - Fast mode

  /// Checks whether the link had room for the fetches and fills of a predicted window.
  func carry(_ fetches: [PredictedFetch], fills: [FillTransfer], in window: Range<SimTime>) {
    egress.beginPredictedWindow(from: window.lowerBound, to: window.upperBound)
    for fetch in fetches where live?.isManifest(fetch.key) != true {
      egress.sendPredicted(bytes: fetch.bytes > 0 ? Int64(fetch.bytes) : bytes(of: fetch.key), at: fetch.at)
    }
    for fill in fills {
      egress.sendPredicted(bytes: fill.bytes, segments: fill.count, at: fill.at, over: fill.duration)
    }
    egress.endPredictedWindow()
  }

  /// Takes over the fetch rate of a window of a run with visits.
  func beginWindow(on link: SampledUpstreamLink) {
    egress.fullRate = link.fullRate.map { BitRate(bitsPerSecond: $0) }
    if link.fullRate != nil { fullLinkBytes += link.possibleBytes }
  }

  func beginExactWindow(at start: SimTime) {
    advance(to: start - .nanoseconds(1))
    egress.beginExactWindow(at: start)
  }
}

extension EdgeSiteState {
  mutating func passBackhaul(_ reply: SegmentReply?, at now: SimTime) {
    guard let backhaul else { return }
    backhaul.pass(reply, at: now) { event, time in audience.clock.queue.schedule(event, at: time) }
  }
}
