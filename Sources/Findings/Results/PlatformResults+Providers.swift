import CDNModel
import PlatformCore
import Scenarios
import SimEngine

// What viewers at other providers got is among the figures of all viewers; this is what these providers carried and cost.

/// What a contract asks for what was carried in the observed time.
struct ProviderBill: Sendable {
  /// The bill of a month with such days, for the whole platform.
  private(set) var month = 0.0
  /// The rate that it goes by, in Mbit/s.
  private(set) var billedMbps = 0.0
  /// The part of it that the observed time of the simulated part has caused.
  private(set) var cost = 0.0

  /// Nothing.
  init() {}

  /// - Parameters:
  ///   - samples: mean rates of five minutes each, in Mbit/s.
  ///   - keptShare: share of the traffic that was simulated; steps and commitments hold for the whole.
  init(_ settings: ContractSettings, carriedBytes: Int64, samples: [Double], keptShare: Double) {
    let contract = settings.contract
    let whole = samples.map { $0 / keptShare }
    billedMbps = contract.billedRate(samples: whole, days: settings.days)
    month = contract.monthlyBill(
      gigabytes: Double(carriedBytes) / 1e9 / keptShare, samples: whole, days: settings.days)
    cost = month / DeliveryContract.repetitions(ofSamples: samples.count, days: settings.days) * keptShare
  }

  static func + (left: ProviderBill, right: ProviderBill) -> ProviderBill {
    var sum = left
    sum.month += right.month
    sum.billedMbps += right.billedMbps
    sum.cost += right.cost
    return sum
  }
}

extension PlatformResults {
  /// The providers over the observed time, with their bills.
  var providerSpans: [ProviderSpan] {
    providers.indices.map { number in
      var span = ProviderSpan(observed.providers[number], seconds: observed.seconds)
      span.samples = samples { $0.providers[number].carriedBytes }
      span.bill = ProviderBill(
        providerContracts[number], carriedBytes: span.totals.carriedBytes, samples: span.samples,
        keptShare: scale.keptShare)
      return span
    }
  }

  /// All providers together.
  func together(_ spans: [ProviderSpan]) -> ProviderSpan {
    var all = ProviderSpan(observed.providers.reduce(SiteCounters(), +), seconds: observed.seconds)
    let count = spans.first?.samples.count ?? 0
    all.samples = (0..<count).map { place in spans.reduce(0) { $0 + $1.samples[place] } }
    all.bill = spans.compactMap(\.bill).reduce(ProviderBill(), +)
    return all
  }

  /// Mean rates of five minutes each over the observed time, in Mbit/s; what a window carried is spread evenly over it.
  ///
  /// What is left at the end belongs to the last sample, so that no peak is that of a few seconds, or below the mean.
  func samples(_ carriedBytes: (ObservedWindow) -> Int64) -> [Double] {
    let width = 300.0
    let start = observed.from.seconds
    var bits = [Double](repeating: 0, count: max(1, Int(observed.seconds / width)))
    for window in observedWindows {
      let carried = Double(carriedBytes(window)) * 8
      var from = window.from.seconds - start
      let end = window.to.seconds - start
      while from < end {
        let sample = min(bits.count - 1, Int(from / width))
        let to = sample == bits.count - 1 ? end : min(end, Double(sample + 1) * width)
        bits[sample] += carried * (to - from) / window.seconds
        from = to
      }
    }
    let last = observed.seconds - Double(bits.count - 1) * width
    return bits.indices.map { bits[$0] / ($0 == bits.count - 1 ? last : width) / 1e6 }
  }

  /// Rows of summary.csv.
  var providerRows: [MetricRow] {
    let (spans, transit) = (providerSpans, transitCosts)
    if spans.isEmpty && transit.isEmpty { return [] }
    var rows = spans.isEmpty ? [] : Metrics.providers.rows(of: together(spans), in: .summary)
    for (provider, span) in zip(providers, spans) {
      rows += Metrics.providers.rows(of: span, entity: provider.name, in: .eachSummary)
    }
    let own = bill.cost.total + (ownedCost?.total ?? 0)
    rows += Metrics.providerCost.rows(of: own, entity: "own sites", in: .eachSummary)
    for link in transit { rows += Metrics.providerCost.rows(of: link.cost, entity: link.name, in: .eachSummary) }
    for (provider, span) in zip(providers, spans) {
      rows += Metrics.providerCost.rows(of: span.cost, entity: provider.name, in: .eachSummary)
    }
    return rows
  }

  /// Rows of timeseries.csv for one window.
  func providerRows(_ window: ObservedWindow) -> [MetricRow] {
    if providers.isEmpty { return [] }
    let all = ProviderSpan(window.providers.reduce(SiteCounters(), +), seconds: window.seconds)
    var rows = Metrics.providers.rows(of: all, in: .series, at: window.to)
    for (provider, totals) in zip(providers, window.providers) {
      rows += Metrics.providers.rows(
        of: ProviderSpan(totals, seconds: window.seconds), entity: provider.name, in: .eachSeries, at: window.to)
    }
    return rows
  }
}
