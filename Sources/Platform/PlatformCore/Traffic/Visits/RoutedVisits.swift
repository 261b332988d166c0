import CDNModel
import Scenarios
import SimEngine
import TextFormats

/// The visits of some groups of sites, in the history or in a cache run, as the request logs of the sites that serve them.
package final class RoutedVisits: @unchecked Sendable {
  /// What is known of one site without its cache, window by window.
  package struct Site: Sendable {
    /// What its own viewers request, and what it serves to anyone.
    var demand: [VisitTotals]
    var served: [VisitTotals]
    /// The bytes that nobody delivers: of its own viewers without a route, and of the requests that fail here.
    var unservedBytes: [Double]
    /// What overflows to each provider.
    var offloaded: [Int: [VisitTotals]] = [:]
    /// What `cdn.hot_titles` sends to each provider; it is no part of `demand`.
    var routedByTitle: [Int: [VisitTotals]] = [:]
    var titles = RankedPlays()
    var possibleBytes: [Double]
    /// The time that its viewers watch in the measured period.
    var measuredNs: Int128 = 0
    /// The segments that they get in that period, and the sum of their opinion scores.
    var measuredMediaS = 0.0
    var measuredScores = 0.0

    init(windows: Int) {
      demand = Array(repeating: VisitTotals(), count: windows)
      served = demand
      possibleBytes = Array(repeating: 0, count: windows)
      unservedBytes = possibleBytes
    }
  }

  /// Viewers who get no response for this long have left.
  private static let patience = SimDuration.seconds(60)

  package private(set) var totals: [Site]
  /// What each site's own viewers requested in the last step, and the logs that this was divided into.
  ///
  /// The logs of providers follow those of the sites if they fetch from the shield; these are not in time order.
  package private(set) var requested: [VisitLog] = []
  package private(set) var served: [[LoggedRequest]] = []
  /// For each of those logs, whether it is known to be sorted.
  private(set) var isSorted: [Bool] = []

  /// Gets the CPU time of the visits.
  package var phases: PhaseTimes?
  /// Whether `requested` has the titles that `cdn.hot_titles` keeps off the edge, even if no shield sees them.
  package var logsAllTitles = false
  private let plan: VisitPlan
  private let sites: [Int]
  private let positions: [Int: Int]
  private let groups: [[Int]]
  private let windows: CacheRunWindows
  private let sample: SegmentSample
  private let isHistory: Bool
  private let withSessions: Bool
  /// The sites whose visits are drawn, their streams, and the number of each site's stream.
  private let drawn: [Int]
  private var streams: [VisitStream] = []
  private var fetchedLive: [SegmentRanges]
  private let streamOfSite: [Int]
  private var links: [CapacitySchedule]
  private var strandedFor: [SimDuration]
  private var omitsEvents = false

  /// - Parameters:
  ///   - hierarchies: the caches of the same sites in some configurations.
  ///   - windows: those in which totals are kept.
  @_optimize(none)
  package init(_ plan: VisitPlan, for hierarchies: [CacheHierarchy], windows: CacheRunWindows, isHistory: Bool) {
    let sites = hierarchies[0].sites
    let positions = Dictionary(uniqueKeysWithValues: zip(sites, sites.indices))
    let sources = sites.map { isHistory ? plan.groups.twins[$0] : $0 }
    // The largest first, so that the threads end together.
    let shares = plan.topology.shares
    let drawn: [Int] = Set(sources).sortedOutOfLine { (shares[$1], $0) < (shares[$0], $1) }
    let streamOfSource = Dictionary(uniqueKeysWithValues: zip(drawn, drawn.indices))
    self.plan = plan
    self.sites = sites
    self.positions = positions
    self.windows = windows
    self.isHistory = isHistory
    self.drawn = drawn
    groups = plan.groups.all.map { $0.compactMap { positions[$0] } }.filter { !$0.isEmpty }
    sample = hierarchies[0].edges[0].sample
    withSessions = hierarchies.contains { isHistory ? $0.edges[0].servers.readsVideo : $0.edges[0].countsSessions }
    streamOfSite = sources.compactMap { streamOfSource[$0] }
    links = plan.links(of: sites, inHistory: isHistory)
    fetchedLive = drawn.map { _ in SegmentRanges() }
    strandedFor = drawn.map { _ in .zero }
    totals = Array(repeating: Site(windows: windows.ends.count), count: sites.count)
  }

  /// How far the visits of a site have come in a run without failures.
  package struct Progress {
    fileprivate let stream: VisitStream
    fileprivate let fetchedLive: SegmentRanges
  }

  /// By site; empty before the first step.
  package var progress: [Int: Progress] {
    get {
      let each = zip(streams, fetchedLive).map { Progress(stream: VisitStream(copying: $0), fetchedLive: $1) }
      return Dictionary(uniqueKeysWithValues: zip(drawn, each))
    }
    set {
      let each = drawn.compactMap { newValue[$0] }
      guard !each.isEmpty else { return }
      (streams, fetchedLive) = (each.map { VisitStream(copying: $0.stream) }, each.map(\.fetchedLive))
    }
  }

  /// Goes on from where the visits of the same sites are before their first event, without the viewers of events.
  package func continueWithoutEvents(_ original: RoutedVisits) {
    progress = original.progress
    totals = original.totals
    omitsEvents = true
  }

  /// The next moment at which a step has to end.
  func nextChange(after time: SimTime) -> SimTime { plan.routing.nextChange(after: time) }

  /// The log of each edge cache in the next step.
  ///
  /// - Parameter otherWork: tasks for the same threads, all of which have ended on return.
  func logs(in step: Range<SimTime>, jobs: Int, beside otherWork: [() -> Void] = []) -> [[LoggedRequest]] {
    let ends = periods(in: step)
    let lost = plan.routing.lostPlaces(at: step.lowerBound)
    let providers = plan.scenario.cdn.shieldsProviders ? plan.topology.providers : 0..<0
    served = Array(repeating: [], count: sites.count + providers.count)
    isSorted = served.map { _ in false }
    draw(step, ends: ends, without: lost, jobs: jobs, beside: otherWork)
    var routes = sites.map { _ in [VisitRouting.Route]() }
    for (number, end) in ends.enumerated() {
      let period = (number == 0 ? step.lowerBound : ends[number - 1])..<end
      for group in groups { route(group, in: period, number: number, without: lost, into: &routes) }
    }
    // Logs that stay whole are not worth starting threads for.
    let isDivided = routes.contains { $0.contains { $0.count > 1 } }
    let parts = ReplicationPool.map(count: sites.count, jobs: isDivided ? jobs : 1) { [routes, requested] in
      requested[$0].divided(by: routes[$0])
    }
    for (index, parts) in parts.enumerated() {
      totals[index].titles.add(requested[index].titles)
      totals[index].measuredNs = max(0, totals[index].measuredNs + requested[index].measuredNs)
      totals[index].measuredMediaS += requested[index].measuredMediaS
      totals[index].measuredScores += requested[index].measuredScores
      for (side, entries) in zip(TitleSide.allCases, requested[index].entriesOffEdge) {
        guard let place = plan.titleRouting?.provider(of: side, site: sites[index]), providers.contains(place),
          !plan.topology.originDelivery.contains(place)
        else { continue }
        served[sites.count + place - providers.lowerBound] += entries
      }
      for place in parts.keys.sortedOutOfLine() {
        if providers.contains(place) { served[sites.count + place - providers.lowerBound] += parts[place] ?? [] }
        guard let position = positions[place], let part = parts[place] else { continue }
        let isFirst = served[position].isEmpty
        served[position] = isFirst ? part : served[position] + part
        if !isFirst { served[position].sortByTime() }
        isSorted[position] = !isFirst || part.count == requested[index].entries.count
      }
    }
    return served
  }

  /// The ends of the periods in which a step is routed and counted.
  private func periods(in step: Range<SimTime>) -> [SimTime] {
    let (all, hour) = (windows.ends, SimDuration.seconds(3_600))
    let inner = all[all.partitioningIndex { $0 > step.lowerBound }...].prefix { $0 < step.upperBound }
    if plan.routing.followsLoad || plan.routing.followsProviderLoad && !isHistory
      || inner.contains(where: { !$0.nanoseconds.isMultiple(of: hour.nanoseconds) })
    {
      return step.ends(every: TrafficAccounts.interval)
    }
    return inner.isEmpty ? [step.upperBound] : step.ends(every: hour)
  }

  private func draw(
    _ step: Range<SimTime>, ends: [SimTime], without lost: Set<Int>, jobs: Int, beside otherWork: [() -> Void]
  ) {
    let isStranded = drawn.map { plan.routing.isStranded($0, without: lost) }
    // No cache has a live segment that the origin has not sent.
    let isOriginDown = plan.scenario.originDowntimes.contains { $0.contains(step.lowerBound) }
    // Stranded viewers have left by the end of a long outage. Until then, their visits are its unserved demand.
    for index in drawn.indices {
      if !isStranded[index], strandedFor[index] >= Self.patience { streams[index].endVisits() }
      strandedFor[index] = isStranded[index] ? strandedFor[index] + (step.upperBound - step.lowerBound) : .zero
    }
    var empty = VisitLog(from: step.lowerBound, ends: ends, sample, withSessions: withSessions)
    empty.firstPremiere = plan.model.profile.catalog.regularCount
    empty.needsSizes =
      step.upperBound > windows.totalsFrom || plan.routing.followsLoad || plan.routing.followsProviderLoad
    empty.live = isHistory ? nil : plan.model.live
    empty.capKbps = plan.routing.capKbps(at: step.lowerBound)
    empty.measured = SimTime.zero + plan.scenario.warmup..<SimTime.zero + plan.scenario.duration
    if isHistory { empty.measured = windows.start..<SimTime.zero }
    if plan.scenario.cdn.shieldsProviders || logsAllTitles { empty.entriesOffEdge = TitleSide.allCases.map { _ in [] } }
    if !isHistory {
      empty.titles = RankedPlays(plan.ranks)
      empty.catalog = plan.model.profile.catalog
    }
    requested = []
    nonisolated(unsafe) let otherWork = otherWork
    let results = ReplicationPool.map(count: otherWork.count + drawn.count, jobs: jobs) {
      [self, empty] task -> (stream: VisitStream, log: VisitLog)? in
      guard task >= otherWork.count else {
        otherWork[task]()
        return nil
      }
      let index = task - otherWork.count
      var log = empty
      let site = drawn[index]
      log.fetchedLive = fetchedLive[index]
      log.isStranded = isStranded[index]
      log.isLiveDown = isStranded[index] || isOriginDown
      if !lost.isEmpty {
        log.failedSides = TitleSide.allCases.filter {
          plan.titleRouting?.provider(of: $0, site: site).map(lost.contains) == true
        }
      }
      let stream =
        !streams.isEmpty
        ? streams[index] : isHistory ? plan.historyVisits(ofSite: site) : plan.runVisits(ofSite: site, &log)
      if omitsEvents { stream.cancelEvents() }
      phases.measureOnThisThread(.visits) { log.read(stream) }
      return (stream: stream, log: log)
    }.compactMap(\.self)
    streams = results.map(\.stream)
    fetchedLive = results.map(\.log.fetchedLive)
    requested = streamOfSite.map { results[$0].log }
  }

  /// Routes one group in one period of a step, and adds to its totals.
  private func route(
    _ group: [Int], in period: Range<SimTime>, number: Int, without lost: Set<Int>,
    into routes: inout [[VisitRouting.Route]]
  ) {
    let offset = isHistory ? plan.scenario.cdn.history : .zero
    var loads = [SiteLoad?](repeating: nil, count: plan.topology.sites.count)
    for index in group {
      loads[sites[index]] = SiteLoad(
        rate: Double(requested[index].totals[number].deliveredBytes) * plan.topology.wireFactor,
        capacity: links[index].possibleBytes(in: period.lowerBound + offset..<period.upperBound + offset))
    }
    // The history has all viewers.
    let unit = period.seconds / 8 / (isHistory ? plan.scenario.scale.viewers : 1)
    let providers = plan.routing.providerRoom(unit: unit) { place in
      group.reduce(0) { sum, index in
        TitleSide.allCases.filter { plan.titleRouting?.provider(of: $0, site: sites[index]) == place }.reduce(sum) {
          $0 + Double(requested[index].totals(of: $1, in: number).deliveredBytes) * plan.topology.wireFactor
        }
      }
    }
    let found = plan.routing.at(period.lowerBound).routes(loads, without: lost, providers: providers)
    for index in group { routes[index].append(found[sites[index]]) }
    guard let window = windows.index(at: period.lowerBound) else { return }
    for index in group {
      let own = requested[index].totals[number]
      totals[index].demand[window].add(own)
      totals[index].unservedBytes[window] += Double(own.deliveredBytes) * found[sites[index]].unservedShare
      totals[index].demand[window].deliveredBytes += requested[index].unservedLiveBytes[number]
      totals[index].unservedBytes[window] += Double(requested[index].unservedLiveBytes[number])
      totals[index].possibleBytes[window] += loads[sites[index]]?.capacity ?? 0
      if let titles = plan.titleRouting {
        for side in TitleSide.allCases {
          guard let provider = titles.provider(of: side, site: sites[index]) else { continue }
          let sent = requested[index].totals(of: side, in: number)
          totals[index].demand[window].arrivals += sent.arrivals
          totals[index].routedByTitle[provider, default: windows.ends.map { _ in VisitTotals() }][window].add(sent)
        }
      }
      for (step, (place, share)) in found[sites[index]].enumerated() {
        // A route may name a place twice.
        let fetches = found[sites[index]][..<step].contains { $0.place == place } ? Transfers() : own.liveFetches
        if let position = positions[place] {
          totals[position].served[window].add(own, times: share)
          // Viewers from elsewhere want the same live segments as the site's own.
          if position == index { totals[index].served[window].liveFetches.add(fetches) }
        } else {
          totals[index].offloaded[place, default: windows.ends.map { _ in VisitTotals() }][window].add(
            own, times: share)
          totals[index].offloaded[place]?[window].liveFetches.add(fetches)
        }
      }
    }
  }
}
