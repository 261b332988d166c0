package import Scenarios
import SimEngine
package import TextFormats

/// Whether the sites that `scale.fraction` keeps can stand for the whole platform.
package enum SliceCheck {
  /// The warning `unlike-sites`; `nil` for a whole platform, and for a slice of equal sites.
  package static func warning(for scenario: Scenario) -> RunWarning? {
    guard scenario.isSlice else { return nil }
    let keys = differences(in: scenario)
    let contracts = scenario.linksLeftOut.filter { $0.contract != nil }.map(\.name)
    let reasons =
      (keys.isEmpty ? [] : ["the sites differ in \(keys.joined(separator: ", "))"])
      + (contracts.isEmpty ? [] : ["no simulated site uses the contract of \(list(contracts))"])
    guard !reasons.isEmpty else { return nil }
    let names = (scenario.simulatedEdgeSites..<scenario.cdn.edge.sites).lazy.map(scenario.cdn.edge.name(ofSite:))
    return RunWarning(
      RunWarning.unlikeSites,
      "scale.fraction leaves out \(list(names)), but \(reasons.joined(separator: ", and ")). "
        + "The results do not stand for the whole platform; use scale.fraction=1")
  }

  /// The warning `partial-slice`: a slice cuts through something that sites have in common.
  static func warningOfSharedParts(in scenario: Scenario) -> RunWarning? {
    guard scenario.isSlice else { return nil }
    let map = RegionalMap(scenario: scenario)
    var reasons: [(cause: String, effect: String)] = []
    if scenario.cdn.shield != nil
      || map.kept > 0 && map.kept * scenario.cdn.edge.sites != scenario.regionalCount * scenario.simulatedEdgeSites
    {
      let key = scenario.cdn.shield == nil ? "cdn.regional" : "cdn.shield"
      reasons.append(("behind \(key)", "origin traffic"))
    }
    let uneven = scenario.failures.indices.filter { number in
      let failure = scenario.failures[number].kind
      let victims = type(of: failure).victims
      guard !failure.which.isEmpty, let kept = victims.simulated?(scenario),
        scenario.moment(of: failure.span) < .zero + scenario.duration
      else { return false }
      let hit = (0..<kept).count { one in failure.which.contains { victims.isMeant(one, by: $0, in: scenario) } }
      return hit * victims.count(scenario) != failure.which.count * kept
    }
    if !uneven.isEmpty {
      let names = list(uneven.map { "failures[\($0)]" })
      reasons.append(("that \(names) hits", "the effects of failures"))
    }
    guard !reasons.isEmpty else { return nil }
    return RunWarning(
      "partial-slice",
      "scale.fraction changes the share of sites \(reasons.map(\.cause).joined(separator: " and ")), so "
        + "\(reasons.map(\.effect).joined(separator: " and ")) may be off (set it to 1)")
  }

  /// Refuses configurations that differ in a site, a region or a shared link that is not simulated.
  package static func refuseVaryingWhatIsLeftOut(_ scenarios: [Scenario]) throws(InputError) {
    guard let first = scenarios.first else { return }
    for other in scenarios.dropFirst() {
      guard let part = other.partLeftOut(differingFrom: first) ?? first.partLeftOut(differingFrom: other) else {
        continue
      }
      throw InputError(
        InputPlace(source: "scale.fraction"), "\(part) is varied, but it is outside the simulated subset of sites",
        suggestion: "--set scale.fraction=1")
    }
  }

  /// The keys in which any two sites differ.
  private static func differences(in scenario: Scenario) -> [String] {
    let edge = scenario.cdn.edge
    var keys = scenario.viewers.recording == nil ? [] : ["their recorded sessions"]
    func compare<Part, Value: Equatable>(_ key: String, of parts: some Collection<Part>, _ value: (Part) -> Value) {
      if let first = parts.first.map(value), parts.contains(where: { value($0) != first }) { keys.append(key) }
    }
    func shares(_ own: [Double], or common: [Double]) -> [Float] {
      let weights = own.isEmpty ? common : own
      return weights.map { Float($0 / weights.reduce(0, +)) }
    }
    let sites = edge.listed.indices
    compare("share", of: edge.listed) { $0.share }
    compare("disk", of: sites) { edge.cache(ofSite: $0).diskBytes }
    compare("servers", of: sites) { edge.cache(ofSite: $0).servers }
    compare("link", of: sites, scenario.edgeBitsPerSecond(ofSite:))
    compare("latency", of: sites, scenario.backhaulLatency(ofSite:))
    let regions = scenario.regions
    compare("time_zone", of: regions) { $0.timeZone }
    compare("diurnal", of: regions) { shares($0.diurnal, or: scenario.viewers.diurnal) }
    compare("access", of: regions) { shares($0.access, or: scenario.viewers.access.map(\.share)) }
    compare("devices", of: regions) { shares($0.devices, or: scenario.viewers.devices.map(\.share)) }
    compare("own_titles", of: regions) { $0.ownTitles > 0 ? $0.name : "" }
    compare("premiere", of: regions) { $0.premiere == nil ? "" : $0.name }
    compare("cdn.overflow", of: sites, scenario.overflowPoint(ofSite:))
    compare("the shares of cdn.providers", of: sites) {
      scenario.providerShares(ofSite: $0).map { [Double($0.point), $0.share] }
    }
    compare("the contracts of cdn.hot_titles", of: sites) { site in
      TitleSide.allCases.map { scenario.providerPoint(of: $0, site: site) }
    }
    var whole = scenario
    whole.scale.fraction = 1
    var capacities = [[Double]](repeating: [], count: edge.sites)
    for link in whole.simulatedLinks {
      for site in link.members { capacities[site].append(link.capacity / Double(link.members.count)) }
    }
    compare("network.shared_links", of: capacities) { $0 }
    return keys
  }

  private static func list(_ names: some Collection<String>) -> String {
    names.prefix(5).joined(separator: ", ") + (names.count > 5 ? " and \(names.count - 5) more" : "")
  }
}

extension RunWarning {
  package static let unlikeSites = "unlike-sites"
  package static let notPlayed = "not-played"
}

extension Scenario {
  fileprivate var isSlice: Bool { kind == .platform && simulatedEdgeSites < cdn.edge.sites }

  fileprivate var linksLeftOut: [SharedLinkSettings] {
    let simulated = simulatedLinks.map(\.settings.name)
    return ownSharedLinks.filter { !simulated.contains($0.name) }
  }

  /// The first part that is not simulated here, and has other settings in another scenario.
  fileprivate func partLeftOut(differingFrom other: Scenario) -> String? {
    guard isSlice else { return nil }
    let sites = zip(cdn.edge.listed, other.cdn.edge.listed).enumerated().dropFirst(simulatedEdgeSites)
    if let site = sites.first(where: { $0.element.0 != $0.element.1 }) {
      return "the site '\(cdn.edge.name(ofSite: site.offset))'"
    }
    let simulated = cdn.edge.listed.prefix(simulatedEdgeSites).map(\.region)
    if let (region, _) = zip(regions, other.regions).first(where: { $0 != $1 && !simulated.contains($0.name) }) {
      return "the region '\(region.name)'"
    }
    return linksLeftOut.first { !other.network.sharedLinks.contains($0) }.map { "the link '\($0.name)'" }
  }
}
