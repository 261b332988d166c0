import CDNModel
import PlatformCore
import SimEngine

/// The caches of one middle tier together, as rows of the tables.
struct RegionalTier: Sendable {
  /// `regional` or `shield`: the component, the tier in cdn.csv, and the first word of its metrics.
  let tier: String
  let links: Range<Int>
  /// The measured period of each cache.
  let measured: [RegionalCounters]
  private let names: [String]
  private let counters: any RunCounters
  private let grid: ObservationGrid
  /// Of each cache; empty in a cache run.
  private let firstByteTimes: [LogLinearHistogram]

  init(
    _ links: Range<Int>, of topology: Topology, _ counters: any RunCounters, grid: ObservationGrid,
    firstByteTimes: [LogLinearHistogram]
  ) {
    tier = topology.links[links.lowerBound].kind.rawValue
    names = topology.links[links].map(\.name)
    measured = links.map(counters.measured(tier:))
    (self.links, self.counters, self.grid, self.firstByteTimes) = (links, counters, grid, firstByteTimes)
  }

  /// Totals over the observed time.
  var observed: RegionalCounters { measured.reduce(RegionalCounters(), +) }

  private func seconds(_ span: ObservationGrid.Span) -> Double {
    (counters.moments[span.end] - (span.start.map { counters.moments[$0] } ?? .zero)).seconds
  }

  private func isMeasured(_ span: ObservationGrid.Span) -> Bool { span.end > grid.measured.start ?? -1 }

  func results(_ accounts: TrafficAccounts, isCacheRun: Bool) -> ComponentResults {
    var results = ComponentResults()
    let metrics = tier == "shield" ? Metrics.shield : Metrics.regional
    var whole = TierSpan(observed, seconds: seconds(grid.measured))
    var each = measured.map { TierSpan($0, seconds: whole.seconds) }
    results.timeseries = grid.series.filter { seconds($0) > 0 }.flatMap { span in
      let totals = links.reduce(RegionalCounters()) { $0 + counters.tier($1, in: span) }
      return metrics.rows(of: TierSpan(totals, seconds: seconds(span)), in: .series, at: counters.moments[span.end])
    }
    for span in grid.windows where seconds(span) > 0 && isMeasured(span) {
      let (windows, length) = (links.map { counters.tier($0, in: span) }, seconds(span))
      for (place, window) in windows.enumerated() { each[place].link.add(window.link.linkUse, seconds: length) }
      whole.link.add(windows.reduce(0) { max($0, $1.link.linkUse) }, seconds: length)
    }
    whole.link.peak = accounts.peakUtilisation(of: Array(links))
    for (place, link) in links.enumerated() { each[place].link.peak = accounts.peakUtilisation(of: [link]) }
    results.summary = metrics.rows(of: whole, in: .summary, isCacheRun: isCacheRun)
    for (name, span) in zip(names, each) where name != tier {
      results.summary += metrics.rows(of: span, entity: name, in: .eachSummary, isCacheRun: isCacheRun)
    }
    return results
  }

  /// The traffic of each regional cache's link in each window.
  func linkSeries(includesWarmup: Bool) -> [MetricRow] {
    zip(links, names).flatMap { link, name in
      grid.series.filter { (includesWarmup || isMeasured($0)) && seconds($0) > 0 }.flatMap { span in
        Metrics.regional.rows(
          of: TierSpan(counters.tier(link, in: span), seconds: seconds(span)), entity: name, in: .eachSeries,
          at: counters.moments[span.end])
      }
    }
  }

  /// Rows of cdn.csv: the tier, then each cache.
  func cdn(residentBytes: [Int64], costs: [Double]) -> [CDNRow] {
    func row(_ entity: String, _ caches: Range<Int>) -> CDNRow {
      let totals = measured[caches].reduce(RegionalCounters(), +)
      var row = CDNRow(tier: tier, entity: entity, totals.cache)
      (row.refused, row.sentBytes) = (totals.refused, totals.link.sentBytes)
      row.residentBytes = residentBytes[caches].reduce(0, +)
      row.firstByteTimes = firstByteTimes[caches.clamped(to: firstByteTimes.indices)].reduce(into: LogLinearHistogram())
      {
        $0.merge($1)
      }
      row.cost = costs[caches].reduce(0, +)
      return row
    }
    let each = names.enumerated().filter { $0.element != tier }.map { row($0.element, $0.offset..<$0.offset + 1) }
    return [row("all", names.indices)] + each
  }
}
