import Glibc
import TextFormats

extension ResultFolder {
  /// Reads a folder.
  ///
  /// - Parameter title: what pages call it, where its files are still to move; else its path.
  /// - Throws: `FileError` when summary.csv is missing, `InputError` for a file that is none of ours.
  package init(_ path: String, title: String? = nil) throws {
    try self.init(path, title: title) { isSeries, add in
      let file = isSeries ? "\(path)/timeseries.csv" : "\(path)/summary.csv"
      if !isSeries || Self.exists(file) { try Self.readMetrics(file, isSeries: isSeries, add) }
    }
  }

  /// Opens a folder, and takes the rows of summary.csv and timeseries.csv from `metrics`.
  package init(
    _ path: String, title: String?, metrics: (_ isSeries: Bool, _ add: (MetricReader.Row) -> Void) throws -> Void
  ) throws {
    try OutputDirectory.recover(path)
    let stamp = OutputDirectory.stamp(ofResultsIn: path)
    let manifest = try RunManifest.read(in: path)?.root.value
    try self.init(path, title: title, stamp: stamp, manifest: manifest, metrics: metrics)
    try OutputDirectory.checkUnchanged(path, since: stamp)
  }

  /// Any table of the folder as text, its header first; `nil` where there is no such file.
  package func table(_ name: String) throws -> (columns: [String], rows: [[String]])? {
    guard Self.exists("\(path)/\(name)") else { return nil }
    let input = try OpenedFiles.ignoring { try TextInput(path: "\(path)/\(name)") }
    if try input.sample().text.isEmpty { return nil }
    let reader = try TableReader(input, columns: ["scenario", "configuration", "replication", "metric"])
    let rows = try reader.remainingTexts()
    try OutputDirectory.checkUnchanged(path, since: stamp)
    return (reader.header.names, rows)
  }

  /// The rows of a table; none where there is no such file.
  package func records(_ file: String) throws -> [TableRecord] {
    guard let table = try table(file) else { return [] }
    return TableRecord.all(in: table)
  }

  /// The rows of one run in a table.
  package func records(_ file: String, of run: Int) throws -> [TableRecord] {
    let all = try records(file)
    return all.isEmpty ? [] : all.rows(of: runs[run])
  }

  /// Whether the folder has a file.
  package func contains(_ name: String) -> Bool { Self.exists("\(path)/\(name)") }

  private static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }
}
