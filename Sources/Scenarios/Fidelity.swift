import SimEngine

/// How viewers share the clock of a run.
public enum Fidelity: String, CaseIterable, Sendable {
  /// Every viewer takes turns with all others, event by event.
  case exact
  /// Viewers run ahead of the clock, a minute at a time, for as long as nothing that they share is full; minutes in which
  /// a site's link may have been are simulated event by event.
  case fast
}

extension Scenario {
  /// Whether viewers run ahead of the clock.
  package var runsAhead: Bool { fidelity == .fast && kind == .platform && !waitsForLive }

  /// Whether live channels keep viewers from it: where requests that come too early are refused, or each that comes before an
  /// answer is complete goes to the tiers above, what one viewer gets depends on who else has asked by then.
  package var waitsForLive: Bool {
    !live.isEmpty && cdn.edge.live.coalescing == .none
      || live.enumerated().contains { number, channel in
        channel.tooEarly == .refused
          && (channel.clockError > .zero || !failures(of: EncoderFailure.self, at: number).isEmpty)
      }
  }

  /// What viewers cannot run ahead of.
  func contradictionsOfFidelity(_ object: (String, String, String?) -> Void) {
    guard runsAhead else { return }
    func refuse(_ key: String, _ reason: String) {
      object(
        key, "viewers cannot run ahead of the clock: \(reason)",
        "\"fidelity\": \"exact\", with a smaller scale.fraction")
    }
    var caches = [("cdn.edge", cdn.edge.cache)]
    if let regional = cdn.regional { caches.append(("cdn.regional", regional.tier.cache)) }
    if let shield = cdn.shield { caches.append(("cdn.shield", shield.cache)) }
    for (key, cache) in caches {
      let policy = cache.policy.split(separator: ":").first.map(String.init)
      if policy != "lru" && policy != "hot-title-placement" || cache.admission != "none" {
        refuse("\(key).policy", "only an LRU and placed titles are kept in a byte a segment")
      }
      if cache.servers > 1 { refuse("\(key).servers", "servers of one cache share its requests as they come") }
      if cache.memoryBytes > 0 { refuse("\(key).memory", "memory in front of the disk follows every request") }
      if cache.timeToLive > .zero { refuse("\(key).ttl", "what expires is asked for request by request") }
      if cache.prefixSegments > 0 { refuse("\(key).prefix_segments", "prefixes are looked up request by request") }
    }
    if let site = cdn.edge.listed.firstIndex(where: { ($0.servers ?? 1) > 1 }) {
      refuse("cdn.edge.sites[\(site)].servers", "servers of one cache share its requests as they come")
    }
    if cdn.edge.prefetch > 0 { refuse("cdn.edge.prefetch", "what is fetched ahead follows every request") }
    if cdn.edge.forecaster != "demand" { refuse("cdn.edge.forecaster", "placement that learns follows every request") }
    if cluster != nil, services == nil { refuse("cluster", "viewers ask it themselves where there are no services") }
    for (index, failure) in failures.enumerated()
    where type(of: failure.kind).refusesRequests && !(failure.kind is EdgeSiteFailure) {
      refuse("failures[\(index)].what", "where requests are refused, viewers go other ways")
    }
  }
}
