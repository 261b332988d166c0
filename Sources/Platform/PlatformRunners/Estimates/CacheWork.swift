import CDNModel
package import PlatformCore
package import Scenarios
import SimEngine

/// The sessions that the history of a run draws, and those that it passes through caches.
package struct HistoryWork {
  package let drawnSessions: Double
  package let replayedSessions: Double
  private let length: SimDuration

  package init(scenario: Scenario) {
    let cdn = scenario.cdn
    let shares = cdn.edge.siteShares
    let perSite = scenario.sessionsPerDay * cdn.history.seconds / 86_400 / Double(cdn.edge.sites)
    func sessions(at sites: [Int]) -> Double { sites.reduce(0) { $0 + perSite * shares[$1] } }
    let twins = SiteGroups.twins(of: scenario, sites: cdn.history > .zero ? scenario.simulatedEdgeSites : 0)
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

/// The work and the memory of a run with `"fidelity": "caches"`, history included.
package struct CacheRunWork {
  package let sessions: Double
  /// The sampled requests at the edge.
  package let requests: Double
  /// Windows times sites.
  package let siteWindows: Double
  /// Files that placement ranks, summed over the nights and the sites.
  package let rankedFiles: Double
  package let titles: Double
  /// The memory of the catalog's files in placement, and of the caches that are simulated at once.
  package let placementBytes: Double
  package let cacheBytes: Double

  /// - Parameter segmentsPerSession: the segments that a session requests.
  package init(scenario: Scenario, catalog: Catalog, segmentsPerSession: Double) {
    let (sample, sites) = (
      SegmentSample(scenario: scenario, catalog: catalog, identity: RunIdentity(seed: 0)),
      Double(scenario.simulatedEdgeSites)
    )
    sessions = ViewerSample.expectedSessions(scenario) + HistoryWork(scenario: scenario).drawnSessions
    requests = sessions * segmentsPerSession / Double(sample.rate)
    siteWindows = sites * Double(CacheRunWindows(scenario, until: .zero + scenario.duration).ends.count)
    titles = Double(catalog.titleCount)
    let (files, edge) = (titles * Double(catalog.fileCount), scenario.cdn.edge)
    rankedFiles = scenario.placesDaily ? files * sites * ((scenario.cdn.history + scenario.duration) / .day) : 0
    placementBytes = edge.placesFiles || edge.cache.prefill == .popular ? files * 80 : 0
    let together = Double(scenario.independentSiteGroups.map(\.count).max() ?? 0) / sites
    cacheBytes =
      min(requests, sample.storedSamples(scenario: scenario, catalog: catalog)) * together
      * edge.cache.bytesPerStoredSample + min(sessions, titles * sites) * together * edge.cache.bytesPerCountedTitle
  }
}
