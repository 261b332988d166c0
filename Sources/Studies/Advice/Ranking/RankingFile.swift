// ranking.csv, and the way back from the files of a comparison to its results.

package import Findings
package import Reporting
package import Runs
import ScenarioFiles
import SimEngine
package import TextFormats

extension RankedChoices {
  package static let fileName = TableSchema.ranking.fileName

  /// A row for each configuration, the best first, with the figures of the table's metrics in their own units.
  ///
  /// Bounds follow, without a rank.
  package var file: Table {
    func field(_ metric: Metric) -> TableSchema.Field {
      .number(Metrics.all.count { $0.name == metric.name } > 1 ? metric.fullName : metric.name, metric.phrase)
    }
    // The outcomes of players and of the month are in compare.csv; here they would move the columns of the settings.
    let elsewhere = fileColumns + results.playerOutcomes + results.playerDetails + Self.ofMonth.map(\.month)
    var outcomes = columns.filter { !elsewhere.contains($0) }
    let withinRun = Metrics.playback.hoursPlayed
    if outcomes.first == Metrics.people.hoursToEnd, !columns.contains(withinRun) { outcomes.insert(withinRun, at: 0) }
    var fields = TableSchema.ranking.fields + outcomes.map(field)
    fields.insert(
      contentsOf: fileColumns.map(field), at: TableSchema.ranking.names.firstIndex(of: "cure_per_month") ?? 0)
    var table = Table(fields: fields)
    let bills = figures(of: Metrics.monthlyCost.total)
    for row in rows {
      guard let number = row.number else { continue }
      let flags = [row.design == results.baseline, row.design == results.own, row.isContender]
      let identity: [Table.Cell] = [.integer(Int64(number)), .text(designs[row.design].name)]
      let verdict: [Table.Cell] = [.text(columns.first?.fullName ?? ""), .text(row.objection?.text ?? "")]
      func cells(_ metrics: [Metric]) -> [Table.Cell] {
        metrics.map { metric in
          let figure = columns.firstIndex(of: metric).map { row.figures[$0] }
          return .known(figure ?? (metric == withinRun ? figures(of: metric)[row.design] : nil))
        }
      }
      let upgrade: [Table.Cell] = [
        .known(row.upgrade.flatMap { $0.purchase == nil ? nil : $0.monthly }),
        .known(bills[row.design] + (row.upgrade?.monthly ?? 0)),
        .text(row.upgrade?.text ?? ""),
      ]
      let marks: [Table.Cell] = flags.map { .integer($0 ? 1 : 0) }
      table.append(Array([identity, marks, verdict, cells(fileColumns), upgrade, cells(outcomes)].joined()))
    }
    for bound in results.boundRows {
      let rows = bound.configurations.count < order.count ? " for " + Self.list(bound.configurations.map(number)) : ""
      var cells: [Table.Cell] = [.empty, .text(bound.name + rows), .integer(0), .integer(0), .integer(0), "", ""]
      cells += fileColumns.map { $0 == Metrics.edge.byteHitRatio ? .known(bound.byteHitRatio) : .empty }
      table.append(cells + repeatElement(.empty, count: fields.count - cells.count))
    }
    return DesignColumns(results.configurations).appended(to: table)
  }
}

extension ComparisonResults {
  /// Compares configurations of a folder over the replications that all of them have; `nil` if there are none.
  package init?(_ folder: ResultFolder, configurations described: [ResultFiles.Configuration], baseline: Int) throws {
    let names = described.map(\.name)
    let places = Dictionary(
      folder.runs.enumerated().map { ([$1.configuration, $1.replication], $0) }, uniquingKeysWith: min)
    let ofFirst: [String] = folder.runs.filter { $0.configuration == names[0] }.map(\.replication)
    let ofAll: [String] = ofFirst.filter { number in names.allSatisfy { places[[$0, number]] != nil } }
    func rank(_ number: String) -> Int { Int(number) ?? 0 }
    let numbers = ofAll.sorted { rank($0) < rank($1) }
    guard !numbers.isEmpty else { return nil }
    let summary = folder.summary
    let columns = ExtraRuns.subsampleColumns
    let subsamples = numbers.count == 1 ? try folder.records("\(PlatformResults.subsampleTableName).csv") : []
    var configurations = described
    for (index, name) in names.enumerated() {
      configurations[index].replications = numbers.map { number in
        let run = places[[name, number]] ?? 0
        let own = subsamples.filter { $0["configuration"] == name && $0["replication"] == number }
        return Replication(
          number: number,
          summary: summary.map {
            MetricRow(
              component: $0.key.component, entity: $0.key.entity, metric: $0.key.metric, unit: $0.unit,
              value: $0.values[run])
          }, deviations: Table(columns, texts: own.map { row in columns.map { row[$0] } }, named: columns))
      }
    }
    self.init(configurations: configurations, baseline: baseline)
  }

  /// Learns from stored results what their intervals hold for.
  package mutating func takeScope(scenario: JSONValue?, warnings: [RunWarning]) {
    redrawsTitles = scenario?["catalog"]?["redrawn"] == .flag(true)
    hasUnlikeSites = warnings.contains { $0.code == RunWarning.unlikeSites }
    notPlayed = warnings.filter { $0.code == RunWarning.notPlayed }
  }

  /// The comparison that was written to a folder, and what it was ranked by; `nil` for the folder of anything else.
  package static func stored(in folder: ResultFolder) throws -> (results: ComparisonResults, rankedBy: Metric?)? {
    let names = folder.configurations
    guard names.count > 1, folder.contains("compare.csv") else { return nil }
    // Earlier releases wrote no ranking; their baseline is the configuration without differences.
    let (ranking, rows) = (try folder.records(RankedChoices.fileName), try folder.records("compare.csv"))
    let compared = Set(rows.filter { $0.number("difference") != nil }.map { $0["configuration"] })
    let baseline = names.firstIndex { !compared.contains($0) } ?? 0
    let described = names.map { ResultFiles.Configuration(named: $0, in: folder.manifest) }
    guard var results = try ComparisonResults(folder, configurations: described, baseline: baseline) else { return nil }
    results.own = ranking.first { $0["is_scenario"] == "1" }.flatMap { names.firstIndex(of: $0["configuration"]) }
    let advice = try folder.records(AdviceFiles.recommendation)
    results.unchanged = advice.filter { $0["reference_is_scenario"] == "1" }
      .map { ResultFiles.Configuration(named: $0["reference"], in: folder.manifest) }
    results.extra = try ExtraRuns(folder)
    let release = folder.manifest?["tool_version"]?.plainText ?? "0.1.0"
    results.hasEarlierRanking = release.starts(with: #/0\.[0-9]\./#)
    results.ignoresViewingHours = release.starts(with: #/0\.([0-9]|1[01])\./#)
    if release.hasPrefix("0.10.") {
      for row in advice { results.storedBills[row["reference"]] = row.number("reference_cost_per_month") }
      for row in ranking {
        let ranked = row.number("ranked_cost_per_month")
        results.storedBills[row["configuration"]] = ranked.map { $0 - (row.number("cure_per_month") ?? 0) }
      }
    }
    results.backTest = try RecordBackTest(storedIn: folder)
    results.takeScope(
      scenario: folder.manifest?["scenario"], warnings: RunWarning.list(folder.manifest?["warnings"]) ?? [])
    let metric = Metrics.all.first { $0.fullName == ranking.first?["ranked_by"] }
    let usual =
      results.partCriterion ?? results.playerCriterion == nil ? results.defaultColumns : RankedChoices(results).columns
    return (results, metric == usual.first ? nil : metric)
  }
}
