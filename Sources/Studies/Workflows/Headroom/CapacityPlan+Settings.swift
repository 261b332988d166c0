import Findings
import Platform
import ScenarioFiles
import Scenarios
import TextFormats

extension CapacityPlan {
  /// The values for `--set` that make the additions; links that share a key all get the largest.
  func settings(for scenario: Scenario) -> [ExperimentDesign.Setting] {
    var values: [(path: String, resource: Resource, amount: Double)] = []
    for order in totals {
      let (link, isEdge) = (order.link, order.link.kind == .edge)
      let amount =
        switch order.resource {
        case .link: (link.capacity + order.amount) / (isEdge ? scenario.network.edgeLinkFactor : 1)
        case .server: Double(link.cache?.servers ?? 0) + order.amount
        case .disk: (Double(link.cache?.diskBytes ?? 0) + order.amount) / (isEdge ? scenario.cdn.edge.diskFactor : 1)
        }
      let path = Self.path(of: order.resource, at: link, in: scenario)
      if let known = values.firstIndex(where: { $0.path == path }) {
        values[known].amount = max(values[known].amount, amount)
      } else {
        values.append((path, order.resource, amount))
      }
    }
    return values.map { path, resource, amount in
      let rounded = Int64(min(1e15, (amount / 1e3).rounded())) * 1_000
      let kind: QuantityKind = resource == .link ? .bitRate : .byteSize
      return (path, resource == .server ? "\(Int(amount))" : Quantity.text(baseUnits: rounded, kind))
    }
  }

  private static func path(of resource: Resource, at link: PlatformLink, in scenario: Scenario) -> String {
    let key = resource == .server ? "servers" : resource.rawValue
    switch link.kind {
    case .edge:
      guard !scenario.cdn.edge.listed.isEmpty else {
        return resource == .link ? "network.edge_link" : "cdn.edge.\(key)"
      }
      return path(ofSite: link.number, in: scenario) + ".\(key)"
    case .backhaul:
      return scenario.cdn.edge.listed.isEmpty
        ? "network.backhaul_link" : path(ofSite: link.number, in: scenario) + ".backhaul"
    case .shared: return "network.shared_links.\(link.number).capacity"
    case .regional: return "cdn.regional.\(key)"
    case .shield: return "cdn.shield.\(key)"
    case .provider:
      var number = "\(link.number)"
      while scenario.cdn.providers.contains(where: { $0.name == number }) { number = "0" + number }
      return "cdn.providers.\(number).capacity"
    case .origin, .contract: return "network.origin_link"
    }
  }

  private static func path(ofSite site: Int, in scenario: Scenario) -> String {
    let name = scenario.cdn.edge.name(ofSite: site)
    // The list is pasted into a shell, so a site with an unusual name goes by its number.
    if name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9_-]*/) != nil { return "cdn.edge.sites.\(name)" }
    // Names take precedence over numbers.
    var number = "\(site)"
    while scenario.cdn.edge.listed.contains(where: { $0.name == number }) { number = "0" + number }
    return "cdn.edge.sites.\(number)"
  }
}
