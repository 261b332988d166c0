package import Scenarios
package import SimEngine

/// The bytes of one link, and of the cache behind it, in one period.
package struct LinkTraffic: Sendable {
  /// What the viewers who belong here request, wherever they are served.
  package var demand = 0.0
  /// The demand that nobody delivers.
  ///
  /// All demand is either that, or sent by some place.
  package var unserved = 0.0
  /// What the link carries, with headers if it goes to viewers, and what it could carry.
  package var sent = 0.0
  package var possible = 0.0
  /// What cross traffic or a trace takes of the link besides `possible`; negative where a trace exceeds its mean.
  package var cross = 0.0
  /// Misses, the part of them that is written to disk, and fills.
  package var fetched = 0.0
  package var stored = 0.0
  package var filled = 0.0
  /// The live part of what it carries, and of the misses; a cache fetches each live segment once.
  package var live = 0.0
  package var liveFetched = 0.0

  /// Of the titles on demand.
  package var missRatio: Double { sent > live ? (fetched - liveFetched) / (sent - live) : 0 }
  /// 0 while the link can carry nothing, and for a provider without a capacity.
  package var utilisation: Double { possible > 0 ? sent / possible : 0 }

  mutating func add(_ other: LinkTraffic, times factor: Double) {
    demand += other.demand * factor
    unserved += other.unserved * factor
    sent += other.sent * factor
    possible += other.possible * factor
    cross += other.cross * factor
    fetched += other.fetched * factor
    stored += other.stored * factor
    filled += other.filled * factor
    live += other.live * factor
    liveFetched += other.liveFetched * factor
  }
}

/// The traffic of the simulated viewers by link and five minutes; bills, limits, peaks and headroom read nothing else.
package struct TrafficAccounts: Sendable {
  package enum Flow: Sendable {
    case demand, unserved, sent, fetched, filled
    /// What the origin sends, without what it delivers to viewers under a contract of its own.
    case transit
    /// Misses and fills.
    case upstream
    /// Stored misses and fills.
    case written
    /// The live part of `sent`.
    case live
  }

  package static var interval: SimDuration { .seconds(300) }
  static let periodsPerDay = 288

  package let topology: Topology
  /// In time order.
  package var periods: [Range<SimTime>]
  /// By period and link.
  package var rows: [[LinkTraffic]]

  /// The mean rate of some links together in each period, in bit/s.
  package func rates(_ flow: Flow, of links: [Int]) -> [Double] {
    zip(rows, periods).map { row, period in
      let bytes = links.reduce(0.0) { sum, link in
        switch flow {
        case .demand: sum + row[link].demand
        case .unserved: sum + row[link].unserved
        case .sent: sum + row[link].sent
        case .transit: sum + max(0, topology.pricedOriginDelivery.reduce(row[link].sent) { $0 - row[$1].fetched })
        case .fetched: sum + row[link].fetched
        case .filled: sum + row[link].filled
        case .upstream: sum + row[link].fetched + row[link].filled
        case .live: sum + row[link].live
        case .written: sum + row[link].stored + row[link].filled
        }
      }
      return bytes * 8 / period.seconds
    }
  }

  /// The highest of these rates; 0 without periods.
  package func peak(_ flow: Flow, of links: [Int]) -> Double { rates(flow, of: links).max() ?? 0 }

  /// The highest utilisation of any of some links.
  package func peakUtilisation(of links: [Int]) -> Double {
    rows.reduce(0) { peak, row in links.reduce(peak) { max($0, row[$1].utilisation) } }
  }

  /// The accounts of some of the periods.
  package func filter(_ isIncluded: (Range<SimTime>) -> Bool) -> TrafficAccounts {
    let kept = periods.indices.filter { isIncluded(periods[$0]) }
    return TrafficAccounts(topology: topology, periods: kept.map { periods[$0] }, rows: kept.map { rows[$0] })
  }

  /// The same demand, as if the caches had been warm before a time too.
  ///
  /// An earlier period misses and fills no more than the later ones do on average at that hour of the day.
  package func warmed(before warm: SimTime) -> TrafficAccounts {
    func hour(_ period: Int) -> Int { Int(periods[period].lowerBound.seconds / 3_600) % 24 }
    var means = Array(repeating: topology.links.map { _ in LinkTraffic() }, count: 24)
    var seconds = Array(repeating: 0.0, count: 24)
    for period in periods.indices where periods[period].lowerBound >= warm {
      seconds[hour(period)] += periods[period].seconds
      for link in topology.caches { means[hour(period)][link].add(rows[period][link], times: 1) }
    }
    var result = self
    for period in periods.indices where periods[period].lowerBound < warm && seconds[hour(period)] > 0 {
      var (row, ratios) = (rows[period], [Int: Double]())
      for link in topology.caches {
        let mean = means[hour(period)][link]
        row[link].filled = min(row[link].filled, mean.filled * periods[period].seconds / seconds[hour(period)])
        if mean.sent > 0 { ratios[link] = min(row[link].missRatio, mean.missRatio) }
      }
      result.rows[period] = topology.traffic(
        like: row, serving: topology.places.map { row[$0].sent }, missRatios: ratios)
    }
    return result
  }

  /// The same traffic in other periods; that of a period is spread evenly over it.
  func resampled(to others: [Range<SimTime>]) -> TrafficAccounts {
    let resampled = others.map { other in
      let first = periods.partitioningIndex { $0.upperBound > other.lowerBound }
      if first < periods.count, periods[first] == other { return rows[first] }
      var row = [LinkTraffic](repeating: LinkTraffic(), count: topology.links.count)
      for index in periods.indices.dropFirst(first).prefix(while: { periods[$0].lowerBound < other.upperBound }) {
        let share = periods[index].clamped(to: other).seconds / periods[index].seconds
        for link in row.indices { row[link].add(rows[index][link], times: share) }
      }
      return row
    }
    return TrafficAccounts(topology: topology, periods: others, rows: resampled)
  }

  /// The five-minute periods of some days.
  static func periods(from start: SimTime, days: Int) -> [Range<SimTime>] {
    (0..<Int64(days * periodsPerDay)).map { start + interval * $0..<start + interval * ($0 + 1) }
  }
}

