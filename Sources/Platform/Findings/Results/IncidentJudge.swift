import PlatformCore
import Scenarios
import SimEngine

/// Finds the harm of each incident of a run, from the causes that its viewers carried and the load of every link.
///
/// Those whose requests a failure hindered are counted directly. The others who gave up until the end of the recovery
/// count as far as they exceed the usual number, and under a link only if that was full.
struct IncidentJudge {
  private typealias People = IncidentHarm.People

  /// Where viewers wait if no failure hinders their requests.
  private enum Wait: CaseIterable {
    case atPlace, upstream, backEnd

    var causes: [LossCause] {
      switch self {
      case .atPlace: [.edgeLink, .other]
      case .upstream: [.upstream]
      case .backEnd: [.backEnd]
      }
    }

    func tally(_ people: PeopleCounters) -> PeopleTally { causes.reduce(PeopleTally()) { $0 + people[$1] } }
  }

  private struct Claim: Hashable {
    let wait: Wait
    let window: Int
    let place: Int
  }

  private let results: PlatformResults
  private let failureKinds: [any FailureKind]
  private var scenario: Scenario { results.scenario }
  private var topology: Topology { results.topology }
  private var windows: [ObservedWindow] { results.windows }
  /// The departures that an incident has counted, so that no other does.
  private var claims: Set<Claim> = []
  /// The starts of the failures that did harm.
  private var harmfulStarts: [SimTime] = []

  /// A recovery ends before so many calm windows in a row.
  private static let calmWindows = 3
  /// In a calm window, at most this share of the most people who were away at once still is.
  private static let awayShare = 0.05
  /// A shorter time to the first byte of a fetch is not named as a cause, in seconds.
  private static let slowFirstByteS = 0.2
  /// The typical time after which a player repeats a failed request, in seconds.
  private static let retryS = 1.0

  init(_ results: PlatformResults) {
    self.results = results
    failureKinds = results.scenario.effectiveFailures
  }

  /// The harm of each incident; where they overlap, the later one has the people who could belong to both.
  mutating func harms(of incidents: [PlatformResults.Incident]) -> [IncidentHarm] {
    var harms = incidents.map { _ in IncidentHarm() }
    // A node of the cluster may stay down for hours, so the failures beside it come first.
    func rank(_ index: Int) -> (Int, SimTime, Int) {
      (incidents[index].kind == nil ? 0 : 1, incidents[index].span.lowerBound, -index)
    }
    for index in incidents.indices.sorted(by: { rank($0) > rank($1) }) {
      harms[index] = harm(of: incidents[index], among: incidents)
    }
    return harms
  }

  /// The harm of the whole measured period; `nil` if no link was full, and nobody gave up for a known cause.
  func harmOfRun() -> IncidentHarm? {
    guard !results.played.isEmpty, let first = windows.firstIndex(where: { $0.to > results.observed.from }) else {
      return nil
    }
    let range = first..<windows.count
    var harm = IncidentHarm(entries: loads(of: Array(topology.links.indices), in: range).filter { $0.cause != nil })
    let all = results.observed.everyone.people
    for number in scenario.failures.indices where all[.failure(number)].gaveUp > 0 {
      addHindered(by: number, all[.failure(number)], to: &harm)
    }
    let cells = range.map { (window: $0, places: Array(topology.places)) }
    for wait in Wait.allCases {
      add(Double(wait.tally(all).gaveUp), who: wait, in: cells, like: wait.tally(all), to: &harm)
    }
    harm.entries.removeAll { $0.cause == .other }
    guard !harm.entries.isEmpty else { return nil }
    let links = harm.entries.compactMap(\.link)
    let away = range.map {
      self.away(by: Self.indirectCauses + scenario.failures.indices.map(LossCause.failure), after: $0)
    }
    let most = away.max() ?? 0
    let last = range.last { window in
      away[window - first] > Self.awayShare * most || links.contains { isFull($0, in: window) }
    }
    harm.recoveredAt = last == range.last ? nil : last.map { windows[$0].to } ?? windows[first].from
    return harm
  }

