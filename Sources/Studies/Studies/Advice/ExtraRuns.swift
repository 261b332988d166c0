import Findings
import Reporting
import SimEngine
import TextFormats

/// The runs that a recommendation needs besides those of its comparison: the unchanged scenario, repetitions with other
/// catalogs, and stress tests.
///
/// Only their summaries and subsamples are kept.
struct ExtraRuns: Sendable {
  static let fileName = "recommendation_runs.csv"

  struct Run: Sendable {
    let configuration: String
    let stress: Stress?
    /// Identifies what the run was made from.
    let input: String
    let replication: Replication
  }

  private(set) var runs: [Run] = []

  private static let subsampleColumns = ["component", "metric", "unit", "subsample", "deviation"]

  init() {}

  /// Reads the table of a folder, if there is one.
  init(_ folder: ResultFolder) throws {
    for rows in try folder.records(Self.fileName).grouped(by: "configuration", "replication", "stress") {
      let summary = rows.filter { $0["subsample"].isEmpty }.map { row in
        MetricRow(
          component: row["component"], entity: row["entity"], metric: row["metric"], unit: row["unit"],
          value: row.number("value") ?? .nan)
      }
      let deviations = rows.filter { !$0["subsample"].isEmpty }.map { row in
        ["component", "metric", "unit", "subsample", "value"].map { row[$0] }
      }
      let table = Table(Self.subsampleColumns, texts: deviations, named: Self.subsampleColumns)
      let replication = Replication(
        number: UInt64(rows[0]["replication"]) ?? 0, digest: 0, events: 0, isComplete: true, reached: .zero,
        summary: summary, timeseries: [], tables: [.init(name: PlatformResults.subsampleTableName, rows: table)])
      add(
        replication, of: rows[0]["configuration"], under: Stress(rawValue: rows[0]["stress"]), input: rows[0]["input"])
    }
  }

  mutating func add(_ replication: Replication, of configuration: String, under stress: Stress?, input: String) {
    var kept = replication
    kept.timeseries = []
    kept.tables.removeAll { $0.name != PlatformResults.subsampleTableName }
    runs.append(Run(configuration: configuration, stress: stress, input: input, replication: kept))
  }

  func replications(of configuration: String, under stress: Stress? = nil) -> [Replication] {
    runs.filter { $0.configuration == configuration && $0.stress == stress }.map(\.replication)
  }

  /// A row with a subsample has that subsample's deviation as its value.
  func table(scenario: String) -> Table {
    var table = Table(ResultFiles.identityColumns + ["stress", "input"] + ResultFiles.metricColumns + ["subsample"])
    for run in runs {
      let identity: [Table.Cell] = [
        .text(scenario), .text(run.configuration), .integer(Int64(run.replication.number)),
        .text(run.stress?.rawValue ?? ""), .text(run.input),
      ]
      for row in run.replication.summary {
        let key = [row.component, row.entity, row.metric, row.unit].map(Table.Cell.text)
        table.append(identity + key + [.known(row.value), .empty])
      }
      for row in run.replication.tables.flatMap(\.rows.rows) {
        table.append(identity + [row[0], "all", row[1], row[2], .known(Double(row[4].plainText)), row[3]])
      }
    }
    return table
  }
}
