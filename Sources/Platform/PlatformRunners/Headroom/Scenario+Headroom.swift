import PlatformCore
package import Scenarios
import SimEngine

extension Scenario {
  /// The cache run that `Headroom` starts from: the week's peak and every event on its weekday, or the whole record.
  ///
  /// It has all viewers, whatever `scale.viewers` is, and no load is steered away.
  package var headroomRun: Scenario {
    let measured = duration - warmup
    var calm = self
    calm.removeTrouble()
    var run: Scenario
    if let record = RecordedPeriod(self) {
      // The days of a record cannot be chosen, so the run goes through them.
      let days = hasUnlikeWeekdays ? 7 : max(1, min(7, Int64((record.lengthS - record.run.lowerBound) / 86_400)))
      let restS = min(365 * 86_400, record.lengthS - record.run.lowerBound) - warmup.seconds
      let length = max(calm.endOfEvents.sinceStart - warmup, .day * max(days, Int64(liveCycleDays)), .seconds(restS))
      run = cacheRun(measuring: length, after: warmup, events: .unmoved(withFailures: false))
    } else {
      // A short run becomes the warm-up, so that its events recur whole a day later.
      let zones = regions.map(\.timeZone)
      var days: Int64 = hasUnlikeWeekdays && (zones.max() ?? 0) - (zones.min() ?? 0) > 2 ? 2 : 1
      // Events on several weekdays need a whole week of ordinary days, besides the day of their first occurrence.
      let changesWeekday = calm.events.contains { ($0.every ?? .week).remainder(of: .week) > .zero }
      if hasUnlikeWeekdays, changesWeekday || calm.hasDatedEvents { days = 8 }
      days = max(days, Int64(liveCycleDays))
      let short = calm.hasDatedEvents ? duration : calm.endOfEvents.sinceStart
      run = cacheRun(
        measuring: max(measured, .day * days), after: measured < .day ? short : warmup,
        events: .measured(withFailures: false))
      if hasUnlikeWeekdays, run.duration - run.warmup < .day * 7 { run = run.includingPeakOfWeek }
      if case let end = run.endOfEvents.sinceStart, end > run.duration {
        run = run.cacheRun(measuring: end - run.warmup, after: run.warmup, events: .unmoved(withFailures: false))
      }
    }
    run.cdn.steering?.above = nil
    run.cdn.givenOverflow?.above = 1e12
    run.scale.viewers = 1
    return run
  }

  /// A cache run on the weekdays with the peak; if it has events, it is extended to them by the shorter way instead.
  private var includingPeakOfWeek: Scenario {
    let shifts = shiftsToPeakOfWeek
    guard !events.isEmpty else {
      var moved = self
      moved.weekday = weekday.adding(days: shifts[0])
      return moved
    }
    let later = Int64(shifts.min { min($0, 7 - $0) < min($1, 7 - $1) } ?? 0)
    guard later > 0 else { return self }
    return cacheRun(
      measuring: duration - warmup + .day * min(later, 7 - later), after: warmup,
      events: later <= 3 ? .unmoved(withFailures: false) : .measured(withFailures: false))
  }

  /// The days by which the measured period has to move, to have the highest expected peaks of the sites.
  private var shiftsToPeakOfWeek: [Int] {
    let topology = Topology(self)
    let curves = DemandCurves(self, topology)
    let peaks = (0..<7).map { later in
      let periods = TrafficAccounts.periods(
        from: .zero + warmup + .day * Int64(later), days: Int((duration - warmup) / .day))
      return topology.sites.reduce(0) { sum, site in
        sum + topology.shares[site] * periods.reduce(0) { max($0, curves.level(of: site, in: $1)) }
      }
    }
    return peaks.indices.filter { !(peaks[$0] < 0.999 * (peaks.max() ?? 0)) }
  }

  /// The fewest sites, at least those of its slice, among which a failed site's viewers move as on the whole platform.
  package var sitesForFailover: Int {
    let (kept, all) = (simulatedEdgeSites, cdn.edge.sites)
    guard kept < all, cdn.edge.ownsSites, let steering = cdn.steering else { return kept }
    guard !cdn.edge.listed.isEmpty else { return min(all, max(kept, steering.candidates + 1)) }
    let neighbourhood = Neighbourhood(scenario: self, sites: all)
    let neighbours = (0..<all).map { neighbourhood.nearest(to: $0, steering.candidates) { _ in true } }
    return (kept..<all).first { count in
      neighbours.indices.allSatisfy { site in neighbours[site].allSatisfy { ($0 < count) == (site < count) } }
    } ?? all
  }
}
