import PlatformCore
import Scenarios
import SimEngine

// The tables of a run with "fidelity": "caches". It has no viewer metrics, and has the caches day by day instead.

extension PlatformResults {
  /// The summary, from the rows that any run would have.
  func cacheRunSummary(from rows: [MetricRow]) -> [MetricRow] {
    var kept = rows.filter(\.isOfCacheRuns) + Metrics.arrivals.rows(of: observed.total.playback, in: .summary)
    func upstream(_ counters: SiteCounters, of sites: [Int]) -> SiteSpan {
      var span = SiteSpan(counters, seconds: observed.seconds)
      span.upstreamPeakGbps = accounts.peak(.upstream, of: sites) / 1e9
      return span
    }
    kept += Metrics.upstream.rows(of: upstream(observed.total, of: Array(topology.sites)), in: .summary)
    for (index, site) in sites.enumerated() {
      kept += Metrics.upstream.rows(
        of: upstream(observed.sites[index], of: [index]), entity: site.name, in: .eachSummary)
    }
    kept += Metrics.playback.rows(of: observed.total.playback, in: .summary)
      .filter { $0.metric == Metrics.playback.pictureQuality.name }
    kept += Metrics.cacheRuns.rows(of: CacheRunExtent(omissions: omissions), in: .summary)
    return kept + visitLimitRows
  }

  /// Rows of summary.csv on what visits cannot do; they concern a played run if its bill rests on visits.
  var visitLimitRows: [MetricRow] {
    let visited =
      (isCachesOnly ? [accounts] : [])
      + ([.history, .separateDay].contains(billingMonth.basis) ? [billingMonth.week] : [])
    let edgeUse = visited.reduce(0) { max($0, $1.peakUtilisation(of: Array(topology.sites))) }
    return Metrics.visitLimits.rows(
      of: VisitLimits(scenario: scenario, edgeUse: edgeUse, isShadow: isShadow), in: .summary)
  }

  /// The time series: the platform in every window, each site in those of the measured period, and each cache by day.
  var cacheRunSeries: [MetricRow] {
    var rows: [MetricRow] = []
    for window in windows where window.seconds > 0 {
      let (edge, origin, at) = (
        SiteSpan(window.total, seconds: window.seconds), OriginSpan(window.origin, seconds: window.seconds), window.to
      )
      rows += Metrics.edge.rows(of: edge, in: .series, at: at) + Metrics.upstream.rows(of: edge, in: .series, at: at)
      rows +=
        Metrics.origin.rows(of: origin, in: .series, at: at) + Metrics.originLink.rows(of: origin, in: .series, at: at)
      rows += Metrics.edgeLinks.rows(of: edge, in: .series, at: at) + sharedLinkRows(window) + providerRows(window)
      guard window.from >= observed.from else { continue }
      for (site, counters) in zip(siteNames, window.sites) {
        let span = SiteSpan(counters, seconds: window.seconds)
        rows += Metrics.edgeLinks.rows(of: span, entity: site, in: .eachSeries, at: at)
        rows += Metrics.upstream.rows(of: span, entity: site, in: .eachSeries, at: at)
      }
    }
    rows += components.flatMap(\.timeseries) + (regional?.linkSeries ?? [])
    rows += dayRows(
      Metrics.edgeDays, "edge",
      sites.map { site in
        site.snapshots.map {
          (
            $0.at,
            CacheDay(cache: $0.totals.cache, fillBytes: $0.totals.fills.bytes, residentBytes: Double($0.residentBytes))
          )
        }
      })
    for case (let metrics, let tier?) in [(Metrics.regionalDays, regional), (Metrics.shieldDays, shield)] {
      rows += dayRows(
        metrics, tier.tier,
        tier.caches.map { cache in
          cache.snapshots.map { ($0.at, CacheDay(cache: $0.totals.cache, residentBytes: Double($0.residentBytes))) }
        })
    }
    return rows
  }

  /// - Parameter totals: for each cache of the tier, its running totals at its snapshots.
  private func dayRows(_ metrics: MetricList<DayMetrics>, _ tier: String, _ totals: [[(at: SimTime, totals: CacheDay)]])
    -> [MetricRow]
  {
    let caches = lives.caches.filter { $0.tier == tier }
    let ends = totals.map { $0.filter { $0.at.nanoseconds % SimDuration.day.nanoseconds == 0 } }
    return ends[0].enumerated().flatMap { number, end in
      let days = zip(caches, ends).map { life, ends in
        var day = ends[number].totals
        if number > 0 {
          day.cache.subtract(ends[number - 1].totals.cache)
          day.fillBytes -= ends[number - 1].totals.fillBytes
        }
        day.diskBytes = Double(life.settings.diskBytes)
        return day
      }
      return metrics.rows(of: days.reduce(CacheDay(), +), in: .series, at: end.at)
        + zip(caches, days).flatMap { metrics.rows(of: $1, entity: $0.name, in: .eachSeries, at: end.at) }
    }
  }
}

extension MetricRow {
  fileprivate var isOfCacheRuns: Bool {
    component == "ingest"
      || Metrics.metric(component, metric)?.shown.contains { $0 == .shadows || $0 == .cacheRuns } == true
  }
}
