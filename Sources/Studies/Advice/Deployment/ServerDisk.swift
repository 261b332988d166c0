import Reporting
import ScenarioFiles
import Scenarios
import Platform
import TextFormats

/// The disk of one cache server.
struct ServerDisk: Hashable {
  let bytes: Int64
  /// Whether the size is a default or a guess of `fit`, with which a server with a smaller disk would fill its file system.
  let isAssumed: Bool

  /// The servers of a tier that store anything, by the names of their caches.
  static func all(ofTier tier: String, in file: ScenarioFile) -> [(name: String, disk: ServerDisk)] {
    var whole = file.scenario
    whole.scale.fraction = 1
    let (key, sites) = ("cdn.\(tier).disk", whole.cdn.edge.listed)
    let comment = file.document.root["cdn"]?[tier]?["//disk"]?.value.plainText ?? ""
    let isStated =
      file.document.place(of: key) != nil
      && (!comment.hasPrefix("assumed") || file.overrides.contains { $0.path == key })
    return Topology(whole).links.filter { $0.kind.rawValue == tier }.compactMap { link in
      guard let cache = link.cache, cache.diskBytes >= cache.servers else { return nil }
      let isOwn = link.kind == .edge && sites.indices.contains(link.number) && sites[link.number].diskBytes != nil
      return (link.name, ServerDisk(bytes: cache.diskBytes / Int64(cache.servers), isAssumed: !isOwn && !isStated))
    }
  }

  /// For a file name: `2TB`, `assumed-2TB`.
  var name: String { (isAssumed ? "assumed-" : "") + Quantity.text(baseUnits: bytes, .byteSize) }

  /// The size in a directive.
  var written: String {
    if isAssumed { return "YOUR_SIZE" }
    return bytes >= 1 << 30 || bytes % (1 << 20) == 0 ? "\(bytes >> 20)m" : "\(max(1, bytes >> 10))k"
  }

  /// What a file says about a size that is assumed.
  var cautions: [String] {
    guard isAssumed else { return [] }
    return [
      "# This disk size is only assumed, so write your own for YOUR_SIZE. The saving and the other values depend",
      "# on it: give the real size in the scenario, or with --disk of simrun fit, and compare again.",
    ]
  }
}
