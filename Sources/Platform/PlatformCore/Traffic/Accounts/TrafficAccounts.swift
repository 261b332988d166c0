internal import CPrefetch
package import Scenarios
package import SimEngine

/// The traffic of the simulated viewers by link and five minutes.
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
    /// What a place sends, and what its full link holds back.
    case wanted
  }

  package static var interval: SimDuration { .seconds(300) }
  static let periodsPerDay = 288

  package let topology: Topology
  /// Those of one run are in time order.
  package var periods: [Range<SimTime>]
  /// By period and link.
  package var rows: [[LinkTraffic]]

  /// The mean rate of some links together in each period, in bit/s.
  package func rates(_ flow: Flow, of links: [Int]) -> [Double] {
    periods.indices.map { index in
      prefetch(links, after: index)
      let row = rows[index]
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
        case .wanted: sum + row[link].sent + row[link].throttled
        case .written: sum + row[link].stored + row[link].filled
        }
      }
      return bytes * 8 / periods[index].seconds
    }
  }

  package func series(_ flow: Flow, of links: [Int]) -> RateSeries {
    RateSeries(periods: periods, rates: rates(flow, of: links))
  }

  /// The highest mean of the viewers at some places.
  package func peakViewers(at places: [Int]) -> Double {
    zip(periods, rows).reduce(0) { peak, entry in
      max(peak, places.reduce(0) { $0 + entry.1[$1].watched.total } / entry.0.seconds)
    }
  }

  /// The requests of some links together in each period; the flow is `sent`, `upstream` or `transit`.
  package func requests(_ flow: Flow, of links: [Int]) -> [Double] {
    guard flow != .sent else { return rows.map { row in links.reduce(0) { $0 + row[$1].requests.total } } }
    let belowOrigin = (0..<topology.origin).filter {
      topology.links[$0].parent == topology.origin && !topology.pricedOriginDelivery.contains($0)
    }
    let askers = flow == .transit ? belowOrigin : links
    return rows.map { row in askers.reduce(0) { $0 + row[$1].upstreamRequests.total + row[$1].passedPlaylists } }
  }

  /// The sum of all periods at all caches of a kind.
  package func total(ofCaches kind: PlatformLink.Kind) -> LinkTraffic {
    let caches = topology.caches.filter { topology.links[$0].kind == kind }
    return rows.reduce(into: LinkTraffic()) { sum, row in
      for link in caches { sum.add(row[link], times: 1) }
    }
  }

  /// The highest of the rates; 0 without periods.
  package func peak(_ flow: Flow, of links: [Int]) -> Double { rates(flow, of: links).max() ?? 0 }

  /// The highest utilisation of any of some links.
  package func peakUtilisation(of links: [Int]) -> Double {
    rows.indices.reduce(0) { peak, index in
      prefetch(links, after: index)
      return links.reduce(peak) { max($0, rows[index][$1].utilisation) }
    }
  }

  /// The highest utilisation of a link, and the bit/s that cause it.
  package func peakLoad(of link: Int) -> (use: Double, rate: Double) {
    let links = [link]
    return rows.indices.reduce((use: 0, rate: 0)) { peak, index in
      prefetch(links, after: index)
      let use = rows[index][link].utilisation
      return use > peak.use ? (use, rows[index][link].sent * 8 / periods[index].seconds) : peak
    }
  }

  /// Starts to load the first of some links in a later period; the rows of a large platform lie far apart.
  @inline(always)
  private func prefetch(_ links: [Int], after period: Int) {
    guard let link = links.first, period + 8 < rows.count else { return }
    rows[period + 8].withUnsafeBytes { row in
      let offset = link * MemoryLayout<LinkTraffic>.stride
      prefetch_line(row.baseAddress?.advanced(by: offset))
      prefetch_line(row.baseAddress?.advanced(by: offset + 64))
    }
  }

  /// The accounts of some of the periods.
  package func filter(_ isIncluded: (Range<SimTime>) -> Bool) -> TrafficAccounts {
    self[periods.indices.filter { isIncluded(periods[$0]) }]
  }

  package subscript(indices: [Int]) -> TrafficAccounts {
    TrafficAccounts(topology: topology, periods: indices.map { periods[$0] }, rows: indices.map { rows[$0] })
  }

  package mutating func append(_ other: TrafficAccounts) {
    periods += other.periods
    rows += other.rows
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
        row[link].setFilled(min(row[link].filled, mean.filled * periods[period].seconds / seconds[hour(period)]))
        if mean.sent > 0 { ratios[link] = min(row[link].missRatio, mean.missRatio) }
      }
      result.rows[period] = topology.traffic(
        like: row, serving: topology.places.map { row[$0].sent }, missRatios: ratios)
    }
    return result
  }

  /// The same traffic in other periods; that of a period is spread evenly over it.
  package func resampled(to others: [Range<SimTime>]) -> TrafficAccounts {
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

  /// The same traffic at a later time.
  package func later(by time: SimDuration) -> TrafficAccounts {
    TrafficAccounts(topology: topology, periods: periods.map { $0.later(by: time) }, rows: rows)
  }

  /// The five-minute periods of some days.
  package static func periods(from start: SimTime, days: Int) -> [Range<SimTime>] {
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
    let others = [topology.providers, topology.origin + 1..<topology.links.count].joined().map {
      (link: $0, health: scenario.health(ofLink: $0, in: topology))
    }
    for (number, period) in periods.enumerated() {
      for (link, health) in others {
        let bytes = topology.possibleBytes(of: link, seconds: period.seconds) * health.capacity(in: period)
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
      let all = topology.total(of: row)
      guard abs(all.demand - all.sent - all.unserved - all.throttled) <= 1e-6 * all.demand + rounding else {
        return [
          "before \(period.upperBound), a demand of \(all.demand) bytes is not the sum of \(all.sent) sent, "
            + "\(all.unserved) unserved and \(all.throttled) throttled ones"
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
        row[link].upstreamRequests.live *= kept * copies
        row[parent].sent = max(0, row[parent].sent - excess)
        row[parent].live = max(0, row[parent].live - excess)
      }
      result.rows[period] = row
    }
    return result
  }
}
