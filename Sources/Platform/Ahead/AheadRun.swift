import CDNModel
import Scenarios
public import SimEngine
import Synchronization

/// What viewers would have felt of one another, although they ran ahead of the clock.
public enum AheadObstacle: Sendable, Equatable {
  /// A link above the sites was full in the stretch that began then.
  case fullLink(from: SimTime)
  /// A cache evicted what had been used minutes before.
  case restlessCache
  /// Too many requests would have waited for the fetches of others, or for a store over its rate.
  case waitingFetches
  /// Services that hear of everybody have failed so many requests that it matters when players write to them.
  case failingServices
}

/// A run in which those who watch run ahead of the clock, from border to border.
///
///     told sites' doors, services, cluster, ingest: event by event, in windows
///       '--> every site: the other doors, and everybody who watches --> regional caches --> shield --> origin
///
/// What each step leads to is the next one's business, so nothing has to be taken back above the sites; what players write
/// back to the services arrives a border later.
struct AheadRun {
  /// Edge sites, then providers.
  let sites: [EdgeSite]
  /// Sites whose viewers the services hear of.
  private let toldSites: [Int]
  /// Sites by the regional cache that they ask; empty where they ask the origin.
  private let sitesByRegional: [[Int]]
  /// Regional caches, then the shield.
  let middle: [TierCache]
  let origin: Origin
  private let components: [any PlatformComponent]
  let lookahead: SimDuration
  private let observation: ObservationSchedule
  private let gathering: GatheringBorders
  private let detours: [Range<SimTime>]
  private let board: StartUpBoard?
  let passages: Passages?

  init(
    sites: [EdgeSite], toldSites: [Int], sitesByRegional: [[Int]], middle: [TierCache], origin: Origin,
    components: [any PlatformComponent], scenario: Scenario, board: StartUpBoard?,
    passages: Passages?
  ) {
    self.sites = sites
    self.toldSites = toldSites
    self.sitesByRegional = sitesByRegional
    self.middle = middle
    self.origin = origin
    self.components = components
    lookahead = scenario.lookahead
    observation = ObservationSchedule(scenario: scenario)
    gathering = GatheringBorders(scenario: scenario)
    detours = scenario.detours
    self.board = board
    self.passages = passages
  }

  /// How a run has ended.
  struct Ending {
    /// The end, or the border at which it was stopped or came upon an obstacle.
    var reached: SimTime
    var obstacle: AheadObstacle?
    /// The share of the requests whose fetch was misjudged.
    var misjudgedShare = 0.0
  }

  /// Runs everything strictly before `end`; see `World.run`.
  func run(
    until end: SimTime, takingTurnsFrom known: [SimTime], atMost mostTurns: SimDuration?, tolerance: Double, jobs: Int,
    keepsGoing: (SimTime) -> Bool
  ) -> Ending {
    let partitions: [any PlatformPartition] = sites + middle + [origin] + components
    let told: [any PlatformPartition] = toldSites.map { sites[$0] } + middle + [origin] + components
    // Few events fall into a window of some milliseconds: threads would wait for one another longer than they work.
    let doors = WindowedExecution(partitions: told, lookahead: lookahead, jobs: 1)
    // In stretches that sites and tiers take together, the tiers wait for what the viewers ask.
    let below: [any PlatformPartition] = toldSites.map { sites[$0] } + components
    let doorsBelow = WindowedExecution(partitions: below, lookahead: lookahead, jobs: 1)
    let scratch = Mutex<[ViewerScratch]>([])
    var turns = AheadTurns(from: known, detours: detours)
    var audit = FetchAudit(tolerance: tolerance)
    var ending = Ending(reached: .zero)
    while case let start = ending.reached, start < end {
      let border = min(
        min(end, passages?.nextPlan ?? end, sites.map { $0.state.faults.nextOutage(after: start) }.min() ?? end),
        min(observation.next(after: start), gathering.next(after: start), start + LinkLoad.longest),
        turns.next(after: start))
      turns.begin(at: start, to: border, isBusy: origin.state.isBusy || middle.contains { $0.state.isBusy })
      audit.begin(viewers: sites.reduce(0) { $0 + $1.state.audience.viewers.count })
      chooseAudited { !turns.areTaken && audit.looks(at: $0) }
      if turns.areTaken {
        _ = doorsBelow.run(until: border, exchange: { partitions.exchange(from: below) }, keepsGoing: { _ in true })
      } else {
        _ = doors.run(until: border, exchange: { partitions.exchange(from: told) }, keepsGoing: { _ in true })
      }
      board?.replace(with: toldSites.flatMap { sites[$0].state.entrance.takeConcluded() })
      if turns.areTaken {
        takeTurns(from: start, to: border, jobs: jobs, partitions)
      } else {
        for group in passages?.groups(from: start) ?? [sites] {
          group.each(jobs: jobs) { site in
            site.run(before: border)
            let mine = scratch.withLock { $0.popLast() } ?? ViewerScratch()
            site.state.runAhead(to: border, mine)
            scratch.withLock { $0.append(mine) }
          }
          passages?.handOver()
        }
        passages?.settle(at: border)
        answerFetches(from: start, to: border, jobs: jobs, &audit)
      }
      partitions.exchange(after: border - start)
      let progress = border.sinceStart.seconds / end.sinceStart.seconds
      audit.reached(
        requests: sites.reduce(0) { $0 + Int64($1.state.node.servers.counters.requests) },
        progress: progress)
      ending = Ending(
        reached: border,
        obstacle: obstacle(from: start, audit) ?? turns.obstacle(beyond: mostTurns)
          ?? obstacleOfServices(tolerance, progress: progress),
        misjudgedShare: audit.share)
      if ending.obstacle != nil || !keepsGoing(border) { break }
    }
    return ending
  }

