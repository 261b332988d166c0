import CDNCore
import Scenarios
import SimEngine

/// Sessions of a table in place of drawn viewers, and caches that begin with what such viewers leave in them.
final class ListedDemand {
  private let scenario: Scenario
  private let terms: ListedTerms
  private let identity: RunIdentity
  private let draw: SessionDraw
  private let history: SessionHistory?

  /// `nil` where the scenario draws its viewers.
  init?(scenario: Scenario, catalog: Catalog, identity: RunIdentity) {
    guard let draw = SessionDraw(scenario.viewers.listed, titles: scenario.catalog.listed) else { return nil }
    self.scenario = scenario
    self.identity = identity
    terms = ListedTerms(scenario: scenario, catalog: catalog)
    self.draw = draw
    var stream = RandomStream(identity.key(entity: "viewers", purpose: "listed-history"))
    history = SessionHistory(
      scenario.viewers.listed.count, draw: draw, terms: terms, aheadS: scenario.player.bufferTarget.seconds, &stream)
  }

  /// The arrival processes of a site with its listed viewers in place of the regular ones.
  func replacing(_ demand: [SiteDemand], site: Int) -> [SiteDemand] {
    guard let regular = demand.first else { return demand }
    var stream = RandomStream(identity.key(entity: "edge-\(site)/viewers", purpose: "listed"))
    let end = scenario.duration.seconds
    let sessions =
      scenario.viewers.sessions.isEmpty
      ? draw.sessions(ofSite: site, until: end, &stream)
      : scenario.viewers.listed.filter { $0.site == site }.map { draw.completed($0, &stream) }
    var planner = regular.planner
    planner.listed = ListedViewers(terms: terms, sessions: sessions.filter { $0.arrivedS < end })
    let times = planner.listed?.sessions.map { SimTime.seconds($0.arrivedS) } ?? []
    return [SiteDemand(arrivals: ArrivalProcess(times: times, stream: stream), planner: planner)] + demand.dropFirst()
  }

  /// Fills the cache of a site as such viewers leave it.
  func fill(_ cache: Cache, site: Int) {
    var stream = RandomStream(identity.key(entity: "edge-\(site)", purpose: "listed-content"))
    let edge = scenario.cdn.edge
    let arrivals = scenario.viewers.listed.lazy.filter { $0.site == site }.map(\.arrivedS)
    let requests = history?.requests(
      settings: edge.cache(ofSite: site), knowing: edge.content.filter { $0.site == site },
      arrivals: Array(arrivals), lengthS: scenario.duration.seconds, &stream)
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
