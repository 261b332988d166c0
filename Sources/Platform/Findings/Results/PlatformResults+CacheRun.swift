import CDNModel
import PlatformCore
import Scenarios
import SimEngine

// The tables of a run with "fidelity": "caches". It has no viewer metrics, and has the caches day by day instead.

extension PlatformResults {
  var cacheRunSummary: [MetricRow] {
    var (edge, each) = (edgeSpan, ownSites.map(span(of:)))
    edge.upstreamPeakGbps = accounts.peak(.upstream, of: Array(sites)) / 1e9
    for site in ownSites { each[site].upstreamPeakGbps = accounts.peak(.upstream, of: [site]) / 1e9 }
    var rows = codecRows + Metrics.edge.rows(of: edge, in: .summary, isCacheRun: true)
    rows += linkRows(edge) + engineRows + recordRows
    for (name, span) in zip(siteNames, each) {
      rows += Metrics.edge.rows(of: span, entity: name, in: .eachSummary, isCacheRun: true)
      rows += Metrics.edgeLinks.rows(of: span, entity: name, in: .eachSummary)
    }
    rows += billRows + componentRows
    rows +=
      Metrics.arrivals.rows(of: observed.total.playback, in: .summary) + Metrics.upstream.rows(of: edge, in: .summary)
    rows += zip(siteNames, each).flatMap { Metrics.upstream.rows(of: $1, entity: $0, in: .eachSummary) }
    rows += Metrics.playback.rows(of: observed.total.playback, in: .summary, isCacheRun: true)
    return rows + Metrics.cacheRuns.rows(of: CacheRunExtent(omissions: omissions), in: .summary) + shortcutRows
      + (isComplete ? monthPeakRows : [])
  }

  /// Rows of summary.csv on the limits of the shortcuts; they concern a played run too, whose bill may rest on visits.
  var shortcutRows: [MetricRow] { Metrics.shortcuts.rows(of: shortcuts, in: .summary) }

  /// The time series: the platform in every window, each site in those of the measured period, and each cache by day.
  var cacheRunSeries: [MetricRow] {
    let ownSites = ownSites
    var rows: [MetricRow] = []
    for window in seriesWindows where window.seconds > 0 {
      let (edge, origin, at) = (
        siteSpan(window.total, seconds: window.seconds), OriginSpan(window.origin, seconds: window.seconds), window.to
      )
      Metrics.edge.addRows(of: edge, in: .series, at: at, to: &rows)
      Metrics.upstream.addRows(of: edge, in: .series, at: at, to: &rows)
      Metrics.origin.addRows(of: origin, in: .series, at: at, to: &rows)
      Metrics.originLink.addRows(of: origin, in: .series, at: at, to: &rows)
      Metrics.edgeLinks.addRows(of: edge, in: .series, at: at, to: &rows)
      rows += sharedLinkRows(window)
      rows += providerRows(window)
      guard window.from >= observed.from else { continue }
      rows += backhaulRows(window)
      window.forEachSpan(ofSites: ownSites) { site, span in
        Metrics.edgeLinks.addRows(of: span, entity: siteNames[site], in: .eachSeries, at: at, to: &rows)
        Metrics.upstream.addRows(of: span, entity: siteNames[site], in: .eachSeries, at: at, to: &rows)
      }
    }
    rows += components.flatMap(\.timeseries) + (regional?.linkSeries(includesWarmup: false) ?? [])
    if !ownSites.isEmpty { rows += dayRows(Metrics.edgeDays, of: sites) }
    for case (let metrics, let tier?) in [(Metrics.regionalDays, regional), (Metrics.shieldDays, shield)] {
      rows += dayRows(metrics, of: tier.links)
    }
    return rows
  }

  /// Some caches together and one by one, on each whole day.
  private func dayRows(_ metrics: MetricList<DayMetrics>, of links: Range<Int>) -> [MetricRow] {
    let (caches, ends) = (topology.links[links], links.map { cacheRun?.days(of: $0) ?? [] })
    return ends[0].enumerated().flatMap { number, end in
      let days = zip(caches, ends).map { link, ends in
        let (totals, mark) = ends[number]
        var day = CacheDay(
          cache: totals, fillBytes: mark.fillBytes, residentBytes: Double(mark.residentBytes),
          diskBytes: Double(link.cache?.diskBytes ?? 0))
        if number > 0 {
          day.cache.subtract(ends[number - 1].totals)
          day.fillBytes -= ends[number - 1].mark.fillBytes
        }
        return day
      }
      return metrics.rows(of: days.reduce(CacheDay(), +), in: .series, at: end.mark.at)
        + zip(caches, days).flatMap { metrics.rows(of: $1, entity: $0.name, in: .eachSeries, at: end.mark.at) }
    }
  }
}
