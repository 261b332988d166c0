import Advice
package import Findings
package import Reporting
import Runs
import TextFormats

/// datapackage.json, which describes the CSV files of a results folder in the format of Frictionless Data.
package struct DataPackage: Sendable {
  package static let fileName = OutputDirectory.descriptionName

  /// The tables that a folder may have, the most useful first.
  package let tables: [TableSchema]
  private let name: String
  private let description: String

  package init(
    _ tables: [TableSchema], name: String = OutputDirectory.packageName,
    description: String = "Results of simrun. An empty field was not simulated or not observed."
  ) {
    (self.tables, self.name, self.description) = (tables, name, description)
  }

  /// The tables of runs, comparisons, sweeps and `headroom`.
  package static let simulation: DataPackage = {
    let answers: [TableSchema] = [
      .ranking, AdviceFiles.recommendationSchema, .compare, Savings.schema, .headroom, .failures, GrowthReport.schema,
      GrowthReport.billSchema, .find, RunDifference.schema, RunDifference.playedSchema, RemedyRanking.schema,
      Runbook.schema, Runbook.faultSchema,
    ]
    let ofRuns: [TableSchema] = [
      .summary, .timeseries, .bill, .clusterEvents, .ingest, CacheTable.schema, SessionTables.sessions, .audience,
      .incidents, .effects, .causes, .healthChecks, .popularity, .sites, .hotTitles, SessionTables.requests, .frames,
      .frameStages,
      .serviceEvents, .subsamples, .load, .clusterSlots, .clusterReplies, .sessionTrace, .incidentSeries,
    ]
    let others: [TableSchema] = [
      Deployment.schema, .placement, .breakEven, .stress, .extraRuns, .baseline, .against, .againstSeries,
      .againstParameters, RecordBackTest.schema,
    ]
    let identified = ofRuns.map {
      TableSchema($0.name, $0.title, notes: $0.notes, fields: TableSchema.runKey + $0.fields)
    }
    return DataPackage(answers + identified + others)
  }()

  /// Writes the description of the tables in a folder of new files.
  ///
  /// - Parameter result: the folder whose tables the new files are added to.
  package func write(
    to folder: OutputDirectory, besides result: OutputDirectory? = nil, in currency: Currency = .dollar
  ) throws {
    var resources: [JSONValue] = []
    for table in tables {
      let isKept = result?.areUnchanged([table.fileName]) == true
      guard let source = folder.contains(table.fileName) ? folder : isKept ? result : nil else { continue }
      resources.append(try Self.resource(table, at: source.path(of: table.fileName), in: currency))
    }
    guard !resources.isEmpty else { return }
    let descriptor: JSONValue = [
      "profile": "tabular-data-package", "name": .text(name),
      "description": .text("\(description) Shares and ratios are fractions."),
      "resources": .array(resources),
    ]
    try folder.write(descriptor.text(indented: true) + "\n", to: Self.fileName)
  }

  /// The links of a page to those tables that its folder has, and to their description.
  package func links(to isPresent: (String) -> Bool) -> [(file: String, meaning: String)] {
    tables.filter { isPresent($0.fileName) }.map { (file: $0.fileName, meaning: $0.title) }
      + [(file: Self.fileName, meaning: "the type, unit and meaning of every column")]
  }

  /// A section of the reference.
  package func markdown(title: String) -> String {
    let sections = tables.map { table in
      let rows = table.fields.map { "| `\($0.name)` | \($0.kind.rawValue) | \($0.unit) | \($0.meaning) |\n" }
      return "### \(table.fileName)\n\n\(Self.description(of: table))\n\n"
        + "| Column | Type | Unit | Meaning |\n|---|---|---|---|\n\(rows.joined())"
    }
    return (["## \(title)\n"] + sections).joined(separator: "\n")
  }

  private static func description(of table: TableSchema) -> String {
    sentence(table.title) + (table.notes.isEmpty ? "" : " " + table.notes)
  }

  private static func sentence(_ phrase: String) -> String { phrase.prefix(1).uppercased() + phrase.dropFirst() + "." }

  private static func resource(_ table: TableSchema, at path: String, in currency: Currency) throws -> JSONValue {
    let fields = try fields(of: table, at: path).map { field -> JSONValue in
      [
        "name": .text(field.name), "type": .text(field.kind.rawValue),
        "unit": .text(currency.unit(field.unit)), "description": .text(field.meaning),
      ]
    }
    return [
      "profile": "tabular-data-resource", "name": .text(table.name), "path": .text(table.fileName),
      "description": .text(description(of: table)), "format": "csv", "mediatype": "text/csv", "encoding": "utf-8",
      "dialect": ["delimiter": ",", "quoteChar": "\"", "doubleQuote": .flag(true), "skipInitialSpace": .flag(false)],
      "schema": ["fields": .array(fields)],
    ]
  }

  /// The columns of a file: the declared ones, the ranked metrics among them, and the varied keys after them.
  private static func fields(of table: TableSchema, at path: String) throws -> [TableSchema.Field] {
    let known = Set(table.names.map(TableLayout.key))
    let hints = TableLayout.Hints(delimiter: UInt8(ascii: ","), isKnown: known.contains)
    let reader = try TableReader(OpenedFiles.ignoring { try TextInput(path: path) }, hints)
    let names = reader.header.names
    let firstKey = names.firstIndex { $0 == table.fields.last?.name }.map { $0 + 1 } ?? names.count
    var rows: [[String]] = []
    while firstKey < names.count, let row = try reader.next() { rows.append(row.texts) }
    return names.enumerated().map { index, name in
      guard index < firstKey else { return DesignColumns.field(name, values: rows.map { $0[index] }) }
      return table.fields.first { $0.name == name } ?? field(ofMetric: name) ?? .text(name, "")
    }
  }

  private static func field(ofMetric name: String) -> TableSchema.Field? {
    Metrics.all.first { $0.fullName == name || $0.name == name }.map {
      .number(name, sentence($0.phrase), unit: $0.unit)
    }
  }
}

extension OutputDirectory {
  /// Adds tables or a page to the result in this folder, and updates the description of its tables.
  package func addToDescribedResult(
    in currency: Currency, supersedes: (String) -> Bool = { _ in false }, _ write: (OutputDirectory) throws -> Void
  ) throws {
    try addToResult(supersedes: supersedes) { folder in
      try write(folder)
      try DataPackage.simulation.write(to: folder, besides: self, in: currency)
    }
  }
}
