package import ClusterModel
package import TextFormats

/// A cluster as a file describes it: its layout, and what only `CLUSTER NODES` and nodes.conf say about it.
package struct ClusterState: Sendable {
  package let layout: ClusterLayout
  /// `host:port` of each master, by its ID.
  package private(set) var addresses: [String: String] = [:]
  /// The IDs of the masters that have failed, are suspected or have no address.
  package private(set) var failedMasters: [String] = []
  /// The slots that a node is migrating or importing.
  package private(set) var openSlots = SlotSet()

  /// Reads a layout in JSON, the reply to `CLUSTER NODES`, nodes.conf, or the output of `cluster plan create`.
  package init(parsing bytes: [UInt8], source: String) throws(InputError) {
    let text = String(decoding: bytes, as: UTF8.self)
    guard let first = text.first(where: { !$0.isWhitespace }), first.isLetter || first.isNumber else {
      layout = try ClusterLayout(JSONText(lenient: bytes, source: source))
      return
    }
    var reader = LayoutReader()
    reader.read(text: text, source: source)
    layout = ClusterLayout(owners: try reader.finish(at: InputPlace(source: source)))
    addresses = reader.addresses
    failedMasters = reader.failedMasters
    openSlots = reader.openSlots
  }

  /// The shortest unique start of a real node ID, of at least 8 digits; other names stay whole.
  package func shortName(_ name: String) -> String {
    guard name.utf8.count == 40, name.allSatisfy(\.isHexDigit) else { return name }
    var length = 8
    for other in layout.owners where other.name != name {
      while length < 40, other.name.hasPrefix(name.prefix(length)) { length += 1 }
    }
    return String(name.prefix(length))
  }
}
