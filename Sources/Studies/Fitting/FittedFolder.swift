import FitMeasures
import Reporting
import ScenarioFiles
import Studies
import TextFormats

/// The folder that receives a fitted scenario and its tables.
struct FittedFolder {
  /// The scenario's file name.
  let file: String
  private let output: OutputDirectory
  /// Set if an earlier release fitted the folder.
  ///
  /// It has no checksums then, and the user may have edited any file.
  private let backup: OutputDirectory.Backup?

  private static let requiredTables = ["titles.csv", "sessions.csv", "sites.csv", "ladder.json"]
  private static let measured = ["measured/summary.csv", "measured/timeseries.csv", "measured/run.json"]
  private static let tables =
    requiredTables + ["content.csv", FitPage.fileName, DataPackage.fileName] + measured + FittedLive.tables

  /// Locks the folder of a scenario, and refuses it before hours of logs are read if a file is in the way.
  init(forScenario path: String) throws {
    let slash = path.lastIndex(of: "/")
    output = try OutputDirectory(slash.map { $0 == path.startIndex ? "/" : String(path[..<$0]) } ?? ".")
    file = slash.map { String(path[path.index(after: $0)...]) } ?? path
    backup = Self.backup(ofScenario: file, in: output)
    guard !Self.tables.contains(file) else {
      throw InputError(
        InputPlace(source: path), "fit writes a table of this name beside the scenario", suggestion: "-o service.json")
    }
    if !Overwriting.isForced { try refuseOtherScenario(path) }
    try output.checkReplaceable(
      [file] + Self.requiredTables, by: .fit, supersedes: Self.tables.contains, backedUp: backup?.names ?? [])
  }

  /// The scenario's name.
  var name: String { file.split(separator: ".").first.map { String($0) } ?? "fitted" }

  /// Checks the scenario against the totals of its source, and replaces the earlier fit.
  ///
  /// - Returns: the lines of the check, and those that name the backup and the page.
  func store(
    scenario fitted: JSONValue, totals: FileTotals, hits: LoggedHits? = nil, page: FitPage?,
    writeTables: (OutputDirectory) throws -> Void
  ) throws -> [String] {
    let check = try output.store(.fit, supersedes: Self.tables.contains, backup: backup, last: file) { folder in
      try writeTables(folder)
      try DataPackage.fitted(channels: FittedLive.tableNames).write(to: folder)
      var scenario = fitted
      let check = try FitCheck(scenario, at: folder.path(of: file), against: totals, hits: hits)
      if let warning = check.warning { FitWarning.post(warning, in: &scenario) }
      if let logged = hits?.warmRatio {
        FitWarning.store(hitRatio: logged, in: &scenario)
        if check.warning == nil, let later = check.laterHitRatio {
          FitWarning.check(hitRatio: later, against: logged, hasTokens: hits?.sharesTokens == true)
        }
      }
      if let page { try folder.write(page.html(with: check), to: FitPage.fileName) }
      try folder.write(scenario.editableText() + "\n", to: file)
      return check
    }
    let lines = [
      backup.map { "backup: the earlier fit had no checksums, and was moved to \(output.path(of: $0.folder))" },
      page.map { _ in "page        \(output.path(of: FitPage.fileName))" },
    ]
    return check.lines + lines.compactMap(\.self)
  }

  /// The tables have the same names for every scenario, so a folder holds only one.
  private func refuseOtherScenario(_ path: String) throws(InputError) {
    for other in output.files(in: ".") where other.hasSuffix(".json") && other != file {
      let viewers = Self.json(other, in: output)?["viewers"]
      if ["sessions", "like"].contains(where: { viewers?[$0]?.plainText == "sessions.csv" }) {
        throw InputError(
          InputPlace(source: path), "the tables in this folder belong to \(other)",
          suggestion: "use a separate folder, like '-o \(name)/\(file)'")
      }
    }
  }

  private static func backup(ofScenario file: String, in output: OutputDirectory) -> OutputDirectory.Backup? {
    guard !output.hasChecksum(of: file), let scenario = json(file, in: output) else { return nil }
    // What every release wrote into a fitted scenario; the user may have removed either.
    let hasComment = ["//like", "//record"].contains { scenario["viewers"]?[$0] != nil }
    guard hasComment || scenario["description"]?.plainText.hasPrefix("Fitted to ") == true else { return nil }
    var names = [file, FitPage.fileName] + requiredTables
    if scenario["cdn"]?["edge"]?["content"] == "content.csv" { names.append("content.csv") }
    if json("measured/run.json", in: output)?["source"] == "access logs" { names += measured }
    if json(DataPackage.fileName, in: output)?["name"] == .text(DataPackage.fittedName) {
      names.append(DataPackage.fileName)
    }
    return OutputDirectory.Backup(of: names.filter(output.contains), named: "fit", in: output)
  }

  private static func json(_ name: String, in output: OutputDirectory) -> JSONValue? {
    guard OpenedFile(at: output.path(of: name)) != nil else { return nil }
    return OpenedFiles.ignoring { try? JSONText(readingFile: output.path(of: name)).root.value }
  }
}
