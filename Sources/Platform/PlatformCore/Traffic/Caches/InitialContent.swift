import CDNModel
import Scenarios
import SimEngine
import ViewingData

/// Fills edge caches with what sessions like those of a table leave in them.
struct InitialContent {
  private let demand: RecordedDemand
  private let history: SessionHistory?

  init(_ demand: RecordedDemand) {
    var stream = RandomStream(demand.generator.identity.key(entity: "viewers", purpose: "listed-history"))
    self.demand = demand
    history = SessionHistory(
      demand.sessions.schedule.period.recording, draw: demand.sessions.draw, terms: demand.terms, &stream)
  }

  func fill(_ cache: CacheContent, site: Int, of edge: EdgeSettings) {
    var stream = RandomStream(demand.generator.identity.key(entity: "edge-\(site)", purpose: "listed-content"))
    let period = demand.sessions.schedule.period
    let requests = history?.requests(
      settings: edge.cache(ofSite: site), knowing: edge.content.filter { $0.site == site },
      arrivalsBefore: { period.recording.count(ofSite: site, before: $0) }, lengthS: period.lengthS,
      isSampled: { cache.sample.contains($0) || $0.segment == 0 }, &stream)
    var log: [LoggedRequest] = []
    for request in requests ?? [] {
      // Of the segments that a probe stands for, the first one requests it.
      cache.sample.forEach(from: request.key, count: 1, entersFile: request.key.segment == 0) { key, _ in
        log.append(LoggedRequest(key, at: request.at))
      }
    }
    _ = cache.consume(log, until: nil)
    cache.restartCounters()
  }
}
