package import Scenarios
package import SimEngine
import TextFormats

/// Periods with events, each of which replaces the same time of an ordinary day some number of times.
package struct EventPeriods {
  /// A period in which visits cannot stand for the viewers.
  package struct Part {
    package let period: Range<SimTime>
    package let limit: ShortcutLimit
    /// Those that meet the period, at most one of each event.
    package let occurrences: [Occurrence]
    /// Whether a crowd reaches the capacity of a link or a threshold of steering; it is then played at any cost.
    package let fillsLink: Bool
  }

  /// Returns the accounts of a part with played viewers, if it can be played.
  package typealias Player = (Part) -> TrafficAccounts?

  /// What is delivered, and what visits would get on ample links; the latter is `nil` if only players were simulated.
  var billed: TrafficAccounts
  var demand: TrafficAccounts?
  var weights: [Double]
  /// For each period, the time of the run that has its viewers on demand.
  var simulatedIn: [Range<SimTime>]
  var occurrences: [Occurrence]
  /// The end of the periods that the run itself has played.
  var playedUntil = SimTime(nanoseconds: .min)
  /// The periods that were played for the month, and those of events that the links are clearly too small for.
  private(set) var played: [Int] = []
  private(set) var overloaded: [Int] = []
  private(set) var limits: (played: Set<ShortcutLimit>, unplayed: Set<ShortcutLimit>) = ([], [])

  /// Links that hold back more of an event count as overloaded; a crowd's first minute may cost this much.
  private static let toleratedThrottling = 0.05
  /// Players fill a link at least up to this utilisation.
  private static let fullFrom = 0.9
  /// Live viewers are back so long after a failure.
  private static let liveRecovery = SimDuration.seconds(600)
  /// An outage is played if it can drive away this share of the month's traffic; under half of that usually leaves.
  private static let leastExposedShare = 0.0025
  /// By then, all whom an outage of the origin drives away have left.
  private static let longestPlayedOutage = SimDuration.seconds(6 * 3_600)

  private var topology: Topology { billed.topology }

  /// Periods of a cache run that count once.
  init(_ accounts: TrafficAccounts, occurrences: [Occurrence]) {
    (billed, demand, simulatedIn, self.occurrences) = (accounts, accounts, accounts.periods, occurrences)
    weights = accounts.periods.map { _ in 1 }
  }

  /// Replaces the visits of busy live events and of long outages by players, and notes what these do not get.
  @_optimize(none)
  mutating func play(in scenario: Scenario, ordinary: OrdinaryDays, with play: Player) {
    guard let demand else { return }
    let links = LinkLimits(scenario, topology)
    let crowded = demand.rows.indices.filter { index in
      let row = demand.rows[index]
      guard links.highestUse(in: row) >= min(LinkLimits.busy, links.ofCrowds) else { return false }
      let (all, period) = (topology.total(of: row), demand.periods[index])
      let usual = ordinary.periods(in: ordinary.slot(of: period.lowerBound)).first.map {
        topology.total(of: ordinary.cycle.rows[$0.index]).live * period.seconds / TrafficAccounts.interval.seconds
      }
      return all.live - (usual ?? 0) >= LinkLimits.leastLiveShare * all.sent
    }
    var periods = busyPeriods(crowded: crowded.map { demand.periods[$0] }).map { ($0, ShortcutLimit.busyEvents) }
    for outage in outages(in: scenario, ordinary: ordinary) where !periods.contains(where: { $0.0.overlaps(outage) }) {
      periods.append((outage, .outages))
    }
    for (period, limit) in periods {
      let indices = billed.periods.indices.filter { billed.periods[$0].overlaps(period) }
      let open = crowded.filter { demand.periods[$0].overlaps(period) && demand.periods[$0].upperBound > playedUntil }
      let part = Part(
        period: period, limit: limit, occurrences: members(of: period),
        fillsLink: open.contains { links.highestUse(in: demand.rows[$0]) >= links.ofCrowds })
      let needsPlayers = limit == .outages || !open.isEmpty
      let players = needsPlayers ? play(part) : nil
      if players != nil { limits.played.insert(limit) } else if needsPlayers { limits.unplayed.insert(limit) }
      let later = players == nil ? [] : indices.filter { billed.periods[$0].upperBound > playedUntil }
      let earlier = indices.filter { billed.periods[$0].upperBound <= playedUntil }
      let rows = players?.resampled(to: later.map { billed.periods[$0] }).rows ?? []
      deliver(as: rows, in: later)
      let viewers = part.occurrences.reduce(0) { sum, member in
        sum + (member.event.kind == .live ? member.event.number.map { scenario.live[$0].audience.viewers } ?? 0 : 0)
      }
      noteThrottling(
        in: earlier + later, of: demand, links: links, players: earlier.map { billed.rows[$0] } + rows,
        viewers: Double(viewers) * PlatformScale(scenario: scenario).keptShare)
    }
  }

  /// A run has each event once, so of two occurrences that meet a period it has the one that is on for longer.
  @_optimize(none)
  private func members(of period: Range<SimTime>) -> [Occurrence] {
    occurrences.sortedOutOfLine { $0.span.clamped(to: period).seconds > $1.span.clamped(to: period).seconds }
      .reduce(into: []) { found, next in
        if next.span.overlaps(period), !found.contains(where: { $0.event.isSame(as: next.event) }) {
          found.append(next)
        }
      }
  }

  /// Whole live events that are busy while nothing fails; of the others, only the failures that make them busy.
  ///
  /// A failure thus never changes how the rest of its event is billed.
  @_optimize(none)
  private func busyPeriods(crowded: [Range<SimTime>]) -> [Range<SimTime>] {
    let incidents = occurrences.filter { !$0.event.kind.isCrowd }.map {
      wholePeriods($0.span.lowerBound..<$0.span.upperBound + Self.liveRecovery)
    }
    return crowds(in: crowded).map { event in
      let own = crowded.filter(event.overlaps)
      let causes = incidents.filter { own.contains(where: $0.overlaps) }
      guard own.allSatisfy({ causes.contains(where: $0.overlaps) }), let start = causes.map(\.lowerBound).min(),
        let end = causes.map(\.upperBound).max()
      else { return event }
      return (start..<end).clamped(to: event)
    }
  }

  /// The failures that stall many viewers, each until those who left would have finished; visits never leave.
  @_optimize(none)
  private func outages(in scenario: Scenario, ordinary: OrdinaryDays) -> [Range<SimTime>] {
    let failures = occurrences.filter { $0.event.kind == .failure && $0.span.seconds > Scenario.bufferedOutage.seconds }
    guard !failures.isEmpty, ordinary.count > 0 else { return [] }
    func bytes(_ accounts: TrafficAccounts) -> Double { accounts.rows.reduce(0) { $0 + topology.total(of: $1).demand } }
    let live = billed.rows.reduce(0) { $0 + topology.total(of: $1).live }
    let month = bytes(ordinary.cycle) * 30 / Double(ordinary.count) + live
    let recovery = max(Self.liveRecovery, .seconds(scenario.sessionsPerDay > 0 ? scenario.regularSessionS : 0))
    let routing = VisitRouting(scenario)
    return failures.compactMap { failure in
      let start = failure.span.lowerBound
      guard let kind = failure.event.number.map({ scenario.failures[$0].kind }) else { return nil }
      // A brownout drives viewers away for as long as it lasts, like an outage of the origin.
      let isLasting = kind.isBrownout || scenario.originDowntimes.contains(where: failure.span.overlaps)
      // A failover drives viewers away only when it begins.
      let end = isLasting ? min(failure.span.upperBound, start + Self.longestPlayedOutage) : start
      let period = wholePeriods(start..<end + recovery)
      let lost = Double(routing.lostPlaces(at: start + Scenario.bufferedOutage).count)
      let hit = kind.which.isEmpty ? 1 : Double(kind.which.count) / Double(type(of: kind).victims.count(scenario))
      let share = kind.isBrownout ? hit : isLasting ? 1 : lost / Double(topology.places.count)
      let exposed = share * bytes(billed.filter { $0.overlaps(period) && $0.upperBound > playedUntil })
      return exposed > Self.leastExposedShare * month ? period : nil
    }
  }

  /// The same time, widened to the periods of the accounts.
  private func wholePeriods(_ time: Range<SimTime>) -> Range<SimTime> {
    let met = billed.periods.filter(time.overlaps)
    return (met.first?.lowerBound ?? time.lowerBound)..<(met.last?.upperBound ?? time.upperBound)
  }

  /// The times of the live events that have crowded periods; different events that overlap are played together.
  @_optimize(none)
  private func crowds(in crowded: [Range<SimTime>]) -> [Range<SimTime>] {
    let events = occurrences.filter { $0.event.kind == .live && crowded.contains(where: $0.span.overlaps) }
    var groups: [(period: Range<SimTime>, members: [ScenarioEvent])] = []
    for next in events.sortedOutOfLine(by: { $0.span.lowerBound < $1.span.lowerBound }) {
      if let last = groups.last, last.period.overlaps(next.span), !last.members.contains(where: next.event.isSame) {
        let end = max(last.period.upperBound, next.span.upperBound)
        groups[groups.count - 1] = (last.period.lowerBound..<end, last.members + [next.event])
      } else {
        groups.append((next.span, [next.event]))
      }
    }
    return groups.map(\.period)
  }

  /// Lets each place send what it did when played; the caches keep their miss ratios.
  ///
  /// Cross traffic differs between runs, so a site also gets the capacity that its players had.
  private mutating func deliver(as players: [[LinkTraffic]], in indices: [Int]) {
    let topology = topology
    for (index, row) in zip(indices, players) {
      billed.rows[index] = topology.traffic(like: billed.rows[index], deliveredAs: Array(row[topology.places]))
      for site in topology.sites {
        (billed.rows[index][site].possible, billed.rows[index][site].cross) = (row[site].possible, row[site].cross)
      }
    }
    played += indices
  }

  /// Counts the live bytes that the players who were present got less than visits, if that exceeds the sampling error.
  ///
  /// - Parameter players: their own accounts of these periods.
  private mutating func noteThrottling(
    in indices: [Int], of demand: TrafficAccounts, links: LinkLimits, players: [[LinkTraffic]], viewers: Double
  ) {
    let topology = topology
    var (missing, wanted, ofAbsent, isBusy) = ([Double](), LinkTraffic(), 0.0, false)
    for (index, row) in zip(indices, players) {
      let (visits, played) = (topology.total(of: demand.rows[index]), topology.total(of: row))
      let present = visits.watched.live > 0 ? min(1, played.watched.live / visits.watched.live) : 1
      missing.append(visits.live * present - played.live)
      wanted.add(visits, times: 1)
      // The load that these players would cause at full quality; that of the visits depends on the thresholds.
      isBusy = isBusy || links.highestUse(in: row) * visits.live * present >= LinkLimits.busy * max(1, played.live)
      if links.highestUse(in: row) >= Self.fullFrom { ofAbsent += visits.live * (1 - present) }
    }
    let net = missing.reduce(0, +)
    // If no link reaches its threshold, a design with a higher one has the same viewers, and was not even played.
    let isLimited =
      isBusy || players.contains { links.highestUse(in: $0) >= min(links.ofCrowds, Self.fullFrom) }
      || indices.contains { links.highestUse(in: demand.rows[$0]) >= LinkLimits.full }
    let isThrottled = isLimited && net > (0.02 + 1 / max(1, viewers).squareRoot()) * wanted.live
    for (index, bytes) in zip(indices, missing) {
      topology.hold(back: isThrottled ? max(0, bytes) : 0, of: demand.rows[index], in: &billed.rows[index])
    }
    // Viewers whom a full link keeps away are not throttled, but the link is too small for them.
    guard isThrottled, net + ofAbsent > Self.toleratedThrottling * wanted.demand else { return }
    // Players give five-minute means, which cannot be compared with the visits of a shorter period.
    overloaded += indices.filter { billed.periods[$0].seconds >= TrafficAccounts.interval.seconds }
  }

  /// The largest share of the demand during an event that full links hold back; `nil` if the demand is unknown.
  ///
  /// Where nobody was played, that is the traffic beyond the capacity of the links.
  var throttledShare: Double? {
    guard demand != nil else { return nil }
    let amounts = billed.rows.map { row in
      let all = topology.total(of: row)
      return (held: all.throttled + topology.excess(in: row), demand: all.demand)
    }
    return occurrences.compactMap { occurrence -> Double? in
      let during = amounts.indices.filter { billed.periods[$0].overlaps(occurrence.span) }
      guard during.contains(where: { weights[$0] > 0 }) else { return nil }
      let wanted = during.reduce(0) { $0 + amounts[$1].demand * weights[$1] }
      return wanted > 0 ? min(1, during.reduce(0) { $0 + amounts[$1].held * weights[$1] } / wanted) : 0
    }.max()
  }
}

