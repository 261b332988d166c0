import SimEngine

/// The proof that fetches may be worked out: the share of a run's requests that this misjudges stays small.
///
/// Caches are looked at in turn, and each stands for those that are not: all of a small platform, two sites a minute of a large one.
struct FetchAudit {
  /// The share that may be misjudged.
  private let tolerance: Double
  /// One in so many caches is looked at in the present stretch; the number of the stretch.
  private var stride = 1
  private var stretch = 0
  private var misjudged: Int64 = 0
  /// Requests at all sites so far, and as many as there will be in the end at that rate.
  private var requests = (seen: Int64(0), expected: 0.0)

  /// About so many viewers' requests are looked at.
  private static let viewers = 8_000
  /// So many may be misjudged in the smallest run.
  static let harmless = 5.0

  init(tolerance: Double) { self.tolerance = tolerance }

  /// A stretch begins with so many viewers on the platform.
  mutating func begin(viewers: Int) {
    stride = 1 + viewers / Self.viewers
    stretch += 1
  }

  /// Whether the cache of a number is looked at.
  func looks(at cache: Int) -> Bool { (cache + stretch) % stride == 0 }

  /// What one of these has found, or with `isWhole` the origin, which sees everything.
  mutating func add(_ found: Misjudgement, isWhole: Bool = false) {
    misjudged += found.requests * Int64(isWhole ? 1 : stride)
  }

  /// The sites have had so many requests in a share of the run.
  mutating func reached(requests count: Int64, progress: Double) { requests = (count, Double(count) / progress) }

  /// The misjudged share of the requests so far.
  var share: Double { Double(misjudged) / Double(max(1, requests.seen)) }

  /// Whether more has been misjudged already than the whole run may.
  var hasFailed: Bool { Double(misjudged) > max(Self.harmless, tolerance * requests.expected) }
}
