package import PlatformCore
package import Scenarios
package import SimEngine

/// The load on every link if any one site or regional cache fails at the worst time (N-1 analysis).
///
/// It starts from the five-minute traffic of a run of the caches, and moves the failed part's traffic as steering would.
package struct Headroom: Sendable {
  /// One link; rates are in bit/s.
  package struct LinkNeed: Sendable {
    package let link: PlatformLink
    package var normalPeak = 0.0
    /// The highest demand in any failure, if no link were too small.
    package var worstPeak = 0.0
    /// The site or regional cache whose failure causes it; `nil` if none raises the peak.
    package var cause: String?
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
  /// Normal operation first.
  package private(set) var failures: [FailureEffect]

  /// - Parameter results: a run of the scenario's caches without its failures.
  package init(_ results: PlatformResults, scenario: Scenario, pattern: SegmentPattern) {
    let liveRate = scenario.live.isEmpty ? 0 : LiveLoad.meanRate(scenario, pattern)
    let network = LinkNetwork(results, scenario: scenario, liveRate: liveRate)
    let (failover, sites) = (Failover(scenario: scenario), results.sites.indices)
    let failing = network.links.indices.filter { [.edge, .regional].contains(network.links[$0].kind) }
    links = network.links.map { LinkNeed(link: $0) }
    failures = ([nil] + failing.map { network.links[$0] }).map { FailureEffect(failed: $0) }
    for load in network.loads {
      let window = FailureWindow(network, load, scenario: scenario, failover: failover)
      let (rates, capacities) = (Array(window.load.rates[sites]), sites.map(network.capacity))
      let asBuilt = failover.moves(rates: rates, capacities: capacities)
      let ample = failover.moves(rates: rates, capacities: capacities.map { _ in 1e21 })
      for link in links.indices {
        let rate = window.load.rates[link] / links[link].link.keptShare
        links[link].normalPeak = max(links[link].normalPeak, rate)
        note(rate, on: link, causedBy: nil, at: load.end)
      }
      window.note(window.normal, in: &failures[0])
      for (number, failed) in failing.enumerated() {
        let isSite = sites.contains(failed)
        for (link, change) in window.outcome(of: failed, moves: isSite ? ample[failed] : []).changes where change > 0 {
          let rate = (window.load.rates[link] + change) / links[link].link.keptShare
          note(rate, on: link, causedBy: network.links[failed].name, at: load.end)
        }
        window.note(window.outcome(of: failed, moves: isSite ? asBuilt[failed] : []), in: &failures[number + 1])
      }
    }
  }

  private mutating func note(_ rate: Double, on link: Int, causedBy cause: String?, at time: SimTime) {
    guard rate > links[link].worstPeak else { return }
    (links[link].worstPeak, links[link].cause, links[link].worstAt) = (rate, cause, time)
  }
}

/// The platform in one window, and what failures make of it.
private struct FailureWindow {
  struct Outcome {
    /// By link, in bit/s.
    var changes: [Int: Double] = [:]
    var displaced = 0.0
    /// What is sent to a third-party CDN, and what has nowhere to go.
    var overflow = 0.0
    var stranded = 0.0
  }

  private let network: LinkNetwork
  private let scenario: Scenario
  /// After the fixed share of a third-party CDN has left.
  private(set) var load: LinkNetwork.Load
  private var constantOverflow = 0.0
  private var normalExcess = Excess()

  /// Traffic beyond the limits of links.
  private struct Excess {
    var overflow = 0.0
    /// By kind of link: one viewer may be behind several full links, so these do not add up.
    var unserved: [PlatformLink.Kind: Double] = [:]
  }

  init(_ network: LinkNetwork, _ load: LinkNetwork.Load, scenario: Scenario, failover: Failover) {
    (self.network, self.load, self.scenario) = (network, load, scenario)
    var changes: [Int: Double] = [:]
    for site in load.demand.indices where failover.constantOverflow(ofSite: site) > 0 {
      let rate = load.demand[site] * failover.constantOverflow(ofSite: site)
      network.add(-rate, to: site, in: load, changes: &changes)
      self.load.demand[site] -= rate
      constantOverflow += rate
    }
    for (link, change) in changes.sorted(by: <) { self.load.rates[link] += change }
    var excess = Excess()
    for link in load.rates.indices { add(excessOf: link, at: self.load.rates[link], to: &excess) }
    normalExcess = excess
  }

  /// Normal operation, in which every link counts as changed.
  var normal: Outcome { Outcome(changes: Dictionary(uniqueKeysWithValues: load.rates.indices.map { ($0, 0) })) }

  func outcome(of failed: Int, moves: [Failover.Move]) -> Outcome {
    let isSite = load.demand.indices.contains(failed)
    var outcome = Outcome(displaced: isSite ? load.demand[failed] : load.rates[failed])
    network.add(-outcome.displaced, to: failed, in: load, changes: &outcome.changes)
    if !isSite, let next = network.upstream[failed] {
      network.add(outcome.displaced, to: next, in: load, changes: &outcome.changes)
    } else if moves.isEmpty {
      outcome.stranded = outcome.displaced
    }
    for move in moves {
      if let site = move.site {
        network.add(outcome.displaced * move.share, to: site, in: load, changes: &outcome.changes)
      } else {
        outcome.overflow += outcome.displaced * move.share
      }
    }
    return outcome
  }

  func note(_ outcome: Outcome, in effect: inout Headroom.FailureEffect) {
    var excess = normalExcess
    for (link, change) in outcome.changes.sorted(by: <) {
      let rate = load.rates[link] + change
      add(excessOf: link, at: load.rates[link], times: -1, to: &excess)
      add(excessOf: link, at: rate, to: &excess)
      if change >= 0, case let use = rate / network.capacity(of: link), use > effect.busiest?.use ?? 0 {
        effect.busiest = (network.links[link].name, use)
      }
    }
    let whole = 1 / scenario.scale.viewers
    /// Less than a kilobit is the rounding of these sums.
    func peak(_ known: Double, _ rate: Double) -> Double { rate > 1_000 ? max(known, rate * whole) : known }
    effect.displaced = peak(effect.displaced, outcome.displaced)
    effect.overflow = peak(effect.overflow, constantOverflow + outcome.overflow + excess.overflow)
    effect.unserved = peak(effect.unserved, outcome.stranded + (excess.unserved.values.max() ?? 0))
  }

  private func add(excessOf link: Int, at rate: Double, times factor: Double = 1, to excess: inout Excess) {
    let (kind, capacity) = (network.links[link].kind, network.capacity(of: link))
    var rate = rate
    if kind == .edge, let limit = scenario.cdn.overflow?.above, rate > limit * capacity,
      scenario.overflowPoint(ofSite: link) != nil
    {
      excess.overflow += factor * (rate - limit * capacity)
      rate = limit * capacity
    }
    if rate > capacity { excess.unserved[kind, default: 0] += factor * (rate - capacity) }
  }
}
