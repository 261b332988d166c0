import Glibc
package import NetModel
import Scenarios
package import TextFormats

/// The throughput traces in a folder and its subfolders.
package enum TraceFolder {
  private static let deepest = 8
  private static let mostFiles = 100_000

  /// Reads all traces in the order of their paths; a single file stands for itself.
  ///
  /// - Throws: `FileError`, or `InputError` with the file and line of what is wrong.
  package static func read(_ path: String, units: TraceUnits) throws -> [CapacityTrace] {
    var files: [String] = []
    try list(path, depth: 0, into: &files)
    guard !files.isEmpty else { throw InputError(InputPlace(source: path), "the folder holds no traces") }
    return try files.map { file in
      let trace = try CapacityTrace(ThroughputTrace(path: file, units: units))
      guard trace.meanCapacity > .zero else {
        throw InputError(InputPlace(source: file), "the trace has no throughput at any time")
      }
      return trace
    }
  }

  /// The mean of the traces' mean rates, in bit/s.
  package static func meanRate(_ traces: [CapacityTrace]) -> Double {
    traces.reduce(0) { $0 + $1.meanCapacity.bitsPerSecond } / Double(traces.count)
  }

  private static func list(_ path: String, depth: Int, into files: inout [String]) throws(InputError) {
    guard depth <= deepest, files.count < mostFiles else {
      throw InputError(InputPlace(source: path), "more than \(mostFiles) traces, or \(deepest) levels of folders")
    }
    guard let listing = opendir(path) else { return files.append(path) }
    var names: [String] = []
    while let entry = readdir(listing) {
      names.append(
        withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) })
    }
    closedir(listing)
    for name in names.sorted(by: { $0.utf8.lexicographicallyPrecedes($1.utf8) }) where !isAccessory(name.lowercased()) {
      try list(path + (path.hasSuffix("/") ? "" : "/") + name, depth: depth + 1, into: &files)
    }
  }

  /// Whether a name is that of a hidden file, of documentation, or of what a file manager leaves behind.
  private static func isAccessory(_ name: String) -> Bool {
    [".", "readme", "license", "licence", "__macosx", "thumbs.db", "desktop.ini"].contains { name.hasPrefix($0) }
      || name.hasSuffix(".md") || name.hasSuffix("~")
  }
}

extension ScenarioFile {
  /// Reads the traces that access classes name; a class gets their mean rate, for estimates and placement.
  static func readLines(
    of scenario: inout Scenario, beside path: String, inputs: InputCache, notes: inout [String]
  ) throws {
    for (index, access) in scenario.viewers.access.enumerated() where !access.traces.isEmpty {
      let (key, folder) = ("viewers.access[\(index)]", Self.path(of: access.traces, beside: path))
      let traces = try reading(askedForBy: InputPlace(source: path, path: "\(key).traces")) {
        try inputs.value(of: [folder, access.traceUnits]) {
          try TraceFolder.read(folder, units: TraceUnits(access.traceUnits))
        }
      }
      let mean = min(1e12, max(1e3, TraceFolder.meanRate(traces)))
      scenario.viewers.access[index].recorded = traces
      scenario.viewers.access[index].bitsPerSecond = Int64(mean)
      notes.append("\(folder): \(traces.count) traces with a mean of \(Int(mean / 1e3)) kbit/s replace \(key).rate")
    }
  }
}
