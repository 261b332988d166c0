import Findings
import Platform
import Reporting
package import Runs
import ScenarioFiles

extension [Incident.Cause] {
  /// A smaller share of the people is not named.
  private static let leastShare = 0.05

  /// One for each kind, which stands for all its parts; the largest first.
  package var byKind: [Incident.Cause] {
    let kinds = sorted { $0.gaveUp > $1.gaveUp }.reduce(into: [Incident.Cause]()) { kinds, cause in
      guard let known = kinds.firstIndex(where: { $0.kind == cause.kind }) else { return kinds.append(cause) }
      kinds[known].gaveUp += cause.gaveUp
      kinds[known].others.append(cause)
    }
    return kinds.sorted { $0.gaveUp > $1.gaveUp }
  }

  /// The kinds that are worth naming.
  package var named: [Incident.Cause] {
    let total = reduce(0) { $0 + $1.gaveUp }
    return byKind.filter { $0.gaveUp >= Self.leastShare * total }
  }

  /// `failover 79 %, capacity at elm 21 %`.
  package var text: String {
    let (named, total) = (named, reduce(0) { $0 + $1.gaveUp })
    return named.map { $0.words + (named.count > 1 ? " \(DisplayNumber.percent($0.gaveUp / total, digits: 2))" : "") }
      .joined(separator: ", ")
  }
}

extension Incident.Cause {
  var words: String {
    switch kind {
    case .failover: "failover"
    case .stranded, .outage: "the outage"
    case .errors: "errors of \(part)"
    case .slow: "slow first bytes from \(part)"
    case .capacity: areVendors ? "capacity at \(part)" : "capacity of \(links)"
    case .slowFirstByte: "slow first bytes \(hop.words)"
    case .backEnd: "back end"
    case .other: "slow or failed downloads"
    }
  }

  /// More links than these are counted.
  private static let mostNamedLinks = 3

  private var all: [Incident.Cause] { [self] + others }
  private var areVendors: Bool { all.allSatisfy { $0.link?.kind == .provider } }

  private var part: String {
    Purchase.list(all.map(\.entity).withoutRepeats.map { ["origin", "shield"].contains($0) ? "the \($0)" : $0 })
  }

  private var links: String {
    guard all.count <= Self.mostNamedLinks else { return "all \(all.count) full links" }
    let areOfSites = all.count > 1 && all.allSatisfy { $0.link?.kind == .edge }
    return areOfSites ? "the links of \(part)" : Purchase.list(all.map { $0.link?.words ?? "a full link" })
  }

  private var hop: (words: String, key: String) {
    switch entity {
    case "backhaul": ("over the backhaul", "network.backhaul_latency")
    case "vendor": ("between the vendors and the origin", "origin_latency of cdn.providers")
    case "regional", "shield":
      ("above the \(entity == "shield" ? entity : "regional caches")", "cdn.\(entity).origin_latency")
    default: ("from the origin", "cdn.origin.service")
    }
  }

  /// Whether its part is one site or vendor among several.
  private func canBeDrained(in figures: MetricSummary) -> Bool {
    let places = (figures.parts(Metrics.edgeLinks.peakUse) + figures.parts(Metrics.providers.bytes)).map(\.entity)
    return places.count > 1 && places.contains(entity)
  }

  private func capacity(hasPurchase: Bool) -> String {
    guard !hasPurchase else { return "the capacity below" }
    let place = areVendors ? "at \(part)" : "to \(links)"
    return "capacity \(place) ('simrun headroom' gives the sizes)"
  }

  /// What helps against it; an action can also harm, so it is only named as something to test.
  ///
  /// - Parameters:
  ///   - figures: those of the played run.
  ///   - hasPurchase: whether the answer lists the capacity to buy.
  ///   - drained: the places that the health checks have drained.
  package func advice(_ figures: MetricSummary, hasPurchase: Bool = false, drained: [String] = []) -> String {
    switch kind {
    case .failover: "shorten the failover (cdn.steering.ttl and detection)"
    case .stranded: "give the viewers another site or CDN (cdn.steering, cdn.overflow or a share in cdn.providers)"
    case .outage: "nothing takes over from what fails, so shorten the outage"
    case .errors where drained.contains(entity), .slow where drained.contains(entity):
      "shorten the reaction of the health checks (cdn.steering.detection, ttl and hold)"
    case .errors:
      "shorten the fault, or retry more often (player.request_retries, cdn.origin.on_error)"
        + (canBeDrained(in: figures) ? "; 'compare --vary cdn.steering.max_errors=5%,80%' tests a health check" : "")
    case .slow:
      canBeDrained(in: figures)
        ? "shorten the fault; 'what-if --split \(entity)=0:at=TIME' tests a drain, and cdn.steering.max_delay a health "
          + "check, which reacts after cdn.steering.detection"
        : "shorten the fault"
    case .capacity: "add \(capacity(hasPurchase: hasPurchase)); 'what-if --top-rung' tests a cap"
    case .slowFirstByte: "shorten the time to the first byte (\(hop.key)), or cache more"
    case .backEnd:
      "raise the limits of the back end (services)"
        + (PlatformLimit.worstStartupPart(in: figures).map { ", since most wait for \($0.words)" } ?? "")
    case .other: "where no link was full, look at the origin's delays and errors, and at the player's settings"
    }
  }
}
