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
  let bound: Double

  init(_ code: String, _ metrics: [String], _ direction: Direction, by bound: Double) {
    (self.code, self.metrics, self.direction, self.bound) = (code, metrics, direction, bound)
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

  /// The hits and fetches of a cache run are those of its visits; only its bill has players for what it omits.
  static let ofCacheRuns = [
    // Prefetching turns nearly all misses into hits, and fetches segments that nobody plays.
    Excuse("omits_prefetch", hits, .lower, by: 0.75), Excuse("omits_prefetch", upstream, .lower, by: 0.2),
    // A spilled request misses, but a tier above may keep it from the origin.
    Excuse("omits_server_loads", hits, .higher, by: 0.07),
    Excuse("omits_server_loads", ["shield_gbps"], .lower, by: 0.25),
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
