import Findings
package import Reporting
package import ScenarioFiles
import SimEngine
package import TextFormats

/// The runs that a recommendation needs besides those of its comparison: the unchanged scenario, repetitions with other
/// catalogs, and stress tests.
///
/// Only their summaries and subsamples are kept.
package struct ExtraRuns: Sendable {
  package static let fileName = TableSchema.extraRuns.fileName

  package struct Run: Sendable {
    package let configuration: String
    package let stress: Stress?
    /// Identifies what the run was made from.
    package let input: String
    package var replication: Replication
  }

  package private(set) var runs: [Run] = []

  package static let subsampleColumns = TableSchema.subsamples.names

  package init() {}

  /// Reads the table of a folder, if there is one.
  package init(_ folder: ResultFolder) throws {
    guard folder.contains(Self.fileName) else { return }
    var places: [[String]: Int] = [:]
    try ResultFolder.readMetrics("\(folder.path)/\(Self.fileName)", others: ["stress", "input", "subsample"]) { row in
      let (stress, input, subsample) = (row.others[0], row.others[1], row.others[2])
      let identity = [row.run.configuration, row.run.replication, stress]
      let place = places[identity] ?? runs.count
      if place == runs.count {
        places[identity] = place
        let run = Replication(number: row.run.replication, summary: [], deviations: Table(Self.subsampleColumns))
        add(run, of: row.run.configuration, under: Stress(rawValue: stress), input: input)
      }
      if subsample.isEmpty {
        runs[place].replication.summary.append(MetricRow(row))
      } else {
        let texts = [row.key.component, row.key.metric, row.unit, subsample]
        runs[place].replication.tables[0].rows.append(texts.map { .text($0) } + [.known(row.value)])
      }
    }
  }

  package mutating func add(_ replication: Replication, of configuration: String, under stress: Stress?, input: String)
  {
    var kept = replication
    kept.timeseries = []
    kept.tables.removeAll { $0.name != PlatformResults.subsampleTableName }
    runs.append(Run(configuration: configuration, stress: stress, input: input, replication: kept))
  }

  package func replications(of configuration: String, under stress: Stress? = nil) -> [Replication] {
    runs.filter { $0.configuration == configuration && $0.stress == stress }.map(\.replication)
  }

  /// A row with a subsample has that subsample's deviation as its value.
  package func table(scenario: String) -> Table {
    var table = Table(fields: TableSchema.extraRuns.fields)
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
