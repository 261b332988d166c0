import CDNModel
package import Scenarios
public import SimEngine
import Synchronization

/// Why a run in fast mode cannot go on as it is.
public enum AheadObstacle: Sendable, Equatable {
  /// An upstream link was full in the window that began then.
  case fullLink(from: SimTime)
  /// A cache evicted too much within a window for its content to be predicted.
  case restlessCache
  /// Too many requests would have waited for the fetches of others, or for a store over its rate.
  case waitingFetches
  /// The services failed so many requests that it matters when players write to them.
  case failingServices

  package var feature: Feature {
    switch self {
    case .fullLink: .fullUpstreamLink
    case .restlessCache: .fastTurnover
    case .waitingFetches: .manyCoalesced
    case .failingServices: .failingServices
    }
  }
}

/// How a window of a fast run is simulated.
enum WindowMode {
  /// Every site alone. A site whose edge link is full repeats the window exactly, by itself.
  case predicted
  /// All sites and tiers together, exactly.
  case exact
}

/// Runs a platform in fast mode, window by window.
///
///     calls to the back end, services, cluster, ingest: exactly
///       '--> predict   every site: its visits log their requests; its players read the caches, and log theirs
///            validate  edge links (a site repeats the window), then upstream links without a fetch rate (a restart)
///            commit    edge caches --> regional caches --> shield consume the logs
///
/// Only the sites ever roll back. What players write to the services arrives one window late. Where callers stand in for
/// all players, the back end of the next window runs beside the sites.
final class WindowScheduler {
  private let platform: Assembly
  private let options: RunOptions
  private let periods: ExactPeriods
  private let observation: ObservationSchedule
  private let gathering: GatheringBorders
  private let longestWindow: SimDuration
  private var mode = WindowMode.predicted
  /// While live fetches crowd an upstream link: the utilisation below which they are predicted again.
  private var crowdedAbove: Double?
  private var exactTime = SimDuration.zero
  private(set) var audit = PredictionAudit()
  private var collapse = LinkCollapse()
  /// What would have been an obstacle if exact mode fitted the budget of work; the audit has the mispredictions.
  private(set) var unplayed: Set<ShortcutLimit> = []
  /// Edge sites, then providers.
  private let sites: [EdgeSite]
  private let tiers: [any PlatformPartition]
  private let backhauls: [Backhaul]
  /// `nil` if everyone is played.
  private let visits: PlatformVisits?
  let backEnd: BackEndRunner
  private let workspaces = Mutex<[WindowWorkspace]>([])

  /// While tiers fail or links are full, a mispredicted hit saves a viewer a long wait, so caches are updated more often.
  private static let longestExactWindow = SimDuration.seconds(15)
  /// The utilisation of an upstream link from which on fetches may delay each other.
  private static let busyFrom = 0.6

  @_optimize(none)
  init(_ platform: Assembly, playing sample: ViewerSample, options: RunOptions) {
    (self.platform, self.options) = (platform, options)
    let trouble = LiveTrouble(platform.scenario, pattern: platform.plan.pattern)
    periods = ExactPeriods(fullLinks: options.fullLinks, detours: platform.scenario.detours + trouble.periods)
    observation = ObservationSchedule(scenario: platform.scenario)
    gathering = GatheringBorders(scenario: platform.scenario)
    longestWindow = platform.scenario.longestWindow
    sites = platform.sites + platform.providers
    tiers = platform.middle + [platform.origin]
    backhauls = sites.compactMap { $0.state.backhaul }
    visits = PlatformVisits(platform, playing: sample, options: options)
    backEnd = BackEndRunner(platform)
  }

  /// Runs everything strictly before `end`; returns the time reached, and the obstacle if one stopped the run.
  func run(from first: SimTime = .zero, until end: SimTime, keepsGoing: (SimTime) -> Bool) -> (
    reached: SimTime, obstacle: AheadObstacle?
  ) {
    var start = first
    var stop = end
    while start < stop {
      mode = nextMode(at: start)
      let window = start..<min(end, boundary(after: start), backEnd.latestEnd(ofWindowAt: start))
      options.phases?.begin(.backEnd)
      // In an exact window the tiers wait for what the viewers ask.
      backEnd.prepare(window, with: mode == .exact ? [] : tiers)
      options.phases?.begin(.players)
      if backEnd.runsAhead, window.upperBound == backEnd.reached, backEnd.reached < stop {
        runBesideBackEnd(window, until: min(end, boundary(after: window.upperBound)))
      } else {
        runSites(window)
      }
      if platform.needsOwnVisits { return (start, .fullLink(from: start)) }
      platform.partitions.exchange(after: window.upperBound - start)
      if let obstacle = obstacle(after: window, end: end) { return (window.upperBound, obstacle) }
      start = window.upperBound
      // After an interruption, the sites catch up with the back end.
      if stop == end, !keepsGoing(start) { stop = backEnd.reached }
    }
    return (start, nil)
  }

