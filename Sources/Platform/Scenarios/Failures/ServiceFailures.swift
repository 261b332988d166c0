import BackendModel
import SimEngine
package import TextFormats

// What can fail in the services; Services/Services+Failures.swift says what becomes of it.

extension FailureVictims {
  /// The services are there together or not at all.
  fileprivate static func services(
    _ one: String, _ count: @escaping @Sendable (ServicesSettings) -> Int = { _ in 1 }
  ) -> FailureVictims {
    FailureVictims(one: one, key: "services") { $0.services.map(count) ?? 0 }
  }
}

extension FailureKind {
  /// A service with nothing left dies at once, however long it takes to become slow.
  fileprivate var rampOfTheDead: [FailureContradiction] {
    guard loss.remaining == 0, loss.ramp > .zero else { return [] }
    return [
      FailureContradiction(
        key: "ramp", message: "'\(Self.name)' with no remaining capacity fails at once",
        suggestion: "\"remaining\": 0.1")
    ]
  }
}

extension FailureKind {
  /// One thing cannot be dead or slow twice at once.
  fileprivate func overlaps(in scenario: Scenario) -> [FailureContradiction] {
    let start = scenario.moment(of: span)
    let other = scenario.failures.compactMap { $0.kind as? Self }.first { other in
      let begins = scenario.moment(of: other.span)
      return other != self && begins <= start && start < begins + other.span.duration
        && (which.isEmpty || other.which.isEmpty || which.contains(where: other.which.contains))
    }
    guard let other else { return [] }
    return [
      FailureContradiction(
        key: "at",
        message: "another failure of the same \(Self.victims.one) lasts until "
          + "\(Int((scenario.moment(of: other.span) + other.span.duration - start).seconds.rounded(.up))) s later",
        suggestion: "merge the two failures into one")
    ]
  }
}

/// The API gateway.
package struct GatewayFailure: FailureKind {
  package static let name = "gateway"
  package static let target = Fault.Target.gateway
  package static let victims = FailureVictims.services("gateway")
  package var span = FailureSpan()
  package var loss = CapacityLoss()

  package init() {}

  package static let settings = SettingsTable<GatewayFailure>(
    "The API gateway slows down, or drops its calls and refuses new ones."
  )
  .including(\.span).including(\.loss)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    rampOfTheDead + overlaps(in: scenario)
  }
}

/// The primary of the relational store.
package struct RelationalPrimaryFailure: FailureKind {
  package static let name = "relational-primary"
  package static let target = Fault.Target.relationalPrimary
  package static let victims = FailureVictims.services("relational primary")
  package var span = FailureSpan()
  package var loss = CapacityLoss()

  package init() {}

  package static let settings = SettingsTable<RelationalPrimaryFailure>(
    "The relational primary slows down, or fails over."
  )
  .including(\.span).including(\.loss)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    rampOfTheDead + overlaps(in: scenario)
  }
}

/// Nodes of the history store.
package struct StoreNodeFailure: FailureKind {
  package static let name = "store-node"
  package static let target = Fault.Target.storeNode
  package static let victims = FailureVictims.services("store node") { $0.history.nodes }
  package var span = FailureSpan()
  package var loss = CapacityLoss()
  package var which: [NumberOrName] = []

  package init() {}

  package static let settings = SettingsTable<StoreNodeFailure>("History store nodes slow down or fail.")
    .including(\.span).which(\.which).including(\.loss)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    rampOfTheDead + overlaps(in: scenario)
  }
}

/// All replicas of shards of the search cluster.
package struct SearchShardFailure: FailureKind {
  package static let name = "search-shard"
  package static let target = Fault.Target.searchShard
  package static let victims = FailureVictims.services("search shard") { $0.search.shards }
  package var span = FailureSpan()
  package var loss = CapacityLoss()
  package var which: [NumberOrName] = []

  package init() {}

  package static let settings = SettingsTable<SearchShardFailure>(
    "All replicas of some search shards slow down or fail."
  )
  .including(\.span).which(\.which).including(\.loss)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    rampOfTheDead + overlaps(in: scenario)
  }
}
