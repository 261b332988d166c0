import TextFormats

extension Scenario {
  /// The scenario with default policies, disks and fills; scenarios that are equal in this have the same visits.
  package var withDefaultCaches: Scenario {
    let defaults = EdgeSettings()
    var plain = self
    plain.cdn.edge = EdgeSettings.settings.resetting(Self.edgeKeysThatKeepRequests, in: cdn.edge)
    // No key of a cache changes the visits, except that failures of single servers depend on their number.
    plain.cdn.edge.cache = defaults.cache
    plain.cdn.edge.cache.servers = cdn.edge.cache.servers
    for site in cdn.edge.listed.indices { plain.cdn.edge.listed[site].diskBytes = nil }
    plain.cdn.regional?.tier.cache = defaults.cache
    plain.cdn.shield?.cache = defaults.cache
    return plain
  }

  private static let edgeKeysThatKeepRequests = Feature.all.filter(\.keepsRequests).flatMap(\.keys)
    .map { String($0.trimmingPrefix("cdn.edge.")) }
}

extension CacheSettings {
  /// Whether `load_factor` can send a request to another server than its own.
  package var spillsOver: Bool { Double(servers) > loadFactor }
}
