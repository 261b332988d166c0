import Advice
import PageLayout
import Platform
import Reporting
import Runs
import ScenarioFiles
import TextFormats

/// report.html of `simrun runbook`: a bar for each part, and a card for each harmful one.
struct RunbookReport {
  let runbook: Runbook
  /// That of the scenario.
  let name: String
  /// The runs of each fault, by the value of `--outage`.
  let results: [String: Drill.Result]

  /// - Parameter title: the path that the folder will have.
  func write(to directory: OutputDirectory, title: String) throws {
    let overview = Picture(
      "runbook", "The viewing hours that the worst fault of each part loses", runbook.chart,
      data: [Runbook.schema.fileName])
    let table: [ReportPage.Item] =
      runbook.harmfulEntries.isEmpty ? [] : [.markedTable(runbook.table), .remark(Self.key)]
    let opening = [.lead(runbook.sentence), .picture(overview)] + table + [.facts(runbook.facts)]
    var sections = [ReportPage.Section("", opening + runbook.warnings.pageItems())]
    var pictures = [overview]
    for (rank, entry) in runbook.harmfulEntries.enumerated() {
      guard let result = results[entry.worst.outage], let last = result.stage.files.last else { continue }
      let ranking = entry.worst.ranking
      let runs = try ResultFolder(directory, title: title, holding: result.sides)
      let chart = RemedyReport(ranking: ranking, folder: runs, scenario: last.scenario).chart
      let picture = Picture("part-\(rank + 1)", "What viewers see", chart, data: [Runbook.faultSchema.fileName])
      let card = runbook.card(of: entry)
      var remedies = ranking.table
      remedies.isNarrow = false
      var section = ReportPage.Section(
        "\(rank + 1) \(card.title)", [.facts(card.facts), .markedTable(remedies), .picture(picture)])
      section.isCard = true
      sections.append(section)
      pictures.append(picture)
    }
    let folder = try ResultFolder(directory, title: title, holding: [])
    sections.append(.init("Files", [.links(DataPackage.simulation.links(to: folder.contains))], isFolded: true))
    let page = ReportPage(title: "\(name): runbook", identity: WhatIfReport.identity(of: folder), sections: sections)
    try ReportFiles.write(page, pictures.map(ReportFiles.NamedChart.init), to: directory)
  }

  private static let key =
    "\"Per min\" is the mean loss of each minute that the action comes later, or else that the fault lasts. \"Bit rate\" is the largest fall of the platform's mean in "
    + "any fault of the part. A part survives the delay and the share of errors that lose under 1 % of its viewing hours."
}
