import PlatformCore
import Scenarios
import SimEngine

// What viewers at other providers got is among the figures of all viewers; this is what these providers carried and cost.

extension PlatformResults {
  /// The providers over the observed time, with their bills.
  func providerSpans(_ bill: DeliveryBill) -> [ProviderSpan] {
    topology.providers.map { link in
      var span = ProviderSpan(counters(of: link), seconds: observed.seconds)
      span.samples = accounts.rates(.sent, of: [link]).map { $0 / 1e6 }
      span.bill = bill.lines(ofContract: link)
      return span
    }
  }

  /// All providers together.
  private func together(_ spans: [ProviderSpan]) -> ProviderSpan {
    var all = ProviderSpan(observed.providers.reduce(SiteCounters(), +), seconds: observed.seconds)
    let count = spans.first?.samples.count ?? 0
    all.samples = (0..<count).map { place in spans.reduce(0) { $0 + $1.samples[place] } }
    all.bill = spans.flatMap(\.bill)
    return all
  }

  /// Rows of summary.csv.
  @_optimize(none)
  func providerRows(_ bill: DeliveryBill) -> [MetricRow] {
    let spans = providerSpans(bill)
    let links = topology.shared.map { (name: topology.links[$0].name, bill: bill.lines(ofContract: $0)) }
      .filter { !$0.bill.isEmpty }
    if spans.isEmpty && links.isEmpty { return [] }
    var rows = spans.isEmpty ? [] : Metrics.providers.rows(of: together(spans), in: .summary)
    for (name, span) in zip(providerNames, spans) {
      rows += Metrics.providers.rows(of: span, entity: name, in: .eachSummary)
    }
    let own = bill.period.sum(
      of: CostPart.allCases.filter { ![.sharedLinks, .overflow, .originDelivery].contains($0) })
    rows += Metrics.providerCost.rows(of: own, entity: "own sites", in: .eachSummary)
    for link in links { rows += Metrics.providerCost.rows(of: link.bill.period, entity: link.name, in: .eachSummary) }
    for (name, span) in zip(providerNames, spans) {
      rows += Metrics.providerCost.rows(of: span.bill.period, entity: name, in: .eachSummary)
    }
    return rows
  }

  /// Rows of timeseries.csv for one window.
  func providerRows(_ window: ObservedWindow) -> [MetricRow] {
    if providerNames.isEmpty { return [] }
    let all = ProviderSpan(window.providers.reduce(SiteCounters(), +), seconds: window.seconds)
    var rows = Metrics.providers.rows(of: all, in: .series, at: window.to)
    for (name, totals) in zip(providerNames, window.providers) {
      rows += Metrics.providers.rows(
        of: ProviderSpan(totals, seconds: window.seconds), entity: name, in: .eachSeries, at: window.to)
    }
    return rows
  }
}
