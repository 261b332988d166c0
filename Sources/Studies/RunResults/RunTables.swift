import Findings
package import Reporting
import Scenarios
import SimEngine
package import TextFormats

/// The CSV tables of some runs: summary.csv, timeseries.csv, cdn.csv, sessions.csv, and one for each component that has one.
package struct RunTables {
  private let configurations: [ResultFiles.Configuration]
  private let scenario: String
  private let seed: UInt64
  /// The file name and the columns of each table, without those that identify the run.
  private var tables: [(name: String, columns: [String])] = [
    ("summary.csv", TableSchema.summary.names), ("timeseries.csv", TableSchema.timeseries.names),
  ]

  package init(_ configurations: [ResultFiles.Configuration], scenario: String, seed: UInt64) {
    (self.configurations, self.scenario, self.seed) = (configurations, scenario, seed)
    for table in configurations.lazy.flatMap(\.replications).flatMap(\.tables)
    where !names.contains("\(table.name).csv") {
      tables.append(("\(table.name).csv", table.rows.columns.map(\.name)))
    }
  }

  /// The names of the files.
  package var names: [String] { tables.map(\.name) }

  /// Writes one of the tables.
  package func write(_ name: String, to output: any ByteOutput) throws(FileError) {
    let columns = ResultFiles.identityColumns + (tables.first { $0.name == name }?.columns ?? [])
    var writer = TableWriter(Table(columns).columns, as: .csv, to: output)
    for configuration in configurations {
      for replication in configuration.replications {
        guard let rows = rows(name, of: replication, in: configuration) else { continue }
        try writer.rows(
          of: rows, after: [.text(scenario), .text(configuration.name), .integer(Int64(replication.number))])
      }
    }
    try writer.end()
  }

  private func rows(_ name: String, of replication: Replication, in configuration: ResultFiles.Configuration) -> Table?
  {
    let seed = configuration.seed ?? seed
    return switch name {
    case "summary.csv": ResultFiles.rows(replication.summary, leading: ["seed"]) { row, _ in row.append(seed) }
    case "timeseries.csv":
      Table(series: replication.timeseries, fields: TableSchema.timeseries.fields, calendar: configuration.calendar)
    default: replication.tables.first { "\($0.name).csv" == name }?.rows
    }
  }

  /// Writes each table to its file, and returns their names.
  package func write(to folder: OutputDirectory, jobs: Int = 1) throws -> [String] {
    let outcomes = names.map(jobs: jobs) { name in
      Result {
        let file = try folder.file(name)
        try write(name, to: file)
        try file.commit()
      }
    }
    for outcome in outcomes { try outcome.get() }
    return names
  }
}

extension ResultFolder {
  /// Opens the folder that some runs have just been written to, without parsing their metrics again.
  package init(_ folder: OutputDirectory, title: String, holding configurations: [ResultFiles.Configuration]) throws {
    try self.init(folder.path, title: title) { isSeries, add in
      for configuration in configurations {
        for replication in configuration.replications {
          let run = Run(configuration: configuration.name, replication: "\(replication.number)")
          for row in isSeries ? replication.timeseries : replication.summary {
            add(
              .init(
                run: run, key: Key(row), unit: row.unit, value: row.value.isFinite ? row.value : .nan, time: row.timeS))
          }
        }
      }
    }
  }
}
