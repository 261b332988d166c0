package import SimEngine

/// The state of a cache at one moment, with running totals of its bytes.
package struct CacheMark: Sendable {
  package let at: SimTime
  package let requestedBytes: Int64
  package let hitBytes: Int64
  package let fillBytes: Int64
  package let residentBytes: Int64
}

extension SiteResults {
  /// The cache at the start of the history and at the end of each of its days; empty without a history.
  package var history: [CacheMark] { observations.last?.history ?? [] }

  /// The cache at each snapshot; the totals begin anew with the run.
  package var marks: [CacheMark] {
    snapshots.map {
      CacheMark(
        at: $0.at, requestedBytes: $0.totals.cache.requestedBytes, hitBytes: $0.totals.cache.hitBytes,
        fillBytes: $0.totals.fills.bytes, residentBytes: $0.residentBytes)
    }
  }
}

extension RegionalResults {
  /// As for a site.
  package var history: [CacheMark] { observations.last?.history ?? [] }

  /// As for a site.
  package var marks: [CacheMark] {
    snapshots.map {
      CacheMark(
        at: $0.at, requestedBytes: $0.totals.cache.requestedBytes, hitBytes: $0.totals.cache.hitBytes, fillBytes: 0,
        residentBytes: $0.residentBytes)
    }
  }
}
