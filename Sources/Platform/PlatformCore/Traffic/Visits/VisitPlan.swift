import NetModel
import Scenarios
import SimEngine

/// What all replays of visits in one world have in common: demand, routing, and the groups of sites.
package final class VisitPlan: @unchecked Sendable {
  let scenario: Scenario
  let topology: Topology
  let model: VisitModel
  let demand: any DemandSource
  let routing: VisitRouting
  package let groups: SiteGroups
  let titleRouting: TitleRouting?
  let ranks: PopularityRanks
  private let generator: GeneratedDemand
  private let edgeTrace: CapacityTrace?
  private let identity: RunIdentity

  init(_ world: WorldPlan) {
    scenario = world.scenario
    topology = world.topology
    model = world.visits
    demand = world.demand
    generator = world.generator
    routing = VisitRouting(world.scenario)
    groups = SiteGroups(world, routing: routing)
    titleRouting = world.titleRouting
    ranks = world.ranks
    edgeTrace = world.edgeTrace
    identity = world.identity
  }

  /// The visits of a site in the history, which has all viewers whatever `scale.viewers` is.
  func historyVisits(ofSite site: Int) -> VisitStream {
    let twin = groups.twins[site]
    let sessions = demand.history(ofSite: twin, share: topology.shares[twin], length: scenario.cdn.history)
    return VisitStream(
      [sessions], from: .zero - scenario.cdn.history, hotSets: titleRouting?.hotSets[twin], model: model)
  }

  /// The visits of a site in the run, with those that began before it.
  func runVisits(ofSite site: Int, _ log: inout VisitLog) -> VisitStream {
    let share = topology.shares[site] * scenario.scale.viewers
    let stream = VisitStream(
      demand.sessions(ofSite: site, share: share) + generator.liveSessions(ofSite: site, share: share),
      isWeighted: true, hotSets: titleRouting?.hotSets[site], model: model)
    guard scenario.viewers.earlier > .zero else { return stream }
    var earlier = EarlierViewers(demand, site: site, share: share, length: scenario.viewers.earlier, arePlayed: false)
    while let visit = earlier.next() { stream.add(underway: visit, &log) }
    earlier.pausing.forEach(stream.add)
    return stream
  }

  /// The edge links of some sites; their time counts from the start of the history or of the run.
  func links(of sites: [Int], inHistory: Bool) -> [CapacitySchedule] {
    var scenario = scenario
    if inHistory {
      scenario.failures = []
      scenario.scale.viewers = 1
    }
    return sites.map { CapacitySchedule(scenario: scenario, site: $0, trace: edgeTrace, run: identity) }
  }
}
