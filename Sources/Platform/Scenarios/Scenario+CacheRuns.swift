import CDNModel
package import SimEngine

/// What a scenario asks for, and a run with `"fidelity": "caches"` leaves out.
package enum Omission: String, CaseIterable, Sendable {
  case viewers
  case steering
  case live
  case backEnd = "back_end"
  case originFailures = "origin_failures"
  case prefetch
  case serverLoads = "server_loads"
  /// This, `steering` and `originFailures` no longer occur; their metric names are kept for conditions that use them.
  case listedSessions = "listed_sessions"
}

extension SimDuration {
  package static var day: SimDuration { .seconds(86_400) }
}

extension Scenario {
  /// Whether nobody is played, and only the caches are simulated.
  package var runsCachesOnly: Bool { mode == .caches && kind == .platform }

  /// Whether the caches see a sample of the segments.
  package var samplesCaches: Bool { runsFast || runsCachesOnly }

  /// The interval at which a run is observed whatever `output.interval` is.
  package var observationStep: SimDuration { .seconds(runsCachesOnly || duration > .day ? 300 : 60) }

  /// The width of the windows of the time series; a cache run rounds it up to a multiple of five minutes.
  package var windowLength: SimDuration {
    runsCachesOnly ? observationStep * Int64((output.interval / observationStep).rounded(.up)) : output.interval
  }

  /// What a run of the caches leaves out of this scenario; empty for other runs.
  package var omissions: [Omission] {
    guard runsCachesOnly else { return [] }
    let edges = (0..<max(1, cdn.edge.listed.count)).map { cdn.edge.cache(ofSite: $0) }
    return Omission.allCases.filter { omission in
      switch omission {
      case .viewers: true
      case .live:
        live.contains { $0.advertising != nil || $0.audience.rewinds != nil }
          || failures.contains { $0.kind is EncoderFailure }
      case .backEnd: services != nil || cluster != nil || ingest != nil && !publishesIntoCatalog
      case .prefetch: cdn.edge.prefetch > 0
      case .serverLoads: (edges + [cdn.regional?.tier.cache, cdn.shield?.cache]).contains { $0?.servers ?? 1 > 1 }
      case .steering, .originFailures, .listedSessions: false
      }
    }
  }

  /// The scenario without what a run of the caches leaves out.
  package var withoutOmissions: Scenario {
    var kept = withoutIdleChannels
    kept.failures.removeAll { $0.kind is EncoderFailure }
    for (number, channel) in kept.live.enumerated() {
      kept.live[number].advertising = nil
      // An event comes on the last day, and any other channel is watched from the start.
      kept.live[number].start = channel.isEvent ? channel.start ?? start.nanoseconds : nil
      if !channel.isEvent { (kept.live[number].audience.at, kept.live[number].audience.halfTime) = (nil, nil) }
    }
    kept.services = nil
    kept.cluster = nil
    if !publishesIntoCatalog { kept.ingest = nil }
    kept.player.cmcdSample = 0
    return kept
  }

  /// The policy of each tier.
  package var cachePolicies: [String] {
    [cdn.edge.cache, cdn.regional?.tier.cache, cdn.shield?.cache].compactMap { $0?.policy }
  }

  /// Why the scenario can run only as a shadow, if that is so.
  package var objectionToPlugins: String? {
    guard !runsCachesOnly, let plugin = cachePolicies.first(where: { $0.hasPrefix(PolicyPlugins.prefix) }) else {
      return nil
    }
    return
      "\(plugin) cannot serve played viewers; use --days, or 'compare --shadow' with another policy as the baseline"
  }

  /// Whether some tier places files by the true demand, and fills them free of charge.
  package var placesByOracle: Bool {
    cdn.edge.placesFiles && cdn.edge.forecasterKind == .oracle
      || [cdn.regional?.tier.cache, cdn.shield?.cache].contains { $0?.serverBytes.pinned ?? 0 > 0 }
  }
}
