import CDNModel
import Scenarios
import SimEngine

/// What days of watching leave in the caches: the visits of the time before the run pass through them, without links.
///
/// Visits take turns of ten minutes, in which each asks for its segments in a row, in one of the qualities that its player
/// would (`QualitySampler`). What a site misses goes on to the tiers above it.
///
/// Equal sites that have no cache in common have had the same visits: no cache sees any twice. So a platform of equal sites
/// costs as much as those of one regional cache do; caches that keep dates are copied.
final class CacheHistory {
  /// Segments in a row of one file.
  private struct Run: BitwiseCopyable {
    let first: SegmentKey
    var count: Int
  }

  /// What a cache had to ask the tier above for.
  private struct Misses {
    private(set) var runs: [Run] = []

    mutating func add(_ count: Int, from key: SegmentKey) {
      guard let last = runs.last, last.first.advanced(by: last.count) == key else {
        return runs.append(Run(first: key, count: count))
      }
      runs[runs.count - 1].count += count
    }
  }

  /// A visit that goes on: the segments that it has yet to ask for, and how many of them in a turn.
  private struct Ongoing {
    var rest: Run
    let perTurn: Int
  }

  /// A cache on its way through the history.
  private final class Passage {
    /// Hands its node to a closure.
    let node: ((inout CacheNode) -> Void) -> Void
    /// The caches that ask it; none at the edge.
    let below: [Passage]
    /// A cache that is asked the same, and whose content it takes over in the end.
    let original: Passage?
    var visits: EarlierViewers?
    var qualities: QualitySampler?
    var coming: EarlierViewers.Visit?
    var ongoing: [Ongoing] = []
    /// What it had to ask the tier above for, in each of the last turns.
    var misses: [[Run]] = []

    init(below: [Passage] = [], copying original: Passage?, node: @escaping ((inout CacheNode) -> Void) -> Void) {
      (self.node, self.below) = (node, below)
      self.original = original?.dated == nil ? nil : original
    }

    var dated: DatedContent? {
      var content: DatedContent?
      node { content = $0.servers.dated }
      return content
    }
  }

  private static let turn = SimDuration.seconds(600)
  /// Turns that a tier takes before the next one has its own: misses are kept for so long.
  private static let turnsAtOnce = 36
  /// Histories among equal sites that ask the origin itself.
  private static let unrelated = 25
  private let scenario: Scenario
  private let catalog: Catalog
  private let devices: [DeviceClass]
  private let identity: RunIdentity
  private let audiences: [RegionalAudience]

  /// `nil` where caches begin as `prefill` says.
  init?(scenario: Scenario, catalog: Catalog, audiences: [RegionalAudience], identity: RunIdentity) {
    guard scenario.kind == .platform, scenario.cdn.history > .zero else { return nil }
    self.audiences = audiences
    self.scenario = scenario
    self.catalog = catalog
    self.identity = identity
    devices = DeviceClass.classes(of: scenario.viewers, catalog: catalog)
  }

  /// Lets the history pass through the caches; answers whether all of it did.
  ///
  /// - Parameters:
  ///   - middle: regional caches, then the shield.
  ///   - keepsGoing: asked now and then.
  func pass(through sites: [EdgeSite], _ middle: [TierCache], jobs: Int, keepsGoing: () -> Bool) -> Bool {
    let tiers = passages(sites, middle)
    let turns = Int((scenario.cdn.history + Self.turn - .nanoseconds(1)).nanoseconds / Self.turn.nanoseconds)
    var done = 0
    while done < turns, keepsGoing() {
      let next = done..<min(turns, done + Self.turnsAtOnce)
      for tier in tiers { tier.filter { $0.original == nil }.each(jobs: jobs) { take(next, of: $0) } }
      done = next.upperBound
    }
    Array(tiers.joined()).each(jobs: jobs) { cache in
      if let content = cache.original?.dated { cache.dated?.copy(content) }
    }
    for cache in tiers.joined() { cache.node { $0.restartCounters() } }
    return done == turns
  }

  // MARK: - Who has seen the same

  /// For each of the first sites the one whose visits it has had: itself, or an equal one before it.
  static func twins(of scenario: Scenario, sites count: Int) -> [Int] {
    let (edge, map) = (scenario.cdn.edge, RegionalMap(scenario: scenario))
    // All sites have a shield in common.
    guard scenario.cdn.shield == nil else { return Array(0..<count) }
    let shares = edge.relativeShares
    var first: [[Int]: Int] = [:]
    var before: [[Int]: Int] = [:]
    return (0..<count).map { site in
      let cache = edge.cache(ofSite: site)
      let share = shares.isEmpty ? 1 : shares[site]
      let kind = [scenario.regionNumber(ofSite: site), Int(cache.diskBytes), cache.servers, Int(share.bitPattern)]
      let group = kind + [map.regional(of: site)]
      let place = before[group, default: 0]
      before[group] = place + 1
      let name = kind + [map.kept == 0 ? place % unrelated : place]
      defer { first[name] = first[name] ?? site }
      return first[name] ?? site
    }
  }

