import CDNModel
import Scenarios
import SimEngine

/// Decides which requests a provider's caches hit.
///
/// A session of a title with a share p of the day's plays misses with probability exp(-p T), as in a large network of LRU
/// caches (Che, Tung and Wang, Hierarchical web caching systems, 2002). T is solved each day for the provider's hit ratio.
/// Premieres always hit, and are no part of that ratio.
///
/// A session hits or misses throughout, as behind a real cache. Where only bytes count, each request is drawn by itself.
final class ProviderContent: PlacementPlanner {
  /// The viewers of the sites that have the same forecast.
  private struct Audience {
    let plays: any PlayCounts
    let hotSets: HotSets?
    var size = 0.0
    /// The part of `size` that the provider serves, by the side of a title; without `cdn.hot_titles`, all are `rest`.
    var served = TitleSide.allCases.map { _ in 0.0 }
  }

  private(set) var nextStep: SimTime
  private let hitRatio: Double
  /// The bytes that a session of each regular title requests.
  private let sessionBytes: [Double]
  private let audiences: [Audience]
  private let salt: UInt64
  /// Makes other sessions miss at each provider, and with each seed.
  private let sessionOffset: UInt16
  /// The time from which on the probabilities stay as they are.
  private let end: SimTime
  /// By regular title, for the present day.
  private var missChances: [Double] = []

  /// - Parameters:
  ///   - point: its place among `providerPoints`.
  ///   - history: the time before the run in which the provider is asked.
  init(point: Int, hitRatio: Double, _ placement: FileRanking, in world: WorldPlan, history: SimDuration) {
    let (scenario, catalog) = (world.scenario, world.catalog)
    var bytes = [Double](repeating: 0, count: catalog.titleCount)
    for file in placement.candidates(sessions: { _ in 1 }) { bytes[file.file.title] += file.expectedBytesServed }
    self.hitRatio = hitRatio
    sessionBytes = Array(bytes.prefix(catalog.regularCount))
    audiences = Self.audiences(of: point, in: world)
    salt = world.identity.key(entity: "providers", purpose: "misses").bits
    sessionOffset = UInt16(truncatingIfNeeded: StreamKey.mixed(salt &+ UInt64(point)))
    let start = SimTime.zero - .day * Int64((history / .day).rounded(.up))
    let isSteady = catalog.popularity.isFixed && world.recorded == nil && world.titleRouting == nil
    nextStep = start
    end = hitRatio == 1 || isSteady ? start : .zero + scenario.duration
    beginDay()
  }

  /// A provider that only takes overflow or failover expects what the edge gets.
  private static func audiences(of point: Int, in world: WorldPlan) -> [Audience] {
    let (sites, routing) = (world.topology.sites, world.titleRouting)
    let place = world.topology.providers.lowerBound + point
    let shares = sites.map { world.scenario.providerShares(ofSite: $0).first { $0.point == point }?.share ?? 0 }
    let isStandby = sites.allSatisfy { shares[$0] == 0 && routing?.isProvider(place, ofSite: $0) != true }
    var all: [Audience] = []
    for site in sites {
      let (plays, size) = (world.demand.playCounts(forSite: site), world.topology.shares[site])
      let known = all.firstIndex { $0.plays.name == plays.name } ?? all.count
      if known == all.count { all.append(Audience(plays: plays, hotSets: routing?.hotSets[site])) }
      all[known].size += size
      for side in TitleSide.allCases {
        let provider = routing?.provider(of: side, site: site)
        let share: Double = provider == nil ? (isStandby ? 1 : shares[site]) : (provider == place ? 1 : 0)
        all[known].served[side.rawValue] += size * share
      }
    }
    return all
  }

  func missChance(ofTitle title: Int) -> Double { title < missChances.count ? missChances[title] : 0 }

  func answer(to session: VendorDraw, title: Int) -> VendorAnswer {
    (Double(session.bits &+ sessionOffset) + 0.5) * 0x1p-16 < missChance(ofTitle: title) ? .miss : .hit
  }

