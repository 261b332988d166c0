import CDNModel
import NetModel
import Scenarios
import SimEngine

/// A cache between edge sites and origin, a partition of its own: a regional cache, or the origin shield.
///
///     below --ask--> [cache node] -- ready --> egress link --answer--> below
///                        |   ^
///                        '---'--- above
typealias TierCache = StatePartition<EgressPartition<CacheTier>>

/// Where a cache stands among the tiers.
struct TierPosition {
  /// `regional-3` or `shield`, in tables and in the names of random streams.
  let name: String
  /// The cache itself.
  let address: PartitionIndex
  /// The way to the tier that it asks.
  let upstream: Upstream
  /// Who asks it.
  let askers: Askers
  /// When it is lost.
  let outages: [Outage]
  /// Share of the whole cache's link that is simulated.
  let keptShare: Double
}

extension EgressPartition where Tier == CacheTier {
  /// A cache of the middle tiers.
  init(
    _ position: TierPosition, scenario: Scenario, settings: MidTierSettings, catalog: Catalog,
    cache: consuming CacheServers, run: RunIdentity
  ) {
    var egress = SegmentEgress(
      capacity: BitRate(bitsPerSecond: Double(settings.linkBitsPerSecond) * position.keptShare),
      fetchRate: BitRate(bitsPerSecond: Double(scenario.network.fetchBitsPerSecond)), askers: position.askers,
      backing: run.queue)
    for outage in position.outages {
      egress.schedule(.fails(losesContent: outage.losesContent), at: outage.start)
      egress.schedule(.returns, at: outage.end)
    }
    let node = CacheNode(
      cache, catalog: catalog,
      settings: CacheNodeSettings(diskBytes: settings.cache.diskBytes, diskLatency: settings.cache.diskLatency),
      upstream: position.upstream)
    self.init(
      CacheTier(name: position.name, catalog: catalog, node: node), behind: egress, "regional", named: position.name,
      at: position.address, scenario: scenario, run: run)
  }
}

/// What a cache of the middle tiers does behind its egress link.
struct CacheTier: EgressTier, ~Copyable {
  /// A request of the tier below, from its arrival to its answer.
  private struct Open: BitwiseCopyable {
    var request: SegmentRequest
    var asker: PartitionIndex
    var arrivedAt: SimTime
    /// Whether the asker has been refused in the meantime.
    var isRefused = false
  }

  private let name: String
  let catalog: Catalog
  var node: CacheNode
  /// The live segments; `nil` where nothing is live.
  var live: LiveRelay?
  /// The same where fetches are worked out and not asked.
  var liveHoldings: LiveHoldings?
  /// Requests that have not been answered.
  private var open = Slab<Open>()
  /// Questions whether a segment has changed, and requests of the tier below that were refused.
  private var confirmationsAsked: Int64 = 0
  var refusals: Int64 = 0

  init(name: String, catalog: Catalog, node: consuming CacheNode) {
    self.name = name
    self.catalog = catalog
    self.node = node
  }

  // MARK: - Requests

  mutating func handle(
    _ event: EgressEvent, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    switch event {
    case .answered(let reply): answered(reply, at: now, &egress, &outbox)
    case .read(let number): serve(number, at: now, &egress, &outbox)
    case .fails(let losesContent): fails(losesContent: losesContent, at: now, &egress, &outbox)
    case .returns: node.restore(node.allServers)
    default: preconditionFailure("this does not happen at a cache")
    }
  }

  mutating func asked(
    _ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if live?.programme.holds(request.key) == true {
      return askedLive(request.key, by: asker, at: now, &egress, &outbox)
    }
    let number = open.insert(Open(request: request, asker: asker, arrivedAt: now))
    guard node.isUp else {
      refuse(number, .lost, at: now, &egress, &outbox)
      open.remove(number)
      return
    }
    if request.isConditional { confirmationsAsked += 1 }
    guard let wait = node.ask(request, waiter: number, at: now, &outbox).readyAfter else { return }
    if wait > .zero {
      egress.schedule(.read(number), at: now + wait)
    } else {
      serve(number, at: now, &egress, &outbox)
    }
  }

  private mutating func answered(
    _ reply: SegmentReply, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    if live?.programme.holds(reply.request.key) == true { return answeredLive(reply, at: now, &egress, &outbox) }
    switch node.answered(reply, at: now, &outbox) {
    case .serves: while let number = node.nextServed() { serve(number, at: now, &egress, &outbox) }
    case .refuses:
      while let number = node.nextServed() {
        refuse(number, reply.outcome, at: now, &egress, &outbox)
        node.finish(waiter: number)
        open.remove(number)
      }
    case .asksAgain, .waits: preconditionFailure("a cache of the middle tiers passes refusals on")
    }
  }

  /// Answers a request: with the segment, or with the word that it has not changed.
  private mutating func serve(
    _ number: UInt32, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    node.finish(waiter: number)
    let answered = open.remove(number)
    if answered.isRefused { return }
    egress.firstByteTimes.counts.add(now - answered.arrivedAt)
    if answered.request.isConditional {
      egress.reply(.unchanged, to: answered.request, from: answered.asker, at: now, &outbox)
    } else {
      let key = answered.request.key
      egress.send(key, bytes: catalog.bytes(of: key), to: answered.asker, at: now)
    }
  }

