import CDNModel
import Scenarios
import SimEngine

/// What a shadow replay has observed of one cache at every snapshot.
struct ShadowObservations {
  var cache: [CacheObservation] = []
  /// What placement has done by then.
  var fills: [FillTotals] = []

  struct FillTotals {
    var bytes: Int64 = 0
    var missedBytes: Int64 = 0
    var forecasts: Int64 = 0
    var forecastNs: Int64 = 0
  }
}

/// The caches of some sites under a shadow configuration, with the failures and the placement that the partitions of a
/// run would apply to them.
final class ShadowCaches {
  let caches: CacheHierarchy
  private(set) var edges: [ShadowObservations]
  private(set) var middle: [ShadowObservations]
  private(set) var origin: [CacheObservation] = []
  private let faults: [SiteFaults]
  private let regionalOutages: [[Outage]]
  private var placements: [ShadowPlacement]

  init(_ plan: CachePlan, sites: [Int], includesProviders: Bool) throws(PolicyFailure) {
    caches = try plan.hierarchy(sites: sites, includesProviders: includesProviders)
    edges = caches.edges.map { _ in ShadowObservations() }
    middle = caches.middle.map { _ in ShadowObservations() }
    faults = sites.map { SiteFaults(scenario: plan.scenario, site: $0) }
    regionalOutages = caches.regionalNumbers.map { plan.scenario.outages(of: RegionalCacheFailure.self, at: $0) }
    placements = plan.filling.map { plan in sites.map { _ in ShadowPlacement(plan) } } ?? []
  }

  /// The next moment at which a cache fails or returns; windows end there.
  func nextFault(after time: SimTime) -> SimTime {
    let regional = regionalOutages.joined().flatMap { [$0.start, $0.end] }.filter { $0 > time }
    return (faults.map { $0.nextOutage(after: time) } + regional).min() ?? .distantFuture
  }

  /// Replays a window; `logs` has one for each edge cache.
  func replay(_ logs: [[LoggedRequest]], in window: Range<SimTime>, jobs: Int) {
    let start = window.lowerBound
    for (cache, faults) in zip(caches.edges, faults) {
      cache.workingShare = faults.workingShare(at: start)
      for outage in faults.outages {
        if outage.start == start { cache.fail(outage.servers, losesContent: outage.losesContent) }
        if outage.end == start { cache.restore(outage.servers) }
      }
    }
    for (cache, outages) in zip(caches.middle, regionalOutages) {
      for outage in outages {
        if outage.start == start { cache.fail(cache.allServers, losesContent: outage.losesContent) }
        if outage.end == start { cache.restore(cache.allServers) }
      }
    }
    for index in placements.indices {
      placements[index].run(before: window.upperBound, on: caches.edges[index])
      for entry in logs[index] where entry.kind == .sessionStart {
        placements[index].filling.count(title: entry.key.title)
      }
    }
    caches.commit(logs, until: window.upperBound, jobs: jobs)
  }

  func observe(at now: SimTime) {
    for (index, cache) in caches.edges.enumerated() {
      edges[index].cache.append(cache.observe())
      edges[index].fills.append(index < placements.count ? placements[index].totals(at: now) : .init())
    }
    for (index, cache) in caches.middle.enumerated() { middle[index].cache.append(cache.observe()) }
    origin.append(caches.observeOrigin())
  }
}

/// The forecasts and fills of one site, on the schedule that `EdgeSite` keeps with events.
private struct ShadowPlacement {
  var filling: SiteFilling
  private var totals = ShadowObservations.FillTotals()
  private var nextForecast: SimTime
  private var nextPlan = SimTime.distantFuture
  /// The steps of the present plan that are still to come, the latest first.
  private var steps: [(at: SimTime, number: Int)] = []

  init(_ plan: FillingPlan) { (filling, nextForecast) = (SiteFilling(plan), .zero + plan.interval) }

  mutating func run(before end: SimTime, on cache: Cache) {
    while case let now = min(nextForecast, nextPlan, steps.last?.at ?? .distantFuture), now < end {
      if let step = steps.last, step.at == now {
        steps.removeLast()
        totals.bytes += filling.carryOut(UInt32(step.number), of: filling.number, on: cache)
      } else if nextPlan == now {
        nextPlan = .distantFuture
        totals.missedBytes += filling.replan(cache.servers)
        steps = filling.steps.enumerated().map { (now + .nanoseconds($1.step.arrivalNanoseconds), $0) }.sorted(by: >)
      } else {
        filling.foretell(at: now)
        nextPlan = now + filling.plan.forecastTime
        nextForecast = now + max(filling.plan.interval, filling.plan.forecastTime)
      }
    }
  }

  func totals(at now: SimTime) -> ShadowObservations.FillTotals {
    var totals = totals
    (totals.forecasts, totals.forecastNs) = (filling.forecasts, filling.busyTime(by: now).nanoseconds)
    return totals
  }
}
