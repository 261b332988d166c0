import CDNModel
import NetModel
import SimEngine

/// How a cache answers a request.
enum CacheSource: UInt8, BitwiseCopyable {
  case fetch
  /// The copy is stale, and served after a conditional request upstream.
  case revalidation
  case disk
  case memory

  @inline(__always) var isLocal: Bool { rawValue >= Self.disk.rawValue }

  @inline(__always)
  init(_ answer: CacheAnswer) {
    self = !answer.outcome.isHit ? .fetch : answer.isStale ? .revalidation : answer.isInMemory ? .memory : .disk
  }
}

/// How the caches above one would answer a request, the nearest first.
struct UpstreamAnswers: BitwiseCopyable {
  private var bits: UInt8 = 0

  /// Every cache fetches.
  init() {}

  init(first: CacheSource, then rest: UpstreamAnswers) { bits = first.rawValue | rest.bits << 2 }

  @inline(__always) var first: CacheSource { CacheSource(rawValue: bits & 3).unsafelyUnwrapped }

  /// The answers beyond the nearest cache.
  @inline(__always) var rest: UpstreamAnswers {
    var rest = self
    rest.bits >>= 2
    return rest
  }
}

/// The latencies and fetch rates on the way from a cache to the origin, which give the time of a fetch.
struct FetchPath: Sendable {
  /// To the regional cache, the shield and the origin, as far as these lie above.
  private var roundTrips = InlineArray<3, SimDuration>(repeating: .zero)
  private var diskLatencies = InlineArray<3, SimDuration>(repeating: .zero)
  private var caches = 0
  /// The rate of a fetch from each cache, and of one from the origin.
  private var rates: InlineArray<2, BitRate>
  private var originRate: BitRate
  /// Unmanaged, so that the per-segment path counts no references; `CacheContent` keeps it alive.
  unowned(unsafe) let origin: FirstByteTimes
  /// Time that the origin takes to answer a conditional request.
  private let headerTime: SimDuration

  /// The path of a cache that asks the origin itself.
  init(latency: SimDuration, rate: BitRate, originRate: BitRate, origin: FirstByteTimes, headerTime: SimDuration) {
    self.originRate = originRate
    rates = InlineArray(repeating: rate)
    (self.origin, self.headerTime) = (origin, headerTime)
    roundTrips[0] = latency * 2
  }

  /// The path of a cache that asks the owner of this path.
  func extended(latency: SimDuration, diskLatency: SimDuration) -> FetchPath {
    var path = self
    path.roundTrips = [latency * 2, roundTrips[0], roundTrips[1]]
    path.diskLatencies = [diskLatency, diskLatencies[0], diskLatencies[1]]
    path.caches += 1
    return path
  }

  /// Sets the rate of each hop, the nearest first.
  mutating func setRates(_ all: [BitRate]) {
    for hop in 0..<caches { rates[hop] = all[hop] }
    originRate = all[caches]
  }

  /// A backhaul lies in series with the link of the next tier.
  mutating func limitFirstHop(to rate: BitRate) {
    if caches > 0 { rates[0] = min(rates[0], rate) } else { originRate = min(originRate, rate) }
  }

  /// From sending a fetch or a conditional request until its answer is complete.
  @inline(always)
  func time(_ source: CacheSource, _ key: SegmentKey, bytes: Int64, _ upstream: UpstreamAnswers) -> SimDuration {
    let (firstByte, body) = times(source, key, bytes: bytes, upstream)
    return firstByte + body
  }

  /// The time to the first byte, and from there to the last: caches pass bytes on as they come, so the slowest hop counts.
  @inline(always)
  func times(
    _ source: CacheSource, _ key: SegmentKey, bytes: Int64, _ upstream: UpstreamAnswers
  ) -> (firstByte: SimDuration, body: SimDuration) {
    var hasBody = source == .fetch
    var (total, body, answers) = (SimDuration.zero, SimDuration.zero, upstream)
    for hop in 0..<caches {
      total += roundTrips[hop]
      if hasBody { body = max(body, rates[hop].time(for: bytes)) }
      switch answers.first {
      case .memory: return (total, body)
      case .disk: return (hasBody ? total + diskLatencies[hop] : total, body)
      case .revalidation: hasBody = false
      case .fetch: break
      }
      answers = answers.rest
    }
    total += roundTrips[caches]
    return hasBody ? (total + origin.time(of: key), max(body, originRate.time(for: bytes))) : (total + headerTime, body)
  }
}
