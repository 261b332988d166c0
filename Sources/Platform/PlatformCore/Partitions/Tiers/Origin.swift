import BackendModel
import CDNModel
import NetModel
import PlayerModel
import Scenarios
import SimEngine

/// What every tier ends at: the origin, an object store behind one egress link.
///
///     below --ask--> [first byte after `service`] --> egress link (max-min fair, capped per fetch) --answer--> below
typealias Origin = StatePartition<EgressPartition<OriginTier>>

extension EgressPartition where Tier == OriginTier {
  /// The origin of a platform.
  init(
    scenario: Scenario, catalog: Catalog, times: FirstByteTimes, link: CapacitySchedule, scale: PlatformScale,
    directory: PartitionDirectory, run: RunIdentity
  ) {
    let egress = SegmentEgress(
      link,
      fetchRate: scenario.originFetchRate,
      clients: DownstreamClients(
        latency: scenario.cdn.latencyBelowOrigin ?? scenario.network.backhaulLatency,
        sites: scenario.latenciesToOrigin(directory)), backing: run.queue)
    self.init(
      OriginTier(
        OriginService(scenario: scenario, times: times, scale: scale, run: run), catalog: catalog,
        silence: OriginSilence(scenario)),
      behind: egress, "origin", named: "origin", at: directory.origin,
      // Its errors are drawn by `OriginService`.
      health: Health(scenario.health(of: .origin).faults.filter { $0.effect != .errors }),
      service: scenario.services?.objectStore?.firstByte.mean ?? scenario.cdn.origin.service, scenario: scenario,
      run: run)
  }
}

/// What the origin does behind its egress link.
struct OriginTier: EgressTier, ~Copyable {
  private var service: OriginService
  let catalog: Catalog
  private let silence: OriginSilence
  /// What is live; `nil` where nothing is.
  var live: LiveProgramme?
  /// Live segments that somebody has asked for.
  private var liveSegments: Set<SegmentKey> = []
  /// Requests whose first byte has not been sent.
  private var fetchesWaiting = 0
  /// Waits that the tiers below did not predict: those for a store over its rate.
  private var mispredictions = Mispredictions()
  var mispredictedRequests: Int64 { mispredictions.requests + service.queueing.requests }
  var requests = OriginRequests()
  /// The reads of the object store that visits cause in the present window, in time order; `bytes` are those of one.
  var storeReads: ArraySlice<PredictedFetch> = []
  private var totals = OriginCounters()

  init(_ service: consuming OriginService, catalog: Catalog, silence: OriginSilence) {
    self.service = service
    self.silence = silence
    self.catalog = catalog
  }

  // MARK: - Requests

  mutating func handle(
    _ event: EgressEvent, at now: SimTime, _ egress: inout SegmentEgress, _ outbox: inout Outbox
  ) {
    switch event {
    case .slowedDown(let key, let asker, let asked): find(key, for: asker, askedAt: asked, at: now, &egress)
    case .made(let key, let sent, let asker): _ = sendsLive(key, after: Int(sent), to: asker, at: now, &egress, &outbox)
    case .firstByte(let key, let asker):
      fetchesWaiting -= 1
      if sendsLive(key, after: 0, to: asker, at: now, &egress, &outbox) { return }
      requests.countSent(bytes: catalog.bytes(of: key), segments: catalog.isAudio(key) ? 0 : 1)
      let ticket = egress.send(key, bytes: catalog.bytes(of: key), isAudio: catalog.isAudio(key), to: asker, at: now)
      egress.sendHead(of: ticket, at: now, &outbox)
    default: preconditionFailure("this does not happen at the origin")
    }
  }

  mutating func asked(
    _ request: SegmentRequest, by asker: PartitionIndex, at now: SimTime, _ egress: inout SegmentEgress,
    _ outbox: inout Outbox
  ) {
    let isAudio = catalog.isAudio(request.key)
    // Segments wait on a dead link by themselves. An answer without a body takes no capacity, so it is delayed here.
    let silentFor = silence.remaining(at: now)
    if service.fails(at: now) || silentFor > silence.timeout {
      if !isAudio { totals.failures += 1 }
      egress.reply(.failed, to: request, from: asker, after: min(silentFor, silence.timeout), at: now, &outbox)
    } else if request.isConditional {
      // Segments never change once they are published.
      if !isAudio { totals.revalidations += 1 }
      egress.reply(.unchanged, to: request, from: asker, after: silentFor + service.headerTime, at: now, &outbox)
    } else {
      if let live, live.holds(request.key) {
        countLive(request.key, live)
        if silentFor == .zero, refusesEarly(request.key, at: now) {
          totals.notFound += 1
          egress.reply(.missing, to: request, from: asker, after: service.headerTime, at: now, &outbox)
          return
        }
      }
      requests.request(request, at: now)
      fetchesWaiting += 1
      find(request.key, for: asker, askedAt: now, at: now, &egress)
    }
  }

  mutating func countRefusal(of request: SegmentRequest) {
    if !catalog.isAudio(request.key) { totals.failures += 1 }
  }

