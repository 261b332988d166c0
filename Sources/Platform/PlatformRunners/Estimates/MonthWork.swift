package import PlatformCore
import PlayerModel
package import Scenarios
import SimEngine

/// What is expected to be simulated for the month of a run, besides the run itself.
package struct MonthWork {
  /// The cache runs of ordinary days and of events.
  package private(set) var cacheRuns: [Scenario] = []
  /// The live segments and chunks that the players of crowded events get.
  package private(set) var played = (segments: 0.0, pieces: 0.0)
  /// The segments of the viewers on demand who are played beside them.
  package private(set) var playedOnDemand = 0.0

  package init(scenario: Scenario, catalog: Catalog, purpose: RunPurpose) {
    let plan = MonthPlan(scenario, purpose: purpose)
    if case .separate(let run, _) = plan.days { cacheRuns.append(run) }
    if case .requested(let run, _) = plan.days { cacheRuns.append(run) }
    cacheRuns += [plan.eventRun].compactMap(\.self)
    let topology = Topology(scenario)
    let limit = min(LinkLimits.busy, LinkLimits(scenario, topology).ofCrowds)
    let links = (scenario.cdn.edge.ownsSites ? Array(topology.sites) : topology.vendors).map { topology.links[$0] }
    let capacity = limit * links.reduce(0) { $0 + $1.capacity * $1.keptShare }
    let events = plan.firstOccurrences.filter { $0.event.kind == .live }
    guard plan.playsEvents, !events.isEmpty else { return }
    // The curves are the arrivals of one session a day.
    let curves = DemandCurves(scenario, topology)
    let dailyViewingS = scenario.sessionsPerDay > 0 ? scenario.sessionsPerDay * scenario.regularSessionS : 0
    for first in events {
      guard let number = first.event.number, !purpose.sharedEvents.contains(number) else { continue }
      let (channel, title) = (scenario.live[number], catalog.firstLiveTitle + number)
      let perSite = Double(channel.audience.viewers) / Double(scenario.cdn.edge.sites)
      let shares = topology.sites.map { topology.shares[$0] * scenario.scale.viewers }
      // An event that the links could carry alone may still overflow on top of the evening's other viewers.
      let viewers = topology.sites.map { shares[$0] * (perSite + curves.level(of: $0, in: first.span) * dailyViewingS) }
      let ladder = catalog.view(title: title, codec: 0, qualities: catalog.renditionCount(ofTitle: title)).ladder
      guard viewers.reduce(0, +) * ladder.bitrateKbps(ladder.top) * 1_000 > capacity else { continue }
      let isPlayedInRun = !scenario.runsCachesOnly && first.span.upperBound <= .zero + scenario.duration
      // Weekdays with equal demand share a run.
      let days = MonthPlan.weekdayWeights(every: first.event.every).count { $0 > 0 }
      let runs = max(isPlayedInRun ? 0 : 1, min(days, Set(scenario.viewers.weekly).count))
      let secondsPerViewer = Double(runs) * first.span.seconds / Double(BillRun.sampleRate(for: viewers, in: scenario))
      let live = shares.reduce(0, +) * perSite
      played.segments += live * secondsPerViewer / channel.segment.seconds
      played.pieces += live * secondsPerViewer / channel.piece.seconds
      playedOnDemand += (viewers.reduce(0, +) - live) * secondsPerViewer / catalog.meanSegmentSeconds
    }
  }
}
