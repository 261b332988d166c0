import Findings
import Platform
package import Reporting
import Runs
package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// placement.csv: the files that each site adds, keeps and removes in the coming night.
package struct PlacementPlan {
  package static let (fileName, option) = ("placement.csv", "placement-plan")
  static let label = "Placement"

  /// `nil` for a large platform whose plan was not requested.
  private var night: ComingNight?

  /// Beyond about so many files, the plan is made only on request; one of generated titles is only an example.
  private static let mostFiles = (listed: 300_000.0, generated: 50_000.0)

  package static func exists(for file: ScenarioFile) -> Bool {
    file.scenario.hasPlacementPlan && ViewerSample.expectedSessions(file.scenario) > 0
  }

  /// `nil` unless the scenario places titles once a day.
  ///
  /// - Throws: `Interrupted`.
  package init?(_ file: ScenarioFile, isRequested: Bool) throws {
    let scenario = file.scenario
    guard Self.exists(for: file) else { return nil }
    let catalog = file.catalog
    let files = Double(catalog.titleCount * catalog.encode(ofTitle: 0).meanRates.count)
    let share = Double(scenario.cdn.edge.typicalDiskBytes) / catalog.meanSegmentBytes / Double(catalog.segmentCount)
    let limit = scenario.catalog.listed.isEmpty ? Self.mostFiles.generated : Self.mostFiles.listed
    guard isRequested || files * min(1, share) * Double(scenario.simulatedEdgeSites) <= limit else { return }
    night = try ComingNight(after: scenario, pattern: file.pattern, identity: RunIdentity(seed: UInt64(scenario.seed)))
    {
      !Interruption.requested
    }
    try Interruption.check()
  }

  package var fact: Fact {
    Fact(
      Self.label,
      night == nil
        ? "--\(Self.option) lists each site's files for the coming night"
        : "\(Self.fileName) lists each site's files for the coming night")
  }

  package func write(to folder: OutputDirectory) throws {
    guard let night else { return }
    let empty = Table(fields: TableSchema.placement.fields)
    let output = try folder.file(Self.fileName)
    var writer = TableWriter(empty.columns, as: .csv, to: output)
    for (site, name) in night.siteNames.enumerated() {
      var rows = empty
      for file in night.files(ofSite: site) {
        rows.append(name)
        rows.append(file.title)
        rows.append(file.rendition)
        rows.append(file.bytes)
        rows.append(file.action.rawValue)
        rows.append(Int64(file.server))
        rows.endRow()
      }
      try writer.rows(of: rows, after: [])
    }
    try writer.end()
    try output.commit()
  }
}
