package import PlatformCore
import Scenarios
import SimEngine

/// The peaks of a cache run's month, on the whole platform; each is named like that of the run, after `month_`.
package enum MonthPeakMetrics {
  /// Those of one kind of link.
  package struct Link: Sendable {
    package let kind: PlatformLink.Kind
    fileprivate let traffic: Metric
    package let use: Metric
    package let demand: Metric

    fileprivate init(_ kind: PlatformLink.Kind, _ noun: String, _ use: Metric, traffic: Metric? = nil) {
      func metric(_ suffix: String, _ phrase: String, _ unit: String, like other: Metric) -> Metric {
        Metric(
          component: other.component, name: "\(prefix)\(kind.rawValue)_\(suffix)", unit: unit, phrase: phrase,
          better: other.better, tables: [.origin, .shield].contains(kind) ? .summary : [.summary, .eachSummary],
          shown: [])
      }
      self.kind = kind
      self.traffic = metric("peak_gbps", "peak \(noun) traffic in the month", "Gbit/s", like: traffic ?? use)
      self.use = metric("utilisation_peak", "highest \(noun) load in the month: demand over capacity", "", like: use)
      demand = metric("demand_gbps", "demand at the highest \(noun) load in the month", "Gbit/s", like: use)
    }
  }

  package static let prefix = "month_"
  package static let links = [
    Link(.edge, "edge link", Metrics.edgeLinks.peakUse), Link(.shared, "shared link", Metrics.sharedLinks.peakUse),
    Link(.provider, "vendor", Metrics.providers.peakUse, traffic: Metrics.providers.peakTraffic),
    Link(.backhaul, "backhaul", Metrics.backhauls.peakUse),
    Link(.regional, "regional link", Metrics.regional.peakUse), Link(.shield, "shield link", Metrics.shield.peakUse),
    Link(.origin, "origin link", Metrics.originLink.peakUse, traffic: Metrics.origin.peakTraffic),
  ]
  fileprivate static let vendorViewers = twin(of: Metrics.providers.concurrencyPeak, in: [.summary, .eachSummary])
  fileprivate static let upstream = twin(of: Metrics.upstream.peakTraffic, in: .summary)
  fileprivate static let normal = Metrics.normalPeaks.all.map { twin(of: $0, in: .summary) }
  package static let all = links.flatMap { [$0.traffic, $0.use, $0.demand] } + [vendorViewers, upstream] + normal

  private static func twin(of metric: Metric, in tables: MetricTables) -> Metric {
    Metric(
      component: metric.component, name: prefix + metric.name, unit: metric.unit,
      phrase: metric.phrase + ", in the month", better: metric.better, tables: tables, shown: [])
  }
}

extension PlatformResults {
  /// Rows of summary.csv.
  var monthPeakRows: [MetricRow] {
    let billed = month.billedPeriods
    let demanded = demands.week + demands.own + [month.loads.throttled]
    var rows: [MetricRow] = []
    func add(_ metric: Metric, _ value: Double, of entity: String = "all") {
      rows.append(
        MetricRow(
          component: metric.component, entity: entity, metric: metric.name, unit: metric.unit, value: value, timeS: nil)
      )
    }
    for metrics in MonthPeakMetrics.links {
      let numbers = links(of: metrics.kind)
      let loads = numbers.map { peakLoad(of: $0, in: demanded) }
      var parts = zip(numbers, loads).map {
        (name: topology.links[$0].name, links: [$0], share: topology.links[$0].keptShare, load: $1)
      }
      if !metrics.use.tables.contains(.eachSummary) { parts = [] }
      let whole = (name: "all", links: numbers, share: scale.keptShare, load: loads.compactMap(\.self).max(by: <))
      for part in [whole] + parts where !numbers.isEmpty {
        add(metrics.traffic, billed.peak(.sent, of: part.links) / 1e9 / part.share, of: part.name)
        if let load = part.load {
          add(metrics.use, load.use, of: part.name)
          add(metrics.demand, load.gbps, of: part.name)
        }
        guard metrics.kind == .provider else { continue }
        let viewers = billed.peakViewers(at: part.links.flatMap(topology.contracts))
        add(MonthPeakMetrics.vendorViewers, (viewers / part.share).rounded(), of: part.name)
      }
    }
    add(MonthPeakMetrics.upstream, billed.peak(.upstream, of: Array(sites)) / 1e9 / scale.keptShare)
    guard !scenario.troubleSpans.isEmpty else { return rows }
    var normal = outsideFailures(month.loads.firstEvents)
    for accounts in demands.week { normal.append(accounts) }
    for (metric, row) in zip(MonthPeakMetrics.normal, normalPeakRows(in: normal, keptShare: scale.keptShare)) {
      add(metric, row.value)
    }
    return rows
  }

  /// The links of a kind that the platform has; the origin counts as a provider where it serves viewers.
  func links(of kind: PlatformLink.Kind) -> [Int] {
    switch kind {
    case .edge: Array(ownSites)
    case .provider: topology.vendors + topology.originDelivery
    default: topology.links.indices.filter { topology.links[$0].kind == kind }
    }
  }

  /// `nil` for a link without a capacity.
  private func peakLoad(of number: Int, in demands: [TrafficAccounts]) -> (use: Double, gbps: Double)? {
    let link = topology.links[number]
    guard link.capacity.isFinite else { return nil }
    // A crowd can fill a link before steering moves it; what sampled players send beyond that is noise.
    let played = month.played.peakLoad(of: number)
    let filled = (use: min(1, played.use), rate: played.rate / max(1, played.use))
    let peak: (use: Double, rate: Double) = (demands.map { $0.peakLoad(of: number) } + [filled]).max(by: <) ?? filled
    return (peak.use, peak.rate / 1e9 / link.keptShare)
  }
}
