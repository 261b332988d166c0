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
    sharedLinks.flatMap { link in
      var span = SharedLinkSpan(
        carriedBytes: link.carriedBytes(in: observed), seconds: observed.seconds, capacity: link.capacity)
      for window in observedWindows {
        let use = Double(link.carriedBytes(in: window)) * 8 / window.seconds / link.capacity
        span.link.add(use, seconds: window.seconds)
      }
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

  /// What each shared link with a contract has cost in the observed time.
  var transitCosts: [(name: String, cost: Double)] {
    sharedLinks.compactMap { link in
      guard let contract = link.settings.contract else { return nil }
      let bill = ProviderBill(
        contract, carriedBytes: link.carriedBytes(in: observed), samples: samples { link.carriedBytes(in: $0) },
        keptShare: link.keptShare)
      return (link.settings.name, bill.cost)
    }
  }
}
