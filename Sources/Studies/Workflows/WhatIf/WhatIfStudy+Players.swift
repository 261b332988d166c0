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

  var changedKeys: [String] { sides[0].scenario.keys(thatDifferFrom: sides[1].scenario) }

  /// Viewers cannot notice a price, and every other change is played.
  var changesOnlyPrices: Bool { sides[0].scenario.withoutPrices == sides[1].scenario.withoutPrices }

  /// Adds what viewers see to the answer, or else how to find out.
  ///
  /// - Parameters:
  ///   - events: those that the change adds.
  ///   - budget: the work that players may take; what they took is subtracted.
  /// - Returns: the runs in which viewers notice most; `nil` if nothing was played.
  func play(
    _ events: [Occurrence], after cacheRuns: [Replication], on scheduler: RunScheduler,
    budget: inout Double, into answer: inout DifferenceAnswer
  ) throws -> PlayedSides? {
    if let plugin = sides.lazy.compactMap(\.scenario.pluginSetting).first {
      answer.remarks.append("Players cannot be simulated with \(plugin).")
      return nil
    }
    let month = PlayedPair.Month(
      sides: sides, runs: cacheRuns,
      changesCaches: answer.changesCaches || changedKeys.contains { Feature.of(key: $0)?.keepsRequests == true })
    var all: [PlayedSides] = []
    for subject in subjects(with: events) {
      let pair: PlayedPair?
      do {
        pair = try PlayedPair.fitting(subject, of: month, overloads: answer.overloads, budget: budget)
      } catch let error as InputError {
        answer.remarks.append("Players cannot be simulated: \(error)")
        continue
      }
      guard let pair else {
        answer.playCommand = playCommand
        continue
      }
      if all.contains(where: { $0.pair.period.covers(pair.period.measured) }) { continue }
      budget -= pair.work
      let runs = try Self.run(
        zip(Self.names, pair.files).map { RunSource(name: "\($0), played", file: $1) }, on: scheduler)
      let results = runs.indices.map {
        ResultFiles.Configuration(pair.files[$0], name: Self.names[$0], replications: [runs[$0]])
      }
      all.append(PlayedSides(pair: pair, results: results, difference: pair.difference(of: results)))
    }
    all.sort { $0.difference.isMoreNotable(than: $1.difference) }
    guard let main = all.first else { return nil }
    answer.played = main.difference
    answer.alsoPlayed = all.dropFirst().first?.difference
    answer.remarks += main.pair.period.remarks
    return main
  }

  /// The same runs for a comparison, which judges them itself.
  func playWithoutAnswer(on scheduler: RunScheduler, budget: inout Double) throws -> PlayedSides? {
    let runs = try Self.run(zip(Self.names, sides).map { RunSource(name: $0, file: $1) }, on: scheduler)
    var answer = DifferenceAnswer("", results(of: runs, differingIn: changedKeys))
    return try play([], after: runs, on: scheduler, budget: &budget, into: &answer)
  }

  /// A new event or outage is the question itself; any other change meets the scenario's own failures, and its peak.
  private func subjects(with events: [Occurrence]) -> [PlayedPair.Subject] {
    guard events.isEmpty else { return [.newEvents(events)] }
    let changed = sides[1].scenario
    let failures = changed.occurrences.filter { $0.event.kind == .failure } + changed.playedFailures
    return (failures.isEmpty ? [] : [.ownFailures(failures)]) + [.peak]
  }
}
