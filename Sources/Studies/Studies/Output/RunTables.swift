import Findings
import Reporting
import TextFormats

/// The CSV tables of some runs: summary.csv, timeseries.csv, cdn.csv, sessions.csv, and one for each component that has one.
struct RunTables {
  private let configurations: [ResultFiles.Configuration]
  private let scenario: String
  private let seed: UInt64
  /// The file name and the columns of each table, without those that identify the run.
  private var tables: [(name: String, columns: [String])] = [
    ("summary.csv", ["seed"] + ResultFiles.metricColumns), ("timeseries.csv", ["t_s"] + ResultFiles.metricColumns),
  ]

  init(_ configurations: [ResultFiles.Configuration], scenario: String, seed: UInt64) {
    (self.configurations, self.scenario, self.seed) = (configurations, scenario, seed)
    for table in configurations.lazy.flatMap(\.replications).flatMap(\.tables)
    where !names.contains("\(table.name).csv") {
      tables.append(("\(table.name).csv", table.rows.columns.map(\.name)))
    }
  }

  /// The names of the files.
  var names: [String] { tables.map(\.name) }

  /// Writes one of the tables.
  func write(_ name: String, to output: any ByteOutput) throws(FileError) {
    let columns = ResultFiles.identityColumns + (tables.first { $0.name == name }?.columns ?? [])
    var writer = TableWriter(Table(columns).columns, as: .csv, to: output)
    for configuration in configurations {
      for replication in configuration.replications {
        guard let rows = rows(name, of: replication, seed: configuration.seed ?? seed) else { continue }
        try writer.rows(
          of: rows, after: [.text(scenario), .text(configuration.name), .integer(Int64(replication.number))])
      }
    }
    try writer.end()
  }

  private func rows(_ name: String, of replication: Replication, seed: UInt64) -> Table? {
    switch name {
    case "summary.csv": ResultFiles.rows(replication.summary, leading: ["seed"]) { row, _ in row.append(seed) }
    case "timeseries.csv":
      ResultFiles.rows(replication.timeseries, leading: ["t_s"]) { row, metric in row.append(known: metric.timeS) }
    default: replication.tables.first { "\($0.name).csv" == name }?.rows
    }
  }
}
