package import Scenarios
import SimEngine

extension Scenario {
  /// The cache run that `Headroom` starts from: at least a day around the week's peak, or the whole record.
  ///
  /// It has all viewers, whatever `scale.viewers` is, and no load is steered away.
  package var headroomRun: Scenario {
    let measured = duration - warmup
    let hasWeek = Set(viewers.weekly).count > 1
    var run: Scenario
    if let record = RecordedPeriod(self) {
      // The days of a record cannot be chosen, so the run goes through them.
      let days = hasWeek ? 7 : max(1, min(7, Int64((record.lengthS - record.run.lowerBound) / 86_400)))
      let restS = min(365 * 86_400, record.lengthS - record.run.lowerBound) - warmup.seconds
      run = cacheRun(measuring: max(measured, .day * days, .seconds(restS)), after: warmup)
    } else {
      // A short run becomes the warm-up, so that its events recur whole a day later.
      let zones = regions.map(\.timeZone)
      let days: Int64 = hasWeek && (zones.max() ?? 0) - (zones.min() ?? 0) > 2 ? 2 : 1
      var calm = self
      calm.failures = []
      let events = calm.endOfEvents.sinceStart
      run = cacheRun(
        measuring: max(measured, .day * days, measured < .day ? events : .zero),
        after: measured < .day ? events : warmup)
      if hasWeek, measured < .day * 7 { run.weekday = run.weekdayWithPeak }
    }
    run.cdn.steering?.above = nil
    run.cdn.givenOverflow?.above = 1e12
    run.scale.viewers = 1
    return run
  }

  /// The first day of a run whose measured period has the highest expected peaks of the sites.
  private var weekdayWithPeak: Weekday {
    let topology = Topology(self)
    let curves = DemandCurves(self, topology)
    let peaks = (0..<7).map { later in
      let periods = TrafficAccounts.periods(
        from: .zero + warmup + .day * Int64(later), days: Int((duration - warmup) / .day))
      return topology.sites.reduce(0) { sum, site in
        sum + topology.shares[site] * periods.reduce(0) { max($0, curves.level(of: site, in: $1)) }
      }
    }
    return weekday.adding(days: peaks.firstIndex { $0 >= 0.999 * (peaks.max() ?? 0) } ?? 0)
  }
}
