import Advice
import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

extension WhatIfStudy {
  /// The ordinary runs with players: today's, and then that of the change.
  struct PlayedSides {
    let files: [ScenarioFile]
    let results: [ResultFiles.Configuration]
  }

  /// The players at once and the longest period; a later pair is taken if an earlier one would take too long.
  private static let efforts = [(800.0, PlayedPeriod.longest), (300, PlayedPeriod.longest), (300, PlayedPeriod.hour)]
  /// Players are simulated if they are expected to take no longer than the cache runs so many times.
  private static let mostCacheRuns = 7.0
  /// Audiences are alike if their shares of live sessions are at most this far apart.
  private static let likeLiveShares = 0.02
  /// Only sampled viewers have paired intervals, without which the small effects of a cache are lost in the noise.
  private static let leastSampledRate = 2
  /// Of caches that start empty.
  private static let leastHistory = SimDuration.week
  /// Viewers have recovered once their losses are below this share of the peak.
  private static let recoveredShare = 0.05

  /// Adds what viewers see to the answer, or else how to find out.
  ///
  /// Without `--play`, that is only for what a cache run cannot judge: events, failures, live latency, the back end and
  /// full upstream links.
  /// - Returns: the runs with players, if there were any.
  func play(
    _ events: [Occurrence], changing keys: ChangedKeys, after cacheRuns: [Replication], on scheduler: RunScheduler,
    into answer: inout DifferenceAnswer
  ) throws -> PlayedSides? {
    let scenarios = sides.map(\.scenario)
    let trouble = events.isEmpty && answer.overloads.isEmpty ? keys.concernedFailures(of: scenarios) : events
    let fillsUpstream = answer.overloadsLink && Self.overloadsUpstream(cacheRuns[1])
    guard playCommand == nil || !trouble.isEmpty || keys.areOfChannel || keys.areOfBackEnd || fillsUpstream else {
      if answer.overloadsLink { answer.playCommand = playCommand }
      return nil
    }
    if let plugin = scenarios.lazy.compactMap(\.pluginSetting).first {
      answer.remarks.append("Players cannot be simulated with \(plugin).")
      return nil
    }
    let changesCaches = answer.changesCaches || keys.keys.contains { Feature.of(key: $0)?.keepsRequests == true }
    let hasFullLink = cacheRuns.contains(where: Self.overloadsUpstream)
    let budget = playCommand == nil ? .infinity : Self.mostCacheRuns * sides.map(Self.seconds).reduce(0, +)
    let loads = cacheRuns.map(MonthLoad.init)
    for (players, limit) in Self.efforts {
      let period = PlayedPeriod(
        of: trouble, overloads: answer.overloads, sides: scenarios, load: loads[1], atMost: limit,
        withArrivals: keys.areOfBackEnd)
      let runs = scenarios.map(period.run)
      let derived = sides.indices.map { side in
        sides[side].changed {
          let rate = period.sampleRate(
            of: $0, after: cacheRuns[side], demand: loads[side].series(.demand), players: players)
          $0 = runs[side].scenario
          $0.viewers.chosenSampleRate = .number(rate)
          if changesCaches { Self.removePrefill(from: &$0) }
          if events.isEmpty, !keys.concernBackEnd { Self.removeBackEnd(from: &$0) }
          // The ad breaks of a continuous channel may lie outside the period.
          if !keys.keys.contains(where: { $0.contains(".advertising") }) {
            for number in $0.live.indices { $0.live[number].advertising = nil }
          }
        }
      }
      let paired = Self.paired(derived, leastRate: changesCaches && events.isEmpty ? Self.leastSampledRate : 1)
      let files: [ScenarioFile]
      do {
        files = try zip(sides, paired).map { try $0.stating($1) }
      } catch let error as InputError {
        answer.remarks.append("Players cannot be simulated from \(period.time): \(error)")
        return nil
      }
      // A full upstream link that gets no fetch rate makes the run play everyone.
      let times = files.map {
        Self.seconds($0) * Double(hasFullLink && !$0.scenario.slowsVisitsOnFullLinks ? $0.viewerSampleRate : 1)
      }
      guard times.reduce(0, +) <= budget else { continue }
      let played = try Self.run(
        zip(Self.names, files).map { RunSource(name: "\($0), played", file: $1) }, on: scheduler)
      let results = files.indices.map {
        ResultFiles.Configuration(files[$0], name: Self.names[$0], replications: [played[$0]])
      }
      answer.played = PlayedDifference(
        RunDifference(results),
        extent: extent(of: period, files.map(\.scenario), areEventsNew: !events.isEmpty, keys: keys))
      answer.playedRecovery = Self.recovery(in: period, of: played, startingAt: runs[1].start)
      answer.remarks += period.remarks
      return PlayedSides(files: files, results: results)
    }
    answer.playCommand = playCommand
    return nil
  }

