import Scenarios
import SimEngine
import TextFormats

/// Periods with events, each of which replaces the same time of an ordinary day some number of times.
struct EventPeriods {
  /// Returns the accounts of a period with played viewers, if it can be played.
  typealias Player = (_ period: Range<SimTime>, _ occurrences: [Occurrence]) -> TrafficAccounts?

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

  /// A smaller live event does not change how the other viewers are steered.
  private static let leastPlayedShare = 0.1
  /// Links that hold back more of an event count as overloaded; a crowd's first minute may cost this much.
  private static let toleratedThrottling = 0.05
  /// Visits fill a link up to the first utilisation, and players at least up to the second.
  private static let (limitOfLinks, fullFrom) = (0.99, 0.9)

  private var topology: Topology { billed.topology }

  /// Periods of a cache run that count once.
  init(_ accounts: TrafficAccounts, occurrences: [Occurrence]) {
    (billed, demand, simulatedIn, self.occurrences) = (accounts, accounts, accounts.periods, occurrences)
    weights = accounts.periods.map { _ in 1 }
  }

  /// Replaces the visits of the live events that overflow or fill a link by players, and notes what these do not get.
  mutating func playCrowds(of scenario: Scenario, ordinary: OrdinaryDays, with play: Player) {
    guard let demand else { return }
    let limit = Self.limitOfLinks * min(1, scenario.cdn.overflow?.above ?? 1, scenario.cdn.steering?.above ?? 1)
    let crowded = demand.rows.indices.filter { index in
      let row = demand.rows[index]
      guard topology.highestUse(in: row) >= limit else { return false }
      let (all, period) = (topology.total(of: row), demand.periods[index])
      let usual = ordinary.periods(in: ordinary.slot(of: period.lowerBound)).first.map {
        topology.total(of: ordinary.cycle.rows[$0.index]).live * period.seconds / TrafficAccounts.interval.seconds
      }
      return all.live - (usual ?? 0) >= Self.leastPlayedShare * all.sent
    }.map { demand.periods[$0] }
    for period in crowds(in: crowded) {
      let indices = billed.periods.indices.filter { billed.periods[$0].overlaps(period) }
      var members: [Occurrence] = []
      // A run has each event once, so of two that meet the period it has the one that is on for longer.
      for occurrence in occurrences.sortedOutOfLine(by: {
        $0.span.clamped(to: period).seconds > $1.span.clamped(to: period).seconds
      })
      where occurrence.span.overlaps(period) && !members.contains(where: { $0.event.isSame(as: occurrence.event) }) {
        members.append(occurrence)
      }
      let needsPlayers = crowded.contains { $0.overlaps(period) && $0.upperBound > playedUntil }
      let end = period.upperBound.next(TrafficAccounts.interval)
      let players = needsPlayers ? play(period.lowerBound..<end, members) : nil
      let later = players == nil ? [] : indices.filter { billed.periods[$0].upperBound > playedUntil }
      let earlier = indices.filter { billed.periods[$0].upperBound <= playedUntil }
      let rows = players?.resampled(to: later.map { billed.periods[$0] }).rows ?? []
      deliver(as: rows, in: later)
      let viewers = members.reduce(0) { sum, member in
        sum + (member.event.kind == .live ? member.event.number.map { scenario.live[$0].audience.viewers } ?? 0 : 0)
      }
      noteThrottling(
        in: earlier + later, of: demand, limit: limit, players: earlier.map { billed.rows[$0] } + rows,
        viewers: Double(viewers) * PlatformScale(scenario: scenario).keptShare)
    }
  }

  /// The times of the live events that have crowded periods; different events that overlap are played together.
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
      let places = row[topology.places]
      billed.rows[index] = topology.traffic(
        like: billed.rows[index], serving: places.map(\.sent), live: places.map(\.live))
      for place in topology.places {
        billed.rows[index][place].requests = row[place].requests
        billed.rows[index][place].watched = row[place].watched
      }
      for site in topology.sites {
        (billed.rows[index][site].possible, billed.rows[index][site].cross) = (row[site].possible, row[site].cross)
      }
    }
    played += indices
  }

  /// Counts the live bytes that the players who were present got less than visits, if that exceeds the sampling error.
  ///
  /// - Parameters:
  ///   - limit: the utilisation from which on an event is played.
  ///   - players: their own accounts of these periods.
  private mutating func noteThrottling(
    in indices: [Int], of demand: TrafficAccounts, limit: Double, players: [[LinkTraffic]], viewers: Double
  ) {
    let topology = topology
    var (missing, wanted, ofAbsent) = ([Double](), LinkTraffic(), 0.0)
    for (index, row) in zip(indices, players) {
      let (visits, played) = (topology.total(of: demand.rows[index]), topology.total(of: row))
      let present = visits.watched.live > 0 ? min(1, played.watched.live / visits.watched.live) : 1
      missing.append(visits.live * present - played.live)
      wanted.add(visits, times: 1)
      if topology.highestUse(in: row) >= Self.fullFrom { ofAbsent += visits.live * (1 - present) }
    }
    let net = missing.reduce(0, +)
    // If no link reaches its threshold, a design with a higher one has the same viewers, and was not even played.
    let isLimited =
      players.contains { topology.highestUse(in: $0) >= min(limit, Self.fullFrom) }
      || indices.contains { topology.highestUse(in: demand.rows[$0]) >= Self.limitOfLinks }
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
  /// The utilisation of the busiest link to viewers.
  fileprivate func highestUse(in row: [LinkTraffic]) -> Double {
    (Array(places) + shared + vendors).reduce(0) { max($0, row[$1].utilisation) }
  }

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
