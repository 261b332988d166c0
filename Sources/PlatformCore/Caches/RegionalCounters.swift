import CDNModel
package import SimEngine

/// Everything that a cache above the edge counts, as running totals since the start of the run: a property a counter.
package struct RegionalCounters: RunningTotals, CacheNodeTotals, EgressTotals {
  package static let counters = CounterLayout(RegionalCounters())

  /// Segments asked of the origin.
  package var fetches: Int64 = 0
  /// Segments that arrived from the origin, and their bytes.
  package var fetched: Int64 = 0
  package var fetchedBytes: Int64 = 0
  /// Questions to the tier above whether a segment has changed, and the answers.
  package var confirmations: Int64 = 0
  package var confirmed: Int64 = 0
  /// Such questions from the tier below.
  package var confirmationsAsked: Int64 = 0
  /// Requests that the tier above refused, and requests of the tier below that were refused here.
  package var refused: Int64 = 0
  package var refusals: Int64 = 0
  /// Requests that were served from memory, and their bytes.
  package var memoryHits: Int64 = 0
  package var memoryHitBytes: Int64 = 0
  /// Requests that joined a fetch in flight.
  package var coalesced: Int64 = 0
  /// Segments that left for sites, and their bytes.
  package var sent: Int64 = 0
  package var sentBytes: Int64 = 0
  /// Bytes that the egress link has carried.
  package var carriedBytes: Int64 = 0
  /// Bytes that it could have carried.
  package var possibleBytes = 0.0
  /// Bytes written to the disk.
  package var diskWrittenBytes: Int64 = 0
  /// Objects evicted.
  package var evictions: Int64 = 0
  /// Requests and bytes by outcome, in the order of `EdgeOutcome.allCases`.
  package var outcomeRequests = [Int64](repeating: 0, count: EdgeOutcome.allCases.count)
  package var outcomeBytes = [Int64](repeating: 0, count: EdgeOutcome.allCases.count)

  /// All zero.
  package init() {}

  /// Requests by outcome, only hits or all.
  package func requests(hits: Bool) -> Int64 { Self.sum(outcomeRequests, hitsOnly: hits) }
  /// Bytes by outcome, only hits or all.
  package func bytes(hits: Bool) -> Int64 { Self.sum(outcomeBytes, hitsOnly: hits) }

  private static func sum(_ counts: [Int64], hitsOnly: Bool) -> Int64 {
    var total: Int64 = 0
    for outcome in EdgeOutcome.allCases where outcome.isHit || !hitsOnly { total += counts[Int(outcome.rawValue)] }
    return total
  }
}

/// The totals of a regional cache at one moment.
package struct RegionalSnapshot: Sendable {
  package var at: SimTime
  package var totals: RegionalCounters
  package var residentBytes: Int64
}

/// What a regional cache found.
package struct RegionalResults: Sendable {
  /// `regional-3` or `shield`.
  package let name: String
  package var snapshots: [RegionalSnapshot]
  /// The cache and the link at each snapshot, from which its totals are settled.
  var observations: [CacheObservation]
  let links: [EgressObservation]
  /// From the arrival of a request to the first byte of the answer since the warm-up, in seconds.
  package let firstByteTimes: LogLinearHistogram
  package let violations: [String]
}
