import CDNModel
import PlatformCore
import Scenarios
import SimEngine

// The method of random groups (Wolter, Introduction to Variance Estimation, 2007, chapter 2): the played viewers and the
// sampled segments each fall into disjoint subsamples. A metric is computed for every subsample, and the spread of these
// values gives its error. Two configurations have the same subsamples, so their differences are paired.

extension PlatformResults {
  /// The name of the table with the values of the subsamples.
  package static let subsampleTableName = TableSchema.subsamples.name

  /// The rows that say who was played, and the standard errors.
  var viewerSampleRows: [MetricRow] {
    guard viewerSample.rate > 1 else { return [] }
    let each = zip(playedSites, viewerSample.reasons).map { (sampling: $0.sampling, reason: $1) }
    let all = ViewerSampleSpan(rate: viewerSample.rate, sites: each, providers: playedProviders.map(\.sampling))
    var rows = Metrics.viewerSample.rows(of: all, in: .summary)
    for provider in playedProviders where provider.sampling.hasFewPlayers {
      let span = ViewerSampleSpan(rate: provider.sampling.rate, sites: [], providers: [provider.sampling])
      rows += Metrics.viewerSample.rows(of: span, entity: provider.name, in: .eachSummary)
        .filter { $0.metric == Metrics.viewerSample.fewPlayers.name }
    }
    for (site, found) in zip(playedSites[ownSites], each) {
      rows += Metrics.viewerSample.rows(
        of: ViewerSampleSpan(rate: found.sampling.rate, sites: [found]), entity: site.name, in: .eachSummary)
    }
    guard viewerSample.sampledSites > 0 else { return rows + Metrics.samplingErrors.rows(of: [:], in: .summary) }
    var errors: [String: Double] = [:]
    for (metric, values) in viewerMetrics(of: viewerSubsamples(of: played)) {
      errors[metric.name] = Self.standardError(of: values)
    }
    return rows + Metrics.samplingErrors.rows(of: errors, in: .summary)
  }

  /// subsamples.csv: by how much each subsample's value of a metric differs from the mean of all.
  var subsampleTables: [ComponentTable] {
    let isSampled = isCachesOnly ? ahead?.run.sampling.rate ?? 1 > 1 : viewerSample.rate > 1
    guard isSampled || purpose.needsSubsamples, !sites.isEmpty else { return [] }
    let subsamples = viewerSubsamples(of: played)
    var metrics = subsamples.isEmpty ? [] : viewerMetrics(of: subsamples)
    if isSampled { metrics += cacheMetrics(viewers: subsamples) + (hasBill ? billing.subsampleCosts(bill) : []) }
    let rows = metrics.filter { $1.allSatisfy(\.isFinite) }.flatMap { metric, values in
      Self.deviations(of: values).enumerated().map { number, value -> [ComponentTable.Field] in
        [
          .text(metric.component), .text(metric.name),
          .text(metric.unit.replacing("$", with: scenario.cdn.prices.currency)), .integer(Int64(number)),
          .number(value),
        ]
      }
    }
    return [ComponentTable(.subsamples, rows: rows)]
  }

  static func deviations(of values: [Double]) -> [Double] {
    let mean = values.reduce(0, +) / Double(values.count)
    return values.map { $0 - mean }
  }

  /// The standard error of the mean of some subsamples' values; `nil` for fewer than two.
  static func standardError(of values: [Double]) -> Double? {
    guard values.count > 1 else { return nil }
    let (count, mean) = (Double(values.count), values.reduce(0, +) / Double(values.count))
    return (values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / (count - 1) / count).squareRoot()
  }

  /// The subsamples of some sites, each weighted so that it stands for all their viewers; none if they kept none.
  func viewerSubsamples(of places: [SiteResults]) -> [ViewerSubsample] {
    guard !places.isEmpty, places.allSatisfy({ !$0.sampling.subsamples.isEmpty }) else { return [] }
    let byRate = Dictionary(grouping: places.map(\.sampling), by: \.rate).sorted { $0.key < $1.key }
    return (0..<ViewerSubsample.count).map { number in
      // determinism: the groups are sorted by rate
      byRate.reduce(into: ViewerSubsample()) { all, sites in
        let sum = sites.value.reduce(into: ViewerSubsample()) { $0.add($1.subsamples[number], weight: 1) }
        all.add(sum, weight: sites.key * ViewerSubsample.count)
      }
    }
  }

