/// What an edge site answered to a request, and why if it had to fetch.
@frozen
public enum EdgeOutcome: UInt8, Sendable, BitwiseCopyable, CaseIterable {
  /// Served from the placed (pinned) share.
  case pinnedHit
  /// Served from the reactive share.
  case reactiveHit
  /// The site was never asked for the object before.
  case compulsoryMiss
  /// The object was stored once and evicted since.
  case capacityMiss
  /// The site stores only placed titles, and this one is not among them.
  case notPlacedMiss
  /// The object is larger than the share that could hold it.
  case oversizeMiss
  /// Admission refused the object when it was last offered.
  case refusedMiss
  /// The server that holds the object is down or overloaded.
  case healthMiss

  /// Whether the site could serve the request itself.
  @inlinable
  package var isHit: Bool { rawValue <= EdgeOutcome.reactiveHit.rawValue }

  /// The name in tables.
  package var name: String {
    switch self {
    case .pinnedHit: "pinned_hit"
    case .reactiveHit: "reactive_hit"
    case .compulsoryMiss: "compulsory"
    case .capacityMiss: "capacity"
    case .notPlacedMiss: "not_placed"
    case .oversizeMiss: "oversize"
    case .refusedMiss: "admission"
    case .healthMiss: "health"
    }
  }
}

/// Requests and bytes of a site by outcome.
@frozen
@usableFromInline struct EdgeCounters: Sendable, Equatable {
  /// One outcome's share.
  @usableFromInline struct Tally: Sendable, Equatable, BitwiseCopyable {
    /// Requests.
    @usableFromInline var requests: UInt64 = 0
    /// Bytes asked for.
    @usableFromInline var bytes: Int64 = 0

    @inlinable init() {}
  }

  @usableFromInline var tallies = InlineArray<8, Tally>(repeating: Tally())

  @inlinable init() {}

  /// Whether every outcome was counted as often, with as many bytes.
  @usableFromInline static func == (left: EdgeCounters, right: EdgeCounters) -> Bool {
    EdgeOutcome.allCases.allSatisfy { left[$0] == right[$0] }
  }

  /// Requests and bytes of one outcome.
  subscript(outcome: EdgeOutcome) -> Tally { tallies[Int(outcome.rawValue)] }

  /// Adds one request, or several of so many bytes together.
  @inlinable @inline(__always)
  mutating func count(_ outcome: EdgeOutcome, requests: Int = 1, bytes: Int64) {
    tallies[Int(outcome.rawValue)].requests += UInt64(requests)
    tallies[Int(outcome.rawValue)].bytes += bytes
  }

  /// Adds the counts of another site.
  mutating func add(_ other: EdgeCounters) {
    for index in tallies.indices {
      tallies[index].requests += other.tallies[index].requests
      tallies[index].bytes += other.tallies[index].bytes
    }
  }

  /// Requests served by the site itself.
  var hits: UInt64 { sum(hits: true).requests }
  /// Bytes served by the site itself.
  var hitBytes: Int64 { sum(hits: true).bytes }
  /// Requests that had to be fetched.
  var misses: UInt64 { sum(hits: false).requests }
  /// Bytes of the requests that had to be fetched.
  var missBytes: Int64 { sum(hits: false).bytes }

  private func sum(hits: Bool) -> Tally {
    var total = Tally()
    for outcome in EdgeOutcome.allCases where outcome.isHit == hits {
      total.requests += self[outcome].requests
      total.bytes += self[outcome].bytes
    }
    return total
  }
}
