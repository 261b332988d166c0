import PlatformCore
import Scenarios
import SimEngine
import TextFormats

/// Makes the short runs of events: the audience of a recurring one as visits, and a crowd or an outage with sampled players.
struct EventRunner {
  let runs: BillRun
  let scenario: Scenario
  let continuation: RunContinuation?
  /// The live events that the study plays, and their traffic; until that is known, they stay unplayed.
  let shared: (events: [Int], traffic: PlayedTraffic?)

  private var replication: UInt64 { runs.world.identity.replication }

  /// `nil` if the run was stopped.
  func audience(of first: Occurrence, with repeated: RepeatedFetches, keepsGoing: () -> Bool) -> EventAudience? {
    let run = scenario.audienceRun(of: first)
    return runs.accounts(of: run, replication: replication, keepsGoing: keepsGoing).map {
      EventAudience(first: first, accounts: repeated.added(to: $0.withShareOfLiveFetches(run.scenario)))
    }
  }

  /// The accounts of a period with played viewers; `nil` if they cannot be played, or the run was stopped.
  func play(_ part: EventPeriods.Part, keepsGoing: () -> Bool) -> TrafficAccounts? {
    let period = part.period.lowerBound..<part.period.upperBound.next(TrafficAccounts.interval)
    if isShared(part) {
      guard let traffic = shared.traffic else { return nil }
      if let accounts = traffic.accounts(covering: part.period, with: part.occurrences) { return accounts }
    }
    // While the origin is down, the content of the caches decides who can go on.
    let keepsCaches = part.limit == .outages && scenario.originDowntimes.contains(where: period.overlaps)
    guard var played = scenario.runForBill(of: period, with: part.occurrences, keepsCaches: keepsCaches),
      played.scenario.runsFast
    else { return nil }
    let rate = runs.sampleRate(of: played.scenario)
    let continued = continuation?.accounts(through: period, with: part.occurrences, rate: rate, keepsGoing: keepsGoing)
    if continued != nil || !keepsGoing() { return continued }
    played.scenario.viewers.chosenSampleRate = .number(rate)
    guard part.fillsLink || Work.of(played.scenario, catalog: runs.world.catalog) <= runs.budget else { return nil }
    return runs.accounts(of: played, replication: replication, keepsGoing: keepsGoing)
  }

  /// Any other event in the period is also in the bills of other designs, which should all play it alike.
  private func isShared(_ part: EventPeriods.Part) -> Bool {
    let live = part.occurrences.filter { $0.event.kind == .live }.compactMap(\.event.number)
    return part.limit == .busyEvents && !live.isEmpty && live.allSatisfy(shared.events.contains)
  }
}
