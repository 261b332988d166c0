import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// Lowers the renditions of the visits on a full link, until their bytes are those that the link gives them.
///
/// A full link limits rates and not rungs, so a demanding title falls further than an easy one. One ceiling on the bit
/// rate is fitted for each window. Each run has its own random factor on it, as players differ in what they get. A
/// smaller factor belongs to the title, because its viewers download the same segments and so tend to choose alike.
struct BitRateCeiling {
  private let catalog: Catalog
  private let factors: [Double]
  private let salt: UInt64

  private static let titleFactors = quantiles(sigma: 0.05)
  /// The ceilings that are tried: 128 to the octave, from 1 kbit/s on.
  private static let levels = 24 * 128
  /// How much higher the ceiling is on demand than live, if nearly all traffic is live; fitted with everyone played.
  ///
  /// Live players all download at the same moment, and have little buffer. The others also use the time in between.
  private static let largestAdvantage = 2.3
  /// The segments of a sample of players may be this much smaller than those of the visits by chance.
  private static let likeSizes = 0.85
  /// So many runs fit the ceiling within half a percent.
  private static let fittedRuns = 20_000

  init(_ profile: PlayerProfile, windowStart: SimTime) {
    catalog = profile.catalog
    factors = profile.ceilingFactors
    salt = StreamKey.mixed(UInt64(bitPattern: windowStart.nanoseconds))
  }

  /// The 64 quantiles of a run's factor, which is lognormal, for a mix of players.
  static func factors(of player: Scenarios.PlayerSettings) -> [Double] {
    let shares = player.mix.isEmpty ? [1] : player.mix.map(\.share)
    let variance = zip(player.models, shares).reduce(0) { $0 + $1.1 * sigma(of: $1.0.abr) * sigma(of: $1.0.abr) }
    return quantiles(sigma: (variance / max(1e-30, shares.reduce(0, +))).squareRoot())
  }

  private static func quantiles(sigma: Double) -> [Double] {
    (0..<64).map { DeterministicMath.exp(sigma * DeterministicMath.normalQuantile((Double($0) + 0.5) / 64)) }
  }

  /// How much the bit rates of players differ who get the same throughput; fitted to hit ratios with everyone played.
  ///
  /// A rule that follows the throughput alone gives all viewers of a title the same rendition, which the cache then
  /// serves. Rules that hold on to a rendition, or also read the buffer, spread them over several.
  private static func sigma(of rule: AbrName) -> Double {
    switch rule {
    case .throughput, .shaka: 0.03
    case .bola: 0.07
    case .dashJs: 0.25
    default: 0.15
    }
  }

  /// Changes the runs of a window so that they deliver about `target` bytes in place of `wanted`.
  ///
  /// If even the lowest renditions are too much, viewers stall, and a share of the runs is dropped.
  ///
  /// - Parameters:
  ///   - abandonedShare: the downloads that players give up on demand, for each one that they complete. Caches fetch
  ///     these segments too, so lowered runs request as many in the rendition above their own.
  ///   - played: the downloads of live players. Live runs give up as many, of the same mean size.
  func lower(
    _ runs: inout [VisitRun], from wanted: Double, to target: Double, abandonedShare: Double = 0,
    live played: SampledLink.Downloads = .init()
  ) {
    let liveBytes = runs.reduce(0) { $0 + (isLive($1) && !$1.isAbandoned ? $1.bytes : 0) }
    let advantage = DeterministicMath.pow(Self.largestAdvantage, min(1, Double(liveBytes) / max(1, wanted)))
    let (ceiling, keptShare, abandonChance) = fit(
      runs, to: target / wanted, abandonedShare: abandonedShare, advantage: advantage)
    var live = (segments: 0.0, abandoned: 0.0)
    for run in played.abandoned > 0 ? runs : [] where isLive(run) {
      if run.isAbandoned { live.abandoned += Double(run.count) } else { live.segments += Double(run.count) }
    }
    let liveChance = min(1, played.abandonedShare - live.abandoned / max(1, live.segments))
    var abandoned: [VisitRun] = []
    for index in runs.indices.reversed() {
      let draw = draw(for: runs[index])
      guard Double(draw >> 11) * 0x1p-53 < keptShare else {
        runs.replaceWithLast(at: index)
        continue
      }
      var above: SegmentKey?
      while let level = level(of: runs[index], draw: draw, advantage: advantage), level >= ceiling {
        above = runs[index].next
        stepDown(&runs[index])
      }
      guard !runs[index].isAbandoned else { continue }
      let chance = Double(StreamKey.mixed(draw) >> 11) * 0x1p-53
      var attempt = runs[index]
      let count =
        isLive(attempt)
        ? Int(liveChance * Double(attempt.count) + chance)
        : above != nil && chance < abandonChance * Double(attempt.count) ? 1 : 0
      guard count > 0 else { continue }
      (attempt.next, attempt.count, attempt.isAbandoned, attempt.entersFile) = (
        above ?? attempt.next, count, true, false
      )
      attempt.setSize(from: catalog)
      if isLive(attempt) { attempt.segmentBytes = Int32(clamping: Int64(played.abandonedBytes / played.abandoned)) }
      abandoned.append(attempt)
    }
    runs += abandoned
  }

