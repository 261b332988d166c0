import Advice
import Findings
import PageLayout
import Reporting
import Runs
import Scenarios

/// The top of a run's page: one sentence, and the figures that a reader compares between reports.
struct RunVerdict {
  let figures: MetricSummary
  let effects: FailureEffects
  var defaults: [AssumedDefault] = []

  private static let mostTiles = 6
  /// A page shows the first of these that the run has.
  private static let tiles = [
    (Metrics.viewers.concurrencyPeak, "peak concurrent viewers"),
    (Metrics.startupDelays.median, "median start-up time"),
    (Metrics.playback.rebufferRatio, "rebuffering ratio"), (Metrics.live.median, "median live latency"),
    (Metrics.edge.byteHitRatio, "edge byte hit ratio"), (Metrics.monthlyCost.total, "a month, whole platform"),
    (Metrics.playback.meanBitrate, "mean bit rate"), (Metrics.edgeLinks.peakUse, "peak link utilisation, at {where}"),
    (Metrics.providers.peakUse, "peak utilisation, at {where}"), (Metrics.origin.peakTraffic, "peak origin traffic"),
    (Metrics.providers.concurrencyPeak, "peak concurrent viewers at vendors"),
    (Metrics.arrivals.sessions, "sessions"),
    (Metrics.cluster.reshardTime, "for the reshard"),
    (Metrics.cluster.unavailable, "with unavailable slots"), (Metrics.cluster.lostWrites, "acknowledged writes lost"),
    (Metrics.cluster.failedCommands, "failed commands"), (Metrics.cluster.writeLatest, "p99 write latency"),
    (Metrics.publication.publishLate, "p95 time to publish"),
  ]

  /// The worst failure that viewers noticed or that delayed titles; without one, whether anything reached its limit.
  var sentence: String? {
    if let worst = effects.worst, worst.isNoticed || worst.lateTitles != nil {
      return effects.headline(of: worst) + "."
    }
    let clauses = [
      billClause, ClusterSummary(figures: figures).clause, effects.harmlessClause,
      PlatformLimit(figures, defaults: defaults).clause,
    ]
    .compactMap(\.self)
    return clauses.isEmpty ? nil : clauses.joined(separator: "; ").capitalisedFirst + "."
  }

  /// The bill is the first question of a service without sites of its own.
  private var billClause: String? {
    guard figures.mean(Metrics.edgeLinks.use) == nil, figures.mean(Metrics.monthlyCost.total) ?? 0 > 0 else {
      return nil
    }
    return figures.split(Metrics.monthlyCost.total, hasSamplingError: false).map { value, _, unit in
      "delivery costs \(value)\(unit) a month" + BillText.prices(figures)
    }
  }

  var keyFigures: [(value: String, meaning: String)] {
    let areVendorsIdle = figures.mean(Metrics.providers.bytes) == 0
    let tiles = Self.tiles.filter { !areVendorsIdle || !Metrics.providers.all.contains($0.0) }
    let all = tiles.compactMap { metric, words in
      figures.split(metric, hasSamplingError: false).map { value, halfWidth, unit in
        let basis = metric == Metrics.monthlyCost.total ? BillText.prices(figures) : ""
        return (value + unit, figures.placed(words, metric) + basis + (halfWidth.map { ", ± \($0)\(unit)" } ?? ""))
      }
    }
    return Array(all.prefix(Self.mostTiles))
  }

  /// The share of the bytes that each tier supplied to the edge sites' viewers; `nil` without such traffic.
  var sources: BarChart? {
    guard figures.mean(Metrics.edge.byteHitRatio) != nil else { return nil }
    let tiers = [
      ("edge", Metrics.edge.byteHitRatio), ("regional", Metrics.regional.byteHitRatio),
      ("shield", Metrics.shield.byteHitRatio),
    ]
    var (shares, rest) = ([(name: String, percent: Double)](), 100.0)
    for case (let name, let hits?) in tiers.map({ ($0, figures.mean($1)) }) {
      shares.append((name, rest * hits))
      rest *= 1 - hits
    }
    shares.append(("origin", rest))
    return BarChart(
      "Bytes requested at the edge sites, by source", x: "tier", y: ChartAxis("share", unit: "%"),
      categories: shares.map { "\($0.name) (\(DisplayNumber.significant($0.percent, digits: 3)) %)" },
      series: [.init("bytes", shares.map { .init($0.percent) })])
  }
}
