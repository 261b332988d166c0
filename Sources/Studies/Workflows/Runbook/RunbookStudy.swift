package import Advice
import Platform
import Reporting
package import Runs
package import ScenarioFiles
package import Scenarios
package import SimEngine
import TextFormats

/// `simrun runbook`: fails each part of a platform in turn, and tries the usual remedies.
///
///     the month --> parts and times --> faults --> limits --> remedies of the worst fault
///
/// Each step asks a `RemedyQuestion`, and the steps of all parts run together in rounds.
package struct RunbookStudy {
  package var length = SimDuration.seconds(600)
  /// The time until a person acts.
  package var reaction = SimDuration.seconds(120)
  package var only: [String] = []
  /// The arguments that lead `what-if` to the same scenario.
  package var scenarioArguments: [String] = []
  private let today: ScenarioFile

  static let fileNames = [Runbook.schema.fileName, Runbook.faultSchema.fileName]

  /// The delay is beyond most timeouts, and the errors stay below the limit of the default check.
  private static let slow = RunbookFault(.slow, 15)
  private static let errors = RunbookFault(.errors, 0.5)
  /// A link keeps this share of its load, and a service this share of its capacity.
  private static let remaining = (ofLoad: 0.5, ofService: 0.01)

  /// A slice has enough sites for the viewers of a failed one, and for those that it displaces in turn.
  private static let leastSites = 20

  /// - Parameter today: a cache run without failures or actions.
  package init(_ today: ScenarioFile) { self.today = today }

  /// The values of `--set` that leave out a scenario's own failures and actions.
  package static func settingsWithoutTrouble(of scenario: Scenario) -> [String] {
    let counts = [scenario.failures.count, scenario.actions.count, scenario.cluster?.events.count ?? 0]
    return zip(["failures=[]", "actions=[]", "cluster.events=[]"], counts).filter { $0.1 > 0 }.map(\.0)
  }

  /// The value of `--set` that simulates only some of many equal sites, with whole regional caches; `nil` for all.
  ///
  /// - Parameter names: the parts that it must have.
  package static func settingOfSlice(of scenario: Scenario, with names: [String]) -> String? {
    let edge = scenario.cdn.edge
    let regionals = scenario.regionalCount
    guard scenario.scale.fraction == 1, edge.ownsSites, edge.listed.isEmpty, scenario.network.sharedLinks.isEmpty,
      scenario.viewers.recording == nil, regionals == 0 || edge.sites.isMultiple(of: regionals)
    else { return nil }
    let group = regionals > 0 ? edge.sites / regionals : 1
    let kept = (leastSites + group - 1) / group * group
    var slice = scenario
    slice.scale.fraction = Double(kept) / Double(edge.sites)
    let lacksPart = FailurePart.all(in: slice).contains { names.contains($0.name) && !$0.isSimulated(in: slice) }
    return 2 * kept <= edge.sites && !lacksPart ? "scale.fraction=\(slice.scale.fraction)" : nil
  }

  package func run(on scheduler: RunScheduler, writer: ResultWriter) throws -> Runbook {
    try writer.check()
    var unchanged = try checkedScenario()
    let month = try scheduler.leavingProgress(0.9) {
      try WhatIfStudy.demand(of: unchanged, beside: today, on: scheduler)
    }
    let load = MonthLoad(month)
    unchanged.knownLoad = load
    let scenario = unchanged.scenario
    let plan = RunbookPlan(scenario, load: load, length: length, only: only)
    guard !plan.items.isEmpty else {
      throw InputError(
        InputPlace(source: today.path), "there is nothing to fail: \(plan.omissions.joined(separator: "; "))")
    }
    func ask(_ fault: RunbookFault, of item: Int) throws -> RunbookQuestion {
      try RunbookQuestion(fault, of: item, in: plan, length: length, unchanged: unchanged, today: (today, scheduler))
    }
    var runs = RunbookRuns(scenario.name, month: month, on: scheduler)
    var progress = Progress(entries: plan.items.map { entry(for: $0, in: scenario) })
    while case let questions = try nextQuestions(&progress, plan, scenario, ask), !questions.isEmpty {
      for (asked, result) in zip(questions, try runs.results(of: questions, expectedRuns: plan.runs)) {
        progress.add(result, of: asked)
      }
    }
    var runbook = Runbook(progress.entries, length: length, reaction: reaction, scenarioArguments: scenarioArguments)
    runbook.omissions = plan.omissions
    runbook.detection = (scenario.cdn.steering ?? SteeringSettings()).detection
    runbook.monthWarnings = month.warnings
    try write(runbook, results: progress.results, runs: runs, with: writer)
    return runbook
  }

  /// Today's month as a change that has not begun; it refuses what the runs would fail on.
  private func checkedScenario() throws -> ScenarioChange {
    var change = ScenarioChange(try WhatIfStudy.file(today, over: today.scenario, like: today.scenario))
    change.needsBill = false
    change.origin = today.path
    if let plugin = today.scenario.pluginSetting { throw change.error("players cannot be simulated with \(plugin)") }
    let names = FailurePart.all(in: today.scenario).map(\.name)
    if let unknown = only.first(where: { !names.contains($0) }) {
      change.origin = "--only \(unknown)"
      throw change.unknown("part", unknown, among: names)
    }
    return change
  }

  private func entry(for item: RunbookPlan.Item, in scenario: Scenario) -> RunbookEntry {
    let weekday = scenario.calendar.weekday(at: item.start).rawValue.capitalisedFirst.prefix(3)
    return RunbookEntry(
      part: item.name, words: item.words, kind: item.kind, standsFor: item.standsFor,
      time: "\(weekday) \(RunbookQuestion.clock(item.start, in: scenario))")
  }

  // MARK: - Rounds

  private struct Progress {
    /// By the position in the plan.
    var entries: [RunbookEntry]
    /// The entries whose remedies have been chosen.
    var finished: Set<Int> = []
    /// By the value of `--outage`.
    var results: [String: Drill.Result] = [:]

    mutating func add(_ result: Drill.Result, of asked: RunbookQuestion) {
      let ranking = asked.question.rank(asked.candidates, in: [result])
      let trial = RunbookTrial(asked.fault, outage: asked.outage, ranking: ranking, remedies: asked.remedies)
      if let known = entries[asked.item].trials.firstIndex(where: { $0.fault == asked.fault }) {
        entries[asked.item].trials[known] = trial
      } else {
        entries[asked.item].trials.append(trial)
      }
      results[asked.outage] = result
    }
  }

  /// What can be asked with the answers so far; a smaller part waits for the largest of its kind.
  private func nextQuestions(
    _ progress: inout Progress, _ plan: RunbookPlan, _ scenario: Scenario,
    _ ask: (RunbookFault, Int) throws -> RunbookQuestion
  ) throws -> [RunbookQuestion] {
    let finished = progress.finished
    var questions: [RunbookQuestion] = []
    for (index, item) in plan.items.enumerated() where !finished.contains(index) {
      let entry = progress.entries[index]
      let leader = item.leader.map { progress.entries[$0] }
      guard leader?.trials.isEmpty != true else { continue }
      let faults = openFaults(of: item, entry, following: leader, in: scenario)
      questions += try faults.map { try ask($0, index) }
      guard faults.isEmpty, item.leader.map(finished.contains) ?? true else { continue }
      progress.finished.insert(index)
      guard entry.isHarmful, item.canBrownOut || item.server != nil else { continue }
      var question = try ask(entry.worst.fault, index)
      addRemedies(to: &question, of: entry, following: leader)
      if !question.remedies.isEmpty { questions.append(question) }
    }
    let isStalled = questions.isEmpty && progress.finished.count > finished.count
    return isStalled ? try nextQuestions(&progress, plan, scenario, ask) : questions
  }

  /// The usual faults that a part has not had yet, or else the next steps towards its limits.
  private func openFaults(
    of item: RunbookPlan.Item, _ entry: RunbookEntry, following leader: RunbookEntry?, in scenario: Scenario
  ) -> [RunbookFault] {
    var usual = [RunbookFault(.down)]
    if item.part.target.isService { usual.append(RunbookFault(.capacity, Self.remaining.ofService)) }
    if item.canBrownOut { usual += brownouts(of: item, in: scenario) }
    if let leader {
      let worst = leader.worst.fault
      usual = usual.filter { [.down, .slow, worst.kind].contains($0.kind) }
      if worst.kind != .capacity, !usual.contains(worst) { usual.append(worst) }
    }
    let open = usual.filter { fault in !entry.trials.contains { $0.fault == fault } }
    guard open.isEmpty, leader == nil else { return open }
    return [RunbookFault.Kind.slow, .errors].compactMap(entry.nextFault(towardsLimitOf:))
  }

  private func brownouts(of item: RunbookPlan.Item, in scenario: Scenario) -> [RunbookFault] {
    var faults = [Self.slow, Self.errors]
    // A fault that just passes the health checks may be worse than one that fails them.
    if let steering = scenario.cdn.steering, steering.by != .list, item.part.target.servesViewers {
      let delayS = steering.maxDelay.map { SimDuration.nanoseconds($0).seconds } ?? .infinity
      let passing = [RunbookFault(.slow, delayS), RunbookFault(.errors, steering.maxErrors)]
      faults += zip(passing, faults).filter { 0 < $0.level && $0.level < $1.level }.map(\.0)
    }
    let share = (Self.remaining.ofLoad * min(1, item.use)).rounded(toDigits: 2)
    let hasContracts = item.part.target == .vendor && scenario.cdn.providers[item.part.numbers[0]].contracts.count > 1
    if item.use > 0, !hasContracts { faults.append(RunbookFault(.capacity, share)) }
    return faults
  }

  /// A smaller part gets a cap only if that has helped the largest of its kind.
  private func addRemedies(to question: inout RunbookQuestion, of entry: RunbookEntry, following leader: RunbookEntry?)
  {
    question.addMove(after: reaction)
    if leader?.worst.helpfulRemedies.contains(.cap) ?? true {
      question.addCap(halving: entry.worst.usualKbps, after: reaction)
    }
    let kind = question.fault.kind
    if let threshold = entry.threshold(for: kind) ?? leader?.threshold(for: kind) {
      question.addCheck(threshold: threshold)
    }
  }

  private func write(_ runbook: Runbook, results: [String: Drill.Result], runs: RunbookRuns, with writer: ResultWriter)
    throws
  {
    let content = ResultWriter.Content(
      scenario: today.scenario,
      configurations: runs.finished.map { ResultFiles.Configuration($0.file, name: $0.name, replications: [$1]) },
      sources: runs.finished.map(\.source), files: today.inputs, warnings: runbook.warnings)
    try writer.write(content) { folder in
      try folder.write(runbook.file, to: Runbook.schema.fileName)
      try folder.write(runbook.faultFile, to: Runbook.faultSchema.fileName)
      guard writer.hasPage else { return }
      try RunbookReport(runbook: runbook, name: today.scenario.name, results: results)
        .write(to: folder, title: writer.directory.path)
    }
  }
}
