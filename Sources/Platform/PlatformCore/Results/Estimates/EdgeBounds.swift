import CDNModel
package import Scenarios
import SimEngine
import TextFormats

/// The on-demand bytes that all edge sites together miss in the measured period, at least.
package struct BoundMisses: Sendable {
  /// With their own disks, under the best policy that knows the future.
  package var offline: Int64 = 0
  package var infinite: Int64 = 0
}

/// Computes `BoundMisses` from the request logs of the sites, for configurations that have the same viewers.
///
/// The servers of a site count as one cache that never fails, and whose content never expires.
package final class EdgeBounds {
  /// All that a bound depends on, besides the requests.
  fileprivate struct Disk: Equatable {
    let bytes: Int64
    /// Whether the cache has initial content; the bounds may then start with any.
    let isPrefilled: Bool
  }

  /// The number of the last request for a segment, as `OfflineBound` counts them.
  fileprivate struct LastRequest: KeyedRecord {
    var keyWord: UInt64
    var chain: Int32 = -1
    var number: Int32
  }

  /// The segments that a site has been asked for; sendable because one thread fills it before others read it.
  fileprivate final class Requested: @unchecked Sendable {
    @exclusivity(unchecked) private var last = KeyedSlab<LastRequest>()

    func contains(_ key: SegmentKey) -> Bool { last.find(key) >= 0 }

    /// Returns the number of the request before.
    func note(_ key: SegmentKey, as number: Int32) -> Int32? {
      let slot = last.find(key)
      guard slot >= 0 else {
        _ = last.insert(LastRequest(keyWord: key.rawValue, number: number))
        return nil
      }
      defer { last[slot].number = number }
      return last[slot].number
    }
  }

  /// The bounds of one site; used by one thread at a time.
  package final class Site: @unchecked Sendable {
    fileprivate let number: Int
    fileprivate var disks: [(disk: Disk, bound: OfflineBound, misses: BoundMisses)]
    private let history: Requested?
    private let requested = Requested()
    private var measured: Int32 = 0
    private let catalog: Catalog
    private let sample: SegmentSample
    private let measuredFrom: SimTime

    fileprivate init(_ number: Int, disks: [Disk], history: Requested?, world: WorldPlan, sample: SegmentSample) {
      self.sample = sample
      (self.number, self.history, catalog, measuredFrom) = (
        number, history, world.catalog, .zero + world.scenario.warmup
      )
      self.disks = disks.map { ($0, OfflineBound(capacity: $0.bytes), BoundMisses()) }
    }

    package func consume(_ log: [LoggedRequest]) {
      for entry in log where (entry.kind == .demand || entry.kind == .awaitedDemand) && !entry.key.isWhole {
        if entry.at >= measuredFrom { measured += 1 }
        let previous = requested.note(entry.key, as: measured) ?? (history?.contains(entry.key) == true ? 0 : nil)
        guard measured > 0 else { continue }
        let bytes = sample.bytes(of: entry.key, in: catalog)
        for index in disks.indices {
          let previous = previous ?? (disks[index].disk.isPrefilled ? 0 : nil)
          disks[index].misses.offline += bytes - disks[index].bound.request(bytes: bytes, previous: previous)
          if previous == nil { disks[index].misses.infinite += bytes }
        }
      }
    }
  }

  private let scenarios: [Scenario]
  private let world: WorldPlan
  private let sample: SegmentSample
  private let twins: [Int]
  /// By the site whose history it is.
  private var histories: [Int: Requested] = [:]
  /// For each scenario, scaled from the sample to all segments.
  package private(set) var misses: [BoundMisses]

  package init(_ scenarios: [Scenario], in world: WorldPlan, sample: SegmentSample) {
    (self.scenarios, self.world, self.sample, misses) = (scenarios, world, sample, scenarios.map { _ in BoundMisses() })
    twins = world.visitPlan.groups.twins
  }

  private func disk(of scenario: Scenario, site: Int) -> Disk {
    let cache = scenario.cdn.edge.cache(ofSite: site)
    return Disk(
      bytes: cache.diskBytes / Int64(sample.rate),
      isPrefilled: cache.prefill == .popular || cache.prefixSegments > 0 || scenario.startsWithRecordedContent)
  }

  /// The bounds of some sites after their history.
  package func begin(sites: [Int], jobs: Int) -> [Site] {
    if let history = world.history {
      let (new, sample) = (Set(sites.map { twins[$0] }).sortedOutOfLine().filter { histories[$0] == nil }, sample)
      let found = ReplicationPool.map(count: new.count, jobs: jobs) { index in
        let (visits, requested) = (history.visits(ofSite: new[index]), Requested())
        for end in history.steps(sample) {
          for entry in CacheHistory.log(of: visits, until: end, sample) { _ = requested.note(entry.key, as: 0) }
        }
        return requested
      }
      for (twin, requested) in zip(new, found) { histories[twin] = requested }
    }
    return sites.map { site in
      var disks: [Disk] = []
      for disk in scenarios.map({ disk(of: $0, site: site) }) where !disks.contains(disk) { disks.append(disk) }
      return Site(site, disks: disks, history: histories[twins[site]], world: world, sample: sample)
    }
  }

  /// Adds sites that have consumed their whole logs.
  package func end(_ sites: [Site]) {
    for site in sites {
      for (index, scenario) in scenarios.enumerated() {
        let own = disk(of: scenario, site: site.number)
        for (disk, _, found) in site.disks where disk == own {
          misses[index].offline += found.offline * Int64(sample.rate)
          misses[index].infinite += found.infinite * Int64(sample.rate)
        }
      }
    }
  }
}

extension RunRecord {
  /// The edge byte hit ratio that the run would have had with so many missed on-demand bytes.
  package func edgeByteHitRatio(missing bytes: Int64) -> Double {
    let (counters, sites) = (counters, 0..<scenario.simulatedEdgeSites)
    let requested = sites.reduce(0) { $0 + counters.measured(place: $1).cache.requestedBytes }
    let missed = sites.reduce(bytes) { $0 + counters.measuredLiveMissBytes(at: $1) }
    return 1 - Double(min(missed, requested)) / Double(requested)
  }
}
