import Advice
package import Findings
import Platform
package import Reporting
import Runs
package import ScenarioFiles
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
    let results = try ResultFolder(folder)
    let runs = results.runs(of: try Self.configuration(of: file, in: results))
    func value(_ component: String, _ entity: String, _ metric: String) -> Double? {
      let values = runs.compactMap { results.figure(component, metric, entity: entity)?.values[$0] }
      return Estimate(known: values).count > 0 ? Estimate(known: values).mean : nil
    }
    let run = try RunManifest.readIfIntact(in: folder)
    let scale = PlatformScale(scenario: file.scenario)
    let keptShare = value("engine", "all", "kept_share") ?? scale.keptShare
    let sites = value("engine", "all", "simulated_sites") ?? Double(scale.keptSites)
    // In exact mode the services see all sites.
    let toldSites = value("engine", "all", "told_sites") ?? sites
    // Sites differ in their viewers.
    let toldShare = toldSites == Double(scale.toldSites) ? scale.toldShare : keptShare * toldSites / sites
    let observed =
      value("cost", "all", "cost_hours").map { $0 * 3_600 }
      ?? (file.scenario.duration - file.scenario.warmup).seconds
    hasOtherViewers = run?.root["scenario"]?["viewers"].map { Self.differ($0, file.scenario.viewers) } ?? false
    // Up to release 0.9.0, folders have the counts of the sampled back end, unscaled.
    let isScaled = value("engine", "all", Metrics.engine.backEndScale.name) != nil
    let missingScale = isScaled ? nil : BackEndScale(viewers: keptShare / toldShare, members: sites / toldSites)
    lines = rows.map { row in
      let simulated = row.source?.simulated(keptShare: keptShare, toldShare: toldShare, observedSeconds: observed) {
        component, entity, metric in
        let factor = missingScale?.factor(of: Metrics.metric(component, metric)) ?? 1
        return value(component, entity, metric).map { $0 * factor }
      }
      return Line(row: row, simulated: simulated)
    }
  }

  /// The only configuration of a folder, or the one whose settings the scenario has.
  private static func configuration(of file: ScenarioFile, in folder: ResultFolder) throws -> String {
    let names = folder.configurations
    guard names.count > 1 else { return names.first ?? "" }
    let own = names.first { name in
      let settings = ResultFiles.Configuration(named: name, in: folder.manifest).settings
      let overrides = settings.filter { !$0.path.isEmpty }.map { ScenarioOverride(path: $0, value: $1, origin: name) }
      let isOwnFile = settings.allSatisfy {
        !$0.path.isEmpty || ("/" + file.path).hasSuffix("/" + $0.value) || file.path == $0.value
      }
      return isOwnFile && (try? file.with(overrides))?.equals(file) == true
    }
    guard let own else {
      throw InputError(
        InputPlace(source: folder.path), "none of its \(names.count) configurations has the settings of this scenario",
        suggestion: "choose one with --set, such as \(names[0])")
    }
    return own
  }

  /// Whether stored viewer settings differ from a scenario's; keys that were added since count with their defaults.
  private static func differ(_ stored: JSONNode, _ viewers: ViewerSettings) -> Bool {
    let decoded = try? SettingsDecoder.decode(ViewerSettings.self, from: JSONText(root: stored, source: "run.json"))
    func resolved(_ viewers: ViewerSettings) -> JSONValue {
      // A run that stored no value had no earlier viewers.
      var stated = viewers
      stated.earlier = viewers.earlier
      return ViewerSettings.settings.resolved(stated)
    }
    return decoded.map(resolved) != resolved(viewers)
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

  /// The estimates without their formulas.
  package func screen(name: String, width: Int = Screen.width()) -> Screen {
    var table = MarkedTable([.init("", .text), .init("estimate"), .init("simulated"), .init("ratio")])
    for line in lines {
      let text = MetricText(line.row.quantity, unit: line.row.unit)
      let rates = ["1/s": " a second", "1/h": " an hour"]
      func amount(_ value: Double) -> String {
        if let words = rates[text.unit] { return DisplayNumber.amount(value, "") + words }
        return text.unit == "CPU s" ? DisplayNumber.amount(value, "s") + " of CPU" : text.text(value)
      }
      let ratio = line.ratio.flatMap { $0.isFinite ? DisplayNumber.fixed($0, decimals: 2) : nil }
      table.append(
        [text.name, amount(line.row.value), line.simulated.map(amount) ?? "", ratio ?? ""].map { .init($0) })
    }
    var screen = Screen(width: width)
    screen.paragraph("\(name): the whole platform, estimated without failures")
    screen.table(table)
    screen.paragraph("--print table adds each formula, and why a run may differ.")
    return screen
  }

  private static let texts = ["quantity", "unit", "formula", "may_differ_because"]
}