  private func extent(of period: PlayedPeriod, _ played: [Scenario], areEventsNew: Bool, keys: ChangedKeys)
    -> PlayedDifference.Extent
  {
    let onDemand = played.map(ViewerSample.expectedSessions)
    let liveShares = zip(played, onDemand).map { scenario, others in
      let live = ViewerSample.expectedLive(scenario).sessions
      return live / max(1, live + others)
    }
    let changed = sides[1].scenario
    let kinds = period.trouble.map {
      $0.event.kind == .failure ? $0.event.number.map { changed.failures[$0].kind } : nil
    }
    var extent = PlayedDifference.Extent()
    extent.time = period.time
    extent.part = period.part(areEventsNew: areEventsNew)
    extent.hasLikeAudiences = abs(liveShares[0] - liveShares[1]) <= Self.likeLiveShares
    extent.growthOnDemand = onDemand[0] > 0 ? onDemand[1] / onDemand[0] : 1
    extent.shareOfPlatform = kinds.map(changed.platformFactor).max().map { $0 / changed.platformFactor(of: nil) } ?? 1
    extent.failsOver = played[1].failures.contains { $0.kind.cutsOffSites || $0.kind is ProviderFailure }
    extent.hasWholeChange = !keys.contains("ingest")
    return extent
  }

  /// The end of the failures, or of the time in which live viewers are missing or the back end turns viewers away.
  private static func recovery(in period: PlayedPeriod, of runs: [Replication], startingAt start: SimTime)
    -> (at: SimTime, isOver: Bool)?
  {
    let ends = [Metrics.liveAudience.missing, Metrics.serviceUse.lost].compactMap { metric -> SimTime? in
      let series = runs.map { $0.timeseries.filter { $0.metric == metric.name && $0.entity == "all" } }
      let peaks = series.map { $0.map(\.value).max() ?? 0 }
      return series[1].last { $0.value > max(1, peaks[0], recoveredShare * peaks[1]) }?.timeS.map {
        start + .seconds($0)
      }
    }
    let isStillLosing = ends.contains { $0 >= period.measured.upperBound }
    return (ends + [period.endOfFailures].compactMap(\.self)).max().map { ($0, !isStillLosing) }
  }

  private static func overloadsUpstream(_ run: Replication) -> Bool {
    let links = [
      Metrics.originLink.peakUse, Metrics.regional.peakUse, Metrics.shield.peakUse, Metrics.backhauls.peakUse,
    ]
    return MetricSummary([run]).loads.contains { $0.isOverloaded && links.contains($0.metric) }
  }

  /// An ideal prefill would give all policies the same content.
  private static func removePrefill(from scenario: inout Scenario) {
    scenario.setPrefill(.empty)
    if scenario.viewers.recording == nil { scenario.cdn.history = max(scenario.cdn.history, leastHistory) }
  }

  private static func removeBackEnd(from scenario: inout Scenario) {
    (scenario.services, scenario.cluster) = (nil, nil)
    scenario.failures.removeAll { !$0.kind.changesDelivery && !($0.kind is EncoderFailure) }
  }

  /// Gives both sides the same segments, and the same players unless one has over twice the audience.
  private static func paired(_ files: [ScenarioFile], leastRate: Int) -> [Scenario] {
    let segmentRate = min(files[0].sampleRate, files[1].sampleRate)
    let rates = files.map(\.viewerSampleRate).sorted()
    return files.map { file in
      var scenario = file.scenario
      scenario.cdn.chosenSampleRate = segmentRate
      if rates[1] <= 2 * rates[0] { scenario.viewers.chosenSampleRate = .number(max(leastRate, rates[1])) }
      return scenario
    }
  }

  private static func seconds(_ file: ScenarioFile) -> Double {
    RunTime(scenario: file.scenario, pattern: file.pattern, sample: file.viewerSample, purpose: file.purpose).seconds
  }
}
