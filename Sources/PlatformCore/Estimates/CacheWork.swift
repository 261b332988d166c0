import CDNModel
package import Scenarios
import SimEngine

/// The sessions that the history of a run draws, and those that it passes through caches.
package struct HistoryWork {
  package let drawnSessions: Double
  package let replayedSessions: Double
  private let length: SimDuration

  package init(scenario: Scenario) {
    let (cdn, viewers, shares) = (scenario.cdn, scenario.viewers, scenario.cdn.edge.relativeShares)
    let perSite =
      Double(viewers.memberships) * viewers.sessionsPerDay * cdn.history.seconds / 86_400 / Double(cdn.edge.sites)
    func sessions(at sites: [Int]) -> Double { sites.reduce(0) { $0 + perSite * (shares.isEmpty ? 1 : shares[$1]) } }
    let twins = CacheHistory.twins(of: scenario, sites: cdn.history > .zero ? scenario.simulatedEdgeSites : 0)
    drawnSessions = sessions(at: twins.indices.filter { twins[$0] == $0 })
    let isCopyable = [cdn.edge.cache, cdn.regional?.tier.cache].allSatisfy {
      (try? $0?.makeCache(seed: 0).isCopyable) ?? true
    }
    replayedSessions = isCopyable ? drawnSessions : sessions(at: Array(twins.indices))
    length = cdn.history
  }

  /// The memory that the visits and the request logs of the busiest step take.
  package func bufferBytes(sampleRate rate: Int) -> Double {
    guard length > .zero else { return 0 }
    // The peak has twice the mean rate, and a session has some 400 segments.
    let sessions = drawnSessions * min(1, 2 * (CacheHistory.step(sampleRate: rate) / length))
    return sessions * (600 + 400 / Double(rate) * 32)
  }
}

extension CacheSettings {
  /// The memory that a sampled cache takes for each segment that it stores, spare capacity included.
  ///
  /// The built-in LRU has one record for a segment. Other policies have two, and keep them for evicted segments too.
  package var bytesPerStoredSample: Double {
    let isBuiltIn = policyDescription.map { $0.name == "lru" && admission == "none" } ?? true
    let policy = isBuiltIn ? 60 : 100 * (1 + (policyDescription?.ghostsPerResident ?? 0))
    return policy + (timeToLive > .zero ? 60 : 0) + (admission == "none" ? 0 : 30)
  }
}
