import CDNModel
import Scenarios
import SimEngine

/// One number for each link on the way from a place to the origin, the nearest first; the last is for the backhaul.
typealias ByHop = SIMD4<Double>

/// The tier that had the last sample of a file when a visit requested it.
///
/// That sample stands for the rest of the file, but a later lookup would only find what the visit itself has fetched.
struct LastSample: BitwiseCopyable {
  var file = UInt8.max
  var tier: UInt8 = 0
}

/// The way from a site or a provider to the origin, on which visits look up where their segments come from.
///
/// It changes between windows only, and a lookup changes no cache.
final class FetchRoute: @unchecked Sendable {
  /// Where some successive segments of a file come from.
  struct Source: BitwiseCopyable {
    /// 0 for the place's own cache.
    var tier: UInt8 = 0
    /// A bit for each hop that their bytes cross.
    var hops: UInt8 = 0
    var needsOrigin = false
    /// The highest tier that is asked, if only whether a copy is current.
    var reached: UInt8 = 0
    /// The first segment for which this does not hold.
    var end: Int32 = 0

    var crossed: ByHop { ByHop(Double(hops & 1), Double(hops >> 1 & 1), Double(hops >> 2 & 1), Double(hops >> 3 & 1)) }
  }

  /// The place's own cache, then those above it.
  let caches: [CacheContent]
  /// The link of each hop, as an index into the middle tiers and the origin.
  let links: [Int]
  /// The index of its backhaul, which comes behind the other links; `nil` if that is unlimited.
  let backhaul: Int?
  /// All of these, each with its place in a `ByHop`.
  let hops: [(lane: Int, link: Int)]
  let prefetchDepth: Int
  private static let backhaulLane = 3
  /// More nanoseconds than a title has segments, so that each draw has a time of its own.
  private static let drawStep = SimDuration.milliseconds(1)
  let catalog: Catalog
  let sample: SegmentSample
  /// The time to the first byte from each tier, in seconds, without the origin's own time.
  private var latencies = ByHop.zero
  private let originTimes: FirstByteTimes

  /// Whether the visits here are looked up in this window, and whether they keep their `LastSample` for a later one.
  var isWatched = false
  var notesSamples = false
  /// A bit for each hop that is asked for more than it carries.
  var shortHops: UInt8 = 0
  var originFails = false
  /// Whether misses have been slow or have failed here.
  ///
  /// The sessions that are left then hit more often than a draw would.
  var wasHindered = false
  /// The lowest tier that is slow or fails some requests in this window, the origin's errors aside.
  private var firstImpaired = UInt8.max
  private(set) var isSlow = false
  /// The brownouts of each tier above the place, and then of the origin.
  private let brownouts: [Health]
  private let isAlwaysLate: Bool
  var windowStart = SimTime.zero
  var secondsPerByte = ByHop.zero
  /// The furthest segment that visits have requested of each file of a premiere.
  private var premiereFronts = SegmentTable<Int>()

  init(place: Int, backhaul: Int?, in hierarchy: CacheHierarchy, of plan: WorldPlan) {
    let middle = hierarchy.middle
    caches = Array(sequence(first: hierarchy.edges[place], next: \.parent))
    links = caches.map { cache in middle.firstIndex { $0 === cache.parent } ?? middle.count }
    self.backhaul = backhaul
    hops = links.enumerated().map { ($0, $1) } + (backhaul.map { [(Self.backhaulLane, $0)] } ?? [])
    prefetchDepth = plan.topology.sites.contains(place) ? plan.scenario.cdn.edge.prefetch : 0
    catalog = caches[0].catalog
    sample = caches[0].sample
    let numbers = [place] + links.dropLast().map { plan.topology.middle.lowerBound + $0 }
    brownouts = (numbers.dropFirst() + [plan.topology.origin]).map {
      plan.scenario.health(ofLink: $0, in: plan.topology).brownouts
    }
    originTimes = plan.firstByteTimes
    isAlwaysLate = plan.scenario.hasLateFirstBytes || plan.scenario.hasSlowMisses(pattern: plan.pattern)
    for (hop, number) in numbers.enumerated() {
      latencies[hop + 1] = latencies[hop] + 2 * plan.latency(above: number).seconds
    }
    for (tier, cache) in caches.enumerated() { latencies[tier] += cache.diskLatency.seconds }
  }

