extension Scenario {
  /// The scenario with default policies, disks and fills; scenarios that are equal in this have the same visits.
  package var withDefaultCaches: Scenario {
    let defaults = EdgeSettings()
    var plain = self
    plain.cdn.edge.cache = defaults.cache
    // Failures of single servers depend on their number.
    plain.cdn.edge.cache.servers = cdn.edge.cache.servers
    plain.cdn.edge.diskFactor = defaults.diskFactor
    plain.cdn.edge.forecaster = defaults.forecaster
    plain.cdn.edge.refillInterval = defaults.refillInterval
    plain.cdn.edge.fillBitsPerSecond = defaults.fillBitsPerSecond
    plain.cdn.edge.fillWindow = defaults.fillWindow
    plain.cdn.edge.fillPayback = defaults.fillPayback
    for site in cdn.edge.listed.indices { plain.cdn.edge.listed[site].diskBytes = nil }
    plain.cdn.regional?.tier.cache = defaults.cache
    plain.cdn.shield?.cache = defaults.cache
    return plain
  }
}
