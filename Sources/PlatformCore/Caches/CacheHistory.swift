import CDNModel
import Scenarios
import SimEngine

/// The request log of the time before the run (`cdn.history`), which warms the caches up.
///
/// A visit requests its segments at the pace of playback, in one of the qualities that its player would choose
/// (`QualitySampler`). Equal sites that have no cache in common share their visits, so that these are drawn only once.
final class CacheHistory: @unchecked Sendable {
  /// The segments that a visit has yet to request.
  private struct Visit {
    var next: SegmentKey
    var count: Int
    var at: SimTime
    let interval: SimDuration
    var isNew = true
  }

  /// The visits of one site, as far as they have been logged.
  ///
  /// Used by one thread at a time.
  final class Source: @unchecked Sendable {
    private var viewers: EarlierViewers
    private var qualities: QualitySampler
    private var coming: EarlierViewers.Visit?
    private var ongoing: [Visit] = []
    private let profile: PlayerProfile

    fileprivate init(_ viewers: EarlierViewers, profile: PlayerProfile) {
      (self.viewers, self.profile, qualities) = (viewers, profile, QualitySampler(profile))
      coming = self.viewers.next()
    }

    /// The requests in a sample from the last call up to `end`, in time order.
    func log(until end: SimTime, _ sample: SegmentSample) -> [LoggedRequest] {
      while let visit = coming, .zero - visit.ago < end {
        ongoing.append(begin(visit))
        coming = viewers.next()
      }
      var (log, continuing) = ([LoggedRequest](), [Visit]())
      for var visit in ongoing {
        let interval = visit.interval.nanoseconds
        let due = min(visit.count, Int(max(0, (end - visit.at).nanoseconds + interval - 1) / interval))
        sample.forEach(from: visit.next, count: due, entersFile: visit.isNew) { key, position in
          log.append(LoggedRequest(key, at: visit.at + visit.interval * Int64(position)))
        }
        guard due < visit.count else { continue }
        (visit.next, visit.count) = (visit.next.advanced(by: due), visit.count - due)
        (visit.at, visit.isNew) = (visit.at + visit.interval * Int64(due), false)
        continuing.append(visit)
      }
      ongoing = continuing
      log.sortByTime()
      return log
    }

    private func begin(_ visit: EarlierViewers.Visit) -> Visit {
      let (plan, catalog) = (visit.plan, profile.catalog)
      let interval = catalog.segmentDuration(ofTitle: plan.title)
      let wanted = Int((plan.watch.nanoseconds + interval.nanoseconds - 1) / interval.nanoseconds)
      let segments = min(wanted, catalog.segments(ofTitle: plan.title) - plan.firstSegment)
      let representation = catalog.representation(
        rendition: qualities.quality(of: visit, segments: segments),
        codec: profile.devices[plan.device].codec(title: plan.title, catalog: catalog))
      return Visit(
        next: SegmentKey(title: plan.title, representation: representation, segment: plan.firstSegment),
        count: segments, at: .zero - visit.ago, interval: interval)
    }
  }

  /// Histories among equal sites that ask the origin itself.
  private static let unrelated = 25

  private let scenario: Scenario
  private let profile: PlayerProfile
  private let audiences: [RegionalAudience]
  private let identity: RunIdentity
  private let twins: [Int]

  /// `nil` where caches begin as `prefill` says.
  init?(scenario: Scenario, profile: PlayerProfile, audiences: [RegionalAudience], identity: RunIdentity) {
    guard scenario.kind == .platform, scenario.cdn.history > .zero else { return nil }
    (self.scenario, self.profile, self.audiences, self.identity) = (scenario, profile, audiences, identity)
    twins = Self.twins(of: scenario, sites: scenario.simulatedEdgeSites)
  }

  var length: SimDuration { scenario.cdn.history }

  /// The visits of a site.
  func source(ofSite site: Int) -> Source {
    let (twin, shares) = (twins[site], scenario.cdn.edge.relativeShares)
    return Source(
      EarlierViewers(
        scenario: scenario, catalog: profile.catalog, audience: audiences[scenario.regionNumber(ofSite: twin)],
        site: twin, share: shares.isEmpty ? 1 : shares[twin], length: scenario.cdn.history,
        players: PlayerMix(scenario.player.mix, devices: profile.devices.map(\.name)), identity: identity),
      profile: profile)
  }

  /// The ends of the steps in which the history is logged: short enough that the logs of all sites fit into memory.
  func steps(_ sample: SegmentSample) -> [SimTime] {
    let step = SimDuration.seconds(180) * Int64(sample.rate)
    let count = (scenario.cdn.history.nanoseconds - 1) / step.nanoseconds
    return (0...count).reversed().map { .zero - step * $0 }
  }

  /// Passes the history through hierarchies of the same sites; returns whether all of it passed.
  ///
  /// - Parameter keepsGoing: called before each step.
  func pass(through hierarchies: [CacheHierarchy], jobs: Int, keepsGoing: () -> Bool) -> Bool {
    guard let sites = hierarchies.first?.sites, let sample = hierarchies.first?.edges.first?.sample else { return true }
    defer {
      for hierarchy in hierarchies { for cache in hierarchy.edges + hierarchy.middle { cache.restartCounters() } }
    }
    var (sources, sourceOfTwin) = ([Source](), [Int: Int]())
    let sourceOfSite = sites.map { site in
      if let known = sourceOfTwin[twins[site]] { return known }
      sourceOfTwin[twins[site]] = sources.count
      sources.append(source(ofSite: site))
      return sources.count - 1
    }
    for end in steps(sample) {
      guard keepsGoing() else { return false }
      let logs = ReplicationPool.map(count: sources.count, jobs: jobs) { [sources] in
        sources[$0].log(until: end, sample)
      }
      for hierarchy in hierarchies { hierarchy.commit(sourceOfSite.map { logs[$0] }, until: nil, jobs: jobs) }
    }
    return true
  }

  /// For each of the first sites the one whose visits it has had: itself, or an equal one before it.
  static func twins(of scenario: Scenario, sites count: Int) -> [Int] {
    let (edge, map) = (scenario.cdn.edge, RegionalMap(scenario: scenario))
    // All sites have a shield in common.
    guard scenario.cdn.shield == nil else { return Array(0..<count) }
    let shares = edge.relativeShares
    var first: [[Int]: Int] = [:]
    var before: [[Int]: Int] = [:]
    return (0..<count).map { site in
      let share = shares.isEmpty ? 1 : shares[site]
      let kind = [scenario.regionNumber(ofSite: site), Int(share.bitPattern)]
      let group = kind + [map.regional(of: site)]
      let place = before[group, default: 0]
      before[group] = place + 1
      let name = kind + [map.kept == 0 ? place % unrelated : place]
      defer { first[name] = first[name] ?? site }
      return first[name] ?? site
    }
  }
}
