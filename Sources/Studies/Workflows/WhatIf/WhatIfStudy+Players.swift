import Advice
import Findings
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

extension WhatIfStudy {
  /// The runs with players: today's, and then that of the change.
  struct PlayedSides {
    let scenarios: [Scenario]
    let results: [ResultFiles.Configuration]
  }

  static let playedSeries = TableSchema(
    "played_timeseries", "the metrics of every time window in the runs with players",
    notes: "It is written by `what-if` for an outage or an event. Its times count from the start of these short runs.",
    fields: TableSchema.timeseries.fields)

  /// The smaller sample of players is taken if the larger would take too long.
  private static let sampleSizes = [800.0, 300]
  /// Players are simulated if they are expected to take no longer than so many cache runs.
  private static let mostCacheRuns = 10.0
  /// Audiences are alike if their shares of live sessions are at most this far apart.
  private static let likeLiveShares = 0.02
  /// Only sampled viewers have paired intervals, without which the small effects of a cache are lost in the noise.
  private static let leastSampledRate = 2
  /// Of caches that start empty.
  private static let leastHistory = SimDuration.week

  /// Adds what viewers see to the answer, or else how to find out.
  ///
  /// Without `--play`, that is only for what a cache run cannot judge: events, live latency and full upstream links.
  /// - Parameter keys: those in which the sides differ.
  /// - Returns: the runs with players, if there were any.
  func play(
    _ events: [Occurrence], changing keys: [String], after cacheRuns: [Replication], on scheduler: RunScheduler,
    into answer: inout DifferenceAnswer
  ) throws -> PlayedSides? {
    let changesChannel = keys.contains { $0.hasPrefix("live.") && ScenarioKey($0).role == .choice }
    let fillsUpstream = answer.overloadsLink && Self.overloadsUpstream(cacheRuns[1])
    guard playCommand == nil || !events.isEmpty || changesChannel || fillsUpstream else {
      if answer.overloadsLink { answer.playCommand = playCommand }
      return nil
    }
    if let plugin = sides.lazy.compactMap(\.scenario.pluginSetting).first {
      answer.remarks.append("Players cannot be simulated with \(plugin).")
      return nil
    }
    let changesCaches = answer.changesCaches || keys.contains { Feature.of(key: $0)?.keepsRequests == true }
    let hasFullLink = cacheRuns.contains(where: Self.overloadsUpstream)
    let budget = playCommand == nil ? .infinity : Self.mostCacheRuns * Self.seconds(sides[0])
    if !changesCaches, !hasFullLink, let crowd = BilledCrowd(events, sides: sides, cacheRuns: cacheRuns),
      Self.seconds(crowd.files[0]) <= budget
    {
      return try play(crowd.files, time: crowd.time, part: nil, on: scheduler, into: &answer)
    }
    let period = PlayedPeriod(of: events, sides: sides.map(\.scenario), changed: cacheRuns[1])
    func affordable(hasHistory: Bool) -> [ScenarioFile]? {
      for players in Self.sampleSizes {
        let files = Self.paired(
          zip(sides, cacheRuns).map { side, run in
            let file = period.scenario(of: side, after: run, players: players, hasHistory: hasHistory)
            return changesCaches ? file.changed(Self.removePrefill) : file
          }, leastRate: changesCaches && events.isEmpty ? Self.leastSampledRate : 1)
        // A full upstream link that gets no fetch rate makes the run play everyone.
        let times = files.map {
          Self.seconds($0)
            * Double(hasHistory && hasFullLink && !$0.scenario.slowsVisitsOnFullLinks ? $0.viewerSampleRate : 1)
        }
        if times.reduce(0, +) <= budget { return files }
      }
      return nil
    }
    var files = affordable(hasHistory: changesCaches || hasFullLink)
    if files == nil { answer.playCommand = playCommand }
    if files == nil, hasFullLink, !events.isEmpty {
      files = affordable(hasHistory: false)
      if files != nil { answer.remarks.append("These players had ample upstream links, so viewers may fare worse.") }
    }
    guard let files else { return nil }
    answer.remarks += period.remarks
    return try play(files, time: period.time, part: period.part, on: scheduler, into: &answer)
  }

  private func play(
    _ files: [ScenarioFile], time: String, part: String?, on scheduler: RunScheduler,
    into answer: inout DifferenceAnswer
  ) throws -> PlayedSides {
    let runs = try Self.run(zip(Self.names, files).map { RunSource(name: "\($0), played", file: $1) }, on: scheduler)
    let liveShares = files.map { file in
      let live = ViewerSample.expectedLive(file.scenario).sessions
      return live / max(1, live + ViewerSample.expectedSessions(file.scenario))
    }
    answer.played = PlayedDifference(
      RunDifference(results(of: runs)), time: time, part: part,
      hasLikeAudiences: abs(liveShares[0] - liveShares[1]) <= Self.likeLiveShares)
    return PlayedSides(
      scenarios: files.map(\.scenario),
      results: Self.names.indices.map { .init(files[$0], name: Self.names[$0], replications: [runs[$0]]) })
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

  /// Gives both sides the same segments, and the same players unless one has over twice the audience.
  private static func paired(_ files: [ScenarioFile], leastRate: Int) -> [ScenarioFile] {
    let segmentRate = min(files[0].sampleRate, files[1].sampleRate)
    let rates = files.map(\.viewerSampleRate).sorted()
    let sharesPlayers = rates[1] <= 2 * rates[0]
    return files.map { file in
      file.changed {
        $0.cdn.chosenSampleRate = segmentRate
        if sharesPlayers { $0.viewers.chosenSampleRate = .number(max(leastRate, rates[1])) }
      }
    }
  }

  private static func seconds(_ file: ScenarioFile) -> Double {
    RunTime(scenario: file.scenario, pattern: file.pattern, sample: file.viewerSample, purpose: file.purpose).seconds
  }
}
