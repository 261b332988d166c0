package import SimEngine

/// How the cache that a player asks gets a manifest or playlist from the origin; by default at once.
package struct ManifestFetch: Sendable, Equatable {
  /// The latency between that cache and the origin.
  package var oneWay = SimDuration.zero
  /// The origin's time to first byte.
  package var service = SimDuration.zero
  /// Whether the cache serves the expired one meanwhile (stale-while-revalidate).
  package var servesStale = false

  package init() {}

  /// From the cache's request to the response.
  package var time: SimDuration { oneWay * 2 + service }

  /// From a part being ready until the blocking playlist reload that lists it reaches the cache.
  ///
  /// The reload is sent when the one before returns, so up to a part's duration of it is spent before the part exists.
  package func blockingDelay(part: SimDuration) -> SimDuration { oneWay + max(.zero, time - part) }
}
