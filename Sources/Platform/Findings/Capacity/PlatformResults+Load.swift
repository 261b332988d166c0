import PlatformCore
import Scenarios
import SimEngine

extension TableSchema {
  package static let load = TableSchema(
    "load", "the traffic of the month's busiest day, against the capacities",
    notes: "Written by cache-only runs, for the whole platform. The day may lie after the run. what-if lists over a "
      + "week, and adds each site, each shared link, each cache above the sites, and the origin.",
    fields: [
      .number("start_s", "The start of the period, since the start of the run."), .number("end_s", "Its end."),
      .text("kind", "platform, edge, provider, shared, regional, shield or origin."),
      .text("entity", "Its name, or all."),
      .number(
        "demand_gbps",
        "What viewers ask of it, including what a full link holds back. A single site has at least its own viewers. "
          + "A cache above the sites has their misses, and the origin also all live traffic."),
      .number("weekly_demand_gbps", "The same with a recurring event only once on each weekday that always has it."),
      .number("capacity_gbps", "What a site or vendor can carry then; empty if that is unlimited."),
      .number("utilisation", "The load of a single link: above 1 it is overloaded. Empty if it has no capacity then."),
      .number("server_utilisation", "The same for the busiest server of a single cache, if its throughput is stated."),
    ])
}

extension PlatformResults {
  /// A week and a day, so that each evening is whole once.
  private static let listedTime = SimDuration.day * 8
  /// With more sites than these, each has a row for every half hour only, unless its link fills.
  private static let mostDetailedSites = 20

  /// load.csv.
  package var loadTables: [ComponentTable] {
    guard isCachesOnly, isComplete else { return [] }
    var (busiest, weekly) = monthOnTimeline
    var parts: [(kind: PlatformLink.Kind?, name: String, links: [Int])] = [(nil, "all", Array(topology.places))]
    if !ownSites.isEmpty { parts.append((.edge, "all", Array(sites))) }
    let canFail: [PlatformLink.Kind] = [.provider, .edge, .shared, .regional, .shield, .origin]
    for kind in purpose.listsWeek ? canFail : [.provider] {
      parts += links(of: kind).map { (kind, topology.links[$0].name, [$0]) }
    }
    if !purpose.listsWeek {
      let day = scenario.calendar.day(around: worstTime(in: busiest))
      (busiest, weekly) = (busiest.filter(day.overlaps), weekly.filter(day.overlaps))
    }
    var table = ComponentTable(.load)
    let peaks = topology.links.contains { $0.cache?.serverBitsPerSecond != nil } ? peakLoads : []
    for (kind, name, links) in parts {
      let isSite = kind == .edge && name != "all"
      let unit = 1e9 * (name == "all" ? scale.keptShare : topology.links[links[0]].keptShare)
      let limited = kind == .edge || kind == .provider && topology.links[links[0]].capacity.isFinite
      let capacities = limited ? busiest.capacities(of: links) : Array(repeating: .nan, count: busiest.periods.count)
      let columns = [busiest, weekly].map { demand(at: links, of: kind, isSite: isSite, in: $0) } + [capacities]
      let uses = name == "all" ? nil : utilisations(of: links[0], in: busiest)
      let ofServers = name == "all" ? nil : serverUtilisations(of: links[0], in: busiest, peaks: peaks)
      let isDetailed =
        !isSite || sites.count <= Self.mostDetailedSites
        || ((uses ?? []) + (ofServers ?? [])).contains { $0 >= ResourceUse.full }
      table.addPeriods(
        busiest.periods, inGroupsOf: isDetailed ? 1 : 6, key: [.text(kind?.rawValue ?? "platform"), .text(name)],
        columns: columns.map { (values: $0, unit: unit) } + [(uses, 1), (ofServers, 1)])
    }
    return [table]
  }

  /// The peak of the most overloaded site or vendor, or else that of the platform.
  private func worstTime(in month: TrafficAccounts) -> SimTime {
    let loads = (Array(ownSites) + topology.vendors).map { (use: month.peakLoad(of: $0).use, link: $0) }
    var series = month.series(.demand, of: Array(topology.places))
    if let worst = loads.max(by: <), worst.use >= ResourceUse.full {
      series = RateSeries(
        periods: month.periods, rates: utilisations(of: worst.link, in: month).map { $0.isNaN ? 0 : $0 })
    }
    return series.busiestWindow(of: RateSeries.instant).map { month.periods[$0.lowerBound].lowerBound } ?? .zero
  }

  /// The demand over the capacity; NaN where there is none.
  private func utilisations(of link: Int, in month: TrafficAccounts) -> [Double] {
    let isUpstream = topology.middle.contains(link) || link == topology.origin
    let wanted = isUpstream ? month.rates(.sent, of: [link]) : month.rates(.wanted, of: carriers(of: [link]))
    return month.utilisations(of: link, at: wanted)
  }