  private mutating func harm(of incident: PlatformResults.Incident, among all: [PlatformResults.Incident])
    -> IncidentHarm
  {
    let (start, end) = (incident.span.lowerBound, incident.span.upperBound)
    let first = windows.firstIndex { $0.to > start } ?? 0
    let hit = linksLosingCapacity(in: incident)
    let links =
      hit + self.links(around: incident).filter { !hit.contains($0) && (first == 0 || !isFull($0, in: first - 1)) }
    let next = harmfulStarts.filter { $0 >= end }.min()
    let recovery = self.recovery(of: incident, from: first, links: links, hit: hit).map { min($0, next ?? $0) } ?? next
    let range = first..<max(first + 1, windows.firstIndex { $0.from >= recovery ?? .distantFuture } ?? windows.count)
    let loads = self.loads(of: links, in: range)
    let named = loads.filter { $0.link.map(hit.contains) == true }.prefix(1)
    let full = loads.filter { load in load.cause != nil && !named.contains { $0.link == load.link } }
    var harm = IncidentHarm(entries: named + full, recoveredAt: recovery)
    if harm.entries.isEmpty { harm.entries = Array(loads.prefix(1)) }
    harm.weight = results.weight(ofSites: incident.affected)
    let later = people(in: first..<windows.count)
    if incident.kind != nil { addHindered(by: incident.number, later[.failure(incident.number)], to: &harm) }
    for wait in results.isCachesOnly ? [] : waits(in: incident, among: all) {
      let places =
        wait == .atPlace ? incident.affected + incident.receiving + topology.providers : Array(topology.places)
      let cells = range.map { window in
        (window: window, places: places.filter { !claims.contains(Claim(wait: wait, window: window, place: $0)) })
      }
      let hasFullLink = harm.entries.contains {
        $0.cause == .capacity && $0.link.map(isUpstream) == (wait == .upstream)
      }
      let count = excess(wait, in: cells, of: incident, among: all, isCertain: wait != .backEnd && hasFullLink)
      guard count > 0 else { continue }
      add(count, who: wait, in: cells, like: wait.tally(later), to: &harm)
      claims.formUnion(cells.flatMap { cell in cell.places.map { Claim(wait: wait, window: cell.window, place: $0) } })
    }
    if harm.people.gaveUp > 0 || !full.isEmpty, incident.kind != nil { harmfulStarts.append(start) }
    return harm
  }

  // MARK: - People

  private static let indirectCauses: [LossCause] = [.edgeLink, .upstream, .backEnd]

  /// Where an incident can make viewers wait.
  private func waits(in incident: PlatformResults.Incident, among all: [PlatformResults.Incident]) -> [Wait] {
    guard let kind = incident.kind, !kind.target.isService else { return [.backEnd] }
    if kind.target == .workers { return [.atPlace] }
    if kind.onlyTakesCapacity { return kind.target.servesViewers ? [.atPlace] : [.upstream] }
    let failsBackEnd = all.contains { $0.kind?.target.isService == true && $0.span.overlaps(incident.span) }
    return failsBackEnd ? [.atPlace, .upstream] : Wait.allCases
  }

  /// Running totals of a place at the end of a window; none before the first.
  private func totals(at place: Int, after window: Int) -> PeopleCounters {
    window < 0 ? PeopleCounters() : results.played[place].snapshots[results.grid.windows[window].end].totals.people
  }

  private func people(in range: Range<Int>) -> PeopleCounters {
    func snapshot(before window: Int) -> Int? { window > 0 ? results.grid.windows[window - 1].end : nil }
    return results.played.people(from: snapshot(before: range.lowerBound), to: snapshot(before: range.upperBound))
  }

  /// Those who have given up for some causes, and have neither returned nor been lost by the end of a window.
  private func away(by causes: [LossCause], after window: Int) -> Double {
    let all = people(in: 0..<window + 1)
    return Double(causes.reduce(0) { $0 + all[$1].away })
  }

  /// The mean time that a fault adds to a request, by its delay or by the retries after its errors.
  private static func waitS(through fault: Fault) -> Double {
    let served = fault.course.remaining
    return fault.effect == .errors ? retryS * (1 - served) / served : fault.effect.delay.seconds
  }

  /// Adds those whose requests a failure has hindered, unless it cannot hinder any.
  private func addHindered(by number: Int, _ people: PeopleTally, to harm: inout IncidentHarm) {
    let kind = failureKinds[number]
    let ofSites = kind.target == .site ? topology.sites.flatMap { scenario.health(of: .site, $0).faults } : []
    let faults = (scenario.faults + ofSites).filter { $0.number == number && $0.hindrance != nil }
    guard let fault = faults.max(by: { Self.waitS(through: $0) < Self.waitS(through: $1) }),
      kind.target.servesViewers || kind.target == .origin || kind.target == .encoder || kind.isBrownout
    else { return }
    let cause: IncidentCause =
      kind.cutsOffViewers
      ? scenario.strandsViewers(at: fault.outage?.lowerBound ?? .zero) ? .stranded : .failover
      : fault.effect.delay > .zero ? .slow : fault.course.totalLoss == nil ? .errors : .outage
    harm.add(People(Double(people.gaveUp), like: people), to: cause, entity: scenario.partName(of: kind))
  }

