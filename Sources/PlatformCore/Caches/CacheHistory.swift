import CDNCore
import Scenarios
import SimEngine

/// The request log of the time before the run (`cdn.history`), which warms the caches up.
///
/// Nobody is played: all sessions are visits. Equal sites that have no cache in common share their visits, so that these
/// are drawn only once, and equal groups of such sites share the work of warming their caches.
final class CacheHistory: @unchecked Sendable {
  /// Logs the sampled requests of visits.
  private struct Sink: VisitSink {
    let sample: SegmentSample
    var log: [LoggedRequest] = []
    /// `nil` if no cache counts sessions.
    var starts: [LoggedRequest]?

    mutating func session(_ plan: SessionPlan, from start: SimTime, to end: SimTime, firstRun: VisitRun?) {
      if let firstRun { starts?.append(LoggedRequest(firstRun.next, .sessionStart, at: start)) }
    }

    @inline(__always)
    mutating func request(_ count: Int, of run: inout VisitRun) {
      sample.forEach(from: run.next, count: count, entersFile: run.entersFile) { key, position in
        log.append(LoggedRequest(key, at: run.time(ofSegment: position)))
      }
      run.advance(by: count)
    }
  }

  /// Histories among equal sites that ask the origin itself.
  fileprivate static let unrelated = 25

  private let scenario: Scenario
  private let model: VisitModel
  private let demand: any DemandSource
  private let twins: [Int]

  /// `nil` where caches begin as `prefill` says.
  init?(scenario: Scenario, model: VisitModel, demand: any DemandSource) {
    guard scenario.kind == .platform, scenario.cdn.history > .zero else { return nil }
    self.scenario = scenario
    self.model = model
    self.demand = demand
    twins = Self.twins(of: scenario, sites: scenario.simulatedEdgeSites)
  }

  var length: SimDuration { scenario.cdn.history }

  /// The visits of a site.
  func visits(ofSite site: Int) -> VisitStream {
    let shares = scenario.cdn.edge.relativeShares
    let sessions = demand.sessions(ofSite: twins[site], share: shares.isEmpty ? 1 : shares[twins[site]], before: length)
    return VisitStream([sessions], from: .zero - length, model: model)
  }

  /// The sampled requests of some visits from the last call up to `end`, in time order.
  static func log(of visits: VisitStream, until end: SimTime, _ sample: SegmentSample, withSessions: Bool = false)
    -> [LoggedRequest]
  {
    var sink = Sink(sample: sample, starts: withSessions ? [] : nil)
    visits.advance(to: end, &sink)
    sink.log.sortByTime(adding: sink.starts ?? [])
    return sink.log
  }

  /// The length of the steps in which the history is logged: short enough that the logs of all sites fit into memory.
  static func step(sampleRate: Int) -> SimDuration { .seconds(180) * Int64(min(61, sampleRate)) }

  /// The ends of these steps; whole days before the run are among them.
  func steps(_ sample: SegmentSample) -> [SimTime] {
    let step = Self.step(sampleRate: sample.rate)
    let withinDay = (0...(SimDuration.day.nanoseconds - 1) / step.nanoseconds).map { step * $0 }
    let ago = (0...length.nanoseconds / SimDuration.day.nanoseconds).flatMap { day in withinDay.map { .day * day + $0 }
    }
    return ago.filter { $0 < length }.reversed().map { .zero - $0 }
  }

  /// Warms the caches of a run up; returns whether all of the history passed.
  ///
  /// - Parameter keepsGoing: called before each step.
  func warm(_ caches: CacheHierarchy, jobs: Int, keepsGoing: () -> Bool) -> Bool {
    var (originals, copies) = ([[Int]](), [(sites: [Int], original: [Int])]())
    for sites in scenario.independentSiteGroups {
      if caches.isCopyable, let original = originals.first(where: { areAlike($0, sites, in: scenario) }) {
        copies.append((sites, original))
      } else {
        originals.append(sites)
      }
    }
    guard pass(through: [caches.part(sites: originals.flatMap(\.self))], jobs: jobs, keepsGoing: keepsGoing) else {
      return false
    }
    copies.each(jobs: jobs) { caches.part(sites: $0.sites).copyContent(of: caches.part(sites: $0.original)) }
    return true
  }

  /// Whether two groups of sites end the history with the same content, given the caches of a scenario.
  func areAlike(_ sites: [Int], _ others: [Int], in scenario: Scenario) -> Bool {
    sites.elementsEqual(others) {
      twins[$0] == twins[$1] && scenario.cdn.edge.cache(ofSite: $0) == scenario.cdn.edge.cache(ofSite: $1)
    }
  }

  /// Passes the history through hierarchies of the same sites; returns whether all of it passed.
  func pass(through hierarchies: [CacheHierarchy], jobs: Int, keepsGoing: () -> Bool) -> Bool {
    guard let sites = hierarchies.first?.sites, let sample = hierarchies.first?.edges.first?.sample else { return true }
    let caches = hierarchies.flatMap { $0.edges + $0.middle }
    for cache in caches { cache.markHistory(at: .zero - length) }
    defer { for cache in caches { cache.restartCounters() } }
    var (streams, streamOfTwin) = ([VisitStream](), [Int: Int]())
    let streamOfSite = sites.map { site in
      if let known = streamOfTwin[twins[site]] { return known }
      streamOfTwin[twins[site]] = streams.count
      streams.append(visits(ofSite: site))
      return streams.count - 1
    }
    let withSessions = hierarchies.contains { $0.edges[0].servers.readsVideo }
    for end in steps(sample) {
      guard keepsGoing() else { return false }
      let logs = ReplicationPool.map(count: streams.count, jobs: jobs) { [streams] in
        Self.log(of: streams[$0], until: end, sample, withSessions: withSessions)
      }
      caches.filter { $0.nextFillTime < end }.each(jobs: jobs) { $0.fill(before: end) }
      for hierarchy in hierarchies { hierarchy.commit(streamOfSite.map { logs[$0] }, until: nil, jobs: jobs) }
      if end.nanoseconds % SimDuration.day.nanoseconds == 0 { for cache in caches { cache.markHistory(at: end) } }
    }
    return true
  }

  /// For each of the first sites the one whose visits it has had: itself, or an equal one before it.
  static func twins(of scenario: Scenario, sites count: Int) -> [Int] {
    let (edge, map) = (scenario.cdn.edge, RegionalMap(scenario: scenario))
    // All sites have a shield in common, and recorded sessions belong to one site.
    guard scenario.cdn.shield == nil, scenario.viewers.recording == nil else { return Array(0..<count) }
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

extension Scenario {
  /// The simulated sites in groups that have no cache in common.
  var independentSiteGroups: [[Int]] {
    let (sites, map, size) = (Array(0..<simulatedEdgeSites), RegionalMap(scenario: self), CacheHistory.unrelated)
    if cdn.shield != nil { return [sites] }
    guard map.kept == 0 else { return (0..<map.kept).map { number in sites.filter { map.regional(of: $0) == number } } }
    return stride(from: 0, to: sites.count, by: size).map { Array(sites[$0..<min(sites.count, $0 + size)]) }
  }
}
