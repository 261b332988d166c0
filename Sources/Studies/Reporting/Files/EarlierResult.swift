package import TextFormats

/// Recognises the files that simrun has written by their first bytes, because not every results folder has a run.json.
package enum EarlierResult {
  /// How the tables of runs, comparisons and searches begin, in every release.
  private static let headers = [
    "scenario,configuration,replication,", "metric,unit,configuration,n,", "rank,configuration,is_baseline,",
    "path,value,metric,n,", "component,entity,metric,unit,measured,", "t_s,component,entity,metric,unit,measured,",
    "parameter,factor,explained_share", "assumption,configuration,reference,saving_per_year,",
    "assumption,configuration,price,value,", "assumption,stress,configuration,",
    "month,resource,entity,audience_factor,",
  ]

  /// Refuses to replace a file of an output folder that is an input of the command, or not an earlier result.
  ///
  /// - Parameter successor: the path of the new file, if it has been written.
  package static func checkReplaceable(_ path: String, by successor: String? = nil) throws(FileError) {
    try OpenedFiles.checkWritable(path)
    guard !recognises(path, successor: successor) else { return }
    throw FileError(.write, path: path, reason: "it exists and was not written by simrun; choose another --out")
  }

  /// Whether a file is an earlier result, empty or absent.
  package static func recognises(_ path: String, successor: String? = nil) -> Bool {
    guard let old = start(of: path) else { return false }
    if old.isEmpty { return true }
    let name = path.split(separator: "/").last ?? ""
    switch name {
    case "run.json":
      // A damaged one is known by the summary beside it.
      let summary = start(of: path.dropLast(name.count) + "summary.csv")
      return old.contains("\"tool_version\"") || summary?.hasPrefix(headers[0]) == true && !isJSON(path)
    case "additions.txt": return old.hasPrefix("--set ")
    case "design.txt": return old.contains(" --replication ") || old.contains(" --set ")
    case "ladder.json": return old.hasPrefix("{\"segment_duration_ms\":") && !old.contains(" ")
    case _ where name.hasSuffix(".html"): return old.contains("</title>\n<style>\n:root{color-scheme:")
    case _ where name.hasSuffix(".svg"): return old.contains("<svg class=\"chart\" role=\"img\"")
    case _ where name.hasSuffix(".csv"):
      let header = old.prefix { !$0.isNewline }
      let isCutOff = header.contains(",") && headers[0].hasPrefix(header)
      return isCutOff || headers.contains(where: old.hasPrefix) || isSameTable(old, successor.flatMap(start) ?? "")
    default: return true
    }
  }

  /// Whether two tables have the same header, apart from columns that were added at its end.
  private static func isSameTable(_ old: String, _ new: String) -> Bool {
    let oldColumns = old.prefix { !$0.isNewline }.split(separator: ",")
    let newColumns = new.prefix { !$0.isNewline }.split(separator: ",")
    // Four equal columns are not a coincidence, whereas many tables of users begin with `name,share,disk`.
    return oldColumns.prefix(4) == newColumns.prefix(4) || oldColumns.count == 3 && newColumns.starts(with: oldColumns)
  }

  private static func isJSON(_ path: String) -> Bool {
    OpenedFiles.ignoring { (try? JSONText(readingFile: path)) != nil }
  }

  /// The first bytes of a regular file; empty where there is none, and `nil` if it cannot be read.
  private static func start(of path: String) -> String? {
    guard OpenedFile(at: path) != nil else { return "" }
    let bytes = OpenedFiles.ignoring { try? ByteStream(path: path).peek(8_192) }
    return bytes.map { String(decoding: $0, as: UTF8.self) }
  }
}
