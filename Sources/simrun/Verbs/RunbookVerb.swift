import Advice
import CommandSupport
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import Studies
import TextFormats

/// `simrun runbook SCENARIO`: the worst faults of a platform, and what to do in each.
enum RunbookVerb {
  /// From ten seconds to three hours, in nanoseconds.
  private static let lengths: ClosedRange<Int64> = 10_000_000_000...10_800_000_000_000

  static let verb = Verb(
    "runbook", "Rank the faults of every part, and say what to do in each.",
    discussion: """
      Each site, region, vendor, cache, origin, encoder and service goes down, becomes slow, returns errors and loses \
      capacity, one fault at a time and at its busiest time. The parts are ranked by the viewing hours lost. For each \
      worst fault, it tries a drain or a bypass, a cap on the bit rate, and a health check. The scenario's own failures \
      and actions are left out. Writes runbook.csv, faults.csv, run.json and report.html, which has a card for each part.
      """,
    operands: [Operand("SCENARIO", "A scenario file.", completion: .file)],
    options: [
      .value("for", "DURATION", "How long each fault lasts; 10 min by default."),
      .value("react", "DURATION", "The time until a person acts; 2 min by default."),
      .repeated("only", "NAME", "Fail only this part, with all faults; it has the name that what-if --outage takes."),
    ] + ScenarioOptions.options.filter { !["until", "exact"].contains($0.name) } + [
      .value("out", "DIR", short: "o", completion: .folder, "Output folder; reports/NAME-runbook by default."),
      ForceOption.folder, .flag("no-html", "No report.html and no chart."),
      .flag("quiet", short: "q", "No progress and no summary."), SummaryOption.verbose,
    ],
    examples: [
      Example("simrun init brownout && simrun runbook brownout.json", "Review a live final at two vendors."),
      Example(
        "simrun runbook brownout.json --only elm --for 30min --react 5min", "One vendor, with a slower reaction."),
    ], action: run)

  @Sendable static func run(_ commandLine: Invocation) throws -> ExitStatus {
    var given = commandLine.omitting(ScenarioOptions.options)
    try SummaryOption.begin(given)
    let path = given.required("SCENARIO")
    let written = try WhatIfVerb.read(path, given).scenario
    var settings = RunbookStudy.settingsWithoutTrouble(of: written)
    let statesSlice = try given.assignments("set").contains { $0.path.hasPrefix("scale") }
    if !statesSlice, let slice = RunbookStudy.settingOfSlice(of: written, with: given.texts("only")) {
      settings.append(slice)
    }
    for setting in settings { given = given.adding("set", setting) }
    let (today, invocation) = try WhatIfVerb.readAsCacheRun(path, given)
    var study = RunbookStudy(today)
    study.only = given.texts("only")
    study.scenarioArguments = ScenarioOptions.arguments(given)
    if let length = try given.quantity("for", .duration, in: lengths) { study.length = .nanoseconds(length) }
    if let reaction = try given.quantity("react", .duration, in: 0...lengths.upperBound) {
      study.reaction = .nanoseconds(reaction)
    }
    guard study.reaction < study.length else {
      let times = [study.length, study.reaction].map { DisplayNumber.duration($0.seconds) }
      throw given.error(
        "the faults end after \(times[0]), and a person acts only after \(times[1])",
        suggestion: "shorten --react, or lengthen --for")
    }
    // The faults use these keys even where a run of the scenario would not.
    ScenarioOptions.warnOfUnusedOverrides(in: [today], checksKeys: false)
    let finished = try StudyOptions.run(
      .runbook, named: "\(today.scenario.name)-runbook", invocation, study: study.run(on:writer:))
    guard let (runbook, folder, _) = finished else { return .interrupted }
    if invocation.flag("quiet") {
      runbook.warnings.show()
    } else {
      SummaryOption.show(runbook.screen(isVerbose: invocation.flag("verbose")), folder: folder, invocation)
    }
    return .success
  }
}
