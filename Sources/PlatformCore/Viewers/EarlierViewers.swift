package import Scenarios
package import SimEngine

/// Who came to a site before the run started: drawn as the run draws its own viewers, from streams of their own.
struct EarlierViewers {
  /// One of them.
  struct Visit {
    /// How long before the start they came.
    let ago: SimDuration
    /// Number among them, from 1.
    let number: UInt64
    let plan: SessionPlan
  }

  private var sessions: SessionSequence
  /// Whose wishes they are.
  var planner: SessionPlanner { sessions.planner }

  /// - Parameters:
  ///   - share: the site's viewers relative to one of equal sites.
  ///   - length: how far back they go; the daily curve goes round as often as it takes.
  init(
    scenario: Scenario, catalog: Catalog, audience: RegionalAudience, site: Int, share: Double, length: SimDuration,
    players: PlayerMix?, identity: RunIdentity
  ) {
    let demand = Self.demand(
      scenario: scenario, catalog: catalog, audience: audience, site: site, share: share, length: length,
      players: players, identity: identity)
    sessions = SessionSequence(demand, start: .zero - length)
  }

  /// Their arrival process, whose time zero lies `length` before the run.
  static func demand(
    scenario: Scenario, catalog: Catalog, audience: RegionalAudience, site: Int, share: Double, length: SimDuration,
    players: PlayerMix?, identity: RunIdentity
  ) -> SiteDemand {
    Demand(scenario: scenario.before(length), ofSite: site, share: share).processes(
      site: site, catalog: catalog, audience: audience, sessionSample: 0, players: players,
      identity: RunIdentity(seed: identity.seed, replication: identity.replication &+ 2 << 32))[0]
  }

  /// The next episodes of those who are between two when the run starts; known once `next` has returned `nil`.
  var pausing: [SessionSequence.Session] { sessions.pausing(at: .zero) }

  /// The next of them, in the order in which they came; `nil` when the run starts.
  mutating func next() -> Visit? {
    guard let session = sessions.next(before: .zero) else { return nil }
    return Visit(ago: .zero - session.at, number: session.number, plan: session.plan)
  }
}

extension Scenario {
  /// The platform in the time before the run, as far back as that; no premiere is then.
  package func before(_ length: SimDuration) -> Scenario {
    var before = self
    before.viewers.premiere = nil
    for region in before.regions.indices { before.regions[region].premiere = nil }
    before.duration = length
    let day = SimDuration.seconds(86_400).nanoseconds
    let start = (start.nanoseconds - length.nanoseconds) % day
    before.start = SimDuration(nanoseconds: start < 0 ? start + day : start)
    return before
  }
}
