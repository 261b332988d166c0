import Findings
import Platform
import Reporting
import Scenarios

/// A link, the servers of a cache, or the write endurance of its disks.
struct LimitedResource {
  enum Kind: String {
    case link, server, disk
  }

  let kind: Kind
  let link: PlatformLink
  /// The row of summary.csv that has its utilisation.
  let metric: Metric
  private let entity: String
  /// The utilisation that counts as full: 1, or that from which viewers are sent elsewhere.
  let limit: Double
  /// The utilisation that today's live audiences add; a cache run leaves them out.
  private let live: Double

  /// A link, and whatever the cache behind it has a rating for.
  static func all(at need: Headroom.LinkNeed, of scenario: Scenario, today: MetricSummary) -> [LimitedResource] {
    let link = need.link
    let metric =
      switch link.kind {
      case .edge: Metrics.edgeLinks.peakUse
      case .shared: Metrics.sharedLinks.peakUse
      case .regional: Metrics.regional.peakUse
      case .shield: Metrics.shield.peakUse
      case .origin, .provider: Metrics.originLink.peakUse
      }
    let entity = today.mean(metric, entity: link.name) == nil ? "all" : link.name
    let liveRate =
      scenario.live.isEmpty ? 0 : max(0, need.normalPeak - (today.mean(metric, entity: entity) ?? 0) * link.capacity)
    var limit = 1.0
    if link.kind == .edge {
      let overflow = scenario.overflowPoint(ofSite: link.number) == nil ? nil : scenario.cdn.overflow
      let thresholds = [scenario.cdn.steering?.above, overflow?.of == .site ? overflow?.above : nil]
      limit = thresholds.compactMap(\.self).filter { $0 > 0 }.reduce(1, min)
    }
    var all = [
      Self(kind: .link, link: link, metric: metric, entity: entity, limit: limit, live: liveRate / link.capacity)
    ]
    if let cache = link.cache, let rate = cache.serverBitsPerSecond {
      let live = liveRate / Double(rate) / Double(cache.servers)
      all.append(
        Self(kind: .server, link: link, metric: Metrics.hardware.serverUse, entity: link.name, limit: 1, live: live))
    }
    if link.cache?.driveWritesPerDay != nil {
      all.append(Self(kind: .disk, link: link, metric: Metrics.hardware.writeUse, entity: link.name, limit: 1, live: 0))
    }
    return all
  }

  /// The share of the limit in a run with a multiple of today's audience.
  func use(in figures: MetricSummary, factor: Double) -> Double {
    ((figures.mean(metric, entity: entity) ?? 0) + live * factor) / limit
  }

  /// What brings a share of the limit down to 1; the monthly cost includes the write-off of the purchase.
  func upgrade(from use: Double, prices: PriceSettings, portSizes: [Double]) -> (
    text: String, purchase: Double, monthly: Double
  ) {
    let owned = prices.owned ?? OwnedCDNSettings()
    switch kind {
    case .link:
      let ports = PortOrder(atLeast: (use - 1) * link.capacity / 1e9, sizes: portSizes)
      return ("\(ports.text) Gbit/s", 0, ports.gbps * owned.portPerGbps)
    case .server:
      let count = ((use - 1) * Double(link.cache?.servers ?? 1)).rounded(.up)
      let price = link.kind == .edge ? owned.edgeServer : owned.regionalServer
      let text = DisplayNumber.significant(count) + (count == 1 ? " server" : " servers")
      return (text, count * price, count * owned.monthlyCost(ofServer: price))
    case .disk:
      let terabytes = ((use - 1) * Double(link.cache?.diskBytes ?? 0) / 1e11).rounded(.up) / 10
      let monthly = owned.diskPerTB.map { $0 / Double(owned.lifetimeMonths) } ?? 1_000 * prices.storagePerGBMonth
      return ("\(DisplayNumber.significant(terabytes)) TB", terabytes * (owned.diskPerTB ?? 0), terabytes * monthly)
    }
  }
}
