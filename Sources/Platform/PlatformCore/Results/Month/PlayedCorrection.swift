import SimEngine
import TextFormats

/// What players get more or less than visits, by place and level of demand.
///
/// A period of the month takes the correction of the played periods that had about its demand. Overflow and full links
/// thus concern the busy hours of every weekday, although only one was played.
package struct PlayedCorrection {
  private struct Level {
    /// In bytes per second, for the viewers of one average site.
    let demand: Double
    /// For each byte of demand.
    let change: LinkTraffic
  }

  /// By place of the played run, which may be a slice; in rising order.
  private let levels: [[Level]]
  private let playedSites: Int
  /// The demand of the whole platform below which players and visits are taken to agree.
  private let leastDemand: Double
  /// The change of the miss ratio of each kind of cache.
  private var missChanges: [PlatformLink.Kind: Double] = [:]
  /// The factor on its fetches of live segments.
  private var liveFetchFactors: [PlatformLink.Kind: Double] = [:]

  /// An hour of periods evens out the different timing of the downloads.
  private static let periodsPerLevel = 12

  /// - Parameters:
  ///   - players: the same periods as `visits`.
  ///   - leastLoad: the share of the lowest played demand from which on it holds.
  ///   - changesMisses: whether the runs had the caches of the scenario.
  package init(players: TrafficAccounts, visits: TrafficAccounts, leastLoad: Double, changesMisses: Bool) {
    let topology = visits.topology
    let totals = visits.rows.map { topology.total(of: $0).demand }
    playedSites = topology.sites.count
    let lowest = zip(totals, visits.periods).map { topology.level(ofDemand: $0, at: nil, in: $1) }.min() ?? 0
    leastDemand = leastLoad * lowest
    levels = topology.places.map { place in
      let bytes = topology.sites.contains(place) ? visits.rows.map { $0[place].demand } : totals
      let demands = zip(bytes, visits.periods).map { topology.level(ofDemand: $0, at: place, in: $1) }
      let order = demands.indices.sortedOutOfLine { (demands[$0], $0) < (demands[$1], $1) }
      let count = max(1, order.count / Self.periodsPerLevel)
      return (0..<count).map { number in
        let members = order[number * order.count / count..<(number + 1) * order.count / count]
        let sum = max(1, members.reduce(0) { $0 + bytes[$1] })
        var change = LinkTraffic()
        for period in members {
          change.add(players.rows[period][place], times: 1 / sum)
          change.add(visits.rows[period][place], times: -1 / sum)
        }
        return Level(demand: members.reduce(0) { $0 + demands[$1] } / Double(max(1, members.count)), change: change)
      }
    }
    for kind in [PlatformLink.Kind.edge, .regional, .shield] where changesMisses {
      let played = players.total(ofCaches: kind)
      let visited = visits.total(ofCaches: kind)
      missChanges[kind] = played.missRatio - visited.missRatio
      if visited.liveFetched > 0 { liveFetchFactors[kind] = played.liveFetched / visited.liveFetched }
    }
  }

  /// A period of visits as players would have it.
  ///
  /// - Parameter lost: the places that are down in it.
  func applied(to row: [LinkTraffic], in period: Range<SimTime>, _ topology: Topology, without lost: Set<Int>)
    -> [LinkTraffic]
  {
    let total = topology.total(of: row).demand
    guard total > 0, topology.level(ofDemand: total, at: nil, in: period) >= leastDemand else { return row }
    let places = topology.places.map { place in
      let isSite = topology.sites.contains(place)
      let known = levels[isSite ? place % playedSites : place - topology.sites.count + playedSites]
      let bytes = isSite ? row[place].demand : total
      let demand = topology.level(ofDemand: bytes, at: place, in: period)
      var entry = row[place]
      guard demand > 0, !lost.contains(place),
        let nearest = known.min(by: { abs($0.demand - demand) < abs($1.demand - demand) })
      else { return entry }
      // What an event adds beyond the played levels stays as it is.
      entry.add(nearest.change, times: bytes * min(1, known[known.count - 1].demand / demand))
      entry.combine(entry, entry) { value, _, _ in max(0, value) }
      return entry
    }
    var ratios: [Int: Double] = [:]
    for link in topology.caches {
      ratios[link] = missChanges[topology.links[link].kind].map { max(0, row[link].missRatio + $0) }
    }
    var result = topology.traffic(like: row, deliveredAs: places, missRatios: ratios)
    // In a collapse, a cache fetches more than its viewers get.
    for link in topology.caches {
      guard let factor = liveFetchFactors[topology.links[link].kind] else { continue }
      topology.setLiveFetched(factor * row[link].liveFetched, of: link, in: &result)
    }
    topology.sumSharedLinks(in: &result)
    return result
  }
}

extension Topology {
  /// Makes the demand of a site comparable between platforms of different sizes; other places have that of all sites.
  fileprivate func level(ofDemand bytes: Double, at place: Int?, in period: Range<SimTime>) -> Double {
    let share = place.flatMap { sites.contains($0) ? shares[$0] : nil } ?? shares[sites].reduce(0, +)
    return share > 0 ? bytes / share / period.seconds : 0
  }

  /// A period in which the places have the bytes, requests and viewing time of some players.
  func traffic(like row: [LinkTraffic], deliveredAs places: [LinkTraffic], missRatios: [Int: Double] = [:])
    -> [LinkTraffic]
  {
    var result = traffic(like: row, serving: places.map(\.sent), live: places.map(\.live), missRatios: missRatios)
    for (place, played) in places.enumerated() {
      (result[place].requests, result[place].watched) = (played.requests, played.watched)
    }
    return result
  }

  /// The same period, in which no link to viewers carries more than it can; the viewers get lower bit rates instead.
  func withinCapacity(_ row: [LinkTraffic]) -> [LinkTraffic] {
    let overloaded = (Array(sites) + shared + vendors).filter { row[$0].utilisation > 1 }
    guard !overloaded.isEmpty else { return row }
    var entries = Array(row[places])
    for link in overloaded {
      let members = places.contains(link) ? [link] : links[link].members
      let factor = min(1, row[link].possible / members.reduce(0) { $0 + entries[$1].sent })
      for place in members {
        entries[place].sent *= factor
        entries[place].live *= factor
      }
    }
    return traffic(like: row, deliveredAs: entries)
  }
}
