import Findings
import Reporting
import SimEngine
import TextFormats

/// Replications that are read back from CSV tables.
struct StoredReplications {
  private var kept: [String: [UInt64: Replication]] = [:]

  /// The replications of some entries of run.json, still without rows.
  init(_ entries: [RunManifest.Run] = []) {
    for entry in entries {
      kept[entry.configuration, default: [:]][entry.replication] = Replication(
        number: entry.replication, digest: entry.digest, events: entry.events, isComplete: true,
        reached: .zero + SimDuration(nanoseconds: entry.reachedNs), summary: [], timeseries: [], tables: [])
    }
  }

  subscript(configuration: String, replication: Int) -> Replication? { kept[configuration]?[UInt64(replication)] }

  /// Gives each row of a table to the replication that it belongs to.
  mutating func read(_ file: String, _ input: TextInput) throws {
    let identity = ResultFiles.identityColumns
    let reader = try TableReader(input, columns: identity)
    guard reader.header.names.starts(with: identity) else {
      throw InputError(InputPlace(source: file, line: 1), "this is not a results table")
    }
    let columns = Array(reader.header.names.dropFirst(identity.count))
    let name = String(file.prefix { $0 != "." })
    while let row = try reader.next() {
      let configuration = row[1]
      guard let number = UInt64(row[2]), var replication = kept[configuration]?[number] else { continue }
      kept[configuration]?[number] = nil
      switch name {
      case "summary": replication.summary.append(try metric(row, from: 4, at: nil))
      case "timeseries": replication.timeseries.append(try metric(row, from: 4, at: 3))
      default:
        if replication.tables.last?.name != name {
          replication.tables.append(Replication.NamedTable(name: name, rows: Table(columns)))
        }
        // As text, so that they are written again as they were.
        replication.tables[replication.tables.count - 1].rows.append(
          row.texts.dropFirst(identity.count).map { .text($0) })
      }
      kept[configuration]?[number] = replication
    }
    // A table without rows for a replication is still one of its tables.
    guard name != "summary", name != "timeseries" else { return }
    for configuration in kept.keys.sorted() {
      for number in (kept[configuration] ?? [:]).keys.sorted()
      where kept[configuration]?[number]?.tables.last?.name != name {
        kept[configuration]?[number]?.tables.append(Replication.NamedTable(name: name, rows: Table(columns)))
      }
    }
  }

  private func metric(_ row: CSVRow, from first: Int, at time: Int?) throws -> MetricRow {
    MetricRow(
      component: row[first], entity: row[first + 1], metric: row[first + 2], unit: row[first + 3],
      value: row[first + 4].isEmpty ? .nan : try row.double(first + 4), timeS: try time.map { try row.double($0) })
  }
}
