import Scenarios
public import SimEngine
import Synchronization

/// What viewers would have felt of one another, although they ran ahead of the clock.
public enum AheadObstacle: Sendable, Equatable {
  /// A link above the sites was full in the stretch that began then.
  case fullLink(from: SimTime)
  /// A cache evicted what had been used minutes before.
  case restlessCache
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
    self.board = board
    self.passages = passages
  }

  /// Runs everything strictly before `end`; answers the time reached: `end`, or the border at which it was stopped, or at
  /// which a link above the sites was full; and when the last stretch began.
  ///
  /// - Parameter known: borders from which on a link above the sites is known to be full.
  func run(
    until end: SimTime, takingTurnsFrom known: [SimTime], jobs: Int, keepsGoing: (SimTime) -> Bool
  ) -> (reached: SimTime, from: SimTime) {
    let partitions: [any PlatformPartition] = sites + middle + [origin] + components
    let told: [any PlatformPartition] = toldSites.map { sites[$0] } + middle + [origin] + components
    // Few events fall into a window of some milliseconds: threads would wait for one another longer than they work.
    let doors = WindowedExecution(partitions: told, lookahead: lookahead, jobs: 1)
    // In stretches that sites and tiers take together, the tiers wait for what the viewers ask.
    let below: [any PlatformPartition] = toldSites.map { sites[$0] } + components
    let doorsBelow = WindowedExecution(partitions: below, lookahead: lookahead, jobs: 1)
    let scratch = Mutex<[ViewerScratch]>([])
    var turns = AheadTurns(from: known)
    var (start, last) = (SimTime.zero, SimTime.zero)
    while start < end {
      let border = min(
        min(end, passages?.nextPlan ?? end, sites.map { $0.state.faults.nextOutage(after: start) }.min() ?? end),
        min(observation.next(after: start), gathering.next(after: start), start + LinkLoad.longest))
      turns.begin(at: start, isBusy: origin.state.isBusy || middle.contains { $0.state.isBusy })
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
          group.each(until: border, jobs: jobs) { site in
            site.run(before: border)
            let mine = scratch.withLock { $0.popLast() } ?? ViewerScratch()
            site.state.runAhead(to: border, mine)
            scratch.withLock { $0.append(mine) }
          }
          passages?.handOver()
        }
        passages?.settle(at: border)
        answerFetches(from: start, to: border, jobs: jobs)
      }
      partitions.exchange(after: border - start)
      (last, start) = (start, border)
      if obstacle(from: last) != nil || !keepsGoing(border) { break }
    }
    return (start, last)
  }

  /// Why viewers cannot run ahead any more after a stretch that began at `border`, if so.
  func obstacle(from border: SimTime) -> AheadObstacle? {
    if origin.state.isCrowded || middle.contains(where: { $0.state.isCrowded }) { return .fullLink(from: border) }
    return sites.contains { $0.state.node.isRestless } || middle.contains { $0.state.tier.node.isRestless }
      ? .restlessCache : nil
  }

  /// What the sites fetched is counted, and fetched in turn, by the tiers above them.
  private func answerFetches(from start: SimTime, to border: SimTime, jobs: Int) {
    let regionals = middle.prefix(sitesByRegional.count)
    Array(regionals.indices).each(until: border, jobs: jobs) { index in
      middle[index].state.answer(
        sitesByRegional[index].map { sites[$0].state.node.takeForetold() }, from: start, to: border)
    }
    // Providers ask the origin.
    let others = sites.dropFirst(sitesByRegional.reduce(0) { $0 + $1.count }).map { $0.state.node.takeForetold() }
    var fetches = regionals.map { $0.state.tier.takeForetold() }
    if let shield = middle.dropFirst(sitesByRegional.count).first {
      shield.state.answer(fetches, from: start, to: border)
      fetches = [shield.state.tier.takeForetold()]
    }
    fetches += others
    origin.state.answer(fetches, from: start, to: border)
    for cache in middle { cache.state.tier.liveHoldings?.reach(border) }
  }
}

/// A piece of work between two borders that nothing else is concerned with.
private final class Task: Partition {
  private(set) var nextEventTime = SimTime.zero
  private let body: () -> Void

  init(_ body: @escaping () -> Void) { self.body = body }

  func run(before limit: SimTime) {
    body()
    nextEventTime = limit
  }
}

extension Array {
  /// Does something with every element on so many threads; which thread does what leaves no trace.
  func each(until border: SimTime, jobs: Int, _ body: @escaping (Element) -> Void) {
    let tasks = map { element in Task { body(element) } }
    _ = WindowedExecution(partitions: tasks, lookahead: border - .zero, jobs: jobs)
      .run(until: border, exchange: {}, keepsGoing: { _ in true })
  }
}