  /// By how many those who gave up in some windows and places exceed the usual number; 0 within the noise.
  ///
  /// - Parameter isCertain: whether a full link explains any excess.
  private func excess(
    _ wait: Wait, in cells: [(window: Int, places: [Int])], of incident: PlatformResults.Incident,
    among all: [PlatformResults.Incident], isCertain: Bool
  ) -> Double {
    func sample(_ windows: [ObservedWindow], _ places: [Int]) -> [FailureMeasure.Window] {
      results.sampled(
        windows, places.filter(topology.sites.contains),
        withProviders: places.contains(where: topology.providers.contains))
    }
    let cells = cells.filter { !$0.places.isEmpty }
    let reference = results.referenceWindows(of: incident, among: all)
    let during = cells.flatMap { sample([windows[$0.window]], $0.places) }
    let control =
      wait == .atPlace && !incident.others.isEmpty
      ? FailureEffect.Windows(
        before: sample(reference, incident.others), during: sample(cells.map { windows[$0.window] }, incident.others))
      : nil
    let own = FailureEffect.Windows(before: sample(reference, cells.first?.places ?? []), during: during)
    let count = during.reduce(0) { $0 + Double(wait.tally($1.totals.people).gaveUp) }
    guard let effect = FailureEffect(.people { wait.tally($0).gaveUp }, of: own, control: control) else {
      return isCertain || wait == .backEnd ? count : 0
    }
    let isUnusual = effect.expected == 0 && (isCertain || wait == .backEnd && incident.kind?.target.isService == true)
    // A link that other sites fill too, as in a premiere, explains nothing.
    let isExplained = isCertain && incident.kind?.onlyTakesCapacity == false
    return effect.isSignificant || isUnusual || isExplained ? max(0, count - effect.expected) : 0
  }

  /// Adds so many of those who gave up in some windows and places: first those behind a full link.
  private func add(
    _ count: Double, who wait: Wait, in cells: [(window: Int, places: [Int])], like all: PeopleTally,
    to harm: inout IncidentHarm
  ) {
    guard count > 0 else { return }
    guard wait != .backEnd else { return harm.add(People(count, like: all), to: .backEnd) }
    let links = harm.entries.filter { $0.cause == .capacity }.compactMap(\.link)
    var behind = links.map { _ in 0.0 }
    for place in topology.places {
      let own = links.indices.filter {
        isUpstream(links[$0]) == (wait == .upstream) && topology.link(links[$0], servesAnyOf: [place])
      }
      for cell in cells where !own.isEmpty && cell.places.contains(place) {
        // Those who leave now have waited for a while.
        let recent = max(0, cell.window - 1)...cell.window
        guard let index = own.first(where: { index in recent.contains { isFull(links[index], in: $0) } }) else {
          continue
        }
        let people = totals(at: place, after: cell.window) - totals(at: place, after: cell.window - 1)
        behind[index] += Double(wait.tally(people).gaveUp)
      }
    }
    let sum = behind.reduce(0, +)
    for (link, own) in zip(links, behind) where own > 0 {
      harm.add(People(own * min(1, count / sum), like: all), to: .capacity, link: link)
    }
    guard count > sum else { return }
    let hop = wait == .upstream ? slowestHop : nil
    harm.add(People(count - sum, like: all), to: hop == nil ? .other : .slowFirstByte, entity: hop ?? "")
  }

  /// The largest part of a fetch's time to its first byte; `nil` if the whole is short.
  private var slowestHop: String? {
    let cdn = scenario.cdn
    let backhaul = cdn.edge.listed.compactMap(\.latency).reduce(scenario.network.backhaulLatency, max)
    let latencies: [(String, SimDuration?)] = [
      ("backhaul", cdn.edge.ownsSites ? backhaul : nil), ("vendor", cdn.providers.map(\.originLatency).max()),
      ("regional", cdn.regional?.tier.originLatency), ("shield", cdn.shield?.originLatency),
    ]
    let hops = [("origin", scenario.originFirstByteS)] + latencies.map { ($0, 2 * ($1?.seconds ?? 0)) }
    return hops.reduce(0) { $0 + $1.1 } < Self.slowFirstByteS ? nil : hops.max { $0.1 < $1.1 }?.0
  }

  // MARK: - Links

