import CDNModel
import PlatformCore
import Scenarios
import SimEngine

extension SimulatedLink {
  /// Bytes that the sites behind the link carried in a window.
  func carriedBytes(in window: ObservedWindow) -> Int64 { members.reduce(0) { $0 + window.sites[$1].carriedBytes } }
}

extension PlatformResults {
  /// Rows of summary.csv.
  var sharedLinkRows: [MetricRow] {
    zip(sharedLinks, topology.shared).flatMap { link, number in
      var span = SharedLinkSpan(
        carriedBytes: link.carriedBytes(in: observed), seconds: observed.seconds, capacity: link.capacity)
      span.link = linkUse(of: [number]) { Double(link.carriedBytes(in: $0)) * 8 / $0.seconds / link.capacity }
      return Metrics.sharedLinks.rows(of: span, entity: link.settings.name, in: .eachSummary)
    }
  }

  /// Rows of timeseries.csv for one window.
  func sharedLinkRows(_ window: ObservedWindow) -> [MetricRow] {
    sharedLinks.flatMap { link in
      Metrics.sharedLinks.rows(
        of: SharedLinkSpan(
          carriedBytes: link.carriedBytes(in: window), seconds: window.seconds, capacity: link.capacity),
        entity: link.settings.name, in: .eachSeries, at: window.to)
    }
  }
}
