import CDNModel
import Scenarios
import SimEngine

/// Passes the requests of visits through the caches of some configurations, in the history and in cache runs.
///
/// A missed segment is stored at once, so no request is coalesced.
final class CacheReplay: @unchecked Sendable {
  let hierarchies: [CacheHierarchy]
  private(set) var now: SimTime
  /// The periods in which nothing can be fetched from the origin; requests that no cache can answer then fail.
  var originDowntimes: [Range<SimTime>] = []
  /// For each hierarchy a ledger of each cache, once `observe` has been called.
  private(set) var ledgers: [[CacheLedger]] = []

  /// Called in each step when its logs are known, and the caches have not consumed them yet.
  var beforeCommit: (() -> Void)?

  private let source: RoutedVisits
  private let longestStep: SimDuration
  private let jobs: Int

  init(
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
  func observe(in windows: CacheRunWindows) {
    ledgers = hierarchies.map { $0.all.map { CacheLedger($0, windows) } }
  }

  /// Takes all counters of the observed caches, and checks their invariants.
  func snapshot() { for ledger in ledgers.joined() { ledger.snapshot(at: now) } }

  /// Replays up to a time; returns `false` if `keepsGoing`, which is called after each step, stops it.
  func advance(to end: SimTime, keepsGoing: () -> Bool) -> Bool { advance(through: [end], keepsGoing: keepsGoing) }

  /// The same through some times in ascending order, at each of which a step ends.
  func advance(through ends: [SimTime], keepsGoing: () -> Bool) -> Bool {
    var ends = ends[...]
    // A single regional cache has work for one thread only, so the others draw the next step meanwhile.
    var upperTiers: [() -> Void] = []
    defer { upperTiers.each(jobs: jobs) { $0() } }
    while let end = ends.first {
      guard now < end else {
        ends.removeFirst()
        continue
      }
      let changes = originDowntimes.flatMap { [$0.lowerBound, $0.upperBound] }.filter { $0 > now }
      let limit = min(end, now + longestStep, source.nextChange(after: now), hierarchies[0].nextFault(after: now))
      let step = now..<changes.reduce(limit, min)
      let logs = source.logs(in: step, jobs: jobs, beside: upperTiers.takeAll())
      let caches = hierarchies.flatMap(\.all)
      if now < .zero {
        // Schedules belong to the run.
        caches.filter { $0.nextFillTime < step.upperBound }.each(jobs: jobs) { $0.fill(before: step.upperBound) }
      } else {
        for cache in caches { cache.applyChanges(before: step.upperBound) }
      }
      beforeCommit?()
      if hierarchies.count == 1, hierarchies[0].regionalNumbers.count <= 1 {
        upperTiers = [commitEdges(logs, sizes: [], to: 0, in: step)]
      } else {
        let (logs, sizes) = hierarchies.count > 1 ? withSizes(logs) : (logs, [])
        Array(hierarchies.indices).each(jobs: jobs) { commitEdges(logs, sizes: sizes, to: $0, in: step)() }
      }
      now = step.upperBound
      guard keepsGoing() else { return false }
    }
    return true
  }

  /// Sorts the logs and looks up their sizes, once for all hierarchies.
  private func withSizes(_ logs: [[LoggedRequest]]) -> ([[LoggedRequest]], [[Int64]]) {
    let edge = hierarchies[0].edges[0]
    let prepared = ReplicationPool.map(count: logs.count, jobs: jobs) { index in
      var log = logs[index]
      log.sortByTime()
      return (log: log, sizes: edge.sizes(in: log))
    }
    return (prepared.map(\.log), prepared.map(\.sizes))
  }

  /// Returns the rest of the commit.
  private func commitEdges(_ logs: [[LoggedRequest]], sizes: [[Int64]], to number: Int, in step: Range<SimTime>) -> ()
    -> Void
  {
    let hierarchy = hierarchies[number]
    let ledgers = ledgers.isEmpty ? [] : ledgers[number]
    var (logs, sizes) = (logs, sizes)
    if originDowntimes.contains(where: { $0.contains(step.lowerBound) }) {
      sizes = []
      for (index, log) in logs.enumerated() {
        logs[index] = log.filter { $0.kind != .demand || hierarchy.edges[index].servesWithoutOrigin($0.key, at: $0.at) }
        if !ledgers.isEmpty { ledgers[index].note(serving: logs[index], of: log, in: step) }
      }
    }
    return hierarchy.commitEdges(
      logs, sizes: sizes, until: nil, jobs: max(1, jobs / hierarchies.count)
    ) {
      index, upstream in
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
  func requestedBytes(in log: [LoggedRequest]) -> Double {
    Double(log.reduce(0) { $1.kind == .demand ? $0 + bytes(of: $1.key) : $0 })
  }
}
