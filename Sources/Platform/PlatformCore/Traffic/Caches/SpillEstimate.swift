import CDNModel
import Scenarios
import SimEngine

/// Estimates the misses that spill-over between the servers of a cache (`load_factor`) would add to a cache run.
///
/// It follows the loads of the servers as `LoggedLoads` does, and the copies that spilled requests leave, but changes
/// nothing in the cache. It ignores the disk space of these copies.
final class SpillEstimate {
  /// The servers that have a segment which has spilled, and the value of `storedBytes` when it last did.
  private struct Copies: BitwiseCopyable {
    var servers: UInt64
    var usedAt: Int64
  }

  /// The additional bytes that this cache would fetch, and those of them that the origin would send, scaled from the sample.
  private(set) var (missedBytes, originBytes): (Int64, Int64) = (0, 0)
  /// It follows the requests from the first time on, and counts from the second.
  private var start = (following: SimTime.distantFuture, counting: SimTime.distantFuture)
  private let loadFactor: Double
  private let hasReplicas: Bool
  /// A copy is evicted once so many bytes have been stored after it.
  private let reactiveBytes: Int64
  private var storedBytes: Int64 = 0
  private var copies = SegmentTable<Copies>()
  private var loads: [Int]
  /// The latest end first.
  private var inFlight: [(end: SimTime, server: Int)] = []

  /// `nil` if no request can spill.
  init?(_ settings: CacheSettings) {
    guard Double(settings.servers) > settings.loadFactor else { return nil }
    (loadFactor, reactiveBytes) = (settings.loadFactor, settings.reactiveBytes)
    hasReplicas = settings.equipment.replicaShare > 0
    loads = Array(repeating: 0, count: settings.servers)
  }

  /// The estimate covers the last measured day of a run, which bounds its cost.
  static func firstWindow(of windows: CacheRunWindows, warmup: SimDuration) -> Int {
    windows.index(at: max(.zero + warmup, windows.ends[windows.ends.count - 1] - .day)) ?? 0
  }

  func count(from time: SimTime) { start = (time - .seconds(3_600), time) }

  func add(_ request: LoggedRequest, bytes: Int64, _ answer: CacheAnswer, at cache: CacheContent) {
    guard request.at >= start.following, answer.server != CacheAnswer.noServer else { return }
    while let last = inFlight.last, last.end <= request.at { loads[inFlight.removeLast().server] -= 1 }
    let (key, holder, rate) = (request.key, Int(answer.server), Int64(cache.sample.rate))
    let isReplica = { (server: Int) in self.hasReplicas && cache.servers.placed(on: server).contains(key) }
    let taker = taker(of: key, from: holder, in: cache, preferring: isReplica)
    let known = copies[key].flatMap { storedBytes - $0.usedAt < reactiveBytes ? $0 : nil }
    let holders = !answer.outcome.isHit ? 0 : known?.servers ?? Self.bit(holder)
    let isHit = holders & Self.bit(taker) != 0 || taker != holder && isReplica(taker)
    if taker != holder || known != nil && !isHit {
      copies.set(Copies(servers: holders | Self.bit(taker), usedAt: storedBytes), for: key)
    }
    var wait = answer.isInMemory ? .zero : cache.diskLatency
    if !isHit {
      let isAbove = sequence(first: cache, next: \.parent).dropFirst().contains { $0.servers.contains(key) }
      wait = cache.path.time(.fetch, key, bytes: bytes, UpstreamAnswers(first: isAbove ? .disk : .fetch, then: .init()))
      storedBytes += bytes * rate
      if answer.outcome.isHit, request.at >= start.counting {
        missedBytes += bytes * rate
        if !isAbove { originBytes += bytes * rate }
      }
    }
    guard cache.sample.isVideo(key) else { return }
    let end = request.at + (wait + request.transferTime) * rate
    loads[taker] += 1
    inFlight.insert((end, taker), at: inFlight.partitioningIndex { $0.end <= end })
  }

  private static func bit(_ server: Int) -> UInt64 { 1 << UInt64(server % 64) }

  /// The holder if it is below the bound, and else another server, in an order that is fixed for the segment.
  private func taker(of key: SegmentKey, from holder: Int, in cache: CacheContent, preferring hasCopy: (Int) -> Bool)
    -> Int
  {
    let bound = Int((loadFactor * Double(inFlight.count + 1) / Double(max(1, cache.servers.upCount))).rounded(.up))
    guard loads[holder] >= bound else { return holder }
    let first = Int(StreamKey.mixed(key.rawValue) % UInt64(loads.count))
    let open = loads.indices.map { ($0 + first) % loads.count }.filter { loads[$0] < bound && cache.servers.isUp($0) }
    return open.first(where: hasCopy) ?? open.first ?? holder
  }
}

extension PlatformTraffic {
  /// The share of the origin's traffic that is missing because no request spills.
  var missingSpillShare: Double {
    guard spilledBytes > 0 else { return 0 }
    let counted = atOrigin.transfers[SpillEstimate.firstWindow(of: windows, warmup: scenario.warmup)...]
    return Double(spilledBytes) / Double(counted.reduce(spilledBytes) { $0 + $1.bytes })
  }

  /// By how much the byte hit ratio of the sites is too high for that reason.
  var spilledHitShare: Double {
    guard spilledEdgeBytes > 0 else { return 0 }
    let first = SpillEstimate.firstWindow(of: windows, warmup: scenario.warmup)
    let counted = topology.sites.compactMap { caches[$0] }.flatMap { $0.windows[first...] }
    return Double(spilledEdgeBytes) / Double(max(spilledEdgeBytes, counted.reduce(0) { $0 + $1.requested.bytes }))
  }
}
