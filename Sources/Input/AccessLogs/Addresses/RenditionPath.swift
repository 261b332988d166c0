internal import TextFormats

/// Where the segments of one rendition of a title lie, as the log writes it.
package struct RenditionPath: Sendable {
  /// One of the segments.
  package let entry: MediaAddresses.Entry
  /// The name in this title's URLs.
  package let name: String?
  /// `nil` unless most of its segments have a prefix that no other rendition has.
  package fileprivate(set) var prefix: String?
}

extension ViewingLog.Content {
  /// The renditions that were delivered for each title.
  package var renditionPaths: [RenditionPath] {
    var isDelivered = [Bool](repeating: false, count: objects.count)
    for request in requests where request.isSuccess { isDelivered[Int(request.object)] = true }
    let entries = addresses.entries
    let named = objects.named(withHost: addresses.patterns.contains { $0.text.hasPrefix("//") }, withQuery: true)
    let segments = entries.indices.filter { isDelivered[$0] && entries[$0].title >= 0 && entries[$0].segment >= 0 }
    let tracks = Dictionary(grouping: segments) {
      SIMD3(entries[$0].title, entries[$0].rendition, Int32(entries[$0].kind.rawValue))
    }
    var paths = tracks.values.sortedOutOfLine { $0[0] < $1[0] }.map { track in
      let sample = track.prefix(200)
      let found = sample.map { path(of: $0, named: named.names.name($0)) }
      let counts = Dictionary(found.map { ($0.prefix, 1) }, uniquingKeysWith: +)
      var usual = found.max { counts[$0.prefix, default: 0] < counts[$1.prefix, default: 0] } ?? found[0]
      if 2 * counts[usual.prefix, default: 0] <= Set(sample.map { entries[$0].segment }).count { usual.prefix = nil }
      return usual
    }
    let sorted = paths.indices.compactMap { index in paths[index].prefix.map { ($0, index) } }.sortedOutOfLine(by: <)
    for (first, second) in zip(sorted, sorted.dropFirst()) where second.0.hasPrefix(first.0) {
      paths[first.1].prefix = nil
      if first.0 == second.0 { paths[second.1].prefix = nil }
    }
    return paths
  }

  /// - Parameter address: the object's name, with its host if the patterns have that.
  private func path(of object: Int, named address: ArraySlice<UInt8>) -> RenditionPath {
    let match = addresses.patterns.lazy.compactMap { $0.match(address) }.first
    let name = match?.rendition.map { NameTable.text(of: address.prefix($0.upperBound).suffix($0.count)) }
    let pathEnd = address.withoutQuery.count
    let end = match?.segmentStart ?? pathEnd
    let isSpecific = end <= pathEnd && [match?.title, match?.rendition].allSatisfy { $0?.upperBound ?? 0 <= end }
    let prefix = address.prefix(end).dropFirst(address.count - objects.names.name(object).count).drop { $0 == 0x2F }
    let text = "/" + NameTable.text(of: prefix)
    let exists = isSpecific && !prefix.isEmpty && !text.contains("/" + CacheKeys.maskPrefix)
    return RenditionPath(entry: addresses.entries[object], name: name, prefix: exists ? text : nil)
  }
}