  /// A draw depends on the request alone, so that a prediction agrees with the log that is consumed later.
  func hits(_ key: SegmentKey, _ answer: VendorAnswer, at now: SimTime) -> Bool {
    guard answer == .drawn else { return answer == .hit }
    let bits = StreamKey.mixed(StreamKey.mixed(key.rawValue ^ salt) &+ UInt64(bitPattern: now.nanoseconds))
    return Double(bits >> 11) * 0x1p-53 >= missChance(ofTitle: key.title)
  }

  private func beginDay() {
    var plays = sessionBytes.map { _ in 0.0 }
    var served = plays
    for audience in audiences {
      for (title, count) in audience.plays.futurePlays(onDayFrom: nextStep).enumerated() {
        let side = audience.hotSets?.side(of: title, at: nextStep) ?? .rest
        plays[title] += count * audience.size
        served[title] += count * audience.served[side.rawValue]
      }
    }
    let demand = zip(served.contains { $0 > 0 } ? served : plays, sessionBytes).map(*)
    missChances = Self.missChances(plays: plays, demand: demand, missRatio: 1 - hitRatio)
    nextStep = nextStep + .day < end ? nextStep + .day : .distantFuture
  }

  /// exp(-plays T) for each title, with the T at which the mean by demand is the miss ratio.
  ///
  /// The logarithm of that mean is convex in T, so Newton's method approaches the solution from below.
  static func missChances(plays: [Double], demand: [Double], missRatio: Double) -> [Double] {
    let allowed = missRatio * demand.reduce(0, +)
    guard allowed > 0 else { return plays.map { _ in missRatio } }
    var (time, chances) = (0.0, plays.map { _ in 1.0 })
    for _ in 0..<100 {
      var (missed, slope) = (0.0, 0.0)
      for title in plays.indices {
        missed += demand[title] * chances[title]
        slope += demand[title] * chances[title] * plays[title]
      }
      guard missed > allowed * (1 + 1e-6), slope > 0 else { break }
      time += DeterministicMath.log(missed / allowed) * missed / slope
      chances = plays.map { DeterministicMath.exp(-$0 * time) }
    }
    return chances
  }

  func step(for servers: borrowing CacheServers, _ catalog: Catalog) -> PlannedFills? {
    beginDay()
    return nil
  }

  var countsSessions: Bool { false }
  func count(title: Int) {}
  func totals(at now: SimTime) -> FillTotals { FillTotals() }
}

/// What a request finds at a provider; other caches ignore it.
package enum VendorAnswer: UInt8, BitwiseCopyable {
  /// Its session is not known.
  case drawn
  case hit, miss

  @inline(always)
  init(_ outcome: EdgeOutcome) { self = outcome.isHit ? .hit : .miss }
}

/// A viewer's number for `ProviderContent`, which stays when they press play again.
///
/// Successive viewers are spread evenly by the golden ratio, so that a small audience has the stated hit ratio too.
struct VendorDraw: BitwiseCopyable {
  fileprivate var bits: UInt16 = 0

  init() {}

  /// - Parameters:
  ///   - process: identifies the sequence of viewers.
  ///   - viewer: the position in that sequence.
  init(process: UInt64, viewer: UInt64) {
    let position = StreamKey.mixed(process) &+ viewer &* 0x9E37_79B9_7F4A_7C15
    bits = UInt16(position >> 48)
  }
}

extension CacheContent {
  @inline(always)
  func vendorAnswer(to session: VendorDraw, title: Int) -> VendorAnswer {
    providerContent?.answer(to: session, title: title) ?? .drawn
  }
}

extension CacheAnswer {
  /// A hit at a provider.
  static var held: CacheAnswer {
    var answer = unserved
    (answer.outcome, answer.server) = (.pinnedHit, 0)
    return answer
  }
}
