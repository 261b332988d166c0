import CDNModel
import Scenarios
package import SimEngine

/// Passes the requests of visits through the caches of some configurations, in the history and in cache runs.
///
/// A missed segment is stored at once, so no request is coalesced.
///
/// A change of a cache, such as a fill, applies from the start of its step. The visits of many steps are drawn together,
/// and caches without changes consume them together, which keeps the tables of both in the processor's cache.
package final class CacheReplay: @unchecked Sendable {
  let hierarchies: [CacheHierarchy]
  package private(set) var now: SimTime
  /// The periods in which nothing can be fetched from the origin; requests that no cache can answer then fail.
  package var originDowntimes: [Range<SimTime>] = []
  /// The time whose steps are drawn together, and the periods in which each is drawn alone.
  package var batching: (length: SimDuration, except: [Range<SimTime>])?
  /// For each hierarchy a ledger of each cache, once `observe` has been called.
  package private(set) var ledgers: [[CacheLedger]] = []

  /// Called in each step when its logs are known, and the caches have not consumed them yet.
  package var beforeCommit: (() -> Void)?

  private let source: RoutedVisits
  private let longestStep: SimDuration
  private let jobs: Int

  package init(
    _ source: RoutedVisits, through hierarchies: [CacheHierarchy], from start: SimTime, longestStep: SimDuration,
    jobs: Int
  ) {
    self.source = source
    self.hierarchies = hierarchies
    self.longestStep = longestStep
    self.jobs = jobs
    now = start
  }

  /// Counts the traffic of all caches in some windows, which begin now.
  package func observe(in windows: CacheRunWindows) {
    ledgers = hierarchies.map { $0.all.map { CacheLedger($0, windows) } }
  }

  /// Goes on with the ledgers of the hierarchies that these are copies of.
  package func observe(continuing originals: [[CacheLedger]]) {
    ledgers = zip(hierarchies, originals).map { hierarchy, ledgers in
      zip(hierarchy.all, ledgers).map { CacheLedger($0, continuing: $1, at: now) }
    }
  }

  /// Takes all counters of the observed caches, and checks their invariants.
  package func snapshot() { for ledger in ledgers.joined() { ledger.snapshot(at: now) } }

  /// Replays up to a time; returns `false` if `keepsGoing`, which is called after each step, stops it.
  package func advance(to end: SimTime, keepsGoing: () -> Bool) -> Bool {
    advance(through: [end], keepsGoing: keepsGoing)
  }

  /// The same through some times in ascending order, at each of which a step ends.
  package func advance(through ends: [SimTime], keepsGoing: () -> Bool) -> Bool {
    var ends = ends[...]
    // A single regional cache has work for one thread only, so the others draw the next step meanwhile.
    var upperTiers: [() -> Void] = []
    defer { upperTiers.each(jobs: jobs) { $0() } }
    while let end = ends.first {
      guard now < end else {
        ends.removeFirst()
        continue
      }
      let steps = nextSteps(through: ends)
      let period = now..<steps[steps.count - 1]
      let logs = numbered(source.logs(in: period, jobs: jobs, beside: upperTiers.takeAll()))
      if now < .zero {
        // Schedules belong to the run.
        hierarchies.flatMap(\.all).filter { $0.nextFillTime < period.upperBound }.each(jobs: jobs) {
          $0.fill(before: period.upperBound)
        }
      }
      if hierarchies.count == 1, hierarchies[0].regionalNumbers.count <= 1 {
        upperTiers = [commit(logs, to: 0, in: steps)]
      } else {
        Array(hierarchies.indices).each(jobs: jobs) { commit(logs, to: $0, in: steps)() }
      }
      now = period.upperBound
      guard keepsGoing() else { return false }
    }
    return true
  }

  /// The ends of the next steps that are drawn together.
  private func nextSteps(through ends: ArraySlice<SimTime>) -> [SimTime] {
    let changes = originDowntimes.flatMap { [$0.lowerBound, $0.upperBound] }.filter { $0 > now }
    var limit = changes.reduce(min(source.nextChange(after: now), hierarchies[0].nextFault(after: now)), min)
    var steps = [min(limit, ends[ends.startIndex], now + longestStep)]
    guard let batching else { return steps }
    limit = min(limit, now.next(batching.length))
    for period in batching.except where period.upperBound > now { limit = min(limit, period.lowerBound) }
    for end in ends {
      while let last = steps.last, last < end {
        guard min(end, last + longestStep) <= limit else { return steps }
        steps.append(min(end, last + longestStep))
      }
    }
    return steps
  }

  /// Sorts and numbers the logs, once for all hierarchies.
  private func numbered(_ logs: [[LoggedRequest]]) -> [NumberedLog] {
    let edge = hierarchies[0].edges[0]
    let isSorted = source.isSorted
    return ReplicationPool.map(count: logs.count, jobs: jobs) { index in
      var log = logs[index]
      if !isSorted[index] { log.sortByTime() }
      return NumberedLog(log, for: edge)
    }
  }

  /// Passes the logs of some steps through a hierarchy, from one of its changes to the next; returns the rest of the commit.
  private func commit(_ logs: [NumberedLog], to number: Int, in steps: [SimTime]) -> () -> Void {
    let caches = hierarchies[number].all
    // Stale copies reach the tiers below only after a commit.
    let joinsSteps = !caches.contains(where: \.passesStaleContent)
    var logs = logs
    var start = now
    var next = 0
    while true {
      if now >= .zero { for cache in caches { cache.applyChanges(before: steps[next]) } }
      beforeCommit?()
      let change = caches.reduce(SimTime.distantFuture) { min($0, $1.schedule.nextTime) }
      while joinsSteps, next + 1 < steps.count, steps[next + 1] <= change { next += 1 }
      let end = steps[next]
      if next == steps.count - 1 { return commitEdges(logs, to: number, in: start..<end) }
      let parts = logs.indices.map { logs[$0].removeFirst(before: end) }
      commitEdges(parts, to: number, in: start..<end)()
      start = end
      next += 1
    }
  }

  /// Returns the rest of the commit.
  private func commitEdges(_ logs: [NumberedLog], to number: Int, in step: Range<SimTime>) -> () -> Void {
    let hierarchy = hierarchies[number]
    let ledgers = ledgers.isEmpty ? [] : ledgers[number]
    var logs = logs
    if originDowntimes.contains(where: { $0.contains(step.lowerBound) }) {
      for (index, edge) in zip(logs.indices, hierarchy.edges) {
        let all = Array(logs[index].entries)
        var served = all.filter { $0.kind != .demand || edge.servesWithoutOrigin($0.key, at: $0.at) }
        if !ledgers.isEmpty { ledgers[index].note(serving: served, of: all, in: step) }
        served.sortByTime()
        logs[index] = NumberedLog(served, for: edge)
      }
    }
    return hierarchy.replayEdges(logs, jobs: max(1, jobs / hierarchies.count)) { index, upstream in
      if !ledgers.isEmpty { ledgers[index].note(upstream, in: step) }
    }
  }
}

extension CacheContent {
  /// Whether this cache or one above it has a copy that it may serve while the origin cannot be reached.
  fileprivate func servesWithoutOrigin(_ key: SegmentKey, at now: SimTime) -> Bool {
    isUp(serverOf: key)
      && (CacheSource(peek(key, standIn: key, at: now)).isLocal || sustainsPlaybackOnError(key, at: now))
      || parent?.servesWithoutOrigin(key, at: now) == true
  }

  /// The bytes of the segments that a log requests.
  package func requestedBytes(in log: [LoggedRequest]) -> Double {
    Double(log.reduce(0) { $1.kind == .demand ? $0 + bytes(of: $1.key) : $0 })
  }
}
