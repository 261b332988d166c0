package import PlatformCore
import Scenarios
package import SimEngine
import TextFormats

/// The load on every link if any one site, cache or provider fails at the worst time (N-1 analysis).
///
/// A failure moves the traffic of a cache run as steering would. The caches that it touches are simulated at the peak of the
/// failed part, both when the outage begins and when a site returns with an empty disk.
package struct Headroom: Sendable {
  /// One link; rates are in bit/s.
  package struct LinkNeed: Sendable {
    package let link: PlatformLink
    package var normalPeak = 0.0
    /// The highest demand in any failure, if no link were too small; with cross traffic at its share of that.
    package var worstPeak = 0.0
    /// The same for its servers, which cross traffic does not load.
    package var worstServerPeak = 0.0
    /// The site, cache or provider whose failure causes it; `nil` if none raises the peak.
    package var cause: String?
    /// Whether the peak comes when that site returns.
    package var isAtReturn = false
    package var worstAt = SimTime.zero
  }

  /// What one failure does with the links as they are; rates are peaks in bit/s.
  package struct FailureEffect: Sendable {
    /// `nil` for normal operation.
    package let failed: PlatformLink?
    package var displaced = 0.0
    package var overflow = 0.0
    package var unserved = 0.0
    /// The busiest of the links whose load the failure raises, and its demand over its capacity.
    package var busiest: (name: String, use: Double)?
  }

  package private(set) var links: [LinkNeed]
  /// `nil` unless several sites of the scenario fail at once.
  package let incident: IncidentLoad?
  /// Normal operation first.
  package private(set) var failures: [FailureEffect]

  /// - Parameters:
  ///   - run: the cache run that has given the load.
  ///   - keepsGoing: told the share of the work that is done; `false` stops it, and gives `nil`.
  package init?(_ load: NormalLoad, of run: CacheRun, jobs: Int, keepsGoing: (Double) -> Bool) throws {
    let topology = load.topology
    let periods = load.accounts.periods.indices
    let normal = periods.map { load.outcome(in: $0, isAmple: true) }
    let trials = Self.trials(of: load)
    guard let ratios = try FailureTrials(run: run, jobs: jobs).missRatios(of: trials, keepsGoing: keepsGoing) else {
      return nil
    }
    incident = IncidentLoad(load)
    links = topology.links.map { LinkNeed(link: $0) }
    failures = [FailureEffect(failed: nil)]
    for period in periods {
      for link in links.indices {
        links[link].note(normal[period], link, at: load.accounts.periods[period], in: nil, topology)
      }
      failures[0].note(load.outcome(in: period, isAmple: false), normal: nil, topology)
    }
    for link in links.indices { links[link].normalPeak = links[link].worstPeak }
    for failed in load.fallible {
      failures.append(FailureEffect(failed: topology.links[failed]))
      for (trial, found) in zip(trials, ratios) where trial.failed == failed {
        add(trial, found, to: load, normal: normal)
      }
    }
    links.removeAll {
      $0.link.kind == .contract || $0.link.kind == .edge && !load.scenario.cdn.edge.ownsSites
        || $0.link.capacity.isInfinite && $0.worstPeak == 0
    }
  }

  /// Each site fails at the peak of its region, and each cache and provider at its own; also at the peak outside events.
  private static func trials(of load: NormalLoad) -> [FailureTrial] {
    let accounts = load.accounts
    let topology = load.topology
    // The warm-up of a very large record has periods of an hour, which are too long for a trial.
    let candidates = [Array(accounts.periods.indices), load.ordinaryPeriods].map { periods in
      Set(periods.filter { accounts.periods[$0].seconds < 1_800 })
    }
    let regions = topology.sites.map {
      load.scenario.viewers.recording == nil ? load.scenario.regionNumber(ofSite: $0) : $0
    }
    var peaks: [[Int]: [Int]] = [:]
    return load.fallible.flatMap { failed in
      let isSite = topology.sites.contains(failed)
      let peers =
        isSite
        ? topology.sites.filter { regions[$0] == regions[failed] }
        : load.scenario.cdn.edge.listed.isEmpty && topology.regionals.contains(failed)
          ? Array(topology.regionals) : [failed]
      if peaks[peers] == nil {
        let sent = accounts.series(.sent, of: peers)
        let windows = candidates.compactMap { sent.busiestWindow(of: RateSeries.instant, canStart: $0.contains) }
        peaks[peers] = Set(windows.map(\.lowerBound)).sorted()
      }
      return peaks[peers, default: []].flatMap { number in
        let period = accounts.periods[number]
        var route = isSite ? load.routes(in: number, without: [failed], isAmple: true)[failed] : []
        let movesTitles = load.scenario.cdn.edge.ownsSites && load.servesTitles(failed)
        if topology.links[failed].kind == .provider {
          let routes = [[], load.lost(with: failed)].map { load.routes(in: number, without: $0, isAmple: true) }
          route = topology.sites.compactMap { site in
            let own = routes.map { $0[site].filter { $0.place == site }.total }
            return own[1] > (movesTitles ? 0 : own[0]) + 1e-9 ? (site, own[1]) : nil
          }
        }
        // An empty regional cache asks for less than a bypassed one.
        var outage = FailureTrial(.outage, of: failed, in: period, route: route, topology)
        outage.movesTitles = movesTitles
        return [outage]
          + (isSite ? [FailureTrial(.coldReturn, of: failed, in: period, route: [], topology)] : [])
      }
    }
  }

  /// - Parameter normal: each period without a failure.
  private mutating func add(
    _ trial: FailureTrial, _ ratios: [Double?], to load: NormalLoad, normal: [NormalLoad.Outcome]
  ) {
    let topology = load.topology
    let lost: Set<Int> = trial.phase == .outage ? load.lost(with: trial.failed) : []
    var missRatios: [Int: Double] = [:]
    for (link, ratio) in zip(trial.touched, ratios) {
      missRatios[link] = ratio.map { topology.sites.contains(link) ? $0 / topology.wireFactor : $0 }
    }
    // The links to viewers do not depend on the caches, so each is also taken at its own worst time.
    let share = 1 / Double(max(1, trial.route.count { topology.sites.contains($0.place) }))
    let viewerLinks =
      trial.phase == .outage && topology.sites.contains(trial.failed)
      ? trial.touched.filter(topology.sites.contains) : []
    let worst = viewerLinks.flatMap { link in
      let sent = normal.map { $0.sent[link] + share * $0.sent[trial.failed] }
      let filled = sent.indices.map { sent[$0] * load.crossFactor(of: link, in: $0) }
      return [sent, filled].compactMap { rates in rates.indices.max { rates[$0] < rates[$1] } }
    }
    for period in normal.indices
    where trial.isOfProvider || worst.contains(period) || load.accounts.periods[period] == trial.period {
      let time = load.accounts.periods[period]
      // The usual miss ratios say nothing about other titles.
      let simulated = time == trial.period || trial.movesTitles ? missRatios : [:]
      let ample = load.outcome(in: period, without: lost, isAmple: true, missRatios: simulated)
      for link in links.indices where !lost.contains(link) {
        links[link].note(ample, link, at: time, in: trial, topology)
      }
      var asBuilt = load.outcome(in: period, without: lost, isAmple: false, missRatios: simulated)
      if trial.phase == .outage { asBuilt.rates[trial.failed] = 0 }
      failures[failures.count - 1].note(asBuilt, normal: normal[period].rates, topology)
    }
    failures[failures.count - 1].displaced = normal.reduce(0) { max($0, $1.sent[trial.failed]) }
  }
}

