import Findings
import Reporting
import SimEngine
import TextFormats

/// The runs that a recommendation needs besides those of its comparison: the unchanged scenario, repetitions with other
/// catalogs, and stress tests.
///
/// Only their summaries and subsamples are kept.
struct ExtraRuns: Sendable {
  static let fileName = TableSchema.extraRuns.fileName

  struct Run: Sendable {
    let configuration: String
    let stress: Stress?
    /// Identifies what the run was made from.
    let input: String
    var replication: Replication
  }

  private(set) var runs: [Run] = []

  static let subsampleColumns = TableSchema.subsamples.names

  init() {}

  /// Reads the table of a folder, if there is one.
  init(_ folder: ResultFolder) throws {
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