  private mutating func countLive(_ key: SegmentKey, _ live: LiveProgramme) {
    if live.isManifest(key) {
      totals.manifestRequests += 1
    } else if live.isAdvertising(key) {
      totals.advertisingRequests += 1
    } else {
      totals.liveRequests += 1
      if liveSegments.insert(live.whole(key)).inserted { totals.liveSegments += 1 }
    }
  }

  @inline(always)
  private func bytes(of key: SegmentKey) -> Int64 {
    key.title < catalog.firstLiveTitle ? catalog.bytes(of: key) : live?.bytes(of: key, catalog) ?? 0
  }

  /// Looks for a segment; a store over its rate tells the origin to slow down, which asks again a little later.
  private mutating func find(
    _ key: SegmentKey, for asker: PartitionIndex, askedAt asked: SimTime, at now: SimTime,
    _ egress: inout SegmentEgress
  ) {
    // The limits of the object store count video, which is all that fast mode predicts.
    if catalog.isAudio(key) {
      return egress.schedule(.firstByte(key, for: asker), at: now + service.times.time(of: key))
    }
    guard let firstByte = service.firstByte(of: key, bytes: bytes(of: key), at: now) else {
      egress.schedule(.slowedDown(key, for: asker, askedAt: asked), at: now + OriginService.slowDownPause)
      return
    }
    egress.firstByteTimes.counts.add(firstByte - asked)
    egress.schedule(.firstByte(key, for: asker), at: firstByte)
  }

  mutating func beginWindow() {}

  /// Sends what the tiers below have predicted, in time order, which the store's limits follow.
  mutating func answer(_ fetches: [[PredictedFetch]], _ egress: inout SegmentEgress) {
    var all = Array(fetches.joined())
    all.sort(byTime: \.storeTime)
    for fetch in all {
      readStore(before: fetch.storeTime)
      guard fetch.spanMs == 0 else {
        answer(fill: fetch, &egress)
        continue
      }
      let bytes = fetch.bytes > 0 ? Int64(fetch.bytes) : bytes(of: fetch.key)
      if fetch.key.title < catalog.firstLiveTitle { requests.countSent(bytes: bytes) }
      var firstByte = service.firstByte(of: fetch.key, bytes: bytes, at: fetch.at)
      var asked = fetch.at
      while firstByte == nil {
        asked = asked + OriginService.slowDownPause
        firstByte = service.firstByte(of: fetch.key, bytes: bytes, at: asked)
      }
      if asked > fetch.at { mispredictions.add(requests: 1, wait: asked - fetch.at) }
      let found = firstByte ?? asked
      var leaves = found
      var isSegment = true
      if let live, live.holds(fetch.key) {
        countLive(fetch.key, live)
        isSegment = !live.isManifest(fetch.key)
        if isSegment { leaves = max(found, live.stream(ofTitle: fetch.key.title).ready(segment: fetch.key.segment)) }
      }
      egress.sendPredicted(bytes: bytes, segments: isSegment ? 1 : 0, at: leaves, after: found - fetch.at)
    }
  }

  /// Loads the object store with the reads of the visits; their bytes on the link are counted at the end of the run.
  mutating func readStore(before time: SimTime) {
    while let read = storeReads.first, read.at < time {
      storeReads.removeFirst()
      let found = service.firstBytes(of: read.key, count: Int(read.count), bytes: Int64(read.bytes), at: read.at)
      mispredictions.add(requests: Int64(found.throttled))
    }
  }

  /// Sends the segments that a fill fetches at once.
  private mutating func answer(fill fetch: PredictedFetch, _ egress: inout SegmentEgress) {
    let (bytes, count) = (Int64(fetch.bytes), Int(fetch.count))
    let (wait, throttled) = service.firstBytes(of: fetch.key, count: count, bytes: fetch.meanBytes, at: fetch.storeTime)
    mispredictions.add(requests: Int64(throttled))
    requests.countSent(bytes: bytes, segments: count)
    egress.sendPredicted(bytes: bytes, segments: count, at: fetch.at + wait, over: fetch.span, after: wait)
  }

  // MARK: - Observation

  var draws: UInt64 { service.draws }
  var contradiction: String? { service.contradiction }
  mutating func endWarmup() { service.endWarmup() }

  mutating func snapshot(at now: SimTime) -> OriginSnapshot {
    service.catchUp(to: now)
    return OriginSnapshot(at: now, totals: totals)
  }

  func observe(at now: SimTime) -> CacheObservation { requests.observe() }

  func results(
    _ snapshots: [OriginSnapshot], _ observations: [CacheObservation], _ links: [EgressObservation],
    _ egress: borrowing SegmentEgress, violations: [String]
  ) -> OriginResults {
    OriginResults(
      snapshots: snapshots, observations: observations, links: links, violations: violations,
      firstByteTimes: egress.firstByteTimes.seconds, objectStore: service.objectStore,
      fetchesAtOrigin: fetchesWaiting + egress.count)
  }
}

extension PredictedFetch {
  /// When the object store is asked.
  ///
  /// A fill's segments are asked for together, at a random moment between the first and the last of them. At the
  /// first, all fills would meet the store's rate limit in the first seconds of each window.
  fileprivate var storeTime: SimTime {
    at + span * (Int64(count - 1) * Int64(StreamKey.mixed(key.rawValue) >> 54)) / (Int64(count) << 10)
  }
}