  /// Runs the sites' window, and on another thread the next step of the back end.
  private func runBesideBackEnd(_ window: Range<SimTime>, until stepEnd: SimTime) {
    backEnd.takeReturns()
    let parts: [() -> Void] = [
      { self.runSites(window) },
      { self.options.phases.measureOnThisThread(.backEnd) { self.backEnd.simulate(until: stepEnd) } },
    ]
    parts.each(jobs: options.jobs) { $0() }
  }

  /// Runs the sites, the providers, the caches and the origin.
  private func runSites(_ window: Range<SimTime>) {
    if mode == .exact { beginExactWindow(at: window.lowerBound) }
    visits?.begin(window, mode: mode)
    guard !platform.needsOwnVisits else { return }
    switch mode {
    case .predicted: predict(window)
    case .exact: runExactly(window)
    }
    visits?.followLivePlayers(in: window, mode: mode)
    options.phases?.begin(.caches)
    let atOrigin = mode == .predicted ? sendFetches(window) : nil
    commit(window)
    sendToOrigin(atOrigin, in: window)
    visits?.end(window)
  }

  /// Whether a full upstream link gets a fetch rate, and so needs no exact windows.
  private var fitsRates: Bool { visits?.upstream.fitsRates == true }

  private func nextMode(at start: SimTime) -> WindowMode {
    let planned = periods.mode(at: start, after: mode, isBusy: !fitsRates && upstreamUtilisation > Self.busyFrom)
    guard fitsRates else { return planned }
    // Live segments become ready together, so they delay each other on a link that is far from full.
    if platform.scenario.hasLiveViewers, isCrowded { crowdedAbove = upstreamUtilisation / 2 }
    if let least = crowdedAbove, upstreamUtilisation <= least { crowdedAbove = nil }
    // Predictions cover neither live segments nor prefetches at a fitted rate.
    let needsMessages = platform.scenario.hasLiveViewers || platform.scenario.cdn.edge.prefetch > 0
    return crowdedAbove != nil || needsMessages && visits?.upstream.hasFullLink == true ? .exact : planned
  }

  /// The utilisation of the busiest upstream link in the last window.
  private var upstreamUtilisation: Double {
    let ofTiers = platform.middle.reduce(platform.origin.state.utilisation) { max($0, $1.state.utilisation) }
    return backhauls.reduce(ofTiers) { max($0, $1.egress.utilisation) }
  }

  /// Whether an upstream link was too full for the predictions of the last window.
  private var isCrowded: Bool {
    platform.origin.state.isCrowded || platform.middle.contains { $0.state.isCrowded }
      || backhauls.contains { $0.egress.isCrowded }
  }

  private func boundary(after start: SimTime) -> SimTime {
    let fault = sites.map { $0.state.node.cache.faults.nextOutage(after: start) }.min() ?? .distantFuture
    // Every whole minute is a boundary, so that all output intervals of whole minutes give the same windows.
    let minute = SimTime.zero + LinkLoad.longest * (start.nanoseconds / LinkLoad.longest.nanoseconds + 1)
    let longest = visits?.upstream.longestWindow(at: start) ?? longestWindow
    return min(
      minute, platform.steering.nextChange(after: start),
      start + min(longest, mode == .exact || losesLiveViewers(at: start) ? Self.longestExactWindow : longestWindow),
      observation.next(after: start),
      gathering.next(after: start),
      periods.nextBoundary(after: start), platform.handover?.plan(after: start) ?? .distantFuture, fault)
  }

  /// Whether live viewers may be missing because a place has failed; their attempts begin in the next window at the earliest.
  private func losesLiveViewers(at time: SimTime) -> Bool {
    platform.scenario.hasLiveViewers
      && platform.steering.availability.outages.joined().contains {
        $0.lowerBound <= time && time < $0.upperBound + platform.scenario.liveRecoveryTime
      }
  }

  // MARK: - The two modes