  /// Has caches keep their requests in the next stretch, by their numbers.
  private func chooseAudited(_ isChosen: (Int) -> Bool) {
    for (number, site) in sites.enumerated() { site.state.node.foresight.isAudited = isChosen(number) }
    for (number, cache) in middle.enumerated() { cache.state.tier.node.foresight.isAudited = isChosen(number) }
  }

  /// Why viewers cannot run ahead any more after a stretch that began at `border`, if so.
  private func obstacle(from border: SimTime, _ audit: FetchAudit) -> AheadObstacle? {
    if origin.state.isCrowded || middle.contains(where: { $0.state.isCrowded }) { return .fullLink(from: border) }
    return sites.contains { $0.state.node.isRestless } || middle.contains { $0.state.tier.node.isRestless }
      ? .restlessCache : audit.hasFailed ? .waitingFetches : nil
  }

  /// Whether the services fail so often that it matters that players' writes come a border late.
  ///
  /// Healthy services do not mind; to those in trouble it is the load that decides who is served, and where they hear of all
  /// sites the platform is small enough to be simulated event by event.
  private func obstacleOfServices(_ tolerance: Double, progress: Double) -> AheadObstacle? {
    guard board == nil, let counters = components.lazy.compactMap({ $0 as? ServicesPartition }).first?.state.counters
    else { return nil }
    // A request that fails changes little but its own start: ten times as many are borne as misjudged fetches.
    func areMany(_ failed: Int64, of all: Int64) -> Bool {
      Double(failed) > max(FetchAudit.harmless, 10 * tolerance * Double(all) / progress)
    }
    let failed = counters.failed.reduce(counters.positionsMissed, +)
    // Of an answer that comes too late only the viewer knows.
    let viewers = sites.map { $0.state.audience.observer.totals }
    let unanswered = viewers.reduce(0) { $0 + $1.serviceRetries + $1.lostToServices }
    return areMany(failed, of: counters.served.reduce(failed, +))
      || areMany(unanswered, of: viewers.reduce(0) { $0 + $1.arrivals }) ? .failingServices : nil
  }

  /// What the sites fetched is counted, and fetched in turn, by the tiers above them.
  private func answerFetches(from start: SimTime, to border: SimTime, jobs: Int, _ audit: inout FetchAudit) {
    defer {
      for site in sites { site.state.node.foresight.fetches.removeAll(keepingCapacity: true) }
      for cache in middle { cache.state.tier.node.foresight.fetches.removeAll(keepingCapacity: true) }
    }
    for site in sites { audit.add(site.state.node.audit(until: border, isForetold: false)) }
    func fetches(of cache: TierCache) -> [ForetoldFetch] {
      audit.add(cache.state.tier.node.audit(until: border, isForetold: true))
      return cache.state.tier.node.foresight.fetches
    }
    let regionals = middle.prefix(sitesByRegional.count)
    Array(regionals.indices).each(jobs: jobs) { index in
      middle[index].state.answer(
        sitesByRegional[index].map { sites[$0].state.node.foresight.fetches }, from: start, to: border)
    }
    // Providers ask the origin.
    let others = sites.dropFirst(sitesByRegional.reduce(0) { $0 + $1.count }).map {
      $0.state.node.foresight.fetches
    }
    var missed = regionals.map(fetches)
    if let shield = middle.dropFirst(sitesByRegional.count).first {
      shield.state.answer(missed, from: start, to: border)
      missed = [fetches(of: shield)]
    }
    origin.state.answer(missed + others, from: start, to: border)
    audit.add(origin.state.tier.misjudged, isWhole: true)
    for cache in middle { cache.state.tier.liveHoldings?.reach(border) }
  }
}
