package import Findings
import Platform
import Reporting
import Scenarios
import SimEngine
package import TextFormats

/// The back of the envelope of a scenario, beside what a run of it found.
package struct ExplainStudy {
  /// A row of the explanation with the simulated value, if there is one.
  package struct Line: Sendable {
    /// The estimate.
    package let row: ExplanationRow
    /// The simulated value for the whole platform.
    package let simulated: Double?

    /// Simulated over estimated.
    package var ratio: Double? { simulated.map { $0 / row.value } }
  }

  /// The lines, from users to hardware.
  package let lines: [Line]
  /// Whether the run beside it had other viewers than the scenario.
  package let hasOtherViewers: Bool

  /// Explains a scenario, beside the results in a folder if one is given.
  ///
  /// Values of several replications are averaged.
  ///
  /// - Throws: `InputError` where the scenario has no platform; `FileError` or `InputError` where the folder holds no readable
  ///   summary.csv.
  package init(_ file: ScenarioFile, against folder: String?) throws {
    guard file.scenario.kind == .platform else {
      throw InputError(
        InputPlace(source: file.path, path: "kind"),
        "estimates are computed from the viewers, and a cluster-only scenario has none",
        suggestion: ArgumentLine.text(["simrun", ArgumentLine.operand(file.path)]) + " simulates it")
    }
    let rows = Explanation(scenario: file.scenario, pattern: file.pattern, sample: file.viewerSample).rows
    guard let folder else {
      (lines, hasOtherViewers) = (rows.map { Line(row: $0, simulated: nil) }, false)
      return
    }
    try OutputDirectory.recover(folder)
    let run = try RunManifest.readIfIntact(in: folder)
    let summary = try Summary(path: folder + "/summary.csv")
    let scale = PlatformScale(scenario: file.scenario)
    let keptShare = summary.value("engine", "all", "kept_share") ?? scale.keptShare
    let sites = summary.value("engine", "all", "simulated_sites") ?? Double(scale.keptSites)
    // A run whose viewers take turns tells the services of all of them.
    let toldSites = summary.value("engine", "all", "told_sites") ?? sites
    // Sites differ in their viewers.
    let toldShare = toldSites == Double(scale.toldSites) ? scale.toldShare : keptShare * toldSites / sites
    let observed =
      summary.value("cost", "all", "cost_hours").map { $0 * 3_600 }
      ?? (file.scenario.duration - file.scenario.warmup).seconds
    hasOtherViewers = run?.root["scenario"]?["viewers"].map { Self.differ($0, file.scenario.viewers) } ?? false
    lines = rows.map { row in
      let simulated = row.source?.simulated(
        keptShare: keptShare, toldShare: toldShare, observedSeconds: observed,
        value: summary.value)
      return Line(row: row, simulated: simulated)
    }
  }

  /// Whether stored viewer settings differ from a scenario's; keys that were added since count with their defaults.
  private static func differ(_ stored: JSONNode, _ viewers: ViewerSettings) -> Bool {
    let decoded = try? SettingsDecoder.decode(ViewerSettings.self, from: JSONText(root: stored, source: "run.json"))
    return decoded.map(ViewerSettings.settings.resolved) != ViewerSettings.settings.resolved(viewers)
  }

  /// As a table: with `simulated` and `ratio` where a run was given.
  package func table(withRun: Bool) -> Table {
    var columns = ["quantity", "estimate"]
    if withRun { columns += ["simulated", "ratio"] }
    var table = Table(columns + ["unit", "formula", "may_differ_because"], text: Self.texts)
    for line in lines {
      var cells: [Table.Cell] = [.text(line.row.quantity), .number(line.row.value)]
      if withRun {
        cells.append(line.simulated.map { .number($0) } ?? .empty)
        cells.append(line.ratio.map { .number($0) } ?? .empty)
      }
      cells.append(.text(line.row.unit))
      cells.append(.text(line.row.formula))
      cells.append(.text(line.row.caution))
      table.append(cells)
    }
    return table
  }

  private static let texts = ["quantity", "unit", "formula", "may_differ_because"]
}

/// The values of a summary.csv, each averaged over the runs in it.
private struct Summary {
  private var values: [String: (sum: Double, count: Int)] = [:]

  init(path: String) throws {
    let names = ["component", "entity", "metric", "value"]
    let reader = try TableReader(TextInput(path: path), columns: names)
    let columns = try reader.header.find(names, others: .ignore).required
    while let row = try reader.next() {
      // Where nothing was observed the field is empty.
      guard let value = Double(try row.quantity(columns[3])) else { continue }
      let key = Self.key(row[columns[0]], row[columns[1]], row[columns[2]])
      values[key, default: (0, 0)].sum += value
      values[key, default: (0, 0)].count += 1
    }
  }

  func value(_ component: String, _ entity: String, _ metric: String) -> Double? {
    values[Self.key(component, entity, metric)].map { $0.sum / Double($0.count) }
  }

  private static func key(_ component: String, _ entity: String, _ metric: String) -> String {
    "\(component)\n\(entity)\n\(metric)"
  }
}
