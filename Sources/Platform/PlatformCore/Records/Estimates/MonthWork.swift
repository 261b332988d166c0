import PlayerModel
package import Scenarios
import SimEngine

/// What is expected to be simulated for the month of a run, besides the run itself.
package struct MonthWork {
  /// The cache runs of ordinary days and of events.
  package private(set) var cacheRuns: [Scenario] = []
  /// The live segments and chunks that the players of crowded events get.
  package private(set) var played = (segments: 0.0, pieces: 0.0)

  package init(scenario: Scenario, catalog: Catalog, purpose: RunPurpose) {
    let plan = MonthPlan(scenario, purpose: purpose)
    if case .separate(let run, _) = plan.days { cacheRuns.append(run) }
    if case .requested(let run, _) = plan.days { cacheRuns.append(run) }
    cacheRuns += [plan.eventRun].compactMap(\.self)
    let topology = Topology(scenario)
    let limit = min(1, scenario.cdn.overflow?.above ?? 1, scenario.cdn.steering?.above ?? 1)
    let links = (scenario.cdn.edge.ownsSites ? Array(topology.sites) : topology.vendors).map { topology.links[$0] }
    let capacity = limit * links.reduce(0) { $0 + $1.capacity * $1.keptShare }
    for first in plan.firstOccurrences where first.event.kind == .live && plan.playsEvents {
      guard let number = first.event.number else { continue }
      let (channel, title) = (scenario.live[number], catalog.firstLiveTitle + number)
      let perSite = Double(channel.audience.viewers) * scenario.scale.viewers / Double(scenario.cdn.edge.sites)
      let viewers = topology.sites.map { topology.shares[$0] * perSite }
      let ladder = catalog.view(title: title, codec: 0, qualities: catalog.renditionCount(ofTitle: title)).ladder
      guard viewers.reduce(0, +) * ladder.bitrateKbps(ladder.top) * 1_000 > capacity else { continue }
      let isPlayedInRun = !scenario.runsCachesOnly && first.span.upperBound <= .zero + scenario.duration
      // Weekdays with equal demand share a run.
      let days = MonthPlan.weekdayWeights(every: first.event.every).count { $0 > 0 }
      let runs = max(isPlayedInRun ? 0 : 1, min(days, Set(scenario.viewers.weekly).count))
      let players = viewers.reduce(0, +) / Double(CrowdRun.sampleRate(for: viewers, in: scenario))
      let seconds = Double(runs) * players * first.span.seconds
      played.segments += seconds / channel.segment.seconds
      played.pieces += seconds / channel.piece.seconds
    }
  }
}
