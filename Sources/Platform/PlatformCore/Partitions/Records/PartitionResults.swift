package import SimEngine

/// What one edge site found.
package struct SiteResults: Sendable {
  package let index: Int
  /// What tables call the site.
  package let name: String
  /// The histograms, records and requests below are of the played viewers only.
  package let sampling: SiteSampling
  package var snapshots: [SiteSnapshot]
  /// The cache at each snapshot, from which its totals are settled.
  var observations: [CacheObservation]
  /// Start-up delays since the warm-up, in seconds.
  package let startupDelays: LogLinearHistogram
  /// Times from request to last byte since the warm-up, in seconds.
  package let downloadTimes: LogLinearHistogram
  /// Times from request to first byte at the player since the warm-up, in seconds.
  package let firstByteTimes: LogLinearHistogram
  package let records: [SessionRecord]
  /// Sessions that were played again frame by frame.
  package let replays: FrameReplays
  /// Requests of the sessions that cmcd.csv lists, in the order in which they came.
  package let requests: [RequestRecord]
  /// Invariants that broke, in order.
  package let violations: [String]
  /// Fetches that the site still waits for.
  package let fetchesInFlight: Int
  /// Where its viewers ran ahead: for how long they took turns all the same.
  package let repeatedTime: SimDuration?
  /// What it found out about live viewers; `nil` where nothing was live.
  package var live: LiveFindings?
  var titles = RankedPlays()
  /// Of the played viewers only.
  var unserved: [UnservedViewer] = []
  package var missing: [MissingChange] = []
  package var traces = SessionTraces()
}

/// What the origin found.
package struct OriginResults: Sendable {
  package var snapshots: [OriginSnapshot] = []
  /// The on-demand requests and the link at each snapshot, from which its totals are settled.
  var observations: [CacheObservation] = []
  var links: [EgressObservation] = []
  /// Invariants that broke, in order.
  package var violations: [String] = []
  /// From the arrival of a fetch to its first byte since the warm-up, in seconds.
  package var firstByteTimes = LogLinearHistogram()
  /// What the object store did, where there is one.
  package var objectStore: ObjectStoreSpan?
  /// Fetches that the origin works on.
  package var fetchesAtOrigin = 0
}
