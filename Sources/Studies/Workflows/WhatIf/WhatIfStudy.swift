package import Advice
import Findings
import Platform
import Reporting
package import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun what-if`: cache runs of today and of a change, with the same viewers and days.
package struct WhatIfStudy {
  /// Today, and then the change.
  package let sides: [ScenarioFile]
  /// The command that simulates players however long that takes; `nil` if this is that command.
  package var playCommand: String?
  private let change: ScenarioChange

  static let names = ["today", "changed"]
  /// The subfolder with the scenarios and the tables of the runs with players.
  static let playedFolder = "played"
  package static let scenarioNames = names.map { "\($0).json" }

  package init(today: ScenarioFile, change: ScenarioChange) throws {
    // The month has the events after the run, so only one in the warm-up gives both sides another period.
    let period = try Self.file(change.file, over: today.scenario, like: today.scenario).scenario
    let shared = change.sharedEdits.overrides(from: "the events of both sides")
    let first = shared.isEmpty ? today : try Self.file(today, over: period, like: today.scenario).with(shared)
    let files = try Self.sharingViewers([first, change.file]).map {
      try Self.file($0, over: period, like: today.scenario)
    }
    let choice = ModeChoice(for: files, replications: 1)
    sides = try CompareStudy.sharingRates(files.map { Configuration([], file: try choice.applied(to: $0)) }).map {
      side in
      var file = side.file
      // Both have the ordinary days of today's own run, and thus its bill.
      let requested = today.purpose.requestedPeriod ?? today.scenario.period
      file.purpose.requestedPeriod = requested == file.scenario.period ? nil : requested
      file.purpose.listsWeek = true
      return file
    }
    self.change = change
  }

  /// Each site draws its own viewers, so a side without sites gets those of the other as places that it does not own.
  private static func sharingViewers(_ files: [ScenarioFile]) -> [ScenarioFile] {
    zip(files, files.reversed()).map { file, other in
      let edge = other.scenario.cdn.edge
      guard file.document.root["cdn"]?["edge"]?["sites"]?.value == 0, file.scenario.viewers.recording == nil,
        edge.ownsSites
      else { return file }
      let listed = edge.listed.enumerated().map { number, site -> JSONValue in
        ["name": .text(edge.name(ofSite: number)), "share": site.share.map { .number($0) } ?? .null]
      }
      var edits = ScenarioEdits()
      edits.set("cdn.edge.sites", listed.isEmpty ? .integer(Int64(edge.sites)) : .array(listed))
      edits.set("cdn.edge.owned", false)
      return (try? file.with(edits.overrides(from: "the viewers of both sides"))) ?? file
    }
  }

  /// A scenario whose text states its whole period, so that a plain run of that text gives the same results.
  static func file(_ file: ScenarioFile, over period: Scenario, like today: Scenario) throws -> ScenarioFile {
    let scenario = file.scenario
    var edits = ScenarioEdits()
    edits.set("fidelity", "caches")
    edits.set("duration", period.duration.nanoseconds, .duration)
    edits.set("warmup", period.warmup.nanoseconds, .duration)
    let weekday = file.document.root["weekday"].flatMap { Weekday(rawValue: $0.value.plainText) } ?? .monday
    if scenario.viewers.recording == nil, weekday != period.weekday {
      edits.set("weekday", .text(period.weekday.rawValue))
    }
    if scenario.seed != today.seed { edits.set("seed", .integer(Int64(today.seed))) }
    if scenario.replications > 1 { edits.set("replications", 1) }
    if !scenario.vary.isEmpty { edits.set("vary", []) }
    if scenario.catalog.heights.isEmpty, file.document.place(of: "catalog.heights") != nil {
      edits.set("catalog.heights", [])
    }
    return try file.withStatedPeriod(edits.overrides(from: "the period of both sides"))
  }

  var changedKeys: [String] { sides[0].scenario.keys(thatDifferFrom: sides[1].scenario) }

  /// Viewers cannot notice a price, and every other change is played.
  private var changesOnlyPrices: Bool { sides[0].scenario.withoutPrices == sides[1].scenario.withoutPrices }

  /// The drill of today and the change, after their cache runs.
  private func drill(after cacheRuns: [Replication]) -> Drill {
    let answer = DifferenceAnswer("", results(of: cacheRuns, differingIn: changedKeys))
    let both = sides.indices.map {
      Drill.Side(label: Self.names[$0], file: sides[$0], scenario: sides[$0].scenario, month: cacheRuns[$0])
    }
    var drill = Drill(both, overloads: answer.overloads)
    drill.changesCaches = answer.changesCaches || changedKeys.contains { Feature.of(key: $0)?.keepsRequests == true }
    return drill
  }

  /// The runs of the period in which viewers notice most, for a comparison, which judges them itself.
  func playWithoutAnswer(on scheduler: RunScheduler, budget: inout Double) throws -> Drill.Result? {
    let runs = try Self.run(zip(Self.names, sides).map { RunSource(name: $0, file: $1) }, on: scheduler)
    return try drill(after: runs).playChange(on: scheduler, budget: &budget).periods.first?.result
  }

  /// The typical share of a question's time that its played runs take, if it has any.
  private static let playedShareOfTime = 0.7

  /// The month with the changes so far; without any, a question with a bill gets today's run, which the store keeps for the study.
  static func demand(of change: ScenarioChange, beside today: ScenarioFile, on scheduler: RunScheduler) throws
    -> Replication
  {
    let sides = try WhatIfStudy(today: today, change: change).sides
    var changed = sides[1]
    changed.purpose.needsOnlyDemand = true
    let source =
      change.phrases.isEmpty && change.needsBill
      ? RunSource(name: names[0], file: sides[0]) : RunSource(name: "demand", file: changed)
    return try run([source], on: scheduler)[0]
  }

  static func run(_ sources: [RunSource], on scheduler: RunScheduler) throws -> [Replication] {
    try scheduler.announceAndRun(RunRequest(sources)).map(\.[0])
  }

  /// Runs both sides, and writes their tables, their scenarios and the page.
  package func run(on scheduler: RunScheduler, writer: ResultWriter) throws -> DifferenceAnswer {
    try writer.check(for: sides[0].scenario)
    let new = DrillEvent.all(in: sides[1].scenario, notIn: sides[0].scenario)
    let events = new.filter { $0.kind != .action }.map(\.occurrence)
    let shared = SharedEvents(events, of: sides[1], name: Self.names[1])
    var sources = [RunSource(name: Self.names[0], file: sides[0]), shared.beforePlayers]
    let needsPlayers = !changesOnlyPrices
    var runs = try scheduler.leavingProgress(needsPlayers ? Self.playedShareOfTime : 0) {
      try Self.run(sources, on: scheduler)
    }
    try change.checkAudience(of: new, in: sides[1].scenario, load: MonthLoad(runs[1]))
    let awaitsPlayers = shared.areAwaited(by: runs[1])
    var viewers = Drill.Findings()
    if needsPlayers {
      var budget = playCommand == nil ? .infinity : Drill.budget(for: sides)
      var drill = drill(after: runs)
      drill.keepsAccounts = awaitsPlayers
      viewers = try drill.playChange(on: scheduler, budget: &budget)
    }
    let played = viewers.periods.first?.result
    if awaitsPlayers {
      sources[1] = shared.after(played)
      runs[1] = try Self.run([sources[1]], on: scheduler)[0]
    }
    let results = results(of: runs)
    var answer = DifferenceAnswer(
      Purchase.list(change.phrases), self.results(of: runs, differingIn: changedKeys),
      addsOutage: events.contains { $0.event.kind == .failure })
    answer.remarks += change.remarks
    if sides[0].scenario.cdn.edge.sites != sides[1].scenario.cdn.edge.sites, sides[0].scenario.has(.drawnViewers) {
      answer.remarks.append("Other sites draw other viewers, so small differences are chance.")
    }
    answer.remarks += viewers.remarks
    answer.periods = viewers.periods.map(\.outcome)
    if viewers.exceedsBudget { answer.playCommand = playCommand }
    for warning in ScenarioFile.warningsOfUnusedOverrides(in: sides, besides: played?.stage.files ?? []) {
      WarningLog.post(RunWarning("unused-key", warning))
    }
    let content = ResultWriter.Content(
      scenario: sides[0].scenario, configurations: results, sources: sources, files: sides.flatMap(\.inputs),
      warnings: answer.allWarnings)
    try writer.write(content) { folder in
      try folder.write(answer.month.table, to: RunDifference.schema.fileName)
      if let played = answer.played { try folder.write(played.runs.table, to: RunDifference.playedSchema.fileName) }
      try Self.write(sides, to: folder, for: writer.directory.path)
      var incident: IncidentPicture?
      if let played {
        let (scenario, path) = (sides[0].scenario, writer.directory.path(of: Self.playedFolder))
        let subfolder = try OutputDirectory(Self.playedFolder, in: folder)
        try OutputDirectory.make(path)
        try Self.write(played.stage.files, to: subfolder, for: path)
        _ = try RunTables(played.sides, scenario: scenario.name, seed: UInt64(scenario.seed)).write(to: subfolder)
        try DataPackage.simulation.write(to: subfolder, in: Currency(of: scenario))
        if writer.hasPage, !events.isEmpty {
          incident = IncidentPicture(
            played: try ResultFolder(subfolder, title: path, holding: played.sides), incident: answer.incident,
            timelines: played.stage.files.map { ScenarioTimeline(scenario: Scenario.settings.resolved($0.scenario)) },
            checks: played.outcomes.first?.checks, dataFile: "\(Self.playedFolder)/\(TableSchema.timeseries.fileName)")
        }
      }
      guard writer.hasPage else { return }
      let stored = try ResultFolder(folder, title: writer.directory.path, holding: results)
      try WhatIfReport(
        answer: answer, sides: sides.map(\.scenario), events: events, folder: stored, incident: incident?.picture
      ).write(to: folder)
    }
    return answer
  }

  /// Saves the scenarios of both sides.
  ///
  /// - Parameter path: the folder that they will be in, which their relative paths start from.
  static func write(_ files: [ScenarioFile], to folder: OutputDirectory, for path: String) throws {
    for (name, file) in zip(scenarioNames, files) {
      var root = file.document.root.value
      if name != scenarioNames[0] { root["today"] = nil }
      var text = ScenarioText(bytes: Array((root.text(indented: true) + "\n").utf8))
      // A plain run would not choose the warm-up that both sides have shared.
      if let history = file.scenario.cdn.chosenHistory, history > .zero {
        text.set("cdn.history", to: .text(Quantity.text(baseUnits: history.nanoseconds, .duration)))
      }
      for (key, cache) in file.scenario.cdn.tiers where cache.forgoesPrefill { text.set("\(key).prefill", to: "empty") }
      text.move(file, to: "\(path)/\(name)")
      try folder.write(String(decoding: text.bytes, as: UTF8.self), to: name)
    }
  }

  /// - Parameter keys: those that an assessment takes as varied.
  func results(of runs: [Replication], differingIn keys: [String] = []) -> [ResultFiles.Configuration] {
    Self.names.enumerated().map { side, name in
      ResultFiles.Configuration(sides[side], settings: keys.map { ($0, name) }, name: name, replications: [runs[side]])
    }
  }
}
