import CDNModel
public import PlatformCore
import Scenarios
public import SimEngine
import Synchronization

/// What one run found: totals of sites and origin over the observed time, their time series, and a sample of sessions.
///
/// Everything is merged in the order of the partitions, so it does not depend on the threads that ran them. Tables, pages and
/// studies read from here, a property each, and nothing else. Nothing in it changes; it is a class because its
/// counters are kilobytes, which every function that handles a struct would have code to copy.
public final class PlatformResults: Sendable {
  /// Name of the scenario.
  let scenarioName: String
  /// The slice of the platform that was simulated.
  let scale: PlatformScale
  /// What made the run that run.
  package let identity: RunIdentity
  /// Simulated time that was reached.
  package let reached: SimTime
  /// Whether the run reached the scenario's end.
  public let isComplete: Bool
  /// What an earlier run of the scenario came upon, and when, so that this one began again, event by event.
  let beganAgain: (because: AheadObstacle, at: SimTime)?
  /// Events handled by all partitions; a cache run has none.
  package let events: UInt64
  /// Digest of every event of every partition, or of the traffic of a cache run.
  public let digest: RunDigest
  /// Digests of the partitions, sites first, with their checkpoints if the run kept them.
  package let partitionDigests: [RunDigest]
  /// The events that the run was asked to keep in full.
  package let tracedEvents: [TracedEvent]
  /// Events and processor time by kind of event, the costliest first; empty unless the run was asked for it.
  package let eventProfile: [EventKindProfile]
  /// What tables call the simulated sites, by number.
  package let siteNames: [String]
  /// The listed sessions, by site and in the order in which they ended.
  package let sessions: [SessionRecord]
  /// The listed requests, by site and in the order in which they came; `nil` unless `player.cmcd_sample` asks for some.
  package let requests: [RequestRecord]?
  /// Start-up delays since the warm-up, in seconds.
  let startupDelays: LogLinearHistogram
  /// Times from segment request to first byte at the player since the warm-up, in seconds.
  let firstByteTimes: LogLinearHistogram
  /// Times from segment request to last byte since the warm-up, in seconds.
  let downloadTimes: LogLinearHistogram

  let scenario: Scenario
  let purpose: RunPurpose
  /// The accounts of the measured period, and those of the month.
  package let accounts: TrafficAccounts
  let month: MonthAccounts
  let playedEvents: PlayedEvents
  let shortcuts: ShortcutReport
  /// The accounts that the peaks of links and vendors come from: the month's, if an event was played for the bill.
  let peakPeriods: TrafficAccounts
  var topology: Topology { accounts.topology }
  let grid: ObservationGrid
  let ranks: PopularityRanks?
  /// The accounts with the warm-up, in which a failure may lie too.
  let wholeRun: TrafficAccounts
  let hotSetChanges: [HotSetChange]
  /// Whether the scenario is to run ahead of the clock, and one of its settings does not allow that.
  let isKeptExact: Bool
  /// Who was played.
  let viewerSample: ViewerSample
  /// Whether nobody was played, and what else was left out then.
  package var isCachesOnly: Bool { cacheRun != nil }
  let omissions: [Omission]
  /// Whether some tier places files by the true demand.
  let hasOracle: Bool
  /// Every cache, from the start of the history on.
  let lives: CacheLives
  /// Whether the viewers that were left out come when the others do.
  let isLikeTheRest: Bool
  /// What was found out about live viewers; `nil` where nothing was live.
  let liveFindings: LiveFindings?
  let channelNames: [String]
  /// Whether viewers had to deal with services.
  let hasServices: Bool
  /// The parts into which start-up time is split.
  let startupParts: [StartupPart]
  /// Whether the edge places files.
  let placesFiles: Bool
  /// Names of the device classes and of the codecs.
  let deviceNames: [String]
  let codecNames: [String]
  /// 0 if no title has separate audio.
  let requestsPerAudioObject: Double
  let windows: [ObservedWindow]
  /// The windows after the warm-up.
  let observedWindows: [ObservedWindow]
  let seriesWindows: [ObservedWindow]
  let observed: ObservedWindow
  let counters: any RunCounters
  /// The accounts of a cache run.
  let cacheRun: CacheRunAccounts?
  /// The numbers of the simulated sites; none in a scenario of a cluster or of ingest alone.
  let sites: Range<Int>
  /// What players have found at each site and then at each provider; empty in a cache run.
  let played: [SiteResults]
  let sharedLinks: [SimulatedLink]
  /// Tables about sites that are described one by one.
  let siteTables: [ComponentTable]
  /// What the origin of a played run has found.
  let origin: OriginResults?
  /// The tiers between edge and origin, if there are any.
  let regional: RegionalTier?
  let shield: RegionalTier?
  let media: BilledMedia
  let knownTraffic = BilledTraffic.Known()
  /// The summary, once it was read.
  let knownSummary = Mutex<[MetricRow]?>(nil)
  let components: [ComponentResults]
  let serviceSnapshots: [ServiceSnapshot]
  /// The rows of effects.csv that ingest adds.
  let ingestEffects: [[ComponentTable.Field]]
  /// How viewers ran ahead of the clock, if they did.
  let ahead: FastModeTotals?