/// Less than a kilobit a second is the rounding of sums.
private let negligibleRate = 1_000.0

extension Headroom.LinkNeed {
  fileprivate mutating func note(
    _ outcome: NormalLoad.Outcome, _ number: Int, at period: Range<SimTime>, in trial: FailureTrial?,
    _ topology: Topology
  ) {
    let rate = outcome.rates[number]
    worstServerPeak = max(worstServerPeak, outcome.sent[number] / link.keptShare)
    guard rate / link.keptShare > worstPeak + (trial == nil ? 0 : negligibleRate) else { return }
    worstPeak = rate / link.keptShare
    worstAt = period.upperBound
    cause = trial.map { topology.links[$0.failed].name }
    isAtReturn = trial?.phase == .coldReturn
  }
}

extension Headroom.FailureEffect {
  fileprivate mutating func note(_ outcome: NormalLoad.Outcome, normal: [Double]?, _ topology: Topology) {
    // One viewer may be behind several full links, so the excesses of different kinds do not add up.
    var excess: [PlatformLink.Kind: Double] = [:]
    for (number, (link, rate)) in zip(topology.links, outcome.rates).enumerated() where rate > 0 {
      let capacity = link.capacity * link.keptShare
      excess[link.kind == .provider ? .edge : link.kind, default: 0] +=
        max(0, rate - capacity) * (outcome.sent[number] / rate)
      if rate > (normal?[number] ?? 0) + negligibleRate, rate / capacity > busiest?.use ?? 0 {
        busiest = (link.name, rate / capacity)
      }
    }
    func whole(_ rate: Double) -> Double { rate > negligibleRate ? rate / topology.links[0].keptShare : 0 }
    overflow = max(overflow, whole(outcome.overflow))
    unserved = max(unserved, whole(outcome.stranded + (excess.values.max() ?? 0)))
  }
}