  /// The time to the first byte of a segment from a tier, without brownouts.
  ///
  /// The origin's time differs by segment, and one long wait can make a player switch down for good.
  func latency(of key: SegmentKey, fromTier tier: Int) -> SimDuration {
    SimDuration(nearestToSeconds: latencies[tier]) + (tier == caches.count ? originTimes.time(of: key) : .zero)
  }

  /// Live segments are not looked up: a cache fetches each of them once.
  func isLive(_ run: VisitRun) -> Bool { run.next.title >= catalog.firstLiveTitle }

  func crosses(_ link: Int) -> Bool { hops.contains { $0.link == link } }

  /// Whether segments from a source are slow or fail in this window.
  func hinders(_ source: Source) -> Bool {
    source.hops & shortHops != 0 || originFails && source.needsOrigin || source.reached >= firstImpaired
  }

  /// Whether a tier fails requests or is slow in this window.
  var isImpaired: Bool { originFails || firstImpaired < .max }

  func noteBrownouts(in window: Range<SimTime>) {
    let active = brownouts.map { $0.faults.filter { $0.course.period.overlaps(window) } }
    isSlow = active.joined().contains { $0.effect != .errors }
    let first = active.firstIndex { $0.contains { $0.target != .origin || $0.effect != .errors } }
    firstImpaired = UInt8(first.map { $0 + 1 } ?? (isAlwaysLate ? caches.count : Int(UInt8.max)))
  }

  /// What the tiers up to one add to a first byte, and the share of the requests that they all answer without an error.
  func impairment(upTo tier: Int, at now: SimTime) -> (delay: SimDuration, served: Double) {
    brownouts.prefix(isImpaired ? tier : 0).reduce((.zero, 1)) {
      ($0.0 + $1.delay(at: now), $0.1 * $1.servedShare(at: now))
    }
  }

