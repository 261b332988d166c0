import IngestModel
package import SimEngine
package import TextFormats

// What can fail above the edge.

/// Regional caches: edge sites ask the tier above instead.
package struct RegionalCacheFailure: OutageKind, ServingKind {
  package static let name = "regional-cache"
  package static let target = Fault.Target.regionalCache
  package static let victims = FailureVictims(
    one: "regional cache", key: "cdn.regional", count: { $0.regionalCount }, name: { $0.name(ofRegional: $1) },
    simulated: { RegionalMap(scenario: $0).kept }, needOwnSites: true)
  package var span = FailureSpan()
  package var which: [NumberOrName] = []
  /// Whether they have what they stored when they come back.
  package var restoresContent = false
  package var brownout = Brownout()

  package init() {}

  package var keepsContent: Bool { restoresContent || !brownout.isDown }
  package var outage: [Fault.Effect] { [.down(losesContent: !keepsContent)] }

  package static let settings = SettingsTable<RegionalCacheFailure>(
    "Regional caches are down, and edge sites bypass them; or they have a brownout."
  )
  .including(\.span).which(\.which).keepsContent(\.restoresContent).including(\.brownout)
}

/// The origin shield: the caches and providers behind it ask the origin instead.
package struct ShieldFailure: OutageKind, ServingKind {
  package static let name = "shield"
  package static let target = Fault.Target.shield
  package static let victims = FailureVictims(
    one: "origin shield", key: "cdn.shield", count: { $0.cdn.shield == nil ? 0 : 1 })
  package var span = FailureSpan()
  package var restoresContent = false
  package var brownout = Brownout()

  package init() {}

  package var keepsContent: Bool { restoresContent || !brownout.isDown }
  package var outage: [Fault.Effect] { [.down(losesContent: !keepsContent)] }

  package static let settings = SettingsTable<ShieldFailure>(
    "The origin shield is down, and caches and vendors bypass it; or it has a brownout."
  )
  .including(\.span).keepsContent(\.restoresContent).including(\.brownout)
}

/// The origin, which answers every request with an error while it is down.
package struct OriginFailure: ServingKind {
  package static let name = "origin"
  package static let target = Fault.Target.origin
  package static let victims = FailureVictims(one: "origin", key: "cdn.origin") { _ in 1 }
  package var span = FailureSpan()
  package var brownout = Brownout()

  package init() {}

  package var outage: [Fault.Effect] { [.errors] }

  /// What remains is the share of the requests that succeed.
  package var loss: CapacityLoss {
    brownout.loss(sparing: brownout.isDown ? 0 : (brownout.remaining ?? 1) * (1 - (brownout.errors ?? 0)))
  }

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] {
    brownout.effects.filter { $0.effect.delay > .zero } + [(.errors, loss)]
  }

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] { [] }

  package static let settings = SettingsTable<OriginFailure>("The origin fails all requests, or has a brownout.")
    .including(\.span).including(\.brownout)
}

/// The origin's egress.
package struct OriginLinkFailure: FailureKind {
  package static let name = "origin-link"
  package static let target = Fault.Target.origin
  package static let victims = FailureVictims(one: "origin link", key: "network.origin_link") { _ in 1 }
  package var span = FailureSpan()
  package var loss = CapacityLoss()

  package init() {}

  package static let settings = SettingsTable<OriginLinkFailure>("The origin link loses capacity.")
    .including(\.span).including(\.loss)
}

/// The encoder of a live channel, or what it depends on: the feed before it, the packager behind it.
package struct EncoderFailure: FailureKind {
  package static let name = "encoder"
  package static let target = Fault.Target.encoder
  package static let victims = FailureVictims(
    one: "live channel", key: "live", count: { $0.live.count }, name: { $0.live[$1].name })
  package var span = FailureSpan()
  package var which: [NumberOrName] = []

  package init() {}

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [(.down(losesContent: false), loss)] }

  package static let settings = SettingsTable<EncoderFailure>(
    "The feed, encoder or packager of a live channel stops, leaving a permanent gap."
  )
  .including(\.span).which(\.which)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    let (start, end) = (scenario.moment(of: span), scenario.moment(of: span) + span.duration)
    func isOn(_ number: Int) -> Bool {
      let onAir = scenario.timeOnAir(of: scenario.live[number])
      return onAir.begins < end && onAir.ends > start
    }
    if which.isEmpty, !scenario.live.isEmpty, !scenario.live.indices.contains(where: isOn) {
      return [FailureContradiction(key: "at", message: "no live channel is on air at that time")]
    }
    return which.enumerated().compactMap { place, one in
      guard let number = scenario.live.indices.first(where: { Self.victims.isMeant($0, by: one, in: scenario) }),
        !isOn(number)
      else { return nil }
      return FailureContradiction(
        key: "which[\(place)]", message: "'\(scenario.live[number].name)' is not on air at that time")
    }
  }
}

/// Machines that encode.
package struct WorkersFailure: FailureKind {
  package static let name = "workers"
  package static let target = Fault.Target.workers
  package static let victims = FailureVictims(one: "worker", key: "ingest") { $0.ingest?.workers.count ?? 0 }
  package var span = FailureSpan()
  /// Share of the workers that fail.
  package var share = 1.0
  /// Time over which they go, and after the failure come back.
  package var ramp = SimDuration.zero

  package init() {}

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [(.fewerWorkers(share: share), loss)] }

  package static let settings = SettingsTable<WorkersFailure>("Encoding workers fail.")
    .including(\.span)
    .fraction("share", \.share, 0...1, "Share of the workers that fail.")
    .duration(
      "ramp", \.ramp.nanoseconds, 0...2_592_000_000_000_000,
      "Time over which they fail, and return afterwards."
    )

  package var loss: CapacityLoss {
    var loss = CapacityLoss()
    loss.remaining = 1 - share
    loss.ramp = ramp
    return loss
  }
}
