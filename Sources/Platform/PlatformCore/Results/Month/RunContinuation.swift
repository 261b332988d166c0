package import Scenarios
package import SimEngine

/// Lets a finished run with sampled players go on to the end of a live event, so that its beginning is not played twice.
package final class RunContinuation {
  private let platform: Assembly
  private let scheduler: WindowScheduler
  private let options: RunOptions
  private let end: SimTime
  /// The run as far as it has come; `nil` after an obstacle.
  private var record: RunRecord?

  /// `nil` if the run cannot go on.
  init?(_ record: RunRecord, of platform: Assembly, scheduler: WindowScheduler?, options: RunOptions) {
    guard let scheduler, let longer = platform.scenario.continued, platform.handover != nil,
      record.viewerSample.sampledSites > 0
    else { return nil }
    self.platform = platform
    self.scheduler = scheduler
    self.options = options
    self.record = record
    end = .zero + longer.duration
  }

  /// The accounts up to the end of a period; `nil` if the run has other events then, or if a run of its own is far faster.
  ///
  /// - Parameter rate: the sampling rate that a run of its own would have.
  @_optimize(none)
  package func accounts(
    through period: Range<SimTime>, with occurrences: [Occurrence], rate: Int, keepsGoing: () -> Bool
  )
    -> TrafficAccounts?
  {
    guard var run = record, period.lowerBound >= .zero, period.upperBound <= end,
      platform.scenario.occurrences.match(occurrences, in: period)
    else { return nil }
    if period.upperBound > run.reached {
      let work = (period.upperBound - run.reached).seconds * run.viewerSample.playedShare(of: run.scenario)
      guard work <= 3 * period.seconds / Double(rate) else { return nil }
      // The finished record shares these counts.
      for cache in platform.caches.all { cache.hitsByRank = nil }
      record = nil
      let stop = scheduler.run(from: run.reached, until: period.upperBound) { _ in keepsGoing() }
      guard stop.reached == period.upperBound, stop.obstacle == nil else { return nil }
      run = platform.record(at: stop, of: scheduler, playing: run.viewerSample, options)
      record = run
    }
    return run.ownAccounts
  }
}

extension Scenario {
  /// The same run up to the end of its events; `nil` if it has no live event, or parts that are planned for its own length.
  ///
  /// Its viewers on demand must be those of a running service, as in the month.
  package var continued: Scenario? {
    guard runsFast, hasLiveEvent, !hasContinuousChannel, viewers.recording == nil, titleRouting == nil,
      services == nil, cluster == nil, ingest == nil, viewers.earlier > .zero || viewers.memberships == 0
    else { return nil }
    var longer = self
    longer.duration = endOfEvents.next(TrafficAccounts.interval).sinceStart
    return longer.occurrences.map(\.span) == occurrences.map(\.span) ? longer : nil
  }
}
