package import SimEngine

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
  package var runsAhead: Bool { fidelity == .fast && kind == .platform && reasonToTakeTurns == nil }

  /// What keeps a platform event by event that was to run ahead, with its key: there, what one viewer gets depends on who
  /// else has asked by then.
  package var reasonToTakeTurns: String? {
    guard fidelity == .fast, kind == .platform else { return nil }
    return keyThatNeedsOrder.map { "\($0) needs requests in their order" }
  }

  private var keyThatNeedsOrder: String? {
    if let key = cdn.edge.cache.keyThatNeedsOrder { return "cdn.edge.\(key)" }
    if let key = cdn.regional?.tier.cache.keyThatNeedsOrder { return "cdn.regional.\(key)" }
    if let key = cdn.shield?.cache.keyThatNeedsOrder { return "cdn.shield.\(key)" }
    if let site = cdn.edge.listed.firstIndex(where: { ($0.servers ?? 1) > 1 }) {
      return "cdn.edge.sites[\(site)].servers"
    }
    if cdn.edge.prefetch > 0 { return "cdn.edge.prefetch" }
    if cdn.edge.forecaster != "demand" { return "cdn.edge.forecaster" }
    if !viewers.sessions.isEmpty { return "viewers.sessions" }
    if !viewers.like.isEmpty { return "viewers.like" }
    // Viewers ask it themselves then.
    if cluster != nil, services == nil { return "cluster without services" }
    if let failure = failures.firstIndex(where: { needsOrderThroughout($0.kind) }) { return "failures[\(failure)]" }
    if !live.isEmpty, cdn.edge.live.coalescing == .none { return "cdn.edge.live.coalescing" }
    return live.indices.first { channel in
      live[channel].tooEarly == .refused
        && (live[channel].clockError > .zero || !failures(of: EncoderFailure.self, at: channel).isEmpty)
    }.map { "live[\($0)].too_early" }
  }

  /// The times at which fetches go other ways, or are made again, because something has failed.
  package var detours: [Range<SimTime>] {
    let leftOut = failuresLeftOut
    return failures.indices.filter { failures[$0].kind.divertsFetches && !leftOut.contains($0) }.map { number in
      let (span, ramp) = (failures[number].kind.span, failures[number].kind.loss.ramp)
      return moment(span.at)..<moment(span.at) + span.duration + ramp
    }
  }

  /// Whether taking turns during a failure is not enough: live segments are either asked for or worked out, for the whole run,
  /// and sites learn only once what is placed above them.
  private func needsOrderThroughout(_ failure: any FailureKind) -> Bool {
    guard failure.divertsFetches else { return false }
    return !live.isEmpty || failure is RegionalCacheFailure && cdn.regional?.tier.cache.policy != "lru"
  }
}

extension FailureKind {
  /// The viewers of a lost site go elsewhere, and fetch there as others do.
  fileprivate var divertsFetches: Bool { Self.refusesRequests && !(self is EdgeSiteFailure) }
}

extension CacheSettings {
  /// Dates of last use tell what one LRU holds, and placed titles; nothing else.
  fileprivate var keyThatNeedsOrder: String? {
    let name = policy.prefix { $0 != ":" }
    if name != "lru", name != "hot-title-placement" { return "policy" }
    if admission != "none" { return "admission" }
    if servers > 1 { return "servers" }
    if memoryBytes > 0 { return "memory" }
    if timeToLive > .zero { return "ttl" }
    return prefixSegments > 0 ? "prefix_segments" : nil
  }
}
