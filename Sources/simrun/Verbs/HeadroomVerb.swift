import CommandSupport
import Reporting
import ScenarioFiles
import Scenarios
import Studies
import TextFormats

/// `simrun headroom SCENARIO`: the ports, servers and disks that a platform needs for a failure.
enum HeadroomVerb {
  static let verb = Verb(
    "headroom", "Size ports, servers, disks and vendors for any single failure.",
    discussion: """
      Simulates the caches of the scenario, without players. Then each site, cache and vendor fails in turn \
      at the peak of the week or record, its traffic moves as cdn.steering and the vendors' shares say, and a site returns with an empty disk. \
      It says how many concurrent viewers fit, today and with the worst part down. \
      If several sites of the scenario fail at once, it also says what their neighbours would need. \
      Writes headroom.csv (links), failures.csv, \
      additions.txt (the advice as --set options), run.json and report.html.
      """,
    operands: [Operand("SCENARIO", "A scenario file.", completion: .file)],
    options: ScenarioOptions.options.filter { $0.name != ScenarioOptions.exact.name } + ScenarioOptions.capacity + [
      .value(
        "growth", "RATE",
        "Yearly growth of the audience, such as 30%. Lists the ports, servers and disks to buy in each month of "
          + "three years to stay within the target (growth.csv), and each month's bill (growth_bill.csv)."),
      .value("out", "DIR", short: "o", completion: .folder, "Output folder; reports/NAME-headroom by default."),
      ForceOption.folder,
      .choice("format", TableFormat.allCases.map(\.rawValue), short: "f", "Print the table of links in this format."),
      .flag("no-html", "No report.html and no chart."),
      .flag("quiet", short: "q", "No progress and no summary."), SummaryOption.verbose,
    ],
    examples: [
      Example("simrun init europe && simrun headroom europe.json", "What 40 sites need to stay within 80 %."),
      Example(
        "simrun headroom europe.json --target 0.9 --set cdn.edge.sites.lille.link=40Gbit/s",
        "A tighter target, with one link already enlarged."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    try SummaryOption.begin(invocation)
    let (file, note) = try HeadroomStudy.widened(
      ScenarioOptions.file(
        invocation, isExact: false, isVaried: true, with: ScenarioOptions.capacityOverrides(invocation)))
    if let note { complain(SummaryOption.wrapped("simrun: \(note)")) }
    // The analysis uses these keys even where a run of the scenario would not.
    ScenarioOptions.warnOfUnusedOverrides(
      in: [file], except: ["cdn.steering", "cdn.overflow", "cdn.providers", "live"])
    let isQuiet = invocation.flag("quiet")
    let growth = try invocation.measure("growth", .fraction, in: 0.001...4)
    let finished = try StudyOptions.run(.headroom, named: "\(file.scenario.name)-headroom", invocation) {
      scheduler, writer in
      try writer.check()
      let study = try HeadroomStudy(file, growth: growth, on: scheduler)
      try study.write(with: writer)
      return study
    }
    guard let (study, folder, _) = finished else { return .interrupted }
    if let format = invocation.text("format").flatMap(TableFormat.init(rawValue:)) {
      try OutputFormat.show(study.linkTable, as: format)
    } else if !isQuiet {
      let screen = HeadroomReport(study).screen(isVerbose: invocation.flag("verbose"))
      SummaryOption.show(screen, folder: folder, invocation)
    }
    if isQuiet || invocation.isGiven("format") { study.warnings.show() }
    return .success
  }
}
