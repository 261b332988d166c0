// Where a link above the sites is full, fetches hold one another up, and with them viewers of different sites. Such
// stretches are taken event by event by all sites and the tiers above them together:
//
//   doors of all sites, services, cluster, ingest, up to the border
//     '--> beginTurns --> sites <~~ ask, answer ~~> regional caches <~~> shield <~~> origin, in windows --> endTurns
//
// That a link was full is known only afterwards, when the sites have gone on already. A run that comes upon one is therefore
// begun again, and knows then from which border on to do this. When a tier fails is known beforehand.

package import SimEngine

/// Which stretches all sites and tiers take together, event by event.
package struct AheadTurns {
  /// The first border from which on a link turned out to be full in earlier runs of the same scenario.
  private let firstFull: SimTime
  /// The times around such borders and around failures.
  private let planned: [Range<SimTime>]
  /// Whether the present stretch is one of them.
  private(set) var areTaken = false
  /// For how long they have been taken, the present stretch included.
  private var taken = SimDuration.zero

  /// How often a run is begun again; then it takes turns from the first full link to the end.
  private static let mostBeginnings = 3
  /// Before a link is full, for the fetches that are under way then.
  private static let lead = SimDuration.seconds(30)
  /// Before a failure, for the fetches that it breaks off, and after it, until nobody avoids what has come back.
  private static let margin = Upstream.bypassTime + .seconds(1)

  /// The more often a run had to begin again, the longer it stays careful.
  ///
  /// - Parameters:
  ///   - known: borders from which on links were full.
  ///   - detours: when fetches go other ways because of failures.
  package init(from known: [SimTime], detours: [Range<SimTime>] = []) {
    firstFull = known.min() ?? .distantFuture
    let full = known.map { border in
      let end = known.count < Self.mostBeginnings ? border + .seconds(60) * Int64(1 << known.count) : .distantFuture
      return border - Self.lead..<end
    }
    planned = full + detours.map { $0.lowerBound - Self.margin..<$0.upperBound + Self.margin }
  }

  /// For how long turns are taken in any case, in a run that ends at a time.
  package func certainTime(before end: SimTime) -> SimDuration {
    var (time, sum) = (SimTime.zero, SimDuration.zero)
    while time < end {
      let next = min(end, next(after: time))
      if arePlanned(at: time) { sum += next - time }
      time = next
    }
    return sum
  }

  private func arePlanned(at time: SimTime) -> Bool { planned.contains { $0.contains(time) } }

  /// The next moment after `time` at which turns are planned to begin or to end.
  func next(after time: SimTime) -> SimTime {
    planned.flatMap { [$0.lowerBound, $0.upperBound] }.filter { $0 > time }.min() ?? .distantFuture
  }

  /// A stretch begins.
  ///
  /// After the first link that was known to be full, a busy one is reason enough: no run has to begin again for it.
  ///
  /// - Parameter isBusy: whether a link above the sites has little room left.
  mutating func begin(at start: SimTime, to border: SimTime, isBusy: Bool) {
    areTaken = arePlanned(at: start) || isBusy && (areTaken || firstFull < start)
    if areTaken { taken += border - start }
  }

  /// The full link, if there was one and turns have been taken for longer than `most`.
  func obstacle(beyond most: SimDuration?) -> AheadObstacle? {
    guard let most, taken > most, firstFull < .distantFuture else { return nil }
    return .fullLink(from: firstFull)
  }
}

extension EdgeSiteState {
  /// Everybody takes turns from `start` on, and the tiers above are asked for what is missing.
  ///
  /// - Parameter border: up to when the site's own clock has come.
  mutating func beginTurnsWithTiers(from start: SimTime, to border: SimTime) {
    takeIn(before: border)
    audience.load.restart(from: start, to: border)
    audience.load.clear()
    audience.unsentBytes = 0
    node.foresight.asksAbove = true
    beginTurns(at: start)
  }

  /// Ends what `beginTurnsWithTiers` began: from now on fetches are worked out, and the site takes turns alone until those
  /// that were asked for have come.
  mutating func endTurnsWithTiers(at border: SimTime) {
    endTurns(at: border)
    node.foresight.asksAbove = false
    ahead?.reached(border, isAtEase: false, isRepeated: true)
  }
}

extension AheadRun {
  /// Takes a stretch with all sites and tiers together; the doors have been run.
  ///
  /// What players write to services and cluster arrives a border later, as in other stretches.
  func takeTurns(from start: SimTime, to border: SimTime, jobs: Int, _ partitions: [any PlatformPartition]) {
    let together: [any PlatformPartition] = sites + middle + [origin]
    sites.each(jobs: jobs) { site in
      site.run(before: border)
      site.state.beginTurnsWithTiers(from: start, to: border)
    }
    for tier in middle { tier.state.beginTurns(at: start) }
    origin.state.beginTurns(at: start)
    _ = WindowedExecution(partitions: together, lookahead: lookahead, jobs: jobs).run(
      until: border,
      exchange: { partitions.exchange(from: together, after: border - start, sparing: together.count) },
      keepsGoing: { _ in true })
    sites.each(jobs: jobs) { $0.state.endTurnsWithTiers(at: border) }
    for tier in middle { tier.state.endTurns(at: border) }
    origin.state.endTurns(at: border)
    passages?.handOver()
    passages?.settle(at: border)
  }
}