  /// The traffic of a cache's busiest server over its throughput; `nil` where none is stated.
  private func serverUtilisations(of number: Int, in month: TrafficAccounts, peaks: [PeakLoad]) -> [Double]? {
    let link = topology.links[number]
    guard let cache = link.cache, let limit = cache.serverBitsPerSecond,
      let imbalance = peaks.first(where: { $0.link.isSame(as: link) })?.imbalance
    else { return nil }
    let failures = link.kind == .edge ? ServerFailures(at: number, in: scenario) : nil
    return zip(month.periods, month.rates(.sent, of: [number])).map { period, rate in
      let working = Double(failures?.workingServers(in: period).filter { $0 > 0 }.min() ?? cache.servers)
      return rate / link.keptShare * min(imbalance, working) / working / Double(limit)
    }
  }

  private func carriers(of links: [Int]) -> [Int] {
    links.flatMap { topology.places.contains($0) ? [$0] : topology.links[$0].members }
  }

  private func demand(at links: [Int], of kind: PlatformLink.Kind?, isSite: Bool, in month: TrafficAccounts) -> [Double]
  {
    guard let kind else { return month.rates(.demand, of: links) }
    guard kind == .edge || kind == .provider || kind == .shared else {
      // Nobody waits for a fill, but every live viewer depends on the origin.
      let misses = month.rates(.fetched, of: topology.links.indices.filter { topology.links[$0].parent == links[0] })
      return kind == .origin ? zip(misses, month.rates(.live, of: Array(topology.places))).map(+) : misses
    }
    let wanted = month.rates(.wanted, of: carriers(of: links))
    guard isSite else { return wanted }
    let own = 1 - scenario.providerShares(ofSite: links[0]).reduce(0) { $0 + $1.share }
    return zip(wanted, month.rates(.demand, of: links)).map { max($0, own * $1) }
  }

  /// The month on the time axis of the run: its events, its measured period, and then ordinary days.
  ///
  /// A recurring event is on each of its weekdays; `weekly` has only the repeats that a new event would meet.
  private var monthOnTimeline: (busiest: TrafficAccounts, weekly: TrafficAccounts) {
    let (events, cycle, repeats) = (month.events, month.ordinary.cycle, month.repeats)
    func isFree(_ period: Range<SimTime>) -> Bool {
      let next = events.periods.partitioningIndex { $0.upperBound > period.lowerBound }
      return next == events.periods.count || !events.periods[next].overlaps(period)
    }
    func slot(_ time: SimDuration, in length: SimDuration) -> Int {
      Int(time.remainder(of: length) / TrafficAccounts.interval)
    }
    var weekly = month.loads.measured.filter(isFree)
    let occurrences = scenario.occurrences
    let spans =
      [SimTime.zero + scenario.warmup..<SimTime.zero + scenario.warmup + Self.listedTime]
      + occurrences.map { scenario.calendar.day(around: $0.span.lowerBound) }
    let end = spans.map(\.upperBound).reduce(reached, max)
    for period in TrafficAccounts.periods(from: .zero, days: cycle.periods.isEmpty ? 0 : Int(end.sinceStart / .day) + 1)
    where period.lowerBound >= reached && spans.contains(where: period.overlaps) && isFree(period) {
      let length = TrafficAccounts.interval * Int64(cycle.periods.count)
      weekly.periods.append(period)
      weekly.rows.append(cycle.rows[slot(period.lowerBound - cycle.periods[0].lowerBound, in: length)])
    }
    var busiest = weekly
    let rates = repeats.rates(.demand, of: Array(topology.places))
    let variants = Dictionary(grouping: rates.indices) { slot(repeats.periods[$0].lowerBound.sinceStart, in: .week) }
    // The weekday of a first occurrence already has the event.
    let regular = scenario.regularOccurrences(in: .zero..<end).filter { later in
      !occurrences.contains {
        $0.event.isSame(as: later.event) && ($0.span.lowerBound - later.span.lowerBound).remainder(of: .week) == .zero
      }
    }
    for (index, period) in weekly.periods.enumerated()
    where !rates.isEmpty && period.seconds == TrafficAccounts.interval.seconds {
      guard let choices = variants[slot(period.lowerBound.sinceStart, in: .week)]?.sorted(by: { rates[$0] < rates[$1] })
      else { continue }
      busiest.rows[index] = repeats.rows[choices[choices.count - 1]]
      if regular.contains(where: { $0.span.overlaps(period) }) { weekly.rows[index] = repeats.rows[choices[0]] }
    }
    busiest.append(events)
    weekly.append(events)
    let order = weekly.periods.indices.sorted { weekly.periods[$0].lowerBound < weekly.periods[$1].lowerBound }
    return (busiest[order], weekly[order])
  }
}
