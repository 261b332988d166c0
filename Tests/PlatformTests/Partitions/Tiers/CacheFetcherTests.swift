@testable import CDNCaches
@testable import CDNModel
import NetModel
import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

/// The cache of every tier, driven without a platform around it.
@Suite("Cache node")
struct CacheFetcherTests {
  private static let above = PartitionIndex(7)
  private static let beyond = PartitionIndex(9)
  private let catalog = Catalog(CatalogInputs(settings: .single, media: TestPlatform.pattern, seed: 1))
  private let key = SegmentKey(title: 0, representation: 1, segment: 2)

  private func node(
    retryAfter: SimDuration? = .seconds(1), servers: Int = 1, timeToLive: SimDuration? = nil, prefetch: Int = 0,
    locks: Bool = false
  ) throws -> CacheFetcher {
    var equipment = CacheEquipment()
    equipment.servers = servers
    equipment.timeToLive = timeToLive?.nanoseconds
    let cache = try CacheServers(equipment, seed: 1) { _ throws(PolicyFailure) in
      try EdgeCache(EdgePolicy("lru"), capacityBytes: 1_000_000_000, tracksMissCauses: true, seed: 1)
    }
    var settings = CacheSettings(diskBytes: 1_000_000_000)
    settings.diskLatency = .milliseconds(3)
    if locks { settings.lockTimeout = 5_000_000_000 }
    let times = FirstByteTimes(mean: .zero, cv: 0, RunIdentity(seed: 1).key(entity: "origin", purpose: "test"))
    let path = FetchPath(latency: .zero, rate: .unlimited, originRate: .unlimited, origin: times, headerTime: .zero)
    defer { withExtendedLifetime(times) {} }
    return CacheFetcher(
      CacheContent(cache, settings: settings, catalog: catalog, sample: .everything, parent: nil, path: path),
      settings: CacheNodeSettings(retryAfter: retryAfter, prefetch: SegmentPrefetch(depth: prefetch)),
      upstream: Upstream(Self.above, latency: .milliseconds(10), beyond: (Self.beyond, .milliseconds(30))))
  }

  private func sent(_ outbox: inout Outbox) -> [PlatformMessage] {
    var messages: [PlatformMessage] = []
    outbox.take { messages.append($0) }
    return messages
  }

  private func served(_ node: CacheFetcher) -> [UInt32] {
    var waiters: [UInt32] = []
    while let waiter = node.nextServed() { waiters.append(waiter) }
    return waiters
  }

