import CDNCore
import SimEngine

/// The caches of some sites under a shadow configuration, with what has been observed of each at every snapshot.
final class ShadowCaches {
  let caches: CacheHierarchy
  private(set) var edges: [[CacheObservation]]
  private(set) var middle: [[CacheObservation]]
  private(set) var origin: [CacheObservation] = []

  init(_ caches: CacheHierarchy) {
    self.caches = caches
    (edges, middle) = (caches.edges.map { _ in [] }, caches.middle.map { _ in [] })
  }

  /// Replays a window; `logs` has one for each edge cache.
  func replay(_ logs: [[LoggedRequest]], until end: SimTime, jobs: Int) {
    for cache in caches.edges + caches.middle { cache.applyChanges(before: end) }
    caches.commit(logs, until: end, jobs: jobs)
  }

  func observe(at now: SimTime) {
    for (index, cache) in caches.edges.enumerated() { edges[index].append(cache.observe(at: now)) }
    for (index, cache) in caches.middle.enumerated() { middle[index].append(cache.observe(at: now)) }
    origin.append(CacheObservation(counted: caches.originTally))
  }
}
