import PlatformCore
import Scenarios
import SimEngine

// What viewers at other providers got is among the figures of all viewers; this is what these providers carried and cost.

extension Topology {
  /// The links that have rows: each contract, and each provider with several.
  var providerLinks: [Int] { providers + vendors.filter { !providers.contains($0) } }

  /// The places of one of these.
  func contracts(at link: Int) -> [Int] { providers.contains(link) ? [link] : links[link].members }
}

extension PlatformResults {
  private var providerLinks: [Int] { topology.providerLinks }

  private func places(of link: Int) -> [Int] { topology.contracts(at: link) }

  /// The bytes that a link can carry in a window, less what failures take.
  func possibleBytes(of link: Int, in window: ObservedWindow) -> Double {
    topology.possibleBytes(of: link, seconds: window.seconds)
      * scenario.health(ofLink: link, in: topology).capacity(in: window.from..<window.to)
  }

  /// Some places together in a window, with the capacity of a link.
  private func span(of places: [Int], at link: Int? = nil, in window: ObservedWindow) -> ProviderSpan {
    let totals = places.reduce(SiteCounters()) { $0 + window.providers[$1 - topology.sites.count] }
    var span = ProviderSpan(totals, seconds: window.seconds)
    span.possibleBytes = link.map { possibleBytes(of: $0, in: window) }.flatMap {
      $0.isFinite ? $0 : nil
    }
    return span
  }

  /// Some places together over the observed time.
  private func span(of places: [Int], at link: Int? = nil) -> ProviderSpan {
    var span = span(of: places, at: link, in: observed)
    span.samples = peakPeriods.rates(.sent, of: places).map { $0 / 1e6 }
    if link.map({ topology.links[$0].kind == .provider || topology.originDelivery.contains($0) }) ?? true {
      span.viewers =
        billedPeakViewers(at: places) ?? cacheRun?.peakViewers(at: places) ?? Double(peakViewers(at: places))
    }
    guard let link, span.possibleBytes != nil else { return span }
    span.link = linkUse(of: [link]) { window in
      let own = self.span(of: places, at: link, in: window)
      return Double(own.totals.carriedBytes) / (own.possibleBytes ?? .nan)
    }
    return span
  }

  private func peakViewers(at places: [Int]) -> Int {
    grid.steps.reduce(0) { peak, step in max(peak, places.reduce(0) { $0 + played[$1].snapshots[step.end].active }) }
  }

  /// All providers together.
  private func together(_ each: [ProviderSpan]) -> ProviderSpan {
    var all = span(of: Array(topology.providers))
    let limited = each.filter { $0.possibleBytes != nil }
    if let fullest = limited.max(by: { ($0.link.fullSeconds, $0.link.peak) < ($1.link.fullSeconds, $1.link.peak) }) {
      (all.possibleBytes, all.link) = (fullest.possibleBytes, fullest.link)
      all.link.peak = peakPeriods.peakUtilisation(of: topology.vendors)
    }
    if let shield = scenario.cdn.shield, shield.forProviders == nil, !scenario.cdn.shieldsProviders {
      all.bypassedBytes = topology.vendors.flatMap(places).reduce(0) {
        $0 + Double(counters(of: $1).cache[.fetchedBytes])
      }
    }
    return all
  }

  /// Rows of summary.csv.
  func providerRows(_ bill: DeliveryBill) -> [MetricRow] {
    let spans = providerLinks.map { span(of: places(of: $0), at: $0) }
    func billed(at link: Int?) -> [MetricRow] { hasBill ? billing.providerRows(bill, at: link) : [] }
    var rows = spans.isEmpty ? [] : Metrics.providers.rows(of: together(spans), in: .summary) + billed(at: nil)
    for (link, span) in zip(providerLinks, spans) {
      rows += Metrics.providers.rows(of: span, entity: topology.links[link].name, in: .eachSummary) + billed(at: link)
    }
    return rows + (hasBill ? billing.contractRows(bill) : [])
  }

  /// Rows of timeseries.csv for one window.
  func providerRows(_ window: ObservedWindow) -> [MetricRow] {
    if providerNames.isEmpty { return [] }
    var rows = Metrics.providers.rows(of: span(of: Array(topology.providers), in: window), in: .series, at: window.to)
    for link in providerLinks where topology.providers.contains(link) || topology.links[link].capacity.isFinite {
      rows += Metrics.providers.rows(
        of: span(of: places(of: link), at: link, in: window), entity: topology.links[link].name, in: .eachSeries,
        at: window.to)
    }
    return rows
  }

  /// The utilisation of the busiest provider in a window.
  func providerUse(in window: ObservedWindow) -> Double {
    topology.vendors.reduce(0) { highest, link in
      let span = span(of: places(of: link), at: link, in: window)
      return max(highest, Double(span.totals.carriedBytes) / (span.possibleBytes ?? .infinity))
    }
  }
}
