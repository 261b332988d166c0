import Findings
import Runs
import ScenarioFiles
import TextFormats

/// A difference between a shortcut and its reference that a warning or a stated omission explains.
struct Excuse: Sendable {
  /// Where the shortcut's value lies, relative to the reference.
  enum Direction: String {
    case higher, lower
    case either = "higher or lower"
  }

  /// The code of the warning, or the metric of the omission.
  let code: String
  /// A name also stands for that metric of single links.
  let metrics: [String]
  let direction: Direction
  /// What it adds to the ordinary bound, in the same unit.
  var bound: Double
  /// The metric in which the warning states the size of the difference; `bound` is then a factor on its value.
  var statedBy: Metric?
  /// Only the part of that value within this range counts.
  private var counted = 0...Double.infinity

  init(_ code: String, _ metrics: [String], _ direction: Direction, by bound: Double, times statedBy: Metric? = nil) {
    (self.code, self.metrics, self.direction, self.bound, self.statedBy) = (code, metrics, direction, bound, statedBy)
  }

  private func counting(_ range: ClosedRange<Double>) -> Excuse {
    var excuse = self
    excuse.counted = range
    return excuse
  }

  /// The bound for a value of `statedBy`.
  fileprivate func bound(at stated: Double) -> Double {
    bound * max(0, min(stated, counted.upperBound) - counted.lowerBound)
  }

  func covers(_ name: String, difference: Double) -> Bool {
    metrics.contains(String(name.prefix { $0 != " " }))
      && (direction == .either || (direction == .higher) == (difference > 0))
  }

  private static let hits = ["byte_hit_ratio"]
  private static let delivery = ["edge_gbps", "provider_gbps", "audio_requests", "mean_bitrate_kbps"]
  private static let peaks = ["edge_utilisation_peak", "provider_utilisation_peak", "worst_peak_gbps"]
  private static let origin = ["origin_gbps", "origin_peak_gbps"]
  private static let upstream = origin + ["shield_gbps"]
  private static let bill = ["cost_per_month"]
  private static let hours = ["month_viewing_hours"]
  private static let overload = Metrics.cacheRuns.overload

  /// Played viewers switch down or leave when misses are slow, and visits do not.
  static let ofVisits = [
    Excuse("slow-misses", delivery + peaks + upstream + bill, .higher, by: 0.3),
    Excuse("slow-misses", hits, .lower, by: 0.05),
  ]

  static let ofCacheRuns =
    ofVisits + [
      // A full link lowers the bit rates of played viewers, and they ask for other files.
      Excuse("overloaded-link", delivery + peaks + upstream + bill + hours, .higher, by: 1, times: overload).counting(
        1...1.4),
      Excuse("overloaded-link", hits, .higher, by: 0.125, times: overload).counting(1...1.4),
      Excuse(
        "viewers-would-leave", delivery + peaks + upstream, .higher, by: 1.5, times: Metrics.visitLimits.lostViewers),
      // Late steering overshoots and then swings back: own links have higher peaks, and the vendor carries more.
      Excuse("instant-overflow", ["edge_utilisation_peak"], .lower, by: 0.8),
      Excuse("instant-overflow", ["provider_utilisation_peak"] + bill, .lower, by: 0.3),
      Excuse("instant-overflow", ["edge_gbps", "audio_requests"], .higher, by: 0.3),
      // A surge of live viewers stays at the own sites instead.
      Excuse(
        "instant-overflow", ["edge_gbps", "audio_requests"], .lower, by: 3, times: Metrics.visitLimits.channelSurge
      ).counting(0...0.1),
      Excuse("instant-overflow", ["provider_gbps"], .higher, by: 3, times: Metrics.visitLimits.channelSurge).counting(
        0...0.1),
      // The same bytes are a larger part of a vendor that takes only the overflow, which can then get twice as much.
      Excuse("instant-overflow", ["provider_gbps"], .lower, by: 0.5),
      // Prefetching turns nearly all misses into hits, and fetches segments that nobody plays.
      Excuse("omits_prefetch", hits, .lower, by: 0.75), Excuse("omits_prefetch", upstream, .lower, by: 0.2),
      // A spilled request misses, but a tier above may keep it from the origin.
      Excuse("omits_server_loads", hits, .higher, by: 0.07),
      Excuse("omits_server_loads", ["shield_gbps"], .lower, by: 0.25),
      Excuse("server-spill", origin, .lower, by: 1.5, times: Metrics.visitLimits.spilled),
      Excuse("server-spill", hits, .higher, by: 1.5, times: Metrics.visitLimits.spilledHits).counting(0.05...1),
    ]

  /// The sites that a slice leaves out may have more or less of anything.
  static let ofSlices = [
    Excuse(RunWarning.unlikeSites, delivery + peaks + upstream + bill + hours, .either, by: 0.5),
    Excuse(RunWarning.unlikeSites, hits, .either, by: 0.08),
    Excuse("partial-slice", delivery + peaks + upstream + bill + hours, .either, by: 0.3),
    Excuse("partial-slice", hits, .either, by: 0.03),
  ]

  /// Caches that have not filled miss more.
  static let ofBills = [Excuse(RunWarning.coldCache, bill, .higher, by: 0.2)]
}

extension [Excuse] {
  /// Those that a run gives, with the bounds that follow from its metrics.
  func given(codes: [String], summary: [MetricRow]) -> [Excuse] {
    filter { codes.contains($0.code) }.map { excuse in
      guard let metric = excuse.statedBy else { return excuse }
      let stated = summary.first { $0.metric == metric.name && $0.entity == "all" }?.value ?? 0
      return Excuse(excuse.code, excuse.metrics, excuse.direction, by: excuse.bound(at: stated))
    }
  }
}