  /// Looks a segment up by the next sample of its file, so the visits that wait are those whose misses are counted.
  ///
  /// - Parameter draw: separates the retries and the tracks of a segment; `nil` draws by the time, as the cache does.
  func source(
    of key: SegmentKey, after last: LastSample = LastSample(), draw: Int? = 0, vendor: VendorAnswer, at now: SimTime
  ) -> Source {
    let isVendor = caches[0].providerContent != nil
    if caches[0].providerContent?.hits(key, vendor, at: now) == true {
      return Source(end: Int32(clamping: vendor == .hit ? catalog.segments(ofTitle: key.title) : key.segment + 1))
    }
    var (standIn, end) = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title))
    let isBehind = standIn.isWhole ? !sample.isProbed(key) : standIn.segment < key.segment
    if !isBehind, !standIn.isWhole { end = standIn.segment + 1 }
    if key.segment < caches[0].servers.prefixSegments { end = min(end, caches[0].servers.prefixSegments) }
    let missedTiers = isBehind && !caches[0].looksUpOwnKeys && Int(last.file) == key.representation ? Int(last.tier) : 0
    // The crowd of a premiere finds what its first viewers have fetched, unless these get nothing.
    var followsCrowd = key.title >= catalog.regularCount
    if followsCrowd, originFails {
      let front = premiereFronts[key.file] ?? -1
      followsCrowd = key.segment <= front
      if followsCrowd { end = min(end, front + 1) }
    }
    // A request that spills over to another server or has a key of its own is drawn by its time. A lookup draws by the
    // segment instead, so that a slowed visit finds the misses for which it was taken over.
    let hasOwnKeys = caches[0].controls.sessionKeyShare > 0
    let isDrawn =
      (shortHops != 0 || firstImpaired < .max) && (caches[0].servers.count > 1 || hasOwnKeys)
      || originFails && hasOwnKeys
    var lookupTime = now
    if isDrawn, let draw { lookupTime = windowStart + .nanoseconds(Int64(key.segment)) + Self.drawStep * Int64(draw) }
    if isDrawn || caches[0].looksUpEachSegment { end = key.segment + 1 }
    var source = Source(end: Int32(clamping: end))
    var needsBytes = true
    for tier in caches.indices.dropFirst(isVendor ? 1 : 0) {
      let cache = caches[tier]
      guard tier == 0 || cache.isUp else { continue }
      source.reached = UInt8(tier)
      if needsBytes, tier > 0 { (source.tier, source.hops) = (UInt8(tier), source.hops | Self.bits(ofHop: tier - 1)) }
      let mayHold = tier >= missedTiers && cache.isUp(serverOf: standIn)
      switch mayHold ? CacheSource(cache.peek(key, standIn: standIn, at: lookupTime)) : .fetch {
      case .memory, .disk: return source
      case .fetch: if followsCrowd, cache.wouldStore(key, earlierMisses: 1) { return source }
      case .revalidation:
        if cache.sustainsPlaybackOnError(key, at: now) { return source }
        needsBytes = false
      }
    }
    if needsBytes {
      (source.tier, source.hops) = (UInt8(caches.count), source.hops | Self.bits(ofHop: caches.count - 1))
    }
    (source.needsOrigin, source.reached) = (true, UInt8(caches.count))
    return source
  }

  /// Whether the audio beside a video segment comes from the origin; it takes the draw after that of the video.
  func needsOrigin(
    forAudio file: UInt8, beside video: SegmentKey, after last: LastSample, draw: Int = 0, vendor: VendorAnswer,
    at now: SimTime
  ) -> Bool {
    let segments = catalog.segments(ofTitle: video.title)
    let (key, time) = sample.lookup(ofAudio: video.inFile(file), beside: video, segments: segments, at: now)
    return source(of: key, after: last, draw: draw + 1, vendor: vendor, at: time).needsOrigin
  }

  /// Whatever crosses a hop also crosses the backhaul.
  private static func bits(ofHop hop: Int) -> UInt8 { 1 << UInt8(hop) | 1 << UInt8(backhaulLane) }

  /// What some successive requests find at the last sample of their file; `nil` if they do not include it.
  func lastSample(from key: SegmentKey, count: Int, entersFile: Bool, at now: SimTime) -> LastSample? {
    var last: SegmentKey?
    sample.forEach(from: key, count: count, entersFile: entersFile) { last = key.advanced(by: $1) }
    guard let last, sample.next(from: last.advanced(by: 1)) >= catalog.segments(ofTitle: key.title) else { return nil }
    return LastSample(file: UInt8(key.representation), tier: source(of: last, vendor: .miss, at: now).tier)
  }

  /// Whether a logged request cannot be answered, because the origin is down.
  func isCutOff(_ entry: LoggedRequest) -> Bool {
    caches[0].originOutages.contains { $0.contains(entry.at) }
      && source(of: entry.key.isWhole ? entry.key.at(0) : entry.key, draw: nil, vendor: entry.vendor, at: entry.at)
        .needsOrigin
  }

  /// Takes the requests of a window; returns the bytes of premieres that the place has fetched for them.
  func advancePremieres(by requests: VisitRequests, at now: SimTime) -> Double {
    var bytes = 0.0
    requests.forEachPremiere { file, segments in
      let front = premiereFronts[file] ?? segments.lowerBound - 1
      guard segments.upperBound > front else { return }
      premiereFronts.set(segments.upperBound, for: file)
      let key = file.at(segments.upperBound)
      let standIn = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title)).key
      guard !caches[0].peek(key, standIn: standIn, at: now).outcome.isHit else { return }
      bytes += Double(catalog.bytes(from: file.at(front + 1), count: segments.upperBound - front))
    }
    return bytes
  }
}
