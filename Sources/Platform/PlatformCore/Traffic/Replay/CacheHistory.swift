import CDNModel
import Scenarios
package import SimEngine

/// The time before the run (`cdn.history`), which warms the caches up and gives the days that an evening is billed by.
///
/// Nobody is played: all sessions are visits. Equal sites that have no cache in common share their visits, so that these
/// are drawn only once, and equal groups of such sites share the work of warming their caches.
package final class CacheHistory: Sendable {
  let plan: VisitPlan
  /// The last days, in which traffic is counted; none if the bill does not need them.
  let windows: CacheRunWindows

  init(_ plan: VisitPlan) {
    self.plan = plan
    windows = CacheRunWindows(lastDays: plan.scenario.billedDaysOfHistory)
  }

  var length: SimDuration { plan.scenario.cdn.history }

  /// The visits of a site, wherever they are served.
  func visits(ofSite site: Int) -> VisitStream { plan.historyVisits(ofSite: site) }

  /// The sampled requests of some visits from the last call up to `end`, in time order.
  static func log(of visits: VisitStream, until end: SimTime, _ sample: SegmentSample, withSessions: Bool = false)
    -> [LoggedRequest]
  {
    var log = VisitLog(from: SimTime(nanoseconds: .min), ends: [end], sample, withSessions: withSessions)
    log.read(visits)
    return log.entries
  }

  /// The length of the steps in which the history is logged: short enough that the logs of all sites fit into memory.
  package static func step(sampleRate: Int) -> SimDuration {
    TrafficAccounts.interval * Int64(max(1, min(36, sampleRate * 3 / 5)))
  }

  /// The ends of these steps; whole days before the run are among them.
  func steps(_ sample: SegmentSample) -> [SimTime] {
    let step = Self.step(sampleRate: sample.rate)
    let withinDay = (0...(SimDuration.day.nanoseconds - 1) / step.nanoseconds).map { step * $0 }
    let ago = (0...length.nanoseconds / SimDuration.day.nanoseconds).flatMap { day in withinDay.map { .day * day + $0 }
    }
    return ago.filter { $0 < length }.reversed().map { .zero - $0 }
  }

  /// The time whose steps are drawn together, which spares a small audience thousands of nearly empty ones.
  private var batchLength: SimDuration {
    let batchesPerDay = plan.scenario.sessionsPerDay / Self.sessionsPerBatch
    return .day / Int64(min(Double(TrafficAccounts.periodsPerDay), max(1, batchesPerDay.rounded(.up))))
  }

  /// The requests of so many sessions fit into the processor's cache.
  private static let sessionsPerBatch = 60.0

  /// The part of a run's caches that the history has to pass through; `copyOriginals` then fills the rest.
  func originals(in caches: CacheHierarchy) -> CacheHierarchy {
    caches.part(sites: groups(in: caches).filter { $0.sites == $0.original }.flatMap(\.sites))
  }

  func copyOriginals(in caches: CacheHierarchy, jobs: Int) {
    groups(in: caches).filter { $0.sites != $0.original }.each(jobs: jobs) {
      caches.part(sites: $0.sites).copyContent(of: caches.part(sites: $0.original))
    }
  }

  private func groups(in caches: CacheHierarchy) -> [(sites: [Int], original: [Int])] {
    let isCopyable = caches.isCopyable
    return plan.groups.all.map { ($0, isCopyable ? plan.groups.original(of: $0, in: [plan.scenario]) : $0) }
  }

  /// Passes the history through hierarchies of the same sites; returns whether all of it passed.
  ///
  /// - Parameter traffic: for each hierarchy, the accounts that get its traffic.
  @_optimize(none)
  package func pass(
    through hierarchies: [CacheHierarchy], into traffic: [[PlatformTraffic]] = [], jobs: Int, keepsGoing: () -> Bool
  )
    -> Bool
  {
    guard let sample = hierarchies.first?.edges.first?.sample else { return true }
    let caches = hierarchies.flatMap(\.all)
    for cache in caches {
      cache.servers.prefillTime = -length.nanoseconds
      cache.markHistory(at: .zero - length)
    }
    defer { for cache in caches { cache.restartCounters() } }
    let visits = RoutedVisits(plan, for: hierarchies, windows: windows, isHistory: true)
    let replay = CacheReplay(
      visits, through: hierarchies, from: .zero - length, longestStep: .day, jobs: jobs)
    // A fill applies from the start of the steps that are drawn together.
    if caches.allSatisfy({ $0.nextFillTime == .distantFuture }) { replay.batching = (batchLength, []) }
    var ends: [SimTime] = []
    for end in steps(sample) {
      ends.append(end)
      guard end.nanoseconds % SimDuration.day.nanoseconds == 0 else { continue }
      if replay.now == windows.start { replay.observe(in: windows) }
      guard replay.advance(through: ends.takeAll(), keepsGoing: keepsGoing) else { return false }
      replay.snapshot()
      for cache in caches { cache.markHistory(at: end) }
    }
    for (accounts, ledgers) in zip(traffic, replay.ledgers) {
      for one in accounts { one.add(sites: hierarchies[0].sites, visits.totals, ledgers) }
    }
    return true
  }
}
