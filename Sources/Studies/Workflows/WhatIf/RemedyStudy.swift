package import Advice
import Findings
import Platform
import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun what-if` with actions: a drill without the failures, with waiting, with each action, and with all of them.
package struct RemedyStudy {
  private typealias Candidate = RemedyQuestion.Candidate

  /// The cache run with the failures, and without the actions of the question.
  package var month: ScenarioFile { question.month }
  /// Whether a collapse gets every viewer, however long that takes.
  package var ignoresBudget = false
  private let question: RemedyQuestion
  private var change: ScenarioChange { question.change }

  /// The work that all replications may take together, and their largest number.
  private static let replicationBudget = Work.budget / 2
  private static let mostReplications = 8

  package init(today: ScenarioFile, change: ScenarioChange) throws {
    question = try RemedyQuestion(today: today, change: change)
  }

  /// Waiting, each option, and all options together.
  private func candidates() throws -> [Candidate] {
    let each = try change.remedies.map(question.candidate(for:))
    let all = Candidate(
      options: each.map(\.options).joined(separator: " "),
      words: each.count > 2 ? "take all actions" : "take both actions", optionCount: each.count,
      actions: each.flatMap(\.actions), bypasses: each.flatMap(\.bypasses))
    if let twice = each.indices.first(where: { index in each[..<index].contains { $0.words == each[index].words } }) {
      throw InputError(InputPlace(source: each[twice].options), "'\(each[twice].words)' is given twice")
    }
    let hasAlternatives = each.indices.contains { index in
      each[..<index].contains { $0.isAlternative(to: each[index], in: question.waiting) }
    }
    return [.waiting] + each + (each.count > 1 && !hasAlternatives ? [all] : [])
  }

  private func drill(of candidates: [Candidate], on scheduler: RunScheduler) throws -> Drill {
    func cacheRun(_ name: String, of file: ScenarioFile) throws -> Replication {
      try scheduler.leavingProgress(0.9) { try WhatIfStudy.run([RunSource(name: name, file: file)], on: scheduler)[0] }
    }
    let run = try cacheRun("demand", of: month)
    let load = MonthLoad(run)
    try change.checkAudience(of: question.failures, in: question.waiting, load: load)
    var overloads = load.overloads(beyond: MonthLoad([]))
    if !overloads.isEmpty {
      let usual = try cacheRun("demand without the failures", of: month.changed { $0 = question.calmMonth })
      overloads = load.overloads(beyond: MonthLoad(usual))
    }
    return question.drill(of: candidates, after: run, overloads: overloads)
  }

  /// Runs all sides, and writes their tables, the ranking and the page.
  package func run(on scheduler: RunScheduler, writer: ResultWriter) throws -> RemedyRanking {
    try writer.check(for: month.scenario)
    let candidates = try candidates()
    let drill = try drill(of: candidates, on: scheduler)
    let topics = drill.topics(new: question.failures)
    let budget = Drill.budget(for: [month, month]) / Double(topics.count)
    var periods = try topics.map { topic -> Drill.Result in
      guard let stage = try drill.stage(for: topic, within: budget),
        topic.events.allSatisfy({ stage.period.covers($0.span) })
      else { throw change.error("the failures follow each other for too long to be simulated whole") }
      return try drill.play(stage, within: ignoresBudget ? .infinity : budget, on: scheduler)
    }
    var ranking = question.rank(candidates, in: periods)
    let affordable = Int(
      min(Double(Self.mostReplications), Self.replicationBudget / periods.map(\.stage.work).reduce(0, +)))
    while case let count = periods[0].sides[0].replications.count, count < affordable, ranking.isInDoubt {
      let more = try periods.map { try drill.run($0.stage, numbers: count..<min(2 * count, affordable), on: scheduler) }
      guard more.allSatisfy(\.isPaired) else { break }
      for (period, result) in more.enumerated() {
        for (side, runs) in result.sides.enumerated() { periods[period].sides[side].replications += runs.replications }
      }
      ranking = question.rank(candidates, in: periods)
    }
    ranking.remarks = change.remarks + periods.flatMap(\.stage.period.remarks) + remarks(on: candidates, in: periods)
    ranking.monthWarnings = drill.sides[1].month.warnings
    try write(ranking, of: periods, with: writer)
    return ranking
  }

  /// Names the time of the actions that no period has.
  private func remarks(on candidates: [Candidate], in periods: [Drill.Result]) -> [String] {
    var all = question.waiting
    all.actions = candidates.flatMap(\.actions)
    let spans = all.actions.map(all.span(of:))
    return periods.map(\.stage.period).compactMap { period in
      let isCut = spans.contains { $0.overlaps(period.measured) && !period.covers($0) }
      return isCut ? "What the actions do outside \(period.time) is not counted." : nil
    }
  }

  /// The folder has the period in which the best remedy acts, or else the one in which waiting loses most.
  private func write(_ ranking: RemedyRanking, of periods: [Drill.Result], with writer: ResultWriter) throws {
    let best = 1 + ranking.order[0]
    let acting = periods.indices.filter { periods[$0].stage.originals[best] != 1 }
    let choices = acting.isEmpty ? Array(periods.indices) : acting
    let shown = choices[choices.map { ranking.candidates[0].outcomes[$0] }.worstPeriod]
    let stage = periods[shown].stage
    let results = periods[shown].sides
    let content = ResultWriter.Content(
      scenario: stage.files[best].scenario, configurations: results,
      sources: stage.files.indices.map(stage.source(of:)),
      files: stage.files[best].inputs, warnings: ranking.warnings.oneOfEachKind)
    try writer.write(content) { folder in
      try folder.write(ranking.file, to: RemedyRanking.schema.fileName)
      try folder.write(ranking.remedies[0].outcomes[shown].runs.table, to: RunDifference.schema.fileName)
      try WhatIfStudy.write([stage.files[0], stage.files[best]], to: folder, for: writer.directory.path)
      guard writer.hasPage else { return }
      let stored = try ResultFolder(folder, title: writer.directory.path, holding: results)
      try RemedyReport(ranking: ranking, folder: stored, scenario: stage.files[stage.files.count - 1].scenario)
        .write(to: folder)
    }
  }
}