  /// The caches tier by tier, from the edge on.
  private func passages(_ sites: [EdgeSite], _ middle: [TierCache]) -> [[Passage]] {
    let (twins, map) = (Self.twins(of: scenario, sites: sites.count), RegionalMap(scenario: scenario))
    let shares = scenario.cdn.edge.relativeShares
    var edge: [Passage] = []
    for (site, twin) in zip(sites, twins) {
      let cache = Passage(copying: twin < edge.count ? edge[twin] : nil) { $0(&site.state.node) }
      edge.append(cache)
      guard cache.original == nil else { continue }
      let profile = site.state.audience.profile
      cache.qualities = QualitySampler(profile)
      cache.visits = EarlierViewers(
        scenario: scenario, catalog: catalog, audience: audiences[scenario.regionNumber(ofSite: twin)], site: twin,
        share: shares.isEmpty ? 1 : shares[twin], length: scenario.cdn.history,
        players: PlayerMix(scenario.player.mix, devices: devices.map(\.name)), identity: identity)
      cache.coming = cache.visits?.next()
    }
    let askers = (0..<map.kept).map { regional in sites.indices.filter { map.regional(of: $0) == regional } }
    let histories = askers.map { $0.map { twins[$0] } }
    var regionals: [Passage] = []
    for (number, below) in askers.enumerated() {
      let twin = histories[..<number].firstIndex(of: histories[number])
      regionals.append(
        Passage(below: below.map { edge[$0] }, copying: twin.map { regionals[$0] }) {
          $0(&middle[number].state.tier.node)
        })
    }
    let shield = middle.dropFirst(map.kept).map { cache in
      Passage(below: regionals, copying: nil) { $0(&cache.state.tier.node) }
    }
    return [edge, regionals, shield]
  }

  // MARK: - Turns

  /// Asks a cache what it is asked in some turns; those below it have had them.
  private func take(_ turns: Range<Int>, of cache: Passage) {
    cache.node { node in
      cache.misses = node.place { servers in
        turns.map { turn in
          let left = scenario.cdn.history - Self.turn * Int64(turn + 1)
          let asked =
            cache.below.isEmpty
            ? [visits(of: cache, until: left)]
            : cache.below.map { ($0.original ?? $0).misses[turn - turns.lowerBound] }
          var missed = Misses()
          for runs in asked {
            if let content = servers.dated {
              ask(runs, of: content, beside: servers.placed(on: 0), at: min(0, -left.nanoseconds), catalog, &missed)
            } else {
              ask(runs, of: &servers, at: min(0, -left.nanoseconds), &missed)
            }
          }
          return missed.runs
        }
      }
    }
  }

  /// What the viewers of a site ask for in the turn that ends so long before the run.
  private func visits(of site: Passage, until left: SimDuration) -> [Run] {
    guard var visits = site.visits.take(), var qualities = site.qualities.take() else { return [] }
    var (ongoing, coming) = (site.ongoing, site.coming)
    while let visit = coming, visit.ago > left {
      ongoing.append(begin(visit, &qualities))
      coming = visits.next()
    }
    (site.coming, site.visits, site.qualities) = (coming, visits, qualities)
    site.ongoing = ongoing.filter { $0.rest.count > $0.perTurn }.map {
      Ongoing(
        rest: Run(first: $0.rest.first.advanced(by: $0.perTurn), count: $0.rest.count - $0.perTurn), perTurn: $0.perTurn
      )
    }
    return ongoing.map { Run(first: $0.rest.first, count: min($0.perTurn, $0.rest.count)) }
  }

  /// Asks a cache by dates, which answers for many segments at once; it takes in those that it misses.
  @inline(never)  // Inlined, it would count references to cache and catalog for each row.
  private func ask(
    _ runs: [Run], of content: DatedContent, beside placed: PlacedTitles, at now: Int64, _ catalog: Catalog,
    _ missed: inout Misses
  ) {
    let (dates, date) = (content.dates, content.date(of: now))
    for (place, run) in runs.enumerated() where !placed.contains(run.first) {
      if place + 6 < runs.count {
        dates.prefetch(runs[place + 6].first, in: .files)
        dates.prefetch(runs[place + 4].first, in: .pages)
        dates.prefetch(runs[place + 2].first, in: .dates)
      }
      var done = 0
      while done < run.count {
        let row = dates.row(from: run.first.advanced(by: done), atMost: run.count - done)
        done += row.count
        if row.isResident {
          content.touch(row, date: date)
        } else {
          let bytes = catalog.segments(from: row.first, atMost: row.count, covering: .max).bytes
          _ = content.insert(row, bytes: bytes, date: date)
          missed.add(row.count, from: row.first)
        }
      }
    }
  }

  /// The same of any other cache.
  private func ask(_ runs: [Run], of servers: inout CacheServers, at now: Int64, _ missed: inout Misses) {
    for run in runs {
      for offset in 0..<run.count {
        let key = run.first.advanced(by: offset)
        let bytes = catalog.bytes(of: key)
        let answer = servers.lookup(key, bytes: bytes, now: now)
        if answer.isStale { servers.confirm(key, now: now) }
        if answer.outcome.isHit { continue }
        let server = servers.count == 1 || answer.server == CacheAnswer.noServer ? nil : Int(answer.server)
        servers.admit(key, bytes: bytes, to: server, now: now)
        missed.add(1, from: key)
      }
    }
  }

  private func begin(_ visit: EarlierViewers.Visit, _ qualities: inout QualitySampler) -> Ongoing {
    let plan = visit.plan
    let segmentNs = catalog.segmentDuration(ofTitle: plan.title).nanoseconds
    let wanted = Int((plan.watch.nanoseconds + segmentNs - 1) / segmentNs)
    let segments = min(wanted, catalog.segments(ofTitle: plan.title) - plan.firstSegment)
    let representation = catalog.representation(
      rendition: qualities.quality(of: visit, segments: segments),
      codec: devices[plan.device].codec(title: plan.title, catalog: catalog))
    let first = SegmentKey(title: plan.title, representation: representation, segment: plan.firstSegment)
    return Ongoing(
      rest: Run(first: first, count: segments), perTurn: Int(max(1, Self.turn.nanoseconds / segmentNs)))
  }
}
