import Advice
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

extension WhatIfStudy {
  /// The ordinary runs with players: today's, and then that of the change.
  struct PlayedSides {
    let pair: PlayedPair
    let results: [ResultFiles.Configuration]
    let difference: PlayedDifference
  }

  /// What was played for a question, and why anything was not.
  struct PlayedViewers {
    /// The one in which viewers notice most comes first.
    var periods: [PlayedSides] = []
    var remarks: [String] = []
    var exceedsBudget = false
  }

  var changedKeys: [String] { sides[0].scenario.keys(thatDifferFrom: sides[1].scenario) }

  /// Viewers cannot notice a price, and every other change is played.
  var changesOnlyPrices: Bool { sides[0].scenario.withoutPrices == sides[1].scenario.withoutPrices }

  /// Plays the periods in which viewers may notice the change.
  ///
  /// - Parameters:
  ///   - events: those that the change adds.
  ///   - budget: the work that players may take; what they took is subtracted.
  ///   - keepsAccounts: whether the bill needs the traffic of the changed side.
  func play(
    _ events: [Occurrence], after cacheRuns: [Replication], on scheduler: RunScheduler, budget: inout Double,
    keepsAccounts: Bool = false
  ) throws -> PlayedViewers {
    if let plugin = sides.lazy.compactMap(\.scenario.pluginSetting).first {
      return PlayedViewers(remarks: ["Players cannot be simulated with \(plugin)."])
    }
    let answer = DifferenceAnswer("", results(of: cacheRuns, differingIn: changedKeys))
    let month = PlayedPair.Month(
      sides: sides, runs: cacheRuns,
      changesCaches: answer.changesCaches || changedKeys.contains { Feature.of(key: $0)?.keepsRequests == true })
    var viewers = PlayedViewers()
    for subject in subjects(with: events) {
      let pair: PlayedPair?
      do {
        pair = try PlayedPair.fitting(subject, of: month, overloads: answer.overloads, budget: budget)
      } catch let error as InputError {
        viewers.remarks.append("Players cannot be simulated: \(error)")
        continue
      }
      guard let pair else {
        viewers.exceedsBudget = true
        continue
      }
      if viewers.periods.contains(where: { $0.pair.period.covers(pair.period.measured) }) { continue }
      budget -= pair.work
      var sources = zip(Self.names, pair.files).map { RunSource(name: "\($0), played", file: $1) }
      sources[1].keepsAccounts = keepsAccounts
      let runs = try Self.run(sources, on: scheduler)
      let results = runs.indices.map {
        ResultFiles.Configuration(pair.files[$0], name: Self.names[$0], replications: [runs[$0]])
      }
      viewers.periods.append(PlayedSides(pair: pair, results: results, difference: pair.difference(of: results)))
    }
    viewers.periods.sort { $0.difference.isMoreNotable(than: $1.difference) }
    viewers.remarks += viewers.periods.first?.pair.period.remarks ?? []
    return viewers
  }

  /// The same runs for a comparison, which judges them itself.
  func playWithoutAnswer(on scheduler: RunScheduler, budget: inout Double) throws -> PlayedSides? {
    let runs = try Self.run(zip(Self.names, sides).map { RunSource(name: $0, file: $1) }, on: scheduler)
    return try play([], after: runs, on: scheduler, budget: &budget).periods.first
  }

  /// A new event or outage is the question itself; any other change meets the scenario's own failures, and its peak.
  private func subjects(with events: [Occurrence]) -> [PlayedPair.Subject] {
    guard events.isEmpty else { return [.newEvents(events)] }
    let changed = sides[1].scenario
    let failures = changed.occurrences.filter { $0.event.kind == .failure } + changed.playedFailures
    return (failures.isEmpty ? [] : [.ownFailures(failures)]) + [.peak]
  }
}