extension TrafficAccounts {
  /// - Parameter column: the traffic of a link in each period; the links after the origin are sums of their members.
  init(_ topology: Topology, of scenario: Scenario, periods: [Range<SimTime>], column: (_ link: Int) -> [LinkTraffic]) {
    var rows = periods.map { _ in [LinkTraffic](repeating: LinkTraffic(), count: topology.links.count) }
    for link in 0...topology.origin {
      for (period, entry) in column(link).enumerated() { rows[period][link] = entry }
    }
    for site in topology.sites where scenario.network.crossTraffic != nil || !scenario.network.edgeTrace.isEmpty {
      var clear = CapacitySchedule(withoutCrossTraffic: scenario, site: site)
      for (number, period) in periods.enumerated() {
        rows[number][site].cross = clear.possibleBytes(in: period) - rows[number][site].possible
      }
    }
    for (number, period) in periods.enumerated() {
      for link in [topology.providers, topology.origin + 1..<topology.links.count].joined() {
        let bytes = topology.possibleBytes(of: link, seconds: period.seconds)
        rows[number][link].possible = bytes.isFinite ? bytes : 0
      }
      topology.sumSharedLinks(in: &rows[number])
    }
    self.init(topology: topology, periods: periods, rows: rows)
  }

  /// The first period that does not balance, if there is one.
  package func violations(in scenario: Scenario) -> [String] {
    let crossShare = scenario.network.edgeTrace.isEmpty ? scenario.network.crossTraffic?.share ?? 0 : 1
    // Shares of whole bytes are rounded down.
    let rounding = 1e4 * Double(topology.places.count)
    for (row, period) in zip(rows, periods) {
      var all = LinkTraffic()
      for place in topology.places { all.add(row[place], times: 1) }
      guard abs(all.demand - all.sent - all.unserved) <= 1e-6 * all.demand + rounding else {
        return [
          "before \(period.upperBound), a demand of \(all.demand) bytes is not the sum of \(all.sent) sent and "
            + "\(all.unserved) unserved ones"
        ]
      }
      for site in topology.sites
      where row[site].cross > (crossShare + 1e-3) * topology.possibleBytes(of: site, seconds: period.seconds) + rounding
      {
        return ["before \(period.upperBound), cross traffic took more than its share of \(topology.links[site].name)"]
      }
    }
    return []
  }

