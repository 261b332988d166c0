import Findings
import Scenarios

/// A part that a platform may lack, with the metrics that have no value without it.
struct PlatformPart: Sendable {
  /// Follows "the platform has no".
  let words: String
  private let metrics: [Metric]
  private let exists: @Sendable (Scenario) -> Bool

  private init(
    _ words: String, components: [String] = [], metrics: [Metric] = [], costs: [CostPart] = [],
    exists: @escaping @Sendable (Scenario) -> Bool
  ) {
    let costNames = costs.flatMap { ["cost_\($0.rawValue)", "cost_per_month_\($0.rawValue)"] }
    self.words = words
    self.metrics = metrics + Metrics.all.filter { components.contains($0.component) || costNames.contains($0.name) }
    self.exists = exists
  }

  /// The part that a metric describes, if none of the scenarios has it.
  static func lacking(for metric: Metric, in scenarios: [Scenario]) -> PlatformPart? {
    let ofRun = Metrics.metric(metric.component, String(metric.name.trimmingPrefix(MonthPeakMetrics.prefix)))
    return all.first { $0.metrics.contains(ofRun ?? metric) && !scenarios.contains(where: $0.exists) }
  }

  private static let ofSites: [[Metric]] = [
    Metrics.edge.all, Metrics.upstream.all, Metrics.edgeLinks.all, Metrics.hardware.all, Metrics.normalPeaks.all,
    Metrics.coldCaches.all,
  ]

  private static let all: [PlatformPart] = [
    .init("own sites", metrics: Array(ofSites.joined()), costs: [.peering]) { $0.cdn.edge.ownsSites },
    .init("regional caches", components: ["regional"]) { $0.cdn.regional != nil },
    .init("shield", components: ["shield"]) { $0.cdn.shield != nil },
    .init("vendors", metrics: Metrics.providers.all, costs: [.overflow]) { !$0.providerPoints.isEmpty },
    .init("vendor with a capacity", metrics: [Metrics.providers.peakUse, Metrics.providers.fullTime]) {
      $0.limitsProviders
    },
    .init("shared links", metrics: Metrics.sharedLinks.all, costs: [.sharedLinks]) { !$0.network.sharedLinks.isEmpty },
    .init("backhaul with a capacity", metrics: Metrics.backhauls.all) { $0.limitsBackhauls },
    .init("routing by title", components: ["hot_titles"], costs: [.originDelivery]) { $0.cdn.hotTitles != nil },
    .init("live channels", components: ["live"]) { !$0.live.isEmpty },
    .init(
      "services", components: ["gateway", "relational", "history", "search"], metrics: Metrics.serviceUse.all
    ) { $0.services != nil },
    .init("object store", components: ["object_store"]) { $0.services?.objectStore != nil },
    .init("cluster", components: ["cluster"]) { $0.cluster != nil },
    .init("ingest", components: ["ingest"], metrics: Metrics.earlyPlays.all) { $0.ingest != nil },
  ]
}
