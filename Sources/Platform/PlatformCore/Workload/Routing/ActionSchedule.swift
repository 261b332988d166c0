import Scenarios
import SimEngine
import TextFormats

/// What the operator's actions ask for at each time: a cap on the bit rate, other shares, and drained places.
struct ActionSchedule: Sendable {
  /// A period in which the same moves are in force.
  struct Phase: Sendable {
    let period: Range<SimTime>
    let shares: ProviderShares
    let drained: Set<Int>
  }

  private let caps: [(period: Range<SimTime>, kbps: Double)]
  /// In time order.
  let phases: [Phase]

  /// - Parameter sites: how many of them are simulated; providers come behind them.
  init(_ scenario: Scenario, sites: Int) {
    let actions = scenario.actions.map { (period: scenario.span(of: $0), action: $0) }
    caps = actions.compactMap { period, action in action.maxBitsPerSecond.map { (period, Double($0) / 1_000) } }
    let moves = actions.filter { $0.action.share != nil }.sorted { $0.period.lowerBound < $1.period.lowerBound }
    let times = Set(moves.flatMap { [$0.period.lowerBound, $0.period.upperBound] }).sortedOutOfLine()
    let points = scenario.providerPoints
    phases = zip(times, times.dropFirst()).compactMap { start, end in
      var (fixed, drained) = ([Int: Double](), Set<Int>())
      // The later of two actions on one vendor holds.
      for (period, action) in moves where period.contains(start) {
        let places = action.places(in: scenario)
        for vendor in places.vendors { fixed[vendor] = action.share }
        drained.formUnion(places.sites.filter { $0 < sites })
      }
      drained.formUnion(points.indices.filter { fixed[points[$0].number] == 0 }.map { sites + $0 })
      guard !fixed.isEmpty || !drained.isEmpty else { return nil }
      return Phase(period: start..<end, shares: ProviderShares(scenario, sites: sites, fixing: fixed), drained: drained)
    }
  }

  /// The lowest cap in force.
  func capKbps(at time: SimTime) -> Double? { caps.filter { $0.period.contains(time) }.map(\.kbps).min() }

  var changesOfCap: [SimTime] { caps.flatMap { [$0.period.lowerBound, $0.period.upperBound] }.map { max(.zero, $0) } }

  func phase(at time: SimTime) -> Phase? { phases.first { $0.period.contains(time) } }

  func nextChange(after time: SimTime) -> SimTime {
    (caps.map(\.period) + phases.map(\.period)).reduce(.distantFuture) { next, period in
      period.upperBound <= time ? next : min(next, period.lowerBound > time ? period.lowerBound : period.upperBound)
    }
  }
}

extension Steering {
  /// Whether some viewers follow an action at a time, or have yet to learn that it is over.
  func followsActions(at time: SimTime) -> Bool {
    actions.phases.contains { $0.period.lowerBound <= time && time < $0.period.upperBound + timing.timeToLive }
  }

  /// Where an action sends a viewer instead of a place, as far as their last lookup knows; `nil` if they may use it.
  ///
  /// A share that falls from s to t loses each of its viewers with the chance 1 - t/s, to the places whose shares rise.
  func diversion(of viewer: some Steerable, from place: Int, at now: SimTime) -> Int? {
    guard !actions.phases.isEmpty else { return nil }
    let (lookup, home) = (lastLookup(by: viewer, at: now), Int(viewer.name.home))
    guard let phase = actions.phase(at: lookup) else { return nil }
    if place == shares.provider(ofSite: home, draw: draw(viewer, .always)) ?? home {
      let (before, after) = (shares.all(ofSite: home), phase.shares.all(ofSite: home))
      let gains: [(place: Int, share: Double)] = after.map { ($0.place, $0.share - before.share(of: $0.place)) }
        .filter { $0.share > 1e-9 && availability.isListed($0.place, at: lookup) }
      if draw(viewer, .share) * before.share(of: place) >= after.share(of: place), let last = gains.last {
        var left = draw(viewer, .gainer) * gains.total
        return gains.first { gain in
          left -= gain.share
          return left < 0
        }?.place ?? last.place
      }
    }
    return phase.drained.contains(place) ? failover(for: viewer, from: place, at: now) : nil
  }
}