  /// Does all of a site's window that does not depend on its mode.
  private func begin(_ window: Range<SimTime>, at site: EdgeSite) {
    site.run(before: window.upperBound)
    site.state.takeIn(before: window.upperBound)
    if site.state.index < platform.sites.count, let calls = backEnd.callTotals[site.state.index] {
      site.state.audience.observer.totals.setCalls(
        to: calls, scale: platform.scale.keptShare / platform.scale.toldShare)
    }
    // Visits go first, so that the players find what they have fetched.
    visits?.serve(window, at: site)
  }

  private func predict(_ window: Range<SimTime>) {
    for group in platform.handover?.groups(from: window.lowerBound) ?? [sites] {
      group.each(jobs: options.jobs) { site in
        begin(window, at: site)
        let workspace = workspaces.withLock { $0.popLast() } ?? WindowWorkspace()
        site.state.runWindow(to: window.upperBound, workspace, checksRollback: platform.identity.checksRollback)
        workspaces.withLock { $0.append(workspace) }
      }
      platform.handover?.handOver()
    }
    platform.handover?.settle(at: window.upperBound)
  }

  /// Puts the predicted fetches on the upstream links, tier by tier; returns those that reach the origin.
  private func sendFetches(_ window: Range<SimTime>) -> [[PredictedFetch]] {
    var sent = sites.map {
      (to: $0.state.node.cache.parent, fetches: $0.state.requests.predictor?.fetches.takeAll() ?? [])
    }
    for (site, own) in zip(sites, sent) where site.state.node.cache.fetchedSegments != nil {
      for fetch in own.fetches { site.state.node.cache.noteRequests(1, from: fetch.key) }
    }
    for (site, own) in zip(sites, sent) {
      site.state.backhaul?.carry(own.fetches, fills: site.state.node.cache.fills.transfers, in: window)
    }
    var filled: [ObjectIdentifier?: Set<SegmentKey>] = [:]
    for cache in platform.caches.edges where !cache.fills.transfers.isEmpty {
      sent.append(
        (cache.parent, cache.predictedFills(besides: &filled[cache.parent.map(ObjectIdentifier.init), default: []])))
    }
    let regionals = platform.caches.regionalNumbers.count
    for tier in [platform.middle.prefix(regionals), platform.middle.dropFirst(regionals)] {
      Array(tier).each(jobs: options.jobs) { [sent] cache in
        cache.state.answer(sent.filter { $0.to === cache.state.tier.node.cache }.map(\.fetches), in: window)
      }
      sent = sent.filter { sender in !tier.contains { $0.state.tier.node.cache === sender.to } }
      sent += tier.map { ($0.state.tier.node.cache.parent, $0.state.tier.requests.predictor?.fetches.takeAll() ?? []) }
    }
    for cache in platform.middle { cache.state.tier.predictedLiveCache?.segments.reach(window.upperBound) }
    return sent.map(\.fetches)
  }

  /// Runs the origin after the commit, because only then is it known what the visits fetched from it.
  ///
  /// - Parameter fetches: `nil` after an exact window.
  private func sendToOrigin(_ fetches: [[PredictedFetch]]?, in window: Range<SimTime>) {
    platform.origin.state.tier.storeReads = visits?.storeReads(in: window)[...] ?? []
    if let fetches { platform.origin.state.answer(fetches, in: window) }
    platform.origin.state.tier.readStore(before: .distantFuture)
    audit.update(
      sites: sites, middle: platform.middle, origin: platform.origin, mode: mode,
      hasFullLink: visits?.upstream.hasFullLink == true)
  }

  private func beginExactWindow(at start: SimTime) {
    for cache in platform.middle { cache.state.beginExactWindow(at: start) }
    platform.origin.state.beginExactWindow(at: start)
    for backhaul in backhauls { backhaul.beginExactWindow(at: start) }
    for site in sites {
      site.state.audience.live?.isInExactWindow = true
      site.state.audience.live?.playedRequests = SegmentTable()
    }
    // A cache fails or returns at a boundary only. That must happen before the sites begin to read it.
    for tier in tiers { tier.run(before: start + .nanoseconds(1)) }
  }

