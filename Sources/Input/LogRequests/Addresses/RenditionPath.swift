internal import TextFormats

/// Where the segments of one rendition of a title lie, as the log writes it.
package struct RenditionPath: Sendable {
  /// One of the segments.
  package let entry: MediaAddresses.Entry
  /// The name in this title's URLs.
  package let name: String?
  /// `nil` unless most of its segments have a prefix that no other rendition has; secret parts may be digests.
  package fileprivate(set) var prefix: String?
}

extension ViewingLog.Content {
  /// The renditions that were delivered for each title.
  package var renditionPaths: [RenditionPath] {
    var isDelivered = [Bool](repeating: false, count: objects.count)
    for request in requests where request.isSuccess { isDelivered[Int(request.object)] = true }
    let entries = addresses.entries
    let named = objects.named(withHost: addresses.patterns.contains(where: \.hasHost), withQuery: true)
    let segments = entries.indices.filter { isDelivered[$0] && entries[$0].title >= 0 && entries[$0].segment >= 0 }
    let tracks = Dictionary(grouping: segments) {
      SIMD3(entries[$0].title, entries[$0].rendition, Int32(entries[$0].kind.rawValue))
    }
    var paths = tracks.values.sortedOutOfLine { $0[0] < $1[0] }.map { track in
      let sample = track.prefix(200)
      // Each different prefix, with the first segment that has it.
      var found: [(parts: AddressParts, object: Int, count: Int)] = []
      for object in sample {
        let parts = parts(of: object, named: named.names.name(object))
        if let index = found.firstIndex(where: { $0.parts.prefix == parts.prefix }) {
          found[index].count += 1
        } else {
          found.append((parts, object, 1))
        }
      }
      let usual = found.max { $0.count < $1.count } ?? found[0]
      let isShared = 2 * usual.count > Set(sample.map { entries[$0].segment }).count
      let address = named.names.name(usual.object)
      func shown(_ part: ArraySlice<UInt8>) -> String {
        let start = part.startIndex - address.startIndex
        return addresses.shown(start..<start + part.count, of: address)
      }
      return RenditionPath(
        entry: entries[usual.object], name: usual.parts.rendition.map(shown),
        prefix: isShared ? usual.parts.prefix.map { "/" + shown($0) } : nil)
    }
    let sorted = paths.indices.compactMap { index in paths[index].prefix.map { ($0, index) } }.sortedOutOfLine(by: <)
    for (first, second) in zip(sorted, sorted.dropFirst()) where second.0.hasPrefix(first.0) {
      paths[first.1].prefix = nil
      if first.0 == second.0 { paths[second.1].prefix = nil }
    }
    return paths
  }

  /// The name of a segment's rendition, and what precedes its number, without the leading slash.
  private typealias AddressParts = (rendition: ArraySlice<UInt8>?, prefix: ArraySlice<UInt8>?)

  /// - Parameter address: the object's name, with its host if the patterns have that.
  private func parts(of object: Int, named address: ArraySlice<UInt8>) -> AddressParts {
    var match: AddressPattern.Match?
    for pattern in addresses.patterns where match == nil { match = pattern.match(address) }
    let name = match?.rendition.map { address.prefix($0.upperBound).suffix($0.count) }
    let pathEnd = address.withoutQuery.count
    let end = match?.segmentStart ?? pathEnd
    let isSpecific = end <= pathEnd && max(match?.title?.upperBound ?? 0, match?.rendition?.upperBound ?? 0) <= end
    let prefix = address.prefix(end).dropFirst(address.count - objects.names.name(object).count).drop { $0 == 0x2F }
    return (name, isSpecific && !prefix.isEmpty ? prefix : nil)
  }
}