extension Topology {
  /// Divides throttled bytes among the places behind the fullest links, and makes the demand match what became of it.
  ///
  /// A place first gets what it sent less than it would to `visits`. The rest is divided like the traffic.
  fileprivate func hold(back bytes: Double, of visits: [LinkTraffic], in row: inout [LinkTraffic]) {
    func uses(in row: [LinkTraffic]) -> [Double] {
      places.map { place in
        (Array(shared) + vendors).reduce(row[place].utilisation) {
          links[$1].members.contains(place) ? max($0, row[$1].utilisation) : $0
        }
      }
    }
    let (played, wanted) = (uses(in: row), uses(in: visits))
    // Sampling noise can lift one link above its capacity, which makes the other full ones no less full.
    let threshold = 0.9 * min(1, played.max() ?? 0)
    // Players who have all switched down leave an overloaded link partly idle.
    let full = places.filter { played[$0] >= threshold || wanted[$0] > 1.01 }
    let shortfalls = full.map { max(0, visits[$0].sent - row[$0].sent) }
    let (lacking, sent) = (shortfalls.reduce(0, +), full.reduce(0) { $0 + row[$1].sent })
    let explained = min(bytes, lacking)
    for (place, shortfall) in zip(full, shortfalls) {
      let share = sent > 0 ? row[place].sent / sent : 1 / Double(full.count)
      row[place].throttled = explained * shortfall / max(1, lacking) + (bytes - explained) * share
    }
    let all = total(of: row)
    let outcome = all.sent + all.unserved + all.throttled
    for place in places {
      row[place].demand = all.demand > 0 ? row[place].demand * outcome / all.demand : outcome / Double(places.count)
    }
  }

  /// The bytes beyond the capacity of the links; one viewer may be behind links of several kinds, so those do not add up.
  fileprivate func excess(in row: [LinkTraffic]) -> Double {
    [Array(sites) + vendors, Array(shared), Array(regionals), Array(regionals.upperBound..<origin), [origin]].map {
      tier in
      tier.reduce(0) { $0 + (row[$1].possible > 0 ? max(0, row[$1].sent - row[$1].possible) : 0) }
    }.max() ?? 0
  }
}
