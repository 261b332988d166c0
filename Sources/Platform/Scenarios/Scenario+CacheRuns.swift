import BackendModel
import CDNModel
package import SimEngine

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

  /// The scenario with its live channels as a cache run has them: those without a length are watched from the start.
  var withChannelsOnAir: Scenario {
    var kept = withoutIdleChannels
    kept.failures = kept.failures.filter { !kept.hitsNoChannel($0.kind) }
    for (number, channel) in kept.live.enumerated() {
      kept.live[number].start = channel.isEvent ? channel.start ?? start.nanoseconds : nil
      if !channel.isEvent { (kept.live[number].audience.at, kept.live[number].audience.halfTime) = (nil, nil) }
    }
    return kept
  }

  /// The scenario without what a run of the caches leaves out.
  package var withoutOmissions: Scenario {
    var kept = withChannelsOnAir
    kept.failures.removeAll { $0.kind is EncoderFailure }
    for number in kept.live.indices { kept.live[number].advertising = nil }
    if let store = services?.objectStore {
      // The players for the bill still wait for the store.
      (kept.cdn.origin.service, kept.cdn.origin.serviceCV) = (store.firstByte.mean, store.firstByte.cv)
      kept.network.fetchBitsPerSecond = min(network.fetchBitsPerSecond, store.transferBitsPerSecond)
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

  /// Whether some tier places files by the true demand, and fills them free of charge.
  package var placesByOracle: Bool {
    cdn.edge.placesFiles && cdn.edge.forecasterKind == .oracle
      || [cdn.regional?.tier.cache, cdn.shield?.cache].contains { $0?.serverBytes.pinned ?? 0 > 0 }
  }
}
