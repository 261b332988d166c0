import CDNModel
import PlatformCore
import Scenarios
import SimEngine

/// The caches of one middle tier together, as rows of the tables.
struct RegionalTier: Sendable {
  /// `regional` or `shield`: the component, the tier in cdn.csv, and the first word of its metrics.
  let tier: String
  let caches: [RegionalResults]
  private let warmup: SimDuration
  private let grid: ObservationGrid

  /// `nil` where there are no such caches.
  init?(tier: String, caches: [RegionalResults], warmup: SimDuration, grid: ObservationGrid) {
    if caches.isEmpty { return nil }
    self.tier = tier
    self.caches = caches
    self.warmup = warmup
    self.grid = grid
  }

  /// Totals between two snapshots of all caches; `nil` stands for the start of the run.
  private func totals(from start: Int?, to end: Int, of cache: RegionalResults) -> RegionalCounters {
    cache.snapshots[end].totals - (start.map { cache.snapshots[$0].totals } ?? RegionalCounters())
  }

  private var moments: [SimTime] { caches[0].snapshots.map(\.at) }

  /// The last snapshot of the warm-up.
  private var cut: Int? { moments.endOfWarmup(warmup) }

  /// Totals over the observed time.
  var observed: RegionalCounters {
    caches.reduce(RegionalCounters()) { $0 + totals(from: cut, to: moments.count - 1, of: $1) }
  }

  func results(_ accounts: TrafficAccounts) -> ComponentResults {
    var results = ComponentResults()
    let metrics = tier == "shield" ? Metrics.shield : Metrics.regional
    let (moments, cut) = (moments, cut)
    let last = moments.count - 1
    let seconds = (moments[last] - (cut.map { moments[$0] } ?? .zero)).seconds
    var whole = TierSpan(observed, seconds: seconds)
    var each = caches.map { TierSpan(totals(from: cut, to: last, of: $0), seconds: seconds) }
    for (start, index) in grid.series {
      let length = (moments[index] - (start.map { moments[$0] } ?? .zero)).seconds
      guard length > 0 else { continue }
      let windows = caches.map { totals(from: start, to: index, of: $0) }
      results.timeseries += metrics.rows(
        of: TierSpan(windows.reduce(RegionalCounters(), +), seconds: length), in: .series, at: moments[index])
      guard index > cut ?? -1 else { continue }
      for (place, window) in windows.enumerated() { each[place].link.add(window.link.linkUse, seconds: length) }
      whole.link.add(windows.reduce(0) { max($0, $1.link.linkUse) }, seconds: length)
    }
    let links = accounts.topology.middle.filter { accounts.topology.links[$0].kind.rawValue == tier }
    whole.link.peak = accounts.peakUtilisation(of: links)
    for (place, link) in links.enumerated() { each[place].link.peak = accounts.peakUtilisation(of: [link]) }
    results.summary = metrics.rows(of: whole, in: .summary)
    for (cache, span) in zip(caches, each) where cache.name != tier {
      results.summary += metrics.rows(of: span, entity: cache.name, in: .eachSummary)
    }
    return results
  }

  /// What one cache did in each window of the measured period.
  func observedWindows(of cache: RegionalResults) -> [(end: SimTime, seconds: Double, totals: RegionalCounters)] {
    let moments = moments
    let cut = cut ?? -1
    return grid.series.compactMap { start, end in
      let seconds = (moments[end] - (start.map { moments[$0] } ?? .zero)).seconds
      return end > cut && seconds > 0 ? (moments[end], seconds, totals(from: start, to: end, of: cache)) : nil
    }
  }

  /// The traffic of each regional cache's link in these windows.
  var linkSeries: [MetricRow] {
    caches.flatMap { cache in
      observedWindows(of: cache).flatMap {
        Metrics.regional.rows(
          of: TierSpan($0.totals, seconds: $0.seconds), entity: cache.name, in: .eachSeries, at: $0.end)
      }
    }
  }

  /// The measured period of one cache.
  func observed(cache number: Int) -> RegionalCounters { totals(from: cut, to: moments.count - 1, of: caches[number]) }

  /// Rows of cdn.csv: the tier, then each cache.
  func cdn(costs: [Double]) -> [CDNRow] {
    func row(
      _ entity: String, _ totals: RegionalCounters, resident: Int64, _ firstBytes: LogLinearHistogram, cost: Double
    ) -> CDNRow {
      var row = CDNRow(tier: tier, entity: entity, totals.cache)
      (row.refused, row.sentBytes) = (totals.refused, totals.link.sentBytes)
      row.residentBytes = resident
      row.firstByteTimes = firstBytes
      row.cost = cost
      return row
    }
    let last = moments.count - 1
    let resident = caches.map { $0.snapshots[last].residentBytes }
    var firstBytes = LogLinearHistogram()
    for cache in caches { firstBytes.merge(cache.firstByteTimes) }
    let all = row("all", observed, resident: resident.reduce(0, +), firstBytes, cost: costs.reduce(0, +))
    guard tier != caches[0].name else { return [all] }
    return [all]
      + caches.enumerated().map { position, cache in
        row(
          cache.name, observed(cache: position), resident: resident[position], cache.firstByteTimes,
          cost: costs[position])
      }
  }
}