  private mutating func refuse(
    _ number: UInt32, _ outcome: SegmentReply.Outcome, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    if open[number].isRefused { return }
    open[number].isRefused = true
    refusals += 1
    egress.reply(outcome, to: open[number].request, from: open[number].asker, at: now, &outbox)
  }

  /// The cache is lost with everything that it was about to send; whoever waited is told, and asks elsewhere.
  private mutating func fails(
    losesContent: Bool, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    guard !node.fail(node.allServers, losesContent: losesContent).isEmpty else { return }
    // Who waits for more of a live segment than the chunks on the link is told below.
    for segment in egress.breakOff(at: now) where segment.outcome == .segment {
      refusals += 1
      egress.reply(.lost, to: SegmentRequest(key: segment.key), from: segment.asker, at: now, &outbox)
    }
    failLive(at: now, &egress, &outbox)
    // What they wait for will still arrive, or be read, with nobody left to have it.
    for number in open.occupied { refuse(number, .lost, at: now, &egress, &outbox) }
  }

  // MARK: - Running ahead

  /// How fetches from above fare, for those who ask from below to work out theirs.
  mutating func foresee(by course: FetchCourse) { node.foresight.course = course }

  mutating func setAsksAbove(_ asks: Bool) { node.foresight.asksAbove = asks }

  /// What a cache below needs to know of this one; `nil` where it cannot be foretold.
  var source: FetchCourse.Source? {
    guard let content = node.servers.dated, let course = node.foresight.course else { return nil }
    return .cache(content, placed: node.servers.placed(on: 0), diskLatency: node.diskLatency, beyond: course)
  }

  /// Fetches from above what the tier below was foretold and is not here.
  mutating func answer(
    _ fetches: [[ForetoldFetch]], _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    guard let content = node.servers.dated, let course = node.foresight.course else {
      preconditionFailure("nobody is foretold what this cache does")
    }
    let dates = content.dates
    for foretold in answerLive(fetches, &egress) {
      for index in foretold.indices {
        // Each lies somewhere else in a large table.
        if index + 12 < foretold.count {
          dates.prefetch(foretold[index + 12].key, in: .files)
          dates.prefetch(foretold[index + 8].key, in: .pages)
          catalog.prefetch(title: foretold[index + 8].key.title)
          dates.prefetch(foretold[index + 4].key, in: .dates)
        }
        var fetch = foretold[index]
        while fetch.count > 0 { fetch.removeFirst(answerRow(of: fetch, from: content, by: course, &egress)) }
      }
    }
  }

  /// Sends the first segments of a fetch, as many as are all here or all missing; answers how many.
  @inline(__always)
  private mutating func answerRow(
    of fetch: ForetoldFetch, from content: DatedContent, by course: FetchCourse, _ egress: inout SegmentEgress
  ) -> Int {
    let row = content.dates.row(from: fetch.key, atMost: fetch.count)
    let isPlaced = node.servers.isPlaced(fetch.key)
    let date = content.date(of: fetch.time(of: row.count / 2).nanoseconds)
    var (size, total) = (catalog.sizes(from: fetch.key), Int64(0))
    if isPlaced || row.isResident {
      let (period, disk) = (min(row.count, catalog.patternLength), node.diskLatency)
      let (rounds, last) = row.count == period ? (0, period) : (row.count - 1).quotientAndRemainder(dividingBy: period)
      // Those of one size together.
      for place in 0..<period {
        let (bytes, times) = (size.bytes, place <= last ? rounds + 1 : rounds)
        egress.sendForetold(
          bytes: bytes, from: fetch.time(of: place) + disk, times: times, every: fetch.interval * Int64(period))
        total += bytes * Int64(times)
        size.step()
      }
      if !isPlaced { content.touch(row, date: date) }
      node.foresight.found(ForetoldFetch(key: fetch.key, at: fetch.at, count: row.count, interval: fetch.interval))
      node.count(isPlaced ? .pinnedHit : .reactiveHit, requests: row.count, bytes: total)
      egress.firstByteTimes.counts.add(disk, times: row.count)
    } else {
      for place in 0..<row.count {
        let bytes = size.bytes
        let wait = course.time(for: fetch.key.advanced(by: place), bytes: bytes)
        egress.sendForetold(bytes: bytes, at: fetch.time(of: place) + wait, after: wait)
        total += bytes
        size.step()
      }
      node.fetch(row, missingIn: content, bytes: total, date: date, at: fetch.at, interval: fetch.interval)
    }
    return row.count
  }

  // MARK: - Observation

  var draws: UInt64 { 0 }
  var contradiction: String? { node.contradiction }
  mutating func endWarmup() {}

  mutating func snapshot(at now: SimTime, _ egress: inout SegmentEgress) -> RegionalSnapshot {
    node.settleCounters()
    var totals = RegionalCounters()
    totals.takeOver(node)
    totals.takeOver(&egress, at: now)
    totals.confirmationsAsked = confirmationsAsked
    totals.refusals = refusals
    return RegionalSnapshot(at: now, totals: totals, residentBytes: node.servers.residentBytes)
  }

  func results(
    _ snapshots: [RegionalSnapshot], _ egress: borrowing SegmentEgress, violations: [String]
  ) -> RegionalResults {
    RegionalResults(
      name: name, snapshots: snapshots, firstByteTimes: egress.firstByteTimes.seconds, violations: violations)
  }
}
