import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  /// Rows of summary.csv.
  var backhaulRows: [MetricRow] {
    topology.backhauls.flatMap { number in
      var span = span(ofBackhaul: number, in: observed)
      span.link = linkUse(of: [number]) { self.span(ofBackhaul: number, in: $0).use }
      return Metrics.backhauls.rows(of: span, entity: topology.links[number].name, in: .eachSummary)
    }
  }

  /// Rows of timeseries.csv for one window.
  func backhaulRows(_ window: ObservedWindow) -> [MetricRow] {
    topology.backhauls.flatMap {
      Metrics.backhauls.rows(
        of: span(ofBackhaul: $0, in: window), entity: topology.links[$0].name, in: .eachSeries, at: window.to)
    }
  }

  private func span(ofBackhaul number: Int, in window: ObservedWindow) -> SharedLinkSpan {
    let link = topology.links[number]
    return SharedLinkSpan(
      carriedBytes: window.sites[link.number].backhaulBytes, seconds: window.seconds,
      capacity: link.capacity * link.keptShare)
  }
}