  /// Drops runs as far as players get fewer segments, and not smaller ones; returns the share that stays.
  ///
  /// A slow place makes some players stall in their rendition, whereas a full link lowers it.
  func stall(_ runs: inout [VisitRun], from wanted: Double, to target: Double, playersSegmentBytes: Double?) -> Double {
    let segments = runs.reduce(0.0) { $0 + ($1.isAbandoned ? 0 : Double($1.count) * Double($1.weight)) }
    let atTheirRate = playersSegmentBytes.map { $0 * segments } ?? wanted
    let kept = min(1, target / max(1, atTheirRate < Self.likeSizes * wanted ? atTheirRate : wanted))
    runs.removeAll { Double(StreamKey.mixed(~draw(for: $0)) >> 11) * 0x1p-53 >= kept }
    return kept
  }

  /// Finds the ceiling that leaves a share of the bytes, from a sample of the runs.
  ///
  /// - Returns: also the share of the runs that stays, and the chance that a lowered segment follows an abandoned one.
  private func fit(
    _ runs: [VisitRun], to share: Double, abandonedShare: Double, advantage: Double
  ) -> (ceiling: Int, keptShare: Double, abandonChance: Double) {
    /// By ceiling: the bytes that it saves beyond the next higher one, and the segments that it is the first to lower.
    var steps = [Transfers](repeating: Transfers(), count: Self.levels)
    var (left, missingAbandons) = (0.0, 0.0)
    for index in stride(from: 0, to: runs.count, by: max(1, runs.count / Self.fittedRuns)) {
      var run = runs[index]
      if !isLive(run) { missingAbandons += Double(run.count) * (run.isAbandoned ? -1 : abandonedShare) }
      guard !run.isAbandoned else { continue }
      left += Double(run.bytes)
      var segments = isLive(run) ? 0 : Int64(run.count)
      while let level = level(of: run, draw: draw(for: run), advantage: advantage) {
        let before = run.bytes
        stepDown(&run)
        steps[level].add(Transfers(segments: segments, bytes: before - run.bytes))
        segments = 0
      }
    }
    let target = share * left
    var (ceiling, lowered) = (Self.levels, 0.0)
    while ceiling > 0, left - Double(steps[ceiling - 1].bytes) / 2 > target {
      ceiling -= 1
      left -= Double(steps[ceiling].bytes)
      lowered += Double(steps[ceiling].segments)
    }
    return (ceiling, ceiling == 0 ? target / left : 1, missingAbandons / max(1, lowered))
  }

  private func isLive(_ run: VisitRun) -> Bool { run.next.title >= catalog.firstLiveTitle }

  private func draw(for run: VisitRun) -> UInt64 { StreamKey.mixed(salt ^ run.session.bits) }

  /// The highest ceiling at which a run leaves its rendition; `nil` for the lowest rendition.
  @inline(__always)
  private func level(of run: VisitRun, draw: UInt64, advantage: Double) -> Int? {
    let rendition = run.next.representation - catalog.representation(rendition: 0, codec: Int(run.codec))
    guard rendition > 0 else { return nil }
    let ladder = catalog.view(title: run.next.title, codec: Int(run.codec), qualities: rendition + 1).ladder
    let ofTitle = Self.titleFactors[Int(StreamKey.mixed(UInt64(run.next.title)) & 63)]
    let rate = ladder.bitrateKbps(rendition) * (isLive(run) ? advantage : 1)
    let kbps = Float(max(1, rate / (factors[Int(draw & 63)] * ofTitle)))
    return min(Self.levels - 1, Int((kbps.bitPattern - Float(1).bitPattern) >> 16))
  }

  @inline(__always)
  private func stepDown(_ run: inout VisitRun) {
    run.next = run.next.inFile(UInt8(run.next.representation - 1))
    run.nextSample = 0
    run.setSize(from: catalog)
  }
}