  /// The same traffic, in which the caches fetch only the simulated viewers' share of the live segments.
  ///
  /// A cache fetches each live segment once for any audience, so these bytes must not be scaled up with the viewers.
  package func withShareOfLiveFetches(_ scenario: Scenario) -> TrafficAccounts {
    let kept = PlatformScale(scenario: scenario).keptShare
    guard kept < 1, scenario.hasLiveViewers else { return self }
    var result = self
    for (period, var row) in rows.enumerated() {
      for link in 0..<topology.origin {
        let copies =
          topology.sites.contains(link)
          ? Double(scenario.cdn.edge.sites) / Double(topology.sites.count)
          : topology.regionals.contains(link) ? Double(scenario.regionalCount) / Double(topology.regionals.count) : 1
        let excess = row[link].liveFetched * (1 - kept * copies)
        let parent = topology.links[link].parent ?? topology.origin
        // The origin delivers every byte to its viewers itself.
        guard !topology.originDelivery.contains(link) else { continue }
        row[link].fetched -= excess
        row[link].liveFetched -= excess
        row[parent].sent = max(0, row[parent].sent - excess)
        row[parent].live = max(0, row[parent].live - excess)
      }
      result.rows[period] = row
    }
    return result
  }
}

extension Topology {
  fileprivate func sumSharedLinks(in row: inout [LinkTraffic]) {
    for link in origin + 1..<links.count { row[link].sent = links[link].members.reduce(0) { $0 + row[$1].sent } }
  }

  /// The bytes that each place serves if the demand of a period takes some routes.
  func served(_ row: [LinkTraffic], by routes: [VisitRouting.Route]) -> [Double] {
    var served = places.map { sites.contains($0) ? 0 : row[$0].demand }
    for site in sites {
      for (place, share) in routes[site] { served[place] += row[site].demand * share }
    }
    return served
  }

  /// The live share of what viewers get in a period.
  func liveShare(of row: [LinkTraffic]) -> Double {
    min(1, places.reduce(0) { $0 + row[$1].live } / places.reduce(1) { $0 + row[$1].sent })
  }

  /// A period in which the places serve other bytes.
  ///
  /// Caches keep their miss ratios, except those that are given.
  ///
  /// - Parameters:
  ///   - uncached: by site, the part of its bytes that no own cache holds.
  ///   - bypassed: the caches above the edge that have failed.
  func traffic(
    like row: [LinkTraffic], serving served: [Double], missRatios: [Int: Double] = [:], uncached: [Int: Double] = [:],
    bypassed: Set<Int> = []
  ) -> [LinkTraffic] {
    var (result, uncached) = (row, uncached)
    let liveShare = liveShare(of: row)
    for link in 0...origin {
      result[link].sent = link < served.count ? served[link] : 0
      let share = row[link].sent > 0 ? min(1, row[link].live / row[link].sent) : liveShare
      result[link].live = (result[link].sent - uncached[link, default: 0]) * share
    }
    for link in 0..<origin {
      let parent = links[link].parent ?? origin
      // A provider's own ratio allows for premieres, but behind a shield it is counted on a sample.
      let hasOwnRatio = parent == origin && row[link].sent > row[link].live
      let ratio = missRatios[link] ?? (hasOwnRatio ? nil : links[link].providerMissRatio) ?? row[link].missRatio
      var missed = (result[link].sent - result[link].live - uncached[link, default: 0]) * ratio
      if let bytes = uncached[link].map({ sites.contains(link) ? $0 / wireFactor : $0 }) {
        missed += bytes
        uncached[parent, default: 0] += bytes
      }
      let before = row[link].fetched - row[link].liveFetched
      if middle.contains(link), bypassed.contains(link) { result[link].liveFetched = result[link].live }
      result[link].stored *= before > 0 ? missed / before : 0
      result[link].fetched = missed + result[link].liveFetched
      result[parent].sent += result[link].fetched + result[link].filled
      result[parent].live += result[link].liveFetched
    }
    sumSharedLinks(in: &result)
    return result
  }
}
