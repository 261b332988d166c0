import Findings
import Glibc
import Platform
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// The billed traffic of the runs in a results folder, so that the same command with other prices simulates nothing again.
///
/// It is one hidden file beside the tables, which have all other results. The file is disposable: it is ignored if it is
/// damaged, or if another build has written it.
struct StoredTraffic {
  private static let fileName = ".traffic"
  /// By the input and the number of a run.
  private var runs: [String: JSONValue] = [:]

  init() {}

  init(in directory: OutputDirectory) {
    let path = directory.path(of: Self.fileName)
    guard let bytes = OpenedFiles.ignoring({ try? InputFile.bytes(path) }),
      let json = try? JSONText(parsing: bytes, source: path).root.value, let all = json["runs"],
      json["checksum"] == Self.checksum(of: all), case .object(let members) = all
    else { return }
    for member in members { runs[member.key] = member.value }
  }

  private static func checksum(of runs: JSONValue) -> JSONValue {
    .text(SHA256.hexadecimal(of: "\(ProcessMeasure.program()) \(runs.text())"))
  }

  mutating func add(_ replications: [Replication], of source: RunSource) {
    for run in replications {
      runs["\(source.input) \(run.number)"] = run.traffic.map {
        [
          "unpriced_input": .text(source.unpricedInput), "quantities": $0.json,
          "tables": .array(run.tables.map { .text($0.name) }),
        ]
      }
    }
  }

  /// Replaces the file of a folder whose tables have just been replaced; a failure only costs time later.
  func write(to directory: OutputDirectory) {
    let all = JSONValue.object(runs.keys.sorted().map { .init($0, runs[$0] ?? .null) })
    let json: JSONValue = ["checksum": Self.checksum(of: all), "runs": all]
    guard runs.isEmpty || (try? directory.write(json.text() + "\n", to: Self.fileName)) == nil else { return }
    unlink(directory.path(of: Self.fileName))
  }

  /// Whether a run that was made from some input differs from one of a source in its prices at most.
  func fits(_ source: RunSource, input: String, number: UInt64) -> Bool {
    input == source.input || runs["\(input) \(number)"]?["unpriced_input"] == .text(source.unpricedInput)
  }

  /// A run from the tables, at the prices of a source; `nil` if it has to be simulated again.
  func reusing(_ stored: Replication, madeFrom input: String, for source: RunSource) -> Replication? {
    var run = stored
    let entry = runs["\(input) \(run.number)"]
    run.traffic = StoredQuantities(json: entry?["quantities"])
    // The folder also has the tables that only other runs made.
    if case .array(let names)? = entry?["tables"] {
      run.tables = names.compactMap { name in stored.tables.first { $0.name == name.plainText } }
    }
    guard input != source.input else { return run }
    let scenario = source.file.scenario
    let identity = RunIdentity(seed: UInt64(scenario.seed), replication: run.number)
    guard let traffic = run.traffic,
      let priced = RepricedRun(
        traffic.values, for: scenario,
        catalog: Catalog.shared(scenario: scenario, pattern: source.file.pattern, identity: identity))
    else { return nil }
    run.summary = priced.summary(replacing: run.summary)
    for (index, table) in run.tables.enumerated() {
      run.tables[index].rows =
        switch table.name {
        case PlatformResults.billTableName: Replication.rows(priced.billTable)
        case PlatformResults.subsampleTableName:
          table.rows.replacing("deviation", by: ["metric", "subsample"], with: priced.deviations)
        case "cdn": table.rows.replacing("cost_usd", by: ["tier", "entity"], with: priced.costsByCache)
        default: table.rows
        }
    }
    return run
  }
}

extension Table {
  /// The table with new values in one column, for the rows whose cells in the key columns have one.
  fileprivate func replacing(_ column: String, by keys: [String], with values: [[String]: Double]) -> Table {
    let places = ([column] + keys).compactMap { name in columns.firstIndex { $0.name == name } }
    var table = Table(columns)
    for var row in rows {
      if let value = values[places.dropFirst().map { row[$0].plainText }] { row[places[0]] = .known(value) }
      table.append(row)
    }
    return table
  }
}
