package import TextFormats

// What can fail at edge sites.

extension FailureVictims {
  fileprivate static let edgeSites = FailureVictims(
    one: "edge site", key: "cdn.edge.sites", count: { $0.cdn.edge.sites }, name: { $0.cdn.edge.name(ofSite: $1) },
    simulated: { $0.simulatedEdgeSites }, needOwnSites: true)
}

/// The link that the viewers of an edge site share.
package struct EdgeLinkFailure: FailureKind {
  package static let name = "edge-link"
  package static let target = Fault.Target.site
  package static let victims = FailureVictims.edgeSites
  package var span = FailureSpan()
  package var loss = CapacityLoss()
  package var which: [NumberOrName] = []

  package init() {}

  package static let settings = SettingsTable<EdgeLinkFailure>(
    "An edge link loses capacity."
  )
  .including(\.span).which(\.which).including(\.loss)
}

/// A share of an edge site's cache servers, whichever: what lies on them comes from the next tier.
package struct EdgeCacheFailure: FailureKind {
  package static let name = "edge-cache"
  package static let target = Fault.Target.site
  package static let victims = FailureVictims.edgeSites
  package var span = FailureSpan()
  package var loss = CapacityLoss()
  package var which: [NumberOrName] = []

  package init() {}

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [(.fewerServers, loss)] }

  package static let settings = SettingsTable<EdgeCacheFailure>(
    "A share of an edge site's cache servers fails; their content is fetched upstream."
  )
  .including(\.span).which(\.which).including(\.loss)
}

/// Cache servers of an edge site by number: their requests go to the others.
package struct EdgeServerFailure: OutageKind {
  package static let name = "edge-server"
  package static let target = Fault.Target.site
  package static let victims = FailureVictims.edgeSites
  package var span = FailureSpan()
  package var which: [NumberOrName] = []
  /// Numbers of the servers that fail at each site; all of them if empty.
  package var servers: [Int] = []
  /// Whether they have what they stored when they come back.
  package var keepsContent = false

  package init() {}

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] {
    [(.serversDown(servers, losesContent: !keepsContent), loss)]
  }

  package static let settings = SettingsTable<EdgeServerFailure>(
    "Cache servers of an edge site fail, by number; their requests go to the others."
  )
  .including(\.span).which(\.which)
  .value(
    "servers", \.servers, .list(.integer(0...249), 1...250, initial: 0),
    "Numbers of the servers that fail at each site, from 0; all of them if left out."
  )
  .keepsContent(\.keepsContent)

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    let count = scenario.cdn.edge.mostServers
    return servers.enumerated().filter { $0.element >= count }.map { place, server in
      FailureContradiction(
        key: "servers[\(place)]", message: "a site has \(count) servers, numbered from 0; there is no \(server)",
        suggestion: "'cdn.edge.servers'")
    }
  }
}

/// Whole edge sites: servers, disks and link.
package struct EdgeSiteFailure: OutageKind, ServingKind {
  package static let name = "edge-site"
  package static let target = Fault.Target.site
  package static let victims = FailureVictims.edgeSites
  package var span = FailureSpan()
  package var which: [NumberOrName] = []
  /// Whether they have what they stored when they come back.
  package var restoresContent = false
  package var refuses = false
  package var brownout = Brownout()

  package init() {}

  package var keepsContent: Bool { restoresContent || !brownout.isDown }
  package var outage: [Fault.Effect] { [.down(losesContent: !keepsContent), .lessCapacity] }

  package static let settings = SettingsTable<EdgeSiteFailure>("Whole edge sites are down, or have a brownout.")
    .including(\.span).which(\.which).keepsContent(\.restoresContent).refuses(\.refuses)
    .including(\.brownout)
}