  private func runExactly(_ window: Range<SimTime>) {
    let (start, end) = (window.lowerBound, window.upperBound)
    exactTime += end - start
    sites.each(jobs: options.jobs) { site in
      begin(window, at: site)
      site.state.beginExactWindow(at: start, mode: .exactPlatform)
      site.state.scheduleRequestsOfVisits(before: end)
    }
    let running: [any PlatformPartition] = sites + tiers
    platform.partitions.exchange(from: running, after: end - start, sparing: running.count)
    _ = platform.partitions.run(
      running, until: end, lookahead: platform.scenario.lookahead, jobs: options.jobs, delay: end - start,
      sparing: running.count)
    sites.each(jobs: options.jobs) { $0.state.endExactWindow(at: end) }
    for cache in platform.middle { cache.state.endExactWindow(at: end) }
    platform.origin.state.endExactWindow(at: end)
    for backhaul in backhauls { backhaul.egress.endExactWindow(at: end) }
    for cache in platform.middle { cache.state.tier.predictedLiveCache?.segments.reach(end) }
    platform.handover?.handOver()
    platform.handover?.settle(at: end)
  }

  // MARK: - Commit

  private func commit(_ window: Range<SimTime>) {
    for site in sites { site.state.audience.countCarriedBytes(at: window.upperBound) }
    let logs = sites.map { $0.state.requests.takeLog() }
    let upstreamLogs = platform.middle.map { $0.state.tier.requests.predictor?.log.takeAll() ?? [] }
    platform.caches.commit(logs, upstreamLogs: upstreamLogs, until: window.upperBound, jobs: options.jobs)
    platform.caches.countAtOrigin(platform.origin.state.tier.requests.log.takeAll())
    platform.origin.state.tier.requests.counted = platform.caches.originTally
    for site in sites { site.state.audience.observer.export?.commit() }
  }

  private func obstacle(after window: Range<SimTime>, end: SimTime) -> AheadObstacle? {
    let isCollapsed = hasCollapsed(after: window)
    if isCrowded && !fitsRates || visits?.isUpstreamFull == true || isCollapsed && options.fitsExactMode {
      return .fullLink(from: window.lowerBound)
    }
    if let most = options.mostExactTime, exactTime > most, let first = options.fullLinks.min() {
      return .fullLink(from: first)
    }
    let progress = window.upperBound.sinceStart / end.sinceStart
    guard options.fitsExactMode else {
      if isCollapsed { unplayed.insert(.collapse) }
      if servicesFail(progress: progress) { unplayed.insert(.failingServices) }
      return nil
    }
    return audit.obstacle(tolerance: options.tolerance, progress: progress)
      ?? (servicesFail(progress: progress) ? .failingServices : nil)
  }

  private func hasCollapsed(after window: Range<SimTime>) -> Bool {
    guard let upstream = visits?.upstream, upstream.fitsRates else { return false }
    let gaveUp = sites.reduce(0) {
      $0 + $1.state.audience.observer.totals.lostAtStartup + $1.state.audience.observer.totals.lostInStall
    }
    collapse.add(
      window.upperBound - window.lowerBound, hasFullLink: upstream.hasFullLink,
      players: sites.reduce(0) { $0 + $1.state.audience.viewers.count }, gaveUp: gaveUp)
    return collapse.hasOccurred
  }

  /// Whether the services fail so often that it matters that players' writes come a window late.
  ///
  /// Healthy services do not mind, but in overloaded ones the load decides who is served. Only a platform whose sites they
  /// all see is small enough to run exactly instead.
  private func servicesFail(progress: Double) -> Bool {
    guard platform.sites.contains(where: { $0.state.callers == nil }),
      let counters = platform.components.lazy.compactMap({ $0 as? ServicesPartition }).first?.state.counters
    else { return false }
    func areMany(_ failed: Int64, of all: Int64) -> Bool {
      Double(failed) > max(PredictionAudit.harmless, options.tolerance * Double(all) / progress)
    }
    let failed = counters.failed.reduce(counters.positionsMissed, +)
    // Only the viewer knows of an answer that comes too late.
    let viewers = sites.map { $0.state.audience.observer.totals }
    let unanswered = viewers.reduce(0) { $0 + $1.serviceRetries + $1.lostToServices }
    return areMany(failed, of: counters.served.reduce(failed, +))
      || areMany(unanswered, of: viewers.reduce(0) { $0 + $1.arrivals })
  }
}

extension Array {
  /// Returns all elements and leaves none, but room for as many again.
  mutating func takeAll() -> [Element] {
    var taken = [Element]()
    taken.reserveCapacity(count + count / 8)
    Swift.swap(&taken, &self)
    return taken
  }
}
