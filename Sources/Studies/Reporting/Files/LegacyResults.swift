import TextFormats

/// The results of releases up to 0.5.0, which wrote no checksums.
///
/// Their run.json names the command. A file belongs to them only if it has a name and a beginning that one of those
/// releases wrote, and lies beside the other files of its result. These lists are closed: newer output is known by its checksum.
struct LegacyResults {
  let kind: ResultKind
  /// The files of the result, beginning with the one that identifies it.
  var names: [String]
  /// Tables and charts that simrun wrote, but that the result does not list.
  ///
  /// They may be the user's copies, so they are never removed. A new file of the same name replaces them.
  var unlisted: [String] = []

  private static let table = "scenario,configuration,replication,"
  private static let comparison = "metric,unit,configuration,n,"

  private static let ofSimulations: KeyValuePairs = [
    "baseline.csv": comparison, "compare.csv": comparison, "ranking.csv": "rank,configuration,is_baseline,",
    "find.csv": "path,value,metric,n,", "against.csv": "component,entity,metric,unit,measured,",
    "against_timeseries.csv": "t_s,component,entity,metric,unit,measured,",
    "against_parameters.csv": "parameter,factor,explained_share", "recommendation_runs.csv": table,
    "recommendation.csv": "assumption,configuration,reference,", "break_even.csv": "assumption,configuration,price,",
    "stress.csv": "assumption,stress,configuration,",
  ]
  private static let ofHeadroom: KeyValuePairs = [
    "headroom.csv": "link,kind,capacity_gbps,", "failures.csv": "failure,kind,displaced_gbps,",
    "growth.csv": "month,resource,entity,audience_factor,", "additions.txt": "--set ",
  ]
  private static let ofQuantEval: KeyValuePairs = [
    "eval.csv": "wbits,abits,weights,", "layers.csv": "wbits,abits,weights,", "sensitivity.csv": "bits,layer,correct,",
    "mixed.csv": "step,lowered_layer,bits,", "calibration_size.csv": "calibration_rows,draw,correct,",
    "fixes.csv": "fix,correct,agree_with_fp32,",
  ]
  private static let ofQuantCompare: KeyValuePairs = [
    "compare.csv": "model,quantization,wbits,", "layers.csv": "model,layer,operator,matched_tensor,",
  ]

  /// The results in a folder: none, one, or a sweep's design with its tables.
  ///
  /// - Parameter presumed: the kind of tables that have no run.json to name their command.
  static func all(in folder: String, besides checksums: OutputChecksums, presuming presumed: ResultKind) -> [Self] {
    let design = start(of: "\(folder)/design.txt")
    let hasDesign = design.contains(" --replication ") || design.contains(" --set ")
    let designs = hasDesign ? [Self(kind: .sweepDesign, names: ["design.txt", "unvaried.txt", ".warnings.json"])] : []
    let found =
      simulation(in: folder) ?? tablesWithoutManifest(in: folder, of: hasDesign ? .sweep : presumed)
      ?? otherResult(in: folder)
    guard var result = found, checksums.entries[result.names[0]] == nil else { return designs }
    let charts = OutputDirectory.files(at: "\(folder)/charts").map { "charts/\($0)" }.filter {
      start(of: "\(folder)/\($0)").contains("<svg class=\"chart\" role=\"img\"")
    }
    result.names += page(in: folder, withLinked: charts)
    result.unlisted =
      charts + OutputDirectory.files(at: folder).filter { $0.hasSuffix(".csv") && isTable($0, in: folder) }
    return designs + [result]
  }

  /// The results that have no run.json; those of `headroom` have had one since 0.5.0.
  private static func otherResult(in folder: String) -> Self? {
    let candidates = [
      Self(kind: .quantEval, names: matches(ofQuantEval, in: folder)),
      Self(kind: .quantCompare, names: matches(ofQuantCompare, in: folder)),
      Self(kind: .headroom, names: matches(ofHeadroom, in: folder)),
    ]
    return candidates.first { $0.names.count >= 2 }
  }

  /// `fingerprint` writes no run.json, nor did the sweeps of the first releases, and a killed run could lose it.
  private static func tablesWithoutManifest(in folder: String, of kind: ResultKind) -> Self? {
    let tables = ["summary.csv", "timeseries.csv", "cdn.csv", "sessions.csv"].filter { isTable($0, in: folder) }
    let others = matches(ofSimulations, in: folder)
    let isWhole =
      kind == .sweep ? tables.first == "summary.csv" : tables.starts(with: ["summary.csv", "timeseries.csv"])
    // Only releases with checksums write a bill.
    guard isWhole, OutputChecksums.json(at: "\(folder)/run.json") == nil, !isTable("bill.csv", in: folder) else {
      return nil
    }
    return Self(kind: kind, names: tables + others)
  }

  /// The tables of a run, a comparison, a sweep or `headroom`.
  ///
  /// With `--force`, a later release's result counts too, so that none of it stays in a folder that lost its checksums.
  private static func simulation(in folder: String) -> Self? {
    guard let manifest = OutputChecksums.json(at: "\(folder)/run.json"), let kind = kind(of: manifest),
      Overwriting.isForced || ["0.1.0", "0.4.0", "0.5.0"].contains(manifest["tool_version"]?.plainText)
    else { return nil }
    let others = matches(kind == .headroom ? ofHeadroom : ofSimulations, in: folder)
    var tables: [String] = []
    if case .array(let names)? = manifest["tables"] {
      tables = names.map(\.plainText).filter {
        !$0.contains("/") && (Overwriting.isForced && $0.hasSuffix(".csv") || isTable($0, in: folder))
      }
    }
    return Self(kind: kind, names: ["run.json"] + tables + others)
  }

  private static func isTable(_ name: String, in folder: String) -> Bool {
    start(of: "\(folder)/\(name)").hasPrefix(table)
  }

  /// The command that a run.json names; `nil` if simrun did not write it.
  static func kind(of manifest: JSONValue) -> ResultKind? {
    guard manifest["tool_version"] != nil, case .array(let argv)? = manifest["argv"] else { return nil }
    let arguments = argv.map(\.plainText)
    return switch arguments.first {
    case "compare": .compare
    case "headroom": .headroom
    case "sweep": .sweep
    default: arguments.contains { $0 == "--find" || $0.hasPrefix("--find=") } ? .find : .run
    }
  }

  private static func matches(_ beginnings: KeyValuePairs<String, String>, in folder: String) -> [String] {
    beginnings.filter { start(of: "\(folder)/\($0.key)").hasPrefix($0.value) }.map(\.key)
  }

  /// The page, and those of the charts that it links to.
  private static func page(in folder: String, withLinked charts: [String]) -> [String] {
    let path = "\(folder)/report.html"
    guard start(of: path).contains("</title>\n<style>\n:root{color-scheme:") else { return [] }
    let bytes = OpenedFiles.ignoring { try? InputFile.bytes(path) } ?? []
    let links = bytes.split(separator: UInt8(ascii: "\"")).filter { $0.starts(with: "charts/".utf8) }
    return ["report.html"] + charts.filter { chart in links.contains { $0.elementsEqual(chart.utf8) } }
  }

  /// The first bytes of a regular file; empty if there is none.
  private static func start(of path: String) -> String {
    guard OpenedFile(at: path) != nil else { return "" }
    let bytes = OpenedFiles.ignoring { try? ByteStream(path: path).peek(8_192) }
    return String(decoding: bytes ?? [], as: UTF8.self)
  }
}
