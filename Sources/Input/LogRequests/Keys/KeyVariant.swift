import TextFormats

/// The tokens and CMCD that were taken out of a URL, which the server's own cache key may have had.
package struct KeyVariant: Hashable, Sendable, BitwiseCopyable {
  /// A hash of the tokens, and CMCD in the lowest bit.
  package private(set) var bits: UInt32

  /// A variant with some token; 0 for none.
  package init(token: UInt32 = 0) { bits = token << 1 }

  package var token: UInt32 { bits >> 1 }
  package var hasCMCD: Bool { bits & 1 != 0 }

  package mutating func removeToken() { bits &= 1 }

  /// Adds a query parameter with its name, or a part of the path.
  mutating func add(_ text: UnsafeRawBufferPointer) {
    guard !text.starts(with: "CMCD=".utf8) else { return bits |= 1 }
    bits = UInt32(truncatingIfNeeded: NameTable.hash(text, seed: UInt64(token))) << 2 | 2 | bits & 1
  }
}

extension ViewingLog.Request {
  /// The object together with its variant.
  package var cacheKey: UInt64 { UInt64(variant.bits) << 32 | UInt64(object) }
}

extension ViewingLog.Content {
  /// The names of the query parameters that tell segments apart.
  package var contentParameters: [String] {
    var names: Set<String> = []
    for object in 0..<objects.count where addresses.entries[object].segment >= 0 {
      let name = objects.names.name(object)
      name.dropFirst(name.withoutQuery.count).withUnsafeBytes { query in
        CacheKeys.forEachParameter(in: query) { name, _ in names.insert(String(decoding: name, as: UTF8.self)) }
      }
    }
    return names.sortedOutOfLine().map { addresses.secrets == nil ? $0 : SecretParts.masked($0) }
  }
}
