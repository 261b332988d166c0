package import Findings
package import Reporting
import SimEngine
package import TextFormats

/// Replications that are read back from CSV tables.
package struct StoredReplications {
  private var kept: [String: [UInt64: Replication]] = [:]

  /// The replications of some entries of run.json, still without rows.
  package init(_ entries: [RunManifest.Run] = []) {
    for entry in entries {
      kept[entry.configuration, default: [:]][entry.replication] = Replication(
        number: entry.replication, digest: entry.digest, events: entry.events, isComplete: true,
        reached: .zero + SimDuration(nanoseconds: entry.reachedNs), summary: [], timeseries: [], tables: [])
    }
  }

  package subscript(configuration: String, replication: Int) -> Replication? {
    get { kept[configuration]?[UInt64(replication)] }
    set { kept[configuration, default: [:]][UInt64(replication)] = newValue }
  }

  /// Gives each row of a table to the replication that it belongs to.
  package mutating func read(_ file: String, _ input: TextInput) throws {
    let name = String(file.prefix { $0 != "." })
    if name == "summary" || name == "timeseries" {
      return try MetricReader.read(input, source: file, isSeries: name == "timeseries") { row in
        guard let number = UInt64(row.run.replication) else { return }
        let rows = row.time == nil ? \Replication.summary : \Replication.timeseries
        kept[row.run.configuration]?[number]?[keyPath: rows].append(MetricRow(row))
      }
    }
    let identity = ResultFiles.identityColumns
    let reader = try TableReader(input, columns: identity)
    guard reader.header.names.starts(with: identity) else {
      throw InputError(InputPlace(source: file, line: 1), "this is not a results table")
    }
    let columns = Array(reader.header.names.dropFirst(identity.count))
    while let row = try reader.next() {
      let configuration = row[1]
      guard let number = UInt64(row[2]), var replication = kept[configuration]?[number] else { continue }
      kept[configuration]?[number] = nil
      if replication.tables.last?.name != name {
        replication.tables.append(Replication.NamedTable(name: name, rows: Table(columns)))
      }
      // As text, so that they are written again as they were.
      replication.tables[replication.tables.count - 1].rows.append(
        row.texts.dropFirst(identity.count).map { .text($0) })
      kept[configuration]?[number] = replication
    }
    // A table without rows for a replication is still one of its tables.
    for configuration in kept.keys.sorted() {
      for number in (kept[configuration] ?? [:]).keys.sorted()
      where kept[configuration]?[number]?.tables.last?.name != name {
        kept[configuration]?[number]?.tables.append(Replication.NamedTable(name: name, rows: Table(columns)))
      }
    }
  }
}

extension MetricRow {
  package init(_ row: MetricReader.Row) {
    self.init(
      component: row.key.component, entity: row.key.entity, metric: row.key.metric, unit: row.unit, value: row.value,
      timeS: row.time)
  }
}

extension Replication {
  /// A stored run of which only the summary and the deviations of its subsamples are needed.
  package init(number: String, summary: [MetricRow], deviations: Table) {
    self.init(
      number: UInt64(number) ?? 0, digest: 0, events: 0, isComplete: true, reached: .zero, summary: summary,
      timeseries: [], tables: [.init(name: PlatformResults.subsampleTableName, rows: deviations)])
  }
}