  /// The results of a run.
  ///
  /// - Parameter beganAgain: what ended an earlier run of the scenario, and when.
  /// - Throws: `BrokenInvariants` if the run contradicts itself.
  public init(_ run: RunRecord, beganAgain: (because: AheadObstacle, at: SimTime)? = nil) throws(BrokenInvariants) {
    self.beganAgain = beganAgain ?? run.restart
    viewerSample = run.viewerSample
    let (scenario, scale, catalog, reached) = (run.scenario, run.scale, run.catalog, run.reached)
    let (counters, places) = (run.counters, run.sites + run.providers)
    (self.scenario, self.counters, cacheRun, played) = (scenario, counters, run.cacheRun, places)
    origin = run.cacheRun == nil ? run.origin : nil
    var violations = places.flatMap(\.violations) + run.origin.violations
    violations += (run.regionals + [run.shield].compactMap(\.self)).flatMap(\.violations)
    violations += (run.cacheRun?.violations ?? []) + run.components.flatMap(\.violations)
    let moments = counters.moments
    if places.contains(where: { $0.snapshots.map(\.at) != moments }) {
      violations.append("sites and origin were not observed at the same moments")
    }
    if !violations.isEmpty { throw BrokenInvariants(claims: violations) }

    let grid = ObservationGrid(moments, of: scenario)
    let wholeRun = run.accounts(in: grid)
    if case let claims = run.violations(of: wholeRun), !claims.isEmpty { throw BrokenInvariants(claims: claims) }
    let (topology, hasSites) = (wholeRun.topology, scenario.kind == .platform)
    let (sites, placeCount) = hasSites ? (topology.sites, topology.places.count) : (0..<0, 0)
    (self.grid, self.sites, self.wholeRun) = (grid, sites, wholeRun)
    (omissions, hasOracle) = (run.omissions, scenario.placesByOracle && hasSites)
    lives = CacheLives(hasSites ? topology.caches : [], of: topology, counters, in: scenario)
    ahead = FastModeTotals(run)
    scenarioName = scenario.name
    placesFiles = scenario.cdn.edge.placesFiles
    hasServices = scenario.services != nil
    startupParts = StartupPart.all(hasServices: hasServices, hasSteps: scenario.viewers.hasStartupSteps)
    deviceNames = scenario.viewers.devices.map(\.name)
    codecNames = catalog.codecNames
    requestsPerAudioObject = catalog.requestsPerAudioObject
    self.scale = scale
    identity = run.identity
    self.reached = reached
    isComplete = reached >= .zero + scenario.duration && !run.wasInterrupted
    ranks = run.ranks
    hotSetChanges = run.hotSetChanges
    sharedLinks = scenario.simulatedLinks
    siteTables = scenario.siteTables(simulated: sites.count)
    siteNames = topology.links[..<placeCount].map { $0.kind == .edge && !scenario.cdn.edge.ownsSites ? "" : $0.name }
    let live = places.compactMap { place in place.live.map { (found: $0, weight: place.sampling.rate) } }
    isLikeTheRest =
      scenario.scale.fraction == 1
      || scenario.regions.allSatisfy { $0.timeZone == 0 && $0.diurnal.isEmpty && $0.premiere == nil }
    isKeptExact = scenario.settingThatNeedsExactMode != nil
    channelNames = scenario.live.map(\.name)
    liveFindings = live.isEmpty ? nil : live.reduce(into: LiveFindings()) { $0.merge($1.found, weight: $1.weight) }
    let measuredFrom = grid.measured.start.map { moments[$0] } ?? .zero
    let accounts = wholeRun.filter { $0.lowerBound >= measuredFrom }
    self.accounts = accounts
    month = run.month ?? MonthAccounts(roughly: run)
    shortcuts = ShortcutReport(run, month: month)
    let playedEvents = PlayedEvents(month, run: wholeRun)
    let peakPeriods = month.played.periods.isEmpty ? accounts : month.billedPeriods
    self.playedEvents = playedEvents
    self.peakPeriods = peakPeriods
    purpose = run.purpose
    func tier(_ links: Range<Int>, _ played: [RegionalResults]) -> RegionalTier? {
      guard hasSites, !links.isEmpty else { return nil }
      return RegionalTier(links, of: topology, counters, grid: grid, firstByteTimes: played.map(\.firstByteTimes))
    }
    regional = tier(topology.regionals, run.regionals)
    shield = tier(topology.regionals.upperBound..<topology.origin, [run.shield].compactMap(\.self))
    components =
      [regional, shield].compactMap { $0?.results(peakPeriods, isCacheRun: run.cacheRun != nil) }
      + run.components.map { $0.results(of: scenario, scale: BackEndScale(scale)) }
    serviceSnapshots = run.components.flatMap { component -> [ServiceSnapshot] in
      if case .services(let record) = component { record.snapshots } else { [] }
    }
    ingestEffects = run.components.flatMap { component -> [[ComponentTable.Field]] in
      if case .ingest(let record) = component { record.effectRows(of: scenario) } else { [] }
    }
    media = BilledMedia(scenario, catalog: catalog)
    partitionDigests = run.cacheRun?.digests ?? run.logs.map(\.digest)
    tracedEvents = run.logs.flatMap(\.trace)
    eventProfile = EventKindProfile.all(of: run.logs)
    events = run.logs.reduce(0) { $0 + $1.digest.eventCount }
    var digest = RunDigest()
    for partition in partitionDigests { digest.merge(partition) }
    self.digest = digest
    sessions = places.flatMap(\.records)
    requests = scenario.player.cmcdSample > 0 ? places.flatMap(\.requests) : nil
    var startups = LogLinearHistogram()
    var downloads = LogLinearHistogram()
    var firstBytes = LogLinearHistogram()
    for site in places {
      let weight = UInt64(site.sampling.rate)
      startups.merge(site.startupDelays, weight: weight)
      downloads.merge(site.downloadTimes, weight: weight)
      firstBytes.merge(site.firstByteTimes, weight: weight)
    }
    startupDelays = startups
    downloadTimes = downloads
    firstByteTimes = firstBytes

    // The totals stay those of the visits, like the sessions and requests that they belong to.
    @Sendable func asBilled(_ counted: SiteCounters, at place: Int, in span: ObservationGrid.Span) -> SiteCounters {
      let time = (span.start.map { moments[$0] } ?? .zero)..<moments[span.end]
      var billed = counted
      billed.carriedBytes = playedEvents.sentBytes(of: place, in: time, counted: counted.carriedBytes)
      return billed
    }
    func window(_ span: ObservationGrid.Span) -> ObservedWindow {
      ObservedWindow(span, of: counters, sites: sites, places: placeCount) {
        asBilled(counters.place($0, in: span), at: $0, in: span)
      }
    }
    let windows = grid.windows.map(window)
    self.windows = windows
    observedWindows = windows.filter { $0.from >= measuredFrom && $0.seconds > 0 }
    seriesWindows = grid.series.count == windows.count ? windows : grid.series.map(window)
    let measured = (0..<placeCount).map(counters.measured(place:))
    observed = ObservedWindow(grid.measured, of: counters, sites: sites, places: placeCount) { measured[$0] }
    if !places.isEmpty, observed.everyone.steeredHere > observed.everyone.steeredAway, scenario.warmup == .zero {
      throw BrokenInvariants(claims: ["more viewers came from other sites than went there"])
    }
  }

