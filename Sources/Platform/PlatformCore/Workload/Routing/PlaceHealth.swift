package import Scenarios
package import SimEngine

/// All that can fail for the viewers of a site or a vendor.
struct PlaceHealth: Sendable {
  let own: Health
  /// The faults of the tiers above that a fetch can meet; it bypasses a cache that is down.
  let upstream: Health
  /// Whether the place itself is ever slow, fails some requests, or has a link that is nearly dead.
  let isImpaired: Bool
  /// Whether a fault here or above ever makes requests fail or wait.
  let mayHinder: Bool
  /// The encoder of each live channel.
  let encoders: [Health]
  /// When each failure of the scenario begins.
  private let starts: [SimTime]

  init(ofPlace place: Int, in topology: Topology, of scenario: Scenario) {
    own = scenario.health(ofLink: place, in: topology)
    isImpaired = own.isImpaired
    let route = sequence(first: place) { topology.links[$0].parent }.dropFirst()
    upstream = Health(
      route.flatMap { scenario.health(ofLink: $0, in: topology).faults }.filter { fault in
        if case .down = fault.effect { false } else { fault.hindrance != nil || fault.chokes }
      })
    mayHinder = isImpaired || (own.faults + upstream.faults).contains { $0.hindrance != nil }
    encoders = scenario.live.indices.map { scenario.health(of: .encoder, $0) }
    starts = scenario.faults.map(\.course.start)
  }

  /// Nothing fails.
  init() {
    (own, upstream, isImpaired, encoders, starts) = (Health(), Health(), false, [], [])
    mayHinder = false
  }

  /// The brownouts that its viewers meet in a window, by the numbers of their failures.
  func brownouts(in window: Range<SimTime>) -> [Int] {
    (own.faults + upstream.faults).filter { $0.effect.isBrownout && $0.course.period.overlaps(window) }.map(\.number)
  }

  /// Whether a failure begins anywhere on the platform within a period.
  func hasNewFailure(during period: ClosedRange<SimTime>) -> Bool { starts.contains(where: period.contains) }
}

extension Scenario {
  /// The health of the part that sends over a link.
  package func health(ofLink number: Int, in topology: Topology) -> Health {
    let link = topology.links[number]
    return switch link.kind {
    case .edge: health(of: .site, link.number)
    case .provider: health(of: .vendor, link.number)
    case .contract: topology.vendor(of: number).map { health(ofLink: $0, in: topology) } ?? Health()
    case .regional: health(of: .regionalCache, link.number)
    case .shield: health(of: .shield)
    case .origin: health(of: .origin)
    case .shared, .backhaul: Health()
    }
  }

  /// The losses of capacity of the links above the edge.
  var upstreamLosses: [FaultCourse] {
    Health(faults.filter { $0.target.delivers && !$0.target.servesViewers }).courses(of: .lessCapacity)
  }

  /// When a site does not respond.
  package func downtimes(ofSite site: Int) -> [Range<SimTime>] { health(of: .site, site).outages }

  /// When the origin serves nothing.
  package var originDowntimes: [Range<SimTime>] { health(of: .origin).downtimes }
}
