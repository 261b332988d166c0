import BackendModel
import PlatformCore
import Scenarios
import SimEngine

// What the services did, as rows of the tables.

extension ServicesRecord {
  func results(of scenario: Scenario) -> ComponentResults {
    var results = ComponentResults()
    let cut = snapshots.map(\.at).endOfWarmup(warmup).map { snapshots[$0] }
    let grid = ObservationGrid(snapshots.map(\.at), of: scenario)
    func window(_ span: ObservationGrid.Span) -> ServiceWindow {
      ServiceWindow(from: span.start.map { snapshots[$0] }, to: snapshots[span.end])
    }
    let windows = grid.series.map(window).filter { $0.seconds > 0 }
    results.timeseries = windows.flatMap(\.rows)
    if let last = snapshots.last {
      let observed = windows.filter { $0.end.at > cut?.at ?? .zero }
      results.summary = summary(
        of: ServiceWindow(from: cut, to: last), windows: observed, steps: grid.steps.map(window))
    }
    if !incidents.isEmpty {
      results.tables.append(
        ComponentTable(
          .serviceEvents,
          rows: incidents.map { [.number($0.at.seconds), .text($0.component), .text($0.what)] }))
    }
    return results
  }

  private func summary(of observed: ServiceWindow, windows: [ServiceWindow], steps: [ServiceWindow]) -> [MetricRow] {
    func station(_ metrics: MetricList<StationMetrics>, _ station: ServiceWindow.Station) -> [MetricRow] {
      var span = observed.span(of: station)
      for window in windows { span.servers.add(window.span(of: station).calls.utilisation, seconds: window.seconds) }
      span.servers.peak = steps.map { $0.span(of: station).calls.utilisation }.filter(\.isFinite).max() ?? .nan
      return metrics.rows(of: span, in: .summary)
    }
    var rows = station(Metrics.gatewayCalls, .gateway)
    rows += Metrics.gatewayLatency.rows(of: gateway.latencies, in: .summary)
    rows += Metrics.gateway.rows(of: observed.totals, in: .summary)
    for upstream in ServiceUpstream.allCases {
      rows += Metrics.gatewayLatency.rows(
        of: gateway.upstreamLatencies(Int(upstream.rawValue)), entity: "\(upstream)", in: .summary)
    }
    rows += station(Metrics.relationalCalls, .relational)
    rows += Metrics.relationalLatency.rows(of: relational.readLatencies, entity: "reads", in: .summary)
    rows += Metrics.relationalLatency.rows(of: relational.writeLatencies, entity: "transactions", in: .summary)
    rows += Metrics.relational.rows(of: relational, in: .summary)
    rows += station(Metrics.historyCalls, .history)
    rows += Metrics.historyLatency.rows(of: history.readLatencies, entity: "reads", in: .summary)
    rows += Metrics.historyLatency.rows(of: history.writeLatencies, entity: "writes", in: .summary)
    rows += Metrics.hints.rows(of: observed.hints, in: .summary) + Metrics.history.rows(of: history, in: .summary)
    rows += station(Metrics.searchCalls, .search)
    rows += Metrics.searchLatency.rows(of: search.latencies, in: .summary)
    rows += Metrics.search.rows(of: observed.totals, in: .summary)
    return rows + Metrics.searchIndex.rows(of: observed.end.totals.requests, in: .summary)
  }
}

/// What the services did between two snapshots.
private struct ServiceWindow {
  let end: ServiceSnapshot
  let totals: ServiceTotals
  let seconds: Double

  init(from start: ServiceSnapshot?, to end: ServiceSnapshot) {
    self.end = end
    totals = start.map { end.totals - $0.totals } ?? end.totals
    seconds = (end.at - (start?.at ?? .zero)).seconds
  }

  /// One of the services.
  enum Station { case gateway, relational, history, search }

  func span(of station: Station) -> StationSpan {
    let (calls, waiting, refused) =
      switch station {
      case .gateway: (totals.gateway, end.waiting.gateway, totals.requests.refused)
      case .relational: (totals.relational, end.waiting.relational, totals.requests.refusedRelational)
      case .history: (totals.history, end.waiting.history, totals.requests.refusedHistory)
      case .search: (totals.search, end.waiting.search, totals.requests.refusedSearch)
      }
    var span = StationSpan(calls, seconds: seconds, waiting: waiting)
    span.refused = refused
    return span
  }

  var hints: HintSpan { HintSpan(replayed: totals.hintsReplayed, pending: end.hintsPending) }

  /// The rows of timeseries.csv.
  var rows: [MetricRow] {
    Metrics.gatewayCalls.rows(of: span(of: .gateway), in: .series, at: end.at)
      + Metrics.relationalCalls.rows(of: span(of: .relational), in: .series, at: end.at)
      + Metrics.historyCalls.rows(of: span(of: .history), in: .series, at: end.at)
      + Metrics.searchCalls.rows(of: span(of: .search), in: .series, at: end.at)
      + Metrics.hints.rows(of: hints, in: .series, at: end.at)
  }
}