  /// The sites that have rows in the tables; those of a platform without own sites only stand for its viewers.
  var ownSites: Range<Int> { scenario.cdn.edge.ownsSites ? sites : 0..<0 }

  /// By home site: the number of sessions that one in `sessions` or in `requests` stands for.
  package var sessionWeights: [Double] { weights(ofShare: scenario.output.sessionSample) }
  package var requestWeights: [Double] { weights(ofShare: scenario.player.cmcdSample) }

  /// A table that asks for a share of the sessions can list only played ones.
  func weights(ofShare share: Double) -> [Double] {
    siteNames.indices.map { max(1 / share, Double(viewerSample.rate(ofSite: $0))) }
  }

  /// What players have found at the sites, and at the providers.
  var playedSites: ArraySlice<SiteResults> { played.prefix(sites.count) }
  var playedProviders: ArraySlice<SiteResults> { played.dropFirst(sites.count) }
  var providerNames: ArraySlice<String> { siteNames.dropFirst(sites.count) }

  /// What viewers who ran ahead came upon; the run ended with that stretch, which may have been its last anyway.
  var obstacle: AheadObstacle? { ahead?.obstacle }
}

/// A run that contradicts itself: an error in the simulator, never in the scenario.
public struct BrokenInvariants: Error, CustomStringConvertible {
  /// What did not hold, where and when.
  let claims: [String]

  /// The first few claims, and how many there are.
  public var description: String {
    let shown = claims.prefix(5).joined(separator: "\n  ")
    return "\(claims.count) invariant(s) violated:\n  \(shown)"
  }
}
