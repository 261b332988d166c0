package import Findings
import ScenarioFiles
package import TextFormats

/// A column for each varied key of a comparison, so that its tables can be pivoted.
package struct DesignColumns {
  /// The column for the name of the scenario file, where whole scenarios are compared.
  private static let fileColumn = "scenario_file"
  /// Before a key that has the name of another column.
  private static let prefix = "varied."

  private var paths: [String] = []
  private let settings: [String: [ExperimentDesign.Setting]]

  package init(_ configurations: [ResultFiles.Configuration]) {
    for (path, _) in configurations.flatMap(\.settings) where !paths.contains(path) { paths.append(path) }
    settings = Dictionary(configurations.map { ($0.name, $0.settings) }) { first, _ in first }
  }

  /// A table that has the column `configuration`, with these columns at its end.
  package func appended(to table: Table) -> Table {
    let existing = table.columns.map(\.name)
    guard let place = existing.firstIndex(of: "configuration") else { return table }
    let names = paths.map { $0.isEmpty ? Self.fileColumn : existing.contains($0) ? Self.prefix + $0 : $0 }
    let cells = settings.mapValues { own in
      paths.map { path in own.first { $0.path == path }.map { Table.Cell.text($0.value) } ?? .empty }
    }
    var wider = Table(table.columns + names.map { Table.Column($0, .text) })
    for row in table.rows { wider.append(row + (cells[row[place].plainText] ?? paths.map { _ in .empty })) }
    return wider
  }

  /// The declaration of such a column, from its name and its cells.
  package static func field(_ name: String, values: [String]) -> TableSchema.Field {
    guard name != fileColumn else { return .text(name, "The scenario file of the design.") }
    let isNumeric = values.allSatisfy { $0.isEmpty || Double($0) != nil && $0.allSatisfy("0123456789.e-".contains) }
    return TableSchema.Field(
      name, isNumeric ? .number : .string,
      "The design's value of the scenario key \(name.trimmingPrefix(prefix)), as it was given.", unit: "")
  }
}
