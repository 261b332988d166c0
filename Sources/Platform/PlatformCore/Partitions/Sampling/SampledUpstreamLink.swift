import SimEngine

/// A backhaul, or the link of a regional cache, the shield or the origin, in a run with visits: its load, and the rate of its fetches.
///
/// Under max-min sharing all fetches on a full link have the same rate, which is steady while many are in flight.
struct SampledUpstreamLink {
  private var schedule: CapacitySchedule
  /// The rate of a fetch while the link has headroom, in bit/s.
  let ampleRate: Double
  /// The rate of a fetch in this window; `nil` unless the link is full.
  var fullRate: Double?
  /// Whether the visits below it are looked up in this window.
  var isWatched = false
  /// What it can carry in this window, and what fills and premieres take of that.
  private(set) var possibleBytes = 0.0
  var fixedBytes = 0.0
  /// What live segments take of it, and on a backhaul the rate that the fill wants, in bit/s.
  private(set) var liveBytes = 0.0
  var fillRate = 0.0
  /// The live bytes that have crossed it so far, and their recent rate in bytes per second.
  private var live = (total: 0.0, rate: 0.0)
  private var seconds = 0.0
  /// The bytes that the caches count for each byte that lookups predict, which know nothing of shared fetches.
  private(set) var correction = 1.0
  private var countedBytes = 0.0
  /// The recent load in bytes per second, and its last rise.
  private var load = (mean: 0.0, rise: 0.0)

  /// The samples over which the correction is averaged, and the seconds over which the load is.
  private static let memory = (samples: 600.0, seconds: 20.0)
  private static let corrections = 0.05...4.0
  /// Live fetches share a full link with the others, and so never take all of it.
  private static let largestLiveShare = 0.8
  /// Nobody can watch at a lower rate, in bit/s.
  private static let lowestRate = 1e3
  /// The search for a rate: its first trial and step, the error in the bytes that ends it, and its most steps.
  private static let search = (firstRate: 8e6, firstFactor: 1.25, tolerance: 0.01, steps: 12)

  init(_ schedule: CapacitySchedule, ampleRate: Double) { (self.schedule, self.ampleRate) = (schedule, ampleRate) }

  /// The load that the last windows suggest for the next, in bytes per second.
  var expectedLoad: Double { load.mean + 2 * load.rise + live.rate }

  /// The predicted bytes of viewers that fit into this window.
  var availableBytes: Double { max(0, possibleBytes - fixedBytes - liveBytes) / correction }

  /// The same for a fill that gets no more than any other fetch on the backhaul.
  func fillBytes(at rate: Double) -> Double { min(fillRate, rate) / 8 * seconds / correction }

  mutating func begin(_ window: Range<SimTime>) {
    (possibleBytes, fixedBytes) = (schedule.possibleBytes(in: window), 0)
    seconds = window.seconds
    liveBytes = min(live.rate * seconds, Self.largestLiveShare * possibleBytes)
  }

  /// - Parameters:
  ///   - total: the bytes that the caches have counted on the link so far.
  ///   - liveTotal: the same for live segments.
  ///   - listed: the bytes of this window without a sampling error, if the caches below list their fetches.
  ///   - predicted: those of the viewers in this window, if they were looked up.
  ///   - sampleBytes: the bytes that one sample stands for.
  mutating func end(
    _ window: Range<SimTime>, total: Double, liveTotal: Double, listed: Double?, predicted: Double?, sampleBytes: Double
  ) {
    let (bytes, memory) = (listed ?? total - countedBytes, min(Self.memory.seconds, window.lowerBound.seconds))
    let mean = (bytes + load.mean * memory) / (window.seconds + memory)
    (countedBytes, load) = (total, (mean, memory > 0 ? max(0, mean - load.mean) : 0))
    live = (liveTotal, (liveTotal - live.total + live.rate * memory) / (window.seconds + memory))
    guard let predicted else { return }
    correction += (bytes - fixedBytes - correction * predicted) / (predicted + Self.memory.samples * sampleBytes)
    correction = min(Self.corrections.upperBound, max(Self.corrections.lowerBound, correction))
  }

  /// The fetch rate at which the viewers take the available bytes; `nil` if they take less at the ample rate.
  ///
  /// The search widens its steps until it has the rate between two trials, and then interpolates the logarithms.
  func fittedRate(bytesAt: (Double) -> Double) -> Double? {
    var rate = min(ampleRate, fullRate ?? Self.search.firstRate)
    var below: (rate: Double, excess: Double)?
    var above = below
    var factor = Self.search.firstFactor
    for _ in 0..<Self.search.steps {
      let excess = DeterministicMath.log(max(1, bytesAt(rate) + fillBytes(at: rate)) / max(1, availableBytes))
      if excess <= 0, rate >= ampleRate { return nil }
      if abs(excess) <= Self.search.tolerance || excess > 0 && rate <= Self.lowestRate { break }
      if excess > 0 { above = (rate, excess) } else { below = (rate, excess) }
      guard let below, let above else {
        rate = excess > 0 ? max(Self.lowestRate, rate / factor) : min(ampleRate, rate * factor)
        factor *= factor
        continue
      }
      let share = min(0.9, max(0.1, below.excess / (below.excess - above.excess)))
      rate = below.rate * DeterministicMath.pow(above.rate / below.rate, share)
      if above.rate <= below.rate * Self.search.firstFactor * (1 + Self.search.tolerance) { break }
    }
    return rate
  }
}
