import Reporting
import TextFormats

/// Finds the manifests in the folders that `catalog.manifest` names.
enum ManifestFolders {
  /// Also ends a cycle of links.
  private static let deepestFolder = 4

  /// Replaces the folders in `catalog.manifest` by the manifests in them; returns the length of the list, 0 for a single file.
  static func expand(in document: inout JSONText, beside path: String, inputs: InputCache) throws -> Int {
    guard let node = document.root["catalog"]?["manifest"] else { return 0 }
    func expanded(_ item: JSONNode) throws -> [JSONNode]? {
      guard case .text(let name) = item.content, !name.isEmpty, name != "none",
        OutputDirectory.isFolder(ScenarioFile.path(of: name, beside: path))
      else { return nil }
      let found = try inputs.value(of: [name, path]) { try manifests(in: name, beside: path, depth: 0) }
      guard !found.isEmpty else {
        throw InputError(
          item.place, "the folder '\(name)' has no manifest",
          suggestion: "put each title's .mpd or .m3u8 into a subfolder")
      }
      return found.map { JSONNode(.text($0), at: item.place) }
    }
    var list = try expanded(node)
    if case .array(let items) = node.content { list = try items.flatMap { try expanded($0) ?? [$0] } }
    guard let list else { return 0 }
    document.root.replace(["catalog", "manifest"], with: JSONNode(.array(list), at: node.place))
    return list.count
  }

  /// The manifests in and below a folder, by name.
  ///
  /// A title is often packaged in several formats, so each folder contributes only one.
  private static func manifests(in folder: String, beside path: String, depth: Int) throws -> [String] {
    func located(_ name: String) -> String { ScenarioFile.path(of: name, beside: path) }
    let entries = OutputDirectory.files(at: located(folder)).map { folder + (folder.hasSuffix("/") ? "" : "/") + $0 }
    func files(_ endings: String...) -> [String] {
      entries.filter { endings.contains(where: $0.lowercased().hasSuffix) && !OutputDirectory.isFolder(located($0)) }
    }
    var found = files(".mpd")
    if found.isEmpty {
      found = try files(".m3u8").filter {
        try InputFile.text(located($0)).firstRange(of: "#EXT-X-STREAM-INF".utf8) != nil
      }
    }
    if found.isEmpty { found = files(".ismc", "/manifest") }
    guard depth < deepestFolder else { return found }
    return try found
      + entries.filter { OutputDirectory.isFolder(located($0)) }.flatMap {
        try manifests(in: $0, beside: path, depth: depth + 1)
      }
  }
}
