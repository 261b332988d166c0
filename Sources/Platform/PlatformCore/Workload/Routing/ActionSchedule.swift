import Scenarios
import SimEngine
import TextFormats

/// What the operator's actions and the health checks ask for at each time: a cap on the bit rate, other shares, and
/// drained places.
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
  /// The period of each phase.
  private let periods: [Range<SimTime>]

  /// - Parameters:
  ///   - sites: how many of them are simulated; providers come behind them.
  ///   - drains: by place, when the health checks drain it.
  init(_ scenario: Scenario, sites: Int, drains: [[Range<SimTime>]] = []) {
    let actions = scenario.actions.map { (period: scenario.span(of: $0), action: $0) }
    caps = actions.compactMap { period, action in action.maxBitsPerSecond.map { (period, Double($0) / 1_000) } }
    let moves = actions.filter { $0.action.share != nil }.sorted { $0.period.lowerBound < $1.period.lowerBound }
    let spans = moves.map(\.period) + drains.joined()
    let times = Set(spans.flatMap { [$0.lowerBound, $0.upperBound] }).sortedOutOfLine()
    let points = scenario.providerPoints
    // A check that flaps sets the same shares again and again.
    var known: [[Int: Double]: ProviderShares] = [:]
    phases = zip(times, times.dropFirst()).compactMap { start, end in
      var (fixed, drained) = ([Int: Double](), Set<Int>())
      // The later of two actions on one vendor holds.
      for (period, action) in moves where period.contains(start) {
        let places = action.places(in: scenario)
        for vendor in places.vendors { fixed[vendor] = action.share }
        drained.formUnion(places.sites.filter { $0 < sites })
      }
      for place in drains.indices where drains[place].period(at: start) != nil {
        if place < sites { drained.insert(place) } else { fixed[points[place - sites].number] = 0 }
      }
      drained.formUnion(points.indices.filter { fixed[points[$0].number] == 0 }.map { sites + $0 })
      guard !fixed.isEmpty || !drained.isEmpty else { return nil }
      let shares = known[fixed] ?? ProviderShares(scenario, sites: sites, fixing: fixed)
      known[fixed] = shares
      return Phase(period: start..<end, shares: shares, drained: drained)
    }
    periods = phases.map(\.period)
  }

  /// The lowest cap in force.
  func capKbps(at time: SimTime) -> Double? { caps.filter { $0.period.contains(time) }.map(\.kbps).min() }

  var changesOfCap: [SimTime] { caps.flatMap { [$0.period.lowerBound, $0.period.upperBound] }.map { max(.zero, $0) } }

  func phase(at time: SimTime) -> Phase? {
    let index = periods.count(endedBy: time)
    return index < periods.count && periods[index].lowerBound <= time ? phases[index] : nil
  }

  /// Whether a phase is in force at any moment of a period.
  func hasPhase(during period: ClosedRange<SimTime>) -> Bool {
    let index = periods.count(endedBy: period.lowerBound)
    return index < periods.count && periods[index].lowerBound <= period.upperBound
  }

  func nextChange(after time: SimTime) -> SimTime {
    caps.reduce(periods.nextBoundary(after: time)) { min($0, [$1.period].nextBoundary(after: time)) }
  }
}

extension Steering {
  /// Whether some viewers follow an action at a time, or have yet to learn that it is over.
  func followsActions(at time: SimTime) -> Bool { actions.hasPhase(during: time - timing.timeToLive...time) }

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