  @Test("requests for a segment in flight share one fetch, and later ones are read from disk")
  func coalescing() throws {
    let node = try node()
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    #expect(node.ask(request, waiter: 4, at: .zero, &outbox).source == .fetch)
    #expect(
      node.ask(request, waiter: 5, at: .zero, &outbox).source == .coalesced && node.counters.tally[.coalesced] == 1)
    #expect(node.ask(request, waiter: 6, at: .zero, &outbox).readyAfter == nil)
    node.leave(key, waiter: 5)
    let messages = sent(&outbox)
    #expect(messages.count == 1 && messages[0].to == Self.above && messages[0].at == SimTime.zero + .milliseconds(10))
    guard case .serves = node.receive(SegmentReply(request: request, outcome: .segment), at: .zero, &outbox) else {
      Issue.record("an answer serves")
      return
    }
    #expect(served(node) == [4, 6])
    let hit = node.ask(request, waiter: 7, at: .zero, &outbox)
    #expect(hit.outcome?.isHit == true && hit.source == .disk && hit.readyAfter == .milliseconds(3))
    #expect(node.contradiction == nil && sent(&outbox).isEmpty)
  }

  @Test(
    "waiters get the first byte of a fetch at once and stay for the last; behind a lock only the first does",
    arguments: [false, true])
  func streaming(locks: Bool) throws {
    let node = try node(locks: locks)
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    for waiter in UInt32(1)...3 { _ = node.ask(request, waiter: waiter, at: .zero, &outbox) }
    _ = node.answered(SegmentReply(request: request, outcome: .begins(RemainingTime(.seconds(2)))), at: .zero, &outbox)
    #expect(served(node) == (locks ? [1] : [1, 2, 3]))
    #expect(node.endOfStream(of: key).map { abs($0.seconds - 2) < 0.05 } == (locks ? nil : true))
    node.leave(key, waiter: 2)
    _ = node.receive(SegmentReply(request: request, outcome: .segment), at: .zero, &outbox)
    #expect(served(node) == [1, 3] && node.endOfStream(of: key) == nil && node.contradiction == nil)
  }

  @Test("a failed fetch fails all six waiting requests, as in Varnish")
  func failedFetch() throws {
    let node = try node(retryAfter: nil)
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    for waiter in UInt32(1)...6 { _ = node.ask(request, waiter: waiter, at: .zero, &outbox) }
    _ = node.answered(SegmentReply(request: request, outcome: .failed), at: .zero, &outbox)
    #expect(served(node) == [1, 2, 3, 4, 5, 6] && sent(&outbox).count == 1)
    #expect(node.fetchesInFlight == 0 && node.contradiction == nil)
  }

  @Test("behind the lock of nginx, a failed fetch fails one of six requests, and the next fetch serves five")
  func failedFetchBehindLock() throws {
    let node = try node(retryAfter: nil, locks: true)
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    for waiter in UInt32(1)...6 { _ = node.ask(request, waiter: waiter, at: .zero, &outbox) }
    _ = node.answered(SegmentReply(request: request, outcome: .failed), at: .zero, &outbox)
    #expect(served(node) == [1] && sent(&outbox).count == 2 && node.contradiction == nil)
    _ = node.receive(SegmentReply(request: request, outcome: .segment), at: .zero, &outbox)
    #expect(served(node) == [2, 3, 4, 5, 6] && node.fetchesInFlight == 0 && node.contradiction == nil)
  }

  @Test("a request that has left the lock gets the error of its own fetch, and the lock keeps its pace")
  func failedFetchAfterLockTimeout() throws {
    let node = try node(retryAfter: nil, locks: true)
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    for waiter in UInt32(1)...4 { _ = node.ask(request, waiter: waiter, at: .zero, &outbox) }
    node.lockExpires(request, waiter: 4, at: .zero, &outbox)
    var failed: [UInt32] = []
    for _ in 0..<2 {
      _ = node.answered(SegmentReply(request: request, outcome: .failed), at: .zero, &outbox)
      failed += served(node)
    }
    #expect(failed.sorted() == [1, 4] && node.fetchesInFlight == 1 && node.contradiction == nil)
  }

  @Test("a question about a segment that is not here is passed on, and answered to who asked it")
  func questions() throws {
    let node = try node(retryAfter: nil)
    var outbox = Outbox(of: PartitionIndex(0))
    let question = SegmentRequest(key: key, isConditional: true)
    #expect(node.ask(question, waiter: 1, at: .zero, &outbox).source == .confirmation)
    // Who needs the bytes joins the question, and has to wait for a fetch after it.
    #expect(node.ask(SegmentRequest(key: key), waiter: 2, at: .zero, &outbox).source == .coalesced)
    _ = node.receive(SegmentReply(request: question, outcome: .unchanged), at: .zero, &outbox)
    #expect(served(node) == [1])
    #expect(sent(&outbox).count == 2)
    _ = node.receive(SegmentReply(request: SegmentRequest(key: key), outcome: .segment), at: .zero, &outbox)
    #expect(served(node) == [2] && node.contradiction == nil)
  }

  @Test("a stored segment past its time is confirmed, and served from disk afterwards")
  func expiry() throws {
    let node = try node(timeToLive: .seconds(10))
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    _ = node.ask(request, waiter: 1, at: .zero, &outbox)
    _ = node.receive(SegmentReply(request: request, outcome: .segment), at: .zero, &outbox)
    #expect(served(node) == [1])
    #expect(node.ask(request, waiter: 1, at: .seconds(9), &outbox).readyAfter != nil)
    #expect(node.ask(request, waiter: 1, at: .seconds(11), &outbox).source == .confirmation)
    let question = SegmentRequest(key: key, isConditional: true)
    _ = node.receive(SegmentReply(request: question, outcome: .unchanged), at: .seconds(12), &outbox)
    #expect(served(node) == [1])
    #expect(node.ask(request, waiter: 1, at: .seconds(21), &outbox).readyAfter != nil)
  }

  @Test("past a lost parent the tier above is asked; what the origin failed to give is asked for again, or given up")
  func refusals() throws {
    let node = try node()
    var outbox = Outbox(of: PartitionIndex(0))
    let request = SegmentRequest(key: key)
    _ = node.ask(request, waiter: 1, at: .zero, &outbox)
    guard case .waits = node.receive(SegmentReply(request: request, outcome: .lost), at: .zero, &outbox) else {
      Issue.record("a lost parent is passed")
      return
    }
    #expect(sent(&outbox).map(\.to) == [Self.above, Self.beyond])
    guard
      case .asksAgain(let wait) = node.receive(SegmentReply(request: request, outcome: .failed), at: .zero, &outbox)
    else {
      Issue.record("a failed origin is asked again")
      return
    }
    #expect(wait == .seconds(1))
    node.askAgain(request, at: .seconds(1), &outbox)
    #expect(sent(&outbox).count == 1)
    node.leave(key, waiter: 1)
    node.askAgain(request, at: .seconds(2), &outbox)
    #expect(sent(&outbox).isEmpty && node.counters.fetchesGivenUp == 1 && node.contradiction == nil)
    // A cache between tiers tells those who wait instead.
    let middle = try self.node(retryAfter: nil)
    _ = middle.ask(request, waiter: 3, at: .zero, &outbox)
    guard case .refuses = middle.receive(SegmentReply(request: request, outcome: .failed), at: .zero, &outbox) else {
      Issue.record("a middle tier refuses")
      return
    }
    #expect(served(middle) == [3] && middle.contradiction == nil)
  }

  @Test("what lies ahead of a request is fetched for nobody, and counted as used once it is asked for")
  func prefetch() throws {
    let node = try node(prefetch: 2)
    var outbox = Outbox(of: PartitionIndex(0))
    _ = node.ask(
      SegmentRequest(key: SegmentKey(title: 0, representation: 0, segment: 0)), waiter: 1, at: .zero, &outbox)
    let ahead = min(2, catalog.segments(ofTitle: 0) - 1)
    #expect(sent(&outbox).count == 1 + ahead)
    for segment in 0...ahead {
      let request = SegmentRequest(key: SegmentKey(title: 0, representation: 0, segment: segment))
      _ = node.receive(SegmentReply(request: request, outcome: .segment), at: .zero, &outbox)
    }
    if ahead > 0 {
      let next = SegmentKey(title: 0, representation: 0, segment: 1)
      #expect(node.ask(SegmentRequest(key: next), waiter: 1, at: .zero, &outbox).outcome?.isHit == true)
      #expect(node.observe(at: .zero).counted[.prefetchUsedBytes] == catalog.bytes(of: next))
    }
  }
}

extension CacheFetcher {
  /// Takes an answer as exact mode does.
  fileprivate func receive(_ reply: SegmentReply, at now: SimTime, _ outbox: inout Outbox) -> Consequence {
    let consequence = answered(reply, at: now, &outbox)
    keep(reply, at: now, &outbox)
    return consequence
  }
}