  /// The viewer metrics of each subsample; those that some subsample lacks are left out.
  private func viewerMetrics(of subsamples: [ViewerSubsample]) -> [(metric: Metric, values: [Double])] {
    let rows = subsamples.map { subsample in
      var span = SiteSpan(subsample.totals, seconds: observed.seconds)
      span.hasReturns = scenario.viewers.patience.returnShare > 0
      span.startupDelays = subsample.startupDelays
      let people = Metrics.people.rows(of: PeopleSpan(totals: span.totals, keptShare: scale.keptShare), in: .summary)
      return Metrics.viewers.rows(of: span, in: .summary) + people + Metrics.startupDelays.rows(of: span, in: .summary)
        + Metrics.playback.rows(of: span.totals.playback, in: .summary) + Metrics.player.rows(of: span, in: .summary)
    }
    return SamplingErrorMetrics.metrics.compactMap { metric in
      let values = rows.compactMap { $0.first { $0.metric == metric.name }?.value }.filter(\.isFinite)
      return values.count == subsamples.count ? (metric, values) : nil
    }
  }

  /// The factors on the traffic of each subsample of the segments, to first order.
  ///
  /// A subsample scales each tier's traffic by its share of that tier's fetched bytes. It is paired with some subsamples of
  /// the viewers, whose bit rate scales all traffic.
  func subsampleFactors(viewers: [ViewerSubsample]) -> (
    played: [Double], misses: [Double], fetched: [Double], fromOrigin: [Double]
  ) {
    func factors(_ parts: [Double]) -> [Double] {
      let sum = parts.reduce(0, +)
      return parts.map { sum > 0 ? $0 * Double(parts.count) / sum : 1 }
    }
    func factors(_ cache: CacheTally) -> [Double] { factors(cache.fetchedBytesBySubsample.map(Double.init)) }
    let groups = Array(0..<SegmentSample.groups)
    let cache = observed.total.cache
    let played = factors(
      groups.map { group in
        guard !viewers.isEmpty else { return 1 }
        let members = stride(from: group, to: viewers.count, by: groups.count).map { viewers[$0].totals }
        return members.reduce(0) { $0 + $1.playedKbit } / members.reduce(0) { $0 + Double($1.playNs) }
      })
    let misses = factors(cache)
    let fetched = zip(misses, played).map(*)
    let fromOrigin = zip(factors((shield ?? regional)?.observed.cache ?? cache), played).map(*)
    return (played, misses, fetched, fromOrigin)
  }

  /// The metrics of the caches for each subsample of the segments.
  private func cacheMetrics(viewers: [ViewerSubsample]) -> [(metric: Metric, values: [Double])] {
    let (_, misses, fetched, fromOrigin) = subsampleFactors(viewers: viewers)
    let cache = observed.total.cache
    func hitRatios(_ hits: Int64, of all: Int64) -> [Double] {
      misses.map { 1 - $0 * Double(all - hits) / Double(all) }
    }
    let origin = OriginSpan(observed.origin, seconds: observed.seconds)
    let upstream = fetched.map { $0 * Double(cache[.fetchedBytes]) }
    return (isCachesOnly ? [(Metrics.upstream.bytes, upstream)] : []) + [
      (Metrics.edge.hitRatio, hitRatios(cache.hits, of: cache.requests)),
      (Metrics.edge.byteHitRatio, hitRatios(cache.hitBytes, of: cache.requestedBytes)),
      (Metrics.origin.bytes, fromOrigin.map { $0 * Double(observed.origin.link.sentBytes) }),
      (Metrics.origin.traffic, fromOrigin.map { $0 * origin.gbps }),
    ]
  }
}
