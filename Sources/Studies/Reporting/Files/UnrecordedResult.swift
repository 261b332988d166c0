import TextFormats

/// A result whose run.json has no checksum: that of a release up to 0.5.0, or a copy without the hidden files.
///
/// The user may have edited any of its files, so they move to a backup when they are replaced.
struct UnrecordedResult {
  let kind: ResultKind
  private let folder: String
  private let manifest: JSONValue

  /// Files of a result that its run.json does not list, and that no datapackage.json described up to 0.5.0.
  private static let unlisted = [
    "run.json", "report.html", "baseline.csv", "compare.csv", "ranking.csv", "find.csv", "against.csv",
    "against_timeseries.csv", "against_parameters.csv", "recommendation.csv", "recommendation_runs.csv",
    "break_even.csv", "stress.csv", "growth.csv", "additions.txt",
  ]

  /// `nil` unless simrun wrote the folder's run.json, and the checksums lack it.
  init?(in folder: String, besides checksums: OutputChecksums) {
    guard checksums.entries["run.json"] == nil, !checksums.isOfLaterRelease || Overwriting.isForced,
      let manifest = OutputChecksums.json(at: "\(folder)/run.json"), manifest["tool_version"] != nil,
      case .array(let argv)? = manifest["argv"]
    else { return nil }
    (self.folder, self.manifest) = (folder, manifest)
    let arguments = argv.map(\.plainText)
    kind =
      switch arguments.first {
      case "compare": .compare
      case "what-if": .whatIf
      case "headroom": .headroom
      case "runbook": .runbook
      case "sweep": .sweep
      default: arguments.contains { $0 == "--find" || $0.hasPrefix("--find=") } ? .find : .run
      }
  }

  /// The files that it may have, none of which may stay beside another result.
  var names: [String] {
    var tables: [String] = []
    if case .array(let listed)? = manifest["tables"] { tables = listed.map(\.plainText) }
    let description = OutputChecksums.json(at: "\(folder)/\(OutputDirectory.descriptionName)")
    if description?["name"] == .text(OutputDirectory.packageName), case .array(let listed)? = description?["resources"]
    {
      tables += [OutputDirectory.descriptionName] + listed.compactMap { $0["path"]?.plainText }
    }
    // The user's own pictures are not linked, and stay.
    let page = String(
      decoding: OpenedFiles.ignoring { try? InputFile.bytes("\(folder)/report.html") } ?? [], as: UTF8.self)
    let linked = Set(page.utf8.split(separator: UInt8(ascii: "\"")).map { String(Substring($0)) })
    let charts = OutputDirectory.files(at: "\(folder)/charts").map { "charts/\($0)" }.filter(linked.contains)
    let serverFiles = OutputDirectory.files(at: folder).filter {
      tables.contains("deploy.csv") && $0.contains(/^(nginx|varnish|trafficserver)-(edge|regional|shield).*\.conf$/)
    }
    return Self.unlisted + tables.filter { !$0.contains("/") } + charts + serverFiles
  }
}