  private func isFull(_ link: Int, in window: Int) -> Bool { results.use(ofLink: link, in: window) >= ResourceUse.full }

  /// Whether fetches pass a link, and no viewer's own download.
  private func isUpstream(_ link: Int) -> Bool {
    link == topology.origin
      ? topology.originDelivery.isEmpty : topology.middle.contains(link) || topology.backhauls.contains(link)
  }

  private func linksLosingCapacity(in incident: PlatformResults.Incident) -> [Int] {
    guard incident.kind?.stopsResponses == false else { return [] }
    return topology.links.indices.filter { link in
      scenario.health(ofLink: link, in: topology).faults.contains {
        $0.number == incident.number && $0.effect == .lessCapacity
      }
    }
  }

  /// The links that an incident can fill: those of the places that it hits, and of those that take their viewers.
  private func links(around incident: PlatformResults.Incident) -> [Int] {
    let isPassive = incident.kind?.onlyTakesCapacity == true
    if isPassive, incident.kind?.target.servesViewers == false { return [] }
    let places = (isPassive ? [] : incident.affected) + incident.receiving + topology.providers
    return topology.links.indices.filter { link in
      !(isPassive && isUpstream(link)) && topology.link(link, servesAnyOf: places)
    }
  }

  /// The links that have a capacity, by their time full and then by their peak.
  private func loads(of links: [Int], in range: Range<Int>) -> [IncidentHarm.Entry] {
    links.filter { topology.links[$0].hasLoad(ownsSites: scenario.cdn.edge.ownsSites) }.map { link in
      var use = ResourceUse()
      for window in range { use.add(results.use(ofLink: link, in: window), seconds: windows[window].seconds) }
      return IncidentHarm.Entry(
        cause: use.fullSeconds > 0 ? .capacity : nil, link: link, fullS: use.fullSeconds,
        peakUse: use.peak.isNaN ? 0 : use.peak)
    }.sorted { ($0.fullS ?? 0, $0.peakUse ?? 0) > ($1.fullS ?? 0, $1.peakUse ?? 0) }
  }

  // MARK: - The recovery

  /// When nobody whom the failure hindered gives up any more, nearly all are back who try again, and no link is full.
  ///
  /// - Returns: `nil` if the run ends earlier.
  private func recovery(of incident: PlatformResults.Incident, from first: Int, links: [Int], hit: [Int]) -> SimTime? {
    let end = incident.span.upperBound
    let own: [LossCause] = incident.kind == nil ? [] : [.failure(incident.number)]
    let isPlayed = !results.played.isEmpty
    let hindered = isPlayed ? own.reduce(0) { $0 + people(in: 0..<windows.count)[$1].gaveUp } : 0
    let usual = isPlayed ? away(by: Self.indirectCauses, after: first - 1) : 0
    let links = links.filter { !hit.contains($0) || first == 0 || !isFull($0, in: first - 1) }
    var (most, calmFrom, calm) = (0.0, end, 0)
    for window in first..<windows.count where windows[window].seconds > 0 {
      let more = isPlayed ? away(by: own + Self.indirectCauses, after: window) - usual : 0
      most = max(most, more)
      guard windows[window].to > end else { continue }
      let isLeaving = isPlayed && own.contains { people(in: 0..<window)[$0].gaveUp < hindered }
      if isLeaving || more > max(usual, Self.awayShare * most) || links.contains(where: { isFull($0, in: window) }) {
        (calmFrom, calm) = (windows[window].to, 0)
      } else {
        calm += 1
        if calm == Self.calmWindows { break }
      }
    }
    return calm > 0 ? calmFrom : nil
  }
}

extension PlatformResults {
  /// The utilisation of any link in one of `windows`; 0 for a link without a capacity.
  fileprivate func use(ofLink number: Int, in index: Int) -> Double {
    let (link, span) = (topology.links[number], grid.windows[index])
    func carried(by places: [Int]) -> Double {
      places.reduce(0) { $0 + Double(counters.bytes(ofPlace: $1, in: span).carried) }
    }
    let possible = topology.possibleBytes(of: number, seconds: windows[index].seconds)
    guard possible > 0, possible.isFinite else { return 0 }
    return switch link.kind {
    case .edge: windows[index].linkUse(ofSite: number)
    case .provider, .shared: carried(by: link.members) / possibleBytes(of: number, in: windows[index])
    case .regional, .shield: counters.tier(number, in: span).link.linkUse
    case .origin: windows[index].origin.link.linkUse
    case .backhaul: Double(windows[index].sites[link.number].backhaulBytes) / possible
    case .contract: 0
    }
  }
}
