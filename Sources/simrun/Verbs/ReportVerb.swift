import Advice
import CommandSupport
import Findings
import Reporting
import Runs
import Studies
import TextFormats

/// `simrun report DIR`: the page of a results folder, made again from its files.
enum ReportVerb {
  static let verb = Verb(
    "report", "Regenerate the report page of a results folder.",
    discussion: """
      Reads run.json and the tables of a run or a comparison, and writes report.html and charts/*.svg beside \
      them. The curves of further folders are drawn over those of the first. Nothing is simulated. For a folder of \
      what-if, headroom or runbook, it names the command that remakes the page.
      """,
    operands: [
      Operand("DIR", "A results folder, and others to overlay.", count: 1...6, completion: .folder)
    ],
    options: [ForceOption.folder],
    examples: [
      Example("simrun report reports/peak", "Regenerate the page, for example after an upgrade."),
      Example("simrun report reports/new reports/peak", "Overlay two runs."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let paths = invocation.operands("DIR")
    for (index, path) in paths.enumerated() {
      // The runs of what-if can be drawn over those of another folder.
      try refuse(index == 0 ? ["what-if", "headroom", "runbook"] : ["headroom", "runbook"], in: path, invocation)
    }
    let folders = try paths.map { try ResultFolder($0) }
    let currency = try Currency(commonTo: folders)
    let directory = try OutputDirectory(folders[0].path)
    try directory.replacePage(in: currency) { stage in
      if folders.count == 1, let report = try comparison(in: folders[0]) {
        try report.write(to: stage)
      } else {
        try RunReport(folders[0], below: Array(folders.dropFirst())).write(to: stage)
      }
    }
    folders[0].warnings.show()
    printText(directory.path(of: "report.html"))
    return .success
  }

  /// Refuses the folder of a command whose page needs more than its tables, and says how to make that page again.
  private static func refuse(_ verbs: [String], in path: String, _ invocation: Invocation) throws {
    // A killed command may have left its run.json in the hidden folder of new files.
    try OutputDirectory.recover(path)
    let files = Set(OutputDirectory.files(at: path))
    var arguments: [String] = []
    if files.contains("headroom.csv") { arguments = ["headroom", "SCENARIO", "--out", path] }
    if files.isSuperset(of: WhatIfStudy.scenarioNames) {
      arguments = ["what-if"] + WhatIfStudy.scenarioNames.map { "\(path)/\($0)" } + ["--out", "DIR"]
    }
    if case .array(let stored)? = try RunManifest.readIfIntact(in: path)?.root.value["argv"] {
      arguments = stored.map(\.plainText).filter { $0 != "--no-html" }
    }
    guard let verb = arguments.first, verbs.contains(verb) else { return }
    throw invocation.error(
      "the page of \(verb) cannot be made from the tables in \(path)",
      suggestion: "this command remakes it: \(ArgumentLine.text(["simrun"] + arguments))")
  }

  /// The page of a comparison, with the options that it was made with; `nil` for the folder of a run.
  private static func comparison(in folder: ResultFolder) throws -> CompareReport? {
    guard let (results, storedRank) = try ComparisonResults.stored(in: folder) else { return nil }
    var (shown, rank) = ([Metric](), storedRank)
    if case .array(let arguments)? = folder.manifest?["argv"],
      case .run(let invocation)? = try? Simrun.table.parse(arguments.map(\.plainText)), invocation.verb == ["compare"]
    {
      shown = try (CompareVerb.metrics(invocation) ?? []).filter(results.contains)
      rank = try CompareVerb.rank(invocation)
    }
    // A sweep that an earlier release collected has its scenario only in the folders of its runs.
    let manifest = try folder.manifest ?? SweepDesign.firstManifest(in: folder.path)
    return CompareReport(
      results, choices: RankedChoices(results, metrics: shown, rankedBy: rank),
      name: manifest?["scenario_name"]?.plainText ?? "sweep", scenario: manifest?["scenario"], folder: folder,
      metrics: shown.isEmpty ? results.firstMetrics : shown)
  }
}
